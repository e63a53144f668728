/* address_book_test.c - shared lookups, with real threads, a fake resolver and simulated time. */
#include "support/testing.h"

#include "net/route/address_book.h"
#include "unit/net/fake_resolver.h"

static struct waker waker;
static struct address_book book;

static struct instant at(int64_t ms)
{
    return (struct instant){duration_from_ms(ms).ns};
}

static void select_host(const char *text)
{
    struct url url;

    assert_null(url_parse(bytes_from_string(text), &url));
    assert_true(address_book_select(&book, &url));
}

static int open_book(void **state)
{
    (void)state;
    assert_true(waker_open(&waker));
    address_book_init(&book, &waker);
    select_host("https://table.test");
    return 0;
}

static int close_book(void **state)
{
    (void)state;
    address_book_finish(&book);
    waker_close(&waker);
    return 0;
}

/* The answer is wanted for 400 ms. */
static enum address_news look_up(const char *answer)
{
    address_book_ask(&book, at(0), at(400));
    resolver_end_lookup(answer, &waker);
    return address_book_step(&book, at(0));
}

TEST_WITH(the_last_answer_outlasts_a_failed_lookup, open_book, close_book)
{
    assert_int_equal(look_up("192.0.2.1"), ADDRESS_CHANGED);
    assert_int_equal(address_book_step(&book, at(0)), ADDRESS_NO_NEWS);
    assert_int_equal(look_up("none"), ADDRESS_NOT_FOUND);
    assert_string_equal(book.answer.text, "table.test:443:192.0.2.1");
    assert_int_equal(look_up("192.0.2.1"), ADDRESS_SAME);
    assert_int_equal(look_up("fe80::1%1"), ADDRESS_CHANGED);
    assert_string_equal(book.answer.text, "table.test:443:[fe80::1]");
}

TEST_WITH(a_failed_lookup_is_repeated_only_while_the_answer_is_wanted, open_book, close_book)
{
    (void)look_up("none");
    assert_int_equal(address_book_due(&book).ns, at(250).ns);
    (void)address_book_step(&book, at(250));
    resolver_end_lookup("none", &waker);
    assert_int_equal(address_book_step(&book, at(250)), ADDRESS_NOT_FOUND);
    assert_true(instant_is_never(address_book_due(&book)));
}

TEST_WITH(lookups_slow_down_once_they_have_failed_for_ten_seconds, open_book, close_book)
{
    for (int start = 0; start <= 60000; start += 60000) { /* an answer restarts the count */
        address_book_ask(&book, at(start), INSTANT_NEVER);
        for (int ms = start; ms < start + 15000;) {
            resolver_end_lookup("none", &waker);
            assert_int_equal(address_book_step(&book, at(ms)), ADDRESS_NOT_FOUND);
            if (start == 0 && ms >= 10000) { /* further requests do not hurry an unknown name */
                address_book_ask(&book, at(ms + 1), INSTANT_NEVER);
            }
            ms += ms < start + 10000 ? 250 : 1000;
            assert_int_equal(address_book_due(&book).ns, at(ms).ns);
            (void)address_book_step(&book, at(ms));
        }
        resolver_end_lookup("192.0.2.1", &waker);
        (void)address_book_step(&book, at(start + 15000));
    }
}

TEST_WITH(lookups_that_hang_start_a_second_apart_and_five_at_most, open_book, close_book)
{
    for (int ms = 0; ms < 60000; ms++) {
        address_book_ask(&book, at(ms), at(ms + 5000));
        assert_int_equal(address_book_step(&book, at(ms)), ADDRESS_NO_NEWS);
        assert_int_equal(book.started_at.ns, at(ms < 4000 ? ms / 1000 * 1000 : 4000).ns);
    }
    assert_int_equal(book.asked_at.ns, 0);
    resolver_end_lookup("none", &waker); /* that is no news, and another takes its place */
    assert_int_equal(address_book_step(&book, at(60000)), ADDRESS_NO_NEWS);
    for (int i = 0; i < 5; i++) {
        resolver_end_lookup(i == 0 ? "192.0.2.1" : "none", &waker);
    }
    assert_int_equal(address_book_step(&book, at(60000)), ADDRESS_CHANGED);
    assert_true(instant_is_never(address_book_due(&book)));
}

TEST_WITH(another_host_gets_neither_the_answer_nor_a_running_lookup, open_book, close_book)
{
    (void)look_up("192.0.2.1");
    select_host("https://table.test");
    assert_true(address_book_has_answer(&book));
    address_book_ask(&book, at(0), at(400));
    select_host("https://other.test");
    resolver_end_lookup("192.0.2.2", NULL);
    assert_int_equal(look_up("none"), ADDRESS_NOT_FOUND);
    assert_false(address_book_has_answer(&book));
}

TEST_WITH(an_offered_address_only_fills_an_empty_book_of_its_host, open_book, close_book)
{
    struct url url;

    assert_null(url_parse(bytes_from_string("https://other.test"), &url));
    address_book_offer(&book, &url, "::1");
    assert_int_equal(address_book_step(&book, at(0)), ADDRESS_NO_NEWS);
    select_host(url.origin);
    address_book_offer(&book, &url, "::1");
    assert_int_equal(address_book_step(&book, at(0)), ADDRESS_CHANGED);
    address_book_offer(&book, &url, "192.0.2.1");
    assert_int_equal(address_book_step(&book, at(0)), ADDRESS_NO_NEWS);
    assert_string_equal(book.answer.text, "other.test:443:[::1]");
}

TEST(the_address_that_has_worked_moves_to_the_front)
{
    struct address_book full = {.answer.text = "t:443:192.0.2.1,192.0.2.20,192.0.2.2,[::1]"};

    address_book_prefer(&full, "192.0.2.2");
    assert_string_equal(full.answer.text, "t:443:192.0.2.2,192.0.2.1,192.0.2.20,[::1]");
    address_book_prefer(&full, "::1");
    address_book_prefer(&full, "::1");
    address_book_prefer(&full, "192.0.2.9");
    address_book_prefer(&full, "");
    assert_string_equal(full.answer.text, "t:443:[::1],192.0.2.2,192.0.2.1,192.0.2.20");
}
