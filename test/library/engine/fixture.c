/* fixture.c - a store on this machine, a client and a lock, as a program has them. */
#include "library/engine/fixture.h"

int in_memory(void **state)
{
    struct fixture *f = calloc(1, sizeof(*f));

    assert_int_equal(ddblock_store_open_memory(&f->store, NULL), DDBLOCK_OK);
    f->id = ddblock_id_string("lock");
    *state = f;
    return 0;
}

int in_a_file(void **state)
{
    return in_a_file_with_log(state, NULL);
}

int in_a_file_with_log(void **state, ddblock_log_function log)
{
    struct fixture *f = calloc(1, sizeof(*f));
    ddblock_file_options options;

    temp_dir_make(&f->dir);
    ddblock_file_options_init(&options);
    options.path = f->dir.file;
    options.log = log;
    options.log_user = f;
    assert_int_equal(ddblock_store_open_file(&options, &f->store, NULL), DDBLOCK_OK);
    f->id = ddblock_id_string("lock");
    *state = f;
    return 0;
}

int tear_down(void **state)
{
    struct fixture *f = *state;

    (void)ddblock_release(f->lock, NULL);
    ddblock_client_close(f->client);
    ddblock_store_close(f->store);
    if (f->dir.path[0] != '\0') {
        temp_dir_remove(&f->dir);
    }
    free(f);
    return 0;
}

ddblock_client_options client_options(ddblock_kind kind, int64_t lease_ms, int64_t heartbeat_ms)
{
    ddblock_client_options options;

    ddblock_client_options_init(&options);
    options.kind = kind;
    options.owner = "test";
    options.lease_duration_ms = lease_ms;
    options.heartbeat_period_ms = heartbeat_ms;
    options.poll_period_ms = 10;
    options.acquire_period_ms = 10;
    return options;
}

ddblock_client *open_client_with(ddblock_store *store, const ddblock_client_options *options)
{
    ddblock_client *client = NULL;
    ddblock_error error = {0};

    if (ddblock_client_open(store, options, &client, &error) != DDBLOCK_OK) {
        fail_msg("%s", error.message);
    }
    return client;
}

ddblock_client *open_client(ddblock_store *store, ddblock_kind kind, int64_t lease_ms,
                            int64_t heartbeat_ms)
{
    ddblock_client_options options = client_options(kind, lease_ms, heartbeat_ms);

    return open_client_with(store, &options);
}

ddblock_lock *start_lock(ddblock_client *client, const ddblock_id *id, int64_t wait_ms)
{
    ddblock_acquire_options options;
    ddblock_lock *lock = NULL;
    ddblock_error error = {0};

    ddblock_acquire_options_init(&options);
    options.wait_ms = wait_ms;
    if (ddblock_acquire_start(client, id, &options, &lock, &error) != DDBLOCK_OK) {
        fail_msg("%s", error.message);
    }
    return lock;
}

ddblock_lock *acquire_lock(ddblock_client *client, const ddblock_id *id)
{
    ddblock_acquire_options options;
    ddblock_lock *lock = NULL;
    ddblock_error error = {0};

    ddblock_acquire_options_init(&options);
    options.wait_ms = DDBLOCK_FOREVER;
    if (ddblock_acquire(client, id, &options, &lock, &error) != DDBLOCK_OK) {
        fail_msg("%s", error.message);
    }
    return lock;
}
