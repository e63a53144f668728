/* requests.c - the cases of scripts/test-on-aws that need ddblock's own connection. The relay would
 * answer "Expect: 100-continue" itself, and it refuses requests that name a table by its ARN.
 *
 * "large" sends a request above 1 MiB, and prints how long it took. "tags" adds and removes a tag,
 * since those replies have no body.
 *
 *     live_requests large|tags TABLE
 */
#include <ddblock/ddblock.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/buffer.h"
#include "base/clock.h"
#include "wire/json_text.h"

enum { TIMEOUT_MS = 60000, WAIT_S_MAX = 60, ARN_SIZE = 512, JSON_SIZE = 1024 };

#define TAG "\"ddblock-test-tag\""

static ddblock_client *client;
static ddblock_reply *reply;

static _Noreturn void fail(const char *message)
{
    fprintf(stderr, "live_requests: %s\n", message);
    _exit(1);
}

/* Returns the reply, which lasts until the next call. A table may refuse a change while an earlier
 * one is under way (API reference, TagResource, ResourceInUseException). */
static const char *ask(const char *operation, const char *json)
{
    ddblock_error error = {0};

    for (int waited_s = 0; waited_s < WAIT_S_MAX; waited_s++) {
        ddblock_reply_free(reply);
        if (ddblock_client_request(client, operation, json, TIMEOUT_MS, &reply, &error) ==
            DDBLOCK_OK) {
            return reply->json;
        }
        if (reply == NULL || strcmp(reply->code, "ResourceInUseException") != 0) {
            break;
        }
        sleep(1);
    }
    fail(error.message);
}

static const char *describe(const char *table)
{
    char json[JSON_SIZE];

    snprintf(json, sizeof(json), "{\"TableName\":\"%s\"}", table);
    return ask("DescribeTable", json);
}

/* Above 1 MiB, libcurl sends "Expect: 100-continue" (EXPECT_100_THRESHOLD in its lib/http.h).
 * Without an answer, it sends the body after a second (CURLOPT_EXPECT_100_TIMEOUT_MS). */
static void write_large_batch(const char *table)
{
    enum { ITEMS = 3, TEXT_SIZE = 350 * 1024, EXPECT_MS = 1000 };
    struct buffer json;
    struct instant began;
    int64_t took_ms;

    buffer_init(&json, (size_t)ITEMS * (TEXT_SIZE + JSON_SIZE));
    buffer_append_format(&json, "{\"RequestItems\":{\"%s\":[", table);
    for (int i = 1; i <= ITEMS; i++) {
        buffer_append_format(&json,
                             "{\"PutRequest\":{\"Item\":{\"id\":{\"S\":\"large-%d\"},"
                             "\"text\":{\"S\":\"%*s\"}}}}%s",
                             i, TEXT_SIZE, "", i < ITEMS ? "," : "]}}");
    }
    (void)describe(table); /* connects, so that only the request is timed */
    began = clock_now();
    (void)ask("BatchWriteItem", buffer_string(&json));
    took_ms = duration_to_ms(instant_until(began, clock_now()));
    printf("A request of %zu bytes took %lld ms, so \"Expect: 100-continue\" %s.\n", json.size,
           (long long)took_ms, took_ms < EXPECT_MS ? "was answered" : "may have been ignored");
    buffer_finish(&json);
}

/* The list of tags is eventually consistent (API reference, TagResource). */
static void await_tag(const char *arn, bool listed)
{
    char json[JSON_SIZE];

    snprintf(json, sizeof(json), "{\"ResourceArn\":\"%s\"}", arn);
    for (int waited_s = 0; waited_s < WAIT_S_MAX; waited_s++) {
        if ((strstr(ask("ListTagsOfResource", json), TAG) != NULL) == listed) {
            return;
        }
        sleep(1);
    }
    fail(listed ? "the tag was not added" : "the tag was not removed");
}

static void add_and_remove_tag(const char *table)
{
    struct bytes description = {0};
    char arn[ARN_SIZE];
    char json[JSON_SIZE];

    if (json_text_find(bytes_from_string(describe(table)), "Table", &description) != 1) {
        fail("the answer to DescribeTable does not describe a table");
    }
    json_text_copy(description, "TableArn", arn, sizeof(arn));
    snprintf(json, sizeof(json),
             "{\"ResourceArn\":\"%s\",\"Tags\":[{\"Key\":" TAG ",\"Value\":\"1\"}]}", arn);
    (void)ask("TagResource", json);
    await_tag(arn, true);
    snprintf(json, sizeof(json), "{\"ResourceArn\":\"%s\",\"TagKeys\":[" TAG "]}", arn);
    (void)ask("UntagResource", json);
    await_tag(arn, false);
}

int main(int argc, char **argv)
{
    ddblock_error error = {0};

    if (argc != 3 || (strcmp(argv[1], "large") != 0 && strcmp(argv[1], "tags") != 0)) {
        fail("usage: live_requests large|tags TABLE");
    }
    if (ddblock_client_open_dynamodb(argv[2], TIMEOUT_MS, &client, &error) != DDBLOCK_OK) {
        fail(error.message);
    }
    if (strcmp(argv[1], "large") == 0) {
        write_large_batch(argv[2]);
    } else {
        add_and_remove_tag(argv[2]);
    }
    ddblock_reply_free(reply);
    ddblock_client_close(client);
    return 0;
}
