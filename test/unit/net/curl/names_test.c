/* names_test.c - where libcurl gets its addresses: rules 1 to 3 of route.h. */
#include "unit/net/by_name.h"

static bool is_out_of_threads;

int __real_thread_start(pthread_t *ret_thread, void *(*run)(void *), void *argument);
int __wrap_thread_start(pthread_t *ret_thread, void *(*run)(void *), void *argument);

int __wrap_thread_start(pthread_t *ret_thread, void *(*run)(void *), void *argument)
{
    return is_out_of_threads ? EAGAIN : __real_thread_start(ret_thread, run, argument);
}

BY_NAME(one_lookup_serves_all_connections_of_a_minute)
{
    learn(OLD);
    assert_int_equal(network.curl_lookups, 0);
    reconnect_after(EXPIRED_S / 2, NEW);
    http_case_expect_200(&c);
    assert_int_equal(http_server_connections(c.server), 2);
    assert_int_equal(network.book_lookups, 0);
    reconnect_after(EXPIRED_S, NEW);
    http_case_expect_200(&c);
    assert_int_equal(http_server_requests(new_server), 1);
}

BY_NAME(an_open_connection_needs_no_lookup)
{
    learn(OLD);
    age_answer(EXPIRED_S, NAME_HANGS);
    http_case_expect_200(&c);
    assert_int_equal(network.book_lookups + network.dials, 0);
}

BY_NAME(requests_wait_for_a_lookup_together)
{
    learn(OLD);
    reconnect_after(EXPIRED_S, NAME_HANGS);
    for (int i = 0; i < 8; i++) {
        const struct route *route = submit((struct http_request){0});

        RUN_UNTIL(route->address == ROUTE_AWAITED);
        assert_false(instant_before(clock_now(), inside->connect_at)); /* the next may connect */
    }
    assert_int_equal(network.dials, 0);
    network.answer = NEW;
    for (int i = 0; i < 8; i++) {
        expect_good_reply();
    }
    assert_int_equal(http_server_requests(new_server), 8);
    assert_in_range(network.book_lookups, 1, 2);
}

static void use_plain_http(void)
{
    http_server_stop(new_server);
    http_server_stop(c.server);
    start_servers(NULL);
    open_client("http");
}

/* From 8.16 on, libcurl would remember the failure. */
BY_NAME(an_unknown_name_is_looked_up_again_for_the_next_request)
{
    need_getaddrinfo();
    for (int round = 0; round < 2; round++) {
        expect_failure(http_case_ask(&c), HTTP_NOT_SENT, "Could not resolve");
        assert_true(router->failures.unresolved);
        network.answer = OLD;
        http_case_expect_200(&c);
        use_plain_http();
    }
}

BY_NAME(so_is_the_unknown_name_of_a_proxy)
{
    need_getaddrinfo();
    setenv("https_proxy", "http://proxy.test", 1);
    open_client("https");
    expect_failure(http_case_ask(&c), HTTP_NOT_SENT, "Could not resolve");
    assert_true(router->failures.unresolved);
    assert_int_equal(router->source, ROUTER_NO_BOOK); /* a book would keep a plugin loaded */
}

BY_NAME(a_part_of_a_password_that_libcurl_takes_for_the_proxy_is_not_quoted)
{
    static const char *const proxies[] = {"http://ann:p@ssword.test#1@127.0.0.1",
                                          "socks5://ann:p@ssword.test#1@127.0.0.1"};

    need_getaddrinfo();
    for (size_t i = 0; i < ARRAY_SIZE(proxies); i++) {
        const struct http_reply *reply;

        setenv("https_proxy", proxies[i], 1);
        open_client("https");
        reply = http_case_ask(&c);
        expect_failure(reply, HTTP_NOT_SENT, "Could not resolve");
        assert_lacks(reply->message, "ssword");
    }
}

BY_NAME(a_lookup_without_a_thread_is_not_blamed_on_the_name)
{
    const struct http_reply *reply;

    need_book();
    is_out_of_threads = true;
    reply = http_case_ask(&c);
    is_out_of_threads = false;
    expect_failure(reply, HTTP_NOT_SENT, "cannot start a thread");
    expect_failure(http_case_ask(&c), HTTP_NOT_SENT, "Could not resolve");
}

