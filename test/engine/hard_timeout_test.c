/* hard_timeout_test.c - what an acquisition with a hard timeout reports, and when. The simulator
 * checks that none is late; these cases pin the causes. */
#include "base/clock.h"
#include "engine/still.h"
#include "store/transition.h"

enum { HARD_MS = 1000, WAITS_END_MS = 900 };

static struct still *f;
static char warnings[4096];
static struct instant reply_at; /* for answers_slowly */

struct instant __wrap_clock_now(void);

struct instant __wrap_clock_now(void)
{
    return f->host.now;
}

static void keep_warning(void *user, ddblock_log_level level, const char *line)
{
    size_t used = strlen(warnings);

    (void)user;
    if (level <= DDBLOCK_LOG_WARNING) {
        (void)snprintf(warnings + used, sizeof(warnings) - used, "%s\n", line);
    }
}

static int set_up(void **state)
{
    (void)still_set_up(state);
    f = *state;
    f->engine.log = keep_warning;
    warnings[0] = '\0';
    reply_at = INSTANT_NEVER;
    return 0;
}

#define CASE(name) TEST_WITH(name, set_up, still_tear_down)

static void use_client(ddblock_kind kind, int64_t settle_ms)
{
    ddblock_client_options options;

    ddblock_client_options_init(&options);
    options.kind = kind;
    options.settle_ms = settle_ms;
    client_unreference(f->client);
    f->client = open_client(f, &options);
}

static ddblock_acquire_options within(int64_t hard_timeout_ms, int64_t wait_ms)
{
    ddblock_acquire_options options;

    ddblock_acquire_options_init(&options);
    options.hard_timeout_ms = hard_timeout_ms;
    options.wait_ms = wait_ms;
    return options;
}

static ddblock_lock *call_with(ddblock_acquire_options options)
{
    ddblock_id id = ddblock_id_string("lock");
    ddblock_lock *lock = NULL;

    assert_int_equal(ddblock_acquire_start(f->client, &id, &options, &lock, NULL), DDBLOCK_OK);
    turn(f);
    return lock;
}

static ddblock_lock *call(void)
{
    return call_with(within(HARD_MS, DDBLOCK_AUTO));
}

/* What the store does with the requests that it gets in a millisecond. */
typedef void (*behaviour)(void);

static void answers(void)
{
    carry_out_all(f);
}

static void stalls(void)
{
    turn(f);
}

static void fail_oldest(ddblock_status status, const char *message)
{
    size_t last = (f->fake.replies_first + f->fake.replies_count) % FAKE_REQUESTS_MAX;

    fake_store_reply(&f->fake, 0, (struct outcome){.kind = OUTCOME_FAILED, .status = status});
    strcpy(f->fake.replies[last].message, message);
}

static void throttles(void)
{
    turn(f);
    while (f->fake.sent_count > 0) {
        fail_oldest(DDBLOCK_THROTTLED, "slow down");
    }
    turn(f);
}

static void pass(int64_t ms, behaviour store)
{
    for (int64_t i = 0; i < ms; i++) {
        fake_host_pass_ms(&f->host, 1);
        store();
    }
}

/* Carries out the oldest request, but leaves it without a reply. */
static void apply_silently(void)
{
    struct outcome ignored = {0};

    transition_apply(&f->fake.sent[0].request, f->fake.sent[0].owner, &f->fake.record, &ignored);
}

/* Lets time pass until the call has its result, and frees its handle. Returns the time that passed,
 * and the message. */
static int64_t expect_result(ddblock_lock *lock, behaviour store, ddblock_status status,
                             ddblock_error *error)
{
    int64_t ms = 0;

    for (store(); ddblock_acquire_wait(lock, 0, NULL) == DDBLOCK_PENDING; ms++) {
        assert_true(ms < 60000);
        pass(1, store);
    }
    assert_int_equal(ddblock_acquire_wait(lock, 0, error), status);
    (void)ddblock_release_within(lock, 0, NULL);
    return ms;
}

