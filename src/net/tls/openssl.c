/* openssl.c - finds the functions of the OpenSSL that libcurl uses for TLS, if it uses OpenSSL. */
#include "net/tls/openssl.h"

#include <dlfcn.h>
#include <link.h>
#include <stdio.h>
#include <string.h>

#include <curl/curl.h>

/* True if this OpenSSL has the version that libcurl reports, such as "OpenSSL/3.0.19"
 * (curl_version_info(3), ssl_version). The last number is not compared, because some builds of
 * libcurl 7.74 garble it (Curl_ossl_version() in lib/vtls/openssl.c). */
static bool is_that_of_libcurl(const struct openssl *openssl)
{
    const char *used = curl_version_info(CURLVERSION_NOW)->ssl_version;
    char found[32];
    int size = snprintf(found, sizeof(found), "OpenSSL/%u.%u.", openssl->OPENSSL_version_major(),
                        openssl->OPENSSL_version_minor());

    return openssl->OPENSSL_version_major() == OPENSSL_VERSION_MAJOR && used != NULL &&
           strncmp(used, found, (size_t)size) == 0;
}

#ifdef DDBLOCK_LINKED

bool openssl_find(struct openssl *ret_openssl)
{
#define TAKE(name) ret_openssl->name = name;
    OPENSSL_FUNCTIONS(TAKE)
    return is_that_of_libcurl(ret_openssl);
}

#else

/* POSIX allows a function's address in a void *: dlsym(3p). */
static bool find(void *scope, const char *name, void *ret_function)
{
    void *symbol = dlsym(scope, name);

    memcpy(ret_function, &symbol, sizeof(symbol));
    return symbol != NULL;
}

/* A program without PIE has a stub for each function whose address it takes, and dlsym(3) finds
 * that. Its symbol has no section: st_shndx in elf(5). Only glibc has dladdr1(3). */
static bool is_stub(const void *symbol)
{
#ifdef __GLIBC__
    void *entry = NULL;
    Dl_info info;

    return dladdr1(symbol, &info, &entry, RTLD_DL_SYMENT) != 0 && entry != NULL &&
           ((const ElfW(Sym) *)entry)->st_shndx == SHN_UNDEF;
#else
    (void)symbol;
    return false;
#endif
}

/* A stub does not tell where its function is, so it counts as a match. */
static bool are_in_one_file(void *scope, const char *name, const char *other_name)
{
    const void *symbol = dlsym(scope, name);
    const void *other_symbol = dlsym(scope, other_name);
    Dl_info one;
    Dl_info other;

    if (dladdr(symbol, &one) == 0 || dladdr(other_symbol, &other) == 0) {
        return false;
    }
    return one.dli_fbase == other.dli_fbase || is_stub(symbol) || is_stub(other_symbol);
}

/* dlsym(3) ignores symbol versions. So if the program links OpenSSL 1.1 as well, it may find a
 * function there, although libcurl does not. The second function of each pair is new in 3.0. */
static bool is_one_openssl(void *scope)
{
    return are_in_one_file(scope, "OpenSSL_version_num", "OPENSSL_version_major") &&
           are_in_one_file(scope, "SSL_CTX_new", "SSL_CTX_new_ex");
}

/* Looks for OpenSSL in the same order as the dynamic linker did for libcurl: first among the global
 * symbols, then in libcurl's dependencies (dlopen(3)). All functions come from the same place. */
bool openssl_find(struct openssl *ret_openssl)
{
    void *scope = dlopen(NULL, RTLD_NOW);
    bool found;

    if (scope == NULL || dlsym(scope, "SSL_CTX_new") == NULL) {
        scope = dlopen("libcurl.so.4", RTLD_NOW | RTLD_NOLOAD); /* never closed */
    }
    found = scope != NULL;
#define FIND(name) found = found && find(scope, #name, (void *)&ret_openssl->name);
    OPENSSL_FUNCTIONS(FIND)
    found = found && is_one_openssl(scope);
    (void)dlerror(); /* clear the error, so that the program does not see it */
    return found && is_that_of_libcurl(ret_openssl);
}

#endif
