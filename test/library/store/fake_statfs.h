/* fake_statfs.h - replaces statfs(2), so that a test can pretend to be on a kind of file system
 * that this machine does not have. Include it in one file of a test program. */
#ifndef TEST_STORE_FAKE_STATFS_H
#define TEST_STORE_FAKE_STATFS_H

#include <stdint.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <unistd.h>

/* The type that the file system reports; 0: the real one. */
static uint32_t file_system;

int statfs(const char *path, struct statfs *about)
{
    long rc = syscall(SYS_statfs, path, about);

    if (file_system != 0) {
        about->f_type = (__typeof__(about->f_type))file_system;
    }
    return (int)rc;
}

#endif
