/* file_writer_test.c - a process that is stopped while it writes to a file of locks. */
#include "support/testing.h"

#include <signal.h>
#include <sqlite3.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/clock.h"
#include "store/open.h"
#include "support/child.h"
#include "support/temp_dir.h"

/* While other tests take and drop file locks, one look can miss the writer: see find_writer(). */
enum { LOOKS_MAX = 10 };

static bool open_store(const char *path, struct backend **ret_store)
{
    ddblock_file_options options;

    ddblock_file_options_init(&options);
    options.path = path;
    return backend_file_open(&options, ret_store, NULL) == DDBLOCK_OK;
}

static int stop_while_writing(const char *path)
{
    struct backend *store = NULL;
    sqlite3 *db = NULL;

    if (!open_store(path, &store) || sqlite3_open(path, &db) != SQLITE_OK ||
        sqlite3_exec(db, "BEGIN IMMEDIATE", NULL, NULL, NULL) != SQLITE_OK) {
        return 1;
    }
    (void)raise(SIGSTOP);
    return 0;
}

static struct store_reply acquire(struct backend *store, int64_t time_ms)
{
    ddblock_id name = ddblock_id_string("wanted");
    struct lock_id *id = NULL;
    const struct request request = {.kind = REQUEST_ACQUIRE,
                                    .lease_ms = 10000,
                                    .give_up_at =
                                        instant_add(clock_now(), duration_from_ms(time_ms))};
    const struct store_reply *reply;
    struct store_reply copy;

    assert_int_equal(lock_id_create(&name, &id, NULL), DDBLOCK_OK);
    backend_submit(store, &(struct submission){.id = id, .owner = "tester", .request = &request});
    while ((reply = backend_take_reply(store)) == NULL) {
        backend_wait(store, INSTANT_NEVER);
    }
    copy = *reply;
    lock_id_destroy(id);
    return copy;
}

static void keep_bad(void *user, const ddblock_finding *finding)
{
    if (finding->mark == DDBLOCK_MARK_BAD) {
        (void)snprintf(user, 300, "%s", finding->message);
    }
}

/* Until somebody continues or kills it, nobody gets a lock, or can renew one. */
TEST(a_process_that_was_stopped_while_it_wrote_is_named)
{
    struct backend *store = NULL;
    struct temp_dir dir;
    struct store_reply reply = {0};
    char writer[64];
    char found[300] = "";
    ddblock_file_options options;
    ddblock_status examined = DDBLOCK_OK;
    int status = 0;
    pid_t child;

    temp_dir_make(&dir);
    child = fork();
    if (child == 0) {
        child_exit(stop_while_writing(dir.file));
    }
    assert_int_equal(waitpid(child, &status, WUNTRACED), child);
    assert_true(WIFSTOPPED(status));
    assert_true(open_store(dir.file, &store));
    (void)snprintf(writer, sizeof(writer), "it is busy: process %d was stopped", (int)child);
    for (int look = 0; look < LOOKS_MAX && strstr(reply.message, writer) == NULL; look++) {
        reply = acquire(store, 50);
        assert_int_equal(reply.outcome.kind, OUTCOME_FAILED);
    }
    assert_contains(reply.message, writer);
    ddblock_file_options_init(&options);
    options.path = dir.file;
    for (int look = 0; look < LOOKS_MAX && examined == DDBLOCK_OK; look++) {
        examined = ddblock_file_examine(&options, keep_bad, found, NULL);
    }
    assert_int_equal(examined, DDBLOCK_UNAVAILABLE);
    (void)snprintf(writer, sizeof(writer), "process %d was stopped", (int)child);
    assert_contains(found, writer);

    assert_int_equal(kill(child, SIGKILL), 0);
    assert_int_equal(waitpid(child, NULL, 0), child);
    assert_int_equal(acquire(store, 60000).outcome.kind, OUTCOME_APPLIED);
    backend_destroy(store, false);
    temp_dir_remove(&dir);
}
