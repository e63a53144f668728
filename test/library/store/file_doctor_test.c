/* file_doctor_test.c - the findings about a lock file, its directory and its permissions. */
#include "support/capability.h"
#include "support/testing.h"

#include <errno.h>
#include <sqlite3.h>
#include <sys/stat.h>
#include <unistd.h>

#include "library/store/fake_statfs.h"
#include "store/file/error.h"
#include "support/temp_dir.h"

static char told[2000]; /* "good place: …\n" for each finding */

static void write_down(void *user, const ddblock_finding *finding)
{
    static const char *const marks[] = {
        [DDBLOCK_MARK_GOOD] = "good", [DDBLOCK_MARK_NOTE] = "note", [DDBLOCK_MARK_BAD] = "bad"};
    size_t used = strlen(told);

    (void)user;
    (void)snprintf(told + used, sizeof(told) - used, "%s %s: %s\n", marks[finding->mark],
                   finding->topic, finding->message);
}

static void expect(const char *path, ddblock_status status, const char *const words[])
{
    ddblock_file_options options;
    ddblock_error error = {0};

    ddblock_file_options_init(&options);
    options.path = path;
    told[0] = '\0';
    if (ddblock_file_examine(&options, write_down, NULL, &error) != status) {
        fail_msg("%s", told);
    }
    for (size_t i = 0; words[i] != NULL; i++) {
        assert_contains(told, words[i]);
    }
    /* The function for findings is optional. */
    assert_int_equal(ddblock_file_examine(&options, NULL, NULL, NULL), status);
}

#define WORDS(...)                                                                                 \
    (const char *const[])                                                                          \
    {                                                                                              \
        __VA_ARGS__, NULL                                                                          \
    }

static int set_up(void **state)
{
    file_system = 0;
    return temp_dir_set_up(state);
}

TEST_WITH(a_file_before_its_first_lock, set_up, temp_dir_tear_down)
{
    struct temp_dir *dir = *state;

    expect(dir->file, DDBLOCK_OK, WORDS("good place: ", "note file: ", "does not exist yet"));
    temp_dir_write(dir, "");
    expect(dir->file, DDBLOCK_OK, WORDS("good place: ", "is still empty"));
    assert_int_equal(chmod(dir->file, 0666), 0);
    expect(dir->file, DDBLOCK_OK, WORDS("is still empty", "note rights: everybody can write"));
}

TEST_WITH(unusable_paths_are_reported, set_up, temp_dir_tear_down)
{
    struct temp_dir *dir = *state;
    char path[500];

    (void)snprintf(path, sizeof(path), "%s/none/locks", dir->path);
    expect(path, DDBLOCK_UNAVAILABLE, WORDS("bad place: ", "No such file or directory; create it"));
    temp_dir_write(dir, "no locks");
    (void)snprintf(path, sizeof(path), "%s/none/locks", dir->file);
    expect(path, DDBLOCK_UNAVAILABLE, WORDS("bad place: ", "Not a directory\n"));
    (void)snprintf(path, sizeof(path), "%s/%0300d", dir->path, 7);
    expect(path, DDBLOCK_INVALID, WORDS("good place: ", "bad file: ", "File name too long"));
    expect(dir->path, DDBLOCK_INVALID, WORDS("bad file: ", "is a directory"));
}

/* The first thing that is bad is the one that is returned. */
TEST_WITH(another_machines_file_system, set_up, temp_dir_tear_down)
{
    struct temp_dir *dir = *state;
    ddblock_file_options options;
    ddblock_error error = {0};

    temp_dir_write(dir, "no locks");
    file_system = 0x6969;
    expect(dir->file, DDBLOCK_INVALID, WORDS("bad place: ", "is on NFS", "bad file: "));
    ddblock_file_options_init(&options);
    options.path = dir->file;
    assert_int_equal(ddblock_file_examine(&options, NULL, NULL, &error), DDBLOCK_INVALID);
    assert_contains(error.message, "is on NFS");
}

TEST_WITH(a_link_to_nothing, set_up, temp_dir_tear_down)
{
    struct temp_dir *dir = *state;

    assert_int_equal(symlink("nothing", dir->file), 0);
    expect(dir->file, DDBLOCK_INVALID, WORDS("bad file: ", "a symbolic link to nothing"));
}