/* A negative age gives a holder that writes no time. */
static void put_holder(int64_t age_ms)
{
    int64_t wall_ms = f->engine.loop.host.wall_ms(&f->host);

    f->fake.record = (struct record){
        .kind = RECORD_FAIL_OPEN,
        .guid = {.type = 'S', .size = 4, .bytes = "guid"},
        .owner = "alice",
        .token = 7,
        .lease_ms = 4000,
        .acquired_time_unix_ms = age_ms < 0 ? -1 : wall_ms - age_ms,
    };
}

static void put_dead_holder(void)
{
    put_holder(60000);
}

/* ------------------------------------------------------------------ the option */

CASE(a_hard_timeout_that_has_passed_sends_nothing)
{
    static const int64_t values[] = {0, DDBLOCK_AUTO, -250, INT64_MIN};
    ddblock_id id = ddblock_id_string("lock");

    for (size_t i = 0; i < ARRAY_SIZE(values); i++) {
        ddblock_acquire_options options = within(values[i], DDBLOCK_AUTO);
        ddblock_lock *lock = NULL;
        ddblock_group *group = NULL;
        ddblock_error error = {0};
        char value[64];

        (void)snprintf(value, sizeof(value), "hard_timeout_ms is %lld ms", (long long)values[i]);
        assert_int_equal(ddblock_acquire(f->client, &id, &options, &lock, &error),
                         DDBLOCK_UNAVAILABLE);
        assert_contains(error.message, value);
        assert_int_equal(ddblock_acquire_start(f->client, &id, &options, &lock, NULL),
                         DDBLOCK_UNAVAILABLE);
        assert_int_equal(ddblock_acquire_all(f->client, &id, 1, &options, &lock, NULL),
                         DDBLOCK_UNAVAILABLE);
        assert_int_equal(ddblock_group_start(f->client, &id, 1, &options, &group, NULL),
                         DDBLOCK_UNAVAILABLE);
    }
    turn(f);
    assert_int_equal(f->fake.submitted, 0);
}

CASE(a_hard_timeout_that_passes_before_the_loop_runs_sends_nothing)
{
    ddblock_acquire_options options = within(5, DDBLOCK_AUTO);
    ddblock_id id = ddblock_id_string("lock");
    ddblock_lock *lock = NULL;
    ddblock_error error = {0};

    assert_int_equal(ddblock_acquire_start(f->client, &id, &options, &lock, NULL), DDBLOCK_OK);
    fake_host_pass_ms(&f->host, 5);
    assert_int_equal(expect_result(lock, answers, DDBLOCK_UNAVAILABLE, &error), 0);
    assert_contains(error.message, "before a request could be sent");
    assert_int_equal(f->fake.submitted, 0);
}

CASE(at_most_once_is_refused_even_after_the_hard_timeout)
{
    ddblock_id id = ddblock_id_string("lock");

    for (int64_t ms = 0; ms <= HARD_MS; ms += HARD_MS) {
        ddblock_acquire_options options = within(ms, DDBLOCK_AUTO);
        ddblock_lock *lock = NULL;
        ddblock_error error = {0};

        options.once_slot = 1;
        options.at_most_once = 1;
        assert_int_equal(ddblock_acquire(f->client, &id, &options, &lock, &error), DDBLOCK_INVALID);
        assert_contains(error.message, "hard_timeout_ms cannot be used with at_most_once");
    }
}

CASE(the_options_of_an_older_program_have_no_hard_timeout)
{
    ddblock_acquire_options options = within(0, 0);

    options.size = offsetof(ddblock_acquire_options, hard_timeout_ms);
    assert_int_equal(expect_result(call_with(options), answers, DDBLOCK_OK, NULL), 0);
    assert_int_equal(expect_result(call_with(within(DDBLOCK_FOREVER - 1, DDBLOCK_AUTO)), answers,
                                   DDBLOCK_OK, NULL),
                     0);
}

/* ------------------------------------------------------------------ causes */

