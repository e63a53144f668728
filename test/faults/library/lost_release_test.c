/* lost_release_test.c - releases whose replies are lost, or that come twice. */
#include "library/dynamodb/life.h"

static void lose_a_release(const char *emulator, const char *fault)
{
    struct life life;

    life_open(&life, emulator, DDBLOCK_FAIL_OPEN, 0);
    acquire(&life);
    tell(&life, fault);
    release(&life);
    expect_faults(&life, 1);
    expect_in_table(&life, DDBLOCK_ITEM_RELEASED, 1);
    acquire(&life);
    assert_int_equal(ddblock_lock_fencing_token(life.lock), 2);
    release(&life);
    life_close(&life);
}

TEST_ON_BOTH_EMULATORS(release_with_its_reply_dropped)
{
    lose_a_release(*state, "on UpdateItem 1 drop-reply");
}

TEST_ON_BOTH_EMULATORS(release_with_its_reply_swallowed)
{
    lose_a_release(*state, "on UpdateItem 1 swallow-reply");
}

TEST_ON_BOTH_EMULATORS(release_with_half_of_its_reply)
{
    lose_a_release(*state, "on UpdateItem 1 half-close");
}

TEST_ON_BOTH_EMULATORS(release_answered_with_500_though_applied)
{
    lose_a_release(*state, "on UpdateItem 1 apply 500");
}

TEST_ON_BOTH_EMULATORS(release_that_arrives_twice)
{
    lose_a_release(*state, "on UpdateItem 1 double");
}
