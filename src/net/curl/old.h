/* old.h - workarounds for libcurl before 7.87: Ubuntu 22.04 has 7.81, Red Hat 9 has 7.76.
 *
 * The library runs with the libcurl that is installed, which may be older or newer than the headers
 * that it was built with. So the version is checked at run time, and only missing names are defined
 * here. For the version that added each name, see
 * https://curl.se/libcurl/c/symbols-in-versions.html */
#ifndef NET_CURL_OLD_H
#define NET_CURL_OLD_H

#include <signal.h>
#include <stdbool.h>

#include <curl/curl.h>

#if !CURL_AT_LEAST_VERSION(7, 77, 0)
#define CURLOPT_CAINFO_BLOB       ((CURLoption)(CURLOPTTYPE_BLOB + 309))
#define CURLOPT_PROXY_CAINFO_BLOB ((CURLoption)(CURLOPTTYPE_BLOB + 310))
#endif
#if !CURL_AT_LEAST_VERSION(7, 80, 0)
#define CURLOPT_PREREQFUNCTION ((CURLoption)(CURLOPTTYPE_FUNCTIONPOINT + 312))
#define CURLOPT_PREREQDATA     ((CURLoption)(CURLOPTTYPE_OBJECTPOINT + 313))
#define CURL_PREREQFUNC_OK     0
#define CURL_PREREQFUNC_ABORT  1
#endif
#if !CURL_AT_LEAST_VERSION(7, 85, 0)
#define CURLOPT_PROTOCOLS_STR ((CURLoption)(CURLOPTTYPE_OBJECTPOINT + 318))
#endif
#if !CURL_AT_LEAST_VERSION(7, 87, 0)
#define CURLOPT_QUICK_EXIT ((CURLoption)(CURLOPTTYPE_LONG + 322))
#endif
#if !CURL_AT_LEAST_VERSION(8, 20, 0)
#define CURLMOPT_QUICK_EXIT ((CURLMoption)(CURLOPTTYPE_LONG + 21))
#endif

/* Whether the libcurl that runs is at least this version. */
bool http_curl_is_since(unsigned major, unsigned minor);

/* Allows only HTTP and HTTPS. False if that fails. */
bool http_curl_restrict_protocols(CURL *easy);

/* Whether CURLOPT_PREREQFUNCTION works. Where it does not, the body of a request has to come from
 * CURLOPT_READFUNCTION, which libcurl calls right before it sends the body. */
bool http_curl_has_prerequest(void);

/* True if this handle's request may have been sent. Use this function if libcurl has no
 * CURLOPT_PREREQFUNCTION to report that. */
bool http_curl_may_have_sent(CURL *easy);

/* True if libcurl is older than 7.87 and this handle's transfer is still waiting for a name lookup.
 * The transfer must have begun. Such a libcurl lacks CURLOPT_QUICK_EXIT, so ending the transfer,
 * even by libcurl's own timeout, would block until getaddrinfo() returns. */
bool http_curl_awaits_name(CURL *easy);

/* Sets CURLOPT_CONNECTTIMEOUT_MS and CURLOPT_DNS_CACHE_TIMEOUT. Before 7.87 the first can block in
 * a name lookup, so both are disabled, and the caller must end the transfer at its deadline.
 * Returns false on failure. */
bool http_curl_set_connect_limits(CURL *easy, long timeout_ms, long address_age_s);

/* Before 7.87, libcurl writes to a TLS connection without MSG_NOSIGNAL, and with CURLOPT_NOSIGNAL
 * it does not ignore the SIGPIPE from a broken connection. The two functions below block and
 * discard that signal, because the calling thread may be the program's. */
struct http_curl_signals {
    sigset_t before;
    bool pending; /* a SIGPIPE was already pending */
};

void http_curl_hold_sigpipe(struct http_curl_signals *ret_signals);
void http_curl_restore_sigpipe(const struct http_curl_signals *signals);

#endif
