/* small_file.c - reads or replaces a small file as a whole. */
#include "aws/small_file.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/replacement.h"
#include "base/text.h"

/* Reads until the end of the file. st_size is not used, because the file may be growing, and in
 * /proc the size is 0. */
static int read_all(int fd, struct buffer *target)
{
    uint8_t piece[4096];
    int code = 0;

    while (code == 0) {
        ssize_t got = read(fd, piece, sizeof(piece));

        if (got == 0) {
            break;
        }
        if (got > 0 && (size_t)got > target->size_max - target->size) {
            code = EFBIG;
        } else if (got > 0) {
            buffer_append(target, bytes_from(piece, (size_t)got));
            code = buffer_ok(target) ? 0 : ENOMEM;
        } else if (errno != EINTR) {
            code = errno;
        }
    }
    explicit_bzero(piece, sizeof(piece));
    return code;
}

/* Removes a byte-order mark from the text that begins at offset start of the buffer. */
static void drop_bom(struct buffer *target, size_t start)
{
    struct bytes read = bytes_from(target->data + start, target->size - start);
    struct bytes text = text_skip_bom(read);

    if (text.size < read.size) {
        memmove(target->data + start, text.data, text.size + 1); /* with its NUL */
        target->size = start + text.size;
    }
}

int small_file_read(const char *path, struct buffer *target, mode_t *ret_mode)
{
    size_t start = target->size;
    /* Without O_NONBLOCK the opening of a FIFO would wait for its other end. */
    int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
    struct stat status = {0};
    int code;

    if (fd < 0) {
        return errno;
    }
    (void)fstat(fd, &status); /* fstat of an open file does not fail */
    code = S_ISREG(status.st_mode) ? read_all(fd, target) : EINVAL;
    (void)close(fd);
    if (code == 0) {
        drop_bom(target, start);
    }
    if (code == 0 && ret_mode != NULL) {
        *ret_mode = status.st_mode;
    }
    return code;
}

bool small_file_lacks_descriptor(int code)
{
    return code == EMFILE || code == ENFILE;
}

const char *small_file_explain(int code)
{
    switch (code) {
    case EINVAL:
        return "is not a regular file";
    case EFBIG:
        return "is too large";
    case ENOENT:
    case ENOTDIR:
        return "does not exist";
    case EACCES:
    case EPERM:
        return "may not be read by this user";
    case ENOMEM:
        return "needs more memory than is available";
    default:
        return small_file_lacks_descriptor(code) ? "cannot be opened: no file descriptor is left"
                                                 : "cannot be read";
    }
}

int small_file_replace(const char *path, struct bytes content)
{
    struct replacement replacement;
    struct stat old = {0};
    int code;

    if (stat(path, &old) != 0) {
        return errno;
    }
    code = replacement_begin(&replacement, path);
    if (code != 0) {
        return code;
    }
    /* With sudo, root may have a user's HOME. That user must still be able to read the file. */
    if (old.st_uid != geteuid() && fchown(replacement.fd, old.st_uid, old.st_gid) != 0) {
        code = errno;
        (void)unlink(replacement.temporary);
    } else {
        code = replacement_commit(&replacement, path, content);
    }
    (void)close(replacement.fd); /* fsync(2) has reported any error */
    return code;
}
