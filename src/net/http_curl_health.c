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
    /* After a lookup has hung, there is no other for this long, so that several retries reach the
     * last address. A longer pause would find a server that has moved too late. For the one
     * exception, see may_ask_briefly(). */
    LOOKUP_PAUSE_MS = 1000,
    /* This is enough for a nearby name server, and takes little from those retries. */
    BRIEF_LOOKUP_MS = 40,
};

static long ms_until(struct instant now, struct instant end)
{
    return (long)duration_to_ms(instant_until(now, end));
}

static long search_ms(const struct http_plan *plan)
{
    return ms_until(plan->began, plan->search_until);
}

static bool is_patient(const struct http_plan *plan)
{
    return plan->connect_timeout_ms > CONNECT_TIMEOUT_MS;
}

static bool in_last_stretch(const struct http_plan *plan, struct instant now)
{
    return plan->last_stretch_at.ns != 0 && !instant_before(now, plan->last_stretch_at);
}

/* True if connecting has timed out, and no outage that is now over explains that. */
static bool doubts_address(const struct http_health *health)
{
    return health->unconnected && health->address_up_at.ns == 0;
}

/* libcurl takes a timeout of 0 as five minutes:
 * https://curl.se/libcurl/c/CURLOPT_CONNECTTIMEOUT_MS.html. */
static void limit_connecting(struct http_plan *plan, long timeout_ms)
{
    if (timeout_ms < plan->connect_timeout_ms) {
        plan->connect_timeout_ms = timeout_ms > 0 ? timeout_ms : 1;
    }
}

static void begin_probe(struct http_health *health, struct http_plan *plan)
{
    health->probe_at = plan->give_up_at;
    if (health->probe_pause_ms == 0) {
        health->probe_pause_ms = PROBE_PAUSE_MS_FIRST;
    } else if (health->probe_pause_ms < PROBE_PAUSE_MS_MAX) {
        health->probe_pause_ms *= 2;
    }
    if (plan->search_until.ns != 0 && !health->all_closed) {
        limit_connecting(plan, search_ms(plan));
    }
}

/* After a timeout, the last address gets little more time than it needed before, so that the name
 * is looked up several more times before the lock is at risk. */
static long short_try_ms(const struct http_health *health, const struct http_plan *plan)
{
    long more_ms = ms_until(plan->began, plan->give_up_at) / 5;

    if (plan->search_until.ns != 0 && search_ms(plan) / 3 < more_ms) {
        more_ms = search_ms(plan) / 3;
    }
    return health->handshake_ms + more_ms;
}

static void fall_back(struct http_health *health, struct http_plan *plan, struct instant now)
{
    plan->falls_back = true;
    plan->address_age_s = ADDRESS_AGE_S; /* the address reaches libcurl through its cache */
    plan->connect_timeout_ms = CONNECT_TIMEOUT_MS;
    if (doubts_address(health) && !in_last_stretch(plan, now)) {
        limit_connecting(plan, short_try_ms(health, plan));
    }
    if (health->address_hung && plan->search_until.ns != 0 && !in_last_stretch(plan, now)) {
        struct duration with_reply =
            duration_from_ms(2 * health->handshake_ms + search_ms(plan) / 2);

        plan->give_up_at = instant_min(plan->give_up_at, instant_add(now, with_reply));
    }
    health->fell_back = true;
    if (instant_is_never(health->look_up_at)) {
        health->look_up_at = instant_add(now, duration_from_ms(LOOKUP_PAUSE_MS));
    }
}

/* If the last address answers with errors, a request that has time for a slow lookup uses that
 * time. */
static bool skips_lookup(const struct http_health *health, const struct http_plan *plan,
                         struct instant now)
{
    bool prefers_lookup = health->server_error && is_patient(plan);

    return instant_is_never(health->look_up_at) ||
           (instant_before(now, health->look_up_at) && !prefers_lookup);
}

/* If the last address fails as well, the server may have moved while a single query was lost.
 * A short lease does not outlast the pause between lookups, so one heartbeat asks during it. A
 * slow link has too few retries to spare that time. */
