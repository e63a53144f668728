/* http_curl_route.h - makes a transfer connect as its plan says, and learns from how that went.
 *
 * http_curl_health.h makes the plans. */
#ifndef NET_HTTP_CURL_ROUTE_H
#define NET_HTTP_CURL_ROUTE_H

#include "net/http_curl_transfer.h"

/* Writes the request's destination as "host:port". */
void route_name_host(const struct transfer *transfer, char target[HTTP_HOST_SIZE]);

/* Returns the first plan for a request. */
struct http_plan route_plan(struct http_origin *origin, const struct http_request *request);

/* Prepares the easy handle for a try with transfer->plan. False if there is no memory. */
bool route_prepare(struct transfer *transfer);

/* True if a transfer that libcurl has ended with this code was not sent, and should be prepared and
 * tried again at once. This may change its plan. */
bool route_find_another(struct transfer *transfer, CURLcode code);

/* Schedules route_ping(), in case a transfer that has begun to connect gets stuck. */
void route_watch(const struct transfer *transfer);

/* Pings the last address if any of these running transfers is stuck, and updates ping_at. */
void route_ping(struct http_origin *origin, const struct heap *running);

/* Returns a running transfer that should give up its name lookup and be tried again, or NULL. This
 * may change its plan. */
struct transfer *route_interrupt(const struct heap *running);

/* Records how a transfer has ended. Its reply must have been filled in. */
void route_record(const struct transfer *transfer, CURLcode code);

#endif
