/* file_processes_test.c - one file of locks, many threads and processes, and their ends. */
#include "support/testing.h"

#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <sqlite3.h>
#include <stdatomic.h>
#include <stdio.h>
#include <sys/wait.h>
#include <unistd.h>

#include "library/store/file_worker.h"
#include "store/open.h"
#include "support/child.h"
#include "support/temp_dir.h"

enum { WORKERS = 4, TURNS = 25, ALL_TURNS = WORKERS * TURNS };

/* Shared by the threads. */
struct shared {
    const char *path;
    atomic_int holders;
    atomic_int faults;
    atomic_int given[ALL_TURNS + 1]; /* by token */
};

static void *thread_work(void *argument)
{
    struct shared *shared = argument;
    struct worker worker;

    if (!worker_start(&worker, shared->path)) {
        atomic_fetch_add(&shared->faults, 1);
    }
    for (int i = 0; i < TURNS && atomic_load(&shared->faults) == 0; i++) {
        uint64_t token = worker_acquire(&worker);

        if (token == 0 || token > ALL_TURNS) {
            atomic_fetch_add(&shared->faults, 1);
            break;
        }
        assert_promise(atomic_fetch_add(&shared->holders, 1) == 0);
        assert_promise(atomic_fetch_add(&shared->given[token], 1) == 0);
        atomic_fetch_sub(&shared->holders, 1);
        if (!worker_release(&worker)) {
            atomic_fetch_add(&shared->faults, 1);
        }
    }
    worker_end(&worker);
    return NULL;
}

TEST_WITH(threads_hold_it_one_at_a_time, temp_dir_set_up, temp_dir_tear_down)
{
    struct temp_dir *dir = *state;
    static struct shared shared;
    pthread_t threads[WORKERS];

    shared.path = dir->file;
    for (size_t i = 0; i < WORKERS; i++) {
        assert_int_equal(pthread_create(&threads[i], NULL, thread_work, &shared), 0);
    }
    for (size_t i = 0; i < WORKERS; i++) {
        assert_int_equal(pthread_join(threads[i], NULL), 0);
    }
    assert_int_equal(atomic_load(&shared.faults), 0);
    for (size_t token = 1; token <= ALL_TURNS; token++) {
        assert_int_equal(atomic_load(&shared.given[token]), 1);
    }
}

static int child_work(const char *path, int output)
{
    struct worker worker;

    if (!worker_start(&worker, path)) {
        return 1;
    }
    for (int i = 0; i < TURNS; i++) {
        uint64_t token = worker_acquire(&worker);

        if (token == 0 || write(output, &token, sizeof(token)) != sizeof(token) ||
            !worker_release(&worker)) {
            return 2;
        }
    }
    worker_end(&worker);
    return 0;
}

/* The children make the file too, all at once. Each writes its token to the pipe while it holds the
 * lock, so the tokens come in their order. */
TEST_WITH(processes_hold_it_one_at_a_time, temp_dir_set_up, temp_dir_tear_down)
{
    struct temp_dir *dir = *state;
    pid_t children[WORKERS];
    int ends[2];

    assert_int_equal(pipe(ends), 0);
    for (size_t i = 0; i < WORKERS; i++) {
        children[i] = worker_fork(child_work, dir->file, ends[1]);
    }
    assert_int_equal(close(ends[1]), 0);
    for (uint64_t expected = 1; expected <= ALL_TURNS; expected++) {
        uint64_t token = 0;

        assert_int_equal(read(ends[0], &token, sizeof(token)), sizeof(token));
        assert_promise(token == expected);
    }
    for (size_t i = 0; i < WORKERS; i++) {
        assert_int_equal(child_status(children[i]), 0);
    }
    assert_int_equal(close(ends[0]), 0);
}

static int child_holds(const char *path, int output)
{
    struct worker worker;
    uint64_t token;

    if (!worker_start(&worker, path)) {
        return 1;
    }
    token = worker_acquire(&worker);
    (void)!write(output, &token, sizeof(token));
    for (;;) {
        (void)pause();
    }
}

