/* redial.c - notices the end of an outage sooner than TCP does. */
#include "net/route/redial.h"

#include <assert.h>
#include <poll.h>
#include <string.h>
#include <unistd.h>

enum { APART_MS = 250 };

/* A socket becomes writable when connecting has ended either way: connect(2), EINPROGRESS. */
bool redial_is_unanswered(int fd)
{
    return fd >= 0 && poll(&(struct pollfd){.fd = fd, .events = POLLOUT}, 1, 0) == 0;
}

bool redial_is_connected(int fd)
{
    struct sockaddr_storage peer;
    socklen_t size = sizeof(peer);

    return fd >= 0 && getpeername(fd, (struct sockaddr *)&peer, &size) == 0;
}

void redial_init(struct redial *redial)
{
    *redial = (struct redial){.spare = -1, .due = INSTANT_NEVER};
}

void redial_watch(struct redial *redial, const struct sockaddr *address, socklen_t size,
                  struct instant now)
{
    assert(size <= sizeof(redial->address));
    memcpy(&redial->address, address, size);
    redial->address_size = size;
    redial->due = instant_min(redial->due, instant_add(now, duration_from_ms(APART_MS)));
}

static void close_spare(struct redial *redial)
{
    if (redial->spare >= 0) {
        (void)close(redial->spare);
        redial->spare = -1;
    }
}

void redial_stop(struct redial *redial)
{
    close_spare(redial);
    redial->due = INSTANT_NEVER;
}

enum redial_news redial_step(struct redial *redial, struct instant now)
{
    if (redial->spare >= 0 && !redial_is_unanswered(redial->spare)) {
        bool connected = redial_is_connected(redial->spare);

        close_spare(redial);
        return connected ? REDIAL_CONNECTED : REDIAL_NO_NEWS;
    }
    if (instant_before(now, redial->due)) {
        return REDIAL_NO_NEWS;
    }
    redial_stop(redial);
    return REDIAL_DUE;
}

void redial_dial(struct redial *redial, struct instant now)
{
    if (redial->spare >= 0) {
        return;
    }
    redial->due = instant_add(now, duration_from_ms(APART_MS));
    redial->spare =
        socket(redial->address.ss_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (redial->spare >= 0) {
        (void)connect(redial->spare, (struct sockaddr *)&redial->address, redial->address_size);
    }
}