TEST_WITH(a_file_with_two_names, set_up, temp_dir_tear_down)
{
    struct temp_dir *dir = *state;
    char second[160];

    temp_dir_write(dir, "");
    (void)snprintf(second, sizeof(second), "%s-too", dir->file);
    assert_int_equal(link(dir->file, second), 0);
    expect(dir->file, DDBLOCK_INVALID, WORDS("good place: ", "bad file: ", "a hard link"));
}

/* Root may write anywhere, and access(2) checks the real user id, so change that too. */
TEST_WITH(a_directory_that_is_not_ours, set_up, temp_dir_tear_down)
{
    struct temp_dir *dir = *state;
    bool writes_anywhere = has_capability(CAP_DAC_OVERRIDE);

    assert_int_equal(chmod(dir->path, 0555), 0);
    assert_true(!writes_anywhere || setresuid(65534, 65534, 0) == 0);
    expect(dir->file, DDBLOCK_DENIED, WORDS("bad place: its directory is not writable"));
    assert_true(!writes_anywhere || setresuid(0, 0, 0) == 0);
    assert_int_equal(chmod(dir->path, 0700), 0);
}

TEST(missing_options_are_refused)
{
    ddblock_file_options options;
    ddblock_error error = {0};

    ddblock_file_options_init(&options);
    assert_int_equal(ddblock_file_examine(NULL, NULL, NULL, &error), DDBLOCK_INVALID);
    assert_int_equal(ddblock_file_examine(&options, NULL, NULL, &error), DDBLOCK_INVALID);
    assert_string_equal(error.message, "path is missing: name the lock file");
    options.path = "";
    assert_int_equal(ddblock_file_examine(&options, NULL, NULL, &error), DDBLOCK_INVALID);
    options.size = 0;
    assert_int_equal(ddblock_file_examine(&options, NULL, NULL, &error), DDBLOCK_INVALID);
    assert_contains(error.message, "ddblock_file_options_init");
}

TEST(sqlite_codes_map_to_statuses)
{
    static const struct {
        int rc;
        ddblock_status status;
        bool busy;
    } rows[] = {
        {SQLITE_BUSY, DDBLOCK_UNAVAILABLE, true},
        {SQLITE_BUSY_RECOVERY, DDBLOCK_UNAVAILABLE, true},
        {SQLITE_PROTOCOL, DDBLOCK_UNAVAILABLE, true},
        {SQLITE_IOERR_FSYNC, DDBLOCK_UNAVAILABLE, false},
        {SQLITE_FULL, DDBLOCK_UNAVAILABLE, false},
        {SQLITE_READONLY_DIRECTORY, DDBLOCK_DENIED, false},
        {SQLITE_READONLY_DBMOVED, DDBLOCK_NO_TABLE, false},
        {SQLITE_CORRUPT_INDEX, DDBLOCK_WRONG_SCHEMA, false},
        {SQLITE_NOMEM, DDBLOCK_NO_MEMORY, false},
        {SQLITE_MISUSE, DDBLOCK_INTERNAL, false},
    };

    for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
        assert_int_equal(file_error_status(rows[i].rc), rows[i].status);
        assert_int_equal(file_error_is_busy(rows[i].rc), rows[i].busy);
    }
    assert_int_equal(file_errno_status(EROFS), DDBLOCK_DENIED);
    assert_int_equal(file_errno_status(ENOMEM), DDBLOCK_NO_MEMORY);
    assert_int_equal(file_errno_status(EIO), DDBLOCK_UNAVAILABLE);
}

TEST_WITH(shared_file_systems_are_named_with_what_to_use_instead, set_up, temp_dir_tear_down)
{
    static const struct {
        uint32_t type;
        const char *name;
    } kinds[] = {{0x6A656A63, "Docker Desktop"},
                 {0x01021997, "gVisor"},
                 {0x0BD00BD0, "Lustre"},
                 {0x47504653, "GPFS"},
                 {0x01161970, "GFS2"},
                 {0x7461636F, "OCFS2"},
                 {0x6B414653, "AFS"}};
    struct temp_dir *dir = *state;

    for (size_t i = 0; i < ARRAY_SIZE(kinds); i++) {
        file_system = kinds[i].type;
        expect(dir->file, DDBLOCK_INVALID, WORDS("bad place: ", kinds[i].name, "or a table"));
    }
}
