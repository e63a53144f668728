/* fenced_service.c - a service with one leader, whose writes are fenced: fenced_service
 *
 * The leader writes the time to an item every second, while the other instances stand by. The item
 * refuses the late writes of a former leader. The service outlasts outages, and SIGTERM ends it
 * within Docker's ten seconds, unless its log blocks. See docs/fencing.md. */
#define _POSIX_C_SOURCE 200809L

#include <ddblock/ddblock.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <time.h>

#define LOCK_TABLE "locks"
#define DATA_TABLE "reports"

enum {
    WRITE_MS = 5000,   /* A stop can take as long as a write and a release together. */
    RELEASE_MS = 3000, /* Enough for a second try. A lock that is not released expires. */
    SIGNAL_MS = 100,   /* How soon a standby notices a signal. */
};

enum outcome { STOPPED, FENCED_OFF, FAILED };

static volatile sig_atomic_t ending;

static void on_signal(int number)
{
    (void)number;
    ending = 1;
}

static void on_log(void *user, ddblock_log_level level, const char *message)
{
    (void)user;
    if (level <= DDBLOCK_LOG_WARNING) {
        fprintf(stderr, "ddblock: %s\n", message);
    }
}

/* The token orders the leaders, and the step orders the writes of one leader. So a write that is in
 * doubt may be repeated, and cannot undo a later step if it arrives late.
 *
 * This request contains only numbers. For text, use a JSON library, as read_and_commit.c does. */
static ddblock_status write_status(ddblock_client *client, uint64_t token, uint64_t step,
                                   ddblock_error *error)
{
    char json[1024];

    snprintf(json, sizeof(json),
             "{\"TableName\": \"" DATA_TABLE "\", \"Key\": {\"id\": {\"S\": \"status\"}},"
             "\"UpdateExpression\": \"SET checkedAt = :now, lastToken = :token, lastStep = :step\","
             "\"ConditionExpression\": \"attribute_not_exists(lastToken) OR lastToken < :token"
             " OR (lastToken = :token AND lastStep <= :step)\","
             "\"ExpressionAttributeValues\": {\":now\": {\"N\": \"%jd\"},"
             "\":token\": {\"N\": \"%" PRIu64 "\"}, \":step\": {\"N\": \"%" PRIu64 "\"}}}",
             (intmax_t)time(NULL), token, step);
    return ddblock_client_request(client, "UpdateItem", json, WRITE_MS, NULL, error);
}

/* Put your work here. Every write must be fenced, since the lock can be lost during a step. */
static enum outcome serve(ddblock_client *client, ddblock_lock *lock)
{
    uint64_t token = ddblock_lock_fencing_token(lock);
    uint64_t step = 1;

    while (!ending && ddblock_lock_remaining_ms(lock) > 0) {
        ddblock_error error;
        ddblock_status status = write_status(client, token, step, &error);

        if (status == DDBLOCK_OK) {
            fprintf(stderr, "wrote step %" PRIu64 "\n", step);
            step++;
        } else if (status == DDBLOCK_CANCELLED) {
            fprintf(stderr, "write refused: the item has seen a higher token\n");
            return FENCED_OFF;
        } else {
            fprintf(stderr, "write: %s\n", error.message);
            if (status != DDBLOCK_IN_DOUBT && ddblock_status_class(status) != DDBLOCK_CLASS_RETRY) {
                return FAILED;
            }
        }
        if (!ending) {
            nanosleep(&(struct timespec){.tv_sec = 1}, NULL);
        }
    }
    return STOPPED;
}

/* Waits for the lock, serves while it lasts, and releases it. */
static enum outcome campaign(ddblock_client *client)
{
    ddblock_id id = ddblock_id_string("status");
    ddblock_acquire_options options;
    ddblock_lock *lock = NULL;
    ddblock_error error;
    enum outcome outcome = STOPPED;

    ddblock_acquire_options_init(&options);
    options.wait_ms = DDBLOCK_FOREVER;
    options.keep_trying = 1; /* The table may be unreachable at the start. */

    ddblock_status status = ddblock_acquire_start(client, &id, &options, &lock, &error);
    if (status == DDBLOCK_OK) {
        do {
            status = ddblock_acquire_wait(lock, SIGNAL_MS, &error);
        } while (status == DDBLOCK_PENDING && !ending);
    }
    if (status == DDBLOCK_OK) {
        fprintf(stderr, "leading with token %" PRIu64 "\n", ddblock_lock_fencing_token(lock));
        outcome = serve(client, lock);
    } else if (status != DDBLOCK_PENDING) {
        fprintf(stderr, "acquire: %s\n", error.message);
        outcome = FAILED;
    }

    status = ddblock_release_within(lock, RELEASE_MS, &error); /* This also cancels a wait. */
    if (status != DDBLOCK_OK) {
        fprintf(stderr, "release: %s\n", error.message);
    } else if (outcome == FENCED_OFF) {
        fprintf(stderr, "the lock was not lost: was it deleted or restored from a backup?\n");
        outcome = FAILED;
    }
    return outcome;
}

int main(void)
{
    struct sigaction action = {.sa_handler = on_signal};
    ddblock_dynamodb_options options;
    ddblock_store *store = NULL;
    ddblock_client *client = NULL;
    ddblock_error error;
    enum outcome outcome = STOPPED;

    sigaction(SIGTERM, &action, NULL);
    sigaction(SIGINT, &action, NULL);
    ddblock_dynamodb_options_init(&options);
    options.lock_table = LOCK_TABLE;
    options.log = on_log;
    if (ddblock_store_open_dynamodb(&options, &store, &error) != DDBLOCK_OK ||
        ddblock_client_open(store, NULL, &client, &error) != DDBLOCK_OK) {
        fprintf(stderr, "open: %s\n", error.message);
        outcome = FAILED;
    }
    while (outcome != FAILED && !ending) {
        outcome = campaign(client);
    }
    ddblock_client_close(client);
    ddblock_store_close(store);
    return outcome == FAILED ? 1 : 0;
}
