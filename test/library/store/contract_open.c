/* contract_open.c - the transitions of locks that fail open, both sides of each. */
#include "support/store_contract.h"

#include "base/random.h"

static struct guid other_guid(void)
{
    struct guid guid;

    assert_true(random_fill(&guid, sizeof(guid)));
    return guid;
}

static void release(struct contract *contract, const struct lock_id *id, const struct guid *mine)
{
    struct request request = contract_request_mine(REQUEST_RELEASE, mine);

    (void)contract_expect(contract, id, &request, OUTCOME_APPLIED);
}

TEST(a_lock_that_was_never_held_is_absent)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct request request = contract_request(REQUEST_READ);

    assert_int_equal(contract_look(contract, id).kind, RECORD_ABSENT);
    assert_int_equal(contract_expect(contract, id, &request, OUTCOME_FOUND).record.kind,
                     RECORD_ABSENT);
    lock_id_destroy(id);
}

TEST(acquire_takes_an_absent_lock)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct request request = contract_request(REQUEST_ACQUIRE);
    struct record record;

    request.lease_ms = LEASE_MAX_MS;
    assert_int_equal(contract_expect(contract, id, &request, OUTCOME_APPLIED).token, 1);
    record = contract_look(contract, id);
    assert_int_equal(record.kind, RECORD_FAIL_OPEN);
    assert_true(foreign_guid_is(&record.guid, &request.fresh));
    assert_int_equal(record.token, 1);
    assert_int_equal(record.lease_ms, LEASE_MAX_MS);
    assert_int_equal(record.acquired_time_unix_ms, request.wall_ms);
    assert_string_equal(record.owner, "tester");
    lock_id_destroy(id);
}

TEST(the_shortest_lease_is_held)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct request request = contract_request(REQUEST_ACQUIRE);

    request.lease_ms = LEASE_GIVEN_BACK_MS + 1;
    (void)contract_expect(contract, id, &request, OUTCOME_APPLIED);
    request = contract_request(REQUEST_ACQUIRE);
    contract_expect_refused(contract, id, &request, RECORD_FAIL_OPEN);
    lock_id_destroy(id);
}

TEST(tokens_count_acquisitions)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();

    for (uint64_t token = 1; token <= 12; token++) {
        struct request request = contract_request(REQUEST_ACQUIRE);
        struct request renew = contract_request_mine(REQUEST_RENEW, &request.fresh);

        renew.observed_token = token;
        assert_int_equal(contract_expect(contract, id, &request, OUTCOME_APPLIED).token, token);
        (void)contract_expect(contract, id, &renew, OUTCOME_APPLIED);
        assert_int_equal(contract_look(contract, id).token, token);
        release(contract, id, &renew.fresh);
        assert_int_equal(contract_look(contract, id).token, token);
    }
    lock_id_destroy(id);
}

TEST(take_over_takes_what_was_observed)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct record seen;
    struct request request;
    struct record record;

    (void)contract_hold(contract, id, REQUEST_ACQUIRE);
    seen = contract_look(contract, id);
    request = contract_request_observed(REQUEST_TAKE_OVER, &seen);
    request.lease_ms = 777;
    request.wall_ms = 5;
    assert_int_equal(contract_expect(contract, id, &request, OUTCOME_APPLIED).token, 2);
    record = contract_look(contract, id);
    assert_true(foreign_guid_is(&record.guid, &request.fresh));
    assert_int_equal(record.token, 2);
    assert_int_equal(record.lease_ms, 777);
    assert_int_equal(record.acquired_time_unix_ms, 5);

    request = contract_request_observed(REQUEST_TAKE_OVER, &seen);
    contract_expect_refused(contract, id, &request, RECORD_FAIL_OPEN);
    lock_id_destroy(id);
}

