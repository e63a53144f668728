/* file_open_test.c - which files are taken for files of locks, and which are left alone. */
#include "support/capability.h"
#include "support/testing.h"

#include <grp.h>
#include <sched.h>
#include <sqlite3.h>
#include <sys/mount.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "store/open.h"
#include "support/child.h"
#include "support/temp_dir.h"

static ddblock_status open_path(const char *path, ddblock_error *error)
{
    ddblock_file_options options;
    struct backend *store = NULL;
    ddblock_status status;

    ddblock_file_options_init(&options);
    options.path = path;
    status = backend_file_open(&options, &store, error);
    assert_int_equal(status == DDBLOCK_OK, store != NULL);
    backend_destroy(store, false);
    return status;
}

static void expect_opens(const char *path)
{
    ddblock_error error = {0};

    if (open_path(path, &error) != DDBLOCK_OK) {
        fail_msg("%s", error.message);
    }
}

/* The status, and a sentence with this in it. */
static void expect_refused(const char *path, ddblock_status expected, const char *part)
{
    ddblock_error error = {0};

    assert_int_equal(open_path(path, &error), expected);
    assert_int_equal(error.status, expected);
    assert_contains(error.message, part);
}

static void run_sql(const char *path, const char *sql)
{
    sqlite3 *db = NULL;

    assert_int_equal(sqlite3_open(path, &db), SQLITE_OK);
    if (sqlite3_exec(db, sql, NULL, NULL, NULL) != SQLITE_OK) {
        fail_msg("%s: %s", sql, sqlite3_errmsg(db));
    }
    assert_int_equal(sqlite3_close(db), SQLITE_OK);
}

/* The file is refused, and it and its directory are as before. */
static void expect_untouched(const struct temp_dir *dir, const char *part)
{
    static char before[65536];
    static char after[65536];
    char beside[160];
    FILE *file = fopen(dir->file, "r");
    size_t before_size = fread(before, 1, sizeof(before), file);
    size_t after_size;

    assert_int_equal(fclose(file), 0);
    expect_refused(dir->file, DDBLOCK_INVALID, part);
    file = fopen(dir->file, "r");
    after_size = fread(after, 1, sizeof(after), file);
    assert_int_equal(fclose(file), 0);
    assert_int_equal(before_size, after_size);
    assert_memory_equal(before, after, before_size);
    snprintf(beside, sizeof(beside), "%s-wal", dir->file);
    assert_int_not_equal(access(beside, F_OK), 0);
    snprintf(beside, sizeof(beside), "%s-shm", dir->file);
    assert_int_not_equal(access(beside, F_OK), 0);
}

TEST_WITH(a_file_is_made_for_its_owner_alone, temp_dir_set_up, temp_dir_tear_down)
{
    struct temp_dir *dir = *state;
    mode_t mask = umask(0);
    struct stat status;

    expect_opens(dir->file);
    assert_int_equal(stat(dir->file, &status), 0);
    assert_int_equal(status.st_mode & 07777, 0600);
    (void)umask(mask);
    expect_opens(dir->file);
}

TEST_WITH(an_empty_file_is_taken, temp_dir_set_up, temp_dir_tear_down)
{
    struct temp_dir *dir = *state;

    temp_dir_write(dir, "");
    expect_opens(dir->file);
    expect_opens(dir->file);
}

TEST_WITH(a_symbolic_link_to_a_file_is_followed, temp_dir_set_up, temp_dir_tear_down)
{
    struct temp_dir *dir = *state;
    char link[160];

    snprintf(link, sizeof(link), "%s-link", dir->file);
    assert_int_equal(symlink(dir->file, link), 0);
    expect_refused(link, DDBLOCK_INVALID, "is a symbolic link to nothing");
    assert_int_not_equal(access(dir->file, F_OK), 0);
    expect_opens(dir->file);
    expect_opens(link);
}

TEST_WITH(names_that_mean_something_to_sqlite_are_files, temp_dir_set_up, temp_dir_tear_down)
{
    static const char *const names[] = {":memory:", "file:locks?mode=memory", "-"};
    struct temp_dir *dir = *state;
    char home[4096];

    assert_non_null(getcwd(home, sizeof(home)));
    assert_int_equal(chdir(dir->path), 0);
    for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
        expect_opens(names[i]);
        assert_int_equal(access(names[i], F_OK), 0);
    }
    assert_int_equal(chdir(home), 0);
}

TEST_WITH(what_is_no_file_is_refused, temp_dir_set_up, temp_dir_tear_down)
{
    struct temp_dir *dir = *state;
    char missing[160];

    snprintf(missing, sizeof(missing), "%s/none/locks", dir->path);
    expect_refused(NULL, DDBLOCK_INVALID, "empty");
    expect_refused("", DDBLOCK_INVALID, "empty");
    expect_refused(dir->path, DDBLOCK_INVALID, "is a directory");
    expect_refused("/dev/null", DDBLOCK_INVALID, "is a device");
    expect_refused(missing, DDBLOCK_UNAVAILABLE, "directory does not exist");
    assert_int_equal(mkfifo(dir->file, 0600), 0);
    expect_refused(dir->file, DDBLOCK_INVALID, "is a named pipe");
    snprintf(missing, sizeof(missing), "%s/locks", dir->file);
    expect_refused(missing, DDBLOCK_UNAVAILABLE, "Not a directory");
}

