/* file_disk_test.c - locks in a file on a disk that is full, or loses what was written. */
#include "support/testing.h"

#include <errno.h>
#include <signal.h>
#include <stdatomic.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "library/store/file_worker.h"
#include "support/child.h"
#include "support/temp_dir.h"

static atomic_bool sync_fails;

/* Exits with 0 if a file that cannot grow gives no lock, and one that can again does. */
static int child_meets_a_full_disk(const char *path, int output)
{
    struct rlimit limit = {0};
    struct worker worker;
    struct stat status;
    char log[160];
    uint64_t token;

    (void)output;
    (void)signal(SIGXFSZ, SIG_IGN);
    if (!worker_start(&worker, path) || worker_acquire(&worker) != 1 || !worker_release(&worker)) {
        return 1;
    }
    snprintf(log, sizeof(log), "%s-wal", path);
    if (stat(log, &status) != 0 || getrlimit(RLIMIT_FSIZE, &limit) != 0) {
        return 2;
    }
    limit.rlim_cur = (rlim_t)status.st_size + 100; /* a frame of the log begins, and is cut */
    if (setrlimit(RLIMIT_FSIZE, &limit) != 0) {
        return 3;
    }
    for (int i = 0; i < 3; i++) {
        struct outcome outcome = worker_try(&worker);

        if (outcome.kind != OUTCOME_IN_DOUBT) { /* COMMIT is what writes */
            return 4;
        }
        if (outcome.status != DDBLOCK_UNAVAILABLE) {
            return 5;
        }
    }
    limit.rlim_cur = limit.rlim_max;
    if (setrlimit(RLIMIT_FSIZE, &limit) != 0) {
        return 6;
    }
    token = worker_acquire(&worker);
    worker_end(&worker);
    return token == 2 ? 0 : 7;
}

TEST_WITH(a_full_disk_gives_no_lock, temp_dir_set_up, temp_dir_tear_down)
{
    struct temp_dir *dir = *state;

    assert_int_equal(child_status(worker_fork(child_meets_a_full_disk, dir->file, -1)), 0);
}

/* Stands in for the system's, which SQLite calls: fails while sync_fails. */
__attribute__((visibility("default"))) int fdatasync(int fd)
{
    if (atomic_load(&sync_fails)) {
        errno = EIO;
        return -1;
    }
    return (int)syscall(SYS_fdatasync, fd);
}

/* Dies with its last write in doubt: exits with 0 if that was reported to it. */
static int child_cannot_sync(const char *path, int output)
{
    struct worker worker;
    struct outcome outcome;

    if (!worker_start(&worker, path) || worker_acquire(&worker) != 1 || !worker_release(&worker)) {
        return 1;
    }
    atomic_store(&sync_fails, true);
    outcome = worker_try(&worker);
    if (write(output, &worker.guid, sizeof(worker.guid)) != sizeof(worker.guid)) {
        return 2;
    }
    return outcome.kind == OUTCOME_IN_DOUBT && outcome.status == DDBLOCK_UNAVAILABLE ? 0 : 3;
}

/* The doubt is real: what SQLite said was not committed is found committed later. */
TEST_WITH(a_commit_that_was_not_synced_may_come_to_life, temp_dir_set_up, temp_dir_tear_down)
{
    struct temp_dir *dir = *state;
    struct worker worker;
    struct outcome outcome;
    struct guid guid;
    int ends[2];

    assert_int_equal(pipe(ends), 0);
    assert_int_equal(child_status(worker_fork(child_cannot_sync, dir->file, ends[1])), 0);
    assert_int_equal(read(ends[0], &guid, sizeof(guid)), sizeof(guid));
    assert_true(worker_start(&worker, dir->file));
    outcome = worker_try(&worker);
    assert_int_equal(outcome.kind, OUTCOME_REFUSED);
    assert_true(foreign_guid_is(&outcome.record.guid, &guid));
    assert_int_equal(outcome.record.token, 2);
    worker_end(&worker);
    assert_int_equal(close(ends[0]), 0);
    assert_int_equal(close(ends[1]), 0);
}
