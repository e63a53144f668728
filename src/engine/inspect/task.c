/* task.c - runs an inspection (core/inspection.h) in the loop, and waits for its result.
 *
 * The task is on the stack of the calling thread, which does not return until the task has ended.
 */
#include "engine/inspect/task.h"

#include <inttypes.h>
#include <stddef.h>

#include "base/clock.h"
#include "base/status.h"
#include "base/text.h"
#include "core/inspection.h"
#include "engine/inspect/info.h"
#include "engine/inspect/job_info.h"
#include "engine/loop/call.h"
#include "engine/report/messages.h"

struct inspection_task {
    struct task task; /* must be first: the loop sees only this member */
    struct engine *engine;
    struct inspection inspection;
    char failure[STORE_MESSAGE_SIZE];
    struct item_data data; /* the data in the last reply */
    struct job_log job;    /* the outcomes of the job's runs in the last reply */
    bool basic; /* IAM denied the last request, so it was repeated without job outcomes */
    struct call *calls;
    bool ended; /* guarded by the engine's mutex */
    ddblock_status status;
};

static struct effects inspection_task_step(struct task *task, const struct event *event)
{
    return inspection_step(&((struct inspection_task *)task)->inspection, event);
}

static void inspection_task_publish(struct task *task, const struct effects *effects,
                                    const struct store_reply *reply)
{
    struct inspection_task *call = (struct inspection_task *)task;

    if (effects->request.kind != REQUEST_NONE && call->inspection.failures > 0) {
        metrics_add(&call->engine->loop.metrics.requests_retried);
    }
    if (reply != NULL) {
        call->data = reply->data;
        call->job = reply->job;
        call->basic = reply->basic;
    }
    if (reply != NULL && reply->message[0] != '\0') {
        text_copy(call->failure, sizeof(call->failure), bytes_from_string(reply->message));
    }
}

static void inspection_task_ended(struct task *task, ddblock_status status)
{
    struct inspection_task *call = (struct inspection_task *)task;
    pthread_mutex_t *mutex = &call->engine->mutex;

    (void)pthread_mutex_lock(mutex);
    if (status == DDBLOCK_OK) {
        status = call->inspection.ended ? call->inspection.status : DDBLOCK_CANCELLED;
    }
    call->status = status;
    call->ended = true;
    calls_wake(call->calls);
    (void)pthread_mutex_unlock(mutex);
}

static const struct task_operations operations = {
    .step = inspection_task_step,
    .publish = inspection_task_publish,
    .ended = inspection_task_ended,
};

/* Runs an inspection in the loop, and waits for it to end. The caller has set the task's id or, for
 * a list, its page. */
static ddblock_status run(struct engine *engine, struct inspection_task *call, ddblock_error *error)
{
    ddblock_status status;

    call->task.operations = &operations;
    call->task.owner = ""; /* no inspection writes an owner */
    call->engine = engine;
    if (call->inspection.tries == 0) {
        call->inspection.tries = engine->backend->tries;
    }
    (void)pthread_mutex_lock(&engine->mutex);
    engine_post(engine, &call->task, POST_START);
    while (!call->ended) {
        (void)call_wait(engine, &call->calls, INSTANT_NEVER);
    }
    (void)pthread_mutex_unlock(&engine->mutex);
    status = call->status;
    if (status != DDBLOCK_OK) {
        (void)status_set(error, status, "%s%s",
                         status == DDBLOCK_IN_DOUBT ? "the change may or may not have been made: "
                                                    : "",
                         call->failure[0] != '\0' ? call->failure : ddblock_status_text(status));
    }
    return status;
}

/* Runs an inspection of one lock. */
static ddblock_status run_on(struct engine *engine, const ddblock_id *id,
                             struct inspection_task *call, ddblock_error *error)
{
    struct lock_id *copy = NULL;
    ddblock_status status = lock_id_create(id, &copy, error);

    if (status == DDBLOCK_OK) {
        call->task.id = copy;
        status = run(engine, call, error);
    }
    lock_id_destroy(copy);
    return status;
}

ddblock_status inspect_show(struct engine *engine, const ddblock_id *id, ddblock_info *ret_info,
                            struct shown_job *ret_job, ddblock_error *error)
{
    struct inspection_task call = {.inspection = {.kind = REQUEST_READ_LATEST}};
    ddblock_status status = run_on(engine, id, &call, error);

    if (status == DDBLOCK_OK) {
        info_from_record(ret_info, &call.inspection.record, &call.data);
    }
    if (status == DDBLOCK_OK && ret_job != NULL) {
        job_info_fill(&ret_job->job, &call.inspection.record, &call.job, clock_wall_ms());
        ret_job->schedule = call.job.schedule;
        ret_job->schedule.last_gap_ms = job_log_last_gap_ms(&call.job);
    }
    return status;
}

bool inspect_job_log(struct engine *engine, const ddblock_id *id, int64_t timeout_ms,
                     struct job_log *ret_log)
{
    struct inspection_task call = {
        .inspection = {.kind = REQUEST_READ_LATEST, .tries = 1, .reply_ms = timeout_ms},
    };

    if (timeout_ms <= 0 || run_on(engine, id, &call, NULL) != DDBLOCK_OK) {
        return false;
    }
    *ret_log = call.job;
    return true;
}

ddblock_status inspect_list(struct engine *engine, struct page *page, ddblock_error *error)
{
    struct inspection_task call = {
        .task = {.page = page},
        .inspection = {.kind = REQUEST_LIST},
    };

    return run(engine, &call, error);
}

