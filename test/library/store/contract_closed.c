/* contract_closed.c - the transitions of locks that fail closed, and where the kinds meet. */
#include "support/store_contract.h"

TEST(acquire_closed_takes_an_absent_lock)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct guid mine = contract_hold(contract, id, REQUEST_ACQUIRE_CLOSED);
    struct record record = contract_look(contract, id);

    assert_int_equal(record.kind, RECORD_FAIL_CLOSED);
    assert_true(foreign_guid_is(&record.guid, &mine));
    assert_int_equal(record.token, 0);
    assert_int_equal(record.lease_ms, 0);
    assert_int_equal(record.acquired_time_unix_ms, -1);
    assert_string_equal(record.owner, "tester");
    assert_false(record_is_released(&record));
    lock_id_destroy(id);
}

TEST(acquire_closed_is_refused_by_any_item)
{
    struct contract *contract = *state;
    struct lock_id *closed = contract_id();
    struct lock_id *open = contract_id();
    struct request request = contract_request(REQUEST_ACQUIRE_CLOSED);
    struct request release;
    struct guid mine;

    (void)contract_hold(contract, closed, REQUEST_ACQUIRE_CLOSED);
    contract_expect_refused(contract, closed, &request, RECORD_FAIL_CLOSED);

    mine = contract_hold(contract, open, REQUEST_ACQUIRE);
    contract_expect_refused(contract, open, &request, RECORD_FAIL_OPEN);
    release = contract_request_mine(REQUEST_RELEASE, &mine);
    (void)contract_expect(contract, open, &release, OUTCOME_APPLIED);
    contract_expect_refused(contract, open, &request, RECORD_FAIL_OPEN);
    lock_id_destroy(closed);
    lock_id_destroy(open);
}

TEST(release_closed_deletes_ours)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct guid mine = contract_hold(contract, id, REQUEST_ACQUIRE_CLOSED);
    struct request foreign = contract_request(REQUEST_RELEASE_CLOSED);
    struct request request = contract_request_mine(REQUEST_RELEASE_CLOSED, &mine);

    foreign.mine[0] = foreign.fresh;
    foreign.mine_count = 1;
    contract_expect_refused(contract, id, &foreign, RECORD_FAIL_CLOSED);
    request.mine[1] = foreign.fresh;
    request.mine_count = 2;
    (void)contract_expect(contract, id, &request, OUTCOME_APPLIED);
    assert_int_equal(contract_look(contract, id).kind, RECORD_ABSENT);
    contract_expect_refused(contract, id, &request, RECORD_ABSENT);
    (void)contract_hold(contract, id, REQUEST_ACQUIRE);
    lock_id_destroy(id);
}

TEST(break_closed_deletes_what_was_observed)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct record seen;
    struct request request;

    (void)contract_hold(contract, id, REQUEST_ACQUIRE_CLOSED);
    seen = contract_look(contract, id);
    request = contract_request_observed(REQUEST_BREAK_CLOSED, &seen);
    (void)contract_expect(contract, id, &request, OUTCOME_APPLIED);
    assert_int_equal(contract_look(contract, id).kind, RECORD_ABSENT);
    contract_expect_refused(contract, id, &request, RECORD_ABSENT);

    (void)contract_hold(contract, id, REQUEST_ACQUIRE_CLOSED);
    contract_expect_refused(contract, id, &request, RECORD_FAIL_CLOSED);
    lock_id_destroy(id);
}

TEST(break_closed_needs_the_very_guid)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct lock_id *absent = contract_id();
    struct lock_id *open = contract_id();
    struct record seen = {.kind = RECORD_FAIL_CLOSED, .guid = {.type = 'B', .size = 1}};
    struct request other = contract_request_observed(REQUEST_BREAK_CLOSED, &seen);
    struct request request;

    (void)contract_hold(contract, id, REQUEST_ACQUIRE_CLOSED);
    contract_expect_refused(contract, id, &other, RECORD_FAIL_CLOSED);
    contract_expect_refused(contract, absent, &other, RECORD_ABSENT);

    (void)contract_hold(contract, open, REQUEST_ACQUIRE);
    seen = contract_look(contract, open);
    request = contract_request_observed(REQUEST_BREAK_CLOSED, &seen);
    contract_expect_refused(contract, open, &request, RECORD_FAIL_OPEN);
    lock_id_destroy(id);
    lock_id_destroy(absent);
    lock_id_destroy(open);
}
