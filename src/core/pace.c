/* pace.c - delays: backoff, jitter and poll periods. */
#include "core/pace.h"

#include <assert.h>

/* Full jitter, with the base delays of the AWS SDKs for DynamoDB ("Retry behavior", AWS SDKs and
 * Tools Reference Guide): 25 ms, and 1 s when throttled. Their maximum is 20 s; ours is shorter, so
 * that a waiter still notices a release soon. A delay is never 0, so that a store that fails at
 * once is not retried in a tight loop. */
enum { BACKOFF_MS = 25, BACKOFF_THROTTLED_MS = 1000, BACKOFF_MS_MAX = 5000 };
enum { RETRY_AFTER_MORE_MS = 5000 };

/* While one holder keeps a lock, the poll period grows by up to this factor. With the default
 * lease, a release is then still noticed within a second. */
enum { POLL_GROWTH = 3 };

struct duration pace_at_least_1_ms(struct duration duration)
{
    struct duration least = duration_from_ms(1);

    return duration.ns < least.ns ? least : duration;
}

struct duration pace_backoff(uint32_t failures, ddblock_status last_failure, uint32_t random)
{
    int64_t window_ms = last_failure == DDBLOCK_THROTTLED ? BACKOFF_THROTTLED_MS : BACKOFF_MS;

    for (uint32_t i = 1; i < failures && window_ms < BACKOFF_MS_MAX; i++) {
        window_ms *= 2;
    }
    if (window_ms > BACKOFF_MS_MAX) {
        window_ms = BACKOFF_MS_MAX;
    }
    return pace_at_least_1_ms(pace_jitter(duration_from_ms(window_ms), 0, 100, random));
}

/* Returns the delay before a retry. The store may have asked for a longer one (x-amz-retry-after).
 * Like the AWS SDKs, we then wait at most 5 s longer than our own backoff. */
struct duration pace_retry_after(uint32_t failures, ddblock_status last_failure,
                                 struct duration asked, uint32_t random)
{
    struct duration least = pace_backoff(failures, last_failure, random);
    struct duration most = {least.ns + duration_from_ms(RETRY_AFTER_MORE_MS).ns};

    return duration_min(asked.ns < least.ns ? least : asked, most);
}

/* Returns the delay before retrying the request that failed in this event. */
struct duration pace_retry(uint32_t failures, ddblock_status last_failure,
                           const struct event *event)
{
    struct duration asked =
        event->outcome != NULL ? event->outcome->retry_after : duration_from_ms(0);

    return pace_retry_after(event->quota_empty ? UINT32_MAX : failures, last_failure, asked,
                            event->random);
}

bool pace_has_tries_left(uint32_t failures, uint32_t tries)
{
    return failures < (tries > 0 ? tries : TRIES_DEFAULT);
}

/* True if another try is allowed after this many failures. No retry is allowed while the store's
 * retry quota, which limits the retries of all requests together, is used up. */
bool pace_may_retry(uint32_t failures, uint32_t tries, const struct event *event)
{
    return pace_has_tries_left(failures, tries) && !event->quota_empty;
}

/* A conflicting transaction ends within milliseconds, so the write is repeated soon: 40 times a
 * second on average, and 100 times at most. */
struct duration pace_conflict(uint32_t random)
{
    return pace_jitter(duration_from_ms(40), 25, 100, random);
}

struct duration pace_jitter(struct duration duration, uint32_t low_percent, uint32_t high_percent,
                            uint32_t random)
{
    uint32_t spread_permille = (high_percent - low_percent) * 10;
    uint32_t share = (uint32_t)(((uint64_t)spread_permille * random) >> 32);

    assert(low_percent <= high_percent);
    return duration_scale(duration, low_percent * 10 + share, 1000);
}

/* Returns the poll period for a waiter. It grows with the argument "held", the time for which the
 * holder has had the lock: the longer the hold, the less a late handoff matters. On average, the
 * handoff is late by about 1/32 of that time. */
struct duration pace_poll(struct duration poll, struct duration held)
{
    struct duration most =
        duration_min(duration_scale(poll, POLL_GROWTH, 1), duration_from_ms(POLL_MS_MAX));
    struct duration period = duration_min(duration_scale(held, 1, 16), most);

    return period.ns > poll.ns ? period : poll;
}

/* Returns the poll period of a waiter that the backend will wake when its turn comes. Such a waiter
 * still polls, because the waiters ahead of it may be stopped. It sleeps for as long as it has
 * waited so far, but polls at least three times during the holder's lease. */
struct duration pace_poll_until_woken(struct duration poll, struct duration waited,
                                      int64_t lease_ms)
{
    struct duration most =
        duration_from_ms(lease_ms / 3 < POLL_MS_MAX ? lease_ms / 3 : POLL_MS_MAX);
    struct duration period = duration_min(waited, most);

    return period.ns > poll.ns ? period : poll;
}

/* Returns for how long we reckon that a request without a reply may still be applied: five minutes,
 * with a margin that also allows for our own clock running fast. That is no guarantee. DynamoDB
 * accepts a signature for 15 minutes (see test/release/README.md), so a very late ghost
 * can outlast the sweeps. */
struct duration pace_ghost_life(const struct machine_config *config)
{
    struct duration life = duration_from_ms(5 * 60 * 1000 + 15 * 1000);

    return duration_scale(life, 1000000 + config->drift_ppm, 1000000);
}
