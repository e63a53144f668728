/* route_test.c - the rules of route.h, with a fake resolver and in simulated time. */
#include "support/testing.h"

#include <unistd.h>

#include "net/route/route.h"
#include "unit/net/fake_resolver.h"
#include "unit/net/silent_port.h"

#define OLD        "192.0.2.1"
#define NEW        "192.0.2.2"
#define RULE(name) TEST_WITH(name, open_router, close_router)

enum { AGED = 60000 };

static struct waker waker;
static struct router router;
static struct url url;

static struct instant at(int64_t ms)
{
    return (struct instant){duration_from_ms(ms).ns};
}

static int open_router(void **state)
{
    (void)state;
    assert_true(waker_open(&waker));
    assert_null(url_parse(bytes_from_string("https://table.test"), &url));
    router_init(&router, ROUTER_BOOK, &waker);
    return 0;
}

static int close_router(void **state)
{
    (void)state;
    router_finish(&router);
    waker_close(&waker);
    return 0;
}

static struct route acquisition(int64_t ms)
{
    struct http_request request = {.give_up_at = at(ms + 5000), .patient_until = at(ms + 6000)};

    return route_plan(&router, &request, at(ms));
}

static struct route heartbeat(int64_t ms)
{
    struct http_request request = {.give_up_at = at(ms + 3000), .search_until = at(ms + 1000)};

    return route_plan(&router, &request, at(ms));
}

static struct route asking(struct route route, int64_t ms)
{
    assert_true(route_must_ask(&route, &url));
    (void)route_ask(&route, &url, at(ms));
    return route;
}

/* Ends a lookup, and passes that on. Every answer dates from time 0. */
static enum route_order answer(struct route *route, const char *address)
{
    struct router_news news;

    resolver_end_lookup(address, &waker);
    assert_true(router_step(&router, at(0), &news));
    router.book.answer.found_at = at(0);
    return route_hear(route, news, at(0));
}

static void learn_address(void)
{
    struct route route = asking(acquisition(0), 0);

    assert_int_equal(answer(&route, OLD), ROUTE_RESTART);
}

static void end_requests(int count, enum route_ending ending)
{
    for (int i = 0; i < count; i++) {
        struct route route = acquisition(0);

        (void)route_end(&route, ending, at(0));
    }
}

static struct route expired_heartbeat(void)
{
    struct route route = asking(heartbeat(AGED), AGED);

    assert_int_equal(route_fall_back(&route), ROUTE_RESTART);
    return route;
}

static int dial(struct route *route, const struct silent_port *port)
{
    int fd = silent_port_dial(port);

    route_dial(route, fd, (const struct sockaddr *)&port->address, port->size, at(0));
    return fd;
}

RULE(a_failed_lookup_ends_a_request_only_if_there_never_was_an_answer)
{
    struct route route = asking(acquisition(0), 0);

    assert_int_equal(route_due(&route).ns, at(2000).ns);
    assert_int_equal(answer(&route, "none"), ROUTE_FAIL);
    learn_address();
    route = asking(acquisition(AGED), AGED);
    assert_int_equal(answer(&route, "none"), ROUTE_CONTINUE);
    assert_int_equal(answer(&route, "none"), ROUTE_RESTART);
    assert_string_equal(route_addresses(&route), "table.test:443:" OLD);
    end_requests(1, ROUTE_BROKEN);
    route = asking(acquisition(AGED), AGED);
    assert_int_equal(answer(&route, "none"), ROUTE_RESTART);
}

RULE(failures_make_an_answer_doubtful_and_then_expire_it)
{
    struct route route;

    learn_address();
    assert_int_equal(asking(acquisition(AGED - 1), AGED - 1).address, ROUTE_CURRENT);
    assert_true(instant_is_never(router_due(&router)));
    for (int failures = 1; failures <= 2; failures++) {
        end_requests(1, ROUTE_BROKEN);
        assert_int_equal(asking(acquisition(999), 999).address, ROUTE_CURRENT);
        route = asking(acquisition(1000), 1000);
        assert_int_equal(route.address, failures == 1 ? ROUTE_DOUBTED : ROUTE_AWAITED);
        assert_int_equal(answer(&route, OLD), failures == 1 ? ROUTE_CONTINUE : ROUTE_RESTART);
    }
}

RULE(connections_that_die_together_count_as_one_failure)
{
    struct route first = acquisition(0);
    struct route second = acquisition(0);

    (void)route_end(&first, ROUTE_BROKEN, at(1000));
    (void)route_end(&second, ROUTE_BROKEN, at(1000));
    assert_int_equal(acquisition(1000).failures, 1);
}

RULE(a_wait_takes_half_of_the_time_and_counts_from_the_first_lookup)
{
    struct route route;

    learn_address();
    route = asking(heartbeat(AGED), AGED);
    assert_int_equal(route_due(&route).ns, at(AGED + 500).ns);
    route = asking(acquisition(AGED + 900), AGED + 900);
    assert_int_equal(route_due(&route).ns, at(AGED + 1800).ns);
    assert_int_equal(answer(&route, NEW), ROUTE_RESTART);
    assert_int_equal(duration_to_ms(route_begin_try(&route, at(AGED + 1700))), 2000);
}

