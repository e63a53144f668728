/* contract_forget.c - locks whose first token is the clock, and that go when they are not
 * used. */
#include "support/store_contract.h"

#include "base/clock.h"

#define DAY_MS INT64_C(86400000)

/* DynamoDB's clock is in the tokens there. */
enum { CLOCKS_MS = 60000 };

static struct request forgetting(enum request_kind kind, const struct guid *mine, int64_t wall_ms)
{
    struct request request =
        mine != NULL ? contract_request_mine(kind, mine) : contract_request(kind);

    request.forget_ms = 30 * DAY_MS;
    request.wall_ms = wall_ms;
    return request;
}

/* Acquires the lock and releases it again; returns the token. */
static uint64_t use(struct contract *contract, const struct lock_id *id, int64_t wall_ms,
                    bool expect_first)
{
    struct request request = forgetting(REQUEST_ACQUIRE, NULL, wall_ms);
    struct request release = forgetting(REQUEST_RELEASE, &request.fresh, wall_ms);
    struct outcome outcome = contract_expect(contract, id, &request, OUTCOME_APPLIED);

    assert_int_equal(outcome.is_first, expect_first);
    (void)contract_expect(contract, id, &release, OUTCOME_APPLIED);
    return outcome.token;
}

TEST(a_first_token_from_the_clock)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    int64_t now_ms = clock_wall_ms();
    uint64_t first = use(contract, id, now_ms, true);

    assert_true(first > (uint64_t)(now_ms - CLOCKS_MS) && first < (uint64_t)(now_ms + CLOCKS_MS));
    assert_int_equal(use(contract, id, now_ms + 5000, false), first + 1);
    lock_id_destroy(id);
}

TEST(a_lock_that_began_at_1_counts_on)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct guid mine = contract_hold(contract, id, REQUEST_ACQUIRE);
    struct request release = contract_request_mine(REQUEST_RELEASE, &mine);

    (void)contract_expect(contract, id, &release, OUTCOME_APPLIED);
    assert_int_equal(use(contract, id, clock_wall_ms(), false), 2);
    lock_id_destroy(id);
}

static void raise_to(struct contract *contract, const struct lock_id *id, uint64_t token)
{
    struct request raise = contract_request(REQUEST_RAISE);

    raise.observed_token = token;
    (void)contract_expect(contract, id, &raise, OUTCOME_APPLIED);
}

/* Acquires the lock with data, as a client that forgets, and releases it; returns the token. */
static uint64_t use_raised(struct contract *contract, const struct lock_id *id, int64_t wall_ms)
{
    struct request request = forgetting(REQUEST_ACQUIRE, NULL, wall_ms);
    struct request release = contract_request_mine(REQUEST_RELEASE, &request.fresh);
    struct request read = contract_request(REQUEST_READ_LATEST);
    uint64_t token;

    request.data = true;
    token = contract_ask_with_data(contract, id, &request, "x", 1).outcome.token;
    assert_int_equal(contract_ask_with_data(contract, id, &read, "", 0).data.token, token);
    (void)contract_expect(contract, id, &release, OUTCOME_APPLIED);
    return token;
}

/* A lock without an item may have been forgotten, with a token near the clock. */
TEST(raising_an_absent_lock_does_not_lower_its_next_token)
{
    struct contract *contract = *state;
    struct lock_id *absent = contract_id();
    struct lock_id *ahead = contract_id();
    struct lock_id *counted = contract_id();
    struct guid mine = contract_hold(contract, counted, REQUEST_ACQUIRE);
    struct request release = contract_request_mine(REQUEST_RELEASE, &mine);
    int64_t now_ms = clock_wall_ms();
    uint64_t token;

    raise_to(contract, absent, 1000);
    raise_to(contract, absent, 2000);
    token = use_raised(contract, absent, now_ms);
    assert_in_range(token, now_ms - CLOCKS_MS, now_ms + CLOCKS_MS);
    assert_int_equal(use_raised(contract, absent, now_ms), token + 1);

    raise_to(contract, ahead, 1000);
    raise_to(contract, ahead, (uint64_t)now_ms * 2);
    assert_int_equal(use_raised(contract, ahead, now_ms), now_ms * 2 + 1);

    (void)contract_expect(contract, counted, &release, OUTCOME_APPLIED);
    raise_to(contract, counted, 1000); /* it began at 1, and counts on */
    assert_in_range(use_raised(contract, counted, now_ms), 1001, 1002);
    lock_id_destroy(absent);
    lock_id_destroy(ahead);
    lock_id_destroy(counted);
}

