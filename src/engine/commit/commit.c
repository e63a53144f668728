/* commit.c - a transaction that commits only while its locks are held.
 *
 * While a transaction checks the lock's item, DynamoDB refuses heartbeats and other transactions on
 * that item (DynamoDB guide, "Transaction conflict handling in DynamoDB"). So a lock's commits run
 * one at a time, and make way for a heartbeat that is overdue. */
#include "engine/commit/commit.h"

#include "base/clock.h"
#include "base/status.h"
#include "engine/commit/queue.h"
#include "engine/lock/ensure.h"
#include "engine/loop/blocking.h"
#include "store/dynamodb/store.h"

/* A commit under way. It lives on the caller's stack. */
struct commit {
    struct engine *engine;
    struct ddblock_lock *const *locks;
    size_t count;
    struct stop *stop;
    struct instant give_up_at;
    struct list_link link; /* in the engine's list; guarded by its mutex */
};

/* ------------------------------------------------------------------ heartbeats */

/* Returns how much of the lease is left when a heartbeat becomes overdue. By then, it has used a
 * tenth of the time in which it must succeed. */
static int64_t overdue_ms(const struct machine_config *config)
{
    int64_t period_ms = duration_to_ms(config->heartbeat);
    int64_t spare_ms = config->lease_ms - duration_to_ms(machine_margin(config)) - period_ms;

    return period_ms > 0 ? spare_ms - spare_ms / 10 : 0;
}

/* A heartbeat that fails or is withheld does not hold up the commit while the lease lasts. */
static ddblock_status await_heartbeat(struct ddblock_lock *lock, struct instant until,
                                      const struct stop *stop, ddblock_error *error)
{
    struct machine_config config = lock_config(lock);
    ddblock_error cause = {.message = "its lease has ended"};
    ddblock_status status;
    bool held;
    bool may_be_regained;

    engine_lock(lock->engine);
    status =
        lock_await_remaining_ms(lock, overdue_ms(&config), RENEW_SPARINGLY, until, stop, &cause);
    held = ddblock_lock_remaining_ms(lock) > 0;
    if (lock->view->state == DDBLOCK_STATE_LOST) {
        (void)view_cause(lock->view, DDBLOCK_LOST, &cause);
    }
    may_be_regained = lock->view->state == DDBLOCK_STATE_LAPSED && !lock->view->releasing;
    engine_unlock(lock->engine);
    if (status == DDBLOCK_PENDING || may_be_regained) {
        return status_set_flagged(error, DDBLOCK_UNAVAILABLE, cause.flags, "not sent, since %s",
                                  cause.message);
    }
    return held ? DDBLOCK_OK
                : status_set_flagged(error, DDBLOCK_LOST, cause.flags, "the lock is not held: %s",
                                     cause.message);
}

/* A loss outranks other failures. It does not end the loop, since a commit in doubt is sent even
 * then, and must still make way for the heartbeats of its other locks. */
static ddblock_status await_heartbeats(void *user, struct instant until, ddblock_error *error)
{
    const struct commit *commit = user;
    ddblock_status result = DDBLOCK_OK;

    for (size_t i = 0; i < commit->count; i++) {
        ddblock_error cause;
        ddblock_status status = await_heartbeat(commit->locks[i], until, commit->stop, &cause);

        if (status != DDBLOCK_OK && result != DDBLOCK_LOST) {
            result = status_set_flagged(error, status, cause.flags, "%s", cause.message);
        }
    }
    return result;
}

/* ------------------------------------------------------------------ refused fences */

/* How long a commit waits to learn why its fence was refused. */
enum { CAUSE_MS_MAX = 1000 };

/* False once the release has begun, which may itself be why a fence is refused. With the mutex
 * held. */
static bool can_be_lost(const struct lock_view *view)
{
    return view_is_held(view) || (view->state == DDBLOCK_STATE_LAPSED && !view->releasing);
}

/* Loses the lock of a slot whose fence was refused. That refusal does not say who has the lock now,
 * so a heartbeat goes first: its refusal does. A fail-closed lock sends none and does not wait for
 * one, because its remaining time is already INT64_MAX. */
