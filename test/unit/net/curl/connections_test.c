/* connections_test.c - which connections the HTTP client over libcurl uses again, and
 * that it never sends a request twice. */
#include "support/testing.h"

#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "support/child.h"
#include "unit/net/http_case.h"

TEST(a_connection_is_used_again)
{
    struct http_case c;

    http_case_open(&c, NULL, 0);
    for (int i = 0; i < 3; i++) {
        http_case_expect_200(&c);
    }
    assert_int_equal(http_server_connections(c.server), 1);
    http_case_close(&c);
}

TEST(two_server_errors_lead_to_a_new_connection)
{
    const char *error = "HTTP/1.1 500 X\r\nContent-Length: 0\r\n\r\n";
    struct http_case c;

    http_case_open(&c, STEPS({STEP_REPLY, error}, {STEP_REPLY, error}));
    assert_int_equal(http_case_ask(&c)->status, 500);
    assert_int_equal(http_case_ask(&c)->status, 500);
    assert_int_equal(http_server_connections(c.server), 1);
    http_case_expect_200(&c);
    assert_int_equal(http_server_connections(c.server), 2);
    http_case_close(&c);
}

/* Every failed condition has status 400. */
TEST(refusals_keep_their_connection)
{
    const char *refusal = "HTTP/1.1 400 X\r\nContent-Length: 0\r\n\r\n";
    struct http_case c;

    http_case_open(&c, STEPS({STEP_REPLY, refusal}, {STEP_REPLY, refusal}));
    assert_int_equal(http_case_ask(&c)->status, 400);
    assert_int_equal(http_case_ask(&c)->status, 400);
    http_case_expect_200(&c);
    assert_int_equal(http_server_connections(c.server), 1);
    http_case_close(&c);
}

/* libcurl would send the request a second time: then the server would have seen three. */
static void dying_connection(struct http_case *c)
{
    http_case_expect_200(c);
    expect_failure(http_case_ask(c), HTTP_IN_DOUBT, "no reply from 127.0.0.1:");
    assert_int_equal(http_server_requests(c->server), 2);
    http_case_expect_200(c);
    assert_int_equal(http_server_requests(c->server), 3);
    http_case_close(c);
}

TEST(a_post_is_not_sent_again_when_its_connection_dies)
{
    struct http_case c;

    http_case_open(&c, STEPS({STEP_REPLY, NULL}, {STEP_CLOSE, NULL}));
    dying_connection(&c);
    http_case_open(&c, STEPS({STEP_REPLY, NULL}, {STEP_RESET, NULL}));
    dying_connection(&c);
}

TEST(a_post_is_not_sent_again_when_its_tls_connection_dies)
{
    struct http_case c;

    http_case_open_tls(&c, STEPS({STEP_REPLY, NULL}, {STEP_CLOSE, NULL}));
    dying_connection(&c);
    http_case_open_tls(&c, STEPS({STEP_REPLY, NULL}, {STEP_RESET, NULL}));
    dying_connection(&c);
}

TEST(a_connection_closed_while_idle_is_no_doubt)
{
    struct http_case c;

    http_case_open(&c, STEPS({STEP_REPLY_CLOSE, NULL}));
    http_case_expect_200(&c);
    http_case_await_closed(&c);
    http_case_expect_200(&c);
    assert_int_equal(http_server_connections(c.server), 2);
    assert_int_equal(http_server_requests(c.server), 2);
    http_case_close(&c);
}

/* The server is the proxy. */
TEST(a_proxy_counts_only_if_set_before_the_client_opens)
{
    struct http_case c;
    char proxy[64];

    http_case_open(&c, NULL, 0);
    (void)snprintf(proxy, sizeof(proxy), "http://127.0.0.1:%u", http_server_port(c.server));
    for (int before = 0; before < 2; before++) {
        c.client->operations->destroy(c.client, false);
        assert_int_equal(before ? setenv("http_proxy", proxy, 1) : unsetenv("http_proxy"), 0);
        http_case_open_client(&c, "http://nowhere.invalid", NULL);
        assert_int_equal(setenv("http_proxy", proxy, 1), 0);
        if (before) {
            http_case_expect_200(&c);
        } else {
            expect_failure(http_case_ask(&c), HTTP_NOT_SENT, "cannot reach nowhere.invalid:80");
        }
    }
    unsetenv("http_proxy");
    http_case_close(&c);
}

TEST(sockets_are_closed_on_exec)
{
    struct http_case c;
    int found = 0;

    http_case_open(&c, STEPS({STEP_REPLY, NULL}));
    http_case_expect_200(&c);
    for (int fd = 3; fd < 1024; fd++) {
        int domain = 0;
        socklen_t size = sizeof(domain);

        if (getsockopt(fd, SOL_SOCKET, SO_DOMAIN, &domain, &size) == 0 && domain == AF_INET) {
            found++;
            assert_int_equal(fcntl(fd, F_GETFD) & FD_CLOEXEC, FD_CLOEXEC);
        }
    }
    assert_int_equal(found, 3); /* the client's; and the server's, two */
    http_case_close(&c);
}

TEST(a_forked_child_leaves_the_parents_connection_alone)
{
    struct http_case c;
    pid_t child;

    http_case_open_tls(&c, NULL, 0);
    http_case_expect_200(&c);
    child = fork();
    if (child == 0) { /* whose own descriptors have the numbers of the client's */
        int own = open("/dev/null", O_RDONLY | O_CLOEXEC);
        int wrong = 0;

        for (int fd = 3; fd < own; fd++) {
            (void)dup2(own, fd);
        }
        c.client->operations->destroy(c.client, true);
        for (int fd = 3; fd < own; fd++) {
            wrong += fcntl(fd, F_GETFD) < 0;
        }
        child_exit(wrong);
    }
    assert_int_equal(child_status(child), 0);
    http_case_expect_200(&c);
    assert_int_equal(http_server_connections(c.server), 1);
    http_case_close(&c);
}

TEST_PROGRAM_WITH(http_case_without_proxies, NULL)
