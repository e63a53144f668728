/* file_wal_test.c - SQLite's log is never reset while a checkpoint is under way.
 *
 * Up to SQLite 3.51.2 locks are lost otherwise: store/file/wal.c. The test holds up a
 * checkpoint in the middle, with a system call that SQLite lets us replace (sqlite3_vfs,
 * xSetSystemCall). */
#include "support/testing.h"

#include <limits.h>
#include <pthread.h>
#include <semaphore.h>
#include <sqlite3.h>
#include <stdatomic.h>
#include <sys/mman.h>
#include <unistd.h>

#include "base/clock.h"
#include "store/file/wal.h"
#include "store/open.h"
#include "support/temp_dir.h"

typedef ssize_t write_function(int fd, const void *data, size_t size, off_t offset);

static write_function *real_write;

/* The thread whose checkpoint is held up, between its look at the log and its first copy. */
static struct {
    _Atomic bool wanted;
    sem_t reached;
    sem_t go_on;
} gate;

static int munmap_later(void *address, size_t size)
{
    if (atomic_exchange(&gate.wanted, false)) {
        (void)sem_post(&gate.reached);
        (void)sem_wait(&gate.go_on);
    }
    return munmap(address, size);
}

/* Another connection, which tries to reset the log while the file itself is written. */
static struct {
    sqlite3 *db;
    const char *path;
    int copies;
    int allowed;
} rival;

/* That takes the read locks 1 to 4: https://www.sqlite.org/walformat.html, section 2.3.1. */
static bool rival_can_begin_anew(void)
{
    enum { FIRST = 4, COUNT = 4 };
    sqlite3_file *file = NULL;

    (void)sqlite3_file_control(rival.db, "main", SQLITE_FCNTL_FILE_POINTER, &file);
    if (file->pMethods->xShmLock(file, FIRST, COUNT, SQLITE_SHM_LOCK | SQLITE_SHM_EXCLUSIVE) !=
        SQLITE_OK) {
        return false;
    }
    (void)file->pMethods->xShmLock(file, FIRST, COUNT, SQLITE_SHM_UNLOCK | SQLITE_SHM_EXCLUSIVE);
    return true;
}

static bool is_path(int fd, const char *path)
{
    char link[64];
    char target[PATH_MAX] = "";

    (void)snprintf(link, sizeof(link), "/proc/self/fd/%d", fd);
    return readlink(link, target, sizeof(target) - 1) > 0 && strcmp(target, path) == 0;
}

static ssize_t write_beside_rival(int fd, const void *data, size_t size, off_t offset)
{
    if (rival.db != NULL && is_path(fd, rival.path)) {
        rival.copies++;
        rival.allowed += rival_can_begin_anew();
    }
    return real_write(fd, data, size, offset);
}

static void replace(const char *name, sqlite3_syscall_ptr function)
{
    sqlite3_vfs *vfs = sqlite3_vfs_find(NULL);

    assert_int_equal(vfs->xSetSystemCall(vfs, name, function), SQLITE_OK);
}

struct fixture {
    struct temp_dir dir;
    struct backend *store;
};

static struct backend *open_store(const struct fixture *f)
{
    struct backend *store = NULL;
    ddblock_file_options options;

    ddblock_file_options_init(&options);
    options.path = f->dir.file;
    assert_int_equal(backend_file_open(&options, &store, NULL), DDBLOCK_OK);
    return store;
}

static int set_up(void **state)
{
    struct fixture *f = calloc(1, sizeof(*f));

    temp_dir_make(&f->dir);
    f->store = open_store(f);
    *state = f;
    return 0;
}

static int tear_down(void **state)
{
    struct fixture *f = *state;

    backend_destroy(f->store, false);
    temp_dir_remove(&f->dir);
    free(f);
    return 0;
}

static sqlite3 *open_plainly(const struct fixture *f)
{
    sqlite3 *db = NULL;

    assert_int_equal(sqlite3_open(f->dir.file, &db), SQLITE_OK);
    (void)sqlite3_db_config(db, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, (int *)NULL);
    assert_int_equal(sqlite3_exec(db, "SELECT * FROM locks", NULL, NULL, NULL), SQLITE_OK);
    return db;
}

static enum outcome_kind ask(struct backend *store, const char *name, struct request *request)
{
    struct lock_id id = {.partition = {DDBLOCK_KEY_STRING, bytes_from_string(name)}};
    const struct submission submission = {.id = &id, .owner = "o", .request = request};
    const struct store_reply *reply;

    request->give_up_at = instant_add(clock_now(), duration_from_ms(60000));
    backend_submit(store, &submission);
    while ((reply = backend_take_reply(store)) == NULL) {
        backend_wait(store, INSTANT_NEVER);
    }
    return reply->outcome.kind;
}

static enum outcome_kind acquire(struct backend *store, const char *name)
{
    struct request acquire = {.kind = REQUEST_ACQUIRE, .lease_ms = 600000};

    return ask(store, name, &acquire);
}

