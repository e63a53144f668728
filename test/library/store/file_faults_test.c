/* file_faults_test.c - the file store when system calls of SQLite fail, which it lets be replaced
 * (sqlite3_vfs, xSetSystemCall). */
#include "support/testing.h"

#include <errno.h>
#include <fcntl.h>
#include <sqlite3.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/clock.h"
#include "store/open.h"
#include "support/temp_dir.h"

typedef ssize_t read_function(int fd, void *target, size_t size, off_t offset);
typedef ssize_t write_function(int fd, const void *data, size_t size, off_t offset);

typedef int open_function(const char *path, int flags, int mode);

static read_function *real_read;
static write_function *real_write;
static open_function *real_open;

static struct {
    int call;          /* which of them fails, from 1; 0: none */
    bool write;        /* each */
    bool lock;         /* each, as if another process were in the way */
    bool lock_at_read; /* from the read that fails on */
    bool sticky;       /* the files are somebody else's, and in a directory like /tmp */
} faults;

static bool fails(void)
{
    return faults.call > 0 && --faults.call == 0;
}

static ssize_t read_or_not(int fd, void *target, size_t size, off_t offset)
{
    if (!fails()) {
        return real_read(fd, target, size, offset);
    }
    faults.lock = faults.lock_at_read;
    errno = EINVAL; /* after EIO SQLite calls the file damaged */
    return -1;
}

static ssize_t write_or_not(int fd, const void *data, size_t size, off_t offset)
{
    errno = ENOSPC;
    return faults.write ? -1 : real_write(fd, data, size, offset);
}

static int open_or_not(const char *path, int flags, int mode)
{
    if (faults.sticky && (flags & O_CREAT) != 0 && access(path, F_OK) == 0) {
        errno = EACCES;
        return -1;
    }
    return real_open(path, flags, mode);
}

static int fstat_or_not(int fd, struct stat *status)
{
    errno = EIO;
    return fails() ? -1 : fstat(fd, status);
}

static int fcntl_or_not(int fd, int command, ...)
{
    va_list arguments;
    void *argument;

    va_start(arguments, command);
    argument = va_arg(arguments, void *);
    va_end(arguments);
    errno = EAGAIN;
    return faults.lock && command == F_SETLK ? -1 : fcntl(fd, command, argument);
}

/* Puts ours in the place of a call that this SQLite has; returns the one before. */
static sqlite3_syscall_ptr replace(const char *name, sqlite3_syscall_ptr function)
{
    sqlite3_vfs *vfs = sqlite3_vfs_find(NULL);
    sqlite3_syscall_ptr before = vfs->xGetSystemCall(vfs, name);

    return before != NULL && vfs->xSetSystemCall(vfs, name, function) == SQLITE_OK ? before : NULL;
}

struct fixture {
    struct temp_dir dir;
    struct backend *store;
    struct lock_id ids[2];
    struct request asks[2];
};

static ddblock_status open_store(struct fixture *f, ddblock_error *error)
{
    ddblock_file_options options;

    ddblock_file_options_init(&options);
    options.path = f->dir.file;
    return backend_file_open(&options, &f->store, error);
}

static int set_up(void **state)
{
    struct fixture *f = calloc(1, sizeof(*f));

    memset(&faults, 0, sizeof(faults));
    temp_dir_make(&f->dir);
    for (size_t i = 0; i < 2; i++) {
        f->ids[i].partition =
            (struct lock_key){DDBLOCK_KEY_STRING, bytes_from(i == 0 ? "a" : "b", 1)};
        f->asks[i] = (struct request){.kind = REQUEST_ACQUIRE, .lease_ms = 10000};
        f->asks[i].give_up_at = instant_add(clock_now(), duration_from_ms(60000));
    }
    *state = f;
    return 0;
}

static int tear_down(void **state)
{
    struct fixture *f = *state;

    memset(&faults, 0, sizeof(faults));
    backend_destroy(f->store, false);
    temp_dir_remove(&f->dir);
    free(f);
    return 0;
}

static void submit(struct fixture *f, size_t index)
{
    const struct submission submission = {
        .tag = index, .id = &f->ids[index], .owner = "o", .request = &f->asks[index]};

    backend_submit(f->store, &submission);
}

/* The next reply, which must be to this request. */
static struct store_reply await(struct fixture *f, size_t index)
{
    const struct store_reply *reply;

    while ((reply = backend_take_reply(f->store)) == NULL) {
        backend_wait(f->store, INSTANT_NEVER);
    }
    assert_int_equal(reply->tag, index);
    return *reply;
}

/* Somebody else writes, so that what this connection has read is of no use any more. */
static void outdate_cache(struct fixture *f)
{
    sqlite3 *db = NULL;

    assert_int_equal(sqlite3_open(f->dir.file, &db), SQLITE_OK);
    assert_int_equal(sqlite3_exec(db, "UPDATE locks SET owner = 'p'", NULL, NULL, NULL), SQLITE_OK);
    assert_int_equal(sqlite3_close(db), SQLITE_OK);
}

/* Opens with the first call of SQLite's failing, the second, and so on, on a file with this in it;
 * the last time none does. */
