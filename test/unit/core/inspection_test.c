/* inspection_test.c - looking at a lock and breaking one, step by step. */
#include "support/testing.h"

#include "core/inspection.h"

static const struct guid fresh = {{7}};

static struct event event_at(enum event_kind kind, int64_t now_ms, const struct outcome *outcome)
{
    return (struct event){
        .kind = kind,
        .now = {now_ms * 1000000},
        .wall_ms = 5000,
        .random = UINT32_C(1) << 31,
        .fresh = &fresh,
        .outcome = outcome,
    };
}

static struct effects start(struct inspection *inspection)
{
    struct event event = event_at(EVENT_ACQUIRE, 100, NULL);

    return inspection_step(inspection, &event);
}

static struct effects tick(struct inspection *inspection, int64_t now_ms)
{
    struct event event = event_at(EVENT_TICK, now_ms, NULL);

    return inspection_step(inspection, &event);
}

static struct effects reply(struct inspection *inspection, int64_t now_ms, struct outcome outcome)
{
    struct event event = event_at(EVENT_REPLY, now_ms, &outcome);

    return inspection_step(inspection, &event);
}

static const struct outcome in_doubt = {.kind = OUTCOME_IN_DOUBT, .status = DDBLOCK_UNAVAILABLE};
static const struct outcome throttled = {.kind = OUTCOME_FAILED, .status = DDBLOCK_THROTTLED};
static const struct outcome denied = {.kind = OUTCOME_FAILED, .status = DDBLOCK_DENIED};
static const struct outcome applied = {.kind = OUTCOME_APPLIED};
static const struct outcome bare = {.kind = OUTCOME_REFUSED};

static struct outcome refused_by(struct record record)
{
    return (struct outcome){.kind = OUTCOME_REFUSED, .record = record};
}

/* A break of the fail-open lock x with token 4. */
static struct inspection a_break(void)
{
    return (struct inspection){
        .kind = REQUEST_BREAK,
        .observed = {.type = 'S', .size = 1, .bytes = "x"},
        .observed_token = 4,
    };
}

TEST(a_look_reads_once_and_keeps_the_record)
{
    struct inspection inspection = {.kind = REQUEST_READ_LATEST};
    struct outcome found = {.kind = OUTCOME_FOUND, .record = {.kind = RECORD_ABSENT}};
    struct effects effects = start(&inspection);

    assert_int_equal(effects.request.kind, REQUEST_READ_LATEST);
    assert_int_equal(effects.request.give_up_at.ns, INT64_C(5100000000));
    assert_true(instant_is_never(effects.wake_at));
    effects = reply(&inspection, 110, found);
    assert_true(effects.ended);
    assert_int_equal(inspection.status, DDBLOCK_OK);
    assert_int_equal(inspection.record.kind, RECORD_ABSENT);
}

/* The page's contents are not the inspection's concern: an outcome without a record is not a
 * refusal. */
TEST(a_list_asks_again_when_it_is_throttled)
{
    struct inspection inspection = {.kind = REQUEST_LIST};
    struct outcome found = {.kind = OUTCOME_FOUND};
    struct effects effects = start(&inspection);

    assert_int_equal(effects.request.kind, REQUEST_LIST);
    effects = reply(&inspection, 110, throttled);
    assert_false(effects.ended);
    effects = tick(&inspection, effects.wake_at.ns / 1000000 + 1);
    assert_int_equal(effects.request.kind, REQUEST_LIST);
    effects = reply(&inspection, 5000, found);
    assert_true(effects.ended);
    assert_int_equal(effects.request.kind, REQUEST_NONE);
    assert_int_equal(inspection.status, DDBLOCK_OK);
}

/* A read that is not answered leaves no doubt: it was not made. */
TEST(a_look_that_is_never_answered_says_why)
{
    struct inspection inspection = {.kind = REQUEST_READ_LATEST};
    struct effects effects = start(&inspection);
    int64_t now_ms = 100;

    for (int i = 0; i < 3; i++) {
        effects = reply(&inspection, now_ms, in_doubt);
        assert_false(effects.ended);
        assert_int_equal(effects.request.kind, REQUEST_NONE);
        now_ms = effects.wake_at.ns / 1000000 + 1;
        assert_int_equal(tick(&inspection, now_ms - 2).request.kind, REQUEST_NONE); /* too early */
        assert_int_equal(tick(&inspection, now_ms).request.kind, REQUEST_READ_LATEST);
    }
    effects = reply(&inspection, now_ms, in_doubt);
    assert_true(effects.ended);
    assert_int_equal(inspection.status, DDBLOCK_UNAVAILABLE);
}

