/* contract_queue.c - what a store keeps of a lock's queue. */
#include "support/store_contract.h"

static struct request with_number(enum request_kind kind, int64_t number)
{
    struct request request = contract_request(kind);

    request.waiters = (struct queue_numbers){{number}, .count = 1};
    return request;
}

static struct record join(struct contract *contract, const struct lock_id *id, int64_t number)
{
    struct request request = with_number(REQUEST_JOIN, number);

    return contract_expect(contract, id, &request, OUTCOME_APPLIED).record;
}

TEST(joining_and_leaving_change_only_the_queue)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct request leave = with_number(REQUEST_LEAVE, 5);
    struct record before;
    struct record after;

    (void)contract_hold(contract, id, REQUEST_ACQUIRE);
    before = contract_look(contract, id);
    (void)join(contract, id, QUEUE_NUMBER_MAX);
    (void)join(contract, id, 5);
    after = join(contract, id, 5);
    expect_same_record(&before, &after);
    assert_int_equal(after.waiters.count, 2);
    assert_int_equal(after.waiters.numbers[0], 5);
    assert_int_equal(after.waiters.numbers[1], QUEUE_NUMBER_MAX);

    (void)contract_expect(contract, id, &leave, OUTCOME_APPLIED);
    after = contract_look(contract, id);
    expect_same_record(&before, &after);
    assert_int_equal(after.waiters.count, 1);
    assert_int_equal(after.waiters.numbers[0], QUEUE_NUMBER_MAX);
    lock_id_destroy(id);
}

TEST(only_a_fail_open_lock_has_a_queue)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct request asks[] = {with_number(REQUEST_JOIN, 5), with_number(REQUEST_LEAVE, 5)};

    contract_expect_refused(contract, id, &asks[0], RECORD_ABSENT);
    contract_expect_refused(contract, id, &asks[1], RECORD_ABSENT);
    (void)contract_hold(contract, id, REQUEST_ACQUIRE_CLOSED);
    contract_expect_refused(contract, id, &asks[0], RECORD_FAIL_CLOSED);
    lock_id_destroy(id);
}

TEST(a_full_queue_refuses_and_a_take_over_empties_it)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct request request = with_number(REQUEST_JOIN, 100);
    struct record record;

    (void)contract_hold(contract, id, REQUEST_ACQUIRE);
    for (int64_t number = QUEUE_CAPACITY; number > 0; number--) {
        record = join(contract, id, number);
    }
    contract_expect_refused(contract, id, &request, RECORD_FAIL_OPEN);
    request = contract_request_observed(REQUEST_TAKE_OVER, &record);
    request.waiters = record.waiters;
    assert_int_equal(request.waiters.count, QUEUE_CAPACITY);
    (void)contract_expect(contract, id, &request, OUTCOME_APPLIED);
    record = contract_look(contract, id);
    assert_int_equal(record.waiters.count, 0);
    assert_false(record.waiters.malformed);
    lock_id_destroy(id);
}

TEST(waiters_refuse_only_the_acquisition_that_asks_for_that)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct request newcomer = contract_request(REQUEST_ACQUIRE);
    struct request in_turn = with_number(REQUEST_ACQUIRE, 5);
    struct request release = contract_request_mine(REQUEST_RELEASE, &newcomer.fresh);
    struct guid plain;

    newcomer.if_no_waiters = true;
    (void)contract_expect(contract, id, &newcomer, OUTCOME_APPLIED);
    (void)join(contract, id, 5);
    (void)contract_expect(contract, id, &release, OUTCOME_APPLIED);
    contract_expect_refused(contract, id, &newcomer, RECORD_FAIL_OPEN);

    plain = contract_hold(contract, id, REQUEST_ACQUIRE);
    release = contract_request_mine(REQUEST_RELEASE, &plain);
    (void)contract_expect(contract, id, &release, OUTCOME_APPLIED);
    assert_int_equal(contract_look(contract, id).waiters.count, 1);

    (void)contract_expect(contract, id, &in_turn, OUTCOME_APPLIED);
    release = contract_request_mine(REQUEST_RELEASE, &in_turn.fresh);
    (void)contract_expect(contract, id, &release, OUTCOME_APPLIED);
    (void)contract_expect(contract, id, &newcomer, OUTCOME_APPLIED);
    lock_id_destroy(id);
}
