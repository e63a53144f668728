/* still.h - an engine without its thread, on a store that answers when the test says so, with a
 * clock that only the test moves: the test takes each turn of the loop. */
#ifndef TEST_ENGINE_STILL_H
#define TEST_ENGINE_STILL_H

#include "support/fake_store.h"
#include "support/testing.h"

#include "base/fork_id.h"
#include "engine/lock/client.h"
#include "engine/lock/handle.h"
#include "engine/export/export_adopt.h"

/* The file itself, to run its loop without its thread. */
#include "engine/loop/engine.c"

enum { LEASE_MS = 10000, CAPACITY = 2 };

struct still {
    struct fake_store fake;
    struct fake_host host;
    struct engine engine;
    struct ddblock_client *client;
};

static struct ddblock_client *open_client(struct still *f, ddblock_client_options *options)
{
    struct ddblock_client *client = NULL;

    options->owner = "test";
    options->lease_duration_ms = LEASE_MS;
    assert_int_equal(client_open(&f->engine, options, &client, NULL), DDBLOCK_OK);
    return client;
}

static int still_set_up(void **state)
{
    struct still *f = calloc(1, sizeof(*f));
    struct loop_host fake = fake_host_init(&f->host);
    ddblock_client_options options;

    fake_store_init(&f->fake, CAPACITY);
    f->engine.backend = &f->fake.store;
    f->engine.process = fork_id();
    atomic_init(&f->engine.references,
                2); /* the last reference is never dropped: there is no thread */
    (void)pthread_mutex_init(&f->engine.mutex, NULL);
    assert_true(loop_init(&f->engine.loop, &f->fake.store, &fake));
    ddblock_client_options_init(&options);
    f->client = open_client(f, &options);
    *state = f;
    return 0;
}

static int still_tear_down(void **state)
{
    struct still *f = *state;

    client_unreference(f->client);
    loop_drop_tasks(&f->engine.loop);
    loop_finish(&f->engine.loop);
    sightings_finish(&f->engine.sightings);
    (void)pthread_mutex_destroy(&f->engine.mutex);
    free(f);
    return 0;
}

static void turn(struct still *f)
{
    (void)handle_posted(&f->engine);
    (void)loop_iterate(&f->engine.loop);
}

/* Everything that was sent is carried out, at once. */
static void carry_out_all(struct still *f)
{
    turn(f);
    while (f->fake.sent_count > 0) {
        fake_store_carry_out(&f->fake);
        turn(f);
    }
}

static struct ddblock_lock *start_with(struct still *f, struct ddblock_client *client,
                                       struct machine_params params)
{
    ddblock_id id = ddblock_id_string("lock");
    struct lock_terms terms = {.params = params};
    struct ddblock_lock *lock = NULL;

    assert_int_equal(lock_start(client, &id, &terms, &lock, NULL), DDBLOCK_OK);
    turn(f);
    return lock;
}

static struct ddblock_lock *start(struct still *f)
{
    return start_with(f, f->client, (struct machine_params){.by_time = true});
}

static inline struct ddblock_lock *acquire(struct still *f)
{
    struct ddblock_lock *lock = start(f);

    carry_out_all(f);
    assert_int_equal(lock_wait(lock, 0, NULL), DDBLOCK_OK);
    return lock;
}

static inline ddblock_status release(struct still *f, struct ddblock_lock *lock)
{
    ddblock_release_start(lock);
    carry_out_all(f);
    return ddblock_release_within(lock, DDBLOCK_FOREVER, NULL);
}

#endif
