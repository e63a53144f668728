/* http_curl_health_test.c - how requests connect after failures. */
#include "support/testing.h"

#include "net/http_curl_health.h"

static struct instant at(int64_t ms)
{
    return instant_add((struct instant){0}, duration_from_ms(ms));
}

static struct http_plan begin(struct http_health *health, int64_t ms)
{
    struct http_request request = {.give_up_at = at(ms + 5000), .patient_until = at(ms + 6000)};

    return http_health_plan(health, &request, at(ms));
}

static void end_twice(struct http_health *health, enum http_ending ending)
{
    for (int i = 0; i < 2; i++) {
        struct http_plan plan = begin(health, 0);

        (void)http_health_record(health, &plan, ending, at(0));
    }
}

TEST(only_slow_connecting_lengthens_a_request_that_allows_it)
{
    struct http_health health = {0};
    struct http_request hurried = {.give_up_at = at(5000)};

    end_twice(&health, HTTP_ENDING_BROKEN);
    assert_int_equal(begin(&health, 0).give_up_at.ns, at(5000).ns);
    assert_int_equal(begin(&health, 0).address_age_s, 1);
    end_twice(&health, HTTP_ENDING_UNCONNECTED);
    assert_int_equal(begin(&health, 0).give_up_at.ns, at(6000).ns);
    assert_int_equal(begin(&health, 0).connect_timeout_ms, 5800);
    assert_int_equal(http_health_plan(&health, &hurried, at(0)).connect_timeout_ms, 2000);
    end_twice(&health, HTTP_ENDING_GOOD);
    assert_int_equal(begin(&health, 0).connect_timeout_ms, 2000);
    assert_int_equal(begin(&health, 0).address_age_s, 60);
}

TEST(connections_that_die_together_do_not_cost_the_address)
{
    struct http_health health = {0};
    struct http_plan first = begin(&health, 0);
    struct http_plan second = begin(&health, 0);

    (void)http_health_record(&health, &first, HTTP_ENDING_BROKEN, at(1000));
    (void)http_health_record(&health, &second, HTTP_ENDING_BROKEN, at(1000));
    assert_int_equal(begin(&health, 1000).address_age_s, 60);
}

TEST(a_failed_lookup_is_not_taken_from_the_cache)
{
    struct http_health health = {0};
    struct http_plan plan = begin(&health, 0);

    (void)http_health_record(&health, &plan, HTTP_ENDING_UNRESOLVED, at(0));
    assert_int_equal(begin(&health, 0).address_age_s, 0);
}

/* Counts the probes in a minute with a request each millisecond. */
static int probes_in_storm(int good_every)
{
    struct http_health health = {0};
    int probes = 0;

    for (int ms = 1; ms <= 60000; ms++) {
        struct http_plan plan = begin(&health, ms);

        probes += plan.probe;
        (void)http_health_record(&health, &plan,
                                 ms % good_every == 0 ? HTTP_ENDING_GOOD : HTTP_ENDING_SERVER_ERROR,
                                 at(ms));
    }
    return probes;
}

TEST(a_storm_of_server_errors_opens_few_connections)
{
    assert_int_equal(probes_in_storm(60000), 10);
    assert_in_range(probes_in_storm(5), 1, 60);
}

TEST(connections_are_replaced_only_if_nothing_but_the_probe_succeeds)
{
    for (int others_succeed = 0; others_succeed <= 1; others_succeed++) {
        struct http_health health = {0};
        struct http_plan probe;

        end_twice(&health, HTTP_ENDING_SERVER_ERROR);
        probe = begin(&health, 0);
        assert_false(begin(&health, 0).probe);
        end_twice(&health, others_succeed ? HTTP_ENDING_GOOD : HTTP_ENDING_SERVER_ERROR);
        assert_int_equal(http_health_record(&health, &probe, HTTP_ENDING_GOOD, at(0)),
                         !others_succeed);
    }
}

TEST(a_probe_that_cannot_connect_in_time_goes_back_to_the_open_connection)
{
    struct http_health health = {0};
    struct http_request request = {.give_up_at = at(1600), .search_until = at(150)};
    struct http_plan plan;

    end_twice(&health, HTTP_ENDING_SERVER_ERROR);
    plan = http_health_plan(&health, &request, at(0));
    assert_true(plan.probe);
    assert_int_equal(plan.connect_timeout_ms, 150);
    /* A request that is sent at the last moment would time out, and close that connection. */
    assert_false(http_health_replan(&health, &plan, HTTP_ENDING_UNCONNECTED, at(1500)));
    health.error_ms = 1000;
    assert_false(http_health_replan(&health, &plan, HTTP_ENDING_UNCONNECTED, at(500)));
    assert_true(http_health_replan(&health, &plan, HTTP_ENDING_UNCONNECTED, at(150)));
    assert_false(plan.probe);
    assert_false(http_health_replan(&health, &plan, HTTP_ENDING_BROKEN, at(160)));
    assert_false(begin(&health, 1149).probe);
    assert_true(begin(&health, 1150).probe);
}

