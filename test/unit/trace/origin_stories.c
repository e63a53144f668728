/* origin_stories.c - how a lock was got, and how it was lost to a person. */
#include "support/testing.h"
#include "unit/trace/world.h"

/* A acquires, at once or after a wait; what it then says. */
static ddblock_origin origin_of(struct world *w)
{
    w->quiet = true;
    world_acquire(w, A, PATIENCE_FOREVER);
    world_run(w, world_now_ms(w) + 8000);
    assert_int_equal(w->actors[A].machine.state, STATE_HELD);
    return w->actors[A].machine.hold.origin;
}

TEST(got_from_nobody)
{
    struct world w = world_open();

    assert_int_equal(origin_of(&w), DDBLOCK_ORIGIN_FRESH);
    w = world_closed();
    assert_int_equal(origin_of(&w), DDBLOCK_ORIGIN_FRESH);
}

TEST(got_after_a_release)
{
    struct world w = world_open();

    world_put(&w, world_record("last", 4, 1));
    assert_int_equal(origin_of(&w), DDBLOCK_ORIGIN_RELEASED);
    assert_int_equal(w.actors[A].machine.hold.token, 5);
}

TEST(got_by_a_take_over)
{
    struct world w = world_open();

    world_put(&w, world_record("dead", 4, 1000));
    assert_int_equal(origin_of(&w), DDBLOCK_ORIGIN_TAKEN_OVER);
    assert_int_equal(w.actors[A].machine.hold.token, 5);
}

/* The holder released while its lease was observed. */
TEST(got_after_a_release_that_was_waited_for)
{
    struct world w = world_open();

    world_put(&w, world_record("alive", 4, 1000));
    w.quiet = true;
    world_acquire(&w, A, PATIENCE_FOREVER);
    world_run(&w, 500);
    world_put(&w, world_record("alive", 4, 1));
    world_run(&w, 1000);
    assert_int_equal(w.actors[A].machine.state, STATE_HELD);
    assert_int_equal(w.actors[A].machine.hold.origin, DDBLOCK_ORIGIN_RELEASED);
}

/* A is stopped until its timeout is over, and meanwhile the holder releases, with that guid. */
static struct world stopped_during_a_release(const char *guid, bool bare)
{
    struct world w = world_open();

    w.quiet = true;
    w.bare = bare;
    world_put(&w, world_record("alive", 4, 1000));
    world_acquire(&w, A, PATIENCE_MS(1200));
    world_run(&w, 50);
    world_suspend(&w, A, 1500);
    world_put(&w, world_record(guid, 4, 1));
    world_run(&w, 1600);
    return w;
}

TEST(got_after_a_release_that_refuses_a_take_over)
{
    for (int bare = 0; bare <= 1; bare++) {
        struct world w = stopped_during_a_release("alive", bare);

        assert_int_equal(w.actors[A].machine.state, STATE_HELD);
        assert_int_equal(w.actors[A].machine.hold.origin, DDBLOCK_ORIGIN_RELEASED);
        w = stopped_during_a_release("renewed", bare);
        assert_int_equal(w.actors[A].machine.release.result, DDBLOCK_NOT_ACQUIRED);
    }
}

/* The reply was lost, and the item shows the own write. */
TEST(got_by_a_write_that_is_recognised)
{
    struct world w = world_open();

    FAULT(&w, A, .reset = true, .lose_reply = true);
    assert_int_equal(origin_of(&w), DDBLOCK_ORIGIN_FRESH);
    w = world_open();
    world_put(&w, world_record("last", 4, 1));
    FAULT(&w, A, .reset = true, .lose_reply = true);
    assert_int_equal(origin_of(&w), DDBLOCK_ORIGIN_RELEASED);
    w = world_open();
    world_put(&w, world_record("dead", 4, 1000));
    w.bare = true; /* every refusal is followed by a read */
    world_let_pass(&w, A, 2);
    for (int poll = 0; poll < 9; poll++) {
        world_let_pass(&w, A, 1);
    }
    FAULT(&w, A, .reset = true, .lose_reply = true);
    assert_int_equal(origin_of(&w), DDBLOCK_ORIGIN_TAKEN_OVER);
    assert_int_equal(w.actors[A].machine.hold.token, 5);
}

/* The take-over is in doubt and did not arrive; the lock is released, and got after that. */
TEST(got_after_a_release_and_a_take_over_in_doubt)
{
    struct world w = world_open();

    world_put(&w, world_record("dead", 4, 50));
    world_let_pass(&w, A, 1);
    FAULT(&w, A, .reset = true, .lose_request = true);
    w.quiet = true;
    world_acquire(&w, A, PATIENCE_FOREVER);
    world_run(&w, 50);
    world_put(&w, world_record("person", 4, 1));
    world_run(&w, 500);
    assert_int_equal(w.actors[A].machine.state, STATE_HELD);
    assert_int_equal(w.actors[A].machine.hold.origin, DDBLOCK_ORIGIN_RELEASED);
}

