/* hold_stories.c - heartbeats, and how a lock is lost. */
#include "support/testing.h"
#include "unit/trace/world.h"

static const struct record gone = {.kind = RECORD_ABSENT, .acquired_time_unix_ms = -1};

/* One heartbeat that fails is nothing: it is sent again until the deadline. */
TEST(a_throttled_heartbeat_is_sent_again)
{
    struct world w = world_held(world_open());

    FAULT(&w, A, .failed = DDBLOCK_THROTTLED);
    FAULT(&w, A, .failed = DDBLOCK_DENIED);
    world_run(&w, 600);

    EXPECT_TRACE(&w, "[ 190] A  tick -> RENEW A2 of A1\n"
                     "[ 190] A  failed: THROTTLED\n"
                     "[ 392] A  tick -> RENEW A3 of A1\n"
                     "[ 392] A  failed: DENIED\n"
                     "[ 417] A  tick -> RENEW A4 of A1\n"
                     "[ 417] A  applied, holds until 1416\n");
}

/* In an outage, the tries of a lock at risk would be at most 500 ms apart. */
TEST(throttled_heartbeats_are_not_hurried_by_the_risk)
{
    struct world w = world_open();

    w.config.lease_ms = 10000;
    w.config.heartbeat = duration_from_ms(3333);
    w = world_held(w);
    FAULTS(&w, A, 6, .failed = DDBLOCK_THROTTLED);
    world_run(&w, 9500);

    EXPECT_TRACE(&w, "[3166] A  tick -> RENEW A2 of A1\n"
                     "[3166] A  failed: THROTTLED\n"
                     "[3666] A  tick -> RENEW A3 of A1\n"
                     "[3666] A  failed: THROTTLED\n"
                     "[4666] A  tick -> RENEW A4 of A1\n"
                     "[4666] A  failed: THROTTLED\n"
                     "[5997] A  tick -> RENEW A5 of A1\n"
                     "[5997] A  failed: THROTTLED\n"
                     "[6656] A  tick -> at risk\n"
                     "[6995] A  tick -> RENEW A6 of A1\n"
                     "[6995] A  failed: THROTTLED\n"
                     "[7744] A  tick -> RENEW A7 of A1\n"
                     "[7744] A  failed: THROTTLED\n"
                     "[8305] A  tick -> RENEW A8 of A1\n"
                     "[8305] A  applied -> no longer at risk, holds until 18295\n");
}

TEST(at_risk_and_saved)
{
    struct world w = world_held(world_open());

    FAULT(&w, A, .lose_request = true);
    FAULT(&w, A, .lose_request = true);
    world_run(&w, 900);

    EXPECT_TRACE(&w, "[ 190] A  tick -> RENEW A2 of A1\n"
                     "[ 594] A  no reply\n"
                     "[ 607] A  tick -> RENEW A3 of A1 A2\n"
                     "[ 665] A  tick -> at risk\n"
                     "[ 803] A  no reply\n"
                     "[ 828] A  tick -> RENEW A4 of A1 A2 A3\n"
                     "[ 828] A  applied -> no longer at risk, holds until 1827\n");
}

/* With the usual lease, a request that gets lost is sent again long before the lock is at risk; if
 * the store is slow instead, the next one has more time. */
TEST(the_first_lost_heartbeat_is_noticed_early)
{
    struct world w = world_open();

    w.config.lease_ms = 10000;
    w.config.heartbeat = duration_from_ms(3333);
    w.quiet = true;
    world_acquire(&w, A, PATIENCE_ATTEMPTS(0));
    world_run(&w, 0);
    w.quiet = false;
    FAULT(&w, A, .lose_request = true);
    FAULT(&w, A, .reply_ms = 2000);
    world_run(&w, 7400);

    EXPECT_TRACE(&w, "[3166] A  tick -> RENEW A2 of A1\n"
                     "[4166] A  no reply\n"
                     "[4178] A  tick -> RENEW A3 of A1 A2\n"
                     "[6178] A  applied, holds until 14168\n"
                     "[7345] A  tick -> RENEW A4 of A3\n"
                     "[7345] A  applied, holds until 17335\n");
}

/* The fourth answer comes, late, when a tenth of the lease is left. */
TEST(at_risk_and_saved_late)
{
    struct world w = world_held(world_open());

    FAULT(&w, A, .reset = true, .lose_reply = true);
    FAULTS(&w, A, 2, .lose_request = true);
    FAULT(&w, A, .reply_ms = 90);
    world_run(&w, 1400);

    EXPECT_TRACE(&w, "[ 190] A  tick -> RENEW A2 of A1\n"
                     "[ 190] A  no reply\n"
                     "[ 202] A  tick -> RENEW A3 of A1 A2\n"
                     "[ 600] A  no reply\n"
                     "[ 625] A  tick -> RENEW A4 of A1 A2 A3\n"
                     "[ 665] A  tick -> at risk\n"
                     "[ 812] A  no reply\n"
                     "[ 859] A  tick -> RENEW A5 of A1 A2 A3 A4\n"
                     "[ 949] A  applied -> no longer at risk, holds until 1858\n"
                     "[1049] A  tick -> RENEW A6 of A5\n"
                     "[1049] A  applied, holds until 2048\n"
                     "[1239] A  tick -> RENEW A7 of A6\n"
                     "[1239] A  applied, holds until 2238\n");
}