TEST_WITH(a_socket_is_refused, temp_dir_set_up, temp_dir_tear_down)
{
    struct temp_dir *dir = *state;
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    int fd = socket(AF_UNIX, SOCK_STREAM, 0);

    snprintf(address.sun_path, sizeof(address.sun_path), "%.100s", dir->file);
    assert_int_equal(bind(fd, (const struct sockaddr *)&address, sizeof(address)), 0);
    expect_refused(dir->file, DDBLOCK_INVALID, "is a socket");
    assert_int_equal(close(fd), 0);
}

/* Where the log should be. */
TEST_WITH(what_stands_in_the_way_is_told, temp_dir_set_up, temp_dir_tear_down)
{
    struct temp_dir *dir = *state;
    char log[160];

    snprintf(log, sizeof(log), "%s-wal", dir->file);
    assert_int_equal(mkdir(log, 0700), 0);
    expect_refused(dir->file, DDBLOCK_UNAVAILABLE, dir->file);
}

/* As on file systems that are not this machine's alone. */
TEST_WITH(without_shared_memory_there_is_no_store, temp_dir_set_up, temp_dir_tear_down)
{
    struct temp_dir *dir = *state;
    sqlite3_vfs *usual = sqlite3_vfs_find(NULL);

    assert_int_equal(sqlite3_vfs_register(sqlite3_vfs_find("unix-dotfile"), 1), SQLITE_OK);
    expect_refused(dir->file, DDBLOCK_UNAVAILABLE, "unable to open database file");
    assert_int_equal(sqlite3_vfs_register(usual, 1), SQLITE_OK);
    expect_opens(dir->file);
}

TEST_WITH(a_file_that_stays_busy_is_given_up, temp_dir_set_up, temp_dir_tear_down)
{
    struct temp_dir *dir = *state;
    sqlite3 *db = NULL;

    temp_dir_write(dir, "");
    assert_int_equal(sqlite3_open(dir->file, &db), SQLITE_OK);
    assert_int_equal(sqlite3_exec(db, "BEGIN EXCLUSIVE", NULL, NULL, NULL), SQLITE_OK);
    expect_refused(dir->file, DDBLOCK_UNAVAILABLE, "it is busy");
    assert_int_equal(sqlite3_close(db), SQLITE_OK);
    expect_opens(dir->file);
}

TEST_WITH(other_content_is_left_untouched, temp_dir_set_up, temp_dir_tear_down)
{
    struct temp_dir *dir = *state;

    temp_dir_write(dir, "x");
    expect_untouched(dir, "is not a lock file");
    temp_dir_write(dir, "A letter, longer than the header of a database, to somebody who keeps "
                        "it in a file, and would be sorry to find locks there instead of it.\n");
    expect_untouched(dir, "is not a lock file");
    temp_dir_write(dir, "SQLite format 3"); /* cut short */
    expect_untouched(dir, "is not a lock file");
}

TEST_WITH(another_database_is_left_untouched, temp_dir_set_up, temp_dir_tear_down)
{
    struct temp_dir *dir = *state;

    run_sql(dir->file, "CREATE TABLE locks (a, b); PRAGMA user_version = 1");
    expect_untouched(dir, "is not a lock file");
    run_sql(dir->file, "PRAGMA journal_mode = WAL; INSERT INTO locks VALUES (1, 2)");
    expect_untouched(dir, "is not a lock file");
    temp_dir_write(dir, "");
    run_sql(dir->file, "PRAGMA encoding = 'UTF-16'; PRAGMA application_id = 0x6464626B;"
                       "PRAGMA user_version = 1; CREATE TABLE locks (a)");
    expect_untouched(dir, "is not a lock file");
}

TEST_WITH(another_version_is_left_untouched, temp_dir_set_up, temp_dir_tear_down)
{
    struct temp_dir *dir = *state;

    expect_opens(dir->file);
    run_sql(dir->file, "PRAGMA journal_mode = DELETE; PRAGMA user_version = 2");
    expect_untouched(dir, "another version");
}

TEST_WITH(a_schema_that_is_not_ours_is_refused, temp_dir_set_up, temp_dir_tear_down)
{
    static const char *const changes[] = {
        "DROP TABLE locks",
        ("DROP TABLE locks; CREATE TABLE locks (partition_type, partition_key, sort_type, sort_key,"
         " guid, fencing_token, lease_duration_ms, lock_acquired_time_unix_ms, owner)"),
        "CREATE TABLE more (a)",
        "CREATE TRIGGER t AFTER INSERT ON locks BEGIN DELETE FROM locks; END",
        "ALTER TABLE locks ADD COLUMN more TEXT",
    };
    struct temp_dir *dir = *state;

    for (size_t i = 0; i < ARRAY_SIZE(changes); i++) {
        expect_opens(dir->file);
        run_sql(dir->file, changes[i]);
        expect_refused(dir->file, DDBLOCK_INVALID, "not a lock file");
        run_sql(dir->file, "PRAGMA journal_mode = DELETE");
        assert_int_equal(unlink(dir->file), 0);
    }
    expect_opens(dir->file);
    run_sql(dir->file, "ANALYZE"); /* a person's good right */
    expect_opens(dir->file);
}

