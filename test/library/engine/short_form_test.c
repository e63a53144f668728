/* short_form_test.c - one call to open and one to lock: their arguments, and a lock file. */
#include "support/testing.h"

#include <ddblock/ddblock.h>
#include <dirent.h>
#include <unistd.h>

#include "support/temp_dir.h"

static void expect_invalid(ddblock_status status, const ddblock_error *error, const char *message)
{
    assert_int_equal(status, DDBLOCK_INVALID);
    assert_int_equal(error->status, DDBLOCK_INVALID);
    assert_contains(error->message, message);
    assert_ptr_equal(strstr(error->message, message), error->message);
}

static int count_descriptors(void)
{
    DIR *directory = opendir("/proc/self/fd");
    int count = 0;

    assert_non_null(directory);
    while (readdir(directory) != NULL) {
        count++;
    }
    assert_int_equal(closedir(directory), 0);
    return count;
}

TEST_WITH(a_lock_in_a_file_has_the_lease_and_excludes_others, temp_dir_set_up, temp_dir_tear_down)
{
    const struct temp_dir *dir = *state;
    ddblock_client *client = NULL;

    assert_int_equal(ddblock_client_open_file(dir->file, 600000, &client, NULL), DDBLOCK_OK);
    for (uint64_t token = 1; token <= 2; token++) {
        ddblock_lock *lock = NULL;
        ddblock_lock *second = NULL;

        assert_int_equal(ddblock_acquire_named(client, "a", DDBLOCK_FOREVER, &lock, NULL),
                         DDBLOCK_OK);
        assert_int_equal(ddblock_lock_fencing_token(lock), token);
        assert_in_range(ddblock_lock_remaining_ms(lock), 400000, 600000);
        assert_int_equal(ddblock_acquire_named(client, "a", 0, &second, NULL),
                         DDBLOCK_NOT_ACQUIRED);
        assert_null(second);
        assert_int_equal(ddblock_release(lock, NULL), DDBLOCK_OK);
    }
    ddblock_client_close(client);
}

TEST_WITH(closing_the_client_closes_its_file, temp_dir_set_up, temp_dir_tear_down)
{
    const struct temp_dir *dir = *state;
    ddblock_client *client = NULL;
    int before = count_descriptors();

    assert_int_equal(ddblock_client_open_file(dir->file, 10000, &client, NULL), DDBLOCK_OK);
    assert_true(count_descriptors() > before);
    ddblock_client_close(client);
    assert_int_equal(count_descriptors(), before);
}

TEST_WITH(opening_names_the_wrong_parameter_and_creates_nothing, temp_dir_set_up,
          temp_dir_tear_down)
{
    const struct temp_dir *dir = *state;
    ddblock_client *client = NULL;
    ddblock_error error = {0};

    expect_invalid(ddblock_client_open_file(NULL, 10000, &client, &error), &error, "path is NULL");
    expect_invalid(ddblock_client_open_file(dir->file, 10000, NULL, &error), &error,
                   "ret_client is NULL");
    expect_invalid(ddblock_client_open_file(dir->file, 1, &client, &error), &error,
                   "lease_ms is 1, but must be between 2 and 2147483647");
    expect_invalid(ddblock_client_open_dynamodb("locks", DDBLOCK_FOREVER, &client, &error), &error,
                   "lease_ms is 9223372036854775807, but");
    expect_invalid(ddblock_client_open_dynamodb(NULL, 10000, &client, &error), &error,
                   "table is NULL");
    expect_invalid(ddblock_client_open_dynamodb("", 10000, &client, &error), &error,
                   "table is missing");
    expect_invalid(ddblock_client_open_dynamodb("my locks", 10000, &client, &error), &error,
                   "table must be 1 to 255 of");
    assert_int_equal(ddblock_client_open_dynamodb("", 10000, &client, NULL), DDBLOCK_INVALID);
    assert_null(client);
    assert_int_equal(access(dir->file, F_OK), -1);
}

TEST_WITH(acquiring_names_the_wrong_parameter, temp_dir_set_up, temp_dir_tear_down)
{
    const struct temp_dir *dir = *state;
    char name[2050] = "";
    ddblock_client *client = NULL;
    ddblock_lock *lock = NULL;
    ddblock_error error = {0};

    memset(name, 'x', sizeof(name) - 1);
    assert_int_equal(ddblock_client_open_file(dir->file, 10000, &client, NULL), DDBLOCK_OK);
    expect_invalid(ddblock_acquire_named(NULL, "a", 0, &lock, &error), &error, "client is NULL");
    expect_invalid(ddblock_acquire_named(client, NULL, 0, &lock, &error), &error, "name is NULL");
    expect_invalid(ddblock_acquire_named(client, "a", 0, NULL, &error), &error, "ret_lock is NULL");
    expect_invalid(ddblock_acquire_named(client, "", 0, &lock, &error), &error, "name has 0 bytes");
    expect_invalid(ddblock_acquire_named(client, name, 0, &lock, &error), &error,
                   "name has 2049 bytes");
    expect_invalid(ddblock_acquire_named(client, "\xFF", 0, &lock, &error), &error,
                   "name is not valid UTF-8");
    expect_invalid(ddblock_acquire_named(client, "a", -1, &lock, &error), &error, "wait_ms is -1");
    assert_contains(error.message, "DDBLOCK_FOREVER");
    assert_null(lock);

    assert_int_equal(ddblock_acquire_named(client, name + 1, 0, &lock, &error), DDBLOCK_OK);
    assert_int_equal(ddblock_release(lock, NULL), DDBLOCK_OK);
    ddblock_client_close(client);
}
