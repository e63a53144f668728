/* liveness_test.c - when the wall clocks say that a holder is dead. */
#include "support/testing.h"

#include "conventions/liveness.h"

TEST(a_holder_is_suspect_after_one_lease_and_dead_after_two)
{
    assert_int_equal(liveness_reached(5000, 1000, 5999), LIVENESS_ALIVE);
    assert_int_equal(liveness_reached(5000, 1000, 6000), LIVENESS_SUSPECT);
    assert_int_equal(liveness_reached(5000, 1000, 6999), LIVENESS_SUSPECT);
    assert_int_equal(liveness_reached(5000, 1000, 7000), LIVENESS_DEAD);
}

TEST(a_time_that_is_missing_or_in_the_future_counts_as_alive)
{
    assert_int_equal(liveness_reached(-1, 1000, 9000), LIVENESS_ALIVE);
    assert_int_equal(liveness_reached(INT64_MAX, 1000, 9000), LIVENESS_ALIVE);
    assert_int_equal(liveness_reached(0, 1000, 9000), LIVENESS_DEAD);
}
