/* once_stories.c - work that is needed once in a period. docs/protocol.md, "Once per period". */
#include "support/testing.h"
#include "unit/trace/world.h"

/* A run every ten seconds. A has the lock for it. */
static struct world running(struct machine_params params)
{
    struct world w = world_open();

    w.config.poll = duration_from_ms(400);
    w.quiet = true;
    world_acquire(&w, A, params);
    world_run(&w, 0);
    w.quiet = false;
    return w;
}

TEST(one_success_is_enough_for_all)
{
    struct world w = running(PATIENCE_ONCE(0));

    world_run(&w, 100);
    world_acquire(&w, B, PATIENCE_ONCE(60000));
    world_run(&w, 150);
    world_release_done(&w, A);
    world_run(&w, 500);
    world_acquire(&w, C, PATIENCE_ONCE(0));
    world_run_out(&w);
    EXPECT_TRACE(&w, "[ 100] B  acquire -> ACQUIRE B1\n"
                     "[ 100] B  refused by A1/1 for 1000\n"
                     "[ 150] A  succeed\n"
                     "[ 150] A  release -> RELEASE A1, done\n"
                     "[ 150] A  applied -> released: OK, end\n"
                     "[ 500] B  tick -> READ\n"
                     "[ 500] B  found A1/1 released, done -> not acquired: DONE, end\n"
                     "[ 500] C  acquire -> ACQUIRE C1\n"
                     "[ 500] C  refused by A1/1 released, done -> not acquired: DONE, end\n");
}

TEST(a_run_that_failed_is_done_by_the_next_one)
{
    struct world w = running(PATIENCE_ONCE(0));

    world_acquire(&w, B, PATIENCE_ONCE(60000));
    world_run(&w, 150);
    world_release(&w, A);
    world_run(&w, 400);
    world_release_done(&w, B);
    world_run_out(&w);
    EXPECT_TRACE(&w, "[   0] B  acquire -> ACQUIRE B1\n"
                     "[   0] B  refused by A1/1 for 1000\n"
                     "[ 150] A  release -> RELEASE A1\n"
                     "[ 150] A  applied -> released: OK, end\n"
                     "[ 400] B  tick -> READ\n"
                     "[ 400] B  found A1/1 released -> ACQUIRE B2\n"
                     "[ 400] B  applied -> acquired token 2, holds until 1399\n"
                     "[ 400] B  succeed\n"
                     "[ 400] B  release -> RELEASE B2, done\n"
                     "[ 400] B  applied -> released: OK, end\n");
}

/* Starts of one period are up to three quarters of it apart. */
TEST(the_next_period_has_a_run_of_its_own)
{
    struct world w = running(PATIENCE_ONCE(0));

    world_release_done(&w, A);
    world_run(&w, 7499);
    world_acquire(&w, B, PATIENCE_ONCE(0));
    world_run(&w, 7500);
    world_acquire(&w, B, PATIENCE_ONCE(0));
    world_run(&w, 7500);
    EXPECT_TRACE(&w, "[   0] A  succeed\n"
                     "[   0] A  release -> RELEASE A1, done\n"
                     "[   0] A  applied -> released: OK, end\n"
                     "[7499] B  acquire -> ACQUIRE B1\n"
                     "[7499] B  refused by A1/1 released, done -> not acquired: DONE, end\n"
                     "[7500] B  acquire -> ACQUIRE B2\n"
                     "[7500] B  applied -> acquired token 2, holds until 8499\n");
}

