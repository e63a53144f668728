/* contender.c - a child process that acquires and releases one lock on request.
 *
 * Contenders are processes, not threads, because the trial must test the file system's locks.
 * SQLite does not rely on those between the threads of one process. */
#include "inspect/contender.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/status.h"

enum { POLL_MS = 100 };

struct result {
    uint64_t token;
    ddblock_error error; /* its status is DDBLOCK_OK if nothing failed */
};

ddblock_status contender_acquire_start(ddblock_store *store, const struct location *location,
                                       int64_t lease_ms, int64_t wait_ms, ddblock_lock **ret_lock,
                                       ddblock_error *error)
{
    ddblock_id id = location_id(location);
    ddblock_client_options options;
    ddblock_acquire_options acquire;
    ddblock_client *client = NULL;
    ddblock_status status;

    ddblock_client_options_init(&options);
    options.lease_duration_ms = lease_ms;
    options.heartbeat_period_ms = 0;
    options.poll_period_ms = POLL_MS;
    ddblock_acquire_options_init(&acquire);
    acquire.wait_ms = wait_ms;
    acquire.take_over_wait_ms = 0; /* a trial decides by wait_ms alone whether it may take over */
    status = ddblock_client_open(store, &options, &client, error);
    if (status == DDBLOCK_OK) {
        status = ddblock_acquire_start(client, &id, &acquire, ret_lock, error);
    }
    ddblock_client_close(client); /* the lock keeps a reference to the client */
    return status;
}

static ddblock_status carry_out(char action, ddblock_store *store, const struct location *location,
                                ddblock_lock **lock, ddblock_error *error)
{
    ddblock_status status;

    if (action == CONTENDER_RELEASE) {
        status = ddblock_release(*lock, error);
        *lock = NULL;
        return status;
    }
    status = contender_acquire_start(store, location, CONTENDER_LEASE_MS, 0, lock, error);
    if (status == DDBLOCK_OK) {
        status = ddblock_acquire_wait(*lock, DDBLOCK_FOREVER, error);
    }
    return status == DDBLOCK_NOT_ACQUIRED ? DDBLOCK_OK : status;
}

/* The child's main loop. It runs until the parent closes the socket. */
static void serve(int socket, const struct location *location)
{
    ddblock_store *store = NULL;
    ddblock_lock *lock = NULL;
    char action;

    while (read(socket, &action, 1) == 1) {
        struct result result = {0};
        ddblock_status status = DDBLOCK_OK;

        if (store == NULL) {
            status = location_open(location, NULL, &store, &result.error);
        }
        if (status == DDBLOCK_OK) {
            status = carry_out(action, store, location, &lock, &result.error);
        }
        result.error.status = status;
        result.token = lock != NULL ? ddblock_lock_fencing_token(lock) : 0;
        (void)send(socket, &result, sizeof(result), MSG_NOSIGNAL);
    }
    (void)ddblock_release(lock, NULL);
    ddblock_store_close(store);
}

ddblock_status contender_start(struct contender *contender, const struct location *location,
                               ddblock_error *error)
{
    int ends[2];
    pid_t pid;

    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0) {
        return status_set(error, DDBLOCK_INTERNAL, "cannot create a socket: %s", strerror(errno));
    }
    pid = fork();
    if (pid == 0) {
        (void)close(ends[0]);
        serve(ends[1], location);
        _exit(0);
    }
    if (pid < 0) {
        (void)status_set(error, DDBLOCK_INTERNAL, "cannot start a process: %s", strerror(errno));
        (void)close(ends[0]);
    } else {
        *contender = (struct contender){.pid = pid, .socket = ends[0]};
    }
    (void)close(ends[1]);
    return pid < 0 ? DDBLOCK_INTERNAL : DDBLOCK_OK;
}

void contender_ask(const struct contender *contender, enum contender_action action)
{
    char byte = (char)action;

    /* contender_await_result notices a failure. */
    (void)send(contender->socket, &byte, 1, MSG_NOSIGNAL);
}

ddblock_status contender_await_result(const struct contender *contender, uint64_t *ret_token,
                                      ddblock_error *error)
{
    struct result result = {0};

    if (read(contender->socket, &result, sizeof(result)) != (ssize_t)sizeof(result)) {
        return status_set(error, DDBLOCK_INTERNAL, "a process of the trial has died");
    }
    if (result.error.status != DDBLOCK_OK) {
        *error = result.error;
        return error->status;
    }
    *ret_token = result.token;
    return DDBLOCK_OK;
}

void contender_stop(struct contender *contender)
{
    if (contender->pid > 0) {
        /* Closing the socket is not enough to end the child, because contenders that were started
         * later have inherited this descriptor. */
        (void)shutdown(contender->socket, SHUT_WR);
        (void)waitpid(contender->pid, NULL, 0);
        (void)close(contender->socket);
    }
    *contender = (struct contender){0};
}