/* Runs a request that names what it observed against all that differs in one thing. */
static void expect_observation_matters(struct contract *contract, enum request_kind kind)
{
    struct lock_id *id = contract_id();
    struct lock_id *absent = contract_id();
    struct guid other = other_guid();
    struct record seen;
    struct request request;

    (void)contract_hold(contract, id, REQUEST_ACQUIRE);
    seen = contract_look(contract, id);
    request = contract_request_observed(kind, &seen);
    request.observed_token = 2;
    contract_expect_refused(contract, id, &request, RECORD_FAIL_OPEN);

    request = contract_request_observed(kind, &seen);
    request.observed = foreign_guid_from(&other);
    contract_expect_refused(contract, id, &request, RECORD_FAIL_OPEN);

    request = contract_request_observed(kind, &seen);
    request.observed.size--;
    contract_expect_refused(contract, id, &request, RECORD_FAIL_OPEN);

    request = contract_request_observed(kind, &seen);
    request.observed.type = 'S';
    memset(request.observed.bytes, 'a', GUID_SIZE);
    contract_expect_refused(contract, id, &request, RECORD_FAIL_OPEN);

    request = contract_request_observed(kind, &seen);
    contract_expect_refused(contract, absent, &request, RECORD_ABSENT);
    lock_id_destroy(id);
    lock_id_destroy(absent);
}

TEST(take_over_is_refused_for_anything_else)
{
    expect_observation_matters(*state, REQUEST_TAKE_OVER);
}

/* A release leaves the guid: a waiter may have seen it for a lease. */
TEST(a_released_lock_is_not_taken_over)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct guid mine = contract_hold(contract, id, REQUEST_ACQUIRE);
    struct record seen = contract_look(contract, id);
    struct request request = contract_request_mine(REQUEST_RELEASE, &mine);

    (void)contract_expect(contract, id, &request, OUTCOME_APPLIED);
    request = contract_request_observed(REQUEST_TAKE_OVER, &seen);
    contract_expect_refused(contract, id, &request, RECORD_FAIL_OPEN);
    lock_id_destroy(id);
}

TEST(the_last_token_is_not_counted_on)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct record seen;
    struct request request;

    (void)contract_hold(contract, id, REQUEST_ACQUIRE);
    seen = contract_look(contract, id);
    request = contract_request_observed(REQUEST_TAKE_OVER, &seen);
    request.observed_token = TOKEN_MAX;
    assert_int_equal(contract_expect(contract, id, &request, OUTCOME_FAILED).status,
                     DDBLOCK_BAD_ITEM);
    lock_id_destroy(id);
}

TEST(renew_changes_guid_and_time_alone)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct guid mine = contract_hold(contract, id, REQUEST_ACQUIRE);
    struct request request = contract_request_mine(REQUEST_RENEW, &mine);
    struct record expected = contract_look(contract, id);
    struct record record;

    request.lease_ms = 1;
    request.wall_ms = 1234567890123;
    (void)contract_expect(contract, id, &request, OUTCOME_APPLIED);
    expected.guid = foreign_guid_from(&request.fresh);
    expected.acquired_time_unix_ms = request.wall_ms;
    record = contract_look(contract, id);
    expect_same_record(&record, &expected);

    request = contract_request_mine(REQUEST_RENEW, &mine);
    contract_expect_refused(contract, id, &request, RECORD_FAIL_OPEN);
    lock_id_destroy(id);
}

TEST(renew_does_not_revive_what_is_released)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct guid mine = contract_hold(contract, id, REQUEST_ACQUIRE);
    struct request request = contract_request_mine(REQUEST_RENEW, &mine);

    release(contract, id, &mine);
    contract_expect_refused(contract, id, &request, RECORD_FAIL_OPEN);
    lock_id_destroy(id);
}

/* A late request of the same client may have acquired the lock once more. */
TEST(renew_needs_our_token)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct guid mine = contract_hold(contract, id, REQUEST_ACQUIRE);
    struct request request = contract_request_mine(REQUEST_RENEW, &mine);

    request.observed_token = 2;
    contract_expect_refused(contract, id, &request, RECORD_FAIL_OPEN);
    lock_id_destroy(id);
}

TEST(each_guid_of_the_set_counts)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct guid mine = contract_hold(contract, id, REQUEST_ACQUIRE);

    for (size_t count = 1; count <= GUIDS_MAX; count++) {
        struct request request = contract_request(REQUEST_RENEW);

        request.observed_token = 1;
        request.mine_count = count;
        for (size_t i = 0; i < count; i++) {
            request.mine[i] = other_guid();
        }
        contract_expect_refused(contract, id, &request, RECORD_FAIL_OPEN);
        request.mine[count / 2] = mine;
        (void)contract_expect(contract, id, &request, OUTCOME_APPLIED);
        mine = request.fresh;
    }
    release(contract, id, &mine);
    lock_id_destroy(id);
}

