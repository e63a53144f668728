/* fork_test.c - children of a process that has a store open. */
#include "support/testing.h"

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "ddblock/ddblock.h"
#include "support/child.h"
#include "support/temp_dir.h"

/* How a child says that the system does not allow what it has to do. */
enum { NOT_ALLOWED = 77 };

struct holder {
    ddblock_store *store;
    ddblock_client *client;
    ddblock_lock *lock;
};

/* Leaves *holder without a lock if anything fails. path is NULL for a store in memory. */
static void hold(struct holder *holder, const char *path)
{
    ddblock_client_options options;
    ddblock_file_options file;
    ddblock_id id = ddblock_id_string("lock");

    *holder = (struct holder){0};
    ddblock_client_options_init(&options);
    options.lease_duration_ms = 60000;
    ddblock_file_options_init(&file);
    file.path = path;
    if ((path != NULL ? ddblock_store_open_file(&file, &holder->store, NULL)
                      : ddblock_store_open_memory(&holder->store, NULL)) == DDBLOCK_OK &&
        ddblock_client_open(holder->store, &options, &holder->client, NULL) == DDBLOCK_OK) {
        (void)ddblock_acquire(holder->client, &id, NULL, &holder->lock, NULL);
    }
}

static void close_all(struct holder *holder)
{
    (void)ddblock_release(holder->lock, NULL);
    ddblock_client_close(holder->client);
    ddblock_store_close(holder->store);
}

/* The first process of a PID namespace, with a lock and a child that is the first of another
 * one. */
static _Noreturn void be_process_1(void)
{
    struct holder holder;
    int status = 0;
    pid_t child;

    hold(&holder, NULL);
    if (getpid() != 1 || holder.lock == NULL) {
        child_exit(1);
    }
    child = (pid_t)syscall(SYS_clone, CLONE_NEWPID | SIGCHLD, NULL, NULL, NULL, 0);
    if (child < 0 && errno == EPERM) { /* Ubuntu grants a user namespace, but no capabilities */
        child_exit(NOT_ALLOWED);
    }
    if (child == 0) {
        if (syscall(SYS_getpid) != 1 || ddblock_lock_remaining_ms(holder.lock) != 0) {
            child_exit(2);
        }
        child_exit(ddblock_release(holder.lock, NULL) == DDBLOCK_FORKED ? 0 : 3);
    }
    if (child < 0 || waitpid(child, &status, 0) != child || !WIFEXITED(status)) {
        child_exit(4);
    }
    status = WEXITSTATUS(status);
    child_exit(ddblock_release(holder.lock, NULL) == DDBLOCK_OK ? status : 5);
}

TEST(a_child_with_its_parents_process_id_holds_nothing)
{
    pid_t child = fork();
    int status;

    if (child == 0) {
        if (unshare(CLONE_NEWUSER | CLONE_NEWPID) != 0) {
            child_exit(NOT_ALLOWED);
        }
        child = fork();
        if (child == 0) {
            be_process_1();
        }
        child_exit(waitpid(child, &status, 0) == child && WIFEXITED(status) ? WEXITSTATUS(status)
                                                                            : 6);
    }
    status = child_status(child);
    if (status == NOT_ALLOWED) {
#ifdef __SANITIZE_THREAD__ /* a process with threads cannot make a user namespace */
        skip_because("optional: ThreadSanitizer has a thread of its own");
#else
        skip_because("needs root: no user namespace to test with");
#endif
    }
    assert_int_equal(status, 0);
}

/* Closes all descriptors that it was forked with, opens its own under their numbers, and then
 * closes the parent's objects. */
static _Noreturn void clean_up_late(struct holder *holder)
{
    enum { OWN = 64 };
    struct stat info;

    (void)syscall(SYS_close_range, 3, ~0U, 0);
    for (int i = 0; i < OWN; i++) {
        if (open("/dev/null", O_RDONLY | O_CLOEXEC) < 0) {
            child_exit(1);
        }
    }
    close_all(holder);
    for (int i = 3; i < 3 + OWN; i++) {
        if (fstat(i, &info) != 0) {
            child_exit(2);
        }
    }
    child_exit(0);
}

static void expect_own_descriptors_kept(const char *path)
{
    struct holder holder;
    pid_t child;

    hold(&holder, path);
    assert_non_null(holder.lock);
    assert_true(ddblock_client_event_fd(holder.client) >= 0);
    assert_true(ddblock_lock_fd(holder.lock) >= 0);
    child = fork();
    if (child == 0) {
        clean_up_late(&holder);
    }
    assert_int_equal(child_status(child), 0);
    assert_true(ddblock_lock_remaining_ms(holder.lock) > 0);
    close_all(&holder);
}

TEST(a_child_keeps_its_own_descriptors)
{
    struct temp_dir dir;

    expect_own_descriptors_kept(NULL);
    temp_dir_make(&dir);
    expect_own_descriptors_kept(dir.file);
    temp_dir_remove(&dir);
}
