/* pause_stories.c - waiting for a pause, and a pause that waits. */
#include "support/testing.h"
#include "unit/trace/world.h"

/* A pause of an hour, which has ended unless its time is missing. */
static struct record pause_record(bool ended)
{
    struct record record = world_record("pause", 4, 3600000);

    strcpy(record.owner, "ddblock-pause:al");
    record.acquired_time_unix_ms = ended ? 1000 : -1;
    return record;
}

TEST(an_ended_pause_is_no_death_even_if_the_reply_is_lost)
{
    struct world w = world_open();

    w.quiet = true;
    w.config.lease_ms = 10000;
    world_put(&w, pause_record(true));
    world_let_pass(&w, A, 1);
    FAULT(&w, A, .lose_reply = true);
    world_acquire(&w, A, PATIENCE_FOREVER);
    world_run(&w, 6000);
    assert_int_equal(w.actors[A].machine.hold.token, 5);
    assert_int_equal(w.actors[A].machine.hold.origin, DDBLOCK_ORIGIN_RELEASED);
}

TEST(a_dead_waiter_does_not_keep_an_ended_pause_alive)
{
    struct world w = world_open();
    struct record record = pause_record(true);

    w.quiet = true;
    (void)queue_numbers_add(&record.waiters, 77);
    world_put(&w, record);
    world_acquire(&w, A, (struct machine_params){.by_time = true, .fair = true});
    world_run(&w, 0);
    assert_int_equal(w.actors[A].machine.hold.token, 5);
}

TEST(a_pause_goes_first_and_passes_nobody)
{
    struct world w = world_open();
    struct record record = world_record("job", 4, 500);

    w.quiet = true;
    w.config.is_pause = true;
    (void)queue_numbers_add(&record.waiters, 77);
    world_put(&w, record);
    world_acquire(&w, A, PATIENCE_FOREVER);
    world_run(&w, 100);
    assert_int_equal(w.item.waiters.count, 2);
    assert_int_equal(w.item.waiters.numbers[0], 1);
    world_run(&w, 500);
    assert_int_equal(w.actors[A].machine.hold.token, 5);
    assert_int_equal(w.item.waiters.count, 1);
    assert_int_equal(w.item.waiters.numbers[0], 77);
}

TEST(a_pause_replaces_a_pause_at_once)
{
    struct world w = world_open();

    w.quiet = true;
    w.config.is_pause = true;
    world_put(&w, pause_record(false));
    world_acquire(&w, A, PATIENCE_MS(0));
    world_run(&w, 0);
    assert_int_equal(w.actors[A].machine.hold.token, 5);
    assert_int_equal(w.actors[A].machine.hold.origin, DDBLOCK_ORIGIN_RELEASED);
}
