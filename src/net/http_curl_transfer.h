/* http_curl_transfer.h - one request and its reply, on one easy handle of libcurl. */
#ifndef NET_HTTP_CURL_TRANSFER_H
#define NET_HTTP_CURL_TRANSFER_H

#include <netinet/in.h>

#include <curl/curl.h>

#include "base/buffer.h"
#include "base/heap.h"
#include "net/http.h"
#include "net/http_curl_common.h"
#include "net/http_curl_health.h"
#include "net/http_curl_reply.h"
#include "net/http_curl_sockets.h"
#include "net/tcp_ping.h"
#include "wire/url.h"

enum { HTTP_HOST_SIZE = URL_HOST_SIZE_MAX + sizeof("[]:65535") };

/* Shared by all transfers of a client. */
struct http_origin {
    struct url url;
    char *ca_file; /* NULL: libcurl's default */
    bool no_proxy; /* the environment names no proxy */
    struct http_curl_trust trust;
    struct http_curl_sockets sockets;
    struct http_health health;
    char last_address[INET6_ADDRSTRLEN]; /* the last one that worked */
    /* The same as "+host:port:address", and a list of just that entry. */
    char last_entry[HTTP_HOST_SIZE + INET6_ADDRSTRLEN + sizeof("+:[]")];
    struct curl_slist last_entry_list;
    struct tcp_ping ping;   /* of the last address */
    struct instant ping_at; /* when route_ping() is due; zero: never */
};

/* A transfer that is zeroed except for origin is ready for transfer_start(). */
struct transfer {
    struct heap_entry deadline; /* must be first: heap entries are cast to transfers */
    struct transfer *next;      /* in the stack of unused or the queue of finished transfers */
    struct http_origin *origin;
    CURL *easy;     /* created on first use, then kept */
    CURLU *url;     /* created on first use, then kept */
    char *url_text; /* the text that url was parsed from */
    struct http_curl_headers headers;
    struct buffer sent;
    struct buffer received;
    struct http_plan plan;
    struct http_curl_reply header;
    size_t read;             /* how many bytes of the body on_read() has passed on */
    int attempts;            /* how often libcurl was about to send the request */
    struct instant asked_at; /* when asked_name was set */
    struct instant sent_at;
    int port;     /* the local port that the request was sent from, or 0 */
    bool may_lag; /* the reply is not urgent; see http_request */
    bool late;    /* libcurl was about to send the request after its deadline */
    bool resent;  /* libcurl was about to send the request a second time */
    bool stale;   /* libcurl was about to use a connection that is dead, or may be */
    bool too_large;
    bool asked_name;    /* libcurl has begun to look up the server's address */
    bool opened_socket; /* libcurl has an address, and has begun to connect to it */
    struct http_reply reply;
    char curl_message[CURL_ERROR_SIZE];
    ddblock_error error; /* holds the text of reply.message */
};

/* Prepares the transfer for this request, which is copied. False if there is no memory; then
 * transfer_fail_unsent() makes the reply. */
bool transfer_start(struct transfer *transfer, const struct http_request *request);

/* Creates the reply of a transfer that never reached libcurl because there was no memory. */
void transfer_fail_unsent(struct transfer *transfer);

/* Makes the reply of a transfer that libcurl has ended with this code. */
void transfer_finish(struct transfer *transfer, CURLcode code);

/* True if stopping the transfer now would block; see http_curl_awaits_name(). */
bool transfer_awaits_name(const struct transfer *transfer);

/* Leaves the easy handle with libcurl, because removing it during a name lookup would block.
 * libcurl reports the handle as failed as soon as the lookup ends. */
void transfer_leave_easy(struct transfer *transfer);

/* Fills in transfer->reply for a request whose deadline has passed. */
void transfer_give_up(struct transfer *transfer);

/* Wipes the request and the reply, and resets the transfer for reuse. The easy handle is kept. */
void transfer_clear(struct transfer *transfer);

/* Frees everything. In a forked child, libcurl's handles are leaked instead. */
void transfer_destroy(struct transfer *transfer, bool forked);

#endif
