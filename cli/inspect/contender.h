/* contender.h - a child process that acquires and releases one lock on request. */
#ifndef INSPECT_CONTENDER_H
#define INSPECT_CONTENDER_H

#include <sys/types.h>

#include "options/location.h"

/* A zeroed struct means that the process has not been started. */
struct contender {
    pid_t pid;
    int socket;
};

enum contender_action { CONTENDER_ACQUIRE = 'a', CONTENDER_RELEASE = 'r' };

/* Starts the process, which opens its own store. The caller must not have a store open. */
ddblock_status contender_start(struct contender *contender, const struct location *location,
                               ddblock_error *error);

/* Asks for an action and returns at once, so that several contenders can act at the same time. */
void contender_ask(const struct contender *contender, enum contender_action action);

/* Waits for the result of the action. *ret_token is the fencing token if the contender holds the
 * lock now, and otherwise 0. It is not an error if somebody else holds the lock. */
ddblock_status contender_await_result(const struct contender *contender, uint64_t *ret_token,
                                      ddblock_error *error);

/* Makes the process release the lock if it holds it, and waits for the process to exit. */
void contender_stop(struct contender *contender);

/* Starts to acquire the location's lock through a new client, which sends no heartbeats. */
ddblock_status contender_acquire_start(ddblock_store *store, const struct location *location,
                                       int64_t lease_ms, int64_t wait_ms, ddblock_lock **ret_lock,
                                       ddblock_error *error);

/* A lease that does not end during a trial, even on a slow machine. */
enum { CONTENDER_LEASE_MS = 120 * 1000 };

#endif
