/* temp_dir.c - a separate directory for a test. */
#include "support/temp_dir.h"

#include <ftw.h>
#include <sys/stat.h>
#include <unistd.h>

#include "support/testing.h"

void temp_dir_make(struct temp_dir *dir)
{
    const char *parent = getenv("DDBLOCK_TEST_TMPDIR"); /* scripts/lib/run_tests.sh chooses it */

    snprintf(dir->path, sizeof(dir->path), "%s/ddblock-test-XXXXXX",
             parent != NULL ? parent : "/tmp");
    assert_non_null(mkdtemp(dir->path));
    snprintf(dir->file, sizeof(dir->file), "%s/locks", dir->path);
}

static int remove_one(const char *path, const struct stat *status, int kind, struct FTW *place)
{
    (void)status;
    (void)kind;
    (void)place;
    return remove(path);
}

void temp_dir_remove(struct temp_dir *dir)
{
    assert_int_equal(nftw(dir->path, remove_one, 8, FTW_DEPTH | FTW_PHYS), 0);
}

int temp_dir_set_up(void **state)
{
    struct temp_dir *dir = calloc(1, sizeof(*dir));

    assert_non_null(dir);
    temp_dir_make(dir);
    *state = dir;
    return 0;
}

int temp_dir_tear_down(void **state)
{
    temp_dir_remove(*state);
    free(*state);
    return 0;
}

void temp_dir_put(const struct temp_dir *dir, const char *name, const char *content,
                  char ret_path[256])
{
    char path[256];
    FILE *file;

    snprintf(path, sizeof(path), "%s/%s", dir->path, name);
    for (char *slash = path + strlen(dir->path) + 1; (slash = strchr(slash, '/')) != NULL;
         slash++) {
        *slash = '\0';
        (void)mkdir(path, 0700);
        *slash = '/';
    }
    file = fopen(path, "w");
    assert_non_null(file);
    assert_int_equal(fchmod(fileno(file), 0600), 0);
    assert_true(fputs(content, file) >= 0);
    assert_int_equal(fclose(file), 0);
    if (ret_path != NULL) {
        strcpy(ret_path, path);
    }
}

void temp_dir_write(const struct temp_dir *dir, const char *content)
{
    FILE *file = fopen(dir->file, "w");

    assert_non_null(file);
    assert_true(fputs(content, file) >= 0);
    assert_int_equal(fclose(file), 0);
}