TEST(a_break_names_what_was_shown)
{
    struct inspection inspection = a_break();
    struct effects effects = start(&inspection);

    assert_int_equal(effects.request.kind, REQUEST_BREAK);
    assert_true(effects.fresh_used);
    assert_memory_equal(&effects.request.fresh, &fresh, GUID_SIZE);
    assert_true(foreign_guid_equal(&effects.request.observed, &inspection.observed));
    assert_int_equal(effects.request.observed_token, 4);
    assert_int_equal(effects.request.wall_ms, 5000);
    assert_true(reply(&inspection, 110, applied).ended);
    assert_int_equal(inspection.status, DDBLOCK_OK);
}

TEST(a_break_of_what_has_changed_is_refused)
{
    struct inspection inspection = a_break();
    struct record record = {.kind = RECORD_FAIL_OPEN, .guid = {.type = 'S'}, .token = 5};

    start(&inspection);
    assert_int_equal(tick(&inspection, 105).request.kind, REQUEST_NONE);
    assert_true(reply(&inspection, 110, refused_by(record)).ended);
    assert_int_equal(inspection.status, DDBLOCK_NOT_ACQUIRED);
    assert_int_equal(inspection.record.token, 5);

    inspection = (struct inspection){.kind = REQUEST_BREAK_CLOSED};
    start(&inspection);
    reply(&inspection, 110, in_doubt);
    tick(&inspection, 200);
    record.kind = RECORD_FAIL_CLOSED;
    reply(&inspection, 210, refused_by(record));
    assert_int_equal(inspection.status, DDBLOCK_IN_DOUBT);
}

/* The break without a reply may have let the next holder in: that it was not made is not known,
 * unless the holder has renewed its lease since. */
TEST(a_doubtful_break_that_is_refused_stays_in_doubt)
{
    struct inspection inspection = a_break();
    struct record record = {
        .kind = RECORD_FAIL_OPEN, .guid = {.type = 'S'}, .token = 5, .lease_ms = 10000};

    start(&inspection);
    reply(&inspection, 110, in_doubt);
    tick(&inspection, 200);
    assert_true(reply(&inspection, 210, refused_by(record)).ended);
    assert_int_equal(inspection.status, DDBLOCK_IN_DOUBT);

    inspection = a_break();
    start(&inspection);
    reply(&inspection, 110, in_doubt);
    tick(&inspection, 200);
    record.token = 4;
    assert_true(reply(&inspection, 210, refused_by(record)).ended);
    assert_int_equal(inspection.status, DDBLOCK_NOT_ACQUIRED);
}

TEST(a_token_is_raised_if_it_is_as_high_by_now)
{
    static const struct {
        struct record record;
        ddblock_status status;
    } cases[] = {
        {{.kind = RECORD_FAIL_OPEN, .token = 1000, .lease_ms = 1}, DDBLOCK_OK},
        {{.kind = RECORD_FAIL_OPEN, .token = 1001, .lease_ms = 10000}, DDBLOCK_OK},
        {{.kind = RECORD_FAIL_OPEN, .token = 999, .lease_ms = 10000}, DDBLOCK_NOT_ACQUIRED},
        {{.kind = RECORD_FAIL_CLOSED}, DDBLOCK_NOT_ACQUIRED},
    };

    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        struct inspection inspection = {.kind = REQUEST_RAISE, .observed_token = 1000};

        start(&inspection);
        reply(&inspection, 110, in_doubt);
        assert_int_equal(tick(&inspection, 200).request.kind, REQUEST_RAISE);
        assert_true(reply(&inspection, 210, refused_by(cases[i].record)).ended);
        assert_int_equal(inspection.status, cases[i].status);
    }
}

