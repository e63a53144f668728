/* path.c - notices that an open file has been removed or replaced. */
#include "process/path.h"

#include <errno.h>
#include <sys/stat.h>

bool path_names_file(const char *path, int fd)
{
    struct stat ours = {0};
    struct stat there = {0};

    if (fstat(fd, &ours) != 0 || lstat(path, &there) != 0) {
        return errno != ENOENT;
    }
    return ours.st_ino == there.st_ino && ours.st_dev == there.st_dev;
}
