/* regain_stories.c - a lease that ended while nobody wanted the lock. docs/protocol.md, "Lapsed
 * leases". */
#include "support/testing.h"
#include "unit/trace/world.h"

/* A holds the lock, and its machine sleeps from 100 to 5000. */
static struct world asleep(void)
{
    struct world w = world_open();

    w.config.regain = duration_from_ms(2000);
    w.quiet = true;
    world_acquire(&w, A, PATIENCE_ATTEMPTS(0));
    world_run(&w, 100);
    w.quiet = false;
    world_suspend(&w, A, 5000);
    return w;
}

TEST(a_suspended_holder_goes_on_if_nobody_took_the_lock)
{
    struct world w = asleep();

    w.latency_ms = 5;
    world_run(&w, 5200);
    EXPECT_TRACE(&w, "[5000] A  tick -> lapsed -> RENEW A2 of A1\n"
                     "[5010] A  applied -> no longer at risk, holds until 5999\n"
                     "[5190] A  tick -> RENEW A3 of A2\n"
                     "[5200] A  applied, holds until 6189\n");
    assert_int_equal(w.actors[A].machine.hold.token, 1);
}

TEST(a_refused_fence_ends_the_attempt_to_regain_a_lock)
{
    struct world w = asleep();

    w.item.lease_ms = 1;
    FAULT(&w, A, .lose_request = true);
    world_run(&w, 5010);
    world_refuse_fence(&w, A);
    world_run_out(&w);
    EXPECT_TRACE(&w, "[5000] A  tick -> lapsed -> RENEW A2 of A1\n"
                     "[5010] A  fence refused -> lost: fenced\n"
                     "[6000] A  no reply\n");
}

TEST(a_suspended_holder_loses_a_lock_that_was_taken_meanwhile)
{
    struct world w = asleep();

    world_run(&w, 100);
    w.config.poll = duration_from_ms(900);
    world_acquire(&w, B, PATIENCE_ATTEMPTS(0));
    world_run(&w, 1200);
    world_release(&w, B);
    world_run(&w, 5000);
    EXPECT_TRACE(&w, "[ 100] B  acquire -> ACQUIRE B1\n"
                     "[ 100] B  refused by A1/1 for 1000\n"
                     "[1000] B  tick -> READ\n"
                     "[1000] B  found A1/1 for 1000\n"
                     "[1100] B  tick -> TAKE OVER B2 of A1/1\n"
                     "[1100] B  applied -> acquired token 2, holds until 2099\n"
                     "[1200] B  release -> RELEASE B2\n"
                     "[1200] B  applied -> released: OK, end\n"
                     "[5000] A  tick -> lapsed -> RENEW A2 of A1\n"
                     "[5000] A  refused by B2/2 released -> lost: taken\n");
}

/* The waiter is about to take over: one of the two conditions fails. */
TEST(of_the_sleeper_and_a_waiter_one_has_the_lock)
{
    struct world w = asleep();

    world_run(&w, 100);
    w.latency_ms = 5;
    w.config.poll = duration_from_ms(900);
    world_run(&w, 3999);
    world_acquire(&w, B, PATIENCE_ATTEMPTS(0));
    world_run(&w, 5030);
    EXPECT_TRACE(&w, "[3999] B  acquire -> ACQUIRE B1\n"
                     "[4009] B  refused by A1/1 for 1000\n"
                     "[4909] B  tick -> READ\n"
                     "[4919] B  found A1/1 for 1000\n"
                     "[5000] A  tick -> lapsed -> RENEW A2 of A1\n"
                     "[5009] B  tick -> TAKE OVER B2 of A1/1\n"
                     "[5010] A  applied -> no longer at risk, holds until 5999\n"
                     "[5019] B  refused by A2/1 for 1000 -> not acquired: NOT_ACQUIRED, end\n");
}

TEST(without_an_answer_it_is_lost_in_the_end)
{
    struct world w = asleep();

    FAULTS(&w, A, 32, .lose_request = true);
    w.quiet = true;
    world_run(&w, 6999);
    assert_true(regain_has_lapsed(&w.actors[A].machine));
    w.quiet = false;
    world_run(&w, 7000);
    EXPECT_TRACE(&w, "[7000] A  no reply -> lost: its lease ended\n");
}

TEST(a_release_meanwhile_is_that_of_a_lost_lock)
{
    struct world w = asleep();

    FAULT(&w, A, .failed = DDBLOCK_UNAVAILABLE);
    world_run(&w, 5000);
    world_release(&w, A);
    world_run_out(&w);
    EXPECT_TRACE(&w, "[5000] A  tick -> lapsed -> RENEW A2 of A1\n"
                     "[5000] A  failed: UNAVAILABLE\n"
                     "[5000] A  release -> lost: its lease ended -> RELEASE A1\n"
                     "[5000] A  applied -> released: LOST, end\n");
}

/* The renewal was carried out before the machine slept, and its answer comes when that lease is
 * over as well. */
TEST(an_old_answer_brings_nothing_back)
{
    struct world w = world_open();

    w.config.regain = duration_from_ms(2000);
    FAULT(&w, A, 0);
    FAULT(&w, A, .reply_ms = 50);
    world_acquire(&w, A, PATIENCE_ATTEMPTS(0));
    world_run(&w, 200);
    world_suspend(&w, A, 3000);
    world_run(&w, 3000);
    EXPECT_TRACE(&w, "[   0] A  acquire -> ACQUIRE A1\n"
                     "[   0] A  applied -> acquired token 1, holds until 999\n"
                     "[ 190] A  tick -> RENEW A2 of A1\n"
                     "[3000] A  applied -> lapsed, holds until 1189\n"
                     "[3000] A  tick -> RENEW A3 of A2\n"
                     "[3000] A  applied -> no longer at risk, holds until 3999\n");
}

/* Its own limits have ended it, not the sleep. */
TEST(a_stalled_program_regains_nothing)
{
    struct world w = world_open();

    w.config.regain = duration_from_ms(2000);
    w.config.watchdog = duration_from_ms(300);
    w.quiet = true;
    world_acquire(&w, A, PATIENCE_ATTEMPTS(0));
    world_run(&w, 3000);
    assert_int_equal(w.actors[A].machine.state, STATE_LOST);
}

/* Nor does a lock without heartbeats: its lease ends as intended. */
TEST(without_heartbeats_nothing_is_regained)
{
    struct world w = world_open();

    w.config.regain = duration_from_ms(2000);
    w.config.heartbeat = duration_from_ms(0);
    w.quiet = true;
    world_acquire(&w, A, PATIENCE_ATTEMPTS(0));
    world_run(&w, 1000);
    assert_int_equal(w.actors[A].machine.state, STATE_LOST);
}
