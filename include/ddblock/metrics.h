/* metrics.h - the metrics of a store. Programs include ddblock.h, which has the general rules. */
#ifndef DDBLOCK_METRICS_H
#define DDBLOCK_METRICS_H

#include "lock.h"

#ifdef __cplusplus
extern "C" {
#endif

/* ------------------------------------------------------------------ histograms */

/* The number of buckets in a ddblock_histogram. */
#define DDBLOCK_HISTOGRAM_BUCKETS 32

/* The upper bound of the first bucket of a ddblock_histogram, in microseconds. */
#define DDBLOCK_HISTOGRAM_FIRST_US UINT64_C(64)

/* How long something took. */
typedef struct ddblock_histogram {
    /* The first bucket counts durations up to DDBLOCK_HISTOGRAM_FIRST_US microseconds. The upper
     * bound of each further bucket is twice that of the one before, and the last bucket counts
     * everything longer. */
    uint64_t buckets[DDBLOCK_HISTOGRAM_BUCKETS];
    uint64_t sum_us; /* the sum of all durations */
} ddblock_histogram;

/* ------------------------------------------------------------------ the metrics of a store
 *
 * The metrics count what has happened in a store and all its clients since it was opened, and
 * report its current state. Each number is consistent by itself, but two numbers may be read at
 * slightly different times. */

/* The counters and histograms of a store. They only grow, except locks_held, locks_waiting,
 * locks_sweeping and the margins of heartbeats. The fields whose names begin with
 * "requests_failed_", and requests_throttled, break requests_failed down by cause. */
typedef struct ddblock_metrics {
    /* Acquisitions that were started. When one ends, it is also counted in one of the next six
     * fields or in acquisitions_done. */
    uint64_t acquisitions;
    uint64_t acquired_fresh;         /* there was no item */
    uint64_t acquired_released;      /* the last holder had released the lock */
    uint64_t acquired_taken_over;    /* the lock was taken over from a dead holder */
    uint64_t not_acquired;           /* another holder has the lock */
    uint64_t acquisitions_cancelled; /* the program ended the wait */
    uint64_t acquisitions_failed;    /* there was an error */

    uint64_t at_risk;             /* times that less than a third of a lease was left */
    uint64_t lost_lease_ended;    /* the lock was not renewed in time */
    uint64_t lost_taken;          /* somebody else had the lock */
    uint64_t lost_broken;         /* somebody had broken the lock */
    uint64_t lost_gone;           /* the lock's item had been deleted */
    uint64_t released;            /* not counting locks that were lost */
    uint64_t releases_in_doubt;   /* releases that got no reply */
    uint64_t releases_failed;     /* releases that the store did not carry out */
    uint64_t heartbeats_withheld; /* times that max_hold_ms or the watchdog withheld a heartbeat */

    uint64_t requests_acquire;     /* including requests to join a queue */
    uint64_t requests_take_over;   /* requests to take over a dead holder's lock */
    uint64_t requests_renew;       /* heartbeats */
    uint64_t requests_release;     /* including requests to leave a queue */
    uint64_t requests_read;        /* eventually consistent reads */
    uint64_t requests_read_latest; /* strongly consistent reads */
    uint64_t requests_break;       /* requests to break a lock, raise its token or reset its job */
    uint64_t requests_list;        /* pages of lists */
    uint64_t requests_refused;     /* the condition did not hold */
    uint64_t requests_in_doubt;    /* there was no reply */
    uint64_t requests_failed;      /* the store did not carry the request out */
    uint64_t requests_throttled;   /* failed requests that were throttled */
    uint64_t requests_retried;     /* requests sent because the previous one got no reply */
    uint64_t requests_unsent;      /* not sent, for lack of a connection or of memory */
    uint64_t write_units;          /* an estimate of the capacity that DynamoDB counts, for items up
                                      to 1 KB: a unit for each write, even one that was refused */
    uint64_t read_half_units;      /* read capacity in half units: 1 for each read, or 2 if it is
                                      strongly consistent; lists are not counted */

    /* The minimum time left on the lease when a heartbeat was answered, or UINT64_MAX if no
     * heartbeat has been answered yet. */
    uint64_t heartbeat_margin_min_us;
    ddblock_histogram wait;      /* from the start of an acquisition until its success */
    ddblock_histogram hold;      /* from acquiring a lock until its release or loss */
    ddblock_histogram heartbeat; /* a heartbeat's round trip, with any wait for a connection */

    uint64_t locks_held;    /* locks that are held now */
    uint64_t locks_waiting; /* acquisitions still in progress */
    /* The minimum time left on the lease when a heartbeat was answered in the current minute,
     * or UINT64_MAX if none was. Unlike heartbeat_margin_min_us, this value increases again when
     * conditions improve. */
    uint64_t heartbeat_margin_us;
    /* The same as heartbeat_margin_us, for the previous minute. */
    uint64_t heartbeat_margin_before_us;
    uint64_t heartbeat_minute; /* the number of this minute, on the library's clock */

    uint64_t requests_failed_unavailable;    /* the store was unreachable or failed */
    uint64_t requests_failed_no_credentials; /* no credentials were available */
    uint64_t requests_failed_denied;         /* the credentials were refused */
    uint64_t requests_failed_no_table;       /* the table is missing, or has different keys */
    uint64_t requests_failed_other;          /* any other cause */

    uint64_t acquisitions_done; /* acquisitions that ended with DDBLOCK_DONE */
    /* The fail-closed locks that the store is still deleting, because an unanswered request may
     * have left them behind, and the acquisitions that are still cleaning up after their hard
     * timeout. Closing the store ends that, after one last delete. The text format omits this
     * value. */
    uint64_t locks_sweeping;
} ddblock_metrics;

/* Copies the metrics of a store. Takes no mutex and allocates nothing.
 *
 * Returns DDBLOCK_OK, DDBLOCK_INVALID, or DDBLOCK_FORKED. */
DDBLOCK_API ddblock_status ddblock_store_metrics(ddblock_store *store,
                                                 ddblock_metrics *ret_metrics);

/* Writes metrics in Prometheus' text format (text/plain; version=0.0.4), with durations in seconds
 * and names that begin with ddblock_. The text is NUL-terminated, and is truncated if the buffer is
 * too small. `buffer` may be NULL if `size` is 0.
 *
 * Returns the size that the whole text needs, including the NUL. */
DDBLOCK_API size_t ddblock_metrics_prometheus(const ddblock_metrics *metrics, char *buffer,
                                              size_t size);

#ifdef __cplusplus
}
#endif

#endif
