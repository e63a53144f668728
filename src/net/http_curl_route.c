/* http_curl_route.c - makes a transfer connect as its plan says, and learns from how that went. */
#include "net/http_curl_route.h"

#include <stdio.h>
#include <string.h>

#include "base/clock.h"
#include "net/http_curl_old.h"

/* Pings are rare, so they are polled at this interval instead of being part of the event loop. */
enum { PING_POLL_MS = 20 };

void route_name_host(const struct transfer *transfer, char target[HTTP_HOST_SIZE])
{
    struct url url = transfer->origin->url;

    (void)url_parse(bytes_from_string(transfer->url_text), &url);
    (void)snprintf(target, HTTP_HOST_SIZE, strchr(url.host, ':') != NULL ? "[%s]:%u" : "%s:%u",
                   url.host, (unsigned)url.port);
}

struct http_plan route_plan(struct http_origin *origin, const struct http_request *request)
{
    struct http_health *health = &origin->health;

    health->all_closed = health->server_error && !http_curl_sockets_has_usable(&origin->sockets);
    return http_health_plan(health, request, clock_now());
}

bool route_prepare(struct transfer *transfer)
{
    const struct http_plan *plan = &transfer->plan;
    bool ok = true;

    HTTP_CURL_SET(ok, transfer->easy, CURLOPT_FRESH_CONNECT,
                  (long)(plan->probe || transfer->stale));
    HTTP_CURL_SET(ok, transfer->easy, CURLOPT_RESOLVE,
                  plan->falls_back ? &transfer->origin->last_entry_list : NULL);
    transfer->stale = false;
    transfer->asked_name = false;
    transfer->opened_socket = false;
    transfer->curl_message[0] = '\0';
    return ok && http_curl_set_connect_limits(transfer->easy, plan->connect_timeout_ms,
                                              plan->address_age_s);
}

static bool is_looking_up(const struct transfer *transfer)
{
    return transfer->asked_name && !transfer->opened_socket && transfer->attempts == 0;
}

static enum http_ending failure_of(const struct transfer *transfer, CURLcode code)
{
    if (code == CURLE_COULDNT_RESOLVE_HOST || code == CURLE_COULDNT_RESOLVE_PROXY) {
        return HTTP_ENDING_UNRESOLVED;
    }
    if (code != CURLE_OPERATION_TIMEDOUT || transfer->attempts > 0) {
        return HTTP_ENDING_BROKEN;
    }
    return is_looking_up(transfer) ? HTTP_ENDING_LOOKUP_HUNG : HTTP_ENDING_UNCONNECTED;
}

/* Keeps the address of a new connection that has worked. Only a verified certificate shows that an
 * old address still belongs to the server, and with a proxy the address would be the proxy's.
 *
 * CURLOPT_RESOLVE puts the entry into libcurl's cache when a transfer starts, and the plus sign
 * lets it expire there: https://curl.se/libcurl/c/CURLOPT_RESOLVE.html. Before 7.87 we disable that
 * cache; see http_curl_set_connect_limits(). */
static void keep_address(const struct transfer *transfer)
{
    struct http_origin *origin = transfer->origin;
    char host[HTTP_HOST_SIZE];
    char *address = NULL;

    (void)curl_easy_getinfo(transfer->easy, CURLINFO_PRIMARY_IP, &address);
    if (!origin->url.tls || !origin->no_proxy || !http_curl_is_since(0x075700) || address == NULL ||
        address[0] == '\0') {
        return;
    }
    route_name_host(transfer, host);
    (void)snprintf(origin->last_entry, sizeof(origin->last_entry),
                   strchr(address, ':') != NULL ? "+%s:[%s]" : "+%s:%s", host, address);
    (void)snprintf(origin->last_address, sizeof(origin->last_address), "%s", address);
    origin->last_entry_list.data = origin->last_entry;
    origin->health.knows_address = true;
}

/* The host can change with the credentials, since each account has its own endpoint. */
static bool knows_address(const struct transfer *transfer)
{
    char host[HTTP_HOST_SIZE];

    route_name_host(transfer, host);
    return strncmp(transfer->origin->last_entry + 1, host, strlen(host)) == 0;
}

