/* temp_dir.h - a separate directory for a test. */
#ifndef SUPPORT_TEMP_DIR_H
#define SUPPORT_TEMP_DIR_H

struct temp_dir {
    char path[64];
    char file[128]; /* a path in it, for the test to use */
};

/* Makes the directory. */
void temp_dir_make(struct temp_dir *dir);

/* Removes it with all that is in it. */
void temp_dir_remove(struct temp_dir *dir);

/* The same for TEST_WITH: *state is the directory. */
int temp_dir_set_up(void **state);
int temp_dir_tear_down(void **state);

/* Rewrites the directory's file. */
void temp_dir_write(const struct temp_dir *dir, const char *content);

/* Writes a file in it, "a/b/name", with mode 0600. ret_path may be NULL. */
void temp_dir_put(const struct temp_dir *dir, const char *name, const char *content,
                  char ret_path[256]);

#endif
