/* first_lock.c - does three steps of work under the lock "backup", in the table "locks" */
#include <assert.h>
#include <ddblock/ddblock.h>
#include <inttypes.h>
#include <stdio.h>

#define LEASE_MS 10000 /* If this process dies, others get the lock after this long. */
#define WAIT_MS  15000 /* How long to wait for the lock, or DDBLOCK_FOREVER. */
#define STEP_MS  2000  /* The longest that one step of the work takes. */

static_assert(LEASE_MS >= 1000, "these times are in milliseconds");
static_assert(LEASE_MS >= 3 * STEP_MS, "the lease must last several steps");

static int fail(const char *what, const ddblock_error *error)
{
    fprintf(stderr, "%s: %s\n", what, error->message);
    return 1;
}

static int back_up(ddblock_lock *lock)
{
    ddblock_error error;

    for (int step = 1; step <= 3; step++) {
        /* A lock can be lost, so check that it will outlast the step. */
        if (ddblock_lock_ensure(lock, STEP_MS, &error) != DDBLOCK_OK) {
            return fail("backup stopped", &error);
        }
        printf("step %d, token %" PRIu64 "\n", step, ddblock_lock_fencing_token(lock));
    }
    return 0;
}

int main(void)
{
    ddblock_client *client = NULL;
    ddblock_lock *lock = NULL;
    ddblock_error error;

    if (ddblock_client_open_dynamodb("locks", LEASE_MS, &client, &error) != DDBLOCK_OK) {
        return fail("open", &error);
    }
    if (ddblock_acquire_named(client, "backup", WAIT_MS, &lock, &error) != DDBLOCK_OK) {
        ddblock_client_close(client);
        return fail("acquire", &error);
    }

    int result = back_up(lock);

    if (ddblock_release(lock, &error) != DDBLOCK_OK) {
        result = fail("release", &error);
    }
    ddblock_client_close(client);
    return result;
}
