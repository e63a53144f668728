/* busy_stories.c - what a wait reports if its time ends during an outage. */
#include "support/testing.h"
#include "unit/trace/world.h"

enum { WAIT_MS = 10000, LONG_LEASE_MS = 3600000, RELEASED = 1 };

/* A's first write is refused by a holder, and its first poll finds this item. Every later request
 * is throttled. Returns the world just after that poll. */
static struct world throttled_after_seeing(struct record item)
{
    struct world w = world_open();

    w.quiet = true;
    world_put(&w, world_record("x", 1, LONG_LEASE_MS));
    world_let_pass(&w, A, 2);
    FAULTS(&w, A, FAULTS_MAX - 2, .failed = DDBLOCK_THROTTLED);
    world_acquire(&w, A, PATIENCE_MS(WAIT_MS));
    world_run(&w, 50);
    world_put(&w, item);
    world_run(&w, 100);
    return w;
}

static ddblock_status result_after_seeing(struct record item)
{
    struct world w = throttled_after_seeing(item);

    world_run_out(&w);
    return w.actors[A].machine.release.result;
}

TEST(a_lock_that_was_held_when_last_seen_is_busy)
{
    assert_int_equal(result_after_seeing(world_record("y", 2, LONG_LEASE_MS)),
                     DDBLOCK_NOT_ACQUIRED);
    /* Its lease ends during the outage, which may only be hiding the holder's heartbeats. */
    assert_int_equal(result_after_seeing(world_record("y", 2, 1000)), DDBLOCK_NOT_ACQUIRED);
}

TEST(a_released_lock_or_an_ended_pause_is_not_busy)
{
    struct record pause = world_record("pause", 2, LONG_LEASE_MS);

    strcpy(pause.owner, "ddblock-pause:al");
    pause.acquired_time_unix_ms = 1000;
    assert_int_equal(result_after_seeing(world_record("x", 1, RELEASED)), DDBLOCK_THROTTLED);
    assert_int_equal(result_after_seeing(pause), DDBLOCK_THROTTLED);
}

TEST(the_wait_list_shares_a_lasting_failure_on_a_free_lock)
{
    struct world w = throttled_after_seeing(world_record("x", 1, RELEASED));

    assert_int_equal(w.actors[A].machine.failures, 1);
    assert_int_equal(machine_outage(&w.actors[A].machine), DDBLOCK_OK);
    world_run(&w, WAIT_MS / 2);
    assert_int_equal(machine_outage(&w.actors[A].machine), DDBLOCK_THROTTLED);

    w.actors[A].faults_count = 0;
    world_run(&w, WAIT_MS);
    assert_int_equal(w.actors[A].machine.hold.token, 2);
    assert_int_equal(machine_outage(&w.actors[A].machine), DDBLOCK_OK);
}

TEST(the_wait_list_of_a_held_lock_stays_busy_in_an_outage)
{
    struct world w = throttled_after_seeing(world_record("y", 2, LONG_LEASE_MS));

    world_run(&w, WAIT_MS / 2);
    assert_int_equal(machine_outage(&w.actors[A].machine), DDBLOCK_OK);
}
