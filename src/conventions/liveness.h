/* liveness.h - judges by the wall clocks whether a holder is dead.
 *
 * This compares the time that the holder wrote into the item with our clock, so it may be wrong.
 * It only decides how long to wait and what to report, never whether to take a lock over. That rule
 * is in core/wait.c; see docs/protocol.md, "Time". */
#ifndef CONVENTIONS_LIVENESS_H
#define CONVENTIONS_LIVENESS_H

#include <stdint.h>

enum liveness {
    /* The item was written within its lease, or has no time. The npm package writes none by
     * default, and an acquisition with a timeout of 0 must not wait for its live holders. */
    LIVENESS_ALIVE,
    /* Silent for one lease. If the clocks agree, the holder has lost the lock, so it is worth
     * watching for a take-over. A mistake costs only a wait for its next heartbeat. */
    LIVENESS_SUSPECT,
    /* Silent for two leases. The second allows for clocks that differ, because a mistake costs more
     * here: a run is shown as having died, or a job waits far beyond its timeout. */
    LIVENESS_DEAD,
};

/* Returns the threshold that the holder's silence has reached. written_unix_ms is negative if the
 * item has no time. Pauses, and what a lock file knows of its holders, are left to the caller. */
enum liveness liveness_reached(int64_t written_unix_ms, int64_t lease_ms, int64_t now_unix_ms);

#endif
