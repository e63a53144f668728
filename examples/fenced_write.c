/* fenced_write.c - refuses the write of a holder that slept through its lease.
 *
 *     fenced_write LOCKS DATA
 *
 * Two processes write to an item of the table DATA, guarded by a lock in the table LOCKS. The first
 * is stopped between its last check of the lock and its write. The second takes the lock over.
 * The exit status is 0 if only the late write is refused. */
#define _POSIX_C_SOURCE 200809L

#include <ddblock/ddblock.h>
#include <inttypes.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "dynamodb_call.h"

enum {
    LEASE_MS = 10000,
    WAIT_MS = 3 * LEASE_MS, /* The second process must wait out the lease of the first. */
    TRIES_MAX = 5,          /* A conflict lasts only as long as the other write. */
    PAUSE_MS = 50,          /* The pause after a conflict grows by this much with each try. */
    JSON_SIZE = 8192,       /* Two ARNs of tables fit several times. */
};

enum outcome { COMMITTED, FENCED_OFF, FAILED };

/* Sends a transaction, and again if it collides with a heartbeat. DynamoDB has then cancelled all
 * of it (API reference, TransactionCanceledException). With an SDK, read CancellationReasons. */
static enum outcome send_transaction(const char *body)
{
    char answer[JSON_SIZE];

    for (long tries = 1;; tries++) {
        if (dynamodb_call("TransactWriteItems", body, answer, sizeof(answer)) == 200) {
            return COMMITTED;
        }
        if (strstr(answer, "ConditionalCheckFailed") != NULL) {
            return FENCED_OFF; /* The fence is the only condition in this transaction. */
        }
        if (strstr(answer, "TransactionConflict") == NULL || tries == TRIES_MAX) {
            fprintf(stderr, "write: %s\n", answer);
            return FAILED;
        }
        nanosleep(&(struct timespec){.tv_nsec = tries * PAUSE_MS * 1000000}, NULL);
    }
}

/* Writes on the condition that the lock is still ours when DynamoDB carries out the write. */
static enum outcome write_fenced(const ddblock_lock *lock, const char *table, const char *who)
{
    char body[JSON_SIZE];
    ddblock_fence *fence = NULL;
    ddblock_error error;

    if (ddblock_lock_fence(lock, &fence, &error) != DDBLOCK_OK) {
        fprintf(stderr, "fence: %s\n", error.message);
        return FAILED;
    }
    int size = snprintf(body, sizeof(body),
                        "{\"TransactItems\":[%s,{\"Put\":{\"TableName\":\"%s\","
                        "\"Item\":{\"id\":{\"S\":\"report\"},\"by\":{\"S\":\"%s\"}}}}]}",
                        fence->element, table, who);
    ddblock_fence_free(fence);
    if (size >= JSON_SIZE) {
        fprintf(stderr, "write: the name of the table is too long\n");
        return FAILED;
    }

    enum outcome outcome = send_transaction(body);

    if (outcome != FAILED) {
        printf("%s, token %" PRIu64 ": %s\n", who, ddblock_lock_fencing_token(lock),
               outcome == COMMITTED ? "committed" : "fenced off");
    }
    return outcome;
}

/* Returns the lock, or NULL after it has printed why not. */
static ddblock_lock *acquire(const char *lock_table)
{
    ddblock_client *client = NULL;
    ddblock_lock *lock = NULL;
    ddblock_error error;

    if (ddblock_client_open_dynamodb(lock_table, LEASE_MS, &client, &error) != DDBLOCK_OK) {
        fprintf(stderr, "open: %s\n", error.message);
        return NULL;
    }
    if (ddblock_acquire_named(client, "report", WAIT_MS, &lock, &error) != DDBLOCK_OK) {
        fprintf(stderr, "acquire: %s\n", error.message);
    }
    ddblock_client_close(client); /* A lock keeps its client alive. */
    return lock;
}

/* Writes, sleeps through its lease, and writes again. Returns true if that write is fenced off. */
static bool run_first(const char *lock_table, const char *data_table)
{
    ddblock_lock *lock = acquire(lock_table);
    bool fenced_off = false;

    if (lock == NULL) {
        return false;
    }
    if (write_fenced(lock, data_table, "first") == COMMITTED) {
        raise(SIGSTOP); /* No check of the lock before this line could prevent the late write. */
        fenced_off = write_fenced(lock, data_table, "first") == FENCED_OFF;
    }
    (void)ddblock_release(lock, NULL); /* This is meant to fail, since the lock is lost. */
    return fenced_off;
}

/* Takes the lock over, and writes. Returns true if all of that succeeds. */
static bool run_second(const char *lock_table, const char *data_table)
{
    ddblock_lock *lock = acquire(lock_table);
    ddblock_error error;

    if (lock == NULL) {
        return false;
    }
    enum outcome outcome = write_fenced(lock, data_table, "second");

    if (ddblock_release(lock, &error) != DDBLOCK_OK) {
        fprintf(stderr, "release: %s\n", error.message);
        return false;
    }
    return outcome == COMMITTED;
}

int main(int argc, char **argv)
{
    int status = 0;

    if (argc != 3) {
        fprintf(stderr, "usage: fenced_write LOCKS DATA\n");
        return 64;
    }
    setvbuf(stdout, NULL, _IOLBF, 0);

    pid_t first = fork(); /* A child cannot use its parent's client, so each opens its own. */

    if (first < 0) {
        perror("fork");
        return 1;
    }
    if (first == 0) {
        return run_first(argv[1], argv[2]) ? 0 : 1;
    }
    if (waitpid(first, &status, WUNTRACED) < 0 || !WIFSTOPPED(status)) {
        fprintf(stderr, "the first process has ended early\n");
        return 1;
    }

    bool succeeded = run_second(argv[1], argv[2]);

    kill(first, SIGCONT);
    if (waitpid(first, &status, 0) < 0 || status != 0) {
        fprintf(stderr, "the late write was not fenced off\n");
        return 1;
    }
    return succeeded ? 0 : 1;
}
