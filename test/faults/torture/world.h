/* world.h - where a scenario of the torture tests takes place: a store that has trouble, and an
 * observer on the same locks that has none. */
#ifndef TEST_TORTURE_WORLD_H
#define TEST_TORTURE_WORLD_H

#include <ddblock/ddblock.h>

#include "support/temp_dir.h"
#include "support/testing.h"
#include "faults/torture/trouble.h"

enum where { IN_MEMORY, IN_FILE, IN_DYNAMODB, WHERES };

/* The keys that sign the requests to the stand-in. No freed memory may contain them. */
#define TORTURE_SECRET "torture/s3cr3t+key/0123456789"

struct world {
    enum where where;
    bool once;     /* one thing goes wrong only, so that all that is in doubt is cleared up */
    char name[32]; /* of the lock, another one for each run */
    ddblock_id id;
    ddblock_store *store;    /* of the scenario; NULL: none could be had */
    ddblock_store *observer; /* in memory: the same one, if there is one */
    ddblock_client *others;  /* the observer's: another client that wants the lock. No heartbeats */
};

/* Starts the stand-in for DynamoDB, and makes the directory of the file. Once in a program. */
void world_start(void);
void world_stop(void);

/* The URL of the stand-in. */
const char *world_endpoint(void);

const char *where_name(enum where where);

/* A world with no store yet; may be done again and again. */
void world_open(struct world *world, enum where where, bool once);

/* Opens the store, which may fail by the trouble. */
bool world_open_store(struct world *world);

/* Closes everything that is open. By now the scenario has released what it acquired, and writes
 * in doubt are released too. With faults, until they are disarmed. */
void world_close(struct world *world);

/* A client of the scenario, with a lease of this length and no heartbeats except those that it
 * requests. NULL: none is available. */
ddblock_client *world_client(struct world *world, ddblock_kind kind, int64_t lease_ms);

/* A client that the short form opens together with its own store. NULL: none is available. */
ddblock_client *world_short_client(const struct world *world, int64_t lease_ms);

/* Somebody else acquires the lock, with a lease of this length or, on a busy machine, longer. No
 * faults there. */
ddblock_lock *world_let_other_acquire(struct world *world, int64_t lease_ms);

/* The current item in the table. No faults there. */
ddblock_info world_look(struct world *world);

/* A client that believes has the item, with its token. Returns whether it believes. */
bool world_check_belief(struct world *world, const ddblock_lock *lock);

/* Not both believe at the same time. */
void world_check_apart(struct world *world, const ddblock_lock *mine, const ddblock_lock *others);

/* Acquires, which fails without a handle or succeeds with one. NULL: it failed. */
ddblock_lock *world_acquire(struct world *world, ddblock_client *client, int64_t wait_ms);

/* Releases; what it says must be what the table says. NULL is fine. */
void world_release(struct world *world, ddblock_lock *lock);

/* Fails the test if the item is held by the scenario, which has let go of it. */
void world_expect_not_ours(struct world *world);

#endif
