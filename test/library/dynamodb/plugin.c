/* plugin.c - a library that takes a lock in its constructor, for plugin_test.c. */
#include <poll.h>
#include <stdlib.h>

#include <ddblock/ddblock.h>

enum { ENOUGH_MS = 10000 };

__attribute__((visibility("default"))) ddblock_status plugin_status = DDBLOCK_INTERNAL;

/* It waits in poll(), so that only the store's thread can send the request. */
__attribute__((constructor)) static void take_a_lock(void)
{
    ddblock_id id = ddblock_id_string("plugin");
    ddblock_dynamodb_options options;
    ddblock_store *store = NULL;
    ddblock_client *client = NULL;
    ddblock_lock *lock = NULL;

    ddblock_dynamodb_options_init(&options);
    options.lock_table = getenv("PLUGIN_TABLE");
    options.endpoint = getenv("PLUGIN_ENDPOINT");
    options.region = "us-east-1";
    options.access_key_id = "AKIDEXAMPLE";
    options.secret_access_key = "made-up";
    if (ddblock_store_open_dynamodb(&options, &store, NULL) == DDBLOCK_OK &&
        ddblock_client_open(store, NULL, &client, NULL) == DDBLOCK_OK &&
        ddblock_acquire_start(client, &id, NULL, &lock, NULL) == DDBLOCK_OK) {
        (void)poll(&(struct pollfd){ddblock_client_event_fd(client), POLLIN, 0}, 1, ENOUGH_MS);
        plugin_status = ddblock_acquire_wait(lock, 0, NULL);
    }
    if (plugin_status == DDBLOCK_OK) { /* or closing would wait for the blocked thread */
        plugin_status = ddblock_release(lock, NULL);
        ddblock_client_close(client);
        ddblock_store_close(store);
    }
}
