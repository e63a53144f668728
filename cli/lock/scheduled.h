/* scheduled.h - checks a start with --schedule against the lock's item, and explains a skip. */
#ifndef LOCK_SCHEDULED_H
#define LOCK_SCHEDULED_H

#include "lock/acquisition.h"
#include "lock/skip_reason.h"

enum scheduled_verdict {
    SCHEDULED_ACQUIRE,
    SCHEDULED_SKIP,    /* the skip has already been reported */
    SCHEDULED_UNKNOWN, /* the item could not be read */
};

/* Call this once the lock is held, with the verdict of skipped_check. Warns if the item had a
 * different schedule. Returns false if the job must not run. */
bool scheduled_may_run(const struct acquisition *acquisition, enum scheduled_verdict verdict);

/* Reports a start that is skipped for any reason other than SKIP_DUPLICATE. */
void scheduled_report_skip(const struct acquisition *acquisition, const struct skip_facts *facts,
                           enum skip_reason skip, enum attempt attempt);

/* Reports a start that is skipped because the only attempt of --at-most-once has failed. */
void scheduled_report_failed(const struct acquisition *acquisition);

/* Reports a start that has given up waiting, unless it is plainly a duplicate of the holder's run.
 * Returns true if it reported anything. */
bool scheduled_report_busy(const struct acquisition *acquisition, const ddblock_info *holder,
                           const char *cause);

#endif
