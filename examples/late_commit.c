/* late_commit.c - refuses the write of a holder that slept through its lease.
 *
 *     late_commit LOCKS DATA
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
#include <sys/wait.h>
#include <unistd.h>

enum {
    LEASE_MS = 10000,
    WAIT_MS = 3 * LEASE_MS, /* The second process must wait out the lease of the first. */
    JSON_SIZE = 2048,       /* A table's ARN has at most 1,024 characters. */
};

/* Writes on the condition that the lock is still ours when DynamoDB carries out the write. Neither
 * text may need escaping in JSON; read_and_commit.c shows how to send any text. */
static ddblock_status write_fenced(ddblock_lock *lock, const char *table, const char *who)
{
    char json[JSON_SIZE]; /* If the request is cut short, the commit refuses it. */
    ddblock_error error;

    snprintf(json, sizeof(json),
             "{\"TransactItems\": [{\"Put\": {\"TableName\": \"%s\","
             "\"Item\": {\"id\": {\"S\": \"report\"}, \"by\": {\"S\": \"%s\"}}}}]}",
             table, who);
    ddblock_status status = ddblock_lock_commit(lock, json, 10000, NULL, &error);

    if (status == DDBLOCK_OK || status == DDBLOCK_LOST) {
        printf("%s, token %" PRIu64 ": %s\n", who, ddblock_lock_fencing_token(lock),
               status == DDBLOCK_OK ? "committed" : "fenced off");
    } else {
        fprintf(stderr, "write: %s\n", error.message);
    }
    return status;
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
    if (ddblock_acquire_named(client, "report-writer", WAIT_MS, &lock, &error) != DDBLOCK_OK) {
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
    if (write_fenced(lock, data_table, "first") == DDBLOCK_OK) {
        raise(SIGSTOP); /* No check of the lock before this line could prevent the late write. */
        fenced_off = write_fenced(lock, data_table, "first") == DDBLOCK_LOST;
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
    ddblock_status status = write_fenced(lock, data_table, "second");

    if (ddblock_release(lock, &error) != DDBLOCK_OK) {
        fprintf(stderr, "release: %s\n", error.message);
        return false;
    }
    return status == DDBLOCK_OK;
}

int main(int argc, char **argv)
{
    int status = 0;

    if (argc != 3) {
        fprintf(stderr, "usage: late_commit LOCKS DATA\n");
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