/* A set full of doubts ends with a guid that was sent so long ago that the lease is still at
 * risk: the next heartbeat is sent at once. */
TEST(saved_but_still_at_risk)
{
    struct world w = world_open();

    w.config.lease_ms = 10000;
    world_let_pass(&w, A, 1);
    FAULTS(&w, A, 15, .reset = true, .lose_request = true);
    world_acquire(&w, A, PATIENCE_ATTEMPTS(0));
    w.quiet = true;
    world_run(&w, 6500);
    w.quiet = false;
    world_run(&w, 8800);

    EXPECT_TRACE(&w, "[   0] A  acquire -> ACQUIRE A1\n"
                     "[6656] A  tick -> at risk -> RENEW A6 of A1 A2 A3 A4 A5 A6\n"
                     "[6656] A  no reply\n"
                     "[7156] A  tick -> RENEW A6 of A1 A2 A3 A4 A5 A6\n"
                     "[7156] A  no reply\n"
                     "[7656] A  tick -> RENEW A6 of A1 A2 A3 A4 A5 A6\n"
                     "[7656] A  no reply\n"
                     "[8156] A  tick -> RENEW A6 of A1 A2 A3 A4 A5 A6\n"
                     "[8156] A  no reply\n"
                     "[8615] A  tick -> RENEW A6 of A1 A2 A3 A4 A5 A6\n"
                     "[8615] A  applied, holds until 10367\n"
                     "[8615] A  tick -> RENEW A7 of A6\n"
                     "[8615] A  applied -> no longer at risk, holds until 18605\n");
}

/* A store that refuses to renew and shows that nothing has changed is not asked again at once. */
TEST(a_renewal_that_is_refused_without_reason)
{
    struct world w = world_held(world_open());

    FAULTS(&w, A, 2, .stubborn = true);
    world_run(&w, 300);

    EXPECT_TRACE(&w, "[ 190] A  tick -> RENEW A2 of A1\n"
                     "[ 190] A  refused by A1/1 for 1000\n"
                     "[ 202] A  tick -> RENEW A3 of A1\n"
                     "[ 202] A  refused by A1/1 for 1000\n"
                     "[ 227] A  tick -> RENEW A4 of A1\n"
                     "[ 227] A  applied, holds until 1226\n");
}

TEST(at_risk_and_lost)
{
    struct world w = world_held(world_open());

    FAULTS(&w, A, 30, .lose_request = true);
    world_run_out(&w);
    EXPECT_TRACE(&w, "[ 190] A  tick -> RENEW A2 of A1\n"
                     "[ 594] A  no reply\n"
                     "[ 607] A  tick -> RENEW A3 of A1 A2\n"
                     "[ 665] A  tick -> at risk\n"
                     "[ 803] A  no reply\n"
                     "[ 828] A  tick -> RENEW A4 of A1 A2 A3\n"
                     "[ 928] A  no reply\n"
                     "[ 945] A  tick -> RENEW A5 of A1 A2 A3 A4\n"
                     "[ 999] A  no reply -> lost: its lease ended\n");

    world_release(&w, A);
    world_run_out(&w);
    EXPECT_TRACE(&w, "[ 999] A  release -> RELEASE A1 A2 A3 A4 A5\n"
                     "[1499] A  no reply -> released: LOST, end\n");
}

/* A store that fails at once does not make us send without end before the deadline. */
TEST(the_last_moments_take_time)
{
    struct world w = world_held(world_open());

    w.random = UINT32_MAX;
    FAULTS(&w, A, 32, .failed = DDBLOCK_UNAVAILABLE);
    w.quiet = true;
    world_run_out(&w);
    w.quiet = false;
    assert_true(w.requests < 32);
    assert_int_equal(w.actors[A].machine.hold.loss, LOSS_LEASE_ENDED);
}

TEST(without_heartbeats_the_lease_ends)
{
    struct world w = world_open();

    w.config.heartbeat = duration_from_ms(0);
    world_acquire(&w, A, PATIENCE_ATTEMPTS(0));
    world_run_out(&w);

    EXPECT_TRACE(&w, "[   0] A  acquire -> ACQUIRE A1\n"
                     "[   0] A  applied -> acquired token 1, holds until 999\n"
                     "[ 665] A  tick -> at risk\n"
                     "[ 999] A  tick -> lost: its lease ended\n");
}