/* A release leaves the guid, so a waiter that has seen it for a lease could take over. */
TEST(what_was_done_at_the_last_moment_is_not_taken_over)
{
    struct world w = world_open();

    w.config.heartbeat = duration_from_ms(0);
    w.config.poll = duration_from_ms(900);
    world_acquire(&w, A, PATIENCE_ONCE(0));
    world_run(&w, 0);
    world_acquire(&w, B, PATIENCE_ONCE(60000));
    world_run(&w, 950);
    world_release_done(&w, A);
    world_run_out(&w);
    EXPECT_TRACE(&w, "[   0] A  acquire -> ACQUIRE A1\n"
                     "[   0] A  applied -> acquired token 1, holds until 999\n"
                     "[   0] B  acquire -> ACQUIRE B1\n"
                     "[   0] B  refused by A1/1 for 1000\n"
                     "[ 665] A  tick -> at risk\n"
                     "[ 900] B  tick -> READ\n"
                     "[ 900] B  found A1/1 for 1000\n"
                     "[ 950] A  succeed\n"
                     "[ 950] A  release -> RELEASE A1, done\n"
                     "[ 950] A  applied -> released: OK, end\n"
                     "[1000] B  tick -> TAKE OVER B2 of A1/1\n"
                     "[1000] B  refused by A1/1 released, done -> not acquired: DONE, end\n");
}

/* Its clock is a day ahead. Its run comes in addition, and so does one more, since its mark
 * replaces that of the others; but it stops nobody. */
TEST(a_wrong_clock_costs_two_runs)
{
    struct world w = running(PATIENCE_ONCE(0));

    world_release_done(&w, A);
    world_run(&w, 0);
    w.actors[C].wall_offset_ms = 24 * 3600 * 1000;
    world_acquire(&w, C, PATIENCE_ONCE(0));
    world_run(&w, 0);
    world_release_done(&w, C);
    world_run(&w, 0);
    world_acquire(&w, B, PATIENCE_ONCE(0));
    world_run(&w, 0);
    EXPECT_TRACE(&w, "[   0] A  succeed\n"
                     "[   0] A  release -> RELEASE A1, done\n"
                     "[   0] A  applied -> released: OK, end\n"
                     "[   0] C  acquire -> ACQUIRE C1\n"
                     "[   0] C  applied -> acquired token 2, holds until 999\n"
                     "[   0] C  succeed\n"
                     "[   0] C  release -> RELEASE C1, done\n"
                     "[   0] C  applied -> released: OK, end\n"
                     "[   0] B  acquire -> ACQUIRE B1\n"
                     "[   0] B  refused by C1/2 released, done -> ACQUIRE B2\n"
                     "[   0] B  applied -> acquired token 3, holds until 999\n");
}

/* The second request is needed because of the mark, so it is sent without any time to wait. */
TEST(a_mark_from_a_wrong_clock_stops_no_kind_of_acquisition)
{
    for (unsigned kind = 0; kind < 16; kind++) {
        struct world w = world_open();
        struct record ahead = world_record("ahead", 3, 1);
        struct machine_params params = PATIENCE_ONCE(0);

        w.bare = kind & 1;
        params.fair = kind & 2;
        params.by_time = kind & 4;
        params.run.at_most_once = kind & 8;
        ahead.runs.done_unix_ms = 1700000000000 + 90000;
        ahead.runs.begun_unix_ms = 1700000000000 + 80000;
        world_put(&w, ahead);
        world_acquire(&w, A, params);
        world_run(&w, 0);
        assert_true(w.actors[A].told_acquired);
    }
}

/* A's request is held up until B has done the run of the next period. */
TEST(a_late_request_does_not_repeat_a_run)
{
    struct world w = world_open();

    w.quiet = true;
    FAULT(&w, A, .request_ms = 10500);
    world_acquire(&w, A, PATIENCE_ONCE(60000));
    world_suspend(&w, A, 11000);
    world_run(&w, 10000);
    world_acquire(&w, B, PATIENCE_ONCE(0));
    world_run(&w, 10000);
    world_release_done(&w, B);
    world_run(&w, 10000);
    w.quiet = false;
    world_run(&w, 12000);
    EXPECT_TRACE(&w, "[11000] A  no reply\n"
                     "[11012] A  tick -> ACQUIRE A2\n"
                     "[11012] A  refused by B1/1 released, done -> RELEASE A1\n"
                     "[11012] A  refused by B1/1 released, done -> not acquired: DONE, end\n");
    assert_int_equal(w.item.runs.begun_unix_ms, 1700000000000 + 10000);
}