/* Tokens far above the clock would fall once the lock is forgotten. */
TEST(a_second_raise_does_not_carry_the_token_past_the_clock)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    int64_t now_ms = clock_wall_ms();

    raise_to(contract, id, 1000);
    raise_to(contract, id, (uint64_t)(now_ms - DAY_MS));
    assert_in_range(use_raised(contract, id, now_ms), now_ms - CLOCKS_MS, now_ms + CLOCKS_MS);
    lock_id_destroy(id);
}

/* A store on this machine removes them by itself; in a table TTL does. */
TEST(an_unused_lock_is_forgotten_and_its_tokens_rise)
{
    struct contract *contract = *state;
    int64_t now_ms = clock_wall_ms();
    struct lock_id *unused;
    struct lock_id *kept;
    struct lock_id *other;
    struct request release;
    struct guid mine;
    uint64_t first;

    if (!contract->forgets) {
        skip_because("optional: DynamoDB's TTL deletes items, not the store");
    }
    unused = contract_id();
    kept = contract_id();
    other = contract_id();
    mine = contract_hold(contract, kept, REQUEST_ACQUIRE);
    release = contract_request_mine(REQUEST_RELEASE, &mine);
    (void)contract_expect(contract, kept, &release, OUTCOME_APPLIED);
    first = use(contract, unused, now_ms, true);
    (void)use(contract, other, now_ms + 29 * DAY_MS, true);
    assert_int_equal(contract_look(contract, unused).kind, RECORD_FAIL_OPEN);
    (void)use(contract, other, now_ms + 31 * DAY_MS, false);
    assert_int_equal(contract_look(contract, unused).kind, RECORD_ABSENT);
    assert_int_equal(contract_look(contract, other).kind, RECORD_FAIL_OPEN);
    assert_int_equal(contract_look(contract, kept).token, 1); /* it began at 1 */

    /* The battery of the clock is empty: it is 1970. */
    assert_true(use(contract, unused, 1000, true) > first);
    lock_id_destroy(other);
    other = contract_id();
    raise_to(contract, other, 5000);
    assert_true(use_raised(contract, other, 1000) > first);
    lock_id_destroy(unused);
    lock_id_destroy(kept);
    lock_id_destroy(other);
}

/* Another client of the same locks forgets sooner, or the last one to use the lock not at all. */
TEST(a_lock_is_kept_as_long_as_its_last_holder_wants)
{
    struct contract *contract = *state;
    int64_t now_ms = clock_wall_ms();
    struct lock_id *month = contract_id();
    struct lock_id *ever = contract_id();
    struct lock_id *other = contract_id();
    struct request request = contract_request(REQUEST_ACQUIRE);
    struct request release = contract_request_mine(REQUEST_RELEASE, &request.fresh);
    struct request hasty = forgetting(REQUEST_ACQUIRE, NULL, now_ms + 29 * DAY_MS);

    (void)use(contract, month, now_ms, true);
    (void)use(contract, ever, now_ms, true);
    (void)contract_expect(contract, ever, &request, OUTCOME_APPLIED);
    (void)contract_expect(contract, ever, &release, OUTCOME_APPLIED);
    hasty.forget_ms = DAY_MS;
    (void)contract_expect(contract, other, &hasty, OUTCOME_APPLIED);
    assert_int_equal(contract_look(contract, month).kind, RECORD_FAIL_OPEN);
    (void)use(contract, month, now_ms + 400 * DAY_MS, contract->forgets);
    assert_int_equal(contract_look(contract, ever).kind, RECORD_FAIL_OPEN);
    lock_id_destroy(month);
    lock_id_destroy(ever);
    lock_id_destroy(other);
}

TEST(a_held_lock_is_not_forgotten)
{
    struct contract *contract = *state;
    struct lock_id *held = contract_id();
    struct lock_id *other = contract_id();
    int64_t now_ms = clock_wall_ms();
    struct request request = forgetting(REQUEST_ACQUIRE, NULL, now_ms);

    (void)contract_expect(contract, held, &request, OUTCOME_APPLIED);
    (void)use(contract, other, now_ms + 400 * DAY_MS, true);
    assert_int_equal(contract_look(contract, held).kind, RECORD_FAIL_OPEN);
    lock_id_destroy(held);
    lock_id_destroy(other);
}