TEST_WITH(the_lock_of_a_killed_process_stands, temp_dir_set_up, temp_dir_tear_down)
{
    struct temp_dir *dir = *state;
    struct worker worker;
    struct outcome outcome;
    struct request request = {.kind = REQUEST_TAKE_OVER};
    uint64_t token = 0;
    int ends[2];
    pid_t child;

    assert_int_equal(pipe(ends), 0);
    child = worker_fork(child_holds, dir->file, ends[1]);
    assert_int_equal(read(ends[0], &token, sizeof(token)), sizeof(token));
    assert_int_equal(token, 1);
    assert_int_equal(kill(child, SIGKILL), 0);
    assert_int_equal(waitpid(child, NULL, 0), child);

    assert_true(worker_start(&worker, dir->file));
    outcome = worker_try(&worker);
    assert_int_equal(outcome.kind, OUTCOME_REFUSED);
    assert_int_equal(outcome.record.token, 1);
    request.observed = outcome.record.guid;
    request.observed_token = 1;
    assert_int_equal(worker_send(&worker, &request).token, 2);
    worker_end(&worker);
    assert_int_equal(close(ends[0]), 0);
    assert_int_equal(close(ends[1]), 0);
}

static int unlinks_left;

static int unlink_or_die(const char *path)
{
    if (unlinks_left == 0) {
        (void)raise(SIGKILL);
    }
    unlinks_left--;
    return unlink(path);
}

/* Dies when SQLite removes a journal, which it does at the end of a transaction. */
static int child_dies_at_a_journal(const char *path, int unlinks)
{
    sqlite3_vfs *vfs = sqlite3_vfs_find(NULL);
    struct worker worker;

    unlinks_left = unlinks;
    (void)vfs->xSetSystemCall(vfs, "unlink", (sqlite3_syscall_ptr)unlink_or_die);
    (void)worker_start(&worker, path);
    return 0;
}

/* Each transaction that makes the file is undone by the next process, or stands. */
TEST_WITH(a_file_whose_maker_was_killed_is_made_by_the_next_process, temp_dir_set_up,
          temp_dir_tear_down)
{
    struct temp_dir *dir = *state;
    struct worker worker;
    int status = 0;

    for (int unlinks = 0; unlinks < 2; unlinks++) {
        pid_t child = worker_fork(child_dies_at_a_journal, dir->file, unlinks);

        assert_int_equal(waitpid(child, &status, 0), child);
        assert_true(WIFSIGNALED(status));
        assert_true(worker_start(&worker, dir->file));
        assert_int_equal(worker_acquire(&worker), 1);
        worker_end(&worker);
        temp_dir_remove(dir);
        temp_dir_make(dir);
    }
}

/* Acquires the lock that a dead process may have left; the token. */
static uint64_t worker_inherit(struct worker *worker)
{
    struct outcome outcome = worker_try(worker);
    struct request request = {.kind = REQUEST_TAKE_OVER, .fresh = worker->guid};

    if (outcome.kind != OUTCOME_REFUSED) {
        return outcome.token;
    }
    request.observed = outcome.record.guid;
    request.observed_token = outcome.record.token;
    return worker_send(worker, &request).token;
}

/* Kills a child in the middle of its writes, repeatedly: what was reported to it as given stays. */
TEST_WITH(no_token_is_given_twice_after_a_kill, temp_dir_set_up, temp_dir_tear_down)
{
    struct temp_dir *dir = *state;
    uint64_t highest = 0;

    for (int round = 0; round < 10; round++) {
        struct worker worker;
        uint64_t token = 0;
        int ends[2];
        pid_t child;

        assert_int_equal(pipe(ends), 0);
        child = worker_fork(child_work, dir->file, ends[1]);
        assert_int_equal(close(ends[1]), 0);
        for (int i = 0; i < 2 + round % 3; i++) {
            assert_int_equal(read(ends[0], &token, sizeof(token)), sizeof(token));
            assert_promise(token > highest);
            highest = token;
        }
        assert_int_equal(kill(child, SIGKILL), 0);
        assert_int_equal(waitpid(child, NULL, 0), child);
        while (read(ends[0], &token, sizeof(token)) == sizeof(token)) {
            highest = token;
        }
        assert_int_equal(close(ends[0]), 0);

        assert_true(worker_start(&worker, dir->file));
        token = worker_inherit(&worker);
        assert_int_not_equal(token, 0);
        assert_promise(token > highest);
        highest = token;
        assert_true(worker_release(&worker));
        worker_end(&worker);
    }
}

static struct worker inherited;

