/* work.c - the work on a shard. This is the part that you replace; work.h has the rules. */
#include "work.h"

#include <inttypes.h>
#include <stdbool.h>
#include <stdio.h>

#include "plan.h"

static bool is_open[SHARDS_MAX];

enum work_result work_step(int shard, const ddblock_lock *lock)
{
    uint64_t token = ddblock_lock_fencing_token(lock);

    if (!is_open[shard]) {
        /* Another worker may have had the shard. Store the token in the resource, which shuts that
         * worker out. Then load the shard's state. */
        fprintf(stderr, "working on shard %d with token %" PRIu64 "\n", shard, token);
        is_open[shard] = true;
    }
    /* Process a batch here, and save the result with the token. */
    return WORK_IDLE;
}

void work_stop(int shard)
{
    /* Close the shard's files and connections here, and forget its state. */
    fprintf(stderr, "stopped working on shard %d\n", shard);
    is_open[shard] = false;
}
