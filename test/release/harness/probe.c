/* probe.c - a test in C that runs the probe of environment.bats. */
#include "support/testing.h"

TEST(the_probe_runs)
{
    assert_int_equal(system("./probe"), 0);
}
