/* options_test.c - which options of a DynamoDB store are taken. */
#include "support/testing.h"

#include "store/dynamodb/options.h"

static ddblock_dynamodb_options options_for(const char *table)
{
    ddblock_dynamodb_options options;

    ddblock_dynamodb_options_init(&options);
    options.lock_table = table;
    return options;
}

static ddblock_status read_options(const ddblock_dynamodb_options *options, ddblock_error *error)
{
    ddblock_dynamodb_options checked = {0};
    struct dynamodb_table table = {0};

    *error = (ddblock_error){0};
    return dynamodb_options_read(options, &checked, &table, error);
}

static void assert_taken(const ddblock_dynamodb_options *options)
{
    ddblock_error error;

    if (read_options(options, &error) != DDBLOCK_OK) {
        fail_msg("refused: %s", error.message);
    }
}

static void assert_refused(const ddblock_dynamodb_options *options, const char *words)
{
    ddblock_error error;

    assert_int_equal(read_options(options, &error), DDBLOCK_INVALID);
    assert_int_equal(error.status, DDBLOCK_INVALID);
    assert_contains(error.message, words);
}

TEST(defaults_are_filled_in)
{
    ddblock_dynamodb_options options = options_for("locks");
    ddblock_dynamodb_options checked = {0};
    struct dynamodb_table table = {0};

    assert_int_equal(dynamodb_options_read(&options, &checked, &table, NULL), DDBLOCK_OK);
    assert_string_equal(table.name, "locks");
    assert_string_equal(table.partition_key, "id");
    assert_false(dynamodb_table_has_sort_key(&table));
    assert_int_equal(checked.max_connections, 128);
    assert_int_equal(checked.size, sizeof(checked));
}

TEST(options_of_any_other_size_are_refused)
{
    ddblock_dynamodb_options options = options_for("locks");

    options.size = sizeof(options) + sizeof(void *);
    assert_refused(&options, "ddblock_dynamodb_options_init");
    options.size = sizeof(options) - sizeof(void *);
    assert_refused(&options, "ddblock_dynamodb_options_init");
    options.size = 0;
    assert_refused(&options, "ddblock_dynamodb_options_init");
    assert_refused(NULL, "ddblock_dynamodb_options_init");
}

TEST(table_names_follow_the_rules_of_aws)
{
    static const char *const bad[] = {
        "a b",
        "a/b",
        "t\xC3\xA4",
        "a\"",
        "a:b",
        "arn:aws:s3:::bucket",
        "arn:aws:dynamodb:eu-west-1:123456789012:table/",
        "arn:aws:dynamodb:eu-west-1:123456789012:table/a/index/b",
        "arn:aws:s3:eu-west-1:123456789012:table/a",
        "xarn:aws:dynamodb:eu-west-1:123456789012:table/a",
        "arn:aws:dynamodb:eu west-1:123456789012:table/a",
        "arn:aws:dynamodb:eu-west-1/:123456789012:table/a",
    };
    char name[1200] = "";
    ddblock_dynamodb_options options = options_for(name);

    for (size_t i = 0; i < ARRAY_SIZE(bad); i++) {
        options.lock_table = bad[i];
        assert_refused(&options, "lock_table must be 1 to 255");
    }
    options.lock_table = NULL;
    assert_refused(&options, "lock_table");
    options.lock_table = "";
    assert_refused(&options, "lock_table");
    options.lock_table = "aZ0_.-";
    assert_taken(&options);
    options.lock_table = "arn:aws-cn:dynamodb:cn-north-1:123456789012:table/a.b-c_d";
    assert_taken(&options);

    options.lock_table = name;
    (void)snprintf(name, sizeof(name), "%0255d", 0);
    assert_taken(&options);
    (void)snprintf(name, sizeof(name), "%0256d", 0);
    assert_refused(&options, "lock_table");
    (void)snprintf(name, sizeof(name), "arn:aws:dynamodb:%0800d:%0192d:table/x", 0, 0);
    assert_int_equal(strlen(name), 1018);
    assert_taken(&options);
    (void)snprintf(name, sizeof(name), "arn:aws:dynamodb:%0800d:%0199d:table/x", 0, 0);
    assert_refused(&options, "lock_table");
}

TEST(key_names_are_checked)
{
    static const char *const reserved[] = {"fencingToken", "leaseDurationMs",
                                           "lockAcquiredTimeUnixMs", "owner", "guid"};
    char name[300] = "";
    ddblock_dynamodb_options options = options_for("locks");

    for (size_t i = 0; i < ARRAY_SIZE(reserved); i++) {
        options.partition_key = reserved[i];
        options.sort_key = NULL;
        assert_refused(&options, "partition_key must not be");
        options.partition_key = "id";
        options.sort_key = reserved[i];
        assert_refused(&options, "sort_key must not be");
    }
    options.sort_key = "id";
    assert_refused(&options, "sort_key must differ from partition_key");
    options.sort_key = "";
    assert_refused(&options, "sort_key must be 1 to 255");
    options.sort_key = "\xFF";
    assert_refused(&options, "sort_key must be 1 to 255 bytes of UTF-8");
    options.sort_key = "Owner";
    assert_taken(&options);
    options.partition_key = "";
    assert_refused(&options, "partition_key must be 1 to 255");
    options.partition_key = name;
    (void)snprintf(name, sizeof(name), "%0255d", 0);
    assert_taken(&options);
    (void)snprintf(name, sizeof(name), "%0256d", 0);
    assert_refused(&options, "partition_key must be 1 to 255");
}

TEST(connections_are_bounded)
{
    ddblock_dynamodb_options options = options_for("locks");

    options.max_connections = 1024;
    assert_taken(&options);
    options.max_connections = 1025;
    assert_refused(&options, "max_connections must be 1 to 1024");
}
