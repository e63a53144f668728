/* route.c - decides where and for how long a request connects, by the rules in route.h. */
#include "net/route/route.h"

#include <string.h>

enum {
    /* One failure usually means that a single connection has died. After this many in a row, the
     * address may be out of date, or the network slow. */
    FAILING_FROM = 2,
    /* This allows for three round trips around the world and one lost SYN, which is resent after a
     * second (RFC 6298). If connecting takes longer, it is better to try another address. */
    CONNECT_MS = 2000,
    /* A request keeps this much of its time for the reply. */
    REPLY_MS = 200,
    /* getaddrinfo() does not report a time to live. The first value is libcurl's default. */
    ADDRESS_AGE_S = 60,
    FAILING_ADDRESS_AGE_S = 1,
    /* An expired answer is used after this wait: the "client response timer" of RFC 8767. */
    WAIT_MS_MAX = 1800,
};

static int64_t ms_until(struct instant now, struct instant end)
{
    return duration_to_ms(instant_until(now, end));
}

void router_init(struct router *router, enum router_source source, struct waker *waker)
{
    *router = (struct router){.source = source};
    redial_init(&router->redial);
    if (source != ROUTER_NO_BOOK) {
        address_book_init(&router->book, waker);
    }
}

void router_finish(struct router *router)
{
    redial_stop(&router->redial);
    address_book_finish(&router->book);
}

bool router_step(struct router *router, struct instant now, struct router_news *ret_news)
{
    ret_news->address = address_book_step(&router->book, now);
    ret_news->redial = redial_step(&router->redial, now);
    if (ret_news->address == ADDRESS_CHANGED) {
        probes_end_pause(&router->probes);
    }
    return ret_news->address != ADDRESS_NO_NEWS || ret_news->redial != REDIAL_NO_NEWS;
}

struct instant router_due(const struct router *router)
{
    return instant_min(address_book_due(&router->book), router->redial.due);
}

/* Rule 6. */
static void plan_after_failures(struct route *route, struct instant patient_until,
                                struct instant now)
{
    int64_t patient_ms = ms_until(now, patient_until) - REPLY_MS;

    if (route->router->failures.unconnected && patient_ms > CONNECT_MS) {
        route->connect_time = duration_from_ms(patient_ms);
        if (instant_before(route->give_up_at, patient_until)) {
            route->give_up_at = patient_until;
        }
    }
    route->probe = probes_begin(&route->router->probes, now, route->give_up_at);
}

struct route route_plan(struct router *router, const struct http_request *request,
                        struct instant now)
{
    struct route route = {
        .router = router,
        .failures = router->failures.count,
        .address_age_s = ADDRESS_AGE_S,
        .connect_time = duration_from_ms(CONNECT_MS),
        .search_until = request->search_until.ns != 0 ? request->search_until : INSTANT_NEVER,
        .give_up_at = request->give_up_at,
        .socket = -1,
    };

    if (route.failures >= FAILING_FROM) {
        route.address_age_s = FAILING_ADDRESS_AGE_S;
        plan_after_failures(&route, request->patient_until, now);
    }
    return route;
}

void route_leave_way_back(struct route *route, struct instant now)
{
    route->connect_time =
        duration_min(route->connect_time, instant_until(now, route->search_until));
}

/* A try gets the whole time again, except that a probe must keep its way back. */
struct duration route_begin_try(struct route *route, struct instant now)
{
    route->socket = -1;
    if (route->probe && route->address != ROUTE_UNASKED) {
        return instant_until(now, instant_add(route->asked_at, route->connect_time));
    }
    return route->connect_time;
}

/* False for an IP address, and for localhost and the names below it (RFC 6761, section 6.3). */
static bool needs_dns(const char *host)
{
    const char *dot = strrchr(host, '.');

    return strchr(host, ':') == NULL && host[strspn(host, "0123456789.")] != '\0' &&
           strcmp(dot != NULL ? dot + 1 : host, "localhost") != 0;
}

bool route_must_ask(const struct route *route, const struct url *url)
{
    return route->router->source != ROUTER_NO_BOOK && !route->proxied &&
           route->address == ROUTE_UNASKED && needs_dns(url->host);
}

/* Rules 2 and 3. */
static enum route_address judge_answer(const struct route *route, struct instant now)
{
    const struct address_book *book = &route->router->book;
    int64_t age_s = ms_until(book->answer.found_at, now) / 1000;

