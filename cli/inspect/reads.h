/* reads.h - reads several locks together, and returns them in order.
 *
 * The first lock is read alone. So an outage or a denial usually costs no more than for one lock,
 * and neither does a search that ends at the first. Each later lock may have been read some time
 * before reads_next returns it, so a write that relies on it must be conditional.
 *
 * Reads that are sent together compete for the capacity of a throttled table. So once one of them
 * has used up its tries, that lock and the rest are read one at a time. */
#ifndef INSPECT_READS_H
#define INSPECT_READS_H

#include "inspect/listed.h"
#include "options/location.h"

/* The results of show_with_schedule, so a pause that has ended still looks held. */
struct stored_lock {
    ddblock_info info;
    ddblock_job job;
    struct job_schedule schedule;
};

/* Its members are private to reads.c. */
struct reads {
    ddblock_store *store;
    const struct listed *locks; /* NULL if the slots of `location` are read */
    const struct location *location;
    uint32_t first_slot;
    size_t count;
    size_t started;
    size_t returned;
    bool one_at_a_time;
    ddblock_client *client;      /* NULL until the second lock is wanted */
    struct started_read *window; /* a ring, allocated at the same time */
};

/* Prepares to read these locks, whose ids must stay valid until reads_finish. */
void reads_init(struct reads *reads, ddblock_store *store, const struct listed *locks,
                size_t count);

/* Prepares to read the slots first … last of a lock. Its location must stay valid too. */
void reads_init_slots(struct reads *reads, ddblock_store *store, const struct location *location,
                      uint32_t first, uint32_t last);

/* Waits for the next lock, and returns the result of that read only. Do not call it again after a
 * failure, or after the last lock. */
ddblock_status reads_next(struct reads *reads, struct stored_lock *ret_lock, ddblock_error *error);

/* Cancels the remaining reads, without waiting for the store. */
void reads_finish(struct reads *reads);

#endif