ddblock_status inspect_break(struct engine *engine, const ddblock_id *id, const ddblock_info *shown,
                             ddblock_error *error)
{
    struct inspection_task call = {.inspection = {.observed_token = shown->fencing_token}};
    bool closed = shown->kind == DDBLOCK_ITEM_FAIL_CLOSED;
    ddblock_status status;

    if (shown->kind == DDBLOCK_ITEM_BAD) {
        return status_set(
            error, DDBLOCK_INVALID,
            "the item is left alone: it is damaged or another program's, as its defect explains");
    }
    if (!closed && shown->kind != DDBLOCK_ITEM_FAIL_OPEN) {
        return status_set(error, DDBLOCK_INVALID, "there is no held lock to break");
    }
    if (!info_version(shown, &call.inspection.observed) ||
        (!closed && (shown->fencing_token < 1 || shown->fencing_token > TOKEN_MAX))) {
        return status_set(error, DDBLOCK_INVALID,
                          "the version to break must come from ddblock_show");
    }
    call.inspection.kind = closed ? REQUEST_BREAK_CLOSED : REQUEST_BREAK;
    status = run_on(engine, id, &call, error);
    if (status == DDBLOCK_NOT_ACQUIRED) {
        (void)status_set(error, status,
                         "the lock has changed since it was shown; it was not broken");
    }
    return status;
}

/* Raises the lock's token, which requires a released lock. A pause that has expired still looks
 * held in the item, so this function breaks such a pause and tries again. */
static ddblock_status raise_after_pause(struct engine *engine, const ddblock_id *id,
                                        struct inspection_task *call, ddblock_error *error)
{
    struct inspection_task again = *call;
    ddblock_status status = run_on(engine, id, call, error);
    ddblock_info pause;

    if (status != DDBLOCK_NOT_ACQUIRED ||
        record_pause(&call->inspection.record, clock_wall_ms()).state != PAUSE_OVER) {
        return status;
    }
    info_from_record(&pause, &call->inspection.record, NULL);
    status = inspect_break(engine, id, &pause, error);
    if (status != DDBLOCK_OK && status != DDBLOCK_NOT_ACQUIRED) {
        return status;
    }
    *call = again;
    return run_on(engine, id, call, error);
}

ddblock_status inspect_raise(struct engine *engine, const ddblock_id *id, uint64_t token,
                             ddblock_error *error)
{
    struct inspection_task call = {.inspection = {.kind = REQUEST_RAISE, .observed_token = token}};
    ddblock_error refused = {0};
    ddblock_status status;

    if (token < 1 || token >= TOKEN_MAX) {
        return status_set(error, DDBLOCK_INVALID,
                          "above is %" PRIu64 ", but must be between 1 and 2^53-2", token);
    }
    status = raise_after_pause(engine, id, &call, error);
    if (status == DDBLOCK_NOT_ACQUIRED) {
        explain_not_raised(error != NULL ? error : &refused, &call.inspection.record);
        status = error != NULL ? error->status : refused.status;
    }
    return status;
}

/* Called when ddblock_reset_job could not remove the outcomes of the job's runs, because the IAM
 * policy denies it. That is an error only if the item has outcomes. */
static ddblock_status check_no_outcomes(struct engine *engine, const ddblock_id *id,
                                        ddblock_error *error)
{
    struct inspection_task call = {.inspection = {.kind = REQUEST_READ_LATEST}};

    if (run_on(engine, id, &call, NULL) == DDBLOCK_OK && call.job.count == 0 &&
        !call.job.unreadable) {
        return DDBLOCK_OK;
    }
    return status_set(error, DDBLOCK_DENIED,
                      "the periods and run numbers are forgotten, but not the outcomes of its "
                      "runs: the IAM policy must allow jobRun, jobRunBefore, jobRuns and jobToken");
}

static ddblock_status refuse_during_run(struct engine *engine, const ddblock_id *id,
                                        ddblock_error *error)
{
    struct shown_job shown = {0};
    ddblock_info info;
    ddblock_status status = inspect_show(engine, id, &info, &shown, error);

    if (status == DDBLOCK_OK && shown.job.run_count > 0 &&
        shown.job.runs[0].result == DDBLOCK_RESULT_RUNNING) {
        return status_set(error, DDBLOCK_NOT_ACQUIRED,
                          "the job is running, and would record its runs again when it ends; it "
                          "was not reset");
    }
    return status;
}

ddblock_status inspect_reset(struct engine *engine, const ddblock_id *id, const ddblock_info *shown,
                             ddblock_error *error)
{
    struct inspection_task call = {
        .inspection = {.kind = REQUEST_RESET, .observed_token = shown->fencing_token},
    };
    ddblock_status status;

    if (shown->fencing_token < 1 || shown->fencing_token > TOKEN_MAX) {
        return status_set(error, DDBLOCK_INVALID, "there is no fail-open lock to reset");
    }
    if (engine->backend->no_runs != NULL) {
        return status_set(error, DDBLOCK_INVALID, "runs cannot be reset: %s",
                          engine->backend->no_runs);
    }
    /* A run that begins after this read changes the token, so the reset is then refused. */
    status = refuse_during_run(engine, id, error);
    if (status != DDBLOCK_OK) {
        return status;
    }
    status = run_on(engine, id, &call, error);
    if (status == DDBLOCK_NOT_ACQUIRED) {
        (void)status_set(error, status,
                         "the lock was acquired since it was shown; it was not reset");
    }
    return status == DDBLOCK_OK && call.basic ? check_no_outcomes(engine, id, error) : status;
}
