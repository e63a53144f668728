/* sockets_test.c - which connections of the HTTP client can take a request. */
#include "support/testing.h"

#include <sys/socket.h>
#include <unistd.h>

#include "base/clock.h"
#include "net/curl/sockets.h"

/* libcurl can end one request and send the next on its connection in a single call. */
TEST(a_connection_that_was_taken_again_is_not_idle)
{
    struct instant first = clock_now();
    struct instant second = instant_add(first, duration_from_ms(1));
    struct http_curl_socket connection = {.port = 1, .used_at = first};
    struct http_curl_sockets sockets = {.open = &connection, .count = 1};
    int pair[2];

    assert_int_equal(socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair), 0);
    connection.fd = pair[0];
    assert_false(http_curl_sockets_is_stale(&sockets, 1, second));
    http_curl_sockets_set_idle(&sockets, 1, first);
    assert_int_equal(http_curl_sockets_count_idle(&sockets, 1, second), 0);
    http_curl_sockets_set_idle(&sockets, 1, second);
    assert_int_equal(http_curl_sockets_count_idle(&sockets, 1, second), 1);
    assert_int_equal(close(pair[1]), 0); /* nor is one that the server has closed */
    assert_int_equal(http_curl_sockets_count_idle(&sockets, 1, second), 0);
    assert_int_equal(close(pair[0]), 0);
}

TEST(a_connection_is_usable_from_its_first_request_until_it_is_closed_or_suspect)
{
    struct instant now = clock_now();
    struct http_curl_socket connection = {.used_at = now};
    struct http_curl_sockets sockets = {.open = &connection, .count = 1};
    int pair[2];
    char byte;

    assert_int_equal(socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair), 0);
    connection.fd = pair[0];
    assert_false(http_curl_sockets_has_usable(&sockets));

    connection.port = 1;
    assert_int_equal(write(pair[1], "x", 1), 1); /* input on a busy connection is the reply */
    assert_true(http_curl_sockets_has_usable(&sockets));
    assert_int_equal(read(pair[0], &byte, 1), 1);
    http_curl_sockets_set_idle(&sockets, 1, now);

    http_curl_sockets_doubt_others(&sockets, 2);
    assert_false(http_curl_sockets_has_usable(&sockets));
    http_curl_sockets_doubt_others(&sockets, 1);
    assert_true(http_curl_sockets_has_usable(&sockets));

    assert_int_equal(close(pair[1]), 0);
    assert_false(http_curl_sockets_has_usable(&sockets));
    assert_int_equal(close(pair[0]), 0);
}
