/* hard_timeout_list_test.c - what an acquisition reports after, or behind, other calls of the same
 * client, with a hard timeout and without one. */
#include "library/engine/hard_timeout_case.h"

CASE(concurrent_calls_report_an_outage_and_never_a_busy_lock)
{
    static const struct {
        behaviour store;
        ddblock_status status;
    } outages[] = {{throttles, DDBLOCK_THROTTLED}, {stalls, DDBLOCK_UNAVAILABLE}};

    for (size_t i = 0; i < ARRAY_SIZE(outages); i++) {
        ddblock_lock *locks[30];

        for (size_t j = 0; j < ARRAY_SIZE(locks); j++) {
            locks[j] = call_with(within(j % 3 == 2 ? 200 : HARD_MS, j % 2 ? 0 : DDBLOCK_AUTO));
            pass(20, outages[i].store);
        }
        for (size_t j = 0; j < ARRAY_SIZE(locks); j++) {
            assert_true(expect_result(locks[j], outages[i].store, outages[i].status, NULL) <=
                        HARD_MS);
        }
        pass(HARD_MS, answers);
    }
}

/* Fails each request when it may not be parked any longer, as a store without credentials does. */
static void lacks_credentials(void)
{
    turn(f);
    if (f->fake.sent_count > 0 &&
        !instant_before(f->host.now, request_parked_until(&f->fake.sent[0].request))) {
        fail_oldest(DDBLOCK_UNAVAILABLE, "no credentials yet");
        turn(f);
    }
}

CASE(calls_that_began_together_all_learn_the_cause)
{
    ddblock_lock *locks[20];

    for (size_t i = 0; i < ARRAY_SIZE(locks); i++) {
        locks[i] = call();
    }
    for (size_t i = 0; i < ARRAY_SIZE(locks); i++) {
        ddblock_error error = {0};

        (void)expect_result(locks[i], lacks_credentials, DDBLOCK_UNAVAILABLE, &error);
        assert_string_equal(error.message, "no credentials yet");
    }
}

CASE(what_was_seen_before_a_stall_is_not_blamed_on_later_calls)
{
    static const behaviour before_stall[] = {answers, throttles};

    put_holder(0);
    for (size_t i = 0; i < ARRAY_SIZE(before_stall); i++) {
        ddblock_lock *first = call();
        ddblock_lock *second = call();
        ddblock_error error = {0};

        before_stall[i]();
        pass(2 * HARD_MS, stalls);
        (void)expect_result(call(), stalls, DDBLOCK_UNAVAILABLE, &error);
        assert_contains(error.message, "an earlier call of this client");
        (void)ddblock_release_within(first, 0, NULL);
        (void)ddblock_release_within(second, 0, NULL);
        pass(HARD_MS, answers);
    }
}

CASE(one_slow_reply_does_not_change_the_order)
{
    ddblock_lock *first = acquire(f);
    ddblock_lock *second = call();
    ddblock_lock *third;

    pass(300, answers);
    third = call();
    (void)ddblock_release_within(first, 0, NULL);
    pass(400, stalls);
    assert_int_equal(expect_result(second, answers, DDBLOCK_OK, NULL), 0);
    assert_int_equal(expect_result(third, answers, DDBLOCK_OK, NULL), 0);
}

CASE(a_try_behind_a_call_without_a_reply_waits_to_learn_the_truth)
{
    ddblock_error error = {0};
    ddblock_lock *first = call();
    ddblock_lock *second = call_with(within(HARD_MS, 0));

    pass(40, stalls);
    assert_int_equal(ddblock_acquire_wait(second, 0, NULL), DDBLOCK_PENDING);
    assert_true(expect_result(second, answers, DDBLOCK_NOT_ACQUIRED, &error) <= 10);
    assert_contains(error.message, "held by test");
    assert_int_equal(release(f, first), DDBLOCK_OK);
}

CASE(a_call_behind_a_release_without_a_reply_reports_the_outage)
{
    ddblock_error error = {0};
    ddblock_lock *first = acquire(f);
    ddblock_lock *second = call();

    pass(10, stalls);
    (void)ddblock_release_within(first, 0, NULL);
    (void)expect_result(second, stalls, DDBLOCK_UNAVAILABLE, &error);
    assert_contains(error.message, "an earlier call of this client");
}

CASE(a_call_behind_a_release_that_has_just_begun_reports_a_busy_lock)
{
    ddblock_lock *first = acquire(f);
    ddblock_lock *second = call();

    pass(WAITS_END_MS - 5, answers);
    (void)ddblock_release_within(first, 0, NULL);
    assert_int_equal(expect_result(second, stalls, DDBLOCK_NOT_ACQUIRED, NULL), 5);
}

