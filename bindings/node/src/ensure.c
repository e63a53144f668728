/* ensure.c - a call of ensure, which borrows a lock's handle while it waits for a heartbeat. */
#include <stdlib.h>

#include "values.h"

/* One call of ensure, which waits for a heartbeat in libuv's thread pool. */
struct ensure {
    struct lock *lock;
    int64_t ms;
    ddblock_error error;
    ddblock_status status;
    napi_deferred deferred;
    napi_async_work work;
};

/* Runs in libuv's thread pool. */
static void run_ensure(napi_env env, void *data)
{
    struct ensure *ensure = data;

    (void)env;
    ensure->status = ddblock_lock_ensure(ensure->lock->handle, ensure->ms, &ensure->error);
}

/* Returns the array [status, message]. */
static napi_value outcome(napi_env env, ddblock_status status, const char *message)
{
    napi_value pair = NULL;

    if (values_check(env, napi_create_array_with_length(env, 2, &pair))) {
        (void)napi_set_element(env, pair, 0, values_text(env, ddblock_status_name(status)));
        (void)napi_set_element(env, pair, 1, values_text(env, message));
    }
    return pair;
}

static void ensured(napi_env env, napi_status status, void *data)
{
    struct ensure *ensure = data;
    struct lock *lock = ensure->lock;
    struct client *client = lock->client;
    struct addon *addon = client->addon;

    if (status != napi_ok) { /* The work was cancelled at the end of the context. */
        ensure->status = DDBLOCK_CANCELLED;
    }
    lock->borrowers--;
    lock_finish(lock, NULL);
    if (addon->ended) {
        end_client(client);
    } else {
        (void)napi_resolve_deferred(env, ensure->deferred,
                                    outcome(env, ensure->status, ensure->error.message));
    }
    (void)napi_delete_async_work(env, ensure->work);
    free(ensure);
    addon_closed(addon);
}

static bool start_ensure(napi_env env, struct ensure *ensure, napi_value *ret_promise)
{
    return values_check(env, napi_create_promise(env, &ensure->deferred, ret_promise)) &&
           values_check(env, napi_create_async_work(env, NULL, values_text(env, "ddblock ensure"),
                                                    run_ensure, ensured, ensure, &ensure->work)) &&
           values_check(env, napi_queue_async_work(env, ensure->work));
}

/* ensure(lock, ms): returns [status, message], or a promise of that if a heartbeat is needed. */
napi_value ensure_start(napi_env env, napi_callback_info info)
{
    napi_value arguments[2];
    napi_value promise = NULL;
    struct addon *addon = NULL;
    struct ensure *ensure = NULL;
    struct lock *lock = NULL;
    int64_t ms = 0;
    int64_t left_ms;

    if (!addon_get(env, &addon) || !values_arguments(env, info, 2, arguments) ||
        !values_check(env, napi_get_value_int64(env, arguments[1], &ms))) {
        return NULL;
    }
    if (!values_unwrap(env, arguments[0], WRAPPED_LOCK, (void **)&lock)) {
        return NULL;
    }
    if (lock->handle == NULL || !lock->held) {
        return outcome(env, DDBLOCK_LOST, "the lock is not held");
    }
    left_ms = ddblock_lock_remaining_ms(lock->handle);
    if (left_ms >= (ms > 1 ? ms : 1) && left_ms != INT64_MAX) { /* A fail-closed lock is read. */
        return outcome(env, DDBLOCK_OK, "");
    }
    ensure = calloc(1, sizeof(*ensure));
    if (ensure == NULL) {
        (void)napi_throw_error(env, "NO_MEMORY", "out of memory");
        return NULL;
    }
    ensure->lock = lock;
    ensure->ms = ms;
    if (!start_ensure(env, ensure, &promise)) {
        if (ensure->work != NULL) {
            (void)napi_delete_async_work(env, ensure->work);
        }
        free(ensure);
        return NULL;
    }
    lock->borrowers++;
    addon->open++;
    return promise;
}