/* Its period was over before it got the lock, and the run of the next one is done. */
TEST(a_run_that_comes_too_late_is_not_wanted)
{
    struct world w = world_open();
    struct record later = world_record("later", 4, 1);

    later.runs.done_unix_ms = 1700000000000 + 10000;
    w.quiet = true;
    world_put(&w, world_record("busy", 3, 60000));
    world_acquire(&w, B, PATIENCE_ONCE(60000));
    world_run(&w, 11950);
    w.quiet = false;
    world_put(&w, later);
    world_run_out(&w);
    EXPECT_TRACE(&w, "[11950] -  somebody writes later/4 released, done\n"
                     "[12000] B  tick -> READ\n"
                     "[12000] B  found later/4 released, done -> not acquired: DONE, end\n");
}

TEST(a_mark_without_an_answer_is_sent_again)
{
    struct world w = running(PATIENCE_ONCE(0));

    FAULT(&w, A, .lose_reply = true, .reset = true);
    world_release_done(&w, A);
    world_run_out(&w);
    EXPECT_TRACE(&w, "[   0] A  succeed\n"
                     "[   0] A  release -> RELEASE A1, done\n"
                     "[   0] A  no reply\n"
                     "[  12] A  tick -> RELEASE A1, done\n"
                     "[  12] A  applied -> released: OK, end\n");
}

/* The lease has ended, but nobody else has had the lock: the success counts. */
TEST(a_success_after_the_lease_counts_if_nobody_took_the_lock)
{
    struct world w = running(PATIENCE_ONCE(0));

    world_suspend(&w, A, 5000);
    world_run(&w, 5000);
    world_release_done(&w, A);
    world_run_out(&w);
    EXPECT_TRACE(&w, "[5000] A  tick -> lost: its lease ended\n"
                     "[5000] A  succeed\n"
                     "[5000] A  release -> RELEASE A1, done\n"
                     "[5000] A  applied -> released: LOST, end\n");
    EXPECT_ITEM(&w, "A1/1 released, done");
}

TEST(a_success_after_the_loss_does_not_count)
{
    struct world w = running(PATIENCE_ONCE(0));

    world_suspend(&w, A, 5000);
    world_acquire(&w, B, PATIENCE_ONCE(60000));
    world_run(&w, 5000);
    world_release_done(&w, A);
    world_run(&w, 5000);
    w.trace_size = 0;
    EXPECT_ITEM(&w, "B23/2 for 1000");
}

static struct machine_params at_most_once(int64_t ms)
{
    struct machine_params params = PATIENCE_ONCE(ms);

    params.run.at_most_once = true;
    return params;
}

TEST(what_may_run_once_at_most_is_not_repeated)
{
    struct world w = running(at_most_once(0));

    world_suspend(&w, A, 5000);
    world_acquire(&w, B, at_most_once(60000));
    world_run(&w, 100);
    EXPECT_TRACE(&w, "[   0] B  acquire -> ACQUIRE B1\n"
                     "[   0] B  refused by A1/1 for 1000 -> not acquired: DONE, end\n");
}

/* Its own mark does not stop it: nor when it finds its acquisition by the refusal of another try,
 * nor when the reply comes so late that it has to take over from itself. */
TEST(an_own_mark_stops_nobody)
{
    struct world w = world_open();

    FAULT(&w, A, .lose_reply = true, .reset = true);
    world_acquire(&w, A, at_most_once(0));
    world_run(&w, 100);
    EXPECT_TRACE(&w, "[   0] A  acquire -> ACQUIRE A1\n"
                     "[   0] A  no reply\n"
                     "[  12] A  tick -> ACQUIRE A2\n"
                     "[  12] A  refused by A1/1 for 1000 -> acquired token 1, holds until 999\n");
    w = world_open();
    w.config.lease_ms = 100;
    w.config.heartbeat = duration_from_ms(30);
    FAULT(&w, A, .reply_ms = 150);
    world_acquire(&w, A, at_most_once(1000));
    world_run(&w, 160);
    EXPECT_TRACE(&w, "[   0] A  acquire -> ACQUIRE A1\n"
                     "[ 150] A  applied -> TAKE OVER A2 of A1/1\n"
                     "[ 150] A  applied -> acquired token 2, holds until 249\n");
}