TEST(a_break_that_was_applied_without_a_reply_is_recognised)
{
    struct inspection inspection = a_break();
    struct record record = {.kind = RECORD_FAIL_OPEN, .guid = foreign_guid_from(&fresh)};

    start(&inspection);
    reply(&inspection, 110, in_doubt);
    tick(&inspection, 200);
    assert_int_equal(reply(&inspection, 210, bare).request.kind, REQUEST_READ_LATEST);
    assert_true(
        reply(&inspection, 220, (struct outcome){.kind = OUTCOME_FOUND, .record = record}).ended);
    assert_int_equal(inspection.status, DDBLOCK_OK);
}

TEST(a_fail_closed_lock_that_is_gone_was_broken_only_after_a_doubt)
{
    struct inspection inspection = {.kind = REQUEST_BREAK_CLOSED};
    struct record gone = {.kind = RECORD_ABSENT};

    start(&inspection);
    reply(&inspection, 110, refused_by(gone));
    assert_int_equal(inspection.status, DDBLOCK_NOT_ACQUIRED);

    inspection = (struct inspection){.kind = REQUEST_BREAK_CLOSED};
    start(&inspection);
    reply(&inspection, 110, in_doubt);
    tick(&inspection, 200);
    reply(&inspection, 210, refused_by(gone));
    assert_int_equal(inspection.status, DDBLOCK_OK);
}

TEST(a_break_that_is_never_answered_is_in_doubt)
{
    struct inspection inspection = a_break();

    start(&inspection);
    reply(&inspection, 110, in_doubt);
    tick(&inspection, 1000);
    assert_true(reply(&inspection, 1010, denied).ended);
    assert_int_equal(inspection.status, DDBLOCK_IN_DOUBT);
}

TEST(a_break_that_is_denied_says_so)
{
    struct inspection inspection = a_break();

    start(&inspection);
    assert_false(reply(&inspection, 110, throttled).ended);
    tick(&inspection, 2000);
    assert_true(reply(&inspection, 2010, denied).ended);
    assert_int_equal(inspection.status, DDBLOCK_DENIED);
}

/* The read after a refusal is not answered: it is the break that is tried again. */
TEST(a_refusal_that_is_not_explained_is_no_doubt)
{
    struct inspection inspection = a_break();

    start(&inspection);
    reply(&inspection, 110, bare);
    assert_false(reply(&inspection, 120, in_doubt).ended);
    assert_int_equal(tick(&inspection, 1000).request.kind, REQUEST_BREAK);
    assert_true(reply(&inspection, 1010, denied).ended);
    assert_int_equal(inspection.status, DDBLOCK_DENIED);
}

/* A read that begins at 100 ms. */
static struct inspection read_until(int64_t deadline_ms)
{
    return (struct inspection){.kind = REQUEST_READ_LATEST, .deadline = {deadline_ms * 1000000}};
}

TEST(no_request_waits_beyond_the_deadline)
{
    struct inspection inspection = read_until(400);
    struct effects effects = start(&inspection);

    assert_int_equal(effects.request.give_up_at.ns, inspection.deadline.ns);
    assert_int_equal(effects.request.patient_until.ns, inspection.deadline.ns);
    assert_int_equal(effects.wake_at.ns, inspection.deadline.ns);
    assert_true(instant_is_never(tick(&inspection, 400).wake_at));
    assert_true(reply(&inspection, 400, in_doubt).ended);
    assert_true(inspection.timed_out && !inspection.cut_short);
    assert_int_equal(inspection.status, DDBLOCK_UNAVAILABLE);
}

TEST(a_retry_that_would_begin_after_the_deadline_is_not_awaited)
{
    struct inspection inspection = read_until(111);

    (void)start(&inspection);
    assert_true(reply(&inspection, 110, throttled).ended);
    assert_true(inspection.timed_out);
    assert_int_equal(inspection.status, DDBLOCK_THROTTLED);
}

TEST(a_retry_that_is_cut_short_does_not_hide_the_cause)
{
    struct inspection inspection = read_until(4000);

    (void)start(&inspection);
    assert_false(reply(&inspection, 110, throttled).ended);
    assert_int_equal(tick(&inspection, 3999).request.kind, REQUEST_READ_LATEST);
    assert_true(reply(&inspection, 4000, in_doubt).ended);
    assert_true(inspection.timed_out && inspection.cut_short);
    assert_int_equal(inspection.status, DDBLOCK_THROTTLED);
}
