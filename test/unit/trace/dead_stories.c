/* dead_stories.c - a client that keeps asking gets the lock of a dead holder. docs/protocol.md,
 * "Dead holders". */
#include "support/testing.h"
#include "unit/trace/world.h"

/* The wall clock of the worlds when they begin. */
#define WALL_START INT64_C(1700000000000)

/* A lock whose holder wrote it that long ago, by its wall clock, and is dead. */
static struct world orphaned(int64_t ago_ms)
{
    struct world w = world_open();
    struct record dead = world_record("dead", 4, 1000);

    dead.acquired_time_unix_ms = WALL_START - ago_ms;
    w.quiet = true;
    world_put(&w, dead);
    w.quiet = false;
    w.config.poll = duration_from_ms(400);
    return w;
}

TEST(tries_that_never_wait_get_the_lock_after_a_lease)
{
    struct world w = orphaned(0);

    for (int64_t at_ms = 0; at_ms <= 1200; at_ms += 400) {
        world_run(&w, at_ms);
        world_acquire(&w, A, PATIENCE_MS(0));
    }
    world_run(&w, 1200);
    EXPECT_TRACE(&w, "[   0] A  acquire -> ACQUIRE A1\n"
                     "[   0] A  refused by dead/4 for 1000 -> not acquired: NOT_ACQUIRED, end\n"
                     "[ 400] A  acquire -> ACQUIRE A2\n"
                     "[ 400] A  refused by dead/4 for 1000 -> not acquired: NOT_ACQUIRED, end\n"
                     "[ 800] A  acquire -> ACQUIRE A3\n"
                     "[ 800] A  refused by dead/4 for 1000 -> not acquired: NOT_ACQUIRED, end\n"
                     "[1200] A  acquire -> ACQUIRE A4\n"
                     "[1200] A  refused by dead/4 for 1000 -> TAKE OVER A5 of dead/4\n"
                     "[1200] A  applied -> acquired token 5, holds until 2199\n");
}

/* Each heartbeat restarts the observation, whatever was seen before. */
TEST(tries_that_never_wait_rob_nobody)
{
    struct world w = world_open();

    w.config.heartbeat = duration_from_ms(500);
    w.quiet = true;
    world_acquire(&w, A, PATIENCE_MS(0));
    for (int64_t at_ms = 0; at_ms <= 5000; at_ms += 10) {
        world_run(&w, at_ms);
        world_acquire(&w, B, PATIENCE_MS(0));
        world_run(&w, at_ms);
        assert_true(w.actors[B].ended);
    }
    assert_int_equal(w.actors[A].machine.state, STATE_HELD);
}

TEST(a_holder_that_looks_dead_is_observed_for_a_lease)
{
    struct world w = orphaned(1000);

    world_acquire(&w, A, PATIENCE_TO_TAKE_OVER(1000));
    world_run(&w, 1000);
    EXPECT_TRACE(&w, "[   0] A  acquire -> ACQUIRE A1\n"
                     "[   0] A  refused by dead/4 for 1000\n"
                     "[ 400] A  tick -> READ\n"
                     "[ 400] A  found dead/4 for 1000\n"
                     "[ 800] A  tick -> READ\n"
                     "[ 800] A  found dead/4 for 1000\n"
                     "[1000] A  tick -> TAKE OVER A2 of dead/4\n"
                     "[1000] A  applied -> acquired token 5, holds until 1999\n");
}

TEST(a_holder_that_looks_alive_is_not_observed)
{
    struct world w = orphaned(999);

    world_acquire(&w, A, PATIENCE_TO_TAKE_OVER(60000));
    world_run(&w, 0);
    EXPECT_TRACE(&w, "[   0] A  acquire -> ACQUIRE A1\n"
                     "[   0] A  refused by dead/4 for 1000 -> not acquired: NOT_ACQUIRED, end\n");
}

/* For locks in a file the kernel reports this about the holders. */
TEST(an_abandoned_lock_is_taken_over_at_once)
{
    struct world w = world_open();
    struct record dead = world_record("dead", 4, 1000);

    dead.abandoned = true;
    w.quiet = true;
    world_put(&w, dead);
    w.quiet = false;
    world_acquire(&w, A, PATIENCE_MS(0));
    world_run(&w, 0);
    EXPECT_TRACE(&w, "[   0] A  acquire -> ACQUIRE A1\n"
                     "[   0] A  refused by dead/4 for 1000 -> TAKE OVER A2 of dead/4\n"
                     "[   0] A  applied -> acquired token 5, holds until 999\n");
}

