/* send.c - a started commit or request, which runs its blocking form on one of the store's senders.
 *
 * A commit first waits until the earlier commits of its locks have ended. That keeps their
 * order, and one lock's backlog cannot occupy the senders. While a call waits for its turn or for a
 * sender, a timer ends it when its blocking form would give up. */
#include "base/clock.h"
#include "base/status.h"
#include "conventions/bounds.h"
#include "engine/commit/commit.h"
#include "engine/commit/queue.h"
#include "engine/started/started.h"
#include "store/dynamodb/store.h"

_Static_assert((int)WORKER_THREADS_MAX == (int)EXCHANGE_LINKS_MAX, "each link can have a sender");

enum stage {
    STAGE_BEHIND,    /* an earlier commit of one of its locks has not ended */
    STAGE_SUBMITTED, /* it waits for a sender, or a sender has it */
    STAGE_OVER,
};

struct started_send {
    struct ddblock_call call;
    /* While a sender has the call, only it uses these, the result and the reply. */
    struct exchange exchange;
    struct buffer text; /* the operation, a NUL, and the JSON */

    struct stop stop;
    struct work work;
    enum stage stage;
    struct list cancellers;  /* ddblock_call_finish waits here for the sender */
    struct listener turns[]; /* its place among the commits of each lock */
};

static struct engine *engine_of_send(const struct started_send *self)
{
    return self->call.client->engine;
}

/* ------------------------------------------------------------------ turns */

/* This and the other functions need the mutex, apart from run, finish and call_start_send. */
static bool has_its_turn(const struct started_send *self)
{
    return commit_queue_is_first(self->call.locks, self->call.count, self->turns);
}

/* Submits the call if its turn has come. Otherwise it may have to give up, which its timer does,
 * since a listener must not leave its list while it is woken. */
static void wake(void *user)
{
    struct started_send *self = user;

    if (self->stage == STAGE_BEHIND && has_its_turn(self)) {
        self->stage = STAGE_SUBMITTED;
        workers_add(&engine_of_send(self)->senders, &self->work);
    } else if ((self->stage == STAGE_BEHIND || self->work.queued) &&
               commit_check(self->call.locks, self->call.count, NULL) != DDBLOCK_OK) {
        (void)timers_set(&engine_of_send(self)->timers, &self->call.timer, clock_now(), NULL);
        call_wake(&self->call);
    }
}

static void pass_turn_on(struct started_send *self)
{
    self->stage = STAGE_OVER;
    commit_queue_leave(self->call.locks, self->call.count, self->turns);
}

/* ------------------------------------------------------------------ on a sender */

/* Checking 4 MB of JSON takes about 25 ms, so the sender does that too. */
static void run(void *user)
{
    struct started_send *self = user;
    struct ddblock_call *call = &self->call;
    struct exchange *exchange = &self->exchange;
    const char *json = exchange->operation + strlen(exchange->operation) + 1;
    ddblock_status status = exchange_body_read(json, &exchange->body, &call->result);

    if (status == DDBLOCK_OK && call->count > 0) {
        status = commit_run(call->locks, call->count, *exchange, COMMIT_HAS_ITS_TURN, &call->reply,
                            &call->result);
    } else if (status == DDBLOCK_OK) {
        status = exchange_run(exchange, dynamodb_backend_pool(engine_of_send(self)->backend),
                              &call->reply, &call->result);
    }
    call->result.status = status;
}

static void done(void *user)
{
    struct started_send *self = user;

    pass_turn_on(self);
    call_wake(&self->call);
    listeners_wake(&self->cancellers);
}

/* ------------------------------------------------------------------ on the program's threads */

static ddblock_status no_thread_error(ddblock_error *error)
{
    return status_set(error, DDBLOCK_UNAVAILABLE, "cannot start a thread; nothing was sent");
}

/* Fails if a call that no sender has taken should not wait any longer. */
static ddblock_status check_waiting(const struct started_send *self, ddblock_error *error)
{
    size_t senders = engine_of_send(self)->senders.count;
    ddblock_status status = commit_check(self->call.locks, self->call.count, error);

    if (status != DDBLOCK_OK || instant_before(clock_now(), self->exchange.state.send_by)) {
        return status;
    }
    if (self->stage == STAGE_BEHIND) {
        return commit_missed_its_turn(error);
    }
    return senders > 0 ? exchange_pool_was_busy(senders, error) : no_thread_error(error);
}

