/* http_curl_health.h - decides from a client's recent failures how its next request connects.
 *
 * One failure changes nothing: usually a single connection has died, and the known address still
 * works, even if the name server does not. If a lookup fails, the last address that worked is used,
 * much as in RFC 8767. docs/protocol.md, "Connections". */
#ifndef NET_HTTP_CURL_HEALTH_H
#define NET_HTTP_CURL_HEALTH_H

#include "net/http.h"

/* A name server that works answers within this time. */
enum { HTTP_QUICK_LOOKUP_MS = 200 };

enum http_ending {
    HTTP_ENDING_GOOD,         /* a reply with a status below 500 */
    HTTP_ENDING_SERVER_ERROR, /* any other reply */
    HTTP_ENDING_UNRESOLVED,   /* the name lookup failed */
    HTTP_ENDING_LOOKUP_HUNG,  /* the time was over during the name lookup */
    HTTP_ENDING_UNCONNECTED,  /* the time was over before there was a connection, for another reason
                               */
    HTTP_ENDING_BROKEN,       /* any other failure */
};

/* What has happened since the last good reply. Only the last fields outlast one. It starts zeroed.
 */
struct http_health {
    unsigned failures;    /* requests that were under way together count as one */
    bool unconnected;     /* one of them ran out of time before it had a connection */
    bool unresolved;      /* the last one ended as HTTP_ENDING_UNRESOLVED */
    bool fell_back;       /* one of them used the last address, which libcurl may have cached */
    bool fallback_failed; /* such a request has failed too */
    bool address_hung;    /* such a request, or a retry, was sent and timed out */
    bool lookup_hung;     /* one of them ended as HTTP_ENDING_LOOKUP_HUNG */
    bool asked_briefly;   /* one of them had http_plan.asks_briefly */
    bool server_error;    /* one of them ended as HTTP_ENDING_SERVER_ERROR */
    bool all_closed;      /* a probe would have no connection to go back to */
    bool address_down;    /* the last address does not answer pings */
    /* When it began to answer them again. Zero: it has not, or a request to it has failed since. */
    struct instant address_up_at;
    long error_ms;          /* how long the latest server error took to arrive */
    int64_t probe_pause_ms; /* the pause after the latest probe; 0 before the first */
    /* After a lookup has hung, requests use the last address without a lookup until then. Zero:
     * none has hung, or that address could not be reached either. INSTANT_NEVER: the next request
     * sets the time. */
    struct instant look_up_at;

    struct instant probe_at;
    long handshake_ms;  /* how long the newest connection took, without its name lookup */
    bool knows_address; /* there is a last address to fall back on */
};

/* How one request connects. */
struct http_plan {
    struct instant began;
    struct instant give_up_at;
    struct instant search_until;    /* as in http_request */
    struct instant last_stretch_at; /* as in http_request */
    long connect_timeout_ms;
    long lookup_ms;      /* a name lookup does not give way to the last address before this */
    long address_age_s;  /* the result of an older name lookup is not used */
    bool probe;          /* it opens a new connection, in search of a server that works */
    bool looks_up_again; /* its first name lookup has failed */
    bool asks_briefly;   /* its name lookup gives way right after lookup_ms */
    bool lookup_lost;    /* it waits for a lookup that began in an outage */
    bool falls_back;     /* it uses the last address that worked instead of a lookup */
    unsigned failures;   /* http_health.failures when the request began */
};

struct http_plan http_health_plan(struct http_health *health, const struct http_request *request,
                                  struct instant now);

/* Handles a request that has failed before it was sent. Returns true, with a changed plan, if it
 * should at once be tried in another way. It has then not ended. */
bool http_health_replan(struct http_health *health, struct http_plan *plan, enum http_ending ending,
                        struct instant now);

/* Records whether the last address has answered a ping. */
void http_health_note_ping(struct http_health *health, bool answered, struct instant now);

/* Like http_health_replan(), for a request that has waited for a name lookup since asked_at. If the
 * result is false, it keeps waiting. */
bool http_health_interrupt(struct http_health *health, struct http_plan *plan,
                           struct instant asked_at, struct instant now);

/* Records how a request has ended. Returns true if it was a probe that succeeded while all other
 * requests were failing. The other connections should then be replaced. */
bool http_health_record(struct http_health *health, const struct http_plan *plan,
                        enum http_ending ending, struct instant now);

#endif
