/* pausing.h - pauses all slots of a lock, without deadlocking with a writer.
 *
 * This code prints nothing and uses only the library, so that the simulator can run it. See
 * docs/protocol.md, "Pauses". */
#ifndef LOCK_PAUSING_H
#define LOCK_PAUSING_H

#include <ddblock/ddblock.h>
#include <stdbool.h>

/* Slots are counted from 0 here. */
struct pausing {
    ddblock_client *client; /* opened by pausing_open_client */
    ddblock_id ids[DDBLOCK_LIMIT_MAX];
    uint32_t count;
    int64_t for_ms;
    int64_t wait_ms;    /* for all slots together, or DDBLOCK_FOREVER */
    const char *reason; /* NULL: none */

    /* Called at least twice a second while waiting for a slot, and with a NULL lock when that wait
     * has ended. */
    void (*waits)(void *user, uint32_t slot, ddblock_lock *lock);
    /* Called if the slot was taken over from a dead holder. Later holders will not learn of that
     * death. */
    void (*found_dead)(void *user, uint32_t slot);
    /* Called if the slot was already paused, once results[slot] says whether that pause was
     * replaced. May be NULL. */
    void (*found_pause)(void *user, uint32_t slot, const ddblock_info *earlier);
    void (*sleep)(void *user, int64_t ms);
    void *user;

    ddblock_error results[DDBLOCK_LIMIT_MAX]; /* status DDBLOCK_OK: the slot is paused for for_ms */
    bool was_paused[DDBLOCK_LIMIT_MAX];       /* the slot has failed, but had an earlier pause */
};

/* Opens a client whose leases are pauses of for_ms. The other settings come from options. */
ddblock_status pausing_open_client(struct pausing *pausing, ddblock_store *store,
                                   const ddblock_client_options *options, const char *author,
                                   ddblock_error *error);

/* Pauses the slots and fills in the results. If one slot fails, the others stay paused. */
void pausing_run(struct pausing *pausing);

#endif