RULE(a_different_answer_restarts_once_unless_an_unexpired_address_was_reached)
{
    const struct router_news changed = {.address = ADDRESS_CHANGED};
    struct silent_port port = silent_port_open(AF_INET);
    struct route expired, dialling, connected;

    learn_address();
    end_requests(1, ROUTE_BROKEN);
    dialling = connected = asking(heartbeat(1000), 1000);
    expired = expired_heartbeat();
    silent_port_answer(&port);
    silent_port_await(dial(&connected, &port));
    expired.socket = connected.socket;
    assert_int_equal(answer(&connected, NEW), ROUTE_CONTINUE);
    assert_int_equal(route_hear(&dialling, changed, at(0)), ROUTE_RESTART);
    assert_int_equal(route_hear(&expired, changed, at(0)), ROUTE_RESTART);
    assert_int_equal(route_hear(&expired, changed, at(0)), ROUTE_CONTINUE);
    (void)close(connected.socket);
    (void)close(port.listener);
}

RULE(after_a_refusal_only_a_request_with_limited_attempts_waits_again)
{
    struct route reset;

    learn_address();
    reset = expired_heartbeat();
    reset.sent = true;
    (void)route_end(&reset, ROUTE_BROKEN, at(AGED));
    assert_int_equal(asking(acquisition(AGED + 900), AGED + 900).wait_until.ns, at(AGED + 1800).ns);
    end_requests(1, ROUTE_BROKEN);
    assert_int_equal(asking(acquisition(AGED + 900), AGED + 900).wait_until.ns, at(AGED + 2700).ns);
    assert_int_equal(asking(heartbeat(AGED + 900), AGED + 900).wait_until.ns, at(AGED + 500).ns);
    end_requests(1, ROUTE_TIMED_OUT);
    assert_int_equal(asking(acquisition(AGED + 900), AGED + 900).wait_until.ns, at(AGED + 1800).ns);
    resolver_end_lookup("none", &waker);
}

/* Sends a heartbeat to the expired address, where it times out. Returns how long it has waited. */
static int64_t wait_despite_other_answer(const char *first_lookup)
{
    struct route route = expired_heartbeat();

    route.sent = true;
    assert_int_equal(answer(&route, first_lookup), ROUTE_CONTINUE);
    assert_int_equal(route_hear(&route, (struct router_news){.address = ADDRESS_CHANGED}, at(AGED)),
                     ROUTE_CONTINUE);
    (void)route_end(&route, ROUTE_TIMED_OUT, at(AGED));
    return duration_to_ms(instant_until(at(AGED), route_due(&route)));
}

RULE(a_sent_heartbeat_gives_up_early_only_after_a_failed_lookup_and_a_timeout)
{
    struct route reused = heartbeat(0);

    learn_address();
    reused.sent = true; /* on an open connection, whose death says nothing about the address */
    (void)route_end(&reused, ROUTE_TIMED_OUT, at(0));
    assert_int_equal(wait_despite_other_answer("none"), 3000);
    assert_int_equal(wait_despite_other_answer(NEW), 3000);
    assert_int_equal(wait_despite_other_answer("none"), 1000);
}

RULE(the_spare_restarts_only_a_retry_that_dialled_before_it)
{
    const struct router_news connected = {.redial = REDIAL_CONNECTED};
    struct silent_port port = silent_port_open(AF_INET);
    struct router_news news;
    struct route route;
    int fd;

    learn_address();
    route = asking(heartbeat(0), 0);
    (void)close(dial(&route, &port));
    assert_false(router_step(&router, at(250), &news));
    end_requests(1, ROUTE_BROKEN);
    route = asking(heartbeat(0), 0);
    fd = dial(&route, &port);
    (void)close(dial(&route, &port)); /* a second socket fails at once */
    assert_int_equal(route_hear(&route, connected, at(0)), ROUTE_CONTINUE);
    assert_true(router_step(&router, router_due(&router), &news));
    assert_int_equal(route_hear(&route, news, at(250)), ROUTE_CONTINUE);
    assert_true(redial_is_unanswered(router.redial.spare));
    assert_int_equal(route_hear(&route, connected, at(251)), ROUTE_RESTART);
    (void)close(fd);
    fd = dial(&route, &port);
    assert_int_equal(route_hear(&route, connected, at(252)), ROUTE_CONTINUE);
    (void)close(fd);
    (void)close(port.listener);
}

RULE(the_spare_dials_the_first_address_of_the_family_that_is_in_front)
{
    const struct sockaddr_in6 v6 = {.sin6_family = AF_INET6};
    struct silent_port first = silent_port_open(AF_INET);
    struct silent_port second = silent_port_open(AF_INET);
    struct route route;

    learn_address();
    end_requests(1, ROUTE_BROKEN);
    route = asking(heartbeat(0), 0);
    route_dial(&route, first.listener, (const struct sockaddr *)&v6, sizeof(v6), at(0));
    (void)close(dial(&route, &first));
    (void)close(dial(&route, &second));
    assert_memory_equal(&router.redial.address, &first.address, first.size);
    (void)close(first.listener);
    (void)close(second.listener);
}

