/* faults.c - system calls that fail now and then, and a process without free descriptors.
 *
 * These definitions replace the C library's, also for SQLite and libcurl. */
#undef _FORTIFY_SOURCE /* which defines some of them itself */
#include <errno.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "faults/stress/stress.h"

#define EXPORT __attribute__((visibility("default")))

static atomic_uint period; /* every so many calls fail; 0: none does */

static bool fails(int error)
{
    static atomic_uint calls;
    unsigned every = period;

    if (every == 0 || ++calls % every != 0) {
        return false;
    }
    errno = error;
    return true;
}

EXPORT ssize_t pwrite(int fd, const void *data, size_t size, off_t offset)
{
    return fails(ENOSPC) ? -1 : syscall(SYS_pwrite64, fd, data, size, offset);
}

EXPORT ssize_t pwrite64(int fd, const void *data, size_t size, off64_t offset)
{
    return fails(EIO) ? -1 : syscall(SYS_pwrite64, fd, data, size, offset);
}

EXPORT ssize_t send(int fd, const void *data, size_t size, int flags)
{
    return fails(ECONNRESET) ? -1 : sendto(fd, data, size, flags, NULL, 0);
}

EXPORT ssize_t recv(int fd, void *data, size_t size, int flags)
{
    return fails(ECONNRESET) ? -1 : recvfrom(fd, data, size, flags, NULL, NULL);
}

/* A new descriptor gets the lowest free number, which must be below the limit (getrlimit(2)). */
static void run_out_of_descriptors(int64_t ms)
{
    struct rlimit before = {0};
    int lowest = dup(STDERR_FILENO);

    (void)close(lowest);
    (void)getrlimit(RLIMIT_NOFILE, &before);
    (void)setrlimit(RLIMIT_NOFILE, &(struct rlimit){(rlim_t)lowest, before.rlim_max});
    sleep_ms(ms);
    (void)setrlimit(RLIMIT_NOFILE, &before);
}

void inject_fault(uint64_t *random)
{
    int64_t ms = random_below(random, 200);

    if (random_below(random, 3) == 0) {
        run_out_of_descriptors(ms);
    } else {
        period = 1 + random_below(random, 12);
        sleep_ms(ms);
        period = 0;
    }
}