/* Acquires another lock and releases it: each of the two adds one frame to the log. */
static void write_two_frames(struct backend *store)
{
    struct request release = {.kind = REQUEST_RELEASE, .mine_count = 1};

    assert_int_equal(acquire(store, "other"), OUTCOME_APPLIED);
    assert_int_equal(ask(store, "other", &release), OUTCOME_APPLIED);
}

static int frames_in_log(sqlite3 *db)
{
    int frames = 0;

    /* A passive checkpoint returns the size of the log even if it has nothing to do. */
    (void)sqlite3_wal_checkpoint_v2(db, "main", SQLITE_CHECKPOINT_PASSIVE, &frames, NULL);
    return frames;
}

static void *checkpoint(void *db)
{
    (void)sqlite3_wal_checkpoint_v2(db, "main", SQLITE_CHECKPOINT_PASSIVE, NULL, NULL);
    return NULL;
}

enum { TURNS = 10 };

/* The whole fault, as another program's checkpoint causes it. */
TEST_WITH(a_held_lock_outlives_the_checkpoint_of_another_process, set_up, tear_down)
{
    struct fixture *f = *state;
    pthread_t thread;
    sqlite3 *slow;
    sqlite3 *quick;
    struct backend *later;
    int frames;

    assert_int_equal(sem_init(&gate.reached, 0, 0), 0);
    assert_int_equal(sem_init(&gate.go_on, 0, 0), 0);
    replace("munmap", (sqlite3_syscall_ptr)munmap_later);
    slow = open_plainly(f);
    quick = open_plainly(f);
    assert_int_equal(
        sqlite3_exec(slow, "PRAGMA mmap_size = 1000000; SELECT * FROM locks", NULL, NULL, NULL),
        SQLITE_OK);
    for (int i = 0; i < TURNS; i++) {
        write_two_frames(f->store);
    }
    frames = frames_in_log(quick); /* the first checkpoint, which is complete */

    atomic_store(&gate.wanted, true);
    assert_int_equal(pthread_create(&thread, NULL, checkpoint, slow), 0);
    (void)sem_wait(&gate.reached);
    assert_int_equal(acquire(f->store, "meanwhile"), OUTCOME_APPLIED);
    (void)sem_post(&gate.go_on);
    assert_int_equal(pthread_join(thread, NULL), 0);

    assert_int_equal(acquire(f->store, "held"), OUTCOME_APPLIED);
    for (int i = 0; i < frames; i++) {
        write_two_frames(f->store);
        later = open_store(f); /* with nothing in its cache */
        assert_int_equal(acquire(later, "held"), OUTCOME_REFUSED);
        backend_destroy(later, false);
    }
    replace("munmap", NULL);
    (void)sqlite3_close(slow);
    (void)sqlite3_close(quick);
}

TEST_WITH(the_log_is_not_reset_during_our_checkpoint, set_up, tear_down)
{
    struct fixture *f = *state;
    sqlite3_vfs *vfs = sqlite3_vfs_find(NULL);
    const char *call = vfs->xGetSystemCall(vfs, "pwrite64") != NULL ? "pwrite64" : "pwrite";

    real_write = (write_function *)vfs->xGetSystemCall(vfs, call);
    rival.path = f->dir.file;
    rival.db = open_plainly(f);
    replace(call, (sqlite3_syscall_ptr)write_beside_rival);
    while (rival.copies == 0) {
        write_two_frames(f->store);
    }
    replace(call, NULL);
    (void)sqlite3_close(rival.db);
    assert_int_equal(rival.allowed, 0);
}

/* As the runs of the tool do, each of which reads the log that it finds. */
TEST_WITH(processes_that_open_the_file_one_after_the_other_find_a_short_log, set_up, tear_down)
{
    struct fixture *f = *state;
    sqlite3 *db;

    backend_destroy(f->store, false);
    for (int i = 0; i < WAL_FRAMES_FOUND_MAX; i++) {
        struct backend *store = open_store(f);

        write_two_frames(store);
        backend_destroy(store, false);
    }
    db = open_plainly(f);
    assert_in_range(frames_in_log(db), 1, WAL_FRAMES_FOUND_MAX + 2);
    (void)sqlite3_close(db);
    f->store = open_store(f);
}

/* As "ddblock acquire --fail-closed" and "ddblock release" do. */
TEST_WITH(processes_that_write_once_each_keep_the_log_short, set_up, tear_down)
{
    struct fixture *f = *state;
    sqlite3 *db;

    for (int i = 0; i < 2 * WAL_FRAMES_FOUND_MAX; i++) {
        struct request ask_once = {
            .kind = i % 2 ? REQUEST_RELEASE : REQUEST_ACQUIRE, .lease_ms = 600000, .mine_count = 1};

        assert_int_equal(ask(f->store, "a", &ask_once), OUTCOME_APPLIED);
        backend_destroy(f->store, false);
        f->store = open_store(f);
    }
    db = open_plainly(f);
    assert_in_range(frames_in_log(db), 1, WAL_FRAMES_FOUND_MAX);
    (void)sqlite3_close(db);
}
