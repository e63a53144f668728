/* http_curl_health.c - decides from a client's recent failures how its next request connects. */
#include "net/http_curl_health.h"

enum {
    /* After this many failures in a row, the address may be out of date, or the network slow. */
    FAILING_FROM = 2,
    /* This allows for three round trips around the world and one lost SYN, which is resent after a
     * second (RFC 6298). If connecting takes longer, it is better to try another address. */
    CONNECT_TIMEOUT_MS = 2000,
    /* A patient request keeps this much of its time for the reply. */
    REPLY_MS = 200,
    /* libcurl ignores the time to live of an address. The first value is its default. */
    ADDRESS_AGE_S = 60,
    FAILING_ADDRESS_AGE_S = 1,
    /* A handshake costs both sides far more than a request. So while a server answers with errors,
     * only one request at a time tries a new connection, and the pause after it doubles. */
    PROBE_PAUSE_MS_FIRST = 1000,
    PROBE_PAUSE_MS_MAX = 8000,
};

struct http_plan http_health_plan(struct http_health *health, const struct http_request *request,
                                  struct instant now)
{
    bool failing = health->failures >= FAILING_FROM;
    int64_t patient_ms = duration_to_ms(instant_until(now, request->patient_until)) - REPLY_MS;
    struct http_plan plan = {
        .give_up_at = request->give_up_at,
        .connect_timeout_ms = CONNECT_TIMEOUT_MS,
        .address_age_s = failing ? FAILING_ADDRESS_AGE_S : ADDRESS_AGE_S,
        .probe = failing && health->server_error && !instant_before(now, health->probe_at),
        .failures = health->failures,
    };

    /* From 8.16 on, libcurl caches a failed lookup too, which would make the retries fail unasked:
     * https://curl.se/libcurl/c/CURLOPT_DNS_CACHE_TIMEOUT.html. */
    if (health->unresolved) {
        plan.address_age_s = 0;
    }
    if (failing && health->unconnected && patient_ms > CONNECT_TIMEOUT_MS) {
        plan.connect_timeout_ms = (long)patient_ms;
        if (instant_before(plan.give_up_at, request->patient_until)) {
            plan.give_up_at = request->patient_until;
        }
    }
    if (plan.probe) {
        health->probe_at = plan.give_up_at;
        if (health->probe_pause_ms == 0) {
            health->probe_pause_ms = PROBE_PAUSE_MS_FIRST;
        } else if (health->probe_pause_ms < PROBE_PAUSE_MS_MAX) {
            health->probe_pause_ms *= 2;
        }
    }
    return plan;
}

bool http_health_record(struct http_health *health, const struct http_plan *plan,
                        enum http_ending ending, struct instant now)
{
    bool only_failures = health->probe_pause_ms > 0; /* since the probe began */

    if (plan->probe) {
        health->probe_at = instant_add(
            now, duration_from_ms(only_failures ? health->probe_pause_ms : PROBE_PAUSE_MS_FIRST));
    }
    if (ending == HTTP_ENDING_GOOD) {
        /* The pause stays, or a server that fails every other request would be probed often. */
        *health = (struct http_health){.probe_at = health->probe_at};
        return plan->probe && only_failures;
    }
    if (plan->failures >= health->failures && health->failures < FAILING_FROM) {
        health->failures++;
    }
    health->unconnected |= ending == HTTP_ENDING_UNCONNECTED;
    health->server_error |= ending == HTTP_ENDING_SERVER_ERROR;
    health->unresolved = ending == HTTP_ENDING_UNRESOLVED;
    return false;
}