CASE(the_wait_for_a_holder_ends_shortly_before_the_hard_timeout)
{
    ddblock_error error = {0};

    put_holder(0);
    f->fake.record.lease_ms = 60000;
    assert_int_equal(expect_result(call(), answers, DDBLOCK_NOT_ACQUIRED, &error), WAITS_END_MS);
    assert_string_equal(error.message, "the lock is held by alice (token 7, lease 60000 ms)");
    assert_int_equal(
        expect_result(call_with(within(10000, DDBLOCK_AUTO)), answers, DDBLOCK_NOT_ACQUIRED, NULL),
        9750);
    assert_int_equal(
        expect_result(call_with(within(HARD_MS, 200)), answers, DDBLOCK_NOT_ACQUIRED, NULL), 200);
}

CASE(a_stall_and_throttling_are_reported_as_such)
{
    ddblock_acquire_options patient = within(HARD_MS, DDBLOCK_AUTO);
    ddblock_error error = {0};

    patient.keep_trying = 1;
    assert_int_equal(expect_result(call_with(patient), throttles, DDBLOCK_THROTTLED, &error),
                     WAITS_END_MS);
    assert_string_equal(error.message, "slow down");
    assert_int_equal(expect_result(call(), stalls, DDBLOCK_UNAVAILABLE, &error), HARD_MS);
    assert_string_equal(error.message, "no reply from the store before the hard timeout");
}

CASE(a_holder_that_was_seen_before_a_stall_is_named)
{
    ddblock_error error = {0};
    ddblock_lock *lock;

    put_holder(0);
    lock = call();
    answers();
    assert_int_equal(expect_result(lock, stalls, DDBLOCK_NOT_ACQUIRED, &error), HARD_MS);
    assert_contains(error.message, "held by alice");
    assert_contains(error.message, "that may have changed");
}

CASE(a_fail_closed_lock_that_may_be_held_is_named_in_the_error_and_freed)
{
    ddblock_error error = {0};
    ddblock_lock *lock;

    use_client(DDBLOCK_FAIL_CLOSED, 0);
    lock = call();
    apply_silently();
    assert_int_equal(expect_result(lock, stalls, DDBLOCK_UNAVAILABLE, &error), HARD_MS);
    assert_contains(error.message, "may have acquired this fail-closed lock");
    assert_int_equal(f->engine.loop.metrics.locks_sweeping, 1);
    assert_int_equal(f->engine.loop.metrics.locks_waiting, 0);

    fake_store_lose(&f->fake, 0);
    answers();
    assert_int_equal(f->fake.record.kind, RECORD_ABSENT);
    assert_string_equal(warnings, "");
    assert_int_equal(f->engine.loop.metrics.acquisitions_failed, 1);
    assert_int_equal(f->engine.loop.metrics.acquisitions_cancelled, 0);
}

CASE(a_clean_up_that_fails_is_logged)
{
    use_client(DDBLOCK_FAIL_CLOSED, 0);
    (void)expect_result(call(), stalls, DDBLOCK_UNAVAILABLE, NULL);
    fake_store_lose(&f->fake, 0);
    pass(11000, throttles);
    assert_string_equal(warnings, "lock: the clean-up after the hard timeout failed, so this "
                                  "fail-closed lock may stay held until it is broken: slow down\n");
}

/* ------------------------------------------------------------------ calls of the same client */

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