/* Runs in a child that is no longer root. */
static int open_as_nobody(const char *path)
{
    ddblock_error error = {0};

    if (has_capability(CAP_SETUID) &&
        (setgroups(0, NULL) != 0 || setgid(65534) != 0 || setuid(65534) != 0)) {
        return 100;
    }
    if (open_path(path, &error) != DDBLOCK_OK && strstr(error.message, path) == NULL) {
        return 101;
    }
    return (int)error.status;
}

static void expect_nobody_gets(const char *path, ddblock_status expected)
{
    pid_t child = fork();

    assert_true(child >= 0);
    if (child == 0) {
        _exit(open_as_nobody(path));
    }
    assert_int_equal(child_status(child), expected);
}

TEST_WITH(what_may_not_be_written_is_denied, temp_dir_set_up, temp_dir_tear_down)
{
    struct temp_dir *dir = *state;
    char other[160];

    expect_opens(dir->file);
    assert_int_equal(chmod(dir->file, 0444), 0);
    assert_int_equal(chmod(dir->path, 0555), 0);
    expect_nobody_gets(dir->file, DDBLOCK_DENIED);
    snprintf(other, sizeof(other), "%s-other", dir->file);
    expect_nobody_gets(other, DDBLOCK_DENIED);
    assert_int_equal(chmod(dir->file, 0), 0);
    expect_nobody_gets(dir->file, DDBLOCK_DENIED);
    assert_int_equal(chmod(dir->path, 0700), 0);
}

/* A file beside it that is somebody else's: root ran something on the file of a user, for example.
 */
TEST_WITH(a_side_file_of_somebody_else_is_named, temp_dir_set_up, temp_dir_tear_down)
{
    static const char *const suffixes[] = {"-wal", "-shm", "-life"};
    struct temp_dir *dir = *state;
    char beside[160];

    if (!has_capability(CAP_SETUID)) {
        skip_because("needs root: it needs the capability CAP_SETUID");
    }
    expect_opens(dir->file);
    (void)snprintf(beside, sizeof(beside), "%s-life", dir->file);
    assert_int_equal(mknod(beside, S_IFREG | 0666, 0), 0);
    assert_int_equal(chmod(beside, 0666), 0);
    assert_int_equal(chmod(dir->path, 0777), 0);
    assert_int_equal(chmod(dir->file, 0666), 0);
    for (size_t i = 0; i < 3; i++) {
        (void)snprintf(beside, sizeof(beside), "%s%s", dir->file, suffixes[i]);
        assert_int_equal(chmod(beside, 0600), 0);
        expect_nobody_gets(dir->file, DDBLOCK_DENIED);
        assert_int_equal(chmod(beside, 0666), 0);
    }
    expect_nobody_gets(dir->file, DDBLOCK_OK);
}

TEST_WITH(a_file_with_two_names_is_refused, temp_dir_set_up, temp_dir_tear_down)
{
    struct temp_dir *dir = *state;
    char second[160];

    expect_opens(dir->file);
    (void)snprintf(second, sizeof(second), "%s-too", dir->file);
    assert_int_equal(link(dir->file, second), 0);
    expect_refused(dir->file, DDBLOCK_INVALID, "a hard link");
    expect_refused(second, DDBLOCK_INVALID, "a hard link");
    assert_int_equal(unlink(second), 0);
    expect_opens(dir->file);
}

/* As "docker run -v FILE:FILE" does it. */
static int open_mounted_by_itself(const struct temp_dir *dir)
{
    char second[160];
    ddblock_error error = {0};

    (void)snprintf(second, sizeof(second), "%s-too", dir->file);
    if (unshare(CLONE_NEWNS) != 0 || mount("none", "/", NULL, MS_REC | MS_PRIVATE, NULL) != 0 ||
        mknod(second, S_IFREG | 0600, 0) != 0 ||
        mount(dir->file, second, NULL, MS_BIND, NULL) != 0) {
        return 100;
    }
    if (open_path(second, &error) != DDBLOCK_INVALID ||
        strstr(error.message, "mount its directory") == NULL) {
        return 1;
    }
    return open_path(dir->file, &error) == DDBLOCK_OK ? 0 : 2;
}

TEST_WITH(a_file_that_is_mounted_by_itself_is_refused, temp_dir_set_up, temp_dir_tear_down)
{
    struct temp_dir *dir = *state;
    int status = 0;
    pid_t child;

    expect_opens(dir->file);
    child = fork();
    assert_true(child >= 0);
    if (child == 0) {
        _exit(open_mounted_by_itself(dir));
    }
    status = child_status(child);
    if (status == 100) {
        skip_because("needs root: it is not allowed to mount");
    }
    assert_int_equal(status, 0);
}
