/* life.h - which locks in a file have a living process behind them.
 *
 * Each holder has an entry in the file PATH-life, with the guid that it last wrote to the lock's
 * row. It keeps a kernel lock on the entry, which lasts as long as any process has the descriptor.
 * So a holder is dead if its guid is in an entry that nobody locks. A guid that is in no entry says
 * nothing (an older ddblock, a file that was removed or copied, no space): then the lease decides,
 * as in a table. */
#ifndef STORE_FILE_LIFE_H
#define STORE_FILE_LIFE_H

#include "core/record.h"
#include "store/lock_id.h"

/* The entries are at the start of the file. A file system stores only those that were written. */
enum { LIFE_ENTRIES_SIZE = 256 * 1024 };

enum life_state {
    LIFE_UNKNOWN, /* the lease decides */
    LIFE_DEAD,    /* no process is left that could hold the lock */
    LIFE_GUARDED, /* held until all processes with the descriptor are dead, whatever the lease */
};

struct file_life;

/* path is that of the lock file, without links. Unless kernel locks are reliable there, no holder
 * counts as dead. Creates no file yet. Returns NULL if there is no memory. */
struct file_life *file_life_open(const char *path, ddblock_life life, bool reliable);

/* Closes the descriptor. In a forked child it only frees memory. NULL is fine. */
void file_life_close(struct file_life *life, bool forked);

/* Creates the file, so that commands can inherit its descriptor. */
void file_life_offer_fd(struct file_life *life);

/* The descriptor that commands inherit. -1: it was not offered, or the entry of a lock could not
 * be written before the first call; then the lease decides about all locks of a store for commands.
 * Any thread may call it. */
int file_life_command_fd(struct file_life *life);

/* The same descriptor, or -1 if the file does not exist. */
int file_life_existing_fd(struct file_life *life);

/* The hash of an id followed by more bytes. It is the same in all processes and versions. */
uint32_t file_life_hash(const struct lock_id *id, struct bytes more);

/* Notes that the task holds the lock, whose row changes from before (NULL: somebody else's) to
 * after. unattended is that of the request. Call it in the transaction that writes the row, which
 * keeps other processes from the entries. False: the row must not change, since it would no longer
 * match the entry that guards a command. */
bool file_life_hold(struct file_life *life, uint64_t task, const struct lock_id *id,
                    const struct record *before, const struct record *after, bool unattended);

/* Clears the task's entry, so that the end of this process says nothing about the lock. False if
 * that failed: then the holder counts as dead after file_life_end. */
bool file_life_clear(struct file_life *life, uint64_t task, const struct lock_id *id);

/* Unlocks the task's entry. If its lock was not released, others now see a dead holder. */
void file_life_end(struct file_life *life, uint64_t task, const struct lock_id *id);

/* The state of the record's holder. A task's own entry never blocks it. */
enum life_state file_life_of(struct file_life *life, uint64_t task, const struct lock_id *id,
                             const struct record *record);

/* The process that holds the lock, if it is stopped. 0: it is not, or cannot be seen from here, as
 * from another container. */
int file_life_stopped(struct file_life *life, const struct lock_id *id,
                      const struct record *record);

/* The entry of the record's holder, if another store has it locked; otherwise -1. */
int file_life_entry(struct file_life *life, const struct lock_id *id, const struct record *record);

/* Whether another store has the entry locked; true in doubt. Any thread may call it. */
bool file_life_is_locked(const struct file_life *life, int entry);

#endif
