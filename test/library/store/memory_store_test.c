/* memory_store_test.c - the contract of a store, in memory. */
#include "support/store_contract.h"

#include "store/open.h"

static struct backend *open_memory(struct contract *contract, ddblock_key_type partition,
                                   ddblock_key_type sort)
{
    struct backend *store = NULL;

    (void)contract;
    (void)partition;
    (void)sort;
    assert_int_equal(backend_memory_open(&store, NULL), DDBLOCK_OK);
    return store;
}

TEST(many_locks)
{
    enum { LOCKS = 3000 };
    struct contract *contract = *state;
    struct lock_id *ids[LOCKS];

    for (size_t i = 0; i < LOCKS; i++) {
        ids[i] = contract_id();
        (void)contract_hold(contract, ids[i], i % 2 ? REQUEST_ACQUIRE : REQUEST_ACQUIRE_CLOSED);
    }
    for (size_t i = 0; i < LOCKS; i++) {
        struct record record = contract_look(contract, ids[i]);

        assert_int_equal(record.kind, i % 2 ? RECORD_FAIL_OPEN : RECORD_FAIL_CLOSED);
        if (i % 2 == 0) {
            struct request request = contract_request_observed(REQUEST_BREAK_CLOSED, &record);

            (void)contract_expect(contract, ids[i], &request, OUTCOME_APPLIED);
        }
    }
    for (size_t i = 0; i < LOCKS; i++) {
        assert_int_equal(contract_look(contract, ids[i]).kind,
                         i % 2 ? RECORD_FAIL_OPEN : RECORD_ABSENT);
        lock_id_destroy(ids[i]);
    }
}

/* Only a hand-made item has our guid and is of the other kind. */
TEST(releases_mind_the_kind)
{
    struct contract *contract = *state;
    struct lock_id *open = contract_id();
    struct lock_id *closed = contract_id();
    struct guid mine = contract_hold(contract, open, REQUEST_ACQUIRE);
    struct request request = contract_request_mine(REQUEST_RELEASE_CLOSED, &mine);

    contract_expect_refused(contract, open, &request, RECORD_FAIL_OPEN);
    mine = contract_hold(contract, closed, REQUEST_ACQUIRE_CLOSED);
    request = contract_request_mine(REQUEST_RELEASE, &mine);
    contract_expect_refused(contract, closed, &request, RECORD_FAIL_CLOSED);
    lock_id_destroy(open);
    lock_id_destroy(closed);
}

int main(int argc, char **argv)
{
    struct contract contract = {.name = "memory", .open = open_memory, .forgets = true};

    tests_refuse_arguments(argc, argv);
    return contract_run(&contract);
}
