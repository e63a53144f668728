/* snapshot_test.c - a process that continues twice, from one snapshot of its memory.
 *
 * A client that finds its own guid in the item believes that the lock is its own. So no guid
 * from the snapshot may be written, since the other copy may write it as well. */
#include "library/engine/still.h"

TEST_WITH(what_is_written_was_not_in_the_snapshot, still_set_up, still_tear_down)
{
    struct still *f = *state;
    struct guid kept;
    struct ddblock_lock *lock;

    assert_int_equal(release(f, acquire(f)), DDBLOCK_OK);
    kept = f->engine.loop.fresh;
    fake_host_pass_ms(&f->host, 1);
    lock = start(f);
    assert_int_equal(f->fake.sent[0].request.kind, REQUEST_ACQUIRE);
    assert_memory_not_equal(&f->fake.sent[0].request.fresh, &kept, GUID_RANDOM_SIZE);
    carry_out_all(f);
    assert_int_equal(release(f, lock), DDBLOCK_OK);
}

/* Where the system has none any more, a guid that was kept is better than a lease that ends. */
TEST_WITH(without_new_random_bytes_old_ones_are_used, still_set_up, still_tear_down)
{
    struct still *f = *state;
    const struct guid kept = f->engine.loop.fresh;
    struct ddblock_lock *lock;

    f->host.no_random = true;
    fake_host_pass_ms(&f->host, 1);
    lock = start(f);
    f->host.no_random = false; /* else nothing more is sent */
    turn(f);
    assert_memory_equal(&f->fake.sent[0].request.fresh, &kept, GUID_RANDOM_SIZE);
    carry_out_all(f);
    assert_int_equal(release(f, lock), DDBLOCK_OK);
}