/* A healthy store that takes 20 ms for each request. */
static void answers_slowly(void)
{
    turn(f);
    if (f->fake.sent_count > 0 && !instant_before(f->host.now, reply_at)) {
        fake_store_carry_out(&f->fake);
        reply_at = INSTANT_NEVER;
        turn(f);
    }
    if (f->fake.sent_count > 0 && instant_is_never(reply_at)) {
        reply_at = instant_add(f->host.now, duration_from_ms(20));
    }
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

/* The store has only one item, so every slot has the same holder. */
CASE(a_round_of_slots_that_does_not_fit_is_not_an_outage)
{
    ddblock_acquire_options options = within(500, DDBLOCK_AUTO);
    ddblock_error error = {0};

    put_holder(0);
    options.limit = DDBLOCK_LIMIT_MAX;
    (void)expect_result(call_with(options), answers_slowly, DDBLOCK_NOT_ACQUIRED, &error);
    assert_contains(error.message, "before all 50 slots were tried; one of them is held by alice");
}

CASE(a_group_keeps_its_result_after_the_hard_timeout)
{
    ddblock_acquire_options options = within(HARD_MS, 0);
    ddblock_id id = ddblock_id_string("lock");
    ddblock_group *group = NULL;

    f->client->config.tries = 1;
    assert_int_equal(ddblock_group_start(f->client, &id, 1, &options, &group, NULL), DDBLOCK_OK);
    throttles();
    assert_int_equal(ddblock_group_wait(group, 0, NULL), DDBLOCK_THROTTLED);
    fake_host_pass_ms(&f->host, HARD_MS);
    assert_int_equal(ddblock_group_wait(group, 0, NULL), DDBLOCK_THROTTLED);
    ddblock_group_close(group, NULL);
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

CASE(the_pause_for_others_leaves_half_a_second)
{
    take_a_long_turn();
    assert_int_equal(expect_result(call(), answers, DDBLOCK_OK, NULL), HARD_MS - 500);
}

CASE(another_calls_pause_does_not_cost_a_free_lock)
{
    ddblock_lock *pausing;

    take_a_long_turn();
    pausing = call_with(within(DDBLOCK_FOREVER, DDBLOCK_FOREVER));
    assert_int_equal(expect_result(call_with(within(100, DDBLOCK_AUTO)), answers, DDBLOCK_OK, NULL),
                     0);
    (void)expect_result(pausing, answers, DDBLOCK_OK, NULL);
}

/* ------------------------------------------------------------------ dead holders */

CASE(one_call_takes_over_if_the_lease_fits_even_with_a_wait_of_0)
{
    put_dead_holder();
    assert_int_equal(expect_result(call_with(within(5000, 0)), answers, DDBLOCK_OK, NULL), 4000);
}

CASE(repeated_calls_take_over_if_one_cannot)
{
    ddblock_error error = {0};

    put_dead_holder();
    for (int i = 0; i < 4; i++) {
        (void)expect_result(call(), answers, DDBLOCK_NOT_ACQUIRED, &error);
        assert_contains(error.message,
                        "raise hard_timeout_ms well above its lease, or keep trying");
    }
    assert_int_equal(expect_result(call(), answers, DDBLOCK_OK, NULL), 4000 - 4 * WAITS_END_MS);
}

CASE(a_short_take_over_wait_is_blamed_instead_of_the_hard_timeout)
{
    ddblock_acquire_options options = within(60000, 0);
    ddblock_error error = {0};

    put_dead_holder();
    options.take_over_wait_ms = 0;
    assert_int_equal(expect_result(call_with(options), answers, DDBLOCK_NOT_ACQUIRED, &error), 0);
    assert_contains(error.message, "set take_over_wait_ms");
}

/* This holder writes no time, so only its lease shows that it is dead. */
CASE(no_call_takes_over_if_the_settle_time_does_not_fit)
{
    ddblock_error error = {0};

    use_client(DDBLOCK_FAIL_OPEN, HARD_MS);
    put_holder(-1);
    for (int i = 0; i < 6; i++) {
        (void)expect_result(call(), answers, DDBLOCK_NOT_ACQUIRED, &error);
    }
    assert_contains(error.message, "raise hard_timeout_ms well above its lease plus settle_ms");
    assert_int_equal(f->fake.record.token, 7);
    assert_int_equal(expect_result(call_with(within(1500, 0)), answers, DDBLOCK_OK, NULL), HARD_MS);
}

CASE(a_take_over_that_is_confirmed_too_late_is_given_back_with_a_warning)
{
    ddblock_error error = {0};
    ddblock_lock *lock;

    use_client(DDBLOCK_FAIL_OPEN, 500);
    put_dead_holder();
    lock = call_with(within(5000, DDBLOCK_AUTO));
    answers();
    pass(3999, answers);
    pass(700, stalls);
    assert_int_equal(expect_result(lock, answers, DDBLOCK_UNAVAILABLE, &error), 301);
    assert_contains(error.message, "settle time");
    assert_true(record_is_released(&f->fake.record));
    assert_contains(warnings, "was taken over from alice");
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
