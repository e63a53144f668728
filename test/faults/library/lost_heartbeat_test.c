/* lost_heartbeat_test.c - heartbeats whose replies are lost, that come late or twice: the lock is
 * held on. */
#include "library/dynamodb/life.h"

#include <unistd.h>

/* Loses heartbeats in the way that the command says; others get through. */
static void lose_heartbeats(const char *emulator, const char *fault)
{
    struct life life;

    life_open(&life, emulator, DDBLOCK_FAIL_OPEN, 300);
    acquire(&life);
    tell(&life, "clear");
    tell(&life, fault);
    fault_proxy_await(&life.table.proxy, "faults", 1);
    tell(&life, "clear");
    fault_proxy_await(&life.table.proxy, "count UpdateItem", 3);
    expect_held(&life);
    expect_in_table(&life, DDBLOCK_ITEM_FAIL_OPEN, 1);
    release(&life);
    expect_in_table(&life, DDBLOCK_ITEM_RELEASED, 1);
    life_close(&life);
}

TEST_ON_BOTH_EMULATORS(heartbeat_with_its_reply_dropped)
{
    lose_heartbeats(*state, "on UpdateItem 1 drop-reply");
}

TEST_ON_BOTH_EMULATORS(heartbeat_with_its_reply_swallowed)
{
    lose_heartbeats(*state, "on UpdateItem 1 swallow-reply");
}

TEST_ON_BOTH_EMULATORS(heartbeat_with_half_of_its_reply)
{
    lose_heartbeats(*state, "on UpdateItem 1 half-close");
}

TEST_ON_BOTH_EMULATORS(heartbeat_answered_with_500_though_applied)
{
    lose_heartbeats(*state, "on UpdateItem 1 apply 500");
}

TEST_ON_BOTH_EMULATORS(heartbeat_throttled)
{
    lose_heartbeats(*state, "on UpdateItem 1 refuse 400");
}

TEST_ON_BOTH_EMULATORS(heartbeat_that_arrives_twice)
{
    lose_heartbeats(*state, "on UpdateItem 1 double");
}

/* One that the network kept for two seconds does not bring the lock back to life. */
TEST_ON_BOTH_EMULATORS(heartbeat_that_lands_after_the_release)
{
    struct life life;

    life_open(&life, *state, DDBLOCK_FAIL_OPEN, 300);
    acquire(&life);
    tell(&life, "clear");
    tell(&life, "on UpdateItem 1 late 2000");
    fault_proxy_await(&life.table.proxy, "faults", 1);
    release(&life);
    expect_in_table(&life, DDBLOCK_ITEM_RELEASED, 1);
    fault_proxy_await(&life.table.proxy, "landed", 1);
    expect_in_table(&life, DDBLOCK_ITEM_RELEASED, 1);
    life_close(&life);
}

/* The heartbeat before the release is in doubt, so either of two guids may be in the table. */
TEST_ON_BOTH_EMULATORS(release_after_a_lost_heartbeat)
{
    struct life life;

    life_open(&life, *state, DDBLOCK_FAIL_OPEN, 300);
    acquire(&life);
    tell(&life, "clear");
    tell(&life, "on UpdateItem 1 swallow-reply");
    fault_proxy_await(&life.table.proxy, "faults", 1);
    release(&life);
    expect_in_table(&life, DDBLOCK_ITEM_RELEASED, 1);
    life_close(&life);
}

TEST_ON_BOTH_EMULATORS(ensure_gives_the_stores_cause_for_its_own_heartbeat)
{
    enum { WANTED_MS = 9900 }; /* nearly all of the default lease */
    struct life life;

    life_open(&life, *state, DDBLOCK_FAIL_OPEN, 0);
    acquire(&life);
    while (ddblock_lock_remaining_ms(life.lock) >= WANTED_MS) {
        (void)usleep(10000);
    }
    tell(&life, "on UpdateItem 1 refuse 400");
    tell(&life, "on UpdateItem 2+ refuse exceeded");
    assert_int_equal(ddblock_lock_ensure(life.lock, WANTED_MS, NULL), DDBLOCK_THROTTLED);
    assert_int_equal(ddblock_lock_ensure(life.lock, WANTED_MS, &life.error), DDBLOCK_THROTTLED);
    assert_contains(life.error.message, "ProvisionedThroughputExceededException");
    tell(&life, "clear");
    release(&life);
    life_close(&life);
}
