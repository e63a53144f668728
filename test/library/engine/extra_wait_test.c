/* extra_wait_test.c - how long a call with the default options waits for a holder that may be
 * dead. */
#include "library/engine/hard_timeout_case.h"

static ddblock_lock *try_once(void)
{
    return call_with(within(DDBLOCK_FOREVER, 0));
}

CASE(one_try_takes_over_from_a_holder_that_looks_dead)
{
    put_dead_holder();
    assert_int_equal(expect_result(try_once(), answers, DDBLOCK_OK, NULL), 4000);
}

CASE(a_lease_of_over_a_minute_is_waited_for_after_two_leases_of_silence)
{
    enum { LONG_MS = 65000 };
    ddblock_lock *lock;

    put_holder(LONG_MS + 1);
    f->fake.record.lease_ms = LONG_MS;
    assert_int_equal(expect_result(try_once(), answers, DDBLOCK_NOT_ACQUIRED, NULL), 0);
    put_holder(2 * LONG_MS + 1);
    f->fake.record.lease_ms = LONG_MS;
    f->fake.record.token++;
    lock = try_once();
    answers();
    pass(LONG_MS - 1000, answers);
    assert_int_equal(expect_result(lock, answers, DDBLOCK_OK, NULL), 1000);
}

CASE(a_holder_without_a_timestamp_gets_no_extra_wait_and_the_message_says_why)
{
    ddblock_error error = {0};

    put_holder(-1);
    assert_int_equal(expect_result(try_once(), answers, DDBLOCK_NOT_ACQUIRED, &error), 0);
    assert_string_equal(error.message,
                        "the lock is held by alice (token 7, lease 4000 ms); it writes no "
                        "timestamp, so if it has died, only a wait that is longer than its lease "
                        "takes the lock over");
}

CASE(a_holder_that_has_shown_a_sign_of_life_is_only_named)
{
    ddblock_error error = {0};
    ddblock_lock *lock;

    put_holder(-1);
    lock = call_with(within(DDBLOCK_FOREVER, 3000));
    answers();
    f->fake.record.guid.bytes[0]++;
    (void)expect_result(lock, answers, DDBLOCK_NOT_ACQUIRED, &error);
    assert_string_equal(error.message, "the lock is held by alice (token 7, lease 4000 ms)");
}
