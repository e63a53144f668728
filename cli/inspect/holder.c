/* holder.c - describes the holder of a lock, and its queue. */
#include "inspect/holder.h"

#include <inttypes.h>
#include <stdio.h>

#include "base/clock.h"
#include "conventions/liveness.h"

char *holder_text(char *target, size_t size, const ddblock_info *holder)
{
    char owner[ESCAPED_SIZE];

    (void)escape_string(owner, sizeof(owner), holder->owner[0] != '\0' ? holder->owner : "unknown");
    if (holder->fencing_token != 0) {
        (void)snprintf(target, size, "%s (token %" PRIu64 ")", owner, holder->fencing_token);
    } else {
        (void)snprintf(target, size, "%s (fail-closed)", owner);
    }
    return target;
}

char *queue_text(char target[QUEUE_TEXT_SIZE], int count)
{
    if (count < DDBLOCK_QUEUE_LENGTH) {
        (void)snprintf(target, QUEUE_TEXT_SIZE, "%d", count);
    } else {
        (void)snprintf(target, QUEUE_TEXT_SIZE, "%d or more", DDBLOCK_QUEUE_LENGTH);
    }
    return target;
}

const char *guard_text(const ddblock_info *holder, int64_t unseen_ms)
{
    enum liveness liveness = liveness_exceeded(
        holder->acquired_time_unix_ms, holder->lease_duration_ms, clock_wall_ms() - unseen_ms);

    return holder->guarded != 0 && liveness != LIVENESS_ALIVE
               ? "it no longer renews the lock, but a process that it started is still running"
               : "";
}
