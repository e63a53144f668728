/* threads.c - four threads work under one lock, one after another */
#include <ddblock/ddblock.h>
#include <inttypes.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>

enum { THREADS = 4 };
static atomic_int succeeded;

static void *worker(void *client)
{
    ddblock_lock *lock = NULL;
    ddblock_error error;

    if (ddblock_acquire_named(client, "report", 60000, &lock, &error) != DDBLOCK_OK) {
        fprintf(stderr, "%s\n", error.message);
        return NULL;
    }
    printf("working with token %" PRIu64 "\n", ddblock_lock_fencing_token(lock));
    if (ddblock_release(lock, &error) != DDBLOCK_OK) {
        fprintf(stderr, "%s\n", error.message);
        return NULL;
    }
    succeeded++;
    return NULL;
}

int main(void)
{
    ddblock_client *client = NULL;
    ddblock_error error;
    pthread_t threads[THREADS];
    int started = 0;

    if (ddblock_client_open_file("locks", 10000, &client, &error) != DDBLOCK_OK) {
        fprintf(stderr, "%s\n", error.message);
        return 1;
    }
    while (started < THREADS && pthread_create(&threads[started], NULL, worker, client) == 0) {
        started++;
    }
    for (int i = 0; i < started; i++) {
        pthread_join(threads[i], NULL);
    }
    ddblock_client_close(client); /* No thread uses it any more. */
    printf("%d of %d succeeded\n", succeeded, THREADS);
    return succeeded == THREADS ? 0 : 1;
}
