/* openssl_memory.h - makes OpenSSL allocate with a test's functions. */
#ifndef TEST_SUPPORT_OPENSSL_MEMORY_H
#define TEST_SUPPORT_OPENSSL_MEMORY_H

#include <stdbool.h>
#include <stddef.h>

struct allocator {
    void *(*allocate)(size_t size);
    void *(*reallocate)(void *data, size_t size);
    void (*release)(void *data);
};

/* The functions may be given blocks from malloc(3). Returns false if OpenSSL has refused them. */
bool openssl_memory_hook(struct allocator allocator);

#endif