static bool may_ask_briefly(const struct http_health *health, const struct http_plan *plan)
{
    return health->fallback_failed && !health->asked_briefly && health->handshake_ms < REPLY_MS &&
           plan->search_until.ns != 0 &&
           ms_until(plan->began, plan->give_up_at) >
               BRIEF_LOOKUP_MS + health->handshake_ms + REPLY_MS;
}

/* A lookup takes a round trip, which is up to half of a handshake. */
static long least_lookup_ms(const struct http_health *health, long request_ms)
{
    return request_ms / 10 > health->handshake_ms / 2 ? request_ms / 10 : health->handshake_ms / 2;
}

struct http_plan http_health_plan(struct http_health *health, const struct http_request *request,
                                  struct instant now)
{
    bool failing = health->failures >= FAILING_FROM;
    long patient_ms = ms_until(now, request->patient_until) - REPLY_MS;
    struct http_plan plan = {
        .began = now,
        .give_up_at = request->give_up_at,
        .connect_timeout_ms = CONNECT_TIMEOUT_MS,
        .lookup_ms = least_lookup_ms(health, ms_until(now, request->give_up_at)),
        .search_until = request->search_until,
        .last_stretch_at = request->last_stretch_at,
        .address_age_s = failing ? FAILING_ADDRESS_AGE_S : ADDRESS_AGE_S,
        .probe = failing && health->server_error && !instant_before(now, health->probe_at),
        .failures = health->failures,
    };

    /* From 8.16 on, libcurl caches a failed lookup too, which would make the retries fail unasked:
     * https://curl.se/libcurl/c/CURLOPT_DNS_CACHE_TIMEOUT.html. Nor may the last address pass for
     * the result of a lookup. */
    if (health->unresolved || health->fell_back) {
        plan.address_age_s = 0;
    }
    if (failing && health->unconnected && patient_ms > CONNECT_TIMEOUT_MS) {
        plan.connect_timeout_ms = patient_ms;
        if (instant_before(plan.give_up_at, request->patient_until)) {
            plan.give_up_at = request->patient_until;
        }
    }
    if (plan.probe) {
        begin_probe(health, &plan);
    } else if (skips_lookup(health, &plan, now) && may_ask_briefly(health, &plan)) {
        health->asked_briefly = plan.asks_briefly = true;
        plan.lookup_ms = BRIEF_LOOKUP_MS;
    } else if (skips_lookup(health, &plan, now)) {
        fall_back(health, &plan, now);
    } else if (health->look_up_at.ns != 0 && plan.search_until.ns != 0) {
        /* This lookup may hang as well, so leave time for the last address. */
        limit_connecting(&plan, health->handshake_ms + search_ms(&plan));
    }
    return plan;
}

static void pause_probes(struct http_health *health, struct instant now)
{
    int64_t pause_ms = health->probe_pause_ms > 0 ? health->probe_pause_ms : PROBE_PAUSE_MS_FIRST;

    health->probe_at = instant_add(now, duration_from_ms(pause_ms));
}

/* True if a lookup has hung, and the last address is now the better bet. An address can answer
 * pings and still be of no use, so if it is in doubt, one short lookup does not decide. */
static bool gives_up_on_lookup(const struct http_health *health, const struct http_plan *plan,
                               enum http_ending ending)
{
    return ending == HTTP_ENDING_LOOKUP_HUNG && !health->address_down && !plan->lookup_lost &&
           (!doubts_address(health) || health->lookup_hung || is_patient(plan));
}

static void note_failure(struct http_health *health, const struct http_plan *plan,
                         enum http_ending ending)
{
    if (health->knows_address && gives_up_on_lookup(health, plan, ending)) {
        health->look_up_at = INSTANT_NEVER;
    } else if (!health->knows_address || (ending == HTTP_ENDING_UNCONNECTED && plan->falls_back)) {
        health->look_up_at = (struct instant){0};
    }
    if (plan->falls_back) {
        health->address_up_at = (struct instant){0};
        health->fallback_failed = true;
    }
    health->unconnected |= ending == HTTP_ENDING_UNCONNECTED || ending == HTTP_ENDING_LOOKUP_HUNG;
    health->lookup_hung |= ending == HTTP_ENDING_LOOKUP_HUNG;
    health->server_error |= ending == HTTP_ENDING_SERVER_ERROR;
    health->unresolved = ending == HTTP_ENDING_UNRESOLVED;
}

