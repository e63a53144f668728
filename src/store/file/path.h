/* path.h - checks the path of a lock file before SQLite touches it. */
#ifndef STORE_FILE_PATH_H
#define STORE_FILE_PATH_H

#include <limits.h>
#include <stdbool.h>

#include "ddblock/ddblock.h"

/* How much of a path a message shows. */
enum { PATH_SHOWN_SIZE = 160 };

/* Enough for any path with the longest suffix. */
enum { PATH_WITH_SUFFIX_SIZE = PATH_MAX + sizeof("-life") };

/* A kind of file system whose kernel locks may not reach everybody who can open its files. */
struct file_system {
    const char *name;
    const char *advice; /* what to use instead */
    uint32_t type;
    bool is_refused; /* no lock file is created here, and no lock acquired; false: only a warning */
};

/* Returns the path's file system if it is an unreliable one. Returns NULL if it is not, or cannot
 * be examined. The file need not exist. */
const struct file_system *file_path_unreliable(const char *path);

/* Checks that an existing lock file has no second hard link, and that we may write to it and to its
 * side files (-wal, -shm and -life). */
ddblock_status file_path_check(const char *path, ddblock_error *error);

/* Reports that the file could not be created or opened, with this errno. */
ddblock_status file_path_failed(const char *path, int problem, ddblock_error *error);

/* Creates the file, with mode 0600, if it does not exist, and checks that it is a regular file or a
 * symbolic link to one. A file that is still empty must not be on a refused file system.
 *
 * Returns DDBLOCK_INVALID, DDBLOCK_DENIED, DDBLOCK_UNAVAILABLE or DDBLOCK_NO_MEMORY. */
ddblock_status file_path_prepare(const char *path, ddblock_error *error);

/* Returns the path in a form that SQLite cannot mistake for a URI ("file:…") or for ":memory:". The
 * caller frees it. Returns NULL if there is no memory. */
char *file_path_for_sqlite(const char *path);

/* Writes the name of a side file, such as PATH-wal for the suffix "-wal". */
void file_path_with_suffix(char ret_name[static PATH_WITH_SUFFIX_SIZE], const char *path,
                           const char *suffix);

/* Sets the times of a lock file and of its side files to now. Symbolic links in path must have been
 * resolved. */
void file_path_touch(const char *path);

#endif