TEST(lost_since_somebody_took_it)
{
    struct world w = world_held(world_open());

    w.lawless = true;
    world_put(&w, world_record("thief", 2, 1000));
    world_run_out(&w);
    EXPECT_TRACE(&w, "[   0] -  somebody writes thief/2 for 1000\n"
                     "[ 190] A  tick -> RENEW A2 of A1\n"
                     "[ 190] A  refused by thief/2 for 1000 -> lost: taken\n");

    world_release(&w, A);
    EXPECT_TRACE(&w, "[ 190] A  release -> released: LOST, end\n");
}

TEST(lost_since_it_is_gone)
{
    struct world w = world_held(world_open());

    world_put(&w, gone);
    world_run_out(&w);

    EXPECT_TRACE(&w, "[   0] -  somebody writes nothing\n"
                     "[ 190] A  tick -> RENEW A2 of A1\n"
                     "[ 190] A  refused by nothing -> lost: gone\n");
}

TEST(lost_since_somebody_broke_it)
{
    struct world w = world_held(world_open());

    w.item.lease_ms = 1;
    world_run_out(&w);

    EXPECT_TRACE(&w, "[ 190] A  tick -> RENEW A2 of A1\n"
                     "[ 190] A  refused by A1/1 released -> lost: broken\n");
}

/* Neither a heartbeat nor a release follows, since the item is no longer ours. */
TEST(lost_since_its_fence_was_refused)
{
    struct world w = world_held(world_open());

    w.item.lease_ms = 1;
    world_run(&w, 50);
    world_refuse_fence(&w, A);
    world_refuse_fence(&w, A);
    world_run(&w, 2000);
    world_release(&w, A);

    EXPECT_TRACE(&w, "[  50] A  fence refused -> lost: fenced\n"
                     "[  50] A  fence refused\n"
                     "[2000] A  release -> released: LOST, end\n");
}

TEST(an_earlier_heartbeat_does_not_revive_a_lock_whose_fence_was_refused)
{
    struct world w = world_held(world_open());

    FAULT(&w, A, .reply_ms = 100);
    world_run(&w, 200);
    w.item.lease_ms = 1;
    world_refuse_fence(&w, A);
    world_run_out(&w);

    EXPECT_TRACE(&w, "[ 190] A  tick -> RENEW A2 of A1\n"
                     "[ 200] A  fence refused -> lost: fenced\n"
                     "[ 290] A  applied\n");
}

TEST(a_fence_that_our_own_release_has_broken_is_no_loss)
{
    struct world w = world_held(world_open());

    FAULT(&w, A, .reply_ms = 100);
    world_release(&w, A);
    world_run(&w, 50);
    world_refuse_fence(&w, A);
    world_run_out(&w);

    EXPECT_TRACE(&w, "[   0] A  release -> RELEASE A1\n"
                     "[  50] A  fence refused\n"
                     "[ 100] A  applied -> released: OK, end\n");
}

TEST(lost_since_it_is_no_lock_any_more)
{
    struct world w = world_held(world_open());

    w.item.kind = RECORD_BAD;
    world_run_out(&w);

    EXPECT_TRACE(&w, "[ 190] A  tick -> RENEW A2 of A1\n"
                     "[ 190] A  refused by a bad item -> lost: taken\n");
}

TEST(lost_as_is_read_back)
{
    struct world w = world_held(world_open());

    w.bare = true;
    world_put(&w, gone);
    world_run_out(&w);

    EXPECT_TRACE(&w, "[   0] -  somebody writes nothing\n"
                     "[ 190] A  tick -> RENEW A2 of A1\n"
                     "[ 190] A  refused by something -> READ LATEST\n"
                     "[ 190] A  found nothing -> lost: gone\n");
}

/* The refusal cannot be explained in time. */
TEST(lost_while_it_is_read_back)
{
    struct world w = world_held(world_open());

    w.bare = true;
    world_put(&w, gone);
    FAULT(&w, A, .bare = true);
    FAULTS(&w, A, 30, .lose_reply = true);
    world_run_out(&w);

    EXPECT_TRACE(&w, "[   0] -  somebody writes nothing\n"
                     "[ 190] A  tick -> RENEW A2 of A1\n"
                     "[ 190] A  refused by something -> READ LATEST\n"
                     "[ 594] A  no reply\n"
                     "[ 607] A  tick -> RENEW A3 of A1 A2\n"
                     "[ 665] A  tick -> at risk\n"
                     "[ 803] A  no reply\n"
                     "[ 828] A  tick -> RENEW A4 of A1 A2 A3\n"
                     "[ 928] A  no reply\n"
                     "[ 945] A  tick -> RENEW A5 of A1 A2 A3 A4\n"
                     "[ 999] A  no reply -> lost: its lease ended\n");
}

