/* start_test.c - how the thread of a store starts and ends when a resource is not available. */
#include "support/testing.h"

#include <errno.h>
#include <pthread.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/random.h"
#include "base/thread.h"
#include "base/waker.h"
#include "engine/lock/client.h"
#include "engine/loop/engine.h"

static struct {
    bool memory;
    bool thread;
    int random_calls; /* which of them fails, from 1; 0: none */
} faults;

static void *calloc_or_not(size_t count, size_t size)
{
    return faults.memory ? NULL : calloc(count, size);
}

static int start_or_not(pthread_t *thread, void *(*run)(void *), void *argument)
{
    return faults.thread ? EAGAIN : thread_start(thread, run, argument);
}

static bool fill_or_not(void *data, size_t size)
{
    return faults.random_calls > 0 && --faults.random_calls == 0 ? false : random_fill(data, size);
}

/* The file itself, so that what it asks for can be refused. */
#define calloc       calloc_or_not
#define thread_start start_or_not
#define random_fill  fill_or_not
#include "engine/loop/engine.c"
#undef calloc
#undef thread_start
#undef random_fill

/* A store that never answers, and counts the calls. */
struct mute_store {
    struct backend store; /* first */
    struct waker waker;
    atomic_uint submitted;
    const char *owner; /* of the last request */
    unsigned destroyed;
    bool forked;
};

static void submit(struct backend *store, const struct submission *submission)
{
    ((struct mute_store *)store)->owner = submission->owner;
    atomic_fetch_add(&((struct mute_store *)store)->submitted, 1);
}

static void wait_for_reply(struct backend *store, struct instant until)
{
    waker_wait(&((struct mute_store *)store)->waker, until);
}

static const struct store_reply *take_reply(struct backend *store)
{
    (void)store;
    return NULL;
}

static void wake(struct backend *store)
{
    waker_wake(&((struct mute_store *)store)->waker);
}

static void destroy(struct backend *store, bool forked)
{
    ((struct mute_store *)store)->destroyed++;
    ((struct mute_store *)store)->forked = forked;
}

static const struct backend_operations operations = {.submit = submit,
                                                     .wait = wait_for_reply,
                                                     .take_reply = take_reply,
                                                     .wake = wake,
                                                     .destroy = destroy};

static int set_up(void **state)
{
    struct mute_store *mute = calloc(1, sizeof(*mute));

    memset(&faults, 0, sizeof(faults));
    mute->store.operations = &operations;
    mute->store.capacity = 4;
    assert_true(waker_open(&mute->waker));
    *state = mute;
    return 0;
}

static int tear_down(void **state)
{
    struct mute_store *mute = *state;

    waker_close(&mute->waker);
    free(mute);
    return 0;
}

/* On any failure the store, which was handed over, is destroyed, and nothing comes back. */
static void expect_failure(struct mute_store *mute, ddblock_status expected, const char *sentence)
{
    struct engine *engine = NULL;
    ddblock_error error = {0};

    mute->destroyed = 0;
    assert_int_equal(
        engine_open(&mute->store, (struct log_target){NULL, NULL, NULL}, &engine, &error),
        expected);
    assert_null(engine);
    assert_int_equal(mute->destroyed, 1);
    assert_int_equal(error.status, expected);
    assert_string_equal(error.message, sentence);
    assert_int_equal(
        engine_open(&mute->store, (struct log_target){NULL, NULL, NULL}, &engine, NULL), expected);
}

TEST_WITH(without_memory_no_engine, set_up, tear_down)
{
    faults.memory = true;
    expect_failure(*state, DDBLOCK_NO_MEMORY, "no memory for a store");
}

TEST_WITH(without_a_thread_no_engine, set_up, tear_down)
{
    faults.thread = true;
    expect_failure(*state, DDBLOCK_UNAVAILABLE,
                   "cannot start a thread: Resource temporarily unavailable");
}

TEST_WITH(without_random_bytes_no_engine, set_up, tear_down)
{
    struct mute_store *mute = *state;
    struct engine *engine = NULL;

    for (int call = 1; call <= 2; call++) {
        faults.random_calls = call;
        assert_int_equal(
            engine_open(&mute->store, (struct log_target){NULL, NULL, NULL}, &engine, NULL),
            DDBLOCK_UNAVAILABLE);
        assert_null(engine);
    }
    assert_int_equal(mute->destroyed, 2);
}

TEST_WITH(an_idle_engine_ends_at_once, set_up, tear_down)
{
    struct mute_store *mute = *state;

    for (unsigned i = 1; i <= 50; i++) {
        struct engine *engine = NULL;

        assert_int_equal(
            engine_open(&mute->store, (struct log_target){NULL, NULL, NULL}, &engine, NULL),
            DDBLOCK_OK);
        engine_reference(engine);
        engine_unreference(engine);
        assert_int_equal(mute->destroyed, i - 1);
        engine_unreference(engine);
        assert_int_equal(mute->destroyed, i);
    }
    assert_false(mute->forked);
    assert_int_equal(mute->submitted, 0);
}

/* A task that asks, is not answered, and is dropped. */
struct asker {
    struct task task; /* first */
    atomic_uint asked;
    ddblock_status ended;
    bool over;
};

static struct effects asker_step(struct task *task, const struct event *event)
{
    struct effects effects = {.wake_at = INSTANT_NEVER};

    effects.request.kind = REQUEST_READ;
    effects.request.give_up_at = instant_add(event->now, duration_from_ms(3600000));
    atomic_fetch_add(&((struct asker *)task)->asked, 1);
    return effects;
}

