/* file_worker.h - one who wants the lock in a file, among others: each has its own store.
 *
 * For threads and forked children too, so these functions fail by their result. */
#ifndef TEST_STORE_FILE_WORKER_H
#define TEST_STORE_FILE_WORKER_H

#include <sys/types.h>

#include "store/store.h"

struct worker {
    struct backend *store;
    struct lock_id *id;
    struct guid guid;
};

bool worker_start(struct worker *worker, const char *path);
void worker_end(struct worker *worker);

/* Sends a request, and waits for its outcome. A wall_ms of 0 is replaced by the current time. */
struct outcome worker_send(struct worker *worker, struct request *request);

/* One acquisition, tried once. */
struct outcome worker_try(struct worker *worker);

/* The token of an acquisition, after as many tries as it takes; 0 if one failed. */
uint64_t worker_acquire(struct worker *worker);

bool worker_release(struct worker *worker);

/* Starts a child that calls work and exits with what it returns. */
pid_t worker_fork(int (*work)(const char *path, int output), const char *path, int output);

#endif