/* A read that gets lost leaves time for another heartbeat. */
TEST(reading_back_leaves_time_for_another_heartbeat)
{
    struct world w = world_held(world_open());

    w.bare = true;
    FAULT(&w, A, .doubled = true);
    FAULT(&w, A, .lose_reply = true);
    world_run(&w, 800);
    EXPECT_TRACE(&w, "[ 190] A  tick -> RENEW A2 of A1\n"
                     "[ 190] A  a ghost: RENEW A2 of A1 applied\n"
                     "[ 190] A  refused by something -> READ LATEST\n"
                     "[ 594] A  no reply\n"
                     "[ 607] A  tick -> RENEW A3 of A1 A2\n"
                     "[ 607] A  applied, holds until 1606\n"
                     "[ 797] A  tick -> RENEW A4 of A3\n"
                     "[ 797] A  applied, holds until 1796\n");

    world_let_pass(&w, A, 1);
    FAULT(&w, A, .doubled = true);
    FAULT(&w, A, .failed = DDBLOCK_THROTTLED);
    world_run(&w, 1600);
    EXPECT_TRACE(&w, "[ 987] A  tick -> RENEW A5 of A4\n"
                     "[ 987] A  applied, holds until 1986\n"
                     "[1177] A  tick -> RENEW A6 of A5\n"
                     "[1177] A  a ghost: RENEW A6 of A5 applied\n"
                     "[1177] A  refused by something -> READ LATEST\n"
                     "[1177] A  failed: THROTTLED\n"
                     "[1379] A  tick -> RENEW A7 of A5 A6\n"
                     "[1379] A  applied, holds until 2378\n"
                     "[1569] A  tick -> RENEW A8 of A7\n"
                     "[1569] A  applied, holds until 2568\n");
}

/* ------------------------------------------------------------------ with a release */

TEST(a_release_waits_for_the_heartbeat_that_is_under_way)
{
    struct world w = world_held(world_open());

    FAULT(&w, A, .reply_ms = 100);
    world_run(&w, 200);
    world_release(&w, A);
    world_run_out(&w);
    EXPECT_TRACE(&w, "[ 190] A  tick -> RENEW A2 of A1\n"
                     "[ 200] A  release\n"
                     "[ 290] A  applied -> RELEASE A2\n"
                     "[ 290] A  applied -> released: OK, end\n");

    w = world_held(world_open());
    FAULT(&w, A, .lose_reply = true);
    world_run(&w, 200);
    world_release(&w, A);
    world_run_out(&w);
    EXPECT_TRACE(&w, "[ 190] A  tick -> RENEW A2 of A1\n"
                     "[ 200] A  release\n"
                     "[ 594] A  no reply -> RELEASE A1 A2\n"
                     "[ 594] A  applied -> released: OK, end\n");
    EXPECT_ITEM(&w, "A2/1 released");
}

TEST(a_release_that_waited_for_the_bad_news)
{
    struct world w = world_held(world_open());

    FAULT(&w, A, .reply_ms = 100);
    world_put(&w, gone);
    world_run(&w, 200);
    world_release(&w, A);
    world_run_out(&w);

    EXPECT_TRACE(&w, "[   0] -  somebody writes nothing\n"
                     "[ 190] A  tick -> RENEW A2 of A1\n"
                     "[ 200] A  release\n"
                     "[ 290] A  refused by nothing -> released: LOST, end\n");
}

/* The deadline comes while the release waits for a heartbeat: the lock is lost, and released as
 * a courtesy to waiters. */
TEST(a_release_that_waited_too_long)
{
    struct world w = world_held(world_open());

    FAULTS(&w, A, 3, .lose_request = true);
    FAULT(&w, A, .lose_reply = true, .tardy_ms = 50);
    world_run(&w, 950);
    world_release(&w, A);
    world_run_out(&w);

    EXPECT_TRACE(&w, "[ 190] A  tick -> RENEW A2 of A1\n"
                     "[ 594] A  no reply\n"
                     "[ 607] A  tick -> RENEW A3 of A1 A2\n"
                     "[ 665] A  tick -> at risk\n"
                     "[ 803] A  no reply\n"
                     "[ 828] A  tick -> RENEW A4 of A1 A2 A3\n"
                     "[ 928] A  no reply\n"
                     "[ 945] A  tick -> RENEW A5 of A1 A2 A3 A4\n"
                     "[ 950] A  release\n"
                     "[ 999] A  tick -> lost: its lease ended\n"
                     "[1049] A  no reply -> RELEASE A1 A2 A3 A4 A5\n"
                     "[1049] A  applied -> released: LOST, end\n");
}
