/* recording_work.c - the work of examples/shards in the tests: each step is a write to the resource
 * of fleet.js, as a line "PID SHARD TOKEN" in the file "writes". A step hangs before its write
 * while the file "hang-PID" exists, and fails if "fail-PID" does. The process aborts if work_stop
 * is not called as work.h says. */
#include "work.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "plan.h"

static uint64_t open_tokens[SHARDS_MAX];

static bool is_told_to(const char *what)
{
    char name[32];

    snprintf(name, sizeof(name), "%s-%d", what, getpid());
    return access(name, F_OK) == 0;
}

void work_init(ddblock_client *client, const char *table)
{
    (void)client;
    (void)table;
}

void work_stop(int shard)
{
    if (open_tokens[shard] == 0) {
        abort();
    }
    open_tokens[shard] = 0;
    fprintf(stderr, "stopped working on shard %d\n", shard);
}

enum work_result work_step(int shard, ddblock_lock *lock)
{
    static int writes = -1;
    uint64_t token = ddblock_lock_fencing_token(lock);
    char line[64];
    int size = snprintf(line, sizeof(line), "%d %d %" PRIu64 "\n", getpid(), shard, token);

    if (open_tokens[shard] == 0) {
        open_tokens[shard] = token;
        fprintf(stderr, "working on shard %d\n", shard);
    } else if (open_tokens[shard] != token) {
        abort();
    }
    while (is_told_to("hang")) {
        usleep(100000);
    }
    if (writes < 0) {
        writes = open("writes", O_WRONLY | O_APPEND); /* so the lines are in the order of time */
    }
    if (write(writes, line, (size_t)size) != size) {
        perror("writes");
        abort();
    }
    return is_told_to("fail") ? WORK_FAILED : WORK_IDLE;
}
