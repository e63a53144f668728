#!/usr/bin/env bats
# one_each.bats - runs the function of "Semaphores and shards" in docs/c/recipes.md.

load ../helpers

@test "eight workers get the shards 0 to 7" {
    need_release_build
    cd "$BATS_TEST_TMPDIR"
    block docs/c/recipes.md work_on_a_shard c >manual.c
    cat >program.c <<'END'
#include "manual.c"

#include <stdio.h>

static ddblock_client *client;
static int workers = 1;

/* Starts the next worker while this one has its shard. */
static bool work_step(uint32_t shard, uint64_t token)
{
    printf("%u %d\n", shard, (int)token);
    return workers++ < 8 && work_on_a_shard(client, NULL) != DDBLOCK_OK;
}

int main(void)
{
    ddblock_store *store = NULL;

    return ddblock_store_open_memory(&store, NULL) != DDBLOCK_OK ||
           ddblock_client_open(store, NULL, &client, NULL) != DDBLOCK_OK ||
           work_on_a_shard(client, NULL) != DDBLOCK_OK;
}
END
    cc -Wall -Wextra -Werror -I "$ROOT/include" program.c -L "$RELEASE_BUILD/src" -lddblock -o program
    LD_LIBRARY_PATH=$RELEASE_BUILD/src ./program >shards
    diff <(sort shards) <(printf '%d 1\n' {0..7})
}