TEST(a_guarded_lock_is_left_alone_until_its_guard_is_gone)
{
    struct world w = world_open();
    struct record dead = world_record("dead", 4, 1000);

    dead.guarded = true;
    w.config.poll = duration_from_ms(400);
    w.quiet = true;
    world_put(&w, dead);
    world_acquire(&w, A, PATIENCE_MS(60000));
    world_run(&w, 2900);
    dead.guarded = false;
    world_put(&w, dead);
    w.quiet = false;
    world_run(&w, 3200);
    EXPECT_TRACE(&w, "[3200] A  tick -> READ\n"
                     "[3200] A  found dead/4 for 1000 -> TAKE OVER A2 of dead/4\n"
                     "[3200] A  applied -> acquired token 5, holds until 4199\n");
}

/* The npm package writes no time by default. The next try may find the lease over. */
TEST(a_holder_without_a_time_is_not_observed)
{
    struct world w = orphaned(WALL_START + 1); /* -1: none */

    world_acquire(&w, A, PATIENCE_TO_TAKE_OVER(60000));
    world_run(&w, 1000);
    world_acquire(&w, A, PATIENCE_TO_TAKE_OVER(60000));
    world_run(&w, 1000);
    EXPECT_TRACE(&w, "[   0] A  acquire -> ACQUIRE A1\n"
                     "[   0] A  refused by dead/4 for 1000 -> not acquired: NOT_ACQUIRED, end\n"
                     "[1000] A  acquire -> ACQUIRE A2\n"
                     "[1000] A  refused by dead/4 for 1000 -> TAKE OVER A3 of dead/4\n"
                     "[1000] A  applied -> acquired token 5, holds until 1999\n");
}

/* It would be in vain. But the next try may find the lease over. */
TEST(nobody_is_observed_whose_lease_takes_too_long)
{
    struct world w = orphaned(1000);

    world_acquire(&w, A, PATIENCE_TO_TAKE_OVER(999));
    world_run(&w, 0);
    assert_true(w.actors[A].ended);
    world_run(&w, 10);
    world_acquire(&w, A, PATIENCE_TO_TAKE_OVER(999));
    world_run(&w, 1000);
    EXPECT_TRACE(&w, "[   0] A  acquire -> ACQUIRE A1\n"
                     "[   0] A  refused by dead/4 for 1000 -> not acquired: NOT_ACQUIRED, end\n"
                     "[  10] A  acquire -> ACQUIRE A2\n"
                     "[  10] A  refused by dead/4 for 1000\n"
                     "[ 410] A  tick -> READ\n"
                     "[ 410] A  found dead/4 for 1000\n"
                     "[ 810] A  tick -> READ\n"
                     "[ 810] A  found dead/4 for 1000\n"
                     "[1000] A  tick -> TAKE OVER A3 of dead/4\n"
                     "[1000] A  applied -> acquired token 5, holds until 1999\n");
}

/* Its wall clock was wrong: it lives. */
TEST(a_sign_of_life_ends_the_observation)
{
    struct world w = orphaned(1000);

    world_acquire(&w, A, PATIENCE_TO_TAKE_OVER(1000));
    world_run(&w, 500);
    world_put(&w, world_record("alive", 4, 1000));
    world_run(&w, 800);
    EXPECT_TRACE(&w, "[   0] A  acquire -> ACQUIRE A1\n"
                     "[   0] A  refused by dead/4 for 1000\n"
                     "[ 400] A  tick -> READ\n"
                     "[ 400] A  found dead/4 for 1000\n"
                     "[ 500] -  somebody writes alive/4 for 1000\n"
                     "[ 800] A  tick -> READ\n"
                     "[ 800] A  found alive/4 for 1000 -> not acquired: NOT_ACQUIRED, end\n");
}

/* It comes after the last poll: the condition of the take-over finds it. */
TEST(a_sign_of_life_at_the_last_moment_ends_the_observation_as_well)
{
    struct world w = orphaned(1000);

    world_acquire(&w, A, PATIENCE_TO_TAKE_OVER(1000));
    world_run(&w, 900);
    w.quiet = true;
    world_put(&w, world_record("alive", 4, 1000));
    w.trace_size = 0;
    w.quiet = false;
    world_run(&w, 1000);
    EXPECT_TRACE(&w, "[1000] A  tick -> TAKE OVER A2 of dead/4\n"
                     "[1000] A  refused by alive/4 for 1000 -> not acquired: NOT_ACQUIRED, end\n");
}

TEST(a_lock_that_is_released_during_the_observation_is_acquired)
{
    struct world w = orphaned(1000);

    world_acquire(&w, A, PATIENCE_TO_TAKE_OVER(1000));
    world_run(&w, 500);
    w.quiet = true;
    world_put(&w, world_record("dead", 4, 1));
    w.trace_size = 0;
    w.quiet = false;
    world_run(&w, 800);
    EXPECT_TRACE(&w, "[ 800] A  tick -> READ\n"
                     "[ 800] A  found dead/4 released -> ACQUIRE A2\n"
                     "[ 800] A  applied -> acquired token 5, holds until 1799\n");
}

