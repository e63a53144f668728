/* hard_timeout_case.h - calls with a hard timeout on a still engine, and the ways in which its
 * store can behave while their time passes. */
#ifndef TEST_ENGINE_HARD_TIMEOUT_CASE_H
#define TEST_ENGINE_HARD_TIMEOUT_CASE_H

#include "base/clock.h"
#include "library/engine/still.h"
#include "store/transition.h"

enum { HARD_MS = 1000, WAITS_END_MS = 900 };

static struct still *f;
static char warnings[4096];
static struct instant reply_at; /* for answers_slowly */

struct instant __wrap_clock_now(void);

struct instant __wrap_clock_now(void)
{
    return f->host.now;
}

static void keep_warning(void *user, ddblock_log_level level, const char *line)
{
    size_t used = strlen(warnings);

    (void)user;
    if (level <= DDBLOCK_LOG_WARNING) {
        (void)snprintf(warnings + used, sizeof(warnings) - used, "%s\n", line);
    }
}

static int set_up(void **state)
{
    (void)still_set_up(state);
    f = *state;
    f->engine.log.plain = keep_warning;
    warnings[0] = '\0';
    reply_at = INSTANT_NEVER;
    return 0;
}

#define CASE(name) TEST_WITH(name, set_up, still_tear_down)

static inline void use_client(ddblock_kind kind, int64_t settle_ms)
{
    ddblock_client_options options;

    ddblock_client_options_init(&options);
    options.kind = kind;
    options.settle_ms = settle_ms;
    client_unreference(f->client);
    f->client = open_client(f, &options);
}

static ddblock_acquire_options within(int64_t hard_timeout_ms, int64_t wait_ms)
{
    ddblock_acquire_options options;

    ddblock_acquire_options_init(&options);
    options.hard_timeout_ms = hard_timeout_ms;
    options.wait_ms = wait_ms;
    return options;
}

static ddblock_lock *call_with(ddblock_acquire_options options)
{
    ddblock_id id = ddblock_id_string("lock");
    ddblock_lock *lock = NULL;

    assert_int_equal(ddblock_acquire_start(f->client, &id, &options, &lock, NULL), DDBLOCK_OK);
    turn(f);
    return lock;
}

static inline ddblock_lock *call(void)
{
    return call_with(within(HARD_MS, DDBLOCK_AUTO));
}

/* What the store does with the requests that it gets in a millisecond. */
typedef void (*behaviour)(void);

static void answers(void)
{
    carry_out_all(f);
}

static inline void stalls(void)
{
    turn(f);
}

/* A healthy store that takes 20 ms for each request. */
static inline void answers_slowly(void)
{
    turn(f);
    if (f->fake.sent_count > 0 && !instant_before(f->host.now, reply_at)) {
        fake_store_carry_out(&f->fake);
        reply_at = INSTANT_NEVER;
        turn(f);
    }
    if (f->fake.sent_count > 0 && instant_is_never(reply_at)) {
        reply_at = instant_add(f->host.now, duration_from_ms(20));
    }
}

static inline void fail_oldest(ddblock_status status, const char *message)
{
    size_t last = (f->fake.replies_first + f->fake.replies_count) % FAKE_REQUESTS_MAX;

    fake_store_reply(&f->fake, 0, (struct outcome){.kind = OUTCOME_FAILED, .status = status});
    strcpy(f->fake.replies[last].message, message);
}

static inline void throttles(void)
{
    turn(f);
    while (f->fake.sent_count > 0) {
        fail_oldest(DDBLOCK_THROTTLED, "slow down");
    }
    turn(f);
}

static void pass(int64_t ms, behaviour store)
{
    for (int64_t i = 0; i < ms; i++) {
        fake_host_pass_ms(&f->host, 1);
        store();
    }
}

/* Carries out the oldest request, but leaves it without a reply. */
static inline void apply_silently(void)
{
    struct outcome ignored = {0};

    transition_apply(&f->fake.sent[0].request, f->fake.sent[0].owner, &f->fake.record, &ignored);
}

/* Lets time pass until the call has its result, and frees its handle. Returns the time that passed,
 * and the message. */
static inline int64_t expect_result(ddblock_lock *lock, behaviour store, ddblock_status status,
                                    ddblock_error *error)
{
    int64_t ms = 0;

    for (store(); ddblock_acquire_wait(lock, 0, NULL) == DDBLOCK_PENDING; ms++) {
        assert_true(ms < 60000);
        pass(1, store);
    }
    assert_int_equal(ddblock_acquire_wait(lock, 0, error), status);
    (void)ddblock_release_within(lock, 0, NULL);
    return ms;
}

/* A negative age gives a holder that writes no time. */
static void put_holder(int64_t age_ms)
{
    int64_t wall_ms = f->engine.loop.host.wall_ms(&f->host);

    f->fake.record = (struct record){
        .kind = RECORD_FAIL_OPEN,
        .guid = {.type = 'S', .size = 4, .bytes = "guid"},
        .owner = "alice",
        .token = 7,
        .lease_ms = 4000,
        .acquired_time_unix_ms = age_ms < 0 ? -1 : wall_ms - age_ms,
    };
}

static inline void put_dead_holder(void)
{
    put_holder(60000);
}

#endif
