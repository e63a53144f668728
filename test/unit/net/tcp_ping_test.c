/* tcp_ping_test.c - pings of a real port on the loopback, in simulated time. */
#include "support/testing.h"

#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "net/tcp_ping.h"

static enum tcp_ping_result step(struct tcp_ping *ping, uint16_t port, int64_t ms)
{
    return tcp_ping_step(ping, "127.0.0.1", port,
                         instant_add((struct instant){0}, duration_from_ms(ms)));
}

TEST(a_port_answers_once_it_listens_and_gets_no_data)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    socklen_t size = sizeof(address);
    struct tcp_ping ping = {0};
    int server = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    int accepted;
    uint16_t port;
    char byte;

    assert_int_equal(bind(server, (struct sockaddr *)&address, size), 0);
    assert_int_equal(getsockname(server, (struct sockaddr *)&address, &size), 0);
    port = ntohs(address.sin_port);
    for (int ms = 0; ms < 1000; ms += 50) {
        assert_int_equal(step(&ping, port, ms), TCP_PING_NO_NEWS);
    }
    assert_int_equal(step(&ping, port, 1000), TCP_PING_UNANSWERED);

    assert_int_equal(listen(server, 1), 0);
    assert_int_equal(step(&ping, port, 1000), TCP_PING_NO_NEWS);
    accepted = accept4(server, NULL, NULL, SOCK_CLOEXEC);
    assert_int_equal(step(&ping, port, 1000), TCP_PING_ANSWERED);
    assert_int_equal(read(accepted, &byte, 1), 0);
    assert_int_equal(step(&ping, port, 1999), TCP_PING_NO_NEWS);
    assert_int_equal(ping.open, 0);
    (void)close(accepted);
    (void)close(server);
}

TEST(an_ipv6_address_answers)
{
    struct sockaddr_in6 address = {.sin6_family = AF_INET6, .sin6_addr = IN6ADDR_LOOPBACK_INIT};
    socklen_t size = sizeof(address);
    struct tcp_ping ping = {0};
    struct instant now = {0};
    int server = socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0);

    if (bind(server, (struct sockaddr *)&address, size) != 0) {
        (void)close(server);
        skip(); /* this machine has no IPv6 */
    }
    assert_int_equal(getsockname(server, (struct sockaddr *)&address, &size), 0);
    assert_int_equal(listen(server, 1), 0);
    assert_int_equal(tcp_ping_step(&ping, "::1", ntohs(address.sin6_port), now), TCP_PING_NO_NEWS);
    assert_int_equal(poll(&(struct pollfd){.fd = server, .events = POLLIN}, 1, 30000), 1);
    assert_int_equal(tcp_ping_step(&ping, "::1", ntohs(address.sin6_port), now), TCP_PING_ANSWERED);
    (void)close(server);
}
