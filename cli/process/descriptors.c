/* descriptors.c - keeps descriptors from reaching processes that should not have them.
 *
 * We open everything with O_CLOEXEC, but not every library below us does: libcurl 7.88 makes
 * its wake-up socketpair without it. */
#include "process/descriptors.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <linux/close_range.h>

#include "output/exit.h"

void descriptors_fill_standard(void)
{
    for (int fd = 0; fd < 3; fd++) {
        if (fcntl(fd, F_GETFD) < 0 && errno == EBADF) {
            /* /dev/null is opened for the wrong direction, so that using the descriptor fails as if
             * it were closed. O_CLOEXEC closes it again for the command. */
            (void)!open("/dev/null", (fd == 0 ? O_WRONLY : O_RDONLY) | O_CLOEXEC);
        }
    }
}

static int compare(const void *a, const void *b)
{
    return *(const int *)a - *(const int *)b;
}

ddblock_status descriptors_remember(struct descriptors *descriptors, ddblock_error *error)
{
    DIR *directory = opendir("/proc/self/fd");
    ddblock_status status = DDBLOCK_OK;
    struct dirent *entry;

    *descriptors = (struct descriptors){0};
    if (directory == NULL) {
        descriptors->unknown = 1; /* /proc is not mounted */
        return DDBLOCK_OK;
    }
    while ((entry = readdir(directory)) != NULL) {
        int fd = atoi(entry->d_name);
        int *larger;

        if (entry->d_name[0] == '.' || fd == dirfd(directory)) {
            continue;
        }
        larger = realloc(descriptors->inherited, (descriptors->size + 1) * sizeof(*larger));
        if (larger == NULL) {
            status = status_set(error, DDBLOCK_NO_MEMORY, "out of memory");
            break;
        }
        descriptors->inherited = larger;
        descriptors->inherited[descriptors->size++] = fd;
    }
    (void)closedir(directory);
    if (descriptors->size > 0) {
        qsort(descriptors->inherited, descriptors->size, sizeof(int), compare);
    }
    return status;
}

void descriptors_finish(struct descriptors *descriptors)
{
    free(descriptors->inherited);
    *descriptors = (struct descriptors){0};
}

void descriptors_close_others(const struct descriptors *descriptors)
{
    unsigned int first = 3;

    if (descriptors->unknown) {
        return;
    }
    /* Kernels before 5.9 have no close_range. There we rely on O_CLOEXEC. */
    for (size_t i = 0; i < descriptors->size; i++) {
        unsigned int fd = (unsigned int)descriptors->inherited[i];

        if (fd > first) {
            (void)close_range(first, fd - 1, CLOSE_RANGE_CLOEXEC);
        }
        first = fd >= first ? fd + 1 : first;
    }
    (void)close_range(first, UINT_MAX, CLOSE_RANGE_CLOEXEC);
}

/* Closes the descriptors from first up to, but not including, end. */
static void close_between(int first, int end, int fallback_end)
{
    if (first < end && close_range((unsigned)first, (unsigned)end - 1, 0) != 0) {
        for (int fd = first; fd < end && fd < fallback_end; fd++) {
            (void)close(fd);
        }
    }
}

/* This searches kept instead of sorting it, because qsort may allocate. */
void descriptors_close_all_but(int first, const int *kept, size_t count, int fallback_end)
{
    for (;;) {
        int next = INT_MAX;

        for (size_t i = 0; i < count; i++) {
            next = kept[i] >= first && kept[i] < next ? kept[i] : next;
        }
        close_between(first, next, fallback_end);
        if (next == INT_MAX) {
            return;
        }
        first = next + 1;
    }
}

int descriptors_lowest_free(const struct descriptors *descriptors)
{
    int lowest = 3;

    for (size_t i = 0; i < descriptors->size; i++) { /* they are in order */
        if (descriptors->inherited[i] == lowest) {
            lowest++;
        }
    }
    return descriptors->unknown ? -1 : lowest;
}