TEST(release_leaves_all_but_lease_and_time)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct guid mine = contract_hold(contract, id, REQUEST_ACQUIRE);
    struct request request = contract_request_mine(REQUEST_RELEASE, &mine);
    struct record expected = contract_look(contract, id);
    struct record record;

    request.wall_ms = 4242;
    (void)contract_expect(contract, id, &request, OUTCOME_APPLIED);
    expected.lease_ms = LEASE_RELEASED_MS;
    expected.acquired_time_unix_ms = 4242;
    record = contract_look(contract, id);
    expect_same_record(&record, &expected);
    assert_true(record_is_released(&record));
    /* Again, as after a reply that was lost. */
    (void)contract_expect(contract, id, &request, OUTCOME_APPLIED);
    lock_id_destroy(id);
}

TEST(release_needs_our_guid)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct guid other = other_guid();
    struct request request = contract_request_mine(REQUEST_RELEASE, &other);

    (void)contract_hold(contract, id, REQUEST_ACQUIRE);
    contract_expect_refused(contract, id, &request, RECORD_FAIL_OPEN);
    lock_id_destroy(id);
}

TEST(break_releases_and_changes_the_guid)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct guid mine = contract_hold(contract, id, REQUEST_ACQUIRE);
    struct record expected = contract_look(contract, id);
    struct request request = contract_request_observed(REQUEST_BREAK, &expected);
    struct request renew = contract_request_mine(REQUEST_RENEW, &mine);
    struct record record;

    request.wall_ms = 99;
    (void)contract_expect(contract, id, &request, OUTCOME_APPLIED);
    expected.lease_ms = LEASE_RELEASED_MS;
    expected.acquired_time_unix_ms = 99;
    expected.guid = foreign_guid_from(&request.fresh);
    record = contract_look(contract, id);
    expect_same_record(&record, &expected);
    contract_expect_refused(contract, id, &renew, RECORD_FAIL_OPEN);

    request = contract_request(REQUEST_ACQUIRE);
    assert_int_equal(contract_expect(contract, id, &request, OUTCOME_APPLIED).token, 2);
    lock_id_destroy(id);
}

TEST(break_is_refused_for_anything_else)
{
    expect_observation_matters(*state, REQUEST_BREAK);
}

TEST(raise_makes_the_next_token_higher)
{
    struct contract *contract = *state;
    struct lock_id *absent = contract_id();
    struct lock_id *released = contract_id();
    struct guid mine = contract_hold(contract, released, REQUEST_ACQUIRE);
    struct request release = contract_request_mine(REQUEST_RELEASE, &mine);
    struct request acquire = contract_request(REQUEST_ACQUIRE);
    struct request raise = contract_request(REQUEST_RAISE);
    struct record record;

    raise.observed_token = 1000;
    contract_expect_refused(contract, released, &raise, RECORD_FAIL_OPEN); /* it is held */
    assert_int_equal(contract_look(contract, released).token, 1);
    (void)contract_expect(contract, released, &release, OUTCOME_APPLIED);
    (void)contract_expect(contract, released, &raise, OUTCOME_APPLIED);
    (void)contract_expect(contract, absent, &raise, OUTCOME_APPLIED);
    record = contract_look(contract, absent);
    assert_true(record_is_released(&record));
    assert_int_equal(record.token, 1000);
    contract_expect_refused(contract, absent, &raise, RECORD_FAIL_OPEN);     /* never lower */
    contract_expect_refused(contract, released, &release, RECORD_FAIL_OPEN); /* of the old holder */
    assert_int_equal(contract_expect(contract, absent, &acquire, OUTCOME_APPLIED).token, 1001);
    acquire = contract_request(REQUEST_ACQUIRE);
    assert_int_equal(contract_expect(contract, released, &acquire, OUTCOME_APPLIED).token, 1001);
    lock_id_destroy(absent);
    lock_id_destroy(released);
}