    if (!address_book_has_answer(book) || age_s >= route->address_age_s) {
        return ROUTE_AWAITED;
    }
    return route->failures > 0 && age_s >= FAILING_ADDRESS_AGE_S ? ROUTE_DOUBTED : ROUTE_CURRENT;
}

/* The wait counts from the first of the running lookups, so that a DNS server that is down costs
 * this time only once. But only heartbeats have unlimited attempts. After a refusal, other requests
 * wait again, or an outdated address would use up all of theirs at once. */
static struct instant start_of_wait(const struct route *route, struct instant now)
{
    bool is_heartbeat = !instant_is_never(route->search_until);

    return route->router->failures.refused && !is_heartbeat ? now : route->router->book.asked_at;
}

/* Rule 3. Without an old answer, there is nothing to do but wait. An impatient request then gets
 * its whole time to connect again. If it waited much longer first, an acquisition that does not
 * wait would have no time for its third try. */
static struct instant end_of_wait(const struct route *route, struct instant now)
{
    const struct address_book *book = &route->router->book;
    struct duration time = instant_until(now, instant_min(route->search_until, route->give_up_at));

    if (!address_book_has_answer(book)) {
        time = duration_min(route->connect_time, instant_until(now, route->give_up_at));
        return instant_add(now, route->impatient ? duration_scale(time, 1, 4) : time);
    }
    return instant_add(start_of_wait(route, now),
                       duration_min(duration_scale(time, 1, 2), duration_from_ms(WAIT_MS_MAX)));
}

/* True if the caller may look the name up beside the book. Each such lookup may leave threads
 * behind, even if it succeeds, so a host gets only one for each counted failure. */
static bool take_own_lookup(const struct route *route)
{
    struct router *router = route->router;

    if (router->book.started_at.ns == 0) { /* the host is new */
        router->own_lookups = 0;
    }
    if (router->source != ROUTER_BOOK_FIRST || address_book_has_answer(&router->book) ||
        route->failures <= router->own_lookups) {
        return false;
    }
    router->own_lookups++;
    return true;
}

enum route_order route_ask(struct route *route, const struct url *url, struct instant now)
{
    struct address_book *book = &route->router->book;

    route->asked_at = now;
    if (!address_book_select(book, url)) {
        route->address = ROUTE_CURRENT; /* the book is empty, so the caller looks the name up */
        return ROUTE_RESTART;
    }
    route->impatient = route->router->source == ROUTER_BOOK_FIRST && book->started_at.ns == 0;
    route->address = take_own_lookup(route) ? ROUTE_DOUBTED : judge_answer(route, now);
    if (route->address != ROUTE_CURRENT) {
        address_book_ask(book, now, route->give_up_at);
    }
    if (route->router->source == ROUTER_BOOK_IF_KNOWN && !address_book_has_answer(book)) {
        route->address = ROUTE_CURRENT;
    }
    route->wait_until = end_of_wait(route, now);
    return route->address == ROUTE_AWAITED ? ROUTE_CONTINUE : ROUTE_RESTART;
}

const char *route_addresses(const struct route *route)
{
    const struct address_book *book = &route->router->book;

    return route->address != ROUTE_UNASKED && address_book_has_answer(book) ? book->answer.text
                                                                            : NULL;
}

struct instant route_due(const struct route *route)
{
    return route->address == ROUTE_AWAITED ? route->wait_until : route->give_up_at;
}

/* Rule 1. */
enum route_order route_fall_back(struct route *route)
{
    if (address_book_has_answer(&route->router->book)) {
        route->address = ROUTE_EXPIRED;
    } else if (route->impatient && !route->lookup_failed) {
        route->address = ROUTE_DOUBTED;
    } else {
        return ROUTE_FAIL;
    }
    return ROUTE_RESTART;
}

/* Rule 4. DynamoDB's name gives other addresses every few seconds while the old ones keep working,
 * so a different answer alone is no reason to leave a connection. */
static enum route_order hear_other_answer(struct route *route)
{
    bool expired = route->address == ROUTE_EXPIRED;

    if (route->sent) {
        if (expired && route->lookup_failed && route->router->failures.unanswered) {
            route->give_up_at = instant_min(route->give_up_at, route->search_until);
        }
        return ROUTE_CONTINUE;
    }
    route->address = ROUTE_CURRENT;
    return expired || !redial_is_connected(route->socket) ? ROUTE_RESTART : ROUTE_CONTINUE;
}

/* Rule 3. Repeating a lookup costs little, while an outdated address can cost seconds. */
static enum route_order hear_failed_lookup(struct route *route, struct instant now)
{
    struct address_book *book = &route->router->book;
    bool repeats = !route->lookup_failed && route->failures == 0 && address_book_has_answer(book);

