/* allocations.c - memory that runs out when the trouble strikes. */
#include "faults/torture/allocations.h"

#include <malloc.h>
#include <stdatomic.h>

#include <curl/curl.h>
#include <sqlite3.h>

#include "support/openssl_memory.h"
#include "support/testing.h"
#include "faults/torture/trouble.h"

/* The linker has our objects call __wrap_malloc() for malloc(). */
void *__real_malloc(size_t size);
void *__real_calloc(size_t count, size_t size);
void __real_free(void *data);
void *__wrap_malloc(size_t size);
void *__wrap_calloc(size_t count, size_t size);
void *__wrap_realloc(void *data, size_t size);
char *__wrap_strdup(const char *text);
void __wrap_free(void *data);

static bool hooked; /* else nothing fails */
static const char *guarded;
static bool guarded_everywhere;
static atomic_bool leaked;

static bool fails(void)
{
    return hooked && trouble_strikes();
}

/* Without what others have left in the memory, which is not to be taken for ours. */
void *__wrap_malloc(size_t size)
{
    void *data = fails() ? NULL : __real_malloc(size);

    if (data != NULL && guarded != NULL) {
        memset(data, 0, malloc_usable_size(data));
    }
    return data;
}

void *__wrap_calloc(size_t count, size_t size)
{
    return fails() ? NULL : __real_calloc(count, size);
}

char *__wrap_strdup(const char *text)
{
    size_t size = strlen(text) + 1;
    char *copy = __wrap_malloc(size);

    return copy != NULL ? memcpy(copy, text, size) : NULL;
}

void __wrap_free(void *data)
{
    if (data != NULL && guarded != NULL &&
        memmem(data, malloc_usable_size(data), guarded, strlen(guarded)) != NULL) {
        atomic_store(&leaked, true);
    }
    __real_free(data);
}

static void free_of_library(void *data)
{
    (guarded_everywhere ? __wrap_free : __real_free)(data);
}

/* Always moves, so that the old block is checked. */
static void *move(void *data, size_t size, void (*release)(void *data))
{
    size_t old = data != NULL ? malloc_usable_size(data) : 0;
    void *moved = __wrap_malloc(size);

    if (moved != NULL && data != NULL) {
        memcpy(moved, data, old < size ? old : size);
        release(data);
    }
    return moved;
}

void *__wrap_realloc(void *data, size_t size)
{
    return move(data, size, __wrap_free);
}

static void *realloc_of_library(void *data, size_t size)
{
    return move(data, size, free_of_library);
}

/* ------------------------------------------------------------------ SQLite */

static sqlite3_mem_methods sqlite_memory;

static void *sqlite_malloc(int size)
{
    return fails() ? NULL : sqlite_memory.xMalloc(size);
}

static void *sqlite_realloc(void *data, int size)
{
    return fails() ? NULL : sqlite_memory.xRealloc(data, size);
}

static void hook_sqlite(void)
{
    sqlite3_mem_methods methods;

    assert_int_equal(sqlite3_config(SQLITE_CONFIG_GETMALLOC, &sqlite_memory), SQLITE_OK);
    methods = sqlite_memory;
    methods.xMalloc = sqlite_malloc;
    methods.xRealloc = sqlite_realloc;
    assert_int_equal(sqlite3_config(SQLITE_CONFIG_MALLOC, &methods), SQLITE_OK);
}

/* ------------------------------------------------------------------ all libraries */

void allocations_hook(void)
{
    assert_true(openssl_memory_hook(
        (struct allocator){__wrap_malloc, realloc_of_library, free_of_library}));
    assert_int_equal(curl_global_init_mem(CURL_GLOBAL_DEFAULT, __wrap_malloc, free_of_library,
                                          realloc_of_library, __wrap_strdup, __wrap_calloc),
                     CURLE_OK);
    hook_sqlite();
    hooked = true;
}

void allocations_guard(const char *secret, bool everywhere)
{
    guarded_everywhere = everywhere;
    guarded = secret;
}

bool allocations_leaked_secret(void)
{
    return atomic_exchange(&leaked, false);
}
