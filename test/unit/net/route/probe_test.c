/* probe_test.c - the pace of probes, in simulated time. */
#include "support/testing.h"

#include "net/route/probe.h"

static struct instant at(int64_t ms)
{
    return (struct instant){duration_from_ms(ms).ns};
}

/* Counts the probes in a minute with a request each millisecond. */
static int probes_in_storm(int good_every)
{
    struct probes probes = {0};
    int count = 0;

    for (int ms = 1; ms <= 60000; ms++) {
        if (probes_begin(&probes, at(ms), at(ms + 5000))) {
            probes_end(&probes, at(ms));
            count++;
        }
        if (ms % good_every == 0) {
            (void)probes_note_good_reply(&probes);
        } else {
            probes_note_error(&probes, duration_from_ms(1));
        }
    }
    return count;
}

TEST(a_storm_of_server_errors_opens_few_connections)
{
    assert_int_equal(probes_in_storm(60000), 10);
    assert_in_range(probes_in_storm(5), 1, 60);
    assert_int_equal(probes_in_storm(1), 0);
}

TEST(ending_the_pause_allows_a_probe_but_never_two_at_once)
{
    struct probes probes = {0};

    probes_note_error(&probes, duration_from_ms(1));
    assert_true(probes_begin(&probes, at(0), at(5000)));
    probes_end_pause(&probes);
    assert_false(probes_begin(&probes, at(10), at(5000)));
    probes_end(&probes, at(20));
    assert_false(probes_begin(&probes, at(30), at(5000)));
    probes_end_pause(&probes);
    assert_true(probes_begin(&probes, at(40), at(5000)));
}
