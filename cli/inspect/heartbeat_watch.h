/* heartbeat_watch.h - finds out whether the holder of a fail-open lock is alive, by reading its
 * item until a heartbeat shows. That compares no clocks. */
#ifndef INSPECT_HEARTBEAT_WATCH_H
#define INSPECT_HEARTBEAT_WATCH_H

#include <ddblock/ddblock.h>
#include <stdbool.h>

#include "base/time.h"

enum heartbeat_news {
    HEARTBEAT_AWAITED,     /* nothing is known yet */
    HEARTBEAT_SEEN,        /* the holder is alive */
    HEARTBEAT_HOLDER_GONE, /* the lock is free, or has another holder */
    HEARTBEAT_MISSED,      /* the item has not changed for a whole lease */
};

struct heartbeat_watch {
    ddblock_info first;
    struct instant since; /* no earlier than the end of the read that gave "first" */
    int64_t watched_ms;   /* from "since" to the start of the last read */

    /* The results of the last read that succeeded: */
    enum heartbeat_news news;
    ddblock_info last;
    ddblock_job job;
};

/* Starts to watch the holder that an earlier read has shown. */
void heartbeat_watch_init(struct heartbeat_watch *watch, const ddblock_info *first);

/* Reads the item again. The caller pauses between reads, and stops once there is news. */
ddblock_status heartbeat_watch_read(struct heartbeat_watch *watch, ddblock_store *store,
                                    const ddblock_id *id, ddblock_error *error);

/* True if a and b show the same acquisition, even with heartbeats in between. */
bool info_is_same_acquisition(const ddblock_info *a, const ddblock_info *b);

#endif