TEST(a_lookup_that_fails_twice_gives_way_to_the_last_address_in_the_same_request)
{
    struct http_health health = {0};
    struct http_plan plan = begin(&health, 0);

    assert_false(http_health_replan(&health, &plan, HTTP_ENDING_UNRESOLVED, at(1)));
    health.knows_address = true;
    assert_true(http_health_replan(&health, &plan, HTTP_ENDING_UNRESOLVED, at(1)));
    assert_false(plan.falls_back);
    assert_true(http_health_replan(&health, &plan, HTTP_ENDING_UNRESOLVED, at(2)));
    assert_true(plan.falls_back);
    assert_false(http_health_replan(&health, &plan, HTTP_ENDING_UNRESOLVED, at(3)));
    (void)http_health_record(&health, &plan, HTTP_ENDING_BROKEN, at(3));
    plan = begin(&health, 4);
    assert_false(plan.falls_back);
    assert_int_equal(plan.address_age_s, 0);
}

TEST(lookups_pause_after_one_has_hung_unless_the_last_address_is_silent)
{
    struct http_health health = {.knows_address = true, .handshake_ms = 300};
    struct http_plan plan = begin(&health, 0);

    (void)http_health_record(&health, &plan, HTTP_ENDING_LOOKUP_HUNG, at(5000));
    plan = begin(&health, 9000);
    assert_true(plan.falls_back);
    assert_int_equal(plan.connect_timeout_ms, 1300);
    assert_true(begin(&health, 9999).falls_back);
    assert_false(begin(&health, 10000).falls_back);
    (void)http_health_record(&health, &plan, HTTP_ENDING_UNCONNECTED, at(9500));
    assert_false(begin(&health, 9500).falls_back);
}

TEST(a_last_address_that_has_hung_leaves_time_for_more_lookups)
{
    struct http_health health = {.knows_address = true};
    struct http_plan plan = {.falls_back = true};
    struct http_request request = {.give_up_at = at(2000), .search_until = at(600)};

    (void)http_health_record(&health, &plan, HTTP_ENDING_BROKEN, at(0));
    plan = http_health_plan(&health, &request, at(0));
    assert_true(http_health_replan(&health, &plan, HTTP_ENDING_UNRESOLVED, at(0)));
    assert_true(http_health_replan(&health, &plan, HTTP_ENDING_UNRESOLVED, at(0)));
    assert_int_equal(plan.give_up_at.ns, at(300).ns);
}

TEST(a_last_address_that_answers_with_errors_does_not_delay_a_patient_lookup)
{
    struct http_health health = {.knows_address = true};
    struct http_plan plan;

    end_twice(&health, HTTP_ENDING_SERVER_ERROR);
    plan = begin(&health, 0);
    assert_true(http_health_replan(&health, &plan, HTTP_ENDING_LOOKUP_HUNG, at(2000)));
    (void)http_health_record(&health, &plan, HTTP_ENDING_SERVER_ERROR, at(2000));
    assert_int_equal(begin(&health, 2000).connect_timeout_ms, 5800);
}

TEST(an_address_that_has_timed_out_waits_for_a_second_lookup_and_shortens_none)
{
    struct http_health health = {.knows_address = true};
    struct http_request request = {.give_up_at = at(5000), .search_until = at(900)};
    struct http_plan plan;

    end_twice(&health, HTTP_ENDING_UNCONNECTED);
    for (int lookups = 1; lookups <= 3; lookups++) {
        plan = http_health_plan(&health, &request, at(0));
        assert_int_equal(plan.connect_timeout_ms, 2000);
        assert_int_equal(http_health_replan(&health, &plan, HTTP_ENDING_LOOKUP_HUNG, at(2000)),
                         lookups > 1);
        (void)http_health_record(
            &health, &plan, plan.falls_back ? HTTP_ENDING_UNCONNECTED : HTTP_ENDING_LOOKUP_HUNG,
            at(3000));
    }
}

TEST(a_lookup_that_hangs_does_not_lead_to_an_address_that_is_down)
{
    struct http_health health = {.knows_address = true};
    struct http_plan plan = begin(&health, 0);

    http_health_note_ping(&health, false, at(1200));
    assert_false(http_health_replan(&health, &plan, HTTP_ENDING_LOOKUP_HUNG, at(2000)));
    (void)http_health_record(&health, &plan, HTTP_ENDING_LOOKUP_HUNG, at(2000));
    assert_false(begin(&health, 2000).falls_back);
}

TEST(the_end_of_an_outage_repeats_the_lookup_and_then_gives_the_last_address_one_full_try)
{
    struct http_health health = {.knows_address = true};
    struct http_plan plan = begin(&health, 0);

    plan.search_until = at(900);
    http_health_note_ping(&health, true, at(200));
    assert_false(http_health_interrupt(&health, &plan, at(0), at(1000)));
    http_health_note_ping(&health, false, at(1200));
    http_health_note_ping(&health, true, at(1500));
    assert_true(http_health_interrupt(&health, &plan, at(0), at(1500)));
    assert_false(plan.falls_back);
    assert_false(http_health_interrupt(&health, &plan, at(1500), at(1999)));
    assert_true(http_health_interrupt(&health, &plan, at(1500), at(2000)));
    assert_true(plan.falls_back);
    assert_int_equal(plan.connect_timeout_ms, 2000);
    (void)http_health_record(&health, &plan, HTTP_ENDING_UNCONNECTED, at(3700));
    plan = begin(&health, 3700);
    assert_true(http_health_replan(&health, &plan, HTTP_ENDING_LOOKUP_HUNG, at(5700)));
    assert_int_equal(plan.connect_timeout_ms, 1000);
}

