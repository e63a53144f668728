/* features_test.c - a libcurl that was built without some of its features. The system's libcurl
 * stands in for it, behind a wrapper that refuses their options as libcurl's lib/setopt.c does. */
#include "support/testing.h"

#include <stdarg.h>

#include "net/curl/common.h"
#include "net/linux/http_fetch.h"
#include "unit/net/http_case.h"

static bool lacks_tls;

CURLcode __real_curl_easy_setopt(CURL *easy, CURLoption option, ...);
CURLcode __wrap_curl_easy_setopt(CURL *easy, CURLoption option, ...);

/* The option's number tells the type of its value: see CURLOPTTYPE_LONG in curl.h. */
CURLcode __wrap_curl_easy_setopt(CURL *easy, CURLoption option, ...)
{
    va_list arguments;
    CURLcode code;

    if (option == CURLOPT_PROXY || option == CURLOPT_NOPROXY || option == CURLOPT_PROXY_CAINFO) {
        return CURLE_UNKNOWN_OPTION;
    }
    if (option == CURLOPT_CAPATH && lacks_tls) {
        return CURLE_NOT_BUILT_IN;
    }
    if (option == CURLOPT_URL) { /* such a libcurl also ignores the proxy in the environment */
        (void)__real_curl_easy_setopt(easy, CURLOPT_PROXY, "");
    }
    va_start(arguments, option);
    if ((int)option < CURLOPTTYPE_OBJECTPOINT) {
        code = __real_curl_easy_setopt(easy, option, va_arg(arguments, long));
    } else if ((int)option >= CURLOPTTYPE_OFF_T && (int)option < CURLOPTTYPE_BLOB) {
        code = __real_curl_easy_setopt(easy, option, va_arg(arguments, curl_off_t));
    } else {
        code = __real_curl_easy_setopt(easy, option, va_arg(arguments, void *));
    }
    va_end(arguments);
    return code;
}

static void begin(void)
{
    lacks_tls = false;
    (void)http_case_without_proxies(NULL);
}

static enum http_result fetch(unsigned port, bool no_proxy, ddblock_error *error)
{
    struct url url;
    struct http_fetched reply;
    struct buffer body;
    char text[64];
    const struct http_fetch request = {
        .method = "GET",
        .url = &url,
        .path = "/",
        .no_proxy = no_proxy,
        .connect_timeout_ms = PATIENCE_MS,
        .timeout_ms = PATIENCE_MS,
    };
    enum http_result result;

    snprintf(text, sizeof(text), "http://127.0.0.1:%u", port);
    assert_null(url_parse(bytes_from_string(text), &url));
    buffer_init(&body, 1000);
    result = http_fetch(&request, &reply, &body, error);
    buffer_finish(&body);
    return result;
}

#define OK                                                                                         \
    {                                                                                              \
        STEP_REPLY, REPLY_200                                                                      \
    }

TEST(without_proxy_support_direct_requests_work)
{
    struct http_case c;
    ddblock_error error = {0};

    begin();
    http_case_open(&c, STEPS(OK, OK, OK));
    http_case_expect_200(&c);
    assert_int_equal(fetch(http_server_port(c.server), false, &error), HTTP_REPLIED);
    assert_int_equal(fetch(http_server_port(c.server), true, &error), HTTP_REPLIED);
    http_case_close(&c);
}

TEST(without_proxy_support_a_failure_says_that_the_proxy_was_ignored)
{
    static const char hint[] = "127.0.0.1:1 (this libcurl was built without proxy support";
    struct http_case c;
    ddblock_error error = {0};

    begin();
    assert_int_equal(setenv("http_proxy", "http://127.0.0.1:1", 1), 0);
    http_case_open(&c, STEPS(OK, OK));
    http_case_expect_200(&c);
    assert_int_equal(fetch(http_server_port(c.server), false, &error), HTTP_REPLIED);
    http_case_close(&c);

    c = (struct http_case){0};
    http_case_open_client(&c, "http://127.0.0.1:1", NULL);
    expect_failure(http_case_ask(&c), HTTP_NOT_SENT, hint);
    http_case_close(&c);
    assert_int_equal(fetch(1, false, &error), HTTP_NOT_SENT);
    assert_contains(error.message, hint);

    assert_int_equal(fetch(1, true, &error), HTTP_NOT_SENT);
    assert_lacks(error.message, "proxy");
    assert_int_equal(setenv("no_proxy", "127.0.0.1", 1), 0);
    assert_int_equal(fetch(1, false, &error), HTTP_NOT_SENT);
    assert_lacks(error.message, "proxy");
}

TEST(a_missing_option_that_every_request_needs_is_named)
{
    const struct http_curl_options options = {.url = "http://127.0.0.1:1", .max_connections = 1};
    struct http_client *client = NULL;
    ddblock_error error = {0};

    begin();
    lacks_tls = true;
    assert_int_equal(http_curl_open(&options, &client, &error), DDBLOCK_INVALID);
    assert_contains(error.message, "this libcurl does not support CURLOPT_CAPATH");
}
