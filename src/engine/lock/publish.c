/* publish.c - shows the program what a step of the machine has changed.
 *
 * The publish_ functions copy from the machine to the fields of the task that the program's threads
 * read. All of them need the engine's mutex, which lock_publish takes for them. */
#include "engine/lock/publish.h"

#include <stdlib.h>

#include "base/clock.h"
#include "engine/lock/exclusive.h"
#include "engine/lock/job.h"
#include "engine/lock/log.h"
#include "engine/loop/call.h"
#include "engine/report/messages.h"

static bool has_failed(const struct store_reply *reply)
{
    return reply != NULL &&
           (reply->outcome.kind == OUTCOME_FAILED || reply->outcome.kind == OUTCOME_IN_DOUBT);
}

/* True if the lease's end left the last heartbeat too little time. Even a healthy store may need
 * half a second, but whoever chooses a short lease expects a reply within a fifth of it. */
static bool was_cut_short(const struct lock_task *task)
{
    int32_t time_ms = task->task.timed_out_ms;

    return time_ms >= 0 && time_ms < 500 && time_ms < task->machine.config.lease_ms / 5;
}

/* Remembers the message of a failed request. A successful renewal clears it, so that an old failure
 * is not blamed for trouble hours later. A heartbeat that was cut short says nothing about the
 * store, so it does not hide an earlier failure. */
static void keep_failure(struct lock_task *task, const struct store_reply *reply)
{
    bool recovered = task->machine.state == STATE_HELD && task->machine.failures == 0;

    if (has_failed(reply) && was_cut_short(task) && task->failure != NULL) {
        return;
    }
    if (has_failed(reply) || (recovered && task->failure != NULL)) {
        (void)pthread_mutex_lock(&task->lock->engine->mutex);
        free(task->failure);
        task->failure = has_failed(reply) ? strdup(reply->message) : NULL;
        (void)pthread_mutex_unlock(&task->lock->engine->mutex);
    }
}

/* Remembers the other holder that the machine has seen. If our run is skipped because the job is
 * already done, that is the holder that did the job. Returns true if that holder is new, or has
 * changed the item since it was last remembered. With the mutex held. */
static bool keep_holder(struct lock_task *task, const struct store_reply *reply)
{
    const struct record *seen = &task->machine.seen;
    bool held = record_is_held(seen) || seen->kind == RECORD_STRANGER;
    bool done = task->machine.result == DDBLOCK_DONE;

    if ((!held && !done) || guid_set_find(&task->machine.mine, &seen->guid) != NULL) {
        return false;
    }
    if (task->holder != NULL && !done && task->holder->record.token == seen->token &&
        foreign_guid_equal(&task->holder->record.guid, &seen->guid)) {
        if (reply != NULL && foreign_guid_equal(&reply->outcome.record.guid, &seen->guid)) {
            task->holder->read_at = clock_now();
        }
        return false;
    }
    if (task->holder == NULL) {
        task->holder = malloc(sizeof(*task->holder));
    }
    if (task->holder == NULL) {
        return false;
    }
    task->holder->record = *seen;
    task->holder->read_at = clock_now();
    task->holder->data = reply != NULL ? reply->data : (struct item_data){0};
    return true;
}

/* True if the holder that was just seen looks dead, and the one that is reported does not. */
static bool is_first_dead_holder(const struct lock_task *task)
{
    const struct record *seen = &task->machine.seen;
    int64_t wall_ms = clock_wall_ms();

    return record_is_held(seen) && !seen->guarded &&
           record_liveness(seen, wall_ms) != LIVENESS_ALIVE &&
           record_liveness(&task->holder->record, wall_ms) == LIVENESS_ALIVE;
}

/* True if the holder that was just seen is the one to report to the program. With several slots,
 * only one slot's holder is reported, so that the answer does not keep changing. When a slot's
 * holder looks dead or is being taken over, that holder is reported from then on. With the mutex
 * held. */
