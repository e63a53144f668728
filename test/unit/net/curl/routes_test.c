/* routes_test.c - how libcurl reconnects after failures: rules 4 to 6 of route.h. */
#include "unit/net/by_name.h"

static void break_a_request(void)
{
    plan(STEP_CLOSE, NULL);
    expect_failure(http_case_ask(&c), HTTP_IN_DOUBT, "no reply from");
}

/* Ends a request as if its time were over. */
static const struct http_reply *time_out(void)
{
    heap_set(&inside->deadlines, heap_first(&inside->deadlines), clock_now());
    return http_case_next_reply(&c);
}

static void send_unanswered(struct http_request request)
{
    size_t before = http_server_requests(c.server);

    plan(STEP_HOLD, NULL);
    (void)submit(request);
    RUN_UNTIL(http_server_requests(c.server) > before);
}

static void make_probe_due(void)
{
    learn(OLD);
    expect_status(STATUS(500));
    expect_status(STATUS(503));
    age_answer(0, OLD);
}

BY_NAME(a_request_whose_connection_breaks_is_neither_resent_nor_rerouted)
{
    learn(OLD);
    age_answer(EXPIRED_S, NEW);
    plan(STEP_CLOSE, NULL);
    expect_failure(http_case_ask(&c), HTTP_IN_DOUBT, "the connection broke");
    assert_int_equal(network.book_lookups + network.dials, 0);
    assert_int_equal(router->failures.count, 1);
    assert_false(router->failures.refused || router->failures.unanswered);
}

BY_NAME(after_two_refusals_a_request_waits_for_the_new_address)
{
    learn(OLD);
    reconnect_after(EXPIRED_S, DEAD);
    for (int i = 0; i < 2; i++) {
        expect_failure(http_case_ask(&c), HTTP_NOT_SENT, "Connection refused");
        assert_true(router->failures.refused && !router->failures.unconnected);
    }
    age_answer(1, NEW);
    http_case_expect_200(&c);
    assert_int_equal(router->failures.count, 0);
}

BY_NAME(a_different_answer_restarts_a_request_that_is_dialling)
{
    learn(OLD);
    reconnect_after(EXPIRED_S, NAME_HANGS);
    network_lose_dials(1);
    (void)submit((struct http_request){.search_until = in_ms(1)});
    RUN_UNTIL(network.dials == 1);
    network.answer = NEW;
    expect_good_reply();
    assert_int_equal(http_server_requests(new_server), 1);
}

BY_NAME(a_request_that_waits_for_its_turn_to_connect_hears_the_answer)
{
    const struct route *route;

    learn(OLD);
    send_unanswered((struct http_request){0});
    age_answer(EXPIRED_S, NAME_HANGS);
    route = submit((struct http_request){.search_until = in_ms(1000)});
    RUN_UNTIL(route->address != ROUTE_UNASKED);
    inside->connect_at = INSTANT_NEVER;
    RUN_UNTIL(route->address == ROUTE_EXPIRED);
    network.answer = OLD;
    RUN_UNTIL(route->address == ROUTE_CURRENT);
    inside->connect_at = clock_now();
    expect_good_reply();
}

BY_NAME(a_sent_heartbeat_gives_up_early_on_an_address_that_has_hung_before)
{
    learn(OLD);
    end_connections();
    send_unanswered((struct http_request){0});
    expect_failure(time_out(), HTTP_IN_DOUBT, "timeout");
    age_answer(EXPIRED_S, NAME_UNKNOWN);
    send_unanswered((struct http_request){.search_until = in_ms(1000)});
    network.answer = NEW;
    expect_failure(http_case_next_reply(&c), HTTP_IN_DOUBT, "timeout");
    assert_int_equal(http_server_requests(new_server), 0);
}

/* The retry's own socket and the first spare never get an answer. */
static void recover_by_spare(const char *addresses)
{
    learn(addresses);
    break_a_request();
    age_answer(0, addresses);
    network_lose_dials(2);
    (void)submit((struct http_request){0});
    expect_good_reply();
    assert_int_equal(network.dials, 4);
}

