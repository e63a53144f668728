/* loop.h - runs tasks on a store, in one thread: replies, deadlines, requests.
 *
 * The loop knows no other thread and no real clock: engine.h runs it in a separate thread, and a
 * simulator can run it in a simulated world. */
#ifndef ENGINE_LOOP_LOOP_H
#define ENGINE_LOOP_LOOP_H

#include "base/heap.h"
#include "engine/loop/retry_quota.h"
#include "engine/loop/task.h"
#include "engine/loop/wait_list.h"
#include "engine/report/metrics.h"
#include "store/store.h"

/* Where time and randomness come from. */
struct loop_host {
    struct instant (*now)(void *user);
    int64_t (*wall_ms)(void *user);
    bool (*random_fill)(void *user, void *data, size_t size);
    void *user;
};

struct task_queue {
    struct task *first;
    struct task *last;
};

struct loop {
    struct store *store;
    struct loop_host host;
    struct heap timers;
    struct wait_lists wait_lists;
    struct task *tasks;
    size_t task_count;
    struct task_queue queues[QUEUES];
    size_t overtaken;          /* how many renewals have gone before the next release */
    struct quota urgent_quota; /* for renewals and releases, so acquisitions cannot use it up */
    struct quota others_quota;
    size_t under_way; /* requests that the store has */
    struct guid fresh;
    bool fresh_ready;
    struct instant fresh_until; /* when the unused guid is too old and is replaced */
    uint64_t random_state;
    ddblock_metrics metrics;
};

/* Returns false if the host provides no random bytes. */
bool loop_init(struct loop *loop, struct store *store, const struct loop_host *host);

/* Frees what the loop has. No task is left. */
void loop_finish(struct loop *loop);

/* Takes a task over and starts it, or lets it wait in its wait list; only while loop_is_ready.
 * False if there is no memory to run it: its ended() was called. */
bool loop_start(struct loop *loop, struct task *task);

/* Gives a task an event of the program; only while loop_is_ready. False if it has ended and
 * must not be touched any more. */
bool loop_post(struct loop *loop, struct task *task, enum event_kind kind);

/* Makes all waiters poll at once, because a holder may have released or died. */
void loop_poll_waiters(struct loop *loop);

/* Makes all holders renew and all waiters poll at once, because the store has gone. */
void loop_ask_all(struct loop *loop);

/* False while there are no random bytes for the next write: then nothing steps. */
static inline bool loop_is_ready(const struct loop *loop)
{
    return loop->fresh_ready;
}

/* True if the store owes no reply and no request waits for it. */
static inline bool loop_is_idle(const struct loop *loop)
{
    return loop->under_way == 0 && loop->queues[QUEUE_RENEWALS].first == NULL &&
           loop->queues[QUEUE_RELEASES].first == NULL && loop->queues[QUEUE_OTHERS].first == NULL;
}

/* Drops every task that is left: its ended() is called, whatever it was doing. */
void loop_drop_tasks(struct loop *loop);

/* Handles every reply that is there and every deadline that has come, and hands requests to
 * the store. Returns when something is due next. */
struct instant loop_turn(struct loop *loop);

#endif