/* A commit that ddblock_client_stop_commits has already stopped does not count as cancelled. */
static void stop_sender(struct started_send *self)
{
    struct ddblock_call *call = &self->call;
    bool was_stopped = commit_is_stopped(call->locks, call->count);

    commit_interrupt(call->locks, call->count, &self->stop);
    while (self->stage != STAGE_OVER) {
        (void)blocking_sleep(engine_of_send(self), &self->cancellers, INSTANT_NEVER);
    }
    if (!was_stopped &&
        (call->result.status == DDBLOCK_UNAVAILABLE || call->result.status == DDBLOCK_THROTTLED)) {
        (void)call_cancelled(&call->result);
    }
}

static bool advance(struct ddblock_call *call, bool cancel)
{
    struct started_send *self = (struct started_send *)call;

    if (self->stage == STAGE_BEHIND || self->work.queued) {
        ddblock_status status = check_waiting(self, &call->result);

        if (status == DDBLOCK_OK && cancel) {
            status = call_cancelled(&call->result);
        }
        if (status != DDBLOCK_OK) {
            workers_withdraw(&engine_of_send(self)->senders, &self->work);
            pass_turn_on(self);
        }
    } else if (self->stage == STAGE_SUBMITTED && cancel) {
        stop_sender(self);
    }
    return self->stage == STAGE_OVER;
}

/* A call that cannot wait any longer leaves its queues now, and not only when the program fetches
 * events. Otherwise it would hold up a blocking commit. */
static void expire(void *user)
{
    struct started_send *self = user;

    if (advance(&self->call, false)) {
        call_wake(&self->call);
    } else if (self->stage == STAGE_BEHIND || self->work.queued) {
        (void)timers_set(&engine_of_send(self)->timers, &self->call.timer,
                         self->exchange.state.send_by, NULL);
    }
}

static void finish(struct ddblock_call *call)
{
    buffer_finish(&((struct started_send *)call)->text);
}

static const struct call_operations operations = {.advance = advance, .finish = finish};

/* Prepares a call that cannot be sent at once for its wait. */
static ddblock_status prepare_to_wait(struct started_send *self, ddblock_error *error)
{
    struct ddblock_call *call = &self->call;
    struct engine *engine = engine_of_send(self);
    ddblock_status status;

    if (engine->senders.count == 0 && has_its_turn(self)) {
        return no_thread_error(error);
    }
    status = timers_set(&engine->timers, &call->timer, self->exchange.state.send_by, error);
    if (status == DDBLOCK_OK && commit_check(call->locks, call->count, NULL) != DDBLOCK_OK) {
        call_wake(call);
        status = timers_set(&engine->timers, &call->timer, clock_now(), error);
    }
    return status;
}

static ddblock_status launch(struct started_send *self, ddblock_error *error)
{
    struct ddblock_call *call = &self->call;

    if (!has_its_turn(self) || !workers_make_room(&engine_of_send(self)->senders)) {
        ddblock_status status = prepare_to_wait(self, error);

        if (status != DDBLOCK_OK) {
            return status;
        }
    }
    commit_queue_join(call->locks, call->count, self->turns,
                      (struct listener){.wake = wake, .user = self});
    if (has_its_turn(self)) {
        wake(self);
    }
    return DDBLOCK_OK;
}

ddblock_status call_start_send(struct ddblock_client *client, struct ddblock_lock *const *locks,
                               size_t count, const struct exchange *exchange, const char *json,
                               void *user, struct ddblock_call **ret_call, ddblock_error *error)
{
    struct bytes operation = bytes_from(exchange->operation, strlen(exchange->operation) + 1);
    /* One byte beyond the limit is enough for the sender to refuse it. */
    struct bytes body = bytes_from(json, strnlen(json, (size_t)REQUEST_JSON_SIZE_MAX + 1));
    struct started_send *self = call_create(sizeof(*self) + count * sizeof(self->turns[0]),
                                            &operations, client, locks, count, user);
    ddblock_status status;

    if (self == NULL) {
        return call_no_memory(error);
    }
    buffer_init(&self->text, operation.size + body.size);
    buffer_append(&self->text, operation);
    buffer_append(&self->text, body);
    stop_init(&self->stop);
    self->exchange = (struct exchange){
        .operation = buffer_string(&self->text), .state = exchange->state, .stop = &self->stop};
    self->call.timer.expire = expire;
    self->work = (struct work){.run = run, .done = done, .user = self};
    engine_lock(client->engine);
    status = buffer_ok(&self->text) ? launch(self, error) : call_no_memory(error);
    return call_hand_out(&self->call, status, ret_call);
}
