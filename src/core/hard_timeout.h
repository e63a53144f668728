/* hard_timeout.h - the time by which an acquisition must have its result.
 *
 * Every wait of such an acquisition ends a little early, so that it usually has its result from the
 * store. If it has none when the hard timeout ends, it reports one anyway, and then ends in the
 * background as a cancelled acquisition does. docs/protocol.md, "Hard timeouts". */
#ifndef CORE_HARD_TIMEOUT_H
#define CORE_HARD_TIMEOUT_H

#include "base/time.h"
#include "ddblock/ddblock.h"

struct machine;

/* These are instants, because all locks of a group and all slots of a writer share them. */
struct hard_timeout {
    struct instant end;
    struct instant waits_end; /* the time after this is reserved for the last reply */
};

#define HARD_TIMEOUT_NONE ((struct hard_timeout){INSTANT_NEVER, INSTANT_NEVER})

/* Why an acquisition with a hard timeout has failed, if no failed request or holder explains it. */
enum miss {
    MISS_NONE,
    MISS_UNSENT,   /* the time was over before its first request */
    MISS_NO_REPLY, /* a request was still under way */
    MISS_SETTLING, /* a take-over was so slow that config.settle no longer fitted */
    MISS_LEFTOVER, /* the lock is held only by an earlier acquisition that is cleaning up */
};

struct hard_timeout hard_timeout_from(struct instant now, struct duration duration);

static inline bool hard_timeout_is_set(const struct hard_timeout *hard_timeout)
{
    return !instant_is_never(hard_timeout->end);
}

/* True while an acquisition that has failed at its hard timeout releases what it has written. */
bool machine_is_undoing(const struct machine *machine);

/* True if the program has its result, and the machine is still undoing the acquisition or sweeping
 * for a write that got no reply. */
bool machine_is_cleaning_up(const struct machine *machine);

/* True if the machine may leave a fail-closed lock held that the program does not hold. */
bool machine_may_stay_held(const struct machine *machine);

#endif
