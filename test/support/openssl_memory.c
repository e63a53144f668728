/* openssl_memory.c - makes OpenSSL allocate with a test's functions. */
#include "support/openssl_memory.h"

#include <dlfcn.h>
#include <string.h>

#include <openssl/crypto.h>

static struct allocator hooks;
static bool is_installed;

static void *allocate(size_t size, const char *file, int line)
{
    (void)file, (void)line;
    return size == 0 ? NULL : hooks.allocate(size);
}

static void *reallocate(void *data, size_t size, const char *file, int line)
{
    (void)file, (void)line;
    return hooks.reallocate(data, size);
}

static void release(void *data, const char *file, int line)
{
    (void)file, (void)line;
    hooks.release(data);
}

/* Finds a function of the C library, whose name the linker may have given to a test's wrapper. */
static void find_unwrapped(const char *name, void *ret_function)
{
    void *symbol = dlsym(RTLD_DEFAULT, name);

    memcpy(ret_function, &symbol, sizeof(symbol));
}

static void install(void)
{
    find_unwrapped("malloc", (void *)&hooks.allocate);
    find_unwrapped("realloc", (void *)&hooks.reallocate);
    find_unwrapped("free", (void *)&hooks.release);
    is_installed = CRYPTO_set_mem_functions(allocate, reallocate, release) == 1;
}

/* OpenSSL accepts an allocator only before it is used, and ddblock's constructor uses it. */
__attribute__((section(".preinit_array"),
               used)) static void (*const before_constructors)(void) = install;

bool openssl_memory_hook(struct allocator allocator)
{
    hooks = allocator;
    return is_installed;
}