RULE(only_slow_connecting_lengthens_a_request_that_allows_it)
{
    end_requests(2, ROUTE_BROKEN);
    assert_int_equal(acquisition(0).give_up_at.ns, at(5000).ns);
    end_requests(1, ROUTE_TIMED_OUT);
    assert_int_equal(acquisition(0).give_up_at.ns, at(6000).ns);
    assert_int_equal(duration_to_ms(acquisition(0).connect_time), 5800);
    assert_int_equal(duration_to_ms(heartbeat(0).connect_time), 2000);
    end_requests(1, ROUTE_GOOD_REPLY);
    assert_int_equal(duration_to_ms(acquisition(0).connect_time), 2000);
}

RULE(connections_are_replaced_only_if_nothing_but_the_probe_succeeds)
{
    for (int others_succeed = 0; others_succeed <= 1; others_succeed++) {
        struct route probe;

        end_requests(2, ROUTE_SERVER_ERROR);
        probe = acquisition(AGED);
        assert_true(probe.probe);
        end_requests(2, others_succeed ? ROUTE_GOOD_REPLY : ROUTE_SERVER_ERROR);
        assert_int_equal(route_end(&probe, ROUTE_GOOD_REPLY, at(0)), !others_succeed);
    }
}

RULE(a_probe_goes_back_in_time_and_a_different_answer_allows_the_next)
{
    struct route route;

    learn_address();
    end_requests(2, ROUTE_SERVER_ERROR);
    route = expired_heartbeat();
    route_leave_way_back(&route, at(AGED));
    assert_int_equal(duration_to_ms(route_begin_try(&route, at(AGED + 400))), 600);
    assert_false(route_go_back(&route, ROUTE_TIMED_OUT, at(AGED + 2900)));
    router.probes.error_time = duration_from_ms(1000);
    assert_false(route_go_back(&route, ROUTE_TIMED_OUT, at(AGED + 1900)));
    assert_true(route_go_back(&route, ROUTE_TIMED_OUT, at(AGED + 1000)));
    assert_false(route_go_back(&route, ROUTE_BROKEN, at(AGED + 1001)));
    assert_false(heartbeat(AGED + 1999).probe);
    assert_int_equal(answer(&route, NEW), ROUTE_CONTINUE);
    assert_true(heartbeat(AGED + 1999).probe);
}

RULE(a_caller_with_its_own_resolver_does_not_wait_for_the_first_answer)
{
    struct route route = acquisition(0);

    router.source = ROUTER_BOOK_IF_KNOWN;
    assert_int_equal(route_ask(&route, &url, at(0)), ROUTE_RESTART);
    assert_null(route_addresses(&route));
    assert_int_equal(answer(&route, "none"), ROUTE_CONTINUE);
}

RULE(only_the_first_two_retries_look_the_name_up_and_still_hear_the_book)
{
    struct route route = acquisition(1);

    router.source = ROUTER_BOOK_FIRST;
    assert_int_equal(route_ask(&route, &url, at(1)), ROUTE_CONTINUE);
    assert_int_equal(asking(acquisition(1), 1).address, ROUTE_AWAITED);
    for (int retry = 1; retry <= 2; retry++) {
        end_requests(1, ROUTE_TIMED_OUT);
        route = asking(acquisition(1), 1);
        assert_int_equal(route.address, ROUTE_DOUBTED);
        assert_int_equal(asking(acquisition(1), 1).address, ROUTE_AWAITED);
    }
    end_requests(1, ROUTE_TIMED_OUT);
    assert_int_equal(asking(acquisition(1), 1).address, ROUTE_AWAITED);
    assert_int_equal(answer(&route, OLD), ROUTE_RESTART);
}

RULE(the_first_request_looks_the_name_up_after_a_quarter_of_its_wait)
{
    struct route first;
    struct route second;

    router.source = ROUTER_BOOK_FIRST;
    first = asking(acquisition(1), 1);
    second = asking(acquisition(1), 1);
    assert_int_equal(route_due(&first).ns, at(501).ns);
    assert_int_equal(route_fall_back(&first), ROUTE_RESTART);
    assert_int_equal(first.address, ROUTE_DOUBTED);
    assert_int_equal(route_due(&second).ns, at(2001).ns);
    assert_int_equal(route_fall_back(&second), ROUTE_FAIL);
    assert_int_equal(answer(&first, OLD), ROUTE_RESTART);
}

RULE(addresses_and_localhost_need_no_lookup)
{
    const char *const texts[] = {"https://127.0.0.1", "https://[::1]", "https://localhost",
                                 "https://a.localhost"};
    struct route route = acquisition(0);

    for (size_t i = 0; i < ARRAY_SIZE(texts); i++) {
        assert_null(url_parse(bytes_from_string(texts[i]), &url));
        assert_false(route_must_ask(&route, &url));
    }
}