/* By count the holder was alive for the first part of the attempts. */
TEST(a_waiter_whose_attempts_are_used_up_keeps_observing)
{
    struct world w = orphaned(0);
    struct machine_params params = {.take_over_wait = duration_from_ms(1000)};
    struct record last = world_record("last", 4, 1000);

    last.acquired_time_unix_ms = WALL_START; /* by a clock that is behind */
    world_acquire(&w, A, params);
    world_run(&w, 500);
    w.quiet = true;
    world_put(&w, last);
    w.trace_size = 0;
    w.quiet = false;
    world_run(&w, 1800);
    EXPECT_TRACE(&w, "[ 800] A  tick -> READ\n"
                     "[ 800] A  found last/4 for 1000\n"
                     "[1200] A  tick -> READ\n"
                     "[1200] A  found last/4 for 1000\n"
                     "[1600] A  tick -> READ\n"
                     "[1600] A  found last/4 for 1000\n"
                     "[1800] A  tick -> TAKE OVER A2 of last/4\n"
                     "[1800] A  applied -> acquired token 5, holds until 2799\n");
}

/* ------------------------------------------------------------------ passing faults */

TEST(an_acquisition_without_a_wait_tries_again_after_a_fault)
{
    struct world w = world_open();

    FAULTS(&w, A, 3, .failed = DDBLOCK_UNAVAILABLE);
    world_acquire(&w, A, PATIENCE_MS(0));
    world_run(&w, 200);
    assert_int_equal(w.actors[A].machine.state, STATE_HELD);
    assert_int_equal(w.requests, 4);
}

TEST(an_acquisition_without_a_wait_gives_up_after_four_faults)
{
    struct world w = world_open();

    FAULTS(&w, A, 4, .failed = DDBLOCK_UNAVAILABLE);
    world_acquire(&w, A, PATIENCE_MS(0));
    w.quiet = true;
    world_run(&w, 112);
    w.quiet = false;
    w.trace_size = 0;
    world_run_out(&w);
    assert_int_equal(w.requests, 4);
    assert_true(w.actors[A].ended);
}

TEST(a_take_over_that_fails_is_tried_again_beyond_the_limit)
{
    struct world w = orphaned(1000);

    FAULT(&w, A, .failed = DDBLOCK_OK);
    FAULT(&w, A, .failed = DDBLOCK_OK);
    FAULT(&w, A, .failed = DDBLOCK_OK);
    FAULT(&w, A, .failed = DDBLOCK_THROTTLED);
    world_acquire(&w, A, PATIENCE_TO_TAKE_OVER(1000));
    world_run(&w, 2100);
    assert_int_equal(w.actors[A].machine.state, STATE_HELD);
}

/* A store that never answers is another matter: a try takes as long as a reply is waited for. */
TEST(an_acquisition_without_a_wait_gives_up_on_a_silent_store)
{
    struct world w = world_open();

    FAULTS(&w, A, 9, .lose_request = true);
    w.config.lease_ms = 10000;
    world_acquire(&w, A, PATIENCE_MS(0));
    w.quiet = true;
    world_run(&w, 5000);
    assert_int_equal(w.actors[A].machine.state, STATE_RELEASING);
}

/* Otherwise programs that start afresh for each try would never get the lock. */
TEST(a_fair_acquisition_by_attempts_outlasts_a_dead_holder_and_dead_waiters)
{
    for (int64_t dead_waiters = 0; dead_waiters <= QUEUE_CAPACITY; dead_waiters++) {
        struct world w = orphaned(0);

        for (int64_t number = 1; number <= dead_waiters; number++) {
            assert_true(queue_numbers_add(&w.item.waiters, number));
        }
        w.quiet = true;
        w.latency_ms = 5;
        world_acquire(&w, A, (struct machine_params){.fair = true});
        world_run(&w, 1000 + 1500 * (dead_waiters < 6 ? dead_waiters : 6));
        assert_false(w.actors[A].told_acquired);
        world_run(&w, 11000);
        assert_true(w.actors[A].told_acquired);
    }
}

TEST(a_fair_acquisition_by_attempts_gives_up_on_a_live_holder_and_leaves_the_queue)
{
    struct world w = world_open();

    w.quiet = true;
    world_acquire(&w, A, PATIENCE_MS(0));
    world_acquire(&w, B, (struct machine_params){.fair = true});
    world_run(&w, 999);
    assert_int_equal(w.item.waiters.count, 1);
    world_run(&w, 1000);
    assert_true(w.actors[B].ended);
    assert_int_equal(w.item.waiters.count, 0);
}
