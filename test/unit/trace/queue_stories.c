/* queue_stories.c - a fair acquisition that finds the lock free, and others waiting for it. */
#include "support/testing.h"
#include "unit/trace/world.h"

static const struct machine_params fair = {.by_time = true, .timeout = {INT64_MAX}, .fair = true};

static struct record free_with_a_waiter(void)
{
    struct record record = world_record("x", 5, LEASE_RELEASED_MS);

    assert_true(queue_numbers_add(&record.waiters, 77));
    return record;
}

TEST(a_waiter_that_the_queue_refuses_joins_it)
{
    struct world w = world_open();

    world_put(&w, free_with_a_waiter());
    world_acquire(&w, A, fair);
    world_run(&w, 0);
    EXPECT_TRACE(&w, "[   0] -  somebody writes x/5 released, 1 waiting\n"
                     "[   0] A  acquire -> ACQUIRE A1\n"
                     "[   0] A  refused by x/5 released, 1 waiting -> JOIN\n"
                     "[   0] A  applied\n");
}

TEST(a_waiter_joins_after_it_has_read_why_it_was_refused)
{
    struct world w = world_open();

    w.bare = true;
    world_put(&w, free_with_a_waiter());
    world_acquire(&w, A, fair);
    world_run(&w, 0);
    EXPECT_TRACE(&w, "[   0] -  somebody writes x/5 released, 1 waiting\n"
                     "[   0] A  acquire -> ACQUIRE A1\n"
                     "[   0] A  refused by something -> READ LATEST\n"
                     "[   0] A  found x/5 released, 1 waiting -> JOIN\n"
                     "[   0] A  applied\n");
}

TEST(a_waiter_whose_number_has_gone_joins_again)
{
    struct world w = world_open();

    w.quiet = true;
    world_put(&w, free_with_a_waiter());
    world_acquire(&w, A, fair);
    world_run(&w, 0);
    world_put(&w, free_with_a_waiter());
    w.quiet = false;
    world_run(&w, 20);
    EXPECT_TRACE(&w, "[  12] A  tick -> READ\n"
                     "[  12] A  found x/5 released, 1 waiting -> JOIN\n"
                     "[  12] A  applied\n");
}

/* The reply to a JOIN would come after the timeout, and so every such call would fail. */
TEST(a_wait_of_less_than_two_round_trips_passes_a_dead_waiter)
{
    struct world w = world_open();

    w.latency_ms = 10;
    world_put(&w, free_with_a_waiter());
    world_acquire(
        &w, A,
        (struct machine_params){.by_time = true, .timeout = duration_from_ms(30), .fair = true});
    world_run(&w, 100);
    EXPECT_TRACE(&w, "[   0] -  somebody writes x/5 released, 1 waiting\n"
                     "[   0] A  acquire -> ACQUIRE A1\n"
                     "[  20] A  refused by x/5 released, 1 waiting -> ACQUIRE A2\n"
                     "[  40] A  applied -> acquired token 6, holds until 1019\n");
}
