/* held_since_test.c - which time a holder records when requests or replies are lost. */
#include "library/engine/still.h"

static int64_t moving_wall_ms(void *user)
{
    const struct fake_host *fake = user;

    return fake->now.ns / 1000000;
}

/* Returns the time at which the next request is sent. */
static int64_t await_request(struct still *f)
{
    while (f->fake.sent_count == 0) {
        fake_host_pass_ms(&f->host, 10);
        turn(f);
    }
    return moving_wall_ms(&f->host);
}

static struct ddblock_lock *start_waiting(struct still *f)
{
    struct machine_params params = {
        .by_time = true, .keep_trying = true, .timeout = duration_from_ms(600000)};

    f->engine.loop.host.wall_ms = moving_wall_ms;
    return start_with(f, f->client, params);
}

/* Loses that many writes, and carries out any reads between them. */
static void lose_writes(struct still *f, int count)
{
    while (count > 0) {
        enum request_kind kind;

        (void)await_request(f);
        kind = f->fake.sent[0].request.kind;
        if (kind == REQUEST_ACQUIRE || kind == REQUEST_RENEW) {
            fake_store_lose(&f->fake, 0);
            count--;
        } else {
            fake_store_carry_out(&f->fake);
        }
        turn(f);
    }
}

/* Checks the item after the acquisition, and after a heartbeat that had to be repeated. */
static void expect_stamp(struct still *f, struct ddblock_lock *lock, int64_t unix_ms)
{
    struct foreign_guid first;

    (void)await_request(f);
    carry_out_all(f);
    assert_int_equal(lock_wait(lock, 0, NULL), DDBLOCK_OK);
    first = f->fake.record.guid;
    assert_int_equal(foreign_guid_stamp(&first), unix_ms);
    lose_writes(f, 1);
    (void)await_request(f);
    carry_out_all(f);
    assert_memory_not_equal(first.bytes, f->fake.record.guid.bytes, GUID_RANDOM_SIZE);
    assert_int_equal(foreign_guid_stamp(&f->fake.record.guid), unix_ms);
    assert_int_equal(release(f, lock), DDBLOCK_OK);
}

TEST_WITH(the_time_is_that_of_the_attempt_that_succeeded, still_set_up, still_tear_down)
{
    struct still *f = *state;
    struct ddblock_lock *lock = start_waiting(f);

    lose_writes(f, 2);
    expect_stamp(f, lock, await_request(f));
}

TEST_WITH(a_ghost_that_is_found_keeps_its_time, still_set_up, still_tear_down)
{
    struct still *f = *state;
    struct ddblock_lock *lock = start_waiting(f);
    int64_t sent_ms = await_request(f);
    struct foreign_guid ghost = foreign_guid_from(&f->fake.sent[0].request.fresh);

    lose_writes(f, 2);
    f->fake.record =
        (struct record){.kind = RECORD_FAIL_OPEN, .guid = ghost, .token = 1, .lease_ms = LEASE_MS};
    expect_stamp(f, lock, sent_ms);
}

TEST_WITH(a_guid_that_is_sent_repeatedly_has_no_time, still_set_up, still_tear_down)
{
    struct still *f = *state;
    struct ddblock_lock *lock = start_waiting(f);

    lose_writes(f, GUIDS_MAX);
    expect_stamp(f, lock, -1);
}

TEST_WITH(the_time_comes_from_the_wall_clock, still_set_up, still_tear_down)
{
    struct still *f = *state;
    struct ddblock_lock *lock = acquire(f);

    expect_stamp(f, lock, f->engine.loop.host.wall_ms(&f->host));
}
