/* promises.c - what always holds, whatever the story. */
#include "unit/trace/promises.h"

#include "support/testing.h"

#include "core/machine_internal.h"

/* True if the item is a lock that is held by a write of this acquisition; a ghost of a fail-closed
 * one, which will be swept, does not count. */
static bool is_left_held(const struct actor *actor, const struct record *item)
{
    const struct guid_sent *own = guid_set_find(&actor->machine.mine, &item->guid);

    return own != NULL && !record_is_released(item) &&
           (item->kind == RECORD_FAIL_OPEN || !own->in_doubt);
}

static bool believes(const struct world *world, const struct actor *actor)
{
    return actor->started &&
           instant_before(world_clock(world, actor), machine_deadline(&actor->machine));
}

/* Each acquisition ends in acquired or not acquired, once, and other events follow only if it
 * was acquired. */
static void check_order(struct actor *actor, enum notice notice)
{
    switch (notice) {
    case NOTICE_NONE:
        break;
    case NOTICE_ACQUIRED:
        assert_false(actor->told_acquired || actor->told_over);
        actor->told_acquired = true;
        break;
    case NOTICE_NOT_ACQUIRED:
        assert_false(actor->told_acquired || actor->told_over);
        actor->told_over = true;
        break;
    case NOTICE_AT_RISK:
    case NOTICE_LAPSED:
    case NOTICE_RENEWED:
    case NOTICE_LOST:
        assert_true(actor->told_acquired && !actor->told_over);
        break;
    case NOTICE_RELEASED:
    case NOTICE_EXPORTED:
        assert_true(actor->told_acquired && !actor->told_over);
        actor->told_over = true;
        break;
    }
}

/* Promises 1, 2 and 4 of docs/protocol.md. */
void promises_check(struct world *world, size_t who, const struct effects *effects)
{
    struct actor *actor = &world->actors[who];
    const struct record *item = &world->item;
    unsigned believers = 0;

    check_order(actor, effects->notice);
    for (size_t i = 0; i < MACHINES; i++) {
        believers += believes(world, &world->actors[i]);
    }
    assert_true(believers <= 1 || world->lawless);
    if (effects->notice == NOTICE_ACQUIRED) {
        assert_true(believes(world, actor));
        assert_true(actor->machine.hold.token > world->token_told || world->lawless ||
                    world->config.kind == DDBLOCK_FAIL_CLOSED);
        world->token_told = actor->machine.hold.token;
    }
    if (effects->notice == NOTICE_LOST || effects->notice == NOTICE_RELEASED ||
        effects->notice == NOTICE_NOT_ACQUIRED) {
        assert_false(believes(world, actor));
    }
    if (effects->notice == NOTICE_RELEASED && effects->status == DDBLOCK_OK) {
        assert_false(is_left_held(actor, item));
    }
}