static bool is_to_be_told(struct lock_task *task, const struct effects *effects)
{
    uint8_t slot = task->machine.seen_slot;

    if (task->task.limit == 1 || task->holder == NULL ||
        effects->request.kind == REQUEST_TAKE_OVER || is_first_dead_holder(task)) {
        task->holder_slot = slot;
    }
    return task->holder_slot == slot;
}

/* Publishes the token and the origin of a lock that was just acquired. The earlier holder is kept
 * only if the lock was taken over from it, or if one pause has replaced another, which the tool
 * reports. With the mutex held. */
static void keep_acquisition(struct lock_task *task)
{
    atomic_store_explicit(&task->view.token, task->machine.token, memory_order_release);
    task->origin = task->machine.origin;
    if (task->origin == DDBLOCK_ORIGIN_TAKEN_OVER) {
        task->previous = task->holder;
    } else if (task->machine.config.is_pause && task->machine.seen_is_pause) {
        return;
    } else {
        free(task->holder);
    }
    task->holder = NULL;
}

/* With the mutex held. */
static void keep_take_over(struct lock_task *task, enum notice notice)
{
    const struct machine *machine = &task->machine;

    if (notice == NOTICE_ACQUIRED) {
        task->take_over_at = INSTANT_NEVER;
    } else if (task->task.limit > 1 && !machine->observing) {
        /* The machine is moving to another slot, but still has the time of the one that it saw. */
        if (machine->state < STATE_HELD && machine->slot != machine->seen_slot &&
            machine->seen_slot != 0) {
            task->take_over_at = machine->take_over_at;
        }
    } else if (machine->state < STATE_HELD || notice == NOTICE_NOT_ACQUIRED) {
        task->take_over_at = machine->observing ? machine->take_over_at : INSTANT_NEVER;
    }
}

/* Publishes the place in the queue, and returns true if it has changed. With the mutex held. */
static bool keep_place(struct lock_task *task)
{
    const struct machine *machine = &task->machine;
    int32_t before = task->place;
    size_t ahead = queue_ahead(machine);

    task->place = machine->queue.number == 0 || machine->state >= STATE_HELD
                      ? 0
                      : 1 + (int32_t)(ahead < QUEUE_LENGTH ? ahead : QUEUE_LENGTH);
    return task->place != before;
}

/* Publishes the deadline and the heartbeat counters. Returns true if the deadline moved, a request
 * failed, or a heartbeat was withheld. With the mutex held. */
static bool keep_renewal(struct lock_task *task, const struct store_reply *reply)
{
    struct instant deadline = machine_deadline(&task->machine);
    int64_t before_ns = atomic_load_explicit(&task->view.deadline_ns, memory_order_relaxed);
    bool moved = !task->view.releasing && before_ns != deadline.ns;
    bool withheld = task->view.renewals_withheld != task->machine.withheld_count;

    if (moved) {
        atomic_store_explicit(&task->view.deadline_ns, deadline.ns, memory_order_release);
        task->view.renewals++;
    }
    if (has_failed(reply)) {
        task->view.renewals_failed++;
        task->view.renewal_status = reply->outcome.status;
    }
    task->view.renewals_withheld = task->machine.withheld_count;
    return moved || withheld || has_failed(reply);
}

static bool is_persisting(const struct lock_task *task)
{
    return task->machine.persisting && task->machine.state < STATE_HELD;
}

/* Returns the data of the item that the machine has seen last, or NULL. */
static const struct item_data *seen_data(const struct lock_task *task,
                                         const struct store_reply *reply)
{
    uint64_t token = task->machine.seen.token;

    if (reply != NULL && reply->outcome.record.token == token) {
        return &reply->data;
    }
    return task->holder != NULL && task->holder->record.token == token ? &task->holder->data : NULL;
}

