/* gauges_test.c - the metrics that are not counters: histograms, current numbers of locks, and the
 * margin of heartbeats. */
#include "core/state.h"
#include "library/engine/metrics_of.h"

/* A wait of this length falls into the bucket. */
static void expect_bucket(void **state, int64_t us, size_t bucket)
{
    struct still *f = NULL;
    struct ddblock_lock *lock;
    ddblock_metrics metrics;

    (void)state;
    assert_int_equal(still_set_up((void **)&f), 0);
    lock = start(f);
    f->host.now.ns += us * 1000;
    /* Fail-open locks of ten seconds could not be waited for that long: the time counts. */
    lock->tasks[0].machine->hold.deadline = INSTANT_NEVER;
    lock->tasks[0].machine->config.lease_ms = LEASE_MAX_MS;
    carry_out_all(f);
    metrics = metrics_of(f);
    assert_int_equal(metrics.wait.sum_us, us);
    assert_int_equal(metrics.wait.buckets[bucket], 1);
    assert_int_equal(count_of(&metrics.wait), 1);
    ddblock_acquire_cancel(lock);
    assert_int_equal(release(f, lock), DDBLOCK_OK);
    assert_int_equal(still_tear_down((void **)&f), 0);
}

TEST(buckets_double)
{
    expect_bucket(state, 0, 0);
    expect_bucket(state, 64, 0);
    expect_bucket(state, 65, 1);
    expect_bucket(state, 128, 1);
    expect_bucket(state, 129, 2);
    expect_bucket(state, 1000000, 14); /* 2^20 µs is just above a second */
    expect_bucket(state, INT64_C(64) << 24, 24);
    expect_bucket(state, (INT64_C(64) << 24) + 1, 25);
    expect_bucket(state, (INT64_C(64) << 31) + 1, 31); /* the last, which has no end */
}

static void expect_now(struct still *f, uint64_t held, uint64_t waiting)
{
    ddblock_metrics metrics = metrics_of(f);

    assert_int_equal(metrics.locks_held, held);
    assert_int_equal(metrics.locks_waiting, waiting);
}

TEST_WITH(locks_are_waited_for_then_held_then_neither, still_set_up, still_tear_down)
{
    const struct machine_params params = {.by_time = true, .timeout = DURATION_FOREVER};
    struct still *f = *state;
    struct ddblock_lock *first;
    struct ddblock_lock *second;

    expect_now(f, 0, 0);
    first = start(f);
    second = start_with(f, f->client, params); /* behind it in the wait list */
    expect_now(f, 0, 2);
    carry_out_all(f);
    expect_now(f, 1, 1);
    assert_int_equal(release(f, first), DDBLOCK_OK);
    carry_out_all(f);
    expect_now(f, 1, 0);
    fake_host_pass_ms(&f->host, 2 * LEASE_MS); /* it is lost */
    turn(f);
    expect_now(f, 0, 0);
    (void)release(f, second);
    expect_now(f, 0, 0);
}

TEST_WITH(the_margin_recovers, still_set_up, still_tear_down)
{
    enum { MINUTE_MS = 60000 };
    const uint64_t margin_us = (10000 - 3400 - 30) * 1000;
    struct still *f = *state;
    struct ddblock_lock *lock = acquire(f);
    ddblock_metrics metrics;

    fake_host_pass_ms(&f->host, 3400);
    turn(f);
    fake_host_pass_ms(&f->host, 30);
    carry_out_all(f);
    assert_int_equal(release(f, lock), DDBLOCK_OK);
    metrics = metrics_of(f);
    assert_in_range(metrics.heartbeat_margin_us, margin_us - 20000, margin_us);
    assert_true(metrics.heartbeat_margin_before_us == UINT64_MAX);
    fake_host_pass_ms(&f->host, MINUTE_MS);
    metrics = metrics_of(f);
    assert_true(metrics.heartbeat_margin_us == UINT64_MAX);
    assert_in_range(metrics.heartbeat_margin_before_us, margin_us - 20000, margin_us);
    fake_host_pass_ms(&f->host, MINUTE_MS);
    metrics = metrics_of(f);
    assert_true(metrics.heartbeat_margin_before_us == UINT64_MAX);
    assert_in_range(metrics.heartbeat_margin_min_us, margin_us - 20000, margin_us);
}
