/* ca_runtime.h - CA certificates from a language's runtime, such as Node.js, and how they combine
 * with the system's CA file. They stay in memory, since the file system may be read-only. */
#ifndef NET_TLS_CA_RUNTIME_H
#define NET_TLS_CA_RUNTIME_H

#include "base/buffer.h"

/* The most bytes of each text, and of the system's file. Mozilla's roots take under 300 KiB. */
enum { CA_RUNTIME_SIZE_MAX = 4 * 1024 * 1024 };

/* Two texts in PEM format. Either may be NULL. */
struct ca_runtime {
    const char *extra;    /* trusted in addition to the system's certificates */
    const char *fallback; /* trusted if the system has none */
};

/* Initialises ret_text with the certificates to trust in addition to those in *path, the system's
 * file. If there are some and that file has none, sets *path to NULL. If with_file is true, a text
 * that is not empty also includes the file. The caller checks buffer_ok(). */
void ca_runtime_combine(struct ca_runtime runtime, const char **path, bool with_file,
                        struct buffer *ret_text);

#endif
