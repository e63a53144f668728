/* forget_stories.c - locks that may be deleted when nobody uses them. */
#include "support/testing.h"
#include "unit/trace/world.h"

/* In this world the clock says 1700000000000 at 0. */
TEST(a_lock_that_began_at_the_clock_is_forgotten)
{
    struct world w = world_open();

    w.config.forget_ms = 86400000;
    world_acquire(&w, A, PATIENCE_ATTEMPTS(0));
    world_run(&w, 0);
    assert_int_equal(w.actors[A].machine.hold.origin, DDBLOCK_ORIGIN_FRESH);
    world_release(&w, A);
    world_run(&w, 10);
    world_acquire(&w, B, PATIENCE_ATTEMPTS(0));
    world_run(&w, 10);
    assert_int_equal(w.actors[B].machine.hold.origin, DDBLOCK_ORIGIN_RELEASED);

    EXPECT_TRACE(&w, "[   0] A  acquire -> ACQUIRE A1 by the clock\n"
                     "[   0] A  applied -> acquired token 1700000000001, holds until 999\n"
                     "[   0] A  release -> RELEASE A1, to be forgotten\n"
                     "[   0] A  applied -> released: OK, end\n"
                     "[  10] B  acquire -> ACQUIRE B1 by the clock\n"
                     "[  10] B  applied -> acquired token 1700000000002, holds until 1009\n");
}

/* Another client may begin it at 1 again. */
TEST(a_lock_that_began_at_1_is_kept)
{
    struct world w = world_open();
    struct record used = world_record("old", 7, 1);

    strcpy(used.owner, "somebody");
    w.config.forget_ms = 86400000;
    world_put(&w, used);
    world_acquire(&w, A, PATIENCE_ATTEMPTS(0));
    world_run(&w, 0);
    world_release(&w, A);
    world_run(&w, 0);

    EXPECT_TRACE(&w, "[   0] -  somebody writes old/7 released\n"
                     "[   0] A  acquire -> ACQUIRE A1 by the clock\n"
                     "[   0] A  applied -> acquired token 8, holds until 999\n"
                     "[   0] A  release -> RELEASE A1\n"
                     "[   0] A  applied -> released: OK, end\n");
}

/* The clock, at which it would begin again, has not come that far. */
TEST(a_lock_that_was_raised_above_the_clock_is_kept)
{
    struct world w = world_open();

    w.config.forget_ms = 86400000;
    world_put(&w, world_record("old", 9000000000000, 1));
    world_acquire(&w, A, PATIENCE_ATTEMPTS(0));
    world_run(&w, 0);
    world_release(&w, A);
    world_run(&w, 0);

    EXPECT_TRACE(&w, "[   0] -  somebody writes old/9000000000000 released\n"
                     "[   0] A  acquire -> ACQUIRE A1 by the clock\n"
                     "[   0] A  applied -> acquired token 9000000000001, holds until 999\n"
                     "[   0] A  release -> RELEASE A1\n"
                     "[   0] A  applied -> released: OK, end\n");
}
