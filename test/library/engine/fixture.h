/* fixture.h - a store on this machine, a client and a lock, as a program has them. */
#ifndef TEST_ENGINE_FIXTURE_H
#define TEST_ENGINE_FIXTURE_H

#include <ddblock/ddblock.h>

#include "support/temp_dir.h"
#include "support/testing.h"

struct fixture {
    struct temp_dir dir; /* of the store, if it is in a file */
    ddblock_store *store;
    ddblock_client *client; /* NULL until a test opens one */
    ddblock_lock *lock;     /* the same */
    ddblock_id id;          /* "lock" */
};

/* For TEST_WITH: a store, and its end, with that of the client and of the lock. */
int in_memory(void **state);
int in_a_file(void **state);
int tear_down(void **state);

/* The same as in_a_file, with a log function, whose user is the fixture. */
int in_a_file_with_log(void **state, ddblock_log_function log);

/* Options of a client that looks every 10 ms at a lock that another one holds. */
ddblock_client_options client_options(ddblock_kind kind, int64_t lease_ms, int64_t heartbeat_ms);

/* These end the test if they fail. */
ddblock_client *open_client_with(ddblock_store *store, const ddblock_client_options *options);
ddblock_client *open_client(ddblock_store *store, ddblock_kind kind, int64_t lease_ms,
                            int64_t heartbeat_ms);
ddblock_lock *start_lock(ddblock_client *client, const ddblock_id *id, int64_t wait_ms);
ddblock_lock *acquire_lock(ddblock_client *client, const ddblock_id *id);

#endif