BY_NAME(the_spare_restarts_a_retry)
{
    recover_by_spare(OLD);
}

BY_NAME(the_spare_does_not_dial_a_family_without_a_route)
{
    recover_by_spare(OLD " ::1");
}

BY_NAME(a_spare_that_connects_wakes_the_client)
{
    struct instant limit = in_ms(PATIENCE_MS);
    struct addrinfo *server = list_addresses(OLD, AF_INET, http_server_port(c.server));

    redial_watch(&router->redial, server->ai_addr, server->ai_addrlen, limit);
    freeaddrinfo(server);
    redial_dial(&router->redial, limit);
    sleep_until(inside, limit);
    assert_true(instant_before(clock_now(), limit));
}

BY_NAME(connecting_gets_more_time_after_it_has_timed_out)
{
    learn(OLD);
    break_a_request();
    network_lose_dials(INT32_MAX);
    (void)submit((struct http_request){0});
    expect_failure(http_case_next_reply(&c), HTTP_NOT_SENT, "cannot reach");
    network_lose_dials(0);
    (void)submit(
        (struct http_request){.give_up_at = in_ms(0), .patient_until = in_ms(PATIENCE_MS)});
    expect_good_reply();
}

BY_NAME(a_request_that_ends_while_it_dials_counts_as_unconnected)
{
    learn(OLD);
    end_connections();
    network_lose_dials(1);
    (void)submit((struct http_request){0});
    RUN_UNTIL(network.dials == 1);
    expect_failure(time_out(), HTTP_NOT_SENT, "timed out while connecting");
    assert_true(router->failures.unconnected);
}

BY_NAME(a_good_probe_replaces_the_other_connections)
{
    make_probe_due();
    age_answer(1, NEW);
    for (int i = 0; i < 4; i++) {
        http_case_expect_200(&c);
    }
    assert_int_equal(http_server_requests(new_server), 4);
    assert_int_equal(http_server_open(new_server), network.dials);
}

BY_NAME(a_probe_that_is_refused_goes_back_to_the_open_connection)
{
    make_probe_due();
    age_answer(1, DEAD);
    http_case_expect_200(&c);
    assert_int_equal(network.dials, 1);
    assert_int_equal(http_server_connections(c.server), 1);
}

BY_NAME(a_heartbeat_stops_probing_in_time_to_go_back)
{
    make_probe_due();
    network_lose_dials(INT32_MAX);
    (void)submit((struct http_request){.search_until = in_ms(0), .give_up_at = in_ms(2000)});
    expect_good_reply();
}

BY_NAME(a_probe_without_a_way_back_keeps_its_time)
{
    const struct route *route;

    make_probe_due();
    end_connections();
    route = submit((struct http_request){.search_until = in_ms(0)});
    assert_int_equal(duration_to_ms(route->connect_time), 2000);
    expect_good_reply();
}

BY_NAME(a_different_answer_that_came_while_the_client_was_idle_allows_a_probe)
{
    make_probe_due();
    router->probes.paused_until = INSTANT_NEVER;
    network.answer = NEW;
    waker_clear(&inside->waker, true, false);
    address_book_ask(&router->book, clock_now(), clock_now());
    assert_int_equal(poll(&(struct pollfd){inside->waker.event_fd, POLLIN, 0}, 1, PATIENCE_MS), 1);
    http_case_expect_200(&c);
    assert_int_equal(http_server_requests(new_server), 1);
}

BY_NAME(a_timeout_replaces_the_connections_that_were_idle_meanwhile)
{
    make_probe_due();
    expect_status(STATUS(500));
    router->probes.paused_until = INSTANT_NEVER;
    send_unanswered((struct http_request){0});
    expect_failure(time_out(), HTTP_IN_DOUBT, "timeout");
    http_case_expect_200(&c);
    assert_int_equal(http_server_connections(c.server), 3);
}
