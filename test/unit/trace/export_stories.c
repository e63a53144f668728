/* export_stories.c - a lock that goes from one process to another. */
#include "support/testing.h"
#include "unit/trace/world.h"

/* The lease continues from where it was, and so do the heartbeats. */
TEST(the_next_process_goes_on)
{
    struct world w = world_held(world_open());

    world_run(&w, 100);
    world_export(&w, A);
    world_run(&w, 500);
    world_adopt(&w, B, A);
    world_run(&w, 600);
    world_release(&w, B);
    world_run(&w, 600);

    EXPECT_TRACE(&w, "[ 100] A  export -> exported, end\n"
                     "[ 500] B  acquire -> acquired token 1, holds until 999\n"
                     "[ 500] B  tick -> RENEW B1 of A1\n"
                     "[ 500] B  applied, holds until 1499\n"
                     "[ 600] B  release -> RELEASE B1\n"
                     "[ 600] B  applied -> released: OK, end\n");
    EXPECT_ITEM(&w, "B1/1 released");
}

/* The outcome of a heartbeat under way is part of what is exported. */
TEST(a_heartbeat_under_way_is_waited_for)
{
    struct world w = world_held(world_open());

    FAULT(&w, A, .reply_ms = 50);
    world_run(&w, 200);
    world_export(&w, A);
    world_run(&w, 300);
    world_adopt(&w, B, A);
    world_release(&w, B);
    world_run(&w, 300);

    EXPECT_TRACE(&w, "[ 190] A  tick -> RENEW A2 of A1\n"
                     "[ 200] A  export\n"
                     "[ 240] A  applied -> exported, end\n"
                     "[ 300] B  acquire -> acquired token 1, holds until 1189\n"
                     "[ 300] B  release -> RELEASE A2\n"
                     "[ 300] B  applied -> released: OK, end\n");
}

/* The reply was lost: the next process knows both guids, and releases whichever is in the item. */
TEST(a_doubt_is_exported)
{
    struct world w = world_held(world_open());

    FAULT(&w, A, .lose_reply = true);
    world_run(&w, 200);
    world_export(&w, A);
    world_run(&w, 600);
    world_adopt(&w, B, A);
    world_release(&w, B);
    world_run(&w, 600);

    EXPECT_TRACE(&w, "[ 190] A  tick -> RENEW A2 of A1\n"
                     "[ 200] A  export\n"
                     "[ 594] A  no reply -> exported, end\n"
                     "[ 600] B  acquire -> acquired token 1, holds until 999\n"
                     "[ 600] B  release -> RELEASE A1 A2\n"
                     "[ 600] B  applied -> released: OK, end\n");
    EXPECT_ITEM(&w, "A2/1 released");
}

/* Nobody adopts it in time. */
TEST(a_lease_that_is_over_is_lost)
{
    struct world w = world_held(world_open());

    world_export(&w, A);
    world_run(&w, 1100);
    world_adopt(&w, B, A);
    world_run_out(&w);

    EXPECT_TRACE(&w, "[   0] A  export -> exported, end\n"
                     "[1100] B  acquire -> not acquired: LOST, end\n");
}

/* The lock was lost before it could be exported: it is not. */
TEST(a_lost_lock_is_not_exported)
{
    struct world w = world_held(world_open());

    FAULT(&w, A, .request_ms = 50);
    world_run(&w, 200);
    w.lawless = true;
    world_put(&w, world_record("x", 7, 1000));
    world_export(&w, A);
    world_run(&w, 300);
    world_release(&w, A);
    world_run_out(&w);

    EXPECT_TRACE(&w, "[ 190] A  tick -> RENEW A2 of A1\n"
                     "[ 200] -  somebody writes x/7 for 1000\n"
                     "[ 200] A  export\n"
                     "[ 240] A  refused by x/7 for 1000 -> lost: taken\n"
                     "[ 300] A  release -> released: LOST, end\n");
}

/* A lock that is still being acquired is not exported, and the acquisition continues. */
TEST(what_is_not_held_is_not_exported)
{
    struct world w = world_held(world_open());

    w.quiet = true;
    world_acquire(&w, B, PATIENCE_FOREVER);
    world_run(&w, 50);
    w.quiet = false;
    world_export(&w, B);
    world_release(&w, A);
    world_run(&w, 150);

    EXPECT_TRACE(&w, "[  50] B  export\n"
                     "[  50] A  release -> RELEASE A1\n"
                     "[  50] A  applied -> released: OK, end\n"
                     "[ 100] B  tick -> READ\n"
                     "[ 100] B  found A1/1 released -> ACQUIRE B2\n"
                     "[ 100] B  applied -> acquired token 2, holds until 1099\n");
}

/* The doubt of a fail-closed acquisition is exported too, and swept by the process that
 * releases. */