static void asker_publish(struct task *task, const struct effects *effects,
                          const struct store_reply *reply)
{
    (void)task;
    (void)effects;
    (void)reply;
}

static void asker_ended(struct task *task, ddblock_status status)
{
    ((struct asker *)task)->ended = status;
    ((struct asker *)task)->over = true;
}

/* Requests under way get five seconds. */
TEST_WITH(an_engine_whose_store_is_silent_ends_in_time, set_up, tear_down)
{
    static const struct task_operations asker_operations = {
        .step = asker_step, .publish = asker_publish, .ended = asker_ended};
    struct mute_store *mute = *state;
    struct asker asker = {.task = {.operations = &asker_operations}};
    struct engine *engine = NULL;
    struct instant began;

    assert_int_equal(
        engine_open(&mute->store, (struct log_target){NULL, NULL, NULL}, &engine, NULL),
        DDBLOCK_OK);
    (void)pthread_mutex_lock(&engine->mutex);
    engine_post(engine, &asker.task, POST_START);
    engine_wake(engine);
    (void)pthread_mutex_unlock(&engine->mutex);
    while (atomic_load(&asker.asked) == 0) {
        (void)usleep(1000);
    }
    assert_false(asker.over);
    began = clock_now();
    engine_unreference(engine);
    assert_true(asker.over);
    assert_int_equal(asker.ended, DDBLOCK_OK);
    assert_int_equal(atomic_load(&asker.asked), 1);
    assert_int_equal(mute->destroyed, 1);
    assert_in_range(duration_to_ms(instant_until(began, clock_now())), 5000, 60000);
}

/* A post to a task can be forgotten, wherever it is in the list. */
TEST_WITH(what_was_posted_can_be_forgotten, set_up, tear_down)
{
    struct engine engine = {.backend = *state};
    struct task tasks[3] = {0};
    unsigned posts = 0;

    for (size_t gone = 0; gone < 3; gone++) {
        for (size_t i = 0; i < 3; i++) {
            engine_post(&engine, &tasks[i], POST_CANCEL);
            engine_post(&engine, &tasks[i], POST_RELEASE);
        }
        engine_unpost(&engine, &tasks[gone]);
        engine_unpost(&engine, &tasks[gone]);
        engine_post(&engine, &tasks[gone], POST_RENEW); /* now the last */
        for (size_t i = 0; i < 3; i++) {
            if (i != gone) {
                assert_ptr_equal(take_posted(&engine, &posts), &tasks[i]);
                assert_int_equal(posts, POST_CANCEL | POST_RELEASE);
            }
        }
        assert_ptr_equal(take_posted(&engine, &posts), &tasks[gone]);
        assert_int_equal(posts, POST_RENEW);
        assert_null(take_posted(&engine, &posts));
        assert_null(engine.posted.last);
    }
}

/* Closes all that there is, as docs/c/recipes.md does it, with a store that never answers. */
TEST_WITH(a_timeout_for_releases_holds_until_the_store_is_closed, set_up, tear_down)
{
    enum { LOCKS = 3, TIMEOUT_MS = 100, BOUND_MS = 4000 };
    struct mute_store *mute = *state;
    ddblock_id id = ddblock_id_string("lock");
    struct instant start = clock_now();
    ddblock_lock *locks[LOCKS];
    struct engine *engine = NULL;
    ddblock_client *client = NULL;

    assert_int_equal(
        engine_open(&mute->store, (struct log_target){NULL, NULL, NULL}, &engine, NULL),
        DDBLOCK_OK);
    assert_int_equal(ddblock_client_open((ddblock_store *)engine, NULL, &client, NULL), DDBLOCK_OK);
    for (int i = 0; i < LOCKS; i++) {
        assert_int_equal(ddblock_acquire_start(client, &id, NULL, &locks[i], NULL), DDBLOCK_OK);
    }
    assert_int_equal(ddblock_client_release_all(client, TIMEOUT_MS, NULL), DDBLOCK_PENDING);
    for (int i = 0; i < LOCKS; i++) { /* those behind the first were answered: they never asked */
        assert_int_equal(ddblock_release_within(locks[i], 0, NULL),
                         i == 0 ? DDBLOCK_PENDING : DDBLOCK_OK);
    }
    ddblock_client_close(client);
    ddblock_store_close((ddblock_store *)engine);
    assert_int_equal(mute->destroyed, 1);
    assert_true(duration_to_ms(instant_until(start, clock_now())) < BOUND_MS);
}

/* The handle is gone at once; the request that is under way still knows its owner. */
TEST_WITH(a_release_need_not_be_waited_for, set_up, tear_down)
{
    struct mute_store *mute = *state;
    ddblock_id id = ddblock_id_string("lock");
    struct engine *engine = NULL;
    ddblock_client *client = NULL;
    ddblock_lock *lock = NULL;

    assert_int_equal(
        engine_open(&mute->store, (struct log_target){NULL, NULL, NULL}, &engine, NULL),
        DDBLOCK_OK);
    assert_int_equal(ddblock_client_open((ddblock_store *)engine, NULL, &client, NULL), DDBLOCK_OK);
    assert_int_equal(ddblock_acquire_start(client, &id, NULL, &lock, NULL), DDBLOCK_OK);
    while (atomic_load(&mute->submitted) == 0) {
        (void)usleep(1000);
    }
    assert_int_equal(ddblock_release_within(lock, 0, NULL), DDBLOCK_PENDING);
    ddblock_client_close(client);
    assert_string_not_equal(mute->owner, "");
    ddblock_store_close((ddblock_store *)engine);
    assert_int_equal(mute->destroyed, 1);
}
