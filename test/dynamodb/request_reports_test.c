/* request_reports_test.c - the results and messages of requests and commits say what happened. */
#include "support/dynamodb.h"
#include "support/http_server.h"

enum { TIMEOUT_MS = 60000 };

#define EMPTY_REPLY(status) "HTTP/1.1 " status "\r\nContent-Length: 0\r\n\r\n"

/* A scripted server stands in for DynamoDB, since an emulator may answer with a body. */
static void expect_result(const char *operation, const char *http_reply, ddblock_status status)
{
    const struct step step = {STEP_REPLY_CLOSE, http_reply};
    struct http_server *server =
        http_server_start(&(struct http_server_options){.steps = &step, .step_count = 1});
    char url[64];
    ddblock_dynamodb_options options;
    ddblock_store *store = NULL;
    ddblock_client *client = NULL;
    ddblock_reply *reply = NULL;
    ddblock_error error = {0};

    snprintf(url, sizeof(url), "http://127.0.0.1:%d", http_server_port(server));
    options = emulator_options("locks", url);
    assert_int_equal(ddblock_store_open_dynamodb(&options, &store, NULL), DDBLOCK_OK);
    assert_int_equal(ddblock_client_open(store, NULL, &client, NULL), DDBLOCK_OK);
    expect_status(ddblock_client_request(client, operation, "{}", TIMEOUT_MS, &reply, &error),
                  status, &error);
    if (status == DDBLOCK_OK) {
        assert_string_equal(reply->json, "{}");
        assert_string_equal(reply->code, "");
    }
    ddblock_reply_free(reply);
    ddblock_client_close(client);
    ddblock_store_close(store);
    http_server_stop(server);
}

TEST(only_a_change_of_tags_succeeds_without_a_body)
{
    expect_result("TagResource", EMPTY_REPLY("200 OK"), DDBLOCK_OK);
    expect_result("UntagResource", EMPTY_REPLY("200 OK"), DDBLOCK_OK);
    expect_result("TagResource", EMPTY_REPLY("502 Bad Gateway"), DDBLOCK_IN_DOUBT);
    expect_result("TagResource", "HTTP/1.1 200 OK\r\n\r\n<html>", DDBLOCK_IN_DOUBT);
    expect_result("PutItem", EMPTY_REPLY("200 OK"), DDBLOCK_IN_DOUBT);
}

#define PUT_ORDER "{\"Put\":{\"TableName\":\"%s\",\"Item\":{\"id\":{\"S\":\"order\"}}}}"

TEST_ON_MAIN_EMULATOR(only_a_commit_mentions_the_fence_if_an_item_is_used_twice)
{
    struct table table;
    char json[512];
    ddblock_client *client = NULL;
    ddblock_lock *lock = NULL;
    ddblock_error error = {0};

    table_open(&table, *state);
    assert_int_equal(ddblock_client_open(table.direct, NULL, &client, NULL), DDBLOCK_OK);
    assert_int_equal(ddblock_acquire_named(client, "order", TIMEOUT_MS, &lock, NULL), DDBLOCK_OK);
    snprintf(json, sizeof(json), "{\"TransactItems\":[" PUT_ORDER "]}", table.name);
    expect_status(ddblock_lock_commit(lock, json, TIMEOUT_MS, NULL, &error), DDBLOCK_INVALID,
                  &error);
    assert_contains(error.message, "the fence is an operation on the lock's item");

    snprintf(json, sizeof(json), "{\"TransactItems\":[" PUT_ORDER "," PUT_ORDER "]}", table.name,
             table.name);
    expect_status(
        ddblock_client_request(client, "TransactWriteItems", json, TIMEOUT_MS, NULL, &error),
        DDBLOCK_INVALID, &error);
    assert_contains(error.message, "multiple operations on one item");
    assert_lacks(error.message, "fence");
    assert_int_equal(ddblock_release(lock, NULL), DDBLOCK_OK);
    ddblock_client_close(client);
    table_close(&table);
}

TEST(the_text_of_cancelled_is_true_of_a_failed_condition)
{
    assert_contains(ddblock_status_text(DDBLOCK_CANCELLED), "a condition was not met");
}