/* Exits with 0 if the parent's store can be dropped, and its file not be opened again. */
static int child_inherits(const char *path, int output)
{
    ddblock_file_options options;
    struct backend *store = NULL;
    ddblock_error error = {0};

    (void)output;
    backend_destroy(inherited.store, true);
    ddblock_file_options_init(&options);
    options.path = path;
    if (backend_file_open(&options, &store, &error) != DDBLOCK_FORKED) {
        return 1;
    }
    return strstr(error.message, "fork") != NULL ? 0 : 2;
}

TEST_WITH(a_child_leaves_the_store_of_its_parent_alone, temp_dir_set_up, temp_dir_tear_down)
{
    struct temp_dir *dir = *state;
    int ends[2];
    pid_t child;
    uint64_t token = 0;

    assert_true(worker_start(&inherited, dir->file));
    assert_int_equal(worker_acquire(&inherited), 1);
    assert_int_equal(child_status(worker_fork(child_inherits, dir->file, -1)), 0);
    assert_true(worker_release(&inherited));
    assert_int_equal(worker_acquire(&inherited), 2);
    assert_true(worker_release(&inherited));
    worker_end(&inherited);

    /* With all closed, a child may open one again. */
    assert_int_equal(pipe(ends), 0);
    child = worker_fork(child_holds, dir->file, ends[1]);
    assert_int_equal(read(ends[0], &token, sizeof(token)), sizeof(token));
    assert_int_equal(token, 3);
    assert_int_equal(kill(child, SIGKILL), 0);
    assert_int_equal(waitpid(child, NULL, 0), child);
    assert_int_equal(close(ends[0]), 0);
    assert_int_equal(close(ends[1]), 0);
}

static atomic_bool enough;

static void *acquire_until_enough(void *worker)
{
    while (!atomic_load(&enough) && worker_acquire(worker) != 0 && worker_release(worker)) {
    }
    return NULL;
}

static int child_uses_another_file(const char *path, int output)
{
    struct worker worker;
    char other[300];

    (void)output;
    (void)snprintf(other, sizeof(other), "%s2", path);
    return !worker_start(&worker, other) || worker_acquire(&worker) == 0 ||
           !worker_release(&worker);
}

TEST_WITH(a_child_opens_another_file_while_its_parent_is_busy, temp_dir_set_up, temp_dir_tear_down)
{
    struct temp_dir *dir = *state;
    pthread_t thread;

    assert_true(worker_start(&inherited, dir->file));
    assert_int_equal(pthread_create(&thread, NULL, acquire_until_enough, &inherited), 0);
    for (int i = 0; i < 20; i++) {
        assert_int_equal(child_status(worker_fork(child_uses_another_file, dir->file, -1)), 0);
    }
    atomic_store(&enough, true);
    assert_int_equal(pthread_join(thread, NULL), 0);
    worker_end(&inherited);
}

/* Exits with 0 if SQLite in another process would find both files in use. */
static int child_finds_files_in_use(const char *path, int output)
{
    struct flock database = {.l_type = F_WRLCK, .l_start = 0x40000002, .l_len = 510};
    struct flock index = {.l_type = F_WRLCK, .l_start = 128, .l_len = 1};
    char index_path[300];

    (void)output;
    (void)snprintf(index_path, sizeof(index_path), "%s-shm", path);
    return fcntl(open(path, O_RDWR), F_GETLK, &database) != 0 || database.l_type != F_RDLCK ||
           fcntl(open(index_path, O_RDWR), F_GETLK, &index) != 0 || index.l_type != F_RDLCK;
}

/* Otherwise that process would delete the log, or truncate the index that we have mapped. */
TEST_WITH(a_program_that_reads_its_lock_file_keeps_it_in_use, temp_dir_set_up, temp_dir_tear_down)
{
    struct temp_dir *dir = *state;
    struct worker first;
    struct worker second;
    char index[300];

    (void)snprintf(index, sizeof(index), "%s-shm", dir->file);
    assert_true(worker_start(&first, dir->file));
    assert_true(worker_start(&second, dir->file));
    worker_end(&first);
    assert_int_equal(close(open(dir->file, O_RDONLY)), 0);
    assert_int_equal(close(open(index, O_RDONLY)), 0);
    assert_int_equal(child_status(worker_fork(child_finds_files_in_use, dir->file, -1)), 0);
    worker_end(&second);
    assert_int_equal(child_status(worker_fork(child_finds_files_in_use, dir->file, -1)), 1);
}
