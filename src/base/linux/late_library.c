/* late_library.c - shared libraries that are loaded only when they are needed. */
#include "base/late_library.h"

#include <dlfcn.h>
#include <link.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>

#include "base/status.h"

#ifdef DDBLOCK_LINK_CURL

ddblock_status late_library_load(const struct late_library *library, ddblock_error *error)
{
    (void)library;
    (void)error;
    return DDBLOCK_OK;
}

bool late_library_is_present(const struct late_library *library, const char *function)
{
    (void)library;
    (void)function;
    return true;
}

ddblock_status late_library_check_tls(ddblock_error *error)
{
    (void)error;
    return DDBLOCK_OK;
}

#else

#define STATIC_REMEDY "link it without that flag, or build ddblock with -DDDBLOCK_LINK_CURL=ON"

/* True if the program names no dynamic linker (elf(5)). AT_BASE would not tell, since it is also 0
 * for a program that is started as an argument of ld.so. glibc then makes AT_PHDR describe that
 * program: dl_main() in elf/rtld.c. With musl, such a program may be taken for a static one. */
static bool is_linked_statically(void)
{
    const ElfW(Phdr) *headers = (const void *)getauxval(AT_PHDR);
    size_t count = getauxval(AT_PHNUM);

    for (size_t i = 0; i < count; i++) {
        if (headers[i].p_type == PT_INTERP) {
            return false;
        }
    }
    return count > 0;
}

/* In a static program, dlopen(3) loads a second C library for libcurl and OpenSSL. It does not know
 * the threads that the first one starts, and OpenSSL crashes on them. With musl, a static program
 * cannot load a library at all, so it does not get this far. */
ddblock_status late_library_check_tls(ddblock_error *error)
{
#ifdef __GLIBC__
    if (is_linked_statically()) {
        return status_set(error, DDBLOCK_INVALID,
                          "a program that is linked with -static cannot use HTTPS: " STATIC_REMEDY);
    }
#endif
    (void)error;
    return DDBLOCK_OK;
}

static void *look_up(void *preferred, void *handle, const char *name)
{
    void *symbol = preferred != NULL ? dlsym(preferred, name) : NULL;

    return symbol != NULL ? symbol : dlsym(handle, name);
}

ddblock_status late_library_load(const struct late_library *library, ddblock_error *error)
{
    void *preferred = NULL;
    void *handle;

    if (library->symbols[library->count - 1].address != NULL) {
        return DDBLOCK_OK; /* if the last symbol is resolved, all are */
    }
    handle = dlopen(library->file, RTLD_NOW | RTLD_LOCAL); /* never closed */
    if (handle != NULL && library->choose_scope != NULL) {
        ddblock_status status = library->choose_scope(handle, &preferred, error);

        if (status != DDBLOCK_OK) {
            return status;
        }
    }
    for (size_t i = 0; i < library->count; i++) {
        void *symbol = handle != NULL ? look_up(preferred, handle, library->symbols[i].name) : NULL;
        late_function *address = NULL;

        if (symbol == NULL) {
            return status_set(
                error, DDBLOCK_UNAVAILABLE, "a library cannot be loaded: %s%s", dlerror(),
                is_linked_statically() ? "; this program is linked with -static: " STATIC_REMEDY
                                       : "");
        }
        /* ISO C does not guarantee that a data pointer can be converted to a function pointer, but
         * POSIX does: see dlsym(3p). */
        memcpy(&address, &symbol, sizeof(address));
        library->symbols[i].address = address;
    }
    return DDBLOCK_OK;
}

/* dlsym(3) does not see a library that another plugin has loaded with RTLD_LOCAL. */
bool late_library_is_present(const struct late_library *library, const char *function)
{
    return dlsym(RTLD_DEFAULT, function) != NULL ||
           dlopen(library->file, RTLD_LAZY | RTLD_NOLOAD) != NULL; /* never closed */
}

late_function *late_library_find(const struct late_library *library, size_t index)
{
    ddblock_error error;

    if (late_library_load(library, &error) != DDBLOCK_OK) {
        (void)fprintf(stderr, "ddblock: %s\n", error.message);
        abort();
    }
    return library->symbols[index].address;
}

#endif
