/* lock_all_test.c - several locks at once in a table. */
#include "support/dynamodb.h"

TEST_ON_BOTH_EMULATORS(all_or_none_in_a_table)
{
    ddblock_id ids[3] = {ddblock_id_string("c"), ddblock_id_string("a"), ddblock_id_string("b")};
    struct table table;
    ddblock_client *client = NULL;
    ddblock_client *other = NULL;
    ddblock_lock *locks[3] = {NULL};
    ddblock_lock *held = NULL;
    ddblock_acquire_options options;
    ddblock_error error = {0};

    table_open(&table, *state);
    ddblock_acquire_options_init(&options);
    options.wait_ms = 0;
    expect_status(ddblock_client_open(table.direct, NULL, &client, &error), DDBLOCK_OK, &error);
    expect_status(ddblock_client_open(table.direct, NULL, &other, &error), DDBLOCK_OK, &error);
    expect_status(ddblock_acquire(other, &ids[0], &options, &held, &error), DDBLOCK_OK, &error);
    expect_status(ddblock_acquire_all(client, ids, 3, &options, locks, &error),
                  DDBLOCK_NOT_ACQUIRED, &error);
    expect_status(ddblock_release(held, &error), DDBLOCK_OK, &error);
    expect_status(ddblock_acquire_all(other, ids, 3, &options, locks, &error), DDBLOCK_OK, &error);
    assert_int_equal(ddblock_lock_fencing_token(locks[0]), 2);
    assert_int_equal(ddblock_lock_fencing_token(locks[1]), 2); /* it was released again */
    for (int i = 0; i < 3; i++) {
        expect_status(ddblock_release(locks[i], &error), DDBLOCK_OK, &error);
    }
    ddblock_client_close(client);
    ddblock_client_close(other);
    table_close(&table);
}