BY_NAME(a_first_lookup_that_hangs_is_a_timeout)
{
    need_book();
    network.answer = NAME_HANGS;
    (void)submit((struct http_request){0});
    expect_failure(http_case_next_reply(&c), HTTP_NOT_SENT, "Resolving timed out");
    assert_true(router->failures.unconnected);
}

BY_NAME(a_request_that_ends_during_libcurls_own_lookup_says_so)
{
    need_getaddrinfo();
    use_plain_http();
    network.answer = NAME_HANGS;
    (void)submit((struct http_request){0});
    RUN_UNTIL(network.curl_lookups > 0);
    heap_set(&inside->deadlines, heap_first(&inside->deadlines), clock_now());
    expect_failure(http_case_next_reply(&c), HTTP_NOT_SENT, "timed out while looking up the name");
}

BY_NAME(the_first_request_finds_the_address_for_all_if_the_book_cannot)
{
    need_book();
    network.answer = OLD;
    if (http_curl_is_since(8, 20)) {
        network.ignores_ipv6 = true;
    } else {
        router->source = ROUTER_BOOK_FIRST;
        network.ignores_book = true;
    }
    for (int i = 0; i < 4; i++) {
        (void)submit((struct http_request){0});
    }
    for (int i = 0; i < 4; i++) {
        expect_good_reply();
    }
    end_connections();
    http_case_expect_200(&c);
    assert_in_range(network.curl_lookups, 1, 2); /* one for each family */
}

BY_NAME(the_last_address_is_used_if_lookups_fail_or_hang)
{
    learn(OLD);
    reconnect_after(EXPIRED_S, NAME_UNKNOWN);
    http_case_expect_200(&c);
    assert_true(network.book_lookups >= 2);
    reconnect_after(EXPIRED_S, NAME_HANGS);
    (void)submit((struct http_request){.search_until = in_ms(100)});
    expect_good_reply();
    assert_int_equal(http_server_connections(c.server), 3);
}

BY_NAME(a_failure_says_whether_it_was_at_the_last_address)
{
    learn(OLD);
    reconnect_after(EXPIRED_S, DEAD);
    assert_lacks(http_case_ask(&c)->message, "last address");
    age_answer(EXPIRED_S, NAME_UNKNOWN);
    expect_failure(http_case_ask(&c), HTTP_NOT_SENT, "(at its last address");
}

BY_NAME(lookups_are_repeated_without_a_request_until_one_answers)
{
    struct instant limit = in_ms(PATIENCE_MS);

    learn(OLD);
    assert_false(client_has_work(c.client));
    reconnect_after(EXPIRED_S, NAME_UNKNOWN);
    http_case_expect_200(&c);
    assert_true(client_has_work(c.client));
    for (int wanted = network.book_lookups + 2; network.book_lookups < wanted;) {
        client_wait(c.client, limit);
        assert_true(duration_to_ms(instant_until(clock_now(), limit)) > PATIENCE_MS / 2);
    }
    network.answer = NEW;
    RUN_UNTIL(!client_has_work(c.client));
    assert_contains(router->book.answer.text, NEW);
}

BY_NAME(an_idle_store_lets_them_go_on)
{
    ddblock_id id = ddblock_id_string("lock");
    ddblock_dynamodb_options options;
    ddblock_store *store = NULL;
    ddblock_client *client = NULL;
    ddblock_lock *lock = NULL;
    int wanted;

    need_book();
    ddblock_dynamodb_options_init(&options);
    options.lock_table = "locks";
    options.endpoint = url_of("https", "table.example.test");
    options.access_key_id = options.secret_access_key = "test";
    assert_int_equal(ddblock_store_open_dynamodb(&options, &store, NULL), DDBLOCK_OK);
    assert_int_equal(ddblock_client_open(store, NULL, &client, NULL), DDBLOCK_OK);
    assert_int_equal(ddblock_acquire(client, &id, NULL, &lock, NULL), DDBLOCK_UNAVAILABLE);
    wanted = network.book_lookups + 3;
    RUN_UNTIL(network.book_lookups >= wanted);
    ddblock_client_close(client);
    ddblock_store_close(store);
}

BY_NAME(an_answer_that_comes_after_a_request_has_failed_serves_the_next)
{
    need_book();
    expect_failure(http_case_ask(&c), HTTP_NOT_SENT, "Could not resolve");
    network.answer = OLD;
    RUN_UNTIL(address_book_has_answer(&router->book));
    network.answer = NAME_UNKNOWN;
    http_case_expect_200(&c);
}

