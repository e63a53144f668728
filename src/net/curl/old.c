/* old.c - workarounds for versions of libcurl before 7.87. */
#include "net/curl/old.h"

#include <limits.h>
#include <pthread.h>
#include <time.h>

bool http_curl_is_since(unsigned major, unsigned minor)
{
    static _Atomic unsigned running; /* cached, since curl_version_info() is slow */

    if (running == 0) {
        running = curl_version_info(CURLVERSION_NOW)->version_num;
    }
    return running >= CURL_VERSION_BITS(major, minor, 0);
}

/* CURLOPT_PROTOCOLS is given by its number, since its name is deprecated from 7.85 on:
 * https://curl.se/libcurl/c/CURLOPT_PROTOCOLS.html. */
bool http_curl_restrict_protocols(CURL *easy)
{
    const CURLoption protocols = (CURLoption)(CURLOPTTYPE_LONG + 181);

    if (http_curl_is_since(7, 85)) {
        return curl_easy_setopt(easy, CURLOPT_PROTOCOLS_STR, "http,https") == CURLE_OK;
    }
    return curl_easy_setopt(easy, protocols, (long)(CURLPROTO_HTTP | CURLPROTO_HTTPS)) == CURLE_OK;
}

bool http_curl_has_prerequest(void)
{
    return http_curl_is_since(7, 80);
}

/* The pretransfer time is 0 until libcurl is about to send the request:
 * https://curl.se/libcurl/c/CURLINFO_PRETRANSFER_TIME_T.html. */
bool http_curl_may_have_sent(CURL *easy)
{
    curl_off_t ready_after_us = 0;

    (void)curl_easy_getinfo(easy, CURLINFO_PRETRANSFER_TIME_T, &ready_after_us);
    return ready_after_us > 0;
}

/* In each transfer, the name lookup time is 0 until the name has been resolved:
 * https://curl.se/libcurl/c/CURLINFO_NAMELOOKUP_TIME_T.html. */
bool http_curl_awaits_name(CURL *easy)
{
    curl_off_t resolved_after_us = 0;

    if (http_curl_is_since(7, 87)) {
        return false;
    }
    (void)curl_easy_getinfo(easy, CURLINFO_NAMELOOKUP_TIME_T, &resolved_after_us);
    return resolved_after_us == 0;
}

/* Without a connect timeout, a libcurl before 7.87 may spend a whole attempt on one dead address.
 * So the server's addresses are shuffled, and the next attempt may reach another one. */
bool http_curl_set_connect_limits(CURL *easy, long timeout_ms, long address_age_s)
{
    if (http_curl_is_since(7, 87)) {
        return curl_easy_setopt(easy, CURLOPT_CONNECTTIMEOUT_MS, timeout_ms) == CURLE_OK &&
               curl_easy_setopt(easy, CURLOPT_DNS_CACHE_TIMEOUT, address_age_s) == CURLE_OK;
    }
    return curl_easy_setopt(easy, CURLOPT_CONNECTTIMEOUT_MS, (long)INT_MAX) == CURLE_OK &&
           curl_easy_setopt(easy, CURLOPT_DNS_SHUFFLE_ADDRESSES, 1L) == CURLE_OK &&
           curl_easy_setopt(easy, CURLOPT_DNS_CACHE_TIMEOUT, 0L) == CURLE_OK;
}

static bool is_pending(void)
{
    sigset_t pending;

    (void)sigpending(&pending);
    return sigismember(&pending, SIGPIPE) == 1;
}

static sigset_t only_sigpipe(void)
{
    sigset_t signals;

    (void)sigemptyset(&signals);
    (void)sigaddset(&signals, SIGPIPE);
    return signals;
}

void http_curl_hold_sigpipe(struct http_curl_signals *ret_signals)
{
    sigset_t sigpipe = only_sigpipe();

    if (!http_curl_is_since(7, 87)) {
        ret_signals->pending = is_pending();
        (void)pthread_sigmask(SIG_BLOCK, &sigpipe, &ret_signals->before);
    }
}

void http_curl_restore_sigpipe(const struct http_curl_signals *signals)
{
    sigset_t sigpipe = only_sigpipe();

    if (!http_curl_is_since(7, 87)) {
        if (!signals->pending && is_pending()) {
            (void)sigtimedwait(&sigpipe, NULL, &(struct timespec){0});
        }
        (void)pthread_sigmask(SIG_SETMASK, &signals->before, NULL);
    }
}
