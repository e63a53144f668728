/* tunnel.c - a proxy that tunnels connections (support/tunnel.js), as a child of the test. */
#include "library/dynamodb/tunnel.h"

#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include "support/testing.h"

void tunnel_start(struct tunnel *tunnel, const char *pem_file)
{
    const char *argv[] = {"node", DDBLOCK_SOURCE_DIR "/test/support/tunnel.js", pem_file, NULL};
    posix_spawn_file_actions_t actions;
    char port[16] = "";
    int fds[2];

    assert_int_equal(pipe2(fds, O_CLOEXEC), 0);
    *tunnel = (struct tunnel){.output = fds[0]};
    assert_int_equal(posix_spawn_file_actions_init(&actions), 0);
    assert_int_equal(posix_spawn_file_actions_adddup2(&actions, fds[1], STDOUT_FILENO), 0);
    assert_int_equal(posix_spawnp(&tunnel->pid, argv[0], &actions, NULL, (char **)argv, environ),
                     0);
    assert_int_equal(posix_spawn_file_actions_destroy(&actions), 0);
    assert_int_equal(close(fds[1]), 0);

    assert_true(read(tunnel->output, port, sizeof(port) - 1) > 0);
    (void)snprintf(tunnel->url, sizeof(tunnel->url), "%s://127.0.0.1:%ld",
                   pem_file != NULL ? "https" : "http", strtol(port, NULL, 10));
    assert_int_equal(fcntl(tunnel->output, F_SETFL, O_NONBLOCK), 0);
}

void tunnel_stop(struct tunnel *tunnel)
{
    if (tunnel->pid <= 0) {
        return;
    }
    assert_int_equal(kill(tunnel->pid, SIGKILL), 0);
    assert_int_equal(waitpid(tunnel->pid, NULL, 0), tunnel->pid);
    assert_int_equal(close(tunnel->output), 0);
}

/* The proxy prints a line for each connection before it answers the client. */
size_t tunnel_count(struct tunnel *tunnel)
{
    char byte;

    while (read(tunnel->output, &byte, 1) == 1) {
        tunnel->count += byte == '\n';
    }
    return tunnel->count;
}
