/* contract_once.c - what a store keeps of work that is needed once in a period or slot. */
#include "support/store_contract.h"

/* When the runs are due, and their period. */
#define DUE INT64_C(1700000000000)
enum { PERIOD = 600000, SPAN = PERIOD - PERIOD / 4 - 1 };

static struct request acquisition(struct once_run run)
{
    struct request request = contract_request(REQUEST_ACQUIRE);

    request.run = run;
    request.wall_ms = run.due_unix_ms;
    return request;
}

/* Gives the lock back; with a run: as done. */
static void release(struct contract *contract, const struct lock_id *id,
                    const struct request *acquired, struct once_run run, uint64_t token)
{
    struct request request = contract_request_mine(REQUEST_RELEASE, &acquired->fresh);

    request.run = run;
    request.observed_token = token;
    (void)contract_expect(contract, id, &request, OUTCOME_APPLIED);
}

/* A lock that was released after a run. */
static struct lock_id *done(struct contract *contract, struct once_run run)
{
    struct lock_id *id = contract_id();
    struct request request = acquisition(run);

    (void)contract_expect(contract, id, &request, OUTCOME_APPLIED);
    release(contract, id, &request, run, 1);
    return id;
}

TEST(a_run_leaves_its_marks)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct once_run run = {.due_unix_ms = DUE, .period_ms = PERIOD};
    struct request request = acquisition(run);
    struct record record;

    (void)contract_expect(contract, id, &request, OUTCOME_APPLIED);
    record = contract_look(contract, id);
    assert_int_equal(record.runs.begun_unix_ms, DUE);
    assert_int_equal(record.runs.done_unix_ms, 0);
    release(contract, id, &request, run, 1);
    record = contract_look(contract, id);
    assert_true(record_is_released(&record));
    assert_int_equal(record.runs.begun_unix_ms, DUE);
    assert_int_equal(record.runs.done_unix_ms, DUE);
    assert_int_equal(record.runs.done_number, 0);
    lock_id_destroy(id);
}

TEST(a_run_is_refused_in_the_period_of_one_that_is_done)
{
    static const struct {
        int64_t due_after_ms;
        bool refused;
    } cases[] = {{0, true}, {SPAN, true}, {SPAN + 1, false}, {-SPAN, true}};
    struct contract *contract = *state;
    struct once_run run = {.due_unix_ms = DUE, .period_ms = PERIOD};

    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        struct lock_id *id = done(contract, run);
        struct once_run next = {.due_unix_ms = DUE + cases[i].due_after_ms, .period_ms = PERIOD};
        struct request request = acquisition(next);

        if (cases[i].refused) {
            contract_expect_refused(contract, id, &request, RECORD_FAIL_OPEN);
            assert_int_equal(contract_look(contract, id).runs.done_unix_ms, DUE);
        } else {
            (void)contract_expect(contract, id, &request, OUTCOME_APPLIED);
        }
        lock_id_destroy(id);
    }
}

/* The request was sent when its run was due, and arrives three periods later. */
TEST(a_run_is_refused_after_a_later_one)
{
    struct contract *contract = *state;
    struct lock_id *id = done(contract, (struct once_run){.due_unix_ms = DUE, .period_ms = PERIOD});
    struct request request =
        acquisition((struct once_run){.due_unix_ms = DUE - 3 * PERIOD, .period_ms = PERIOD});

    contract_expect_refused(contract, id, &request, RECORD_FAIL_OPEN);
    lock_id_destroy(id);
}

TEST(a_run_is_not_refused_by_a_mark_that_it_exempts)
{
    struct contract *contract = *state;
    struct lock_id *id = done(contract, (struct once_run){.due_unix_ms = DUE, .period_ms = PERIOD});
    struct request request = acquisition((struct once_run){
        .due_unix_ms = DUE - 3 * PERIOD, .period_ms = PERIOD, .at_most_once = true});

    request.future_mark_unix_ms = DUE + 1;
    contract_expect_refused(contract, id, &request, RECORD_FAIL_OPEN);
    request.future_mark_unix_ms = DUE;
    (void)contract_expect(contract, id, &request, OUTCOME_APPLIED);
    lock_id_destroy(id);
}