/* The process that continues with the lock knows which run it is for. */
TEST(a_run_is_exported_with_its_lock)
{
    struct world w = running(PATIENCE_ONCE(0));

    world_export(&w, A);
    world_run(&w, 100);
    world_adopt(&w, B, A);
    world_release_done(&w, B);
    world_run_out(&w);
    EXPECT_TRACE(&w, "[   0] A  export -> exported, end\n"
                     "[ 100] B  acquire -> acquired token 1, holds until 999\n"
                     "[ 100] B  succeed\n"
                     "[ 100] B  release -> RELEASE A1, done\n"
                     "[ 100] B  applied -> released: OK, end\n");
    assert_int_equal(w.item.runs.done_unix_ms, 1700000000000);
}

TEST(a_slot_is_done_with_all_before_it)
{
    struct machine_params params = PATIENCE_MS(0);
    struct world w;

    params.run.number = 7;
    w = running(params);
    world_release_done(&w, A);
    world_run(&w, 0);
    params.run.number = 6;
    world_acquire(&w, B, params);
    world_run(&w, 0);
    params.run.number = 8;
    world_acquire(&w, B, params);
    world_run(&w, 0);
    EXPECT_TRACE(&w, "[   0] A  succeed\n"
                     "[   0] A  release -> RELEASE A1, done\n"
                     "[   0] A  applied -> released: OK, end\n"
                     "[   0] B  acquire -> ACQUIRE B1\n"
                     "[   0] B  refused by A1/1 released, done -> not acquired: DONE, end\n"
                     "[   0] B  acquire -> ACQUIRE B2\n"
                     "[   0] B  applied -> acquired token 2, holds until 999\n");
}

/* DynamoDB compares a mark that we cannot read, such as a fraction. */
TEST(a_free_lock_that_refuses_a_run_is_bad)
{
    struct world w = world_open();

    world_put(&w, world_record("odd", 3, 1));
    FAULT(&w, A, .stubborn = true);
    world_acquire(&w, A, PATIENCE_ONCE(60000));
    world_run_out(&w);
    EXPECT_TRACE(&w, "[   0] -  somebody writes odd/3 released\n"
                     "[   0] A  acquire -> ACQUIRE A1\n"
                     "[   0] A  refused by odd/3 released -> not acquired: BAD_ITEM, end\n");
}

TEST(a_take_over_that_a_damaged_mark_refuses_is_not_repeated)
{
    for (int64_t lease_ms = LEASE_GIVEN_BACK_MS; lease_ms <= 1000; lease_ms += 998) {
        struct world w = world_open();

        w.quiet = true;
        w.config.poll = duration_from_ms(5000);
        world_put(&w, world_record("odd", 3, lease_ms));
        FAULTS(&w, A, FAULTS_MAX, .stubborn = true);
        world_acquire(&w, A, PATIENCE_ONCE(60000));
        world_run_out(&w);
        assert_int_equal(w.requests, 2);
        assert_int_equal(w.actors[A].machine.release.result, DDBLOCK_BAD_ITEM);
        assert_contains(w.actors[A].machine.seen.defect, "doneUnixMs");
    }
}

/* The lock may have been released since. But an acquisition by count ends. */
TEST(a_refusal_without_the_item_uses_up_an_attempt)
{
    struct world w = world_open();
    struct machine_params params = PATIENCE_ATTEMPTS(1);

    params.run.number = 7;
    w.quiet = true;
    world_put(&w, world_record("odd", 3, 1));
    w.quiet = false;
    w.bare = true;
    for (int i = 0; i < 3; i++) {
        FAULT(&w, A, .stubborn = true);
        world_let_pass(&w, A, 1);
    }
    world_acquire(&w, A, params);
    world_run_out(&w);
    EXPECT_TRACE(&w, "[   0] A  acquire -> ACQUIRE A1\n"
                     "[   0] A  refused by something -> READ LATEST\n"
                     "[   0] A  found odd/3 released -> ACQUIRE A2\n"
                     "[   0] A  refused by something -> READ LATEST\n"
                     "[   0] A  found odd/3 released -> not acquired: NOT_ACQUIRED, end\n");
}
