/* late_curl.c - wrappers for the functions of libcurl, which is loaded on demand. */
#define CURL_DISABLE_TYPECHECK /* the type checks would define our wrappers' names as macros */
#include <curl/curl.h>
#undef curl_easy_getinfo
#undef curl_easy_setopt
#undef curl_multi_setopt

#include <dlfcn.h>
#include <stdarg.h>
#include <stdbool.h>
#include <string.h>

#include "base/late_library.h"
#include "base/status.h"

/* The library has had this file name since 2006: https://curl.se/libcurl/c/libcurl.html. */
#define CURL_FILE "libcurl.so.4"

/* clang-format off */
#define FUNCTIONS(X, X_VOID, X_OWN) \
    X(CURLcode, curl_global_init, (long flags), (flags)) \
    X(curl_version_info_data *, curl_version_info, (CURLversion version), (version)) \
    X(time_t, curl_getdate, (const char *date, const time_t *unused), (date, unused)) \
    X(CURL *, curl_easy_init, (void), ()) \
    X_VOID(curl_easy_cleanup, (CURL *easy), (easy)) \
    X(const char *, curl_easy_strerror, (CURLcode code), (code)) \
    X(CURLM *, curl_multi_init, (void), ()) \
    X(CURLMcode, curl_multi_cleanup, (CURLM *multi), (multi)) \
    X(CURLMcode, curl_multi_add_handle, (CURLM *multi, CURL *easy), (multi, easy)) \
    X(CURLMcode, curl_multi_remove_handle, (CURLM *multi, CURL *easy), (multi, easy)) \
    X(CURLMcode, curl_multi_perform, (CURLM *multi, int *running), (multi, running)) \
    X(CURLMsg *, curl_multi_info_read, (CURLM *multi, int *left), (multi, left)) \
    X(CURLMcode, curl_multi_wait, \
      (CURLM *multi, struct curl_waitfd fds[], unsigned int count, int timeout_ms, int *ready), \
      (multi, fds, count, timeout_ms, ready)) \
    X(CURLMcode, curl_multi_poll, \
      (CURLM *multi, struct curl_waitfd fds[], unsigned int count, int timeout_ms, int *ready), \
      (multi, fds, count, timeout_ms, ready)) \
    X(CURLU *, curl_url, (void), ()) \
    X_VOID(curl_url_cleanup, (CURLU *url), (url)) \
    X(CURLUcode, curl_url_set, \
      (CURLU *url, CURLUPart part, const char *content, unsigned int flags), \
      (url, part, content, flags)) \
    X_OWN(curl_easy_getinfo) \
    X_OWN(curl_easy_setopt) \
    X_OWN(curl_multi_setopt)
/* clang-format on */

/* Returns an address inside the libcurl that this scope provides, or NULL if it provides none. A
 * function's own address would not do, since it may be that of a stub or a wrapper. */
static const char *text_of_copy(void *scope)
{
    void *symbol = scope != NULL ? dlsym(scope, "curl_easy_strerror") : NULL;
    __typeof__(&curl_easy_strerror) explain = NULL;

    memcpy(&explain, &symbol, sizeof(explain)); /* POSIX allows this: dlsym(3p) */
    return explain != NULL ? explain(CURLE_OK) : NULL;
}

static bool is_shared_libcurl(const char *path)
{
    const char *slash = strrchr(path, '/');
    const char *name = slash != NULL ? slash + 1 : path;

    return strncmp(name, "libcurl", strlen("libcurl")) == 0 && strstr(name, ".so") != NULL;
}

/* libcurl calls its own public functions, and the dynamic linker resolves those calls to a copy
 * that the program exports (dlopen(3), "Symbol references in the shared object"). The two copies
 * then use each other's handles, and crash. Another shared libcurl, such as Debian's
 * libcurl-gnutls, is kept apart by symbol versions. */
static ddblock_status refuse_second_copy(void *handle, void **ret_preferred, ddblock_error *error)
{
    const char *text = text_of_copy(dlopen(NULL, RTLD_NOW));
    Dl_info file;

    (void)ret_preferred;
    (void)dlerror(); /* clear the error, so that the program does not see it */
    if (text == NULL || text == text_of_copy(handle) || dladdr(text, &file) == 0 ||
        is_shared_libcurl(file.dli_fname)) {
        return DDBLOCK_OK;
    }
    return status_set(error, DDBLOCK_INVALID,
                      "this program cannot use a table, since it exports a static libcurl, whose "
                      "functions replace those of the system's: link the program or library that "
                      "contains it with -Wl,--exclude-libs,ALL");
}

LATE_LIBRARY(late_curl, CURL_FILE, refuse_second_copy, FUNCTIONS)

/* curl_easy_setopt and curl_multi_setopt take a variadic argument, whose type follows from the
 * option's number: "#define CURLOPTTYPE_LONG 0", and so on, in curl.h. */
#define HAND_ON_OPTION(name, handle, option, result)                                               \
    va_list arguments;                                                                             \
                                                                                                   \
    va_start(arguments, option);                                                                   \
    if ((int)(option) < CURLOPTTYPE_OBJECTPOINT) {                                                 \
        (result) = LATE_REAL(name)(handle, option, va_arg(arguments, long));                       \
    } else if ((int)(option) >= CURLOPTTYPE_OFF_T && (int)(option) < CURLOPTTYPE_BLOB) {           \
        (result) = LATE_REAL(name)(handle, option, va_arg(arguments, curl_off_t));                 \
    } else {                                                                                       \
        (result) = LATE_REAL(name)(handle, option, va_arg(arguments, void *));                     \
    }                                                                                              \
    va_end(arguments)

CURLcode curl_easy_setopt(CURL *easy, CURLoption option, ...)
{
    CURLcode code;

    HAND_ON_OPTION(curl_easy_setopt, easy, option, code);
    return code;
}

CURLMcode curl_multi_setopt(CURLM *multi, CURLMoption option, ...)
{
    CURLMcode code;

    HAND_ON_OPTION(curl_multi_setopt, multi, option, code);
    return code;
}

CURLcode curl_easy_getinfo(CURL *easy, CURLINFO info, ...)
{
    CURLcode code;
    va_list arguments;

    va_start(arguments, info);
    code = LATE_REAL(curl_easy_getinfo)(easy, info, va_arg(arguments, void *));
    va_end(arguments);
    return code;
}
