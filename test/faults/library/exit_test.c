/* exit_test.c - programs that end while requests are under way. */
#include "support/testing.h"

#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include "ddblock/ddblock.h"
#include "support/certificate.h"
#include "support/http_server.h"
#include "support/temp_dir.h"

enum { PROGRAMS = 40, LOCKS = 24, STAGGER_US = 300 };

/* What a program needs to know about the server. */
struct place {
    char endpoint[64];
    char ca_file[160];
};

/* Reachable as long as the process lives: no leaks. */
static ddblock_store *store;
static ddblock_client *client;
static ddblock_lock *locks[LOCKS];

/* Begins to acquire locks, and ends at any moment of that. */
static _Noreturn void end_early(const struct place *place, int number)
{
    ddblock_dynamodb_options options;

    ddblock_dynamodb_options_init(&options);
    options.lock_table = "locks";
    options.region = "eu-central-1";
    options.endpoint = place->endpoint;
    options.ca_file = place->ca_file;
    options.access_key_id = "AKIDEXAMPLE";
    options.secret_access_key = "secret";
    if (ddblock_store_open_dynamodb(&options, &store, NULL) != DDBLOCK_OK ||
        ddblock_client_open(store, NULL, &client, NULL) != DDBLOCK_OK) {
        exit(1);
    }
    for (int i = 0; i < LOCKS; i++) {
        char name[16];
        ddblock_id id;

        (void)snprintf(name, sizeof(name), "%d", i);
        id = ddblock_id_string(name);
        if (ddblock_acquire_start(client, &id, NULL, &locks[i], NULL) != DDBLOCK_OK) {
            exit(1);
        }
    }
    (void)usleep((useconds_t)(number * STAGGER_US));
    exit(0);
}

/* The programs are forked before this process uses OpenSSL, whose clean-up they would inherit, and
 * wait until it has written a place for each into the pipe. */
static void fork_programs(pid_t *programs, int *ret_pipe)
{
    struct place place;
    int ends[2];

    assert_int_equal(pipe(ends), 0);
    for (int i = 0; i < PROGRAMS; i++) {
        programs[i] = fork();
        assert_true(programs[i] >= 0);
        if (programs[i] == 0) {
            (void)close(ends[1]);
            (void)signal(SIGSEGV, SIG_DFL); /* cmocka's */
            if (read(ends[0], &place, sizeof(place)) != (ssize_t)sizeof(place)) {
                _exit(1);
            }
            end_early(&place, i);
        }
    }
    (void)close(ends[0]);
    *ret_pipe = ends[1];
}

TEST(a_program_may_end_while_requests_are_under_way)
{
    struct http_server_options options = {0};
    struct place place = {0};
    struct temp_dir dir;
    char with_key[200];
    pid_t programs[PROGRAMS];
    int status = 0;
    int pipe_end;

    fork_programs(programs, &pipe_end);
    temp_dir_make(&dir);
    (void)snprintf(with_key, sizeof(with_key), "%s/key.pem", dir.path);
    certificate_make("IP:127.0.0.1", dir.file, with_key);
    options.certificate_file = with_key;
    (void)snprintf(place.ca_file, sizeof(place.ca_file), "%s", dir.file);
    for (int i = 0; i < PROGRAMS; i++) { /* one after the other, or they would be too slow */
        struct http_server *server = http_server_start(&options);

        (void)snprintf(place.endpoint, sizeof(place.endpoint), "https://127.0.0.1:%u",
                       http_server_port(server));
        assert_int_equal(write(pipe_end, &place, sizeof(place)), sizeof(place));
        assert_true(waitpid(-1, &status, 0) > 0);
        assert_int_equal(status, 0);
        http_server_stop(server);
    }
    (void)close(pipe_end);
    temp_dir_remove(&dir);
}