TEST(ghosts_are_exported)
{
    struct world w = world_closed();

    w.quiet = true;
    FAULT(&w, A, .reset = true, .lose_reply = true);
    world_acquire(&w, A, PATIENCE_ATTEMPTS(0));
    world_run(&w, 1000);
    w.quiet = false;
    world_export(&w, A);
    world_run(&w, 100000);
    world_adopt(&w, B, A);
    world_run(&w, 200000);
    world_release(&w, B);
    world_run_out(&w);

    EXPECT_TRACE(&w, "[1000] A  export -> exported, end\n"
                     "[100000] B  acquire -> acquired token 0\n"
                     "[200000] B  release -> DELETE A1\n"
                     "[200000] B  applied -> released: OK\n"
                     "[201000] B  tick -> DELETE A1\n"
                     "[201000] B  refused by nothing\n"
                     "[203000] B  tick -> DELETE A1\n"
                     "[203000] B  refused by nothing\n"
                     "[207000] B  tick -> DELETE A1\n"
                     "[207000] B  refused by nothing\n"
                     "[215000] B  tick -> DELETE A1\n"
                     "[215000] B  refused by nothing\n"
                     "[231000] B  tick -> DELETE A1\n"
                     "[231000] B  refused by nothing\n"
                     "[263000] B  tick -> DELETE A1\n"
                     "[263000] B  refused by nothing\n"
                     "[315157] B  tick -> DELETE A1\n"
                     "[315157] B  refused by nothing, end\n");
    EXPECT_ITEM(&w, "nothing");
}

/* Counted from the last heartbeat in doubt, the next one would be due after the deadline. */
TEST(a_lock_that_is_adopted_after_an_outage_is_renewed_at_once)
{
    struct world w = world_held(world_open());

    w.quiet = true;
    FAULTS(&w, A, 3, .lose_request = true);
    world_run(&w, 850);
    world_export(&w, A);
    world_run(&w, 950);
    w.quiet = false;
    world_adopt(&w, B, A);
    world_run(&w, 1000);

    EXPECT_TRACE(&w, "[ 950] B  acquire -> acquired token 1, holds until 999\n"
                     "[ 950] B  tick -> at risk -> RENEW B1 of A1 A2 A3 A4\n"
                     "[ 950] B  applied -> no longer at risk, holds until 1949\n");
}

/* The data change while a heartbeat is under way, and the lock is exported at once. */
static struct world exported_with_new_data(struct fault of_last_heartbeat)
{
    struct world w = world_held(world_open());

    w.quiet = true;
    FAULT(&w, A, .reply_ms = 50);
    world_fault(&w, A, of_last_heartbeat);
    world_run(&w, 200);
    world_change_data(&w, A);
    world_export(&w, A);
    w.quiet = false;
    world_run(&w, 2000);
    return w;
}

TEST(an_export_writes_new_data_first)
{
    struct world w = exported_with_new_data((struct fault){0});

    EXPECT_TRACE(&w, "[ 240] A  applied, holds until 1189 -> RENEW A3 of A2 with data\n"
                     "[ 240] A  applied -> exported, end\n");
}

TEST(an_export_tries_to_write_new_data_only_once)
{
    struct world w = exported_with_new_data((struct fault){.failed = DDBLOCK_THROTTLED});

    EXPECT_TRACE(&w, "[ 240] A  applied, holds until 1189 -> RENEW A3 of A2 with data\n"
                     "[ 240] A  failed: THROTTLED -> exported, end\n");
}

/* An ordinary heartbeat would wait for its reply until the deadline here. */
TEST(the_heartbeat_of_an_export_leaves_half_of_the_time)
{
    struct world w = world_open();

    w.config.heartbeat = (struct duration){0};
    w = world_held(w);
    w.quiet = true;
    world_run(&w, 919);
    FAULT(&w, A, .failed = DDBLOCK_THROTTLED);
    FAULT(&w, A, .lose_request = true);
    world_change_data(&w, A);
    world_export(&w, A);
    w.quiet = false;
    world_run(&w, 2000);

    EXPECT_TRACE(&w, "[ 919] A  failed: THROTTLED -> RENEW A3 of A1 with data\n"
                     "[ 959] A  no reply -> exported, end\n");
}

/* The heartbeat that was under way has already used up the export's half of the time. */
TEST(an_export_that_has_waited_for_long_sends_no_heartbeat)
{
    struct world w = world_held(world_open());

    FAULT(&w, A, .lose_request = true);
    world_change_data(&w, A);
    world_export(&w, A);
    world_run(&w, 2000);

    EXPECT_TRACE(&w, "[   0] A  new data -> RENEW A2 of A1 with data\n"
                     "[   0] A  export\n"
                     "[ 499] A  no reply -> exported, end\n");
}

/* A holder's retries wait longer than its first try, but the adopter needs that time. */
TEST(the_heartbeat_of_an_export_is_as_short_as_a_first_try)
{
    struct world w = world_open();

    w.config.lease_ms = 10000;
    w = world_held(w);
    FAULTS(&w, A, 2, .lose_request = true);
    world_change_data(&w, A);
    world_export(&w, A);
    world_run(&w, 9000);

    EXPECT_TRACE(&w, "[   0] A  new data -> RENEW A2 of A1 with data\n"
                     "[   0] A  export\n"
                     "[1000] A  no reply -> RENEW A3 of A1 A2 with data\n"
                     "[2000] A  no reply -> exported, end\n");
}
