/* main.c - the main of all test programs that have none of their own. */
#include "support/testing.h"

int main(int argc, char **argv)
{
    const char *slash = strrchr(argv[0], '/');

    tests_refuse_arguments(argc, argv);
    return tests_run(slash != NULL ? slash + 1 : argv[0], NULL);
}
