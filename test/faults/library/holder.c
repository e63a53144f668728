/* holder.c - a program that commits until it is killed, for holders_test.js.
 *
 *     holder TABLE count      takes the lock again and again, and adds to a counter
 *     holder TABLE crowd      takes the lock once, and commits from many threads
 *
 * It prints the result of each commit on a line. */
#include <ddblock/ddblock.h>
#include <jansson.h>
#include <pthread.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { COUNT_LEASE_MS = 2000, CROWD_LEASE_MS = 9000, COMMITS_IN_A_TURN = 4, THREADS = 8 };

static const char *table;

/* Sets the counter without a condition, so only the fence protects it. DynamoDB itself counts in
 * "commits" how many writes it has applied. */
static ddblock_status write_counter(ddblock_lock *lock, long value)
{
    char json[1024];
    ddblock_status status;

    snprintf(
        json, sizeof(json),
        "{\"TransactItems\":[{\"Update\":{\"TableName\":\"%s\",\"Key\":{\"id\":{\"S\":\"sum\"}},"
        "\"UpdateExpression\":\"SET n = :n, pid = :pid ADD commits :one\","
        "\"ExpressionAttributeValues\":"
        "{\":n\":{\"N\":\"%ld\"},\":pid\":{\"N\":\"%d\"},\":one\":{\"N\":\"1\"}}}}]}",
        table, value, (int)getpid());
    status = ddblock_lock_commit(lock, json, 60000, NULL, NULL);
    puts(ddblock_status_name(status));
    return status;
}

static ddblock_status add_one(ddblock_client *client, ddblock_lock *lock)
{
    char json[256];
    ddblock_reply *reply = NULL;
    ddblock_status status;

    snprintf(
        json, sizeof(json),
        "{\"TransactItems\":[{\"Get\":{\"TableName\":\"%s\",\"Key\":{\"id\":{\"S\":\"sum\"}}}}]}",
        table);
    status = ddblock_client_request(client, "TransactGetItems", json, DDBLOCK_AUTO, &reply, NULL);
    if (status == DDBLOCK_OK) {
        json_t *answer = json_loads(reply->json, 0, NULL);
        const char *value = "0";

        (void)json_unpack(answer, "{s:[{s:{s:{s:s}}}]}", "Responses", "Item", "n", "N", &value);
        status = write_counter(lock, strtol(value, NULL, 10) + 1);
        json_decref(answer);
    }
    ddblock_reply_free(reply);
    return status;
}

static _Noreturn void count(ddblock_client *client)
{
    for (;;) {
        ddblock_lock *lock = NULL;
        ddblock_status status = ddblock_acquire_named(client, "lock", DDBLOCK_FOREVER, &lock, NULL);

        for (int i = 0; status == DDBLOCK_OK && i < COMMITS_IN_A_TURN; i++) {
            status = add_one(client, lock);
        }
        (void)ddblock_release(lock, NULL);
        usleep(20000);
    }
}

static void *commit_until_failure(void *lock)
{
    while (write_counter(lock, 0) == DDBLOCK_OK) {
    }
    _exit(1);
}

int main(int argc, char **argv)
{
    bool counts = argc == 3 && strcmp(argv[2], "count") == 0;
    ddblock_client *client = NULL;
    ddblock_lock *lock = NULL;
    ddblock_error error = {0};
    pthread_t thread;

    setlinebuf(stdout);
    table = argv[1];
    if (ddblock_client_open_dynamodb(table, counts ? COUNT_LEASE_MS : CROWD_LEASE_MS, &client,
                                     &error) != DDBLOCK_OK ||
        (!counts && ddblock_acquire_named(client, "lock", 30000, &lock, &error) != DDBLOCK_OK)) {
        puts(error.message);
        _exit(1);
    }
    if (counts) {
        count(client);
    }
    for (int i = 1; i < THREADS; i++) {
        if (pthread_create(&thread, NULL, commit_until_failure, lock) != 0) {
            _exit(1);
        }
    }
    commit_until_failure(lock);
}
