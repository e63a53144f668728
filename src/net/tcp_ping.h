/* tcp_ping.h - finds out whether an address accepts TCP connections, without blocking.
 *
 * A ping is a connection that is closed as soon as it is open. It carries no data. */
#ifndef NET_TCP_PING_H
#define NET_TCP_PING_H

#include <stdbool.h>
#include <stdint.h>

#include "base/time.h"

enum tcp_ping_result {
    TCP_PING_NO_NEWS,
    TCP_PING_ANSWERED,
    TCP_PING_UNANSWERED, /* no connection was accepted for a second */
};

/* This struct starts zeroed. */
struct tcp_ping {
    int sockets[2]; /* the first ping of a round, which stays open for a slow link, and the latest
                     */
    unsigned open;  /* how many of those are open */
    unsigned sent;  /* the pings of this round */
    struct instant next_at;
};

/* Looks for an answer, and sends the next ping if it is due. The address is numeric. */
enum tcp_ping_result tcp_ping_step(struct tcp_ping *ping, const char *address, uint16_t port,
                                   struct instant now);

/* Closes the sockets. A later step begins a new round. */
void tcp_ping_stop(struct tcp_ping *ping);

#endif
