/* commit.h - a transaction that commits only while its locks are held. */
#ifndef ENGINE_COMMIT_COMMIT_H
#define ENGINE_COMMIT_COMMIT_H

#include "engine/lock/handle.h"
#include "store/dynamodb/exchange/exchange.h"

/* A started commit has already waited in the queues of its locks (queue.h). */
enum commit_turn { COMMIT_AWAITS_ITS_TURN, COMMIT_HAS_ITS_TURN };

/* Implements ddblock_commit_all, for locks in a table. The exchange has the program's
 * transaction, without fences, and a stop of its own. */
ddblock_status commit_run(struct ddblock_lock *const *locks, size_t count, struct exchange exchange,
                          enum commit_turn turn, ddblock_reply **reply, ddblock_error *error);

/* True if the client of one of these locks has stopped its commits. With the mutex held. */
bool commit_is_stopped(struct ddblock_lock *const *locks, size_t count);

/* Fails if a commit need not wait for its turn, because its client's commits have been stopped or
 * the release of a lock has begun. With the mutex held. */
ddblock_status commit_check(struct ddblock_lock *const *locks, size_t count, ddblock_error *error);

/* Returns the error of a commit whose turn has not come in time. */
ddblock_status commit_missed_its_turn(ddblock_error *error);

/* Makes the commit that has these locks and this stop give up. With the mutex held. */
void commit_interrupt(struct ddblock_lock *const *locks, size_t count, struct stop *stop);

/* Implements ddblock_client_stop_commits. */
void commits_stop(struct ddblock_client *client);

#endif
