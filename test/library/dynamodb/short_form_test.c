/* short_form_test.c - one call to open a table and one to lock: wait_ms is enough by itself, and an
 * error says where to set the option that it needs. */
#include "base/clock.h"
#include "support/dynamodb.h"
#include "support/lock_guid.h"
#include "support/raw_dynamodb.h"

/* The short form has only the environment. No store is open while it changes. */
static void use_endpoint(const char *endpoint)
{
    assert_int_equal(setenv("AWS_ENDPOINT_URL_DYNAMODB", endpoint, 1), 0);
    assert_int_equal(setenv("AWS_ACCESS_KEY_ID", RAW_ACCESS_KEY_ID, 1), 0);
    assert_int_equal(setenv("AWS_SECRET_ACCESS_KEY", "made-up", 1), 0);
}

/* Makes a table, and returns a client that reaches it through the proxy. */
static ddblock_client *open_table(struct table *table, const char *variable)
{
    ddblock_client *client = NULL;
    ddblock_error error = {0};

    table_open(table, variable);
    ddblock_store_close(table->proxied);
    ddblock_store_close(table->direct);
    table->proxied = table->direct = NULL;
    use_endpoint(table->proxy.endpoint);
    expect_status(ddblock_client_open_dynamodb(table->name, 10000, &client, &error), DDBLOCK_OK,
                  &error);
    return client;
}

/* Writes the lock "a" with these further attributes. */
static void put_lock(const struct table *table, const char *variable, const char *attributes)
{
    char body[1024];
    char reply[256];

    snprintf(body, sizeof(body),
             "{\"TableName\":\"%s\",\"Item\":{\"id\":{\"S\":\"a\"},\"owner\":{\"S\":\"other\"},"
             "\"guid\":{\"B\":\"" LOCK_GUID_BASE64 "\"}%s}}",
             table->name, attributes);
    raw_dynamodb(getenv(variable), "PutItem", body, reply, sizeof(reply));
}

/* Writes the lock "a" as a holder left it that died a day ago. */
static void put_dead_lock(const struct table *table, const char *variable, int lease_ms)
{
    char attributes[256];

    snprintf(attributes, sizeof(attributes),
             ",\"fencingToken\":{\"N\":\"7\"},\"leaseDurationMs\":{\"N\":\"%d\"},"
             "\"lockAcquiredTimeUnixMs\":{\"N\":\"%lld\"}",
             lease_ms, (long long)clock_wall_ms() - 86400000);
    put_lock(table, variable, attributes);
}

TEST_ON_MAIN_EMULATOR(a_single_try_takes_over_from_a_dead_holder)
{
    struct table table;
    ddblock_client *client = open_table(&table, *state);
    ddblock_lock *lock = NULL;
    ddblock_error error = {0};

    put_dead_lock(&table, *state, 1000);
    expect_status(ddblock_acquire_named(client, "a", 0, &lock, &error), DDBLOCK_OK, &error);
    assert_int_equal(ddblock_lock_fencing_token(lock), 8);
    expect_status(ddblock_release(lock, &error), DDBLOCK_OK, &error);
    ddblock_client_close(client);
    table_close(&table);
}

TEST_ON_MAIN_EMULATOR(a_dead_holder_with_a_far_longer_lease_is_reported_with_the_remedy)
{
    struct table table;
    ddblock_client *client = open_table(&table, *state);
    ddblock_lock *lock = NULL;
    ddblock_error error = {0};

    put_dead_lock(&table, *state, 3600000);
    expect_status(ddblock_acquire_named(client, "a", 0, &lock, &error), DDBLOCK_NOT_ACQUIRED,
                  &error);
    assert_contains(error.message, "looks dead");
    assert_contains(error.message, "with ddblock_acquire_named, make wait_ms that long");
    ddblock_client_close(client);
    table_close(&table);
}

/* ddblock_acquire would give up after four tries. */
TEST_ON_MAIN_EMULATOR(a_wait_outlasts_a_table_that_answers_late)
{
    struct table table;
    ddblock_client *client = open_table(&table, *state);
    ddblock_lock *lock = NULL;
    ddblock_error error = {0};

    for (int i = 1; i <= 5; i++) {
        char command[64];

        snprintf(command, sizeof(command), "on * %d reset", i);
        fault_proxy_tell(&table.proxy, command);
    }
    expect_status(ddblock_acquire_named(client, "a", 100000, &lock, &error), DDBLOCK_OK, &error);
    assert_int_equal(fault_proxy_ask(&table.proxy, "faults"), 5);
    expect_status(ddblock_release(lock, &error), DDBLOCK_OK, &error);
    ddblock_client_close(client);
    table_close(&table);
}

TEST_ON_MAIN_EMULATOR(a_fail_closed_lock_names_the_option_for_it)
{
    struct table table;
    ddblock_client *client = open_table(&table, *state);
    ddblock_lock *lock = NULL;
    ddblock_error error = {0};

    put_lock(&table, *state, "");
    expect_status(ddblock_acquire_named(client, "a", 0, &lock, &error), DDBLOCK_WRONG_KIND, &error);
    assert_contains(error.message, "the option kind of ddblock_client_open");
    ddblock_client_close(client);
    table_close(&table);
}

TEST_ON_MAIN_EMULATOR(a_missing_table_and_another_key_are_reported_with_their_remedies)
{
    struct table table;
    ddblock_client *client = open_table(&table, *state);
    ddblock_dynamodb_options options;
    ddblock_lock *lock = NULL;
    ddblock_error error = {0};
    char name[80];

    ddblock_client_close(client);
    snprintf(name, sizeof(name), "%s-keyed", table.name);
    expect_status(ddblock_client_open_dynamodb(name, 10000, &client, &error), DDBLOCK_OK, &error);
    expect_status(ddblock_acquire_named(client, "a", 100000, &lock, &error), DDBLOCK_NO_TABLE,
                  &error);
    assert_contains(error.message, "'ddblock table create NAME'");

    ddblock_dynamodb_options_init(&options);
    options.lock_table = name;
    options.partition_key = "mylocks";
    expect_status(ddblock_table_create(&options, NULL, &error), DDBLOCK_OK, &error);
    expect_status(ddblock_acquire_named(client, "a", 100000, &lock, &error), DDBLOCK_WRONG_SCHEMA,
                  &error);
    assert_contains(error.message, "\"mylocks\"");
    assert_contains(error.message, "use ddblock_store_open_dynamodb");
    ddblock_client_close(client);
    table_close(&table);
}

TEST(a_missing_region_names_the_variable_and_the_function_that_takes_it)
{
    ddblock_client *client = NULL;
    ddblock_error error = {0};

    assert_int_equal(unsetenv("AWS_ENDPOINT_URL_DYNAMODB") | unsetenv("AWS_REGION"), 0);
    expect_status(ddblock_client_open_dynamodb("locks", 10000, &client, &error), DDBLOCK_INVALID,
                  &error);
    assert_contains(error.message, "set AWS_REGION");
    assert_contains(error.message, "only ddblock_store_open_dynamodb takes options");
}
