/* pacing_test.c - the pacing of connections, with a clock that stands still. */
#include "support/testing.h"

#include <time.h>

#include "base/clock.h"
#include "unit/net/http_case.h"

struct instant __real_clock_now(void);
struct instant __wrap_clock_now(void);

static _Thread_local struct instant frozen; /* zeroed: the clock runs */

/* Lets a test stop the clock. */
struct instant __wrap_clock_now(void)
{
    return frozen.ns != 0 ? frozen : __real_clock_now();
}

/* The first request is never answered, and the clock allows one more connection. */
TEST(a_connection_that_the_server_closes_is_replaced_without_a_pause)
{
    static const char reply[] = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";
    struct step steps[CONNECTIONS] = {{STEP_HOLD, NULL}};
    time_t end = time(NULL) + 60;
    struct http_case c;

    for (size_t i = 1; i < CONNECTIONS; i++) {
        steps[i] = (struct step){STEP_REPLY_CLOSE, reply};
    }
    http_case_open_tls(&c, steps, CONNECTIONS);
    frozen = clock_now();
    http_case_submit(&c, 0, "{}", INT32_MAX);
    while (http_server_requests(c.server) == 0) {
        assert_true(time(NULL) < end);
        c.client->operations->wait(c.client, frozen);
    }
    frozen = instant_add(frozen, duration_from_ms(8));
    for (uint64_t tag = 1; tag < CONNECTIONS; tag++) {
        http_case_submit(&c, tag, "{}", INT32_MAX);
    }
    for (size_t replies = 1; replies < CONNECTIONS;) {
        const struct http_reply *answer = c.client->operations->take_reply(c.client);

        assert_true(time(NULL) < end);
        if (answer != NULL) {
            assert_int_equal(answer->status, 200);
            replies++;
        }
        c.client->operations->wait(c.client, frozen);
    }
    frozen = (struct instant){0};
    http_case_close(&c);
}

TEST_PROGRAM_WITH(http_case_without_proxies, NULL)
