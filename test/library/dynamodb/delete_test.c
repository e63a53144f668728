/* delete_test.c - deleting the item of a lock. */
#include <stdlib.h>

#include "support/dynamodb.h"
#include "support/testing.h"

static ddblock_status delete_lock(const struct table *table, const char *variable,
                                  const ddblock_id *id)
{
    ddblock_dynamodb_options options;

    ddblock_dynamodb_options_init(&options);
    options.lock_table = table->name;
    options.endpoint = getenv(variable);
    options.access_key_id = "AKIDEXAMPLE";
    options.secret_access_key = "made-up";
    options.region = "us-east-1";
    return ddblock_table_delete_lock(&options, id, NULL);
}

TEST_ON_BOTH_EMULATORS(only_a_free_lock_is_deleted)
{
    ddblock_id id = ddblock_id_string("lock");
    struct table table;

    table_open(&table, *state);
    for (int kind = DDBLOCK_FAIL_OPEN; kind <= DDBLOCK_FAIL_CLOSED; kind++) {
        ddblock_client_options options;
        ddblock_client *client = NULL;
        ddblock_lock *lock = NULL;

        ddblock_client_options_init(&options);
        options.kind = (ddblock_kind)kind;
        assert_int_equal(ddblock_client_open(table.direct, &options, &client, NULL), DDBLOCK_OK);
        assert_int_equal(ddblock_acquire(client, &id, NULL, &lock, NULL), DDBLOCK_OK);
        assert_int_equal(delete_lock(&table, *state, &id), DDBLOCK_NOT_ACQUIRED);
        assert_int_equal(ddblock_release(lock, NULL), DDBLOCK_OK);
        assert_int_equal(delete_lock(&table, *state, &id), DDBLOCK_OK);
        assert_int_equal(table_show(&table, "lock").kind, DDBLOCK_ITEM_ABSENT);
        ddblock_client_close(client);
    }
    id.sort = ddblock_key_string("the table has no sort key");
    assert_int_equal(delete_lock(&table, *state, &id), DDBLOCK_INVALID);
    assert_int_equal(delete_lock(&table, *state, NULL), DDBLOCK_INVALID);
    table_close(&table);
}

TEST_ON_MAIN_EMULATOR(a_deletion_in_doubt_says_so_although_its_retry_is_refused)
{
    ddblock_id id = ddblock_id_string("lock");
    ddblock_dynamodb_options options;
    struct table table;
    ddblock_error error = {0};

    table_open(&table, *state);
    options = emulator_options(table.name, table.proxy.endpoint);
    assert_int_equal(setenv("AWS_MAX_ATTEMPTS", "2", 1), 0);
    fault_proxy_tell(&table.proxy, "on DeleteItem 1 apply 500");
    fault_proxy_tell(&table.proxy, "on DeleteItem 2+ refuse 400");
    expect_status(ddblock_table_delete_lock(&options, &id, &error), DDBLOCK_UNAVAILABLE, &error);
    assert_contains(error.message, "may or may not have been deleted");
    expect_status(ddblock_table_delete_lock(&options, &id, &error), DDBLOCK_THROTTLED, &error);
    assert_lacks(error.message, "deleted");
    assert_int_equal(unsetenv("AWS_MAX_ATTEMPTS"), 0);
    table_close(&table);
}