static void lose(const struct commit *commit, struct lock_task *slot, struct instant ask_until)
{
    struct ddblock_lock *lock = slot->lock;

    engine_lock(lock->engine);
    (void)lock_await_remaining_ms(lock, INT64_MAX, RENEW_ALL_SLOTS, ask_until, commit->stop, NULL);
    if (can_be_lost(lock->view)) {
        lock_task_post(slot, POST_FENCED);
        engine_wake(lock->engine);
    }
    /* The loop needs no request for this, but it may be held up. */
    while (can_be_lost(lock->view) && !stop_is_requested(commit->stop) &&
           blocking_sleep(lock->engine, &lock->listeners, commit->give_up_at)) {
    }
    if (can_be_lost(lock->view)) {
        view_cut_lease(&slot->view);
        view_cut_lease(lock->view);
    }
    engine_unlock(lock->engine);
}

static void lose_refused(void *user, const struct refused_fences *fences)
{
    const struct commit *commit = user;
    /* The other half is for the loop, which reports the loss. */
    int64_t half_ms = duration_to_ms(instant_until(clock_now(), commit->give_up_at)) / 2;
    struct instant ask_until = instant_after_ms(half_ms < CAUSE_MS_MAX ? half_ms : CAUSE_MS_MAX);
    const bool *refused = fences->at;

    for (size_t i = 0; i < commit->count; i++) {
        struct ddblock_lock *lock = commit->locks[i];

        for (uint32_t slot = 0; slot < lock->task_count; slot++) {
            if (refused[slot]) {
                lose(commit, &lock->tasks[slot], ask_until);
            }
        }
        refused += lock->task_count;
    }
}

/* ------------------------------------------------------------------ turns */

bool commit_is_stopped(struct ddblock_lock *const *locks, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (locks[i]->client->commits_stopped) {
            return true;
        }
    }
    return false;
}

static ddblock_status stopped_error(ddblock_error *error)
{
    return status_set(error, DDBLOCK_UNAVAILABLE,
                      "the commit was not applied, since the client's commits have been stopped");
}

ddblock_status commit_check(struct ddblock_lock *const *locks, size_t count, ddblock_error *error)
{
    if (commit_is_stopped(locks, count)) {
        return stopped_error(error);
    }
    for (size_t i = 0; i < count; i++) {
        const struct lock_view *view = locks[i]->view;

        if (view->releasing) {
            return status_set(error, DDBLOCK_LOST, "the lock is not held: %s",
                              view->state == DDBLOCK_STATE_LOST
                                  ? view_cause_text(view, DDBLOCK_LOST)
                                  : "the release has begun");
        }
    }
    return DDBLOCK_OK;
}

ddblock_status commit_missed_its_turn(ddblock_error *error)
{
    return status_set(error, DDBLOCK_UNAVAILABLE,
                      "the commit was not sent: a lock runs only one at once, and earlier ones did "
                      "not end in time");
}

/* With the mutex held, which is released meanwhile. */
static ddblock_status send_now(struct commit *commit, struct exchange *exchange,
                               ddblock_reply **reply, ddblock_error *error)
{
    ddblock_status status;

    exchange->await_lock = await_heartbeats;
    exchange->lose_locks = lose_refused;
    exchange->user = commit;
    engine_unlock(commit->engine);
    status = exchange_run(exchange, dynamodb_backend_pool(commit->engine->backend), reply, error);
    engine_lock(commit->engine);
    return status;
}

static void wake_sleeper(void *sleepers)
{
    listeners_wake(sleepers);
}

/* Like send_now, but first waits for the earlier commits of its locks. */
static ddblock_status send_in_turn(struct commit *commit, struct exchange *exchange,
                                   ddblock_reply **reply, ddblock_error *error)
{
    struct listener places[DDBLOCK_GROUP_MAX];
    struct list sleepers = {0}; /* only this thread, which cannot sleep in several lists */
    ddblock_status status = DDBLOCK_OK;

    commit_queue_join(commit->locks, commit->count, places,
                      (struct listener){.wake = wake_sleeper, .user = &sleepers});
    while (status == DDBLOCK_OK && !commit_queue_is_first(commit->locks, commit->count, places)) {
        status = blocking_sleep(commit->engine, &sleepers, exchange->state.send_by)
                     ? commit_check(commit->locks, commit->count, error)
                     : commit_missed_its_turn(error);
    }
    if (status == DDBLOCK_OK) {
        status = send_now(commit, exchange, reply, error);
    }
    commit_queue_leave(commit->locks, commit->count, places);
    return status;
}

