/* data_stories.c - when a holder's data are written. */
#include "support/testing.h"
#include "unit/trace/world.h"

static struct world held_with_data(void)
{
    struct world w = world_open();

    w.data = true;
    w = world_held(w);
    world_run(&w, 100);
    return w;
}

/* They cost no request: the heartbeat after it has none. */
TEST(data_go_with_the_acquisition)
{
    struct world w = world_open();

    w.data = true;
    world_acquire(&w, A, PATIENCE_ATTEMPTS(0));
    world_run(&w, 200);

    EXPECT_TRACE(&w, "[   0] A  acquire -> ACQUIRE A1 with data\n"
                     "[   0] A  applied -> acquired token 1, holds until 999\n"
                     "[ 190] A  tick -> RENEW A2 of A1\n"
                     "[ 190] A  applied, holds until 1189\n");
}

TEST(data_go_with_a_take_over)
{
    struct world w = world_open();

    w.data = true;
    world_put(&w, world_record("dead", 7, 100));
    world_acquire(&w, A, PATIENCE_MS(500));
    world_run(&w, 150);

    EXPECT_TRACE(&w, "[   0] -  somebody writes dead/7 for 100\n"
                     "[   0] A  acquire -> ACQUIRE A1 with data\n"
                     "[   0] A  refused by dead/7 for 100\n"
                     "[ 100] A  tick -> TAKE OVER A2 of dead/7 with data\n"
                     "[ 100] A  applied -> acquired token 8, holds until 1099\n");
}

TEST(new_data_are_sent_at_once_and_once)
{
    struct world w = held_with_data();

    world_change_data(&w, A);
    world_run(&w, 300);

    EXPECT_TRACE(&w, "[ 100] A  new data -> RENEW A2 of A1 with data\n"
                     "[ 100] A  applied, holds until 1099\n"
                     "[ 290] A  tick -> RENEW A3 of A2\n"
                     "[ 290] A  applied, holds until 1289\n");
}

/* It is unknown which data are in the item: they are sent until a reply shows it. */
TEST(new_data_in_doubt_are_sent_again)
{
    struct world w = held_with_data();

    FAULT(&w, A, .reset = true, .lose_reply = true);
    world_change_data(&w, A);
    world_run(&w, 350);

    EXPECT_TRACE(&w, "[ 100] A  new data -> RENEW A2 of A1 with data\n"
                     "[ 100] A  no reply\n"
                     "[ 112] A  tick -> RENEW A3 of A1 A2 with data\n"
                     "[ 112] A  applied, holds until 1111\n"
                     "[ 302] A  tick -> RENEW A4 of A3\n"
                     "[ 302] A  applied, holds until 1301\n");
}

TEST(data_that_change_during_a_heartbeat_follow_it)
{
    struct world w = held_with_data();

    FAULT(&w, A, .reply_ms = 50);
    world_renew(&w, A);
    world_change_data(&w, A);
    world_run(&w, 200);

    EXPECT_TRACE(&w, "[ 100] A  renew -> RENEW A2 of A1\n"
                     "[ 100] A  new data\n"
                     "[ 150] A  applied, holds until 1099\n"
                     "[ 150] A  tick -> RENEW A3 of A2 with data\n"
                     "[ 150] A  applied, holds until 1149\n");
}

TEST(data_that_change_during_the_acquisition_follow_it)
{
    struct world w = world_open();

    w.data = true;
    FAULT(&w, A, .reply_ms = 50);
    world_acquire(&w, A, PATIENCE_ATTEMPTS(0));
    world_change_data(&w, A);
    world_run(&w, 100);

    EXPECT_TRACE(&w, "[   0] A  acquire -> ACQUIRE A1 with data\n"
                     "[   0] A  new data\n"
                     "[  50] A  applied -> acquired token 1, holds until 999\n"
                     "[  50] A  tick -> RENEW A2 of A1 with data\n"
                     "[  50] A  applied, holds until 1049\n");
}

/* The refusal of the second heartbeat shows the first one, which had the new data. */
TEST(a_refusal_tells_which_data_are_there)
{
    struct world w = held_with_data();

    FAULT(&w, A, .reset = true, .lose_reply = true);
    FAULT(&w, A, .stubborn = true);
    world_change_data(&w, A);
    world_run(&w, 350);

    EXPECT_TRACE(&w, "[ 100] A  new data -> RENEW A2 of A1 with data\n"
                     "[ 100] A  no reply\n"
                     "[ 112] A  tick -> RENEW A3 of A1 A2 with data\n"
                     "[ 112] A  refused by A2/1 for 1000, holds until 1099\n"
                     "[ 290] A  tick -> RENEW A4 of A2\n"
                     "[ 290] A  applied, holds until 1289\n");
}