    route->lookup_failed = true;
    if (route->address != ROUTE_AWAITED) {
        return ROUTE_CONTINUE;
    }
    if (repeats) {
        address_book_ask(book, now, route->give_up_at);
        return ROUTE_CONTINUE;
    }
    return route_fall_back(route);
}

static enum route_order hear_lookup(struct route *route, enum address_news news, struct instant now)
{
    bool waits = route->address == ROUTE_AWAITED;

    if (news == ADDRESS_NO_NEWS || route->address == ROUTE_CURRENT) {
        return ROUTE_CONTINUE;
    }
    if (news == ADDRESS_NOT_FOUND) {
        return hear_failed_lookup(route, now);
    }
    if (news == ADDRESS_CHANGED && !waits) {
        return hear_other_answer(route);
    }
    route->address = ROUTE_CURRENT;
    return waits ? ROUTE_RESTART : ROUTE_CONTINUE;
}

/* Rule 5. The spare dials only a try's first address, since a restart begins there. From 8.10 on,
 * libcurl begins with IPv6 whatever the order, even without a route. So the first address of the
 * family that is in front replaces one of the other family. */
void route_dial(struct route *route, int socket, const struct sockaddr *address, socklen_t size,
                struct instant now)
{
    int family = address_book_family(&route->router->book);
    bool is_first = route->socket < 0 || (address->sa_family == family &&
                                          route->router->redial.address.ss_family != family);

    if (route->address != ROUTE_UNASKED && route->failures > 0 && is_first) {
        redial_watch(&route->router->redial, address, size, now);
    }
    if (!redial_is_unanswered(route->socket)) { /* IPv6 may fail while IPv4 is still dialling */
        route->socket = socket;
        route->redialled = false;
    }
}

static enum route_order hear_redial(struct route *route, enum redial_news news, struct instant now)
{
    if (news == REDIAL_NO_NEWS || route->sent || !redial_is_unanswered(route->socket)) {
        return ROUTE_CONTINUE;
    }
    if (news == REDIAL_CONNECTED) {
        return route->redialled ? ROUTE_RESTART : ROUTE_CONTINUE;
    }
    redial_dial(&route->router->redial, now);
    route->redialled = true;
    return ROUTE_CONTINUE;
}

enum route_order route_hear(struct route *route, struct router_news news, struct instant now)
{
    enum route_order order;

    if (route->address == ROUTE_UNASKED) {
        return ROUTE_CONTINUE;
    }
    order = hear_lookup(route, news.address, now);
    if (order == ROUTE_CONTINUE) {
        order = hear_redial(route, news.redial, now);
    }
    if (order == ROUTE_RESTART) {
        route->socket = -1;
    }
    return order;
}

static void note_failure(const struct route *route, enum route_ending ending)
{
    struct router_failures *failures = &route->router->failures;

    if (ending == ROUTE_TIMED_OUT) {
        failures->unconnected |= !route->sent;
        failures->unanswered |= route->sent && route->address != ROUTE_UNASKED;
    }
    failures->refused = ending == ROUTE_BROKEN && !route->sent;
    failures->unresolved = ending == ROUTE_UNRESOLVED;
}

/* A probe that went back to an open connection too late would time out there, and so close it. */
bool route_go_back(struct route *route, enum route_ending ending, struct instant now)
{
    struct probes *probes = &route->router->probes;

    if (!route->probe || route->sent ||
        ms_until(now, route->give_up_at) <= REPLY_MS + duration_to_ms(probes->error_time)) {
        return false;
    }
    note_failure(route, ending);
    probes_end(probes, now);
    route->probe = false;
    route->address = ROUTE_UNASKED;
    route->connect_time = duration_from_ms(CONNECT_MS);
    return true;
}

bool route_end(const struct route *route, enum route_ending ending, struct instant now)
{
    struct router *router = route->router;

    if (route->probe) {
        probes_end(&router->probes, now);
    }
    if (ending == ROUTE_GOOD_REPLY) {
        router->failures = (struct router_failures){0};
        return probes_note_good_reply(&router->probes) && route->probe;
    }
    if (ending == ROUTE_SERVER_ERROR) {
        probes_note_error(&router->probes, instant_until(route->sent_at, now));
    }
    if (route->failures >= router->failures.count && router->failures.count < FAILING_FROM) {
        router->failures.count++;
    }
    note_failure(route, ending);
    return false;
}
