/* cold_start_test.c - how many requests a new process sends before it holds a lock, for each source
 * of credentials. docs/performance.md lists them. One scripted server plays every service. */
#include "support/testing.h"

#include "support/credentials_case.h"

#define JSON                                                                                       \
    "{\"Code\":\"Success\",\"AccessKeyId\":\"ID\",\"SecretAccessKey\":\"" KEY "\","                \
    "\"Token\":\"" TOKEN "\",\"Expiration\":\"" FUTURE "\"}"
#define XML                                                                                        \
    "<R><Credentials><AccessKeyId>ID</AccessKeyId><SecretAccessKey>" KEY "</SecretAccessKey>"      \
    "<SessionToken>" TOKEN "</SessionToken><Expiration>" FUTURE "</Expiration></Credentials></R>"

static void set(const char *name, const char *value)
{
    assert_int_equal(setenv(name, value, 1), 0);
}

/* Ends the script with DynamoDB's refusal, which ends the acquisition. */
static void serve(struct credentials_case *c)
{
    case_reply(c, 400, "{\"__type\":\"ResourceNotFoundException\"}");
    case_serve(c);
    assert_int_equal(clearenv(), 0);
    set("HOME", c->dir.path);
    set("AWS_REGION", "us-east-1");
    set("AWS_ENDPOINT_URL", c->url);
    set("AWS_EC2_METADATA_SERVICE_ENDPOINT", c->url);
}

/* The acquisition must be the request after so many for credentials. */
static void expect_acquisition_after(struct credentials_case *c, size_t count)
{
    ddblock_id id = ddblock_id_string("lock");
    ddblock_dynamodb_options options;
    ddblock_store *store = NULL;
    ddblock_client *client = NULL;
    ddblock_lock *lock = NULL;

    ddblock_dynamodb_options_init(&options);
    options.lock_table = "locks";
    assert_int_equal(ddblock_store_open_dynamodb(&options, &store, NULL), DDBLOCK_OK);
    assert_int_equal(ddblock_client_open(store, NULL, &client, NULL), DDBLOCK_OK);
    assert_int_equal(ddblock_acquire(client, &id, NULL, &lock, NULL), DDBLOCK_NO_TABLE);
    ddblock_client_close(client);
    ddblock_store_close(store);
    case_expect_request(c, count, "DynamoDB_20120810.UpdateItem");
    case_end(c);
}

TEST(the_environment)
{
    struct credentials_case c;

    case_begin(&c);
    serve(&c);
    set("AWS_ACCESS_KEY_ID", "ID");
    set("AWS_SECRET_ACCESS_KEY", KEY);
    expect_acquisition_after(&c, 0);
}

TEST(a_container_endpoint)
{
    struct credentials_case c;

    case_begin(&c);
    case_reply(&c, 200, JSON);
    serve(&c);
    set("AWS_CONTAINER_CREDENTIALS_FULL_URI", c.url);
    expect_acquisition_after(&c, 1);
}

TEST(instance_metadata)
{
    struct credentials_case c;

    case_begin(&c);
    case_reply(&c, 200, "token");
    case_reply(&c, 200, "role");
    case_reply(&c, 200, JSON);
    serve(&c);
    expect_acquisition_after(&c, 3);
}

TEST(a_web_identity)
{
    struct credentials_case c;
    char path[256];

    case_begin(&c);
    case_reply(&c, 200, XML);
    serve(&c);
    temp_dir_put(&c.dir, "token", "token", path);
    set("AWS_WEB_IDENTITY_TOKEN_FILE", path);
    set("AWS_ROLE_ARN", "arn:aws:iam::111122223333:role/role");
    expect_acquisition_after(&c, 1);
}
