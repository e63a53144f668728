/* plain_pem.h - a fast reader for PEM files that contain only certificates, like a system's CA
 * file.
 *
 * OpenSSL's PEM_read_bio() allocates and frees several buffers for each certificate, and musl's
 * allocator maps and unmaps a page for them each time. This reader allocates nothing. It accepts
 * only what PEM_read_bio() reads in the same way (test/fuzz/plain_pem_fuzz.c), and leaves any other
 * file to that function. */
#ifndef NET_TLS_PLAIN_PEM_H
#define NET_TLS_PLAIN_PEM_H

#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

/* This is four times the size of the largest root certificate in Debian's CA file. */
enum { PLAIN_PEM_SIZE_MAX = 8 * 1024 };

enum plain_pem_result {
    PLAIN_PEM_CERTIFICATE,
    PLAIN_PEM_END,
    /* The reader cannot handle this file, for example because of a key, CRLF, a long line, a
     * damaged block or a failed read. */
    PLAIN_PEM_OTHER,
};

/* Skips comments, and decodes the file's next certificate into der. */
enum plain_pem_result plain_pem_next(FILE *file, uint8_t der[PLAIN_PEM_SIZE_MAX], size_t *ret_size);

#endif
