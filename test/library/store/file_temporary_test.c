/* file_temporary_test.c - a lock file on a system with and without a writable temporary directory.
 *
 * A real read-only /tmp needs a mount namespace, which not every user may create. So these tests
 * replace the access() with which the real SQLite looks for a directory. */
#include "support/testing.h"

#include <errno.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/clock.h"
#include "store/file/database.h"
#include "library/store/file_worker.h"
#include "support/temp_dir.h"

/* With names of this size, forgetting the jobs changes far more than the 64 KiB that SQLite's
 * statement journal holds in memory. */
enum { JOBS = 200, NAME_SIZE = 500 };

enum { DAY_MS = 86400000 };

static int access_without_writable_directories(const char *path, int mode)
{
    struct stat about;

    if ((mode & W_OK) != 0 && stat(path, &about) == 0 && S_ISDIR(about.st_mode)) {
        errno = EROFS;
        return -1;
    }
    return access(path, mode);
}

/* NULL restores the system's function. */
static void replace_access(int (*function)(const char *path, int mode))
{
    sqlite3_vfs *vfs = sqlite3_vfs_find(NULL);

    assert_int_equal(vfs->xSetSystemCall(vfs, "access", (sqlite3_syscall_ptr)function), SQLITE_OK);
}

static int tear_down(void **state)
{
    replace_access(NULL);
    return temp_dir_tear_down(state);
}

/* Runs the job with this number at that time. Returns true if its lock had no item. */
static bool run_job(struct worker *worker, int number, int64_t wall_ms)
{
    struct request request = {
        .kind = REQUEST_ACQUIRE,
        .wall_ms = wall_ms,
        .forget_ms = DAY_MS,
        .run = {.due_unix_ms = wall_ms, .period_ms = DAY_MS / 24},
    };
    char name[NAME_SIZE + 1];
    struct outcome acquired;
    ddblock_id id;

    (void)snprintf(name, sizeof(name), "%0*d", NAME_SIZE, number);
    id = ddblock_id_string(name);
    lock_id_destroy(worker->id);
    assert_int_equal(lock_id_create(&id, &worker->id, NULL), DDBLOCK_OK);
    acquired = worker_send(worker, &request);
    assert_int_equal(acquired.kind, OUTCOME_APPLIED);

    request.kind = REQUEST_RELEASE;
    request.mine[0] = request.fresh;
    request.mine_count = 1;
    request.observed_token = acquired.token;
    assert_int_equal(worker_send(worker, &request).kind, OUTCOME_APPLIED);
    return acquired.is_first;
}

TEST_WITH(jobs_are_forgotten_without_a_temporary_directory, temp_dir_set_up, tear_down)
{
    struct temp_dir *dir = *state;
    int64_t now_ms = clock_wall_ms();
    struct worker worker;

    replace_access(access_without_writable_directories);
    assert_true(worker_start(&worker, dir->file));
    for (int i = 0; i < JOBS; i++) {
        assert_true(run_job(&worker, i, now_ms - 3 * DAY_MS));
    }
    assert_true(run_job(&worker, JOBS, now_ms));
    assert_true(run_job(&worker, JOBS - 1, now_ms));
    worker_end(&worker);
}

TEST_WITH(a_temporary_directory_is_preferred_to_memory, temp_dir_set_up, tear_down)
{
    struct temp_dir *dir = *state;
    struct file_database *database = NULL;
    sqlite3_stmt *statement = NULL;

    assert_int_equal(file_database_open(dir->file, &database, NULL), DDBLOCK_OK);
    assert_int_equal(sqlite3_prepare_v2(database->db, "PRAGMA temp_store", -1, &statement, NULL),
                     SQLITE_OK);
    assert_int_equal(sqlite3_step(statement), SQLITE_ROW);
    assert_int_equal(sqlite3_column_int(statement, 0), 0); /* the default */
    assert_int_equal(sqlite3_finalize(statement), SQLITE_OK);
    file_database_close(database);
}