/* The reply came after the lease that it gave had ended, and the client takes the lock over from
 * itself: that alone is no reason to repair the guarded data, but the lock's earlier origin may
 * be one. */
TEST(got_twice)
{
    struct world w = world_open();

    world_let_pass(&w, A, 1);
    w.quiet = true;
    world_acquire(&w, A, PATIENCE_FOREVER);
    world_suspend(&w, A, 1500);
    world_run(&w, 1600);
    assert_int_equal(w.actors[A].machine.state, STATE_HELD);
    assert_int_equal(w.actors[A].machine.hold.token, 2);
    assert_int_equal(w.actors[A].machine.hold.origin, DDBLOCK_ORIGIN_RELEASED);

    w = world_open();
    w.quiet = true;
    world_put(&w, world_record("dead", 4, 50));
    world_let_pass(&w, A, 1);
    FAULT(&w, A, .request_ms = 10, .reply_ms = 10);
    world_acquire(&w, A, PATIENCE_FOREVER);
    world_run(&w, 55);
    world_suspend(&w, A, 1500);
    world_run(&w, 1600);
    assert_int_equal(w.actors[A].machine.state, STATE_HELD);
    assert_int_equal(w.actors[A].machine.hold.token, 6);
    assert_int_equal(w.actors[A].machine.hold.origin, DDBLOCK_ORIGIN_TAKEN_OVER);
}

/* The set of guids is full, so the ACQUIRE carries the guid of a TAKE OVER that was refused. */
TEST(got_with_the_guid_of_a_take_over)
{
    struct world w = world_open();

    w.quiet = true;
    world_put(&w, world_record("slow", 4, 50));
    world_let_pass(&w, A, 1);
    FAULTS(&w, A, GUIDS_MAX, .lose_request = true, .reset = true);
    world_acquire(&w, A, PATIENCE_FOREVER);
    world_run(&w, 55);
    world_put(&w, world_record("next", 9, 1));
    world_run(&w, 8000);
    assert_int_equal(w.actors[A].machine.hold.token, 10);
    assert_int_equal(w.actors[A].machine.hold.origin, DDBLOCK_ORIGIN_RELEASED);
}

/* A cancels while its TAKE OVER meets that fault. */
static ddblock_origin origin_when_given_up(struct fault fault)
{
    struct world w = world_open();

    w.quiet = true;
    world_put(&w, world_record("dead", 4, 50));
    world_let_pass(&w, A, 1);
    world_fault(&w, A, fault);
    world_acquire(&w, A, PATIENCE_FOREVER);
    world_run(&w, 55);
    world_cancel(&w, A);
    world_run_out(&w);
    return w.actors[A].machine.hold.origin;
}

/* Its release removes the dead holder's item, so it has to report the death itself. */
TEST(taken_over_in_doubt_and_given_up)
{
    assert_int_equal(origin_when_given_up((struct fault){.lose_reply = true}),
                     DDBLOCK_ORIGIN_TAKEN_OVER);
    assert_int_equal(origin_when_given_up((struct fault){.lose_request = true}),
                     DDBLOCK_ORIGIN_NONE);
}

/* ------------------------------------------------------------------ and lost */

/* A person wrote a fresh guid and left the token. */
TEST(lost_to_a_person)
{
    struct world w = world_held(world_open());

    world_put(&w, world_record("person", 1, 1));
    world_run_out(&w);
    EXPECT_TRACE(&w, "[   0] -  somebody writes person/1 released\n"
                     "[ 190] A  tick -> RENEW A2 of A1\n"
                     "[ 190] A  refused by person/1 released -> lost: broken\n");

    w = world_held(world_open());
    world_put(&w, world_record("person", 1, 1));
    world_release(&w, A);
    world_run_out(&w);
    EXPECT_TRACE(&w, "[   0] -  somebody writes person/1 released\n"
                     "[   0] A  release -> RELEASE A1\n"
                     "[   0] A  refused by person/1 released -> released: LOST, end\n");
    assert_int_equal(w.actors[A].machine.hold.loss, LOSS_BROKEN);
}

/* Somebody took it, and has released it since. */
TEST(lost_to_somebody_who_has_released_it)
{
    struct world w = world_held(world_open());

    w.lawless = true;
    world_put(&w, world_record("thief", 2, 1));
    world_run_out(&w);
    EXPECT_TRACE(&w, "[   0] -  somebody writes thief/2 released\n"
                     "[ 190] A  tick -> RENEW A2 of A1\n"
                     "[ 190] A  refused by thief/2 released -> lost: taken\n");
    assert_int_equal(w.actors[A].machine.hold.loss, LOSS_TAKEN);
}