/* With 100 ms, the reply to the last attempt does not fit into the time that is reserved for it. */
CASE(concurrent_calls_all_name_a_holder_in_another_process)
{
    put_holder(0);
    f->fake.record.lease_ms = 60000;
    for (int64_t hard_ms = 100; hard_ms <= HARD_MS; hard_ms *= 10) {
        ddblock_lock *locks[40];

        for (size_t i = 0; i < ARRAY_SIZE(locks); i++) {
            locks[i] = call_with(within(hard_ms, DDBLOCK_AUTO));
            pass(3, answers_slowly);
        }
        for (size_t i = 0; i < ARRAY_SIZE(locks); i++) {
            ddblock_error error = {0};

            (void)expect_result(locks[i], answers_slowly, DDBLOCK_NOT_ACQUIRED, &error);
            assert_contains(error.message, "held by alice");
        }
        pass(100, answers_slowly);
    }
}

/* A turn takes two round trips, so about 24 of these calls can get the lock. */
CASE(an_overloaded_lock_is_still_passed_on)
{
    ddblock_lock *locks[200] = {0};
    size_t counts[3] = {0}; /* acquired, busy, and anything else */

    for (size_t ms = 0; ms < 5 * ARRAY_SIZE(locks) + 200; ms++) {
        if (ms % 5 == 0 && ms / 5 < ARRAY_SIZE(locks)) {
            locks[ms / 5] = call_with(within(150, DDBLOCK_AUTO));
        }
        pass(1, answers_slowly);
        for (size_t i = 0; i < ARRAY_SIZE(locks); i++) {
            ddblock_status status =
                locks[i] != NULL ? ddblock_acquire_wait(locks[i], 0, NULL) : DDBLOCK_PENDING;

            if (status != DDBLOCK_PENDING) {
                counts[status == DDBLOCK_OK ? 0 : status == DDBLOCK_NOT_ACQUIRED ? 1 : 2]++;
                (void)ddblock_release_within(locks[i], 0, NULL);
                locks[i] = NULL;
            }
        }
    }
    assert_in_range(counts[0], 20, 30);
    assert_int_equal(counts[0] + counts[1], ARRAY_SIZE(locks));
}

/* The first call has left the wait list by then, and only sweeps. */
CASE(a_lock_that_only_a_clean_up_holds_is_not_busy)
{
    ddblock_error error = {0};
    ddblock_lock *lock;

    use_client(DDBLOCK_FAIL_CLOSED, 0);
    lock = call();
    apply_silently();
    (void)expect_result(lock, stalls, DDBLOCK_UNAVAILABLE, NULL);
    fake_store_lose(&f->fake, 0);
    pass(10100, throttles);
    (void)expect_result(call_with(within(HARD_MS, 0)), answers, DDBLOCK_UNAVAILABLE, &error);
    assert_contains(error.message, "is still releasing the lock");
}

/* Holds the lock for so long that the next acquisition pauses for other processes. */
static void take_a_long_turn(void)
{
    ddblock_lock *lock = acquire(f);

    pass(30000, answers);
    assert_int_equal(release(f, lock), DDBLOCK_OK);
}

/* Returns for how long a call pauses after a long turn whose acquiring write took write_ms. */
static int64_t pause_ms_with(int64_t write_ms, ddblock_acquire_options options)
{
    ddblock_lock *lock = call_with(options);

    pass(write_ms, stalls);
    answers();
    pass(30000, answers);
    assert_int_equal(release(f, lock), DDBLOCK_OK);
    return expect_result(call_with(options), answers, DDBLOCK_OK, NULL);
}

static int64_t pause_ms_after(int64_t write_ms, int64_t hard_timeout_ms)
{
    return pause_ms_with(write_ms, within(hard_timeout_ms, DDBLOCK_AUTO));
}

CASE(the_pause_for_others_takes_three_quarters_of_a_short_wait)
{
    assert_int_equal(pause_ms_after(1, 400), 270);
}

CASE(the_pause_for_others_leaves_time_for_four_slow_writes)
{
    assert_int_equal(pause_ms_after(40, 400), 400 - 4 * 40);
}

CASE(the_pause_for_others_leaves_time_for_the_locks_that_follow)
{
    const ddblock_id next[] = {ddblock_id_string("second"), ddblock_id_string("third")};
    ddblock_acquire_options options = within(400, DDBLOCK_AUTO);

    options.next = next;
    options.next_count = ARRAY_SIZE(next);
    assert_int_equal(pause_ms_with(20, options), 400 - 4 * 3 * 20);
}

