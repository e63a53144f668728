/* prefetch_test.c - the locks that follow, when the holder of the first has died. */
#include "library/engine/still.h"

enum { STEP_MS = 100 };

static const ddblock_id ids[] = {
    {.partition = {DDBLOCK_KEY_STRING, "a", 1}},
    {.partition = {DDBLOCK_KEY_STRING, "lock", 4}},
    {.partition = {DDBLOCK_KEY_STRING, "z", 1}},
};

/* Every lock looks like this from now on: held, in this version. */
static void hold_all(struct still *f, uint8_t version)
{
    f->fake.record = (struct record){
        .kind = RECORD_FAIL_OPEN,
        .guid = {.type = 'B', .size = 1, .bytes = {version}},
        .token = 7,
        .lease_ms = LEASE_MS,
        .acquired_time_unix_ms = -1,
    };
}

/* Starts to acquire one of the ids; those after it follow. */
static struct ddblock_lock *start_one(struct still *f, size_t place)
{
    struct lock_terms terms = {
        .params = {.by_time = true, .timeout = DURATION_FOREVER},
        .next = &ids[place + 1],
        .next_count = ARRAY_SIZE(ids) - place - 1,
    };
    struct ddblock_lock *lock = NULL;

    assert_int_equal(lock_start(f->client, &ids[place], &terms, &lock, NULL), DDBLOCK_OK);
    carry_out_all(f);
    return lock;
}

static void pass(struct still *f, int64_t ms)
{
    for (; ms > 0; ms -= STEP_MS) {
        fake_host_pass_ms(&f->host, STEP_MS);
        carry_out_all(f);
    }
}

static bool is_acquired(struct ddblock_lock *lock)
{
    return lock_wait(lock, 0, NULL) == DDBLOCK_OK;
}

/* Since when the version of a lock is known that the store remembers; 0: none. */
static int64_t seen_since_ns(const struct still *f, size_t place)
{
    const struct sighting *remembered;
    struct lock_id *id = NULL;

    assert_int_equal(lock_id_create(&ids[place], &id, NULL), DDBLOCK_OK);
    remembered = sightings_find(&f->engine.sightings, id);
    lock_id_destroy(id);
    return remembered != NULL ? remembered->observation.since.ns : 0;
}

/* Until the holder of the first looks dead. */
static struct ddblock_lock *start_and_look(struct still *f)
{
    struct ddblock_lock *lock;

    hold_all(f, 1);
    lock = start_one(f, 0);
    pass(f, LEASE_MS * 7 / 10); /* a poll is due every second */
    return lock;
}

TEST_WITH(all_are_there_after_a_lease_and_a_half, still_set_up, still_tear_down)
{
    struct still *f = *state;
    struct ddblock_lock *locks[] = {start_and_look(f), NULL, NULL};

    pass(f, LEASE_MS * 3 / 10);
    assert_true(is_acquired(locks[0]));
    hold_all(f, 1);
    locks[1] = start_one(f, 1);
    assert_false(is_acquired(locks[1]));
    pass(f, LEASE_MS * 7 / 10);
    assert_true(is_acquired(locks[1]));
    hold_all(f, 1);
    locks[2] = start_one(f, 2);
    assert_true(is_acquired(locks[2]));
    for (size_t i = 0; i < 3; i++) {
        (void)release(f, locks[i]);
    }
}

TEST_WITH(a_heartbeat_after_the_look_counts, still_set_up, still_tear_down)
{
    struct still *f = *state;
    struct ddblock_lock *first = start_and_look(f);
    struct ddblock_lock *second;

    pass(f, LEASE_MS * 3 / 10);
    assert_true(is_acquired(first));
    hold_all(f, 2);
    second = start_one(f, 1);
    pass(f, LEASE_MS - STEP_MS);
    assert_false(is_acquired(second));
    pass(f, STEP_MS);
    assert_true(is_acquired(second));
    (void)release(f, first);
    (void)release(f, second);
}

TEST_WITH(what_was_held_since_is_no_dead_holders, still_set_up, still_tear_down)
{
    struct still *f = *state;
    struct ddblock_lock *first = start_and_look(f);

    assert_int_not_equal(seen_since_ns(f, 1), 0);
    f->fake.record = (struct record){.kind = RECORD_ABSENT, .acquired_time_unix_ms = -1};
    assert_int_equal(release(f, acquire(f)), DDBLOCK_OK);
    assert_int_equal(seen_since_ns(f, 1), 0);
    (void)release(f, first);
}

/* Answers the lock until there is a request of another task. */
static void wait_for_look(struct still *f, const struct ddblock_lock *lock)
{
    struct instant end = instant_add(f->host.now, duration_from_ms(LEASE_MS));
    uint64_t own = (uint64_t)(uintptr_t)&lock->tasks[0].task;

    while (f->fake.sent_count == 0) {
        assert_true(instant_before(f->host.now, end));
        fake_host_pass_ms(&f->host, STEP_MS);
        turn(f);
        while (f->fake.sent_count > 0 && f->fake.sent[0].tag == own) {
            fake_store_carry_out(&f->fake);
            turn(f);
        }
    }
}

/* How old the version was when the read was sent is unknown. */
TEST_WITH(a_version_is_dated_from_the_reply, still_set_up, still_tear_down)
{
    struct still *f = *state;
    struct ddblock_lock *lock;

    hold_all(f, 1);
    lock = start_one(f, 0);
    wait_for_look(f, lock);
    fake_host_pass_ms(&f->host, 1000);
    fake_store_carry_out(&f->fake);
    turn(f);
    assert_int_equal(seen_since_ns(f, 1), f->host.now.ns);
    (void)release(f, lock);
}

TEST_WITH(a_read_that_fails_is_the_last, still_set_up, still_tear_down)
{
    struct still *f = *state;
    struct ddblock_lock *lock;

    hold_all(f, 1);
    lock = start_one(f, 0);
    wait_for_look(f, lock);
    fake_store_lose(&f->fake, 0);
    turn(f);
    assert_int_equal(f->fake.sent_count, 0);
    (void)release(f, lock);
}

/* The engine may stop, and frees what is left. */
TEST_WITH(nothing_waits_for_a_look, still_set_up, still_tear_down)
{
    struct still *f = *state;
    struct ddblock_lock *lock;

    hold_all(f, 1);
    lock = start_one(f, 0);
    wait_for_look(f, lock);
    ddblock_release_start(lock);
    turn(f);
    assert_int_equal(ddblock_release_within(lock, 0, NULL), DDBLOCK_OK);
    assert_false(is_awaited(&f->engine));
    fake_store_carry_out(&f->fake); /* the next one is read */
    turn(f);
    assert_int_equal(f->fake.sent_count, 1);
}

TEST_WITH(a_living_holder_costs_no_read, still_set_up, still_tear_down)
{
    struct still *f = *state;
    struct ddblock_lock *lock;

    hold_all(f, 1);
    lock = start_one(f, 0);
    for (uint8_t version = 2; version < 10; version++) {
        pass(f, LEASE_MS / 3);
        hold_all(f, version);
    }
    assert_int_equal(seen_since_ns(f, 1), 0);
    pass(f, LEASE_MS * 7 / 10);
    assert_int_not_equal(seen_since_ns(f, 1), 0);
    assert_int_not_equal(seen_since_ns(f, 2), 0);
    (void)release(f, lock);
}
