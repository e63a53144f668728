/* tcp_ping.c - finds out whether an address accepts TCP connections, without blocking. */
#include "net/tcp_ping.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

/* TCP resends a lost SYN only after a second (RFC 6298), so new sockets notice the end of an outage
 * sooner. A server that answers gets only one connection in the time of a round. */
enum { ROUND_MS = 1000, PINGS_PER_ROUND = 4 };

/* Returns a socket that has begun to connect, or -1. A failure to connect shows as no answer. */
static int send_ping(const char *address, uint16_t port)
{
    struct sockaddr_in v4 = {.sin_family = AF_INET, .sin_port = htons(port)};
    struct sockaddr_in6 v6 = {.sin6_family = AF_INET6, .sin6_port = htons(port)};
    bool is_v4 = inet_pton(AF_INET, address, &v4.sin_addr) == 1;
    int fd;

    if (!is_v4 && inet_pton(AF_INET6, address, &v6.sin6_addr) != 1) {
        return -1;
    }
    fd = socket(is_v4 ? AF_INET : AF_INET6, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (fd >= 0) {
        (void)connect(fd, is_v4 ? (struct sockaddr *)&v4 : (struct sockaddr *)&v6,
                      is_v4 ? sizeof(v4) : sizeof(v6));
    }
    return fd;
}

/* getpeername(2) fails with ENOTCONN unless the socket is connected. */
static bool has_answer(const struct tcp_ping *ping)
{
    for (unsigned i = 0; i < ping->open; i++) {
        struct sockaddr_storage peer;
        socklen_t size = sizeof(peer);

        if (getpeername(ping->sockets[i], (struct sockaddr *)&peer, &size) == 0) {
            return true;
        }
    }
    return false;
}

static void keep_sockets(struct tcp_ping *ping, unsigned count)
{
    while (ping->open > count) {
        (void)close(ping->sockets[--ping->open]);
    }
}

void tcp_ping_stop(struct tcp_ping *ping)
{
    keep_sockets(ping, 0);
    ping->sent = 0;
}

enum tcp_ping_result tcp_ping_step(struct tcp_ping *ping, const char *address, uint16_t port,
                                   struct instant now)
{
    int fd;

    if (has_answer(ping)) {
        tcp_ping_stop(ping);
        ping->next_at = instant_add(now, duration_from_ms(ROUND_MS));
        return TCP_PING_ANSWERED;
    }
    if (instant_before(now, ping->next_at)) {
        return TCP_PING_NO_NEWS;
    }
    if (ping->sent == PINGS_PER_ROUND) {
        tcp_ping_stop(ping);
        return TCP_PING_UNANSWERED;
    }
    keep_sockets(ping, 1);
    fd = send_ping(address, port);
    if (fd >= 0) {
        ping->sockets[ping->open++] = fd;
        ping->sent++;
    }
    ping->next_at = instant_add(now, duration_from_ms(ROUND_MS / PINGS_PER_ROUND));
    return TCP_PING_NO_NEWS;
}
