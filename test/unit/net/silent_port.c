/* silent_port.c - a TCP port on the loopback that drops all packets, until it is told to answer. */
#include "unit/net/silent_port.h"

#include <errno.h>
#include <netinet/in.h>
#include <poll.h>
#include <stdbool.h>
#include <unistd.h>

#include "support/testing.h"

/* The kernel drops packets with a lower TTL (RFC 5082); on the loopback they have 64. A socket
 * filter would need CAP_NET_ADMIN. */
static void require_ttl(const struct silent_port *port, int ttl)
{
    bool v4 = port->address.ss_family == AF_INET;

    assert_int_equal(setsockopt(port->listener, v4 ? IPPROTO_IP : IPPROTO_IPV6,
                                v4 ? IP_MINTTL : IPV6_MINHOPCOUNT, &ttl, sizeof(ttl)),
                     0);
}

/* QEMU's user mode does not know the option (linux-user/syscall.c, do_setsockopt). */
void skip_unless_packets_can_be_dropped(void)
{
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    bool unknown =
        setsockopt(fd, IPPROTO_IP, IP_MINTTL, &(int){0}, sizeof(int)) != 0 && errno == ENOPROTOOPT;

    (void)close(fd);
    if (unknown) {
        skip();
    }
}

struct silent_port silent_port_open(int family)
{
    skip_unless_packets_can_be_dropped();

    struct sockaddr_in v4 = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    struct sockaddr_in6 v6 = {.sin6_family = AF_INET6, .sin6_addr = IN6ADDR_LOOPBACK_INIT};
    struct silent_port port = {.listener = socket(family, SOCK_STREAM | SOCK_CLOEXEC, 0),
                               .size = family == AF_INET ? sizeof(v4) : sizeof(v6)};
    const void *any_port = family == AF_INET ? (void *)&v4 : (void *)&v6;

    if (bind(port.listener, any_port, port.size) != 0) {
        (void)close(port.listener);
        skip();
    }
    assert_int_equal(getsockname(port.listener, (struct sockaddr *)&port.address, &port.size), 0);
    assert_int_equal(listen(port.listener, 16), 0);
    require_ttl(&port, 255);
    return port;
}

void silent_port_answer(const struct silent_port *port)
{
    require_ttl(port, 0);
}

int silent_port_dial(const struct silent_port *port)
{
    int fd = socket(port->address.ss_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);

    (void)connect(fd, (const struct sockaddr *)&port->address, port->size);
    return fd;
}

void silent_port_await(int fd)
{
    assert_int_equal(poll(&(struct pollfd){.fd = fd, .events = POLLOUT}, 1, 30000), 1);
}
