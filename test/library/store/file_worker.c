/* file_worker.c - one who wants the lock in a file. */
#include "library/store/file_worker.h"

#include <unistd.h>

#include "base/clock.h"
#include "base/random.h"
#include "store/open.h"
#include "support/child.h"
#include "support/testing.h"

enum { REQUEST_TIME_MS = 60000 };

bool worker_start(struct worker *worker, const char *path)
{
    ddblock_file_options options;
    ddblock_id id = ddblock_id_string("wanted");

    *worker = (struct worker){0};
    ddblock_file_options_init(&options);
    options.path = path;
    return backend_file_open(&options, &worker->store, NULL) == DDBLOCK_OK &&
           lock_id_create(&id, &worker->id, NULL) == DDBLOCK_OK;
}

void worker_end(struct worker *worker)
{
    backend_destroy(worker->store, false);
    lock_id_destroy(worker->id);
}

struct outcome worker_send(struct worker *worker, struct request *request)
{
    const struct submission submission = {.id = worker->id, .owner = "worker", .request = request};
    const struct store_reply *reply;

    request->lease_ms = 10000;
    if (request->wall_ms == 0) {
        request->wall_ms = clock_wall_ms();
    }
    request->give_up_at = instant_add(clock_now(), duration_from_ms(REQUEST_TIME_MS));
    backend_submit(worker->store, &submission);
    while ((reply = backend_take_reply(worker->store)) == NULL) {
        backend_wait(worker->store, INSTANT_NEVER);
    }
    return reply->outcome;
}

struct outcome worker_try(struct worker *worker)
{
    struct request request = {.kind = REQUEST_ACQUIRE};

    (void)!random_fill(&request.fresh, sizeof(request.fresh));
    worker->guid = request.fresh;
    return worker_send(worker, &request);
}

uint64_t worker_acquire(struct worker *worker)
{
    struct outcome outcome = worker_try(worker);

    while (outcome.kind == OUTCOME_REFUSED) {
        backend_wait(worker->store, instant_add(clock_now(), duration_from_ms(1)));
        outcome = worker_try(worker);
    }
    return outcome.kind == OUTCOME_APPLIED ? outcome.token : 0;
}

bool worker_release(struct worker *worker)
{
    struct request request = {.kind = REQUEST_RELEASE, .mine_count = 1};

    request.mine[0] = worker->guid;
    return worker_send(worker, &request).kind == OUTCOME_APPLIED;
}

pid_t worker_fork(int (*work)(const char *path, int output), const char *path, int output)
{
    pid_t child = fork();

    assert_true(child >= 0);
    if (child == 0) {
        child_exit(work(path, output));
    }
    return child;
}
