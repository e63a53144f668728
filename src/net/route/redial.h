/* redial.h - notices the end of an outage sooner than TCP does.
 *
 * TCP resends a lost SYN after a second at best (RFC 6298). So beside the sockets that get no
 * answer, one spare socket dials four times a second. It carries no data. The other sockets stay,
 * in case the link is only slow. */
#ifndef NET_ROUTE_REDIAL_H
#define NET_ROUTE_REDIAL_H

#include <sys/socket.h>

#include "base/time.h"

struct redial {
    struct sockaddr_storage address;
    socklen_t address_size;
    int spare;          /* becomes writable when redial_step() has news; -1: none */
    struct instant due; /* of the next spare; INSTANT_NEVER: nothing is watched */
};

enum redial_news {
    REDIAL_NO_NEWS,
    REDIAL_DUE,       /* redialling ends unless somebody calls redial_dial() now */
    REDIAL_CONNECTED, /* the address has answered the spare socket */
};

void redial_init(struct redial *redial);

/* Records that a socket is about to connect to this address. */
void redial_watch(struct redial *redial, const struct sockaddr *address, socklen_t size,
                  struct instant now);

/* Closes the spare socket if it has connected, has failed, or has had its time. */
enum redial_news redial_step(struct redial *redial, struct instant now);

/* Opens the spare socket, unless it is open. */
void redial_dial(struct redial *redial, struct instant now);

/* Closes the spare socket, and stops watching. */
void redial_stop(struct redial *redial);

/* True if this socket has neither connected nor failed. Both functions accept -1. */
bool redial_is_unanswered(int fd);

bool redial_is_connected(int fd);

#endif