/* ------------------------------------------------------------------ stopping */

void commit_interrupt(struct ddblock_lock *const *locks, size_t count, struct stop *stop)
{
    stop_request(stop);
    for (size_t i = 0; i < count; i++) {
        listeners_wake(&locks[i]->listeners); /* it may be waiting for a heartbeat */
    }
}

void commits_stop(struct ddblock_client *client)
{
    engine_lock(client->engine);
    client->commits_stopped = true;
    LIST_EACH (struct commit, commit, &client->engine->commits, link) {
        if (commit_is_stopped(commit->locks, commit->count)) {
            commit_interrupt(commit->locks, commit->count, commit->stop);
        }
    }
    LIST_EACH (struct ddblock_lock, lock, &client->locks, in_client) {
        listeners_wake(&lock->commits);
    }
    engine_unlock(client->engine);
}

/* Runs a commit where commits_stop can find it. A stop ends each wait as a timeout would, so only
 * this function can name the true cause. */
static ddblock_status run_until_stopped(struct ddblock_lock *const *locks, size_t count,
                                        struct exchange *exchange, enum commit_turn turn,
                                        ddblock_reply **reply, ddblock_error *error)
{
    struct engine *engine = locks[0]->engine;
    struct commit commit = {
        .engine = engine,
        .locks = locks,
        .count = count,
        .stop = exchange->stop,
        .give_up_at = exchange->state.give_up_at,
    };
    ddblock_status status;

    engine_lock(engine);
    status = commit_check(locks, count, error);
    if (status == DDBLOCK_OK) {
        list_prepend(&engine->commits, &commit.link);
        status = turn == COMMIT_HAS_ITS_TURN ? send_now(&commit, exchange, reply, error)
                                             : send_in_turn(&commit, exchange, reply, error);
        list_remove(&engine->commits, &commit.link);
    }
    if (commit_is_stopped(locks, count) &&
        (status == DDBLOCK_UNAVAILABLE || status == DDBLOCK_THROTTLED)) {
        status = stopped_error(error);
    }
    engine_unlock(engine);
    return status;
}

/* ------------------------------------------------------------------ fences */

/* Appends a comma and a fence for each slot of the lock. A writer needs them all, since a reader
 * may have taken over any one. */
static ddblock_status write_fences(const struct ddblock_lock *lock, struct buffer *fences,
                                   ddblock_error *error)
{
    for (uint32_t i = 0; i < lock->task_count; i++) {
        ddblock_fence *fence = NULL;
        ddblock_status status = lock_fence(lock, i, &fence, error);

        if (status != DDBLOCK_OK) {
            return status;
        }
        buffer_append_strings(fences, ",", fence->element);
        ddblock_fence_free(fence);
    }
    return buffer_ok(fences) ? DDBLOCK_OK
                             : status_set(error, DDBLOCK_NO_MEMORY, "no memory for a fence");
}

ddblock_status commit_run(struct ddblock_lock *const *locks, size_t count, struct exchange exchange,
                          enum commit_turn turn, ddblock_reply **reply, ddblock_error *error)
{
    struct commit_body body = {0};
    struct buffer fences;
    size_t fence_count = 0;
    ddblock_status status = DDBLOCK_OK;

    buffer_init(&fences, HTTP_REQUEST_SIZE_MAX);
    for (size_t i = 0; i < count && status == DDBLOCK_OK; i++) {
        status = write_fences(locks[i], &fences, error);
        fence_count += locks[i]->task_count;
    }
    if (status == DDBLOCK_OK) {
        status = commit_body_init(&body, exchange.body, buffer_bytes(&fences), fence_count, error);
    }
    if (status == DDBLOCK_OK) {
        exchange.body = buffer_bytes(&body.text);
        exchange.commit = &body;
        status = run_until_stopped(locks, count, &exchange, turn, reply, error);
    }
    buffer_finish(&body.text);
    buffer_finish(&fences);
    return status;
}
