/* pause.h - distinguishes a pause from an ordinary holder. See docs/protocol.md, "Pauses".
 *
 * A pause is stored as a lease whose owner begins with OWNER_PAUSE_PREFIX. It keeps others from
 * acquiring the lock, but no work is done under it. */
#ifndef CONVENTIONS_PAUSE_H
#define CONVENTIONS_PAUSE_H

#include <stdint.h>

#include "ddblock/ddblock.h"

enum pause_state {
    PAUSE_NONE,    /* the item is released, or has an ordinary holder */
    PAUSE_RUNNING, /* the lock is paused */
    PAUSE_OVER,    /* the pause has ended, but is still in the item */
};

struct pause_status {
    enum pause_state state;
    int64_t end_unix_ms; /* 0 with PAUSE_NONE */
};

/* Classifies a fail-open item by the wall clocks. If its time of writing is missing (-1) or in the
 * future, the pause is treated as starting now. */
struct pause_status pause_classify(const char *owner, int64_t lease_ms, int64_t written_unix_ms,
                                   int64_t now_unix_ms);

struct pause_status pause_of_info(const ddblock_info *info, int64_t now_unix_ms);

/* Returns a copy of info in which a pause that has ended appears as a released lock. */
ddblock_info info_after_pause(const ddblock_info *info, int64_t now_unix_ms);

#endif
