/* small_stack.c - makes calls that open a connection, on a thread with as little stack as
 * docs/c/building.md allows. Exits with 1 if one of them fails.
 *
 *     small_stack TABLE */
#include <limits.h>
#include <pthread.h>
#include <stdio.h>

#include <ddblock/ddblock.h>

enum { STACK_SIZE = 32 * 1024 };

/* These are static, so that the stack is left to the library. */
static ddblock_dynamodb_options options;
static ddblock_table_options table;
static ddblock_error error;

static void ignore(void *user, const ddblock_finding *finding)
{
    (void)user;
    (void)finding;
}

static ddblock_status take_lock(void)
{
    ddblock_client *client = NULL;
    ddblock_lock *lock = NULL;
    ddblock_status status =
        ddblock_client_open_dynamodb(options.lock_table, 60000, &client, &error);

    if (status == DDBLOCK_OK) {
        status = ddblock_acquire_named(client, "lock", 0, &lock, &error);
    }
    if (status == DDBLOCK_OK) {
        status = ddblock_release(lock, &error);
    }
    ddblock_client_close(client);
    return status;
}

static void *call(void *unused)
{
    (void)unused;
    if (ddblock_table_create(&options, &table, &error) != DDBLOCK_OK ||
        ddblock_table_examine(&options, ignore, NULL, &error) != DDBLOCK_OK ||
        take_lock() != DDBLOCK_OK) {
        return error.message;
    }
    return NULL;
}

int main(int argc, char **argv)
{
    size_t size = STACK_SIZE < PTHREAD_STACK_MIN ? PTHREAD_STACK_MIN : STACK_SIZE;
    pthread_attr_t attributes;
    pthread_t thread;
    void *message = NULL;

    ddblock_dynamodb_options_init(&options);
    ddblock_table_options_init(&table);
    options.lock_table = argv[argc - 1];
    if (pthread_attr_init(&attributes) != 0 || pthread_attr_setstacksize(&attributes, size) != 0 ||
        pthread_create(&thread, &attributes, call, NULL) != 0 ||
        pthread_join(thread, &message) != 0) {
        message = "cannot run the thread";
    }
    if (message != NULL) {
        (void)fprintf(stderr, "%s\n", (const char *)message);
    }
    return message != NULL;
}