TEST(without_an_open_connection_only_the_lookup_of_a_probe_is_cut_short)
{
    struct http_health health = {.knows_address = true, .all_closed = true, .handshake_ms = 400};
    struct http_request request = {.give_up_at = at(3000), .search_until = at(900)};
    struct http_plan plan;

    end_twice(&health, HTTP_ENDING_SERVER_ERROR);
    plan = http_health_plan(&health, &request, at(0));
    assert_int_equal(plan.connect_timeout_ms, 2000);
    assert_false(http_health_interrupt(&health, &plan, at(0), at(499)));
    assert_true(http_health_interrupt(&health, &plan, at(0), at(500)));
    assert_true(plan.falls_back);
}

TEST(after_an_outage_a_heartbeat_gives_its_lookup_the_time_that_it_can_spare)
{
    struct http_health health = {.knows_address = true, .address_down = true, .handshake_ms = 400};
    struct http_request request = {.give_up_at = at(5000), .search_until = at(1500)};
    struct http_plan plan = http_health_plan(&health, &request, at(0));

    http_health_note_ping(&health, true, at(100));
    assert_false(http_health_interrupt(&health, &plan, at(100), at(1099)));
    assert_false(http_health_interrupt(&health, &plan, at(601), at(1100)));
    assert_true(http_health_interrupt(&health, &plan, at(600), at(1100)));
}

TEST(a_slow_link_gives_a_lookup_at_least_a_round_trip)
{
    struct http_health health = {.handshake_ms = 1300};
    struct http_request request = {.give_up_at = at(2500), .search_until = at(1500)};

    assert_int_equal(http_health_plan(&health, &request, at(0)).lookup_ms, 650);
}

TEST(a_waiter_keeps_its_lookup_after_an_outage)
{
    struct http_health health = {.knows_address = true, .address_up_at = at(100)};
    struct http_plan plan = begin(&health, 100);

    assert_false(http_health_interrupt(&health, &plan, at(100), at(2000)));
}

/* The last stretch of its lease begins at 5 s. */
static struct http_plan begin_heartbeat(struct http_health *health, int64_t ms)
{
    struct http_request request = {
        .give_up_at = at(ms + 1000), .search_until = at(ms + 750), .last_stretch_at = at(5000)};

    return http_health_plan(health, &request, at(ms));
}

TEST(one_heartbeat_asks_briefly_if_the_last_address_fails_on_a_fast_link)
{
    struct http_health health = {.knows_address = true, .look_up_at = at(1000)};
    struct http_plan plan = begin_heartbeat(&health, 0);

    assert_true(plan.falls_back);
    (void)http_health_record(&health, &plan, HTTP_ENDING_SERVER_ERROR, at(10));
    assert_true(begin(&health, 100).falls_back);
    health.handshake_ms = 400;
    assert_true(begin_heartbeat(&health, 100).falls_back);

    health.handshake_ms = 10;
    plan = begin_heartbeat(&health, 100);
    assert_false(plan.falls_back);
    assert_false(http_health_interrupt(&health, &plan, at(100), at(139)));
    assert_true(http_health_interrupt(&health, &plan, at(100), at(140)));
    assert_true(plan.falls_back);
    assert_true(begin_heartbeat(&health, 200).falls_back);
}

TEST(in_the_last_stretch_the_end_of_an_outage_leaves_the_lookup_to_the_next_retry)
{
    struct http_health health = {.knows_address = true, .address_up_at = at(4900)};
    struct http_plan plan = begin_heartbeat(&health, 4500);

    assert_true(http_health_interrupt(&health, &plan, at(4500), at(4999)));
    assert_false(http_health_interrupt(&health, &plan, at(4500), at(5000)));
    (void)http_health_record(&health, &plan, HTTP_ENDING_LOOKUP_HUNG, at(5500));
    plan = begin_heartbeat(&health, 5500);
    assert_false(plan.falls_back);
    assert_true(http_health_interrupt(&health, &plan, at(5500), at(6250)));
    assert_true(plan.falls_back);
}

TEST(in_the_last_stretch_a_try_at_the_last_address_is_not_cut_short)
{
    struct http_health health = {.unconnected = true, .address_hung = true, .look_up_at = at(9000)};
    struct http_plan plan = begin_heartbeat(&health, 4000);

    assert_int_equal(plan.connect_timeout_ms, 200);
    assert_int_equal(plan.give_up_at.ns, at(4375).ns);
    plan = begin_heartbeat(&health, 5000);
    assert_int_equal(plan.connect_timeout_ms, 2000);
    assert_int_equal(plan.give_up_at.ns, at(6000).ns);
}