static void explain(const struct lock_task *task, const struct effects *effects,
                    const struct store_reply *reply, ddblock_error *cause)
{
    const struct machine *machine = &task->machine;
    const char *failure = task->failure != NULL ? task->failure : "";

    switch (effects->notice) {
    case NOTICE_NOT_ACQUIRED:
        explain_not_acquired(cause, effects->status, &task->machine, seen_data(task, reply),
                             failure);
        if (machine->may_stay_held) {
            explain_may_stay_held(cause, task->task.owner);
        }
        break;
    case NOTICE_AT_RISK:
        explain_risk(cause, &task->machine, failure);
        break;
    case NOTICE_LAPSED: /* explained like a loss */
    case NOTICE_LOST:
        explain_loss(cause, &task->machine, failure);
        break;
    case NOTICE_RELEASED:
        /* The loss itself was reported when it happened. */
        if (effects->status != DDBLOCK_OK && task->view.state != DDBLOCK_STATE_LOST) {
            explain_release(cause, effects->status, &task->machine, failure);
        }
        break;
    case NOTICE_NONE:
        if (is_persisting(task) && !task->persisting) {
            explain_not_acquired(
                cause, machine->failures > 0 ? machine->last_failure : DDBLOCK_UNAVAILABLE, machine,
                NULL, failure);
        }
        break;
    default:
        break;
    }
}

/* Logs a take-over whose acquisition was then given up. The next holder will find the lock
 * released, so only we can report that the previous holder died. */
static void log_if_given_up(const struct lock_task *task, enum notice notice, bool slot_given_up)
{
    if (task->machine.origin != DDBLOCK_ORIGIN_TAKEN_OVER) {
        return;
    }
    if (notice == NOTICE_NOT_ACQUIRED) {
        /* The acquisition ended while it waited for settle_ms after the take-over, or while the
         * take-over was in doubt. */
        lock_log_given_up(task, task->holder);
    } else if (notice == NOTICE_RELEASED && slot_given_up) {
        lock_log_given_up(task, task->previous);
    }
}

void lock_publish(struct task *base, const struct effects *effects, const struct store_reply *reply)
{
    struct lock_task *task = (struct lock_task *)base;
    struct ddblock_lock *lock = task->lock;
    ddblock_error cause = {.status = DDBLOCK_OK};
    bool changed;
    bool told;
    bool slot_given_up;

    keep_failure(task, reply);
    explain(task, effects, reply, &cause);
    (void)pthread_mutex_lock(&lock->engine->mutex);
    if (task->job != NULL) {
        lock_job_step(task, &effects->request, reply);
    }
    told = is_to_be_told(task, effects);
    changed = effects->notice != NOTICE_ACQUIRED && told && keep_holder(task, reply);
    if (effects->notice == NOTICE_ACQUIRED || told) {
        keep_take_over(task, effects->notice);
    }
    changed = keep_place(task) || task->persisting != is_persisting(task) || changed;
    task->persisting = is_persisting(task);
    if (effects->notice == NOTICE_ACQUIRED) {
        keep_acquisition(task);
    } else if (effects->notice == NOTICE_NOT_ACQUIRED && effects->status == DDBLOCK_NOT_ACQUIRED) {
        task->gave_up_on_dead = blames_dead_holder(&task->machine);
    }
    view_keep_cause(&task->view, &cause);
    view_apply(&task->view, effects->notice, effects->status);
    if (keep_renewal(task, reply)) {
        calls_wake(lock->calls);
    }
    slot_given_up = lock->view->acquired != DDBLOCK_OK;
    lock_task_notify(task, effects->notice, changed || effects->notice != NOTICE_NONE);
    (void)pthread_mutex_unlock(&lock->engine->mutex);
    /* Logging calls the program's code, which may be slow. So do it without the mutex, and after
     * waking the waiting calls. The task stays valid until ended(). */
    lock_log_notice(task, effects, &cause);
    lock_log_trouble(task);
    log_if_given_up(task, effects->notice, slot_given_up);
    if (effects->notice != NOTICE_NONE) {
        prefetch_leave(task->prefetch);
        task->prefetch = NULL;
    } else if (task->prefetch != NULL) {
        prefetch_follow(task->prefetch, &task->machine);
    }
}
