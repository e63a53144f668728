/* late_library.h - shared libraries that are loaded only when they are needed.
 *
 * libcurl and OpenSSL depend on thirty other libraries. Loading those takes longer than everything
 * else that the tool does for a lock in a file, which needs none of them. With DDBLOCK_LINK_CURL
 * they are linked in the ordinary way, and there is nothing to load. */
#ifndef BASE_LATE_LIBRARY_H
#define BASE_LATE_LIBRARY_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>

#include "ddblock/ddblock.h"

typedef void late_function(void);

struct late_symbol {
    const char *name;
    _Atomic(late_function *) address; /* NULL: not resolved yet */
};

/* Sets *ret_preferred to a handle in which to look for functions before the library's own handle,
 * or leaves it NULL. Fails if the library cannot work in this program. */
typedef ddblock_status late_scope_chooser(void *handle, void **ret_preferred, ddblock_error *error);

struct late_library {
    const char *file;
    late_scope_chooser *choose_scope; /* may be NULL */
    struct late_symbol *symbols;      /* every function that we call in the library */
    size_t count;
};

#ifdef DDBLOCK_LINK_CURL
#define LATE_CRYPTO NULL
#define LATE_CURL   NULL
#else
extern const struct late_library late_crypto; /* base/linux/late_crypto.c */
extern const struct late_library late_curl;   /* net/linux/late_curl.c */
#define LATE_CRYPTO (&late_crypto)
#define LATE_CURL   (&late_curl)
#endif

/* Loads a library and resolves all its functions. Call this on the program's thread, before a
 * thread of ours needs the library. Loading on our thread could deadlock: if the program calls us
 * from a constructor that dlopen(3) runs, it holds the dynamic linker's mutex while it waits for
 * our thread.
 *
 * Returns DDBLOCK_UNAVAILABLE if the library is missing, or descriptors or memory run out;
 * DDBLOCK_INVALID if it cannot work in this program. */
ddblock_status late_library_load(const struct late_library *library, ddblock_error *error);

/* True if the process has loaded the library, or has a function of this name, which may belong to
 * another copy. It loads nothing. */
bool late_library_is_present(const struct late_library *library, const char *function);

/* Returns DDBLOCK_INVALID, with the remedy, if TLS would crash this program. */
ddblock_status late_library_check_tls(ddblock_error *error);

/* Returns the address of a function, and loads the library if necessary. Aborts if the library or
 * the function is missing, as the dynamic linker does at the start of a program. */
late_function *late_library_find(const struct late_library *library, size_t index);

/* A library's functions are listed once, as X(type, name, parameters, arguments), or as
 * X_VOID(name, parameters, arguments) if they return nothing, or as X_OWN(name) if their wrapper is
 * written by hand. LATE_LIBRARY defines the library and, for each function, a hidden wrapper of the
 * same name. It can be used only once in a source file. */
#define LATE_LIBRARY(library, file, choose_scope, FUNCTIONS)                                       \
    enum { FUNCTIONS(LATE_INDEX_TYPED, LATE_INDEX_VOID, LATE_INDEX) LATE_COUNT };                  \
    static struct late_symbol symbols[] = {FUNCTIONS(LATE_NAME_TYPED, LATE_NAME_VOID, LATE_NAME)}; \
    const struct late_library library = {file, choose_scope, symbols, LATE_COUNT};                 \
    static const struct late_library *const this_library = &(library);                             \
    FUNCTIONS(LATE_WRAPPER_TYPED, LATE_WRAPPER_VOID, LATE_NO_WRAPPER)

/* The address of the real function in the library, as opposed to our wrapper of the same name. */
#define LATE_REAL(name) ((__typeof__(&(name)))late_library_find(this_library, LATE_##name))

#define LATE_INDEX(name)                  LATE_##name,
#define LATE_INDEX_VOID(name, ...)        LATE_INDEX(name)
#define LATE_INDEX_TYPED(type, name, ...) LATE_INDEX(name)
#define LATE_NAME(function)               {.name = #function},
#define LATE_NAME_VOID(name, ...)         LATE_NAME(name)
#define LATE_NAME_TYPED(type, name, ...)  LATE_NAME(name)
#define LATE_NO_WRAPPER(name)
#define LATE_WRAPPER_VOID(name, parameters, arguments)                                             \
    void name parameters                                                                           \
    {                                                                                              \
        LATE_REAL(name) arguments;                                                                 \
    }
#define LATE_WRAPPER_TYPED(type, name, parameters, arguments)                                      \
    type name parameters                                                                           \
    {                                                                                              \
        return LATE_REAL(name) arguments;                                                          \
    }

#endif