CASE(the_pause_for_others_leaves_time_for_a_round_of_the_slots)
{
    ddblock_acquire_options options = within(400, DDBLOCK_AUTO);

    options.limit = 8;
    assert_int_equal(pause_ms_with(10, options), 400 - 4 * 8 * 10);
}

CASE(the_pause_for_others_need_not_leave_more_than_half_a_second)
{
    assert_int_equal(pause_ms_after(200, HARD_MS), HARD_MS - 500);
}

CASE(another_calls_pause_does_not_cost_a_free_lock)
{
    ddblock_lock *pausing;

    take_a_long_turn();
    pausing = call_with(within(DDBLOCK_FOREVER, DDBLOCK_FOREVER));
    assert_int_equal(expect_result(call_with(within(100, DDBLOCK_AUTO)), answers, DDBLOCK_OK, NULL),
                     75);
    (void)expect_result(pausing, answers, DDBLOCK_OK, NULL);
}

static ddblock_lock *try_once(void)
{
    return call_with(within(DDBLOCK_FOREVER, 0));
}

CASE(a_try_overtakes_a_call_that_only_pauses)
{
    ddblock_lock *pausing;

    take_a_long_turn();
    pausing = call_with(within(DDBLOCK_FOREVER, DDBLOCK_FOREVER));
    assert_int_equal(expect_result(try_once(), answers, DDBLOCK_OK, NULL), 0);
    (void)expect_result(pausing, answers, DDBLOCK_OK, NULL);
}

CASE(a_try_gets_the_lock_after_its_clients_background_release)
{
    for (int with_heartbeat = 0; with_heartbeat < 2; with_heartbeat++) {
        ddblock_lock *first = acquire(f);
        ddblock_lock *second;

        while (with_heartbeat && f->fake.sent_count == 0) {
            pass(1, stalls);
        }
        (void)ddblock_release_within(first, 0, NULL);
        second = try_once();
        pass(30, stalls);
        (void)expect_result(second, answers_slowly, DDBLOCK_OK, NULL);
        pass(100, answers);
    }
}

CASE(a_try_behind_a_call_without_a_reply_reports_the_outage)
{
    ddblock_lock *first = call_with(within(DDBLOCK_FOREVER, DDBLOCK_FOREVER));
    ddblock_error error = {0};

    assert_int_equal(expect_result(try_once(), stalls, DDBLOCK_UNAVAILABLE, &error), 5000);
    assert_contains(error.message, "an earlier call of this client");
    (void)ddblock_release_within(first, 0, NULL);
}

CASE(a_single_failure_of_the_call_ahead_is_not_passed_on)
{
    ddblock_lock *first = call_with(within(DDBLOCK_FOREVER, DDBLOCK_FOREVER));

    fail_oldest(DDBLOCK_UNAVAILABLE, "a glitch");
    turn(f);
    (void)expect_result(try_once(), answers_slowly, DDBLOCK_NOT_ACQUIRED, NULL);
    assert_int_equal(release(f, first), DDBLOCK_OK);
}

CASE(a_holder_that_was_seen_before_an_outage_does_not_make_later_calls_busy)
{
    static const struct {
        behaviour store;
        ddblock_status status;
    } outages[] = {{throttles, DDBLOCK_THROTTLED}, {stalls, DDBLOCK_UNAVAILABLE}};
    ddblock_lock *first;

    put_holder(0);
    f->fake.record.lease_ms = 600000;
    first = call_with(within(DDBLOCK_FOREVER, DDBLOCK_FOREVER));
    for (size_t i = 0; i < ARRAY_SIZE(outages); i++) {
        pass(30000, answers);
        assert_int_equal(expect_result(try_once(), answers, DDBLOCK_NOT_ACQUIRED, NULL), 0);
        pass(7000, outages[i].store);
        (void)expect_result(call(), outages[i].store, outages[i].status, NULL);
        (void)expect_result(try_once(), outages[i].store, outages[i].status, NULL);
    }
    (void)ddblock_release_within(first, 0, NULL);
}

/* Each of these calls comes first in the wait list with only 100 ms left. */
CASE(a_steady_stream_of_calls_takes_over)
{
    ddblock_lock *locks[70];
    size_t acquired = 0;

    use_client(DDBLOCK_FAIL_OPEN, 300);
    put_dead_holder();
    for (size_t i = 0; i < ARRAY_SIZE(locks); i++) {
        locks[i] = call();
        pass(100, answers);
    }
    for (size_t i = 0; i < ARRAY_SIZE(locks); i++) {
        acquired += ddblock_acquire_wait(locks[i], 0, NULL) == DDBLOCK_OK;
        (void)ddblock_release_within(locks[i], 0, NULL);
    }
    assert_int_equal(acquired, 1);
}
