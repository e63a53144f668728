/* file_system_test.c - lock files on file systems whose locks are not reliable. */
#include "support/testing.h"

#include <ddblock/ddblock.h>

#include "base/array.h"
#include "library/store/fake_statfs.h"
#include "support/temp_dir.h"

static const struct {
    uint32_t type;
    const char *name;
} REFUSED[] = {
    {0x6969, "NFS"},
    {0xFF534D42, "CIFS"},
    {0xFE534D42, "SMB"},
    {0x517B, "SMB"},
    {0x00C36400, "Ceph"},
    {0x5346414F, "AFS"},
    {0x6B414653, "AFS"},
    {0x0BD00BD0, "Lustre"},
    {0x47504653, "GPFS"},
    {0x01161970, "GFS2"},
    {0x7461636F, "OCFS2"},
    {0x19830326, "BeeGFS"},
    {0x6A656A63, "Docker Desktop"},
};

static int warnings;

static void count_warning(void *user, ddblock_log_level level, const char *message)
{
    (void)user, (void)message;
    warnings += level == DDBLOCK_LOG_WARNING;
}

/* Opens the file as if it were on a file system of this type. */
static ddblock_status open_on(uint32_t type, const struct temp_dir *dir, ddblock_store **ret_store)
{
    ddblock_file_options options;

    ddblock_file_options_init(&options);
    options.path = dir->file;
    options.log = count_warning;
    file_system = type;
    warnings = 0;
    return ddblock_store_open_file(&options, ret_store, NULL);
}

static ddblock_status acquire(ddblock_store *store, const char *name, ddblock_kind kind,
                              ddblock_lock **ret_lock, ddblock_error *error)
{
    ddblock_client_options options;
    ddblock_client *client = NULL;
    ddblock_status status;

    ddblock_client_options_init(&options);
    options.kind = kind;
    assert_int_equal(ddblock_client_open(store, &options, &client, NULL), DDBLOCK_OK);
    status = ddblock_acquire_named(client, name, 0, ret_lock, error);
    ddblock_client_close(client);
    return status;
}

TEST_WITH(no_file_is_created_on_a_shared_file_system, temp_dir_set_up, temp_dir_tear_down)
{
    const struct temp_dir *dir = *state;
    ddblock_store *store = NULL;

    for (size_t i = 0; i < ARRAY_SIZE(REFUSED); i++) {
        assert_int_equal(open_on(REFUSED[i].type, dir, &store), DDBLOCK_INVALID);
        assert_int_not_equal(access(dir->file, F_OK), 0);
    }
}

TEST_WITH(no_lock_is_acquired_on_a_shared_file_system, temp_dir_set_up, temp_dir_tear_down)
{
    ddblock_store *store = NULL;
    ddblock_lock *lock = NULL;
    ddblock_error error = {0};

    assert_int_equal(open_on(0, *state, &store), DDBLOCK_OK);
    ddblock_store_close(store);
    for (size_t i = 0; i < ARRAY_SIZE(REFUSED); i++) {
        assert_int_equal(open_on(REFUSED[i].type, *state, &store), DDBLOCK_OK);
        for (ddblock_kind kind = DDBLOCK_FAIL_OPEN; kind <= DDBLOCK_FAIL_CLOSED; kind++) {
            assert_int_equal(acquire(store, "a", kind, &lock, &error), DDBLOCK_WRONG_SCHEMA);
            assert_contains(error.message, REFUSED[i].name);
        }
        ddblock_store_close(store);
        assert_int_equal(warnings, 0);
    }
}

TEST_WITH(fuse_and_9p_only_get_a_warning, temp_dir_set_up, temp_dir_tear_down)
{
    static const uint32_t types[] = {0x65735546, 0x01021997};
    ddblock_store *store = NULL;
    ddblock_lock *lock = NULL;

    for (size_t i = 0; i < ARRAY_SIZE(types); i++) {
        assert_int_equal(open_on(types[i], *state, &store), DDBLOCK_OK);
        assert_int_equal(acquire(store, "a", DDBLOCK_FAIL_OPEN, &lock, NULL), DDBLOCK_OK);
        assert_int_equal(ddblock_release(lock, NULL), DDBLOCK_OK);
        ddblock_store_close(store);
        assert_int_equal(warnings, 1);
    }
}
