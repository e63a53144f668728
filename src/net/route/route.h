/* route.h - decides where and for how long a request connects. It knows nothing of libcurl.
 *
 * 1. A client keeps the last DNS answer for its host, with the address that has worked in front,
 *    and a lookup that fails changes nothing.
 * 2. A new connection asks for a lookup if that answer is a minute old, or after a failure a second
 *    old; all requests share the lookups, which run beside them (address_book.h).
 * 3. A request waits for the lookup only if there is no answer, or the answer has expired. It uses
 *    an expired answer if the lookup fails or is late.
 * 4. A different answer restarts an unsent request, at most once.
 * 5. While a retry's SYN gets no answer, a spare socket dials, and its success restarts the retry
 *    (redial.h).
 * 6. After two failures, connecting gets more time if it has timed out, and one request at a time
 *    tries a new connection if the server has answered HTTP 5xx (probe.h).
 *
 * With ROUTER_NO_BOOK or a proxy, the caller looks names up, and only rule 6 applies.
 *
 * Rules 2 to 4 move a request through the states of route_address. It is UNASKED until it needs a
 * new connection. Then the answer's age and the failures since the last good reply decide:
 *
 *     the answer is           no failure   one failure   two or more
 *     under a second old      CURRENT      CURRENT       CURRENT
 *     under a minute old      CURRENT      DOUBTED       AWAITED
 *     older, or missing (a)   AWAITED      AWAITED       AWAITED
 *
 * DOUBTED and AWAITED ask for a lookup, whose news has these effects:
 *
 *     state     same answer        different answer          failed or late lookup
 *     UNASKED   -                  -                         -
 *     CURRENT   -                  -                         -
 *     AWAITED   CURRENT, connect   CURRENT, connect          EXPIRED, connect (b)
 *     DOUBTED   CURRENT            CURRENT, restart (c, d)   -
 *     EXPIRED   CURRENT            CURRENT, restart (d, e)   -
 *
 * a. With ROUTER_BOOK_IF_KNOWN, a missing answer starts a lookup, but the request is CURRENT. With
 *    ROUTER_BOOK_FIRST, the first two retries are DOUBTED, and so is the first request after a
 *    quarter of its wait; if a good reply comes before the book's answer, its address becomes the
 *    answer.
 * b. A lookup is late after half of the request's time, or 1.8 s at most. If no request has failed,
 *    a failed lookup is first repeated once. Without an old answer, the request fails instead: at
 *    the first failed lookup, or when its time to connect is over.
 * c. It does not restart if its socket has connected.
 * d. A request that was sent keeps its state, and never restarts.
 * e. A heartbeat that was sent gives up early, at search_until, if it has seen a lookup fail and an
 *    earlier request got no reply on a new connection. */
#ifndef NET_ROUTE_ROUTE_H
#define NET_ROUTE_ROUTE_H

#include "net/route/address_book.h"
#include "net/http.h"
#include "net/route/probe.h"
#include "net/route/redial.h"

/* Where new connections get their addresses. */
enum router_source {
    ROUTER_NO_BOOK,
    ROUTER_BOOK,
    ROUTER_BOOK_IF_KNOWN, /* until the book has an answer, the caller looks the name up too */
    ROUTER_BOOK_FIRST,    /* it does so only for a host's first request and two retries */
};

/* What has gone wrong since the last good reply. */
struct router_failures {
    unsigned count;   /* requests that were under way together count as one */
    bool unconnected; /* one ran out of time before it had a connection */
    bool unanswered;  /* one was sent on a new connection, and timed out */
    bool refused;     /* the last one failed to connect before its time was over */
    bool unresolved;  /* the last one found no address */
};

/* What all requests of a client share. */
struct router {
    enum router_source source;
    struct router_failures failures;
    unsigned own_lookups; /* how many the caller has made, with ROUTER_BOOK_FIRST */
    struct address_book book;
    struct redial redial;
    struct probes probes;
};