/* A probe that went back to an open connection too late would time out there, and so close it. */
static bool has_time_for_another_way(const struct http_health *health, const struct http_plan *plan,
                                     struct instant now)
{
    return ms_until(now, plan->give_up_at) >
           REPLY_MS + (plan->probe ? health->error_ms : health->handshake_ms);
}

bool http_health_replan(struct http_health *health, struct http_plan *plan, enum http_ending ending,
                        struct instant now)
{
    bool may_fall_back =
        health->knows_address && !plan->falls_back &&
        (ending == HTTP_ENDING_UNRESOLVED || gives_up_on_lookup(health, plan, ending));

    if (!(plan->probe || may_fall_back) || !has_time_for_another_way(health, plan, now)) {
        return false;
    }
    note_failure(health, plan, ending);
    /* Repeating a quick lookup costs little, while an outdated address can cost seconds. */
    if (may_fall_back && ending == HTTP_ENDING_UNRESOLVED && !plan->looks_up_again &&
        ms_until(plan->began, now) < HTTP_QUICK_LOOKUP_MS) {
        plan->looks_up_again = true;
        plan->address_age_s = 0;
        return true;
    }
    if (plan->probe) {
        pause_probes(health, now);
        plan->probe = false;
        plan->connect_timeout_ms = CONNECT_TIMEOUT_MS;
    }
    if (may_fall_back) {
        fall_back(health, plan, now);
    }
    return true;
}

void http_health_note_ping(struct http_health *health, bool answered, struct instant now)
{
    if (!answered) {
        health->address_up_at = (struct instant){0};
    } else if (health->address_down) {
        health->address_up_at = now;
    }
    health->address_down = !answered;
}

/* True if a heartbeat needs the rest of its time for the last address. That overrides a lookup only
 * if the address is known to be up, or a lookup has hung before. */
static bool is_urgent(const struct http_health *health, const struct http_plan *plan,
                      struct instant now)
{
    return plan->search_until.ns != 0 &&
           ms_until(now, plan->search_until) <= health->handshake_ms &&
           (plan->probe || health->address_up_at.ns != 0 || health->lookup_hung);
}

bool http_health_interrupt(struct http_health *health, struct http_plan *plan,
                           struct instant asked_at, struct instant now)
{
    /* A lookup that began in an outage was probably lost, so it is repeated. That makes all locks
     * of a process connect at once, which those in their last stretch would not survive. */
    if (instant_before(asked_at, health->address_up_at)) {
        plan->lookup_lost = in_last_stretch(plan, now);
        return !plan->lookup_lost;
    }
    if (ms_until(asked_at, now) < plan->lookup_ms) {
        return false;
    }
    if (plan->asks_briefly) {
        plan->asks_briefly = false;
        fall_back(health, plan, now);
        return true;
    }
    return is_urgent(health, plan, now) &&
           gives_up_on_lookup(health, plan, HTTP_ENDING_LOOKUP_HUNG) &&
           http_health_replan(health, plan, HTTP_ENDING_LOOKUP_HUNG, now);
}

bool http_health_record(struct http_health *health, const struct http_plan *plan,
                        enum http_ending ending, struct instant now)
{
    bool only_failures = health->probe_pause_ms > 0; /* since the probe began */

    if (plan->probe) {
        pause_probes(health, now);
    }
    if (ending == HTTP_ENDING_GOOD) {
        /* The next probe still waits for probe_at. Otherwise a server that fails every other
         * request would be probed often. */
        *health = (struct http_health){
            .probe_at = health->probe_at,
            .handshake_ms = health->handshake_ms,
            .knows_address = health->knows_address,
        };
        return plan->probe && only_failures;
    }
    if (plan->failures >= health->failures && health->failures < FAILING_FROM) {
        health->failures++;
    }
    health->address_hung |= (plan->falls_back || plan->failures > 0) &&
                            ending == HTTP_ENDING_BROKEN && !instant_before(now, plan->give_up_at);
    note_failure(health, plan, ending);
    return false;
}
