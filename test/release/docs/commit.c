/* commit.c - commits under the lock "job", and prints the result: docs_commit [TABLE] JSON
 *
 * troubleshooting_test.js runs it. Without a table, the lock is in memory. */
#include <ddblock/ddblock.h>
#include <stdio.h>

static ddblock_status open_memory(ddblock_client **ret_client, ddblock_error *error)
{
    ddblock_store *store = NULL;
    ddblock_status status = ddblock_store_open_memory(&store, error);

    if (status == DDBLOCK_OK) {
        status = ddblock_client_open(store, NULL, ret_client, error);
    }
    ddblock_store_close(store);
    return status;
}

int main(int argc, char **argv)
{
    ddblock_client *client = NULL;
    ddblock_lock *lock = NULL;
    ddblock_error error;
    ddblock_status status = argc > 2 ? ddblock_client_open_dynamodb(argv[1], 60000, &client, &error)
                                     : open_memory(&client, &error);

    if (status == DDBLOCK_OK) {
        status = ddblock_acquire_named(client, "job", 60000, &lock, &error);
    }
    if (status == DDBLOCK_OK) {
        status = ddblock_lock_commit(lock, argv[argc - 1], DDBLOCK_AUTO, NULL, &error);
    }
    puts(status == DDBLOCK_OK ? "committed" : error.message);
    (void)ddblock_release(lock, NULL);
    ddblock_client_close(client);
    return status == DDBLOCK_OK ? 0 : 1;
}
