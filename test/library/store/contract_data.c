/* contract_data.c - what a holder leaves in its lock for others. */
#include "support/store_contract.h"

/* The lock's data, as others read them. */
static struct item_data look(struct contract *contract, const struct lock_id *id)
{
    struct backend *store = contract_store(contract, DDBLOCK_KEY_STRING, DDBLOCK_KEY_NONE);
    struct request request = contract_request(REQUEST_READ_LATEST);
    struct answer answer = contract_ask(contract, store, id, &request);

    assert_int_equal(answer.outcome.kind, OUTCOME_FOUND);
    return answer.data;
}

static void expect_data(struct contract *contract, const struct lock_id *id, uint64_t token,
                        const char *text)
{
    struct item_data data = look(contract, id);

    assert_int_equal(data.token, token);
    assert_int_equal(data.size, strlen(text));
    assert_memory_equal(data.bytes, text, data.size);
}

/* Acquires the lock with a text, and returns the guid. */
static struct guid hold(struct contract *contract, const struct lock_id *id, const char *text)
{
    struct request request = contract_request(REQUEST_ACQUIRE);
    struct answer answer = contract_ask_with_data(contract, id, &request, text, strlen(text));

    assert_int_equal(answer.outcome.kind, OUTCOME_APPLIED);
    assert_int_not_equal(answer.outcome.token, 0);
    return request.fresh;
}

static void end(struct contract *contract, const struct lock_id *id, const struct guid *mine)
{
    struct request request = contract_request_mine(REQUEST_RELEASE, mine);

    (void)contract_expect(contract, id, &request, OUTCOME_APPLIED);
}

TEST(data_are_there_while_the_lock_is_held)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct guid mine;

    expect_data(contract, id, 0, "");
    mine = hold(contract, id, "http://10.0.0.5:8080");
    expect_data(contract, id, 1, "http://10.0.0.5:8080");
    end(contract, id, &mine);
    expect_data(contract, id, 0, "");
    lock_id_destroy(id);
}

TEST(a_refusal_tells_the_data)
{
    struct contract *contract = *state;
    struct backend *store = contract_store(contract, DDBLOCK_KEY_STRING, DDBLOCK_KEY_NONE);
    struct lock_id *id = contract_id();
    struct request request = contract_request(REQUEST_ACQUIRE);
    struct answer answer;

    (void)hold(contract, id, "here");
    answer = contract_ask(contract, store, id, &request);
    assert_int_equal(answer.outcome.kind, OUTCOME_REFUSED);
    assert_int_equal(answer.data.size, 4);
    assert_memory_equal(answer.data.bytes, "here", 4);
    lock_id_destroy(id);
}

TEST(data_may_be_any_bytes)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct request request = contract_request(REQUEST_ACQUIRE);
    uint8_t bytes[DATA_SIZE_MAX];
    struct item_data data;

    for (size_t i = 0; i < sizeof(bytes); i++) {
        bytes[i] = (uint8_t)i;
    }
    (void)contract_ask_with_data(contract, id, &request, bytes, sizeof(bytes));
    data = look(contract, id);
    assert_int_equal(data.size, sizeof(bytes));
    assert_memory_equal(data.bytes, bytes, sizeof(bytes));
    lock_id_destroy(id);
}

TEST(a_heartbeat_keeps_changes_or_removes_data)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct guid mine = hold(contract, id, "first");
    struct request renew = contract_request_mine(REQUEST_RENEW, &mine);

    (void)contract_expect(contract, id, &renew, OUTCOME_APPLIED);
    expect_data(contract, id, 1, "first");

    renew = contract_request_mine(REQUEST_RENEW, &renew.fresh);
    (void)contract_ask_with_data(contract, id, &renew, "second", 6);
    expect_data(contract, id, 1, "second");

    renew = contract_request_mine(REQUEST_RENEW, &renew.fresh);
    (void)contract_ask_with_data(contract, id, &renew, "", 0);
    expect_data(contract, id, 0, "");

    renew = contract_request_mine(REQUEST_RENEW, &renew.fresh);
    (void)contract_ask_with_data(contract, id, &renew, "third", 5);
    expect_data(contract, id, 1, "third");
    lock_id_destroy(id);
}

TEST(the_next_holder_has_no_data_of_the_last_one)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct guid mine = hold(contract, id, "old");
    struct request request = contract_request(REQUEST_ACQUIRE);

    end(contract, id, &mine);
    (void)contract_expect(contract, id, &request, OUTCOME_APPLIED);
    expect_data(contract, id, 0, "");
    end(contract, id, &request.fresh);
    (void)hold(contract, id, "new");
    expect_data(contract, id, 3, "new");
    lock_id_destroy(id);
}

TEST(an_acquisition_that_forgets_may_have_empty_data)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct guid mine = hold(contract, id, "old");
    struct request request = contract_request(REQUEST_ACQUIRE);

    end(contract, id, &mine);
    request.forget_ms = INT64_C(30) * 86400000;
    assert_int_equal(contract_ask_with_data(contract, id, &request, "", 0).outcome.token, 2);
    expect_data(contract, id, 0, "");
    lock_id_destroy(id);
}

TEST(a_take_over_replaces_or_removes_the_data)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct record seen;
    struct request request;

    (void)hold(contract, id, "dead");
    seen = contract_look(contract, id);
    request = contract_request_observed(REQUEST_TAKE_OVER, &seen);
    (void)contract_expect(contract, id, &request, OUTCOME_APPLIED);
    expect_data(contract, id, 0, "");
    seen = contract_look(contract, id);
    request = contract_request_observed(REQUEST_TAKE_OVER, &seen);
    (void)contract_ask_with_data(contract, id, &request, "alive", 5);
    expect_data(contract, id, 3, "alive");
    lock_id_destroy(id);
}

/* The id comes once in the list, with this text (NULL: without data). */
static void expect_listed(struct contract *contract, const struct lock_id *id, const char *text)
{
    struct backend *store = contract_store(contract, DDBLOCK_KEY_STRING, DDBLOCK_KEY_NONE);
    struct page page = {0};
    size_t found = 0;

    assert_true(page_init(&page, 100));
    page.prefix = id->partition;
    while (!page.is_last) {
        contract_fill(store, &page);
        for (size_t i = 0; i < page.count; i++) {
            const struct item_data *data = page.entries[i].data;

            assert_int_equal(lock_id_compare(page.entries[i].id, id), 0);
            assert_int_equal(data != NULL, text != NULL);
            if (data != NULL) {
                assert_int_equal(data->size, strlen(text));
                assert_memory_equal(data->bytes, text, data->size);
            }
            found++;
        }
    }
    page_finish(&page);
    assert_int_equal(found, 1);
}

TEST(a_list_has_the_data_of_present_holders)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct guid mine = hold(contract, id, "listed");

    expect_listed(contract, id, "listed");
    end(contract, id, &mine);
    expect_listed(contract, id, NULL);
    lock_id_destroy(id);
}
