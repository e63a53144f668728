/* crowd_test.c - for how long the HTTP client collects replies when many requests are
 * under way. */
#include "support/testing.h"

#include <poll.h>

#include "base/clock.h"
#include "unit/net/http_case.h"

/* More than BATCH_ABOVE of curl/client.c. */
enum { MANY = 20 };

int __real_poll(struct pollfd *fds, nfds_t count, int timeout_ms);
int __wrap_poll(struct pollfd *fds, nfds_t count, int timeout_ms);

static _Thread_local int slept_ms; /* the last time */

/* Notes how long the client sleeps. */
int __wrap_poll(struct pollfd *fds, nfds_t count, int timeout_ms)
{
    slept_ms = timeout_ms;
    return __real_poll(fds, count, timeout_ms);
}

static void submit(struct http_client *client, bool may_lag, int64_t give_up_ms)
{
    const char *headers[] = {"Host: 127.0.0.1", NULL};
    const struct http_request request = {
        .headers = headers,
        .body = bytes_from_string("{}"),
        .give_up_at = instant_add(clock_now(), duration_from_ms(give_up_ms)),
        .may_lag = may_lag,
    };

    client->operations->submit(client, &request);
}

/* A client of so many connections, with MANY requests under way for whose replies nobody waits. */
static struct http_client *open_client(const struct http_server *server, uint32_t connections)
{
    char url[64];
    struct http_client *client = NULL;

    (void)snprintf(url, sizeof(url), "http://127.0.0.1:%u", http_server_port(server));
    assert_int_equal(
        http_curl_open(&(struct http_curl_options){.url = url, .max_connections = connections},
                       &client, NULL),
        DDBLOCK_OK);
    for (int i = 0; i < MANY; i++) {
        submit(client, true, PATIENCE_MS);
    }
    return client;
}

static int sleep_of(struct http_client *client)
{
    slept_ms = 0;
    client->operations->wait(client, clock_now());
    return slept_ms;
}

TEST(replies_that_nobody_waits_for_are_collected_for_longer)
{
    struct step steps[2 * MANY + 1];
    struct http_server *server;
    struct http_client *client;

    for (size_t i = 0; i < ARRAY_SIZE(steps); i++) {
        steps[i] = (struct step){STEP_HOLD, NULL};
    }
    server = http_server_start(&(struct http_server_options){steps, ARRAY_SIZE(steps), NULL});
    client = open_client(server, MANY + 2);
    assert_int_equal(sleep_of(client), 8);
    submit(client, false, 3000);
    assert_int_equal(sleep_of(client), 1);
    while (client->operations->take_reply(client) == NULL) {
        client->operations->wait(client, INSTANT_NEVER);
    }
    assert_int_equal(sleep_of(client), 8);
    client->operations->destroy(client, false);

    client = open_client(server, MANY); /* the next request has to wait for a connection */
    assert_int_equal(sleep_of(client), 1);
    client->operations->destroy(client, false);
    http_server_stop(server);
}

TEST_PROGRAM_WITH(http_case_without_proxies, NULL)
