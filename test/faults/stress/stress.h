/* stress.h - a seeded stress test of the real library: processes and threads make public calls at
 * random, while writes fail, descriptors run out and processes are killed.
 *
 * It checks that no lock has two holders, that tokens rise, and that every call returns in its
 * time. It uses only the public header, so it can be linked with any version of the library. The
 * seed fixes what each thread does, but not how the threads interleave. */
#ifndef TEST_STRESS_STRESS_H
#define TEST_STRESS_STRESS_H

#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>

#include <ddblock/ddblock.h>

#include "support/promise.h"

enum { THREADS = 6, LEASE_MS = 600, POOL_LIMIT = 3, RUNS_KEPT = 4096 };

/* The locks that all processes compete for. */
enum lock_index {
    LOCK_A,
    LOCK_B,
    LOCK_C,
    LOCK_POOL, /* has a limit: its further slots follow */
    LOCK_ONCE = LOCK_POOL + POOL_LIMIT,
    LOCK_BREAKABLE, /* may have two holders, since it is broken at random */
    LOCKS,
};

/* In memory that all processes share. */
struct referee {
    _Atomic uint64_t highest_token[LOCKS];
    _Atomic int64_t run_number;
    _Atomic int64_t runs_begun[RUNS_KEPT];
    atomic_long actions, acquisitions, takeovers, failed_calls;
    atomic_bool stop;
};

struct plan {
    const char *file; /* NULL: the locks are in the table */
    ddblock_dynamodb_options table;
    const char *skipped; /* names of actions; may be NULL */
    struct referee *referee;
};

/* One thread that makes calls. */
struct actor {
    const struct plan *plan;
    struct process *process;
    pthread_t thread;
    uint64_t random;
    ddblock_store *store; /* the process's, or its own */
    ddblock_client *client;
    const char *_Atomic doing;
    _Atomic int64_t due_ms;     /* when that must have returned */
    uintptr_t call;             /* numbers its blocking acquisitions; their options.user */
    _Atomic uintptr_t reported; /* the last of these numbers that came with an event */
    atomic_bool done;
};

struct process {
    ddblock_store *store;
    ddblock_client *client; /* a separate thread takes its events */
    struct actor actors[THREADS];
    atomic_int started;        /* handles that belong to the event thread */
    atomic_int closed_holders; /* of the process's fail-closed lock */
};

/* main.c */
_Noreturn void fail(const char *format, ...) __attribute__((format(printf, 1, 2)));
uint32_t random_below(uint64_t *state, uint32_t bound);
int64_t now_ms(void);
void sleep_ms(int64_t ms);

/* process.c: runs until referee->stop is set. */
void process_run(const struct plan *plan, uint64_t seed);
bool open_store(const struct plan *plan, ddblock_store **ret_store, ddblock_client **ret_client);

/* referee.c */
extern const char *const NAMES[LOCKS];
bool is_writer(ddblock_lock *lock);
unsigned enter(struct referee *referee, unsigned index, ddblock_lock *lock);
void check_alone(struct referee *referee, unsigned index, ddblock_lock *lock);

/* actions.c */
bool is_skipped(const struct plan *plan, const char *name);
void act(struct actor *actor);
void handle_event(const struct plan *plan, struct process *process, const ddblock_event *event);

/* faults.c: lets writes fail, or takes away the free descriptors, for some milliseconds. */
void inject_fault(uint64_t *random);

#endif