static void open_with_faults(struct fixture *f, const char *content, ddblock_status expected)
{
    ddblock_status status;
    int k = 1;

    do {
        ddblock_error error = {0};

        temp_dir_remove(&f->dir); /* with the log */
        temp_dir_make(&f->dir);
        temp_dir_write(&f->dir, content);
        faults.call = k++;
        status = open_store(f, &error);
        if (status != expected && status != DDBLOCK_UNAVAILABLE) {
            fail_msg("call %d: %s", k - 1, error.message);
        }
        assert_true((status == DDBLOCK_OK) == (f->store != NULL));
        backend_destroy(f->store, false);
        f->store = NULL;
    } while (faults.call == 0);
    assert_int_equal(status, expected);
    assert_true(k > 3);
}

TEST_WITH(a_file_that_cannot_be_read_is_not_opened, set_up, tear_down)
{
    open_with_faults(*state, "", DDBLOCK_OK);
    open_with_faults(*state, "A letter to somebody who keeps it in a file.", DDBLOCK_INVALID);
}

/* Reads are not in doubt. */
TEST_WITH(when_a_commit_fails_what_was_written_is_in_doubt, set_up, tear_down)
{
    struct fixture *f = *state;
    struct store_reply reply;

    assert_int_equal(open_store(f, NULL), DDBLOCK_OK);
    submit(f, 0);
    assert_int_equal(await(f, 0).outcome.kind, OUTCOME_APPLIED);
    faults.write = true;
    submit(f, 0); /* it is held */
    submit(f, 1);
    assert_int_equal(await(f, 0).outcome.kind, OUTCOME_FAILED);
    reply = await(f, 1);
    assert_int_equal(reply.outcome.kind, OUTCOME_IN_DOUBT);
    assert_int_equal(reply.outcome.status, DDBLOCK_UNAVAILABLE);
    assert_contains(reply.message, "the disk is full");
}

/* Linux protects files there by sysctl fs.protected_regular, from root too. */
TEST_WITH(somebody_elses_file_in_a_directory_like_tmp, set_up, tear_down)
{
    struct fixture *f = *state;
    struct store_reply reply;

    assert_int_equal(open_store(f, NULL), DDBLOCK_OK);
    submit(f, 0);
    assert_int_equal(await(f, 0).outcome.kind, OUTCOME_APPLIED);
    backend_destroy(f->store, false);
    faults.sticky = true;
    assert_int_equal(open_store(f, NULL), DDBLOCK_OK); /* it can be read */
    submit(f, 1);
    reply = await(f, 1);
    assert_int_equal(reply.outcome.kind, OUTCOME_FAILED);
    assert_int_equal(reply.outcome.status, DDBLOCK_DENIED);
    assert_contains(reply.message, "fs.protected_regular");
}

/* A read that fails spoils the transaction of both: then each is tried alone. */
TEST_WITH(a_write_does_not_fail_for_another, set_up, tear_down)
{
    struct fixture *f = *state;

    assert_int_equal(open_store(f, NULL), DDBLOCK_OK);
    submit(f, 0);
    assert_int_equal(await(f, 0).outcome.kind, OUTCOME_APPLIED);
    outdate_cache(f);
    faults.call = 1;
    submit(f, 0);
    submit(f, 1);
    assert_int_equal(await(f, 0).outcome.kind, OUTCOME_REFUSED);
    assert_int_equal(await(f, 1).outcome.kind, OUTCOME_APPLIED);
    assert_int_equal(faults.call, 0);

    outdate_cache(f);
    faults.call = 1;
    faults.lock_at_read = true; /* and meanwhile another process begins to write */
    submit(f, 0);
    submit(f, 1);
    for (size_t i = 0; i < 2; i++) {
        struct store_reply reply = await(f, i);

        assert_int_equal(reply.outcome.kind, OUTCOME_FAILED);
        assert_contains(reply.message, "it is busy");
    }
}

/* Another process repairs the index of the log just now. */
TEST_WITH(a_read_waits_for_a_repair, set_up, tear_down)
{
    static const char garbage[136] = "garbage"; /* as long as its header */
    struct fixture *f = *state;
    char index[160];
    int fd;

    assert_int_equal(open_store(f, NULL), DDBLOCK_OK);
    submit(f, 0);
    assert_int_equal(await(f, 0).outcome.kind, OUTCOME_APPLIED);
    (void)snprintf(index, sizeof(index), "%s-shm", f->dir.file);
    fd = open(index, O_RDWR | O_CLOEXEC);
    assert_int_equal(pwrite(fd, garbage, sizeof(garbage), 0), sizeof(garbage));
    assert_int_equal(close(fd), 0);
    faults.lock = true;
    f->asks[0].kind = REQUEST_READ;
    submit(f, 0);
    for (int i = 0; i < 3; i++) {
        backend_wait(f->store, clock_now());
        assert_null(backend_take_reply(f->store));
    }
    faults.lock = false;
    assert_int_equal(await(f, 0).outcome.record.token, 1);
}

static int replace_calls(void **state)
{
    (void)state;
    real_read = (read_function *)replace("pread64", (sqlite3_syscall_ptr)read_or_not);
    real_write = (write_function *)replace("pwrite64", (sqlite3_syscall_ptr)write_or_not);
    real_open = (open_function *)replace("open", (sqlite3_syscall_ptr)open_or_not);
    assert_true(real_read != NULL && real_write != NULL && real_open != NULL);
    assert_non_null(replace("fstat", (sqlite3_syscall_ptr)fstat_or_not));
    assert_non_null(replace("fcntl", (sqlite3_syscall_ptr)fcntl_or_not));
    return 0;
}

TEST_PROGRAM_WITH(replace_calls, NULL)