TEST(a_run_that_has_begun_stops_those_that_come_at_most_once)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct once_run run = {.due_unix_ms = DUE, .period_ms = PERIOD};
    struct request request = acquisition(run);

    (void)contract_expect(contract, id, &request, OUTCOME_APPLIED);
    release(contract, id, &request, (struct once_run){0}, 1);
    run.at_most_once = true;
    request = acquisition(run);
    contract_expect_refused(contract, id, &request, RECORD_FAIL_OPEN);
    run.at_most_once = false;
    request = acquisition(run);
    (void)contract_expect(contract, id, &request, OUTCOME_APPLIED);
    lock_id_destroy(id);
}

TEST(a_slot_is_refused_once_it_or_a_later_one_is_done)
{
    struct contract *contract = *state;
    struct once_run run = {.due_unix_ms = DUE, .number = RUN_NUMBER_MAX - 1};
    struct lock_id *id = done(contract, run);
    struct request request = acquisition(run);

    assert_int_equal(contract_look(contract, id).runs.done_number, RUN_NUMBER_MAX - 1);
    contract_expect_refused(contract, id, &request, RECORD_FAIL_OPEN);
    request = acquisition((struct once_run){.due_unix_ms = DUE + PERIOD, .number = 1});
    contract_expect_refused(contract, id, &request, RECORD_FAIL_OPEN);

    run = (struct once_run){.due_unix_ms = DUE, .number = RUN_NUMBER_MAX, .at_most_once = true};
    request = acquisition(run);
    (void)contract_expect(contract, id, &request, OUTCOME_APPLIED);
    assert_int_equal(contract_look(contract, id).runs.done_number, RUN_NUMBER_MAX);
    release(contract, id, &request, (struct once_run){0}, 2);
    request = acquisition(run);
    contract_expect_refused(contract, id, &request, RECORD_FAIL_OPEN);
    lock_id_destroy(id);
}

TEST(a_run_that_is_done_is_not_taken_over)
{
    struct contract *contract = *state;
    struct once_run run = {.due_unix_ms = DUE, .period_ms = PERIOD};
    struct lock_id *id = done(contract, run);
    struct record seen;
    struct request request;

    (void)contract_hold(contract, id, REQUEST_ACQUIRE);
    seen = contract_look(contract, id);
    request = contract_request_observed(REQUEST_TAKE_OVER, &seen);
    request.run = run;
    request.wall_ms = DUE;
    contract_expect_refused(contract, id, &request, RECORD_FAIL_OPEN);
    run.due_unix_ms = DUE + PERIOD;
    request = contract_request_observed(REQUEST_TAKE_OVER, &seen);
    request.run = run;
    request.wall_ms = DUE + PERIOD;
    (void)contract_expect(contract, id, &request, OUTCOME_APPLIED);
    assert_int_equal(contract_look(contract, id).runs.begun_unix_ms, DUE + PERIOD);
    lock_id_destroy(id);
}

/* A late write of the same client may have brought its guid back after somebody else's run. */
TEST(only_the_acquisition_that_ran_marks_its_success)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct once_run run = {.due_unix_ms = DUE, .period_ms = PERIOD};
    struct request request = acquisition(run);

    (void)contract_expect(contract, id, &request, OUTCOME_APPLIED);
    request = contract_request_mine(REQUEST_RELEASE, &request.fresh);
    request.run = run;
    request.observed_token = 2;
    contract_expect_refused(contract, id, &request, RECORD_FAIL_OPEN);
    assert_int_equal(contract_look(contract, id).runs.done_unix_ms, 0);
    lock_id_destroy(id);
}
