/* own_write_test.c - after an outage, a store does not watch a lock that it has itself released. */
#include "library/engine/hard_timeout_case.h"

static void fails(void)
{
    turn(f);
    while (f->fake.sent_count > 0) {
        fail_oldest(DDBLOCK_UNAVAILABLE, "no connection");
    }
    turn(f);
}

/* After a long hold, a store first lets others go for a moment. */
enum { TURN_MS_MAX = 1000 };

static int64_t ms_to_acquire(void)
{
    return expect_result(call_with(within(DDBLOCK_FOREVER, DDBLOCK_FOREVER)), answers, DDBLOCK_OK,
                         NULL);
}

static void release_in_outage(ddblock_lock *lock, int64_t outage_ms)
{
    (void)ddblock_release_within(lock, 0, NULL);
    pass(outage_ms, fails);
    assert_true(record_is_held(&f->fake.record));
}

CASE(a_lock_that_was_lost_and_released_is_taken_at_once)
{
    ddblock_lock *lock = acquire(f);

    pass(LEASE_MS, fails);
    assert_int_equal(ddblock_lock_state(lock, NULL), DDBLOCK_STATE_LOST);
    release_in_outage(lock, 2000);
    assert_in_range(ms_to_acquire(), 0, TURN_MS_MAX);
    assert_int_equal(f->fake.record.token, 2);
}

CASE(so_is_one_whose_release_has_failed_for_a_lease)
{
    release_in_outage(acquire(f), LEASE_MS + 1);
    assert_in_range(ms_to_acquire(), 0, TURN_MS_MAX);
}

/* A release that is denied ends at once, long before the lease does. */
CASE(the_takeover_still_comes_a_whole_lease_after_the_last_write)
{
    ddblock_lock *lock = acquire(f);

    pass(1000, answers);
    /* New data send a heartbeat at once. */
    assert_int_equal(ddblock_lock_set_data(lock, "x", 1, NULL), DDBLOCK_OK);
    answers();
    pass(500, answers);
    (void)ddblock_release_within(lock, 0, NULL);
    turn(f);
    fail_oldest(DDBLOCK_DENIED, "denied");
    turn(f);
    assert_int_equal(ms_to_acquire(), LEASE_MS - 500);
}

CASE(another_holder_is_watched_for_a_whole_lease)
{
    release_in_outage(acquire(f), LEASE_MS + 1);
    put_dead_holder();
    assert_in_range(ms_to_acquire(), 4000, 4000 + TURN_MS_MAX);
}

/* The store knows only the write before it, so it cannot tell when this lease began. */
CASE(so_is_a_heartbeat_of_our_own_that_was_never_confirmed)
{
    ddblock_lock *lock = acquire(f);

    while (f->fake.sent_count == 0) {
        pass(1, stalls);
    }
    apply_silently();
    fake_store_reply(&f->fake, 0,
                     (struct outcome){.kind = OUTCOME_IN_DOUBT, .status = DDBLOCK_UNAVAILABLE});
    pass(LEASE_MS, fails);
    release_in_outage(lock, 2000);
    assert_in_range(ms_to_acquire(), LEASE_MS, LEASE_MS + TURN_MS_MAX);
}
