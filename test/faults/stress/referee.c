/* referee.c - checks by the fencing tokens that no lock or slot has two holders. */
#include "faults/stress/stress.h"

const char *const NAMES[LOCKS] = {"a", "b", "c", "pool", "pool/2", "pool/3", "once", "break"};

/* Once a higher token was given out for any of its slots, this holder must not believe in its lock.
 * The order of the reads makes that true however long the thread is paused between them. */
void check_alone(struct referee *referee, unsigned index, ddblock_lock *lock)
{
    for (unsigned i = 0; i < POOL_LIMIT && index != LOCK_BREAKABLE; i++) {
        unsigned long long token = ddblock_lock_slot_token(lock, ddblock_lock_slot(lock) + i);
        unsigned long long highest = token != 0 ? referee->highest_token[index + i] : 0;

        if (highest > token && ddblock_lock_remaining_ms(lock) > 0) {
            fail(
                BROKEN_PROMISE
                "two holders, or a token fell: %s is held with token %llu after %llu was given out",
                NAMES[index + i], token, highest);
        }
    }
}

static void note_token(struct referee *referee, unsigned index, uint64_t token)
{
    uint64_t highest = 0;

    while (highest < token &&
           !atomic_compare_exchange_weak(&referee->highest_token[index], &highest, token)) {
    }
    if (highest == token) {
        fail(BROKEN_PROMISE "token %llu of %s was given out twice", (unsigned long long)token,
             NAMES[index]);
    }
}

bool is_writer(ddblock_lock *lock)
{
    return ddblock_lock_slot(lock) == 1 && ddblock_lock_slot_token(lock, 2) != 0;
}

/* Records an acquisition. Returns the index of the first slot that it got. */
unsigned enter(struct referee *referee, unsigned index, ddblock_lock *lock)
{
    index += ddblock_lock_slot(lock) - 1;
    note_token(referee, index, ddblock_lock_fencing_token(lock));
    for (unsigned i = 1; i < POOL_LIMIT && is_writer(lock); i++) {
        note_token(referee, index + i, ddblock_lock_slot_token(lock, i + 1));
    }
    referee->acquisitions++;
    referee->takeovers += ddblock_lock_origin(lock, NULL) == DDBLOCK_ORIGIN_TAKEN_OVER;
    check_alone(referee, index, lock);
    return index;
}