BY_NAME(only_a_good_reply_moves_its_address_to_the_front)
{
    learn(OLD);
    reconnect_after(EXPIRED_S, DEAD " " OLD);
    expect_status(STATUS(500));
    assert_contains(router->book.answer.text, DEAD "," OLD);
    http_case_expect_200(&c); /* an old connection says nothing about new ones */
    assert_contains(router->book.answer.text, DEAD "," OLD);
    end_connections();
    expect_status(STATUS(400));
    end_connections();
    network.dials = 0;
    http_case_expect_200(&c);
    assert_int_equal(network.dials, 1);
}

BY_NAME(an_expired_address_that_works_moves_to_the_front_too)
{
    learn(OLD);
    reconnect_after(EXPIRED_S, DEAD " " OLD);
    expect_status(STATUS(500));
    reconnect_after(EXPIRED_S, NAME_UNKNOWN);
    http_case_expect_200(&c);
    assert_contains(router->book.answer.text, OLD "," DEAD);
}

BY_NAME(an_expired_address_is_left_if_it_does_not_answer_as_dynamodb_does)
{
    static const struct {
        int64_t age_s;
        const char *reply;
        unsigned failures;
        int dials;
    } cases[] = {
        {0, STATUS(404), 0, 0},         {EXPIRED_S, STATUS(200), 0, 0},
        {EXPIRED_S, STATUS(400), 0, 0}, {EXPIRED_S, STATUS(500), 1, 0},
        {EXPIRED_S, STATUS(300), 1, 1}, {EXPIRED_S, STATUS(403), 1, 1},
        {EXPIRED_S, STATUS(404), 1, 1}, {EXPIRED_S, STATUS(499), 1, 1},
    };

    learn(OLD);
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        reconnect_after(cases[i].age_s, NAME_UNKNOWN);
        expect_status(cases[i].reply);
        assert_int_equal(router->failures.count, cases[i].failures);
        network.dials = 0;
        http_case_expect_200(&c);
        assert_int_equal(network.dials, cases[i].dials);
    }
}

BY_NAME(another_host_gets_its_own_addresses_and_needs_its_own_certificate)
{
    learn(OLD);
    c.url = url_of("https", "account.example.test");
    learn(NEW);
    reconnect_after(EXPIRED_S, NAME_UNKNOWN);
    http_case_expect_200(&c);
    assert_int_equal(http_server_requests(new_server), 2);
    network.answer = OLD;
    c.url = url_of("https", "table.stranger.test");
    expect_failure(http_case_ask(&c), HTTP_NOT_SENT, "certificate problem");
}

BY_NAME(without_tls_libcurl_keeps_the_address_until_two_requests_fail)
{
    need_book();
    use_plain_http();
    network.answer = DEAD;
    for (int i = 0; i < 2; i++) {
        expect_failure(http_case_ask(&c), HTTP_NOT_SENT, "Connection refused");
        network.answer = OLD;
    }
    (void)poll(NULL, 0, 1100); /* libcurl has its own clock */
    http_case_expect_200(&c);
    assert_int_equal(network.book_lookups, 0);
}

BY_NAME(variables_that_give_this_host_no_proxy_leave_it_the_book)
{
    static const char *const cases[][3] = {
        {"https_proxy", "", ""},
        {"http_proxy", "http://proxy.test", ""},
        {"https_proxy", "http://proxy.test", "*"},
        {"ALL_PROXY", "http://proxy.test", "localhost, .Example.test"},
    };

    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        setenv(cases[i][0], cases[i][1], 1);
        setenv("NO_PROXY", cases[i][2], 1);
        open_client("https");
        learn(OLD);
        reconnect_after(EXPIRED_S, DEAD);
        assert_lacks(http_case_ask(&c)->message, "proxy");
        unsetenv(cases[i][0]);
    }
}

BY_NAME(libcurl_looks_up_a_proxy_and_keeps_its_address)
{
    need_book();
    setenv("https_proxy", "http://proxy.test", 1);
    setenv("no_proxy", "example.test", 1);
    open_client("https");
    learn(OLD);
    setenv("https_proxy", url_of("http", "proxy.test"), 1);
    c.url = "https://account.other.test";
    network.answer = DEAD;
    for (int i = 0; i < 2; i++) {
        expect_failure(http_case_ask(&c), HTTP_NOT_SENT, "environment right?): Connection refused");
        network.answer = NAME_UNKNOWN;
    }
    assert_true(address_book_has_answer(&router->book));
}