struct router_news {
    enum address_news address;
    enum redial_news redial;
};

enum route_address {
    ROUTE_UNASKED, /* the request has not asked the book */
    ROUTE_AWAITED, /* it waits for a lookup */
    ROUTE_CURRENT, /* it uses the book's answer */
    ROUTE_DOUBTED, /* the same, while a lookup checks that answer */
    ROUTE_EXPIRED, /* the same, although the answer has expired */
};

/* How one request connects. */
struct route {
    struct router *router;
    enum route_address address;
    unsigned failures;  /* the router's count when the request began */
    bool probe;         /* it must open a new connection */
    long address_age_s; /* an answer of this age has expired */
    struct duration connect_time;
    struct instant asked_at;     /* when it asked the book */
    struct instant wait_until;   /* for ROUTE_AWAITED */
    struct instant search_until; /* as in http_request, but INSTANT_NEVER for no limit */
    struct instant give_up_at;
    bool lookup_failed; /* since it asked the book */
    bool impatient;     /* it is a host's first request, with ROUTER_BOOK_FIRST */
    int socket;         /* the one of this try that is watched, or -1 */
    bool redialled;     /* the spare socket was opened after that one */
    bool proxied;       /* the caller sets these three */
    bool sent;
    struct instant sent_at;
};

/* What the caller must do with a request. */
enum route_order {
    ROUTE_CONTINUE, /* nothing, but route_due() may have changed */
    ROUTE_RESTART,  /* begin another try; the request has not been sent */
    ROUTE_FAIL,     /* end the request, since there is no address */
};

enum route_ending {
    ROUTE_GOOD_REPLY,
    ROUTE_SERVER_ERROR,
    ROUTE_UNRESOLVED,
    ROUTE_TIMED_OUT,
    ROUTE_BROKEN, /* any other failure */
};

/* The waker is woken when a lookup ends. */
void router_init(struct router *router, enum router_source source, struct waker *waker);

/* A forked child must not call this; see address_book_finish(). */
void router_finish(struct router *router);

/* Advances the lookups and the spare socket. True if there is news, which each request under way
 * must get through route_hear(). */
bool router_step(struct router *router, struct instant now, struct router_news *ret_news);

/* When router_step() is due, unless the waker or the spare socket is ready before. */
struct instant router_due(const struct router *router);

/* Plans a new request. */
struct route route_plan(struct router *router, const struct http_request *request,
                        struct instant now);

/* Shortens a probe, so that a heartbeat has time to go back to an open connection. */
void route_leave_way_back(struct route *route, struct instant now);

/* Begins a try, and returns how long it may take to connect. */
struct duration route_begin_try(struct route *route, struct instant now);

/* True if a try that needs a new connection must stop and call route_ask(). */
bool route_must_ask(const struct route *route, const struct url *url);

/* Asks the book for addresses. Returns ROUTE_RESTART, or ROUTE_CONTINUE if the request waits. */
enum route_order route_ask(struct route *route, const struct url *url, struct instant now);

/* Returns the text of the book's answer if the request should use it, and otherwise NULL. */
const char *route_addresses(const struct route *route);

/* Records that a try has opened a socket for this address. */
void route_dial(struct route *route, int socket, const struct sockaddr *address, socklen_t size,
                struct instant now);

enum route_order route_hear(struct route *route, struct router_news news, struct instant now);

/* When the wait for a lookup ends, or else the request. */
struct instant route_due(const struct route *route);

/* Ends a wait for a lookup that has failed or is late. */
enum route_order route_fall_back(struct route *route);

/* Handles a try that has failed. True if it was an unsent probe, which should now use an open
 * connection. The request has then not ended. */
bool route_go_back(struct route *route, enum route_ending ending, struct instant now);

/* Records how a request has ended. True if the client's other connections should be replaced. */
bool route_end(const struct route *route, enum route_ending ending, struct instant now);

#endif
