/* environment.c - the environment that environment.sh gives a test. */
#include "support/environment.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* The script is asked, since a debugger or valgrind would not follow this program through it. */
#define SCRIPT "bash '" DDBLOCK_SOURCE_DIR "/test/support/environment.sh' env -0"

static _Noreturn void give_up(void)
{
    (void)fputs("cannot get the environment from " SCRIPT "\n", stderr);
    exit(1);
}

void use_test_environment(void)
{
    static char entry[128 * 1024]; /* the longest that execve(2) passes on with pages of 4 KiB */
    size_t length = 0;
    FILE *script;

    if (getenv("DDBLOCK_TEST_ISOLATED") != NULL) {
        return;
    }
    script = popen(SCRIPT, "r");
    if (script == NULL || clearenv() != 0) {
        give_up();
    }
    for (int byte = getc(script); byte != EOF; byte = getc(script)) {
        if (length == sizeof(entry)) {
            give_up();
        }
        entry[length++] = (char)byte;
        if (byte == '\0') {
            char *value = entry;
            const char *name = strsep(&value, "=");

            if (value == NULL || setenv(name, value, 1) != 0) {
                give_up();
            }
            length = 0;
        }
    }
    if (pclose(script) != 0) {
        give_up();
    }
}

static size_t number_in(const char *variable, size_t fallback)
{
    const char *text = getenv(variable);

    return text != NULL && text[0] != '\0' ? strtoul(text, NULL, 10) : fallback;
}

size_t test_rounds(void)
{
    return number_in("DDBLOCK_TEST_ROUNDS", 1);
}

size_t test_seed(void)
{
    return number_in("DDBLOCK_TEST_SEED", 0);
}