bool route_find_another(struct transfer *transfer, CURLcode code)
{
    if (transfer->stale) {
        return true;
    }
    if (transfer->attempts > 0 || code == CURLE_OK || code == CURLE_OUT_OF_MEMORY) {
        return false;
    }
    transfer->origin->health.knows_address = knows_address(transfer);
    return http_health_replan(&transfer->origin->health, &transfer->plan,
                              failure_of(transfer, code), clock_now());
}

static bool may_be_stuck(const struct transfer *transfer)
{
    return transfer->attempts == 0 && transfer->origin->health.knows_address &&
           (is_looking_up(transfer) || transfer->origin->health.failures > 0);
}

void route_watch(const struct transfer *transfer)
{
    if (transfer->origin->ping_at.ns == 0 && may_be_stuck(transfer)) {
        transfer->origin->ping_at =
            instant_add(clock_now(), duration_min(duration_from_ms(HTTP_QUICK_LOOKUP_MS),
                                                  duration_from_ms(transfer->plan.lookup_ms)));
    }
}

void route_ping(struct http_origin *origin, const struct heap *running)
{
    struct instant now = clock_now();
    enum tcp_ping_result result;
    bool stuck = false;

    for (size_t i = 0; i < running->size && !stuck; i++) {
        stuck = may_be_stuck((const struct transfer *)running->entries[i]);
    }
    if (!stuck) {
        tcp_ping_stop(&origin->ping);
        origin->ping_at = (struct instant){0};
        return;
    }
    result = tcp_ping_step(&origin->ping, origin->last_address, origin->url.port, now);
    if (result != TCP_PING_NO_NEWS) {
        http_health_note_ping(&origin->health, result == TCP_PING_ANSWERED, now);
    }
    origin->ping_at = instant_add(now, duration_from_ms(PING_POLL_MS));
}

struct transfer *route_interrupt(const struct heap *running)
{
    for (size_t i = 0; i < running->size; i++) {
        struct transfer *transfer = (struct transfer *)running->entries[i];

        if (is_looking_up(transfer) && knows_address(transfer) &&
            http_health_interrupt(&transfer->origin->health, &transfer->plan, transfer->asked_at,
                                  clock_now())) {
            return transfer;
        }
    }
    return NULL;
}

/* Both times count from the start of the transfer:
 * https://curl.se/libcurl/c/curl_easy_getinfo.html, "Times". */
static long handshake_ms(CURL *easy)
{
    curl_off_t resolved_us = 0;
    curl_off_t ready_us = 0;

    (void)curl_easy_getinfo(easy, CURLINFO_NAMELOOKUP_TIME_T, &resolved_us);
    (void)curl_easy_getinfo(easy, CURLINFO_PRETRANSFER_TIME_T, &ready_us);
    return ready_us > resolved_us ? (long)((ready_us - resolved_us) / 1000) : 0;
}

/* True if the last address has answered, but not as DynamoDB does, for example as a load balancer
 * whose service has moved. DynamoDB's errors have status 400 or 5xx:
 * https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/Programming.Errors.html. */
static bool is_misdirected(const struct transfer *transfer)
{
    int status = transfer->reply.status;

    return transfer->plan.falls_back && status >= 300 && status < 500 && status != 400;
}

void route_record(const struct transfer *transfer, CURLcode code)
{
    struct http_origin *origin = transfer->origin;
    enum http_ending ending = failure_of(transfer, code);

    if (is_misdirected(transfer)) {
        http_curl_sockets_doubt(&origin->sockets, clock_now());
    } else if (transfer->reply.result == HTTP_REPLIED) {
        ending = transfer->reply.status < 500 ? HTTP_ENDING_GOOD : HTTP_ENDING_SERVER_ERROR;
        if (ending == HTTP_ENDING_SERVER_ERROR) {
            origin->health.error_ms =
                (long)duration_to_ms(instant_until(transfer->sent_at, clock_now()));
        }
        if (transfer->opened_socket) {
            origin->health.handshake_ms = handshake_ms(transfer->easy);
            keep_address(transfer);
        }
    }
    if (http_health_record(&origin->health, &transfer->plan, ending, clock_now())) {
        http_curl_sockets_doubt_others(&origin->sockets, transfer->port);
    }
}
