/* options_test.c - what follows from a client's options. */
#include "conventions/options.h"
#include "support/testing.h"

TEST(a_heartbeat_by_default_is_a_third_of_the_lease_and_never_none)
{
    ddblock_client_options options;

    ddblock_client_options_init(&options);
    assert_int_equal(options_heartbeat_ms(&options), 3333);
    options.lease_duration_ms = 2;
    assert_int_equal(options_heartbeat_ms(&options), 1);
    options.heartbeat_period_ms = 0;
    assert_int_equal(options_heartbeat_ms(&options), 0);
    options.heartbeat_period_ms = 7;
    assert_int_equal(options_heartbeat_ms(&options), 7);
    options.kind = DDBLOCK_FAIL_CLOSED;
    assert_int_equal(options_heartbeat_ms(&options), 0);
}
