/* view_test.c - the picture of "watch", and the looks that it shows. */
#include "support/testing.h"

#include <poll.h>
#include <stdlib.h>

#include "inspect/reader.h"
#include "screen/view.h"

/* The picture is drawn 1000 s after the boot. */
static struct instant ago(int64_t ms)
{
    return (struct instant){duration_from_ms(1000000 - ms).ns};
}

static void add(struct listing *listing, const char *name, ddblock_item_kind kind, int64_t age_ms)
{
    ddblock_id id = ddblock_id_string(name);
    ddblock_info info = {.kind = kind, .lease_duration_ms = 10000, .owner = "al\033"};

    info.fencing_token = kind == DDBLOCK_ITEM_FAIL_CLOSED ? 0 : 7;
    assert_int_equal(listing_add(listing, &id, &info, NULL), DDBLOCK_OK);
    listing->locks[listing->count - 1].seen = ago(age_ms);
}

/* Draws, and removes terminal controls except colours. */
static char *draw(const struct view *view, size_t rows, size_t columns)
{
    size_t size = 0;
    size_t used = 0;
    char *text = view_draw(view, (struct screen_size){rows, columns}, ago(0), 0, &size);

    assert_non_null(text);
    for (size_t i = 0; i < size; i++) {
        if (text[i] == '\r' || strncmp(text + i, "\033[K", 3) == 0 ||
            strncmp(text + i, "\033[H", 3) == 0) {
            i += text[i] == '\r' ? 0 : 2;
            continue;
        }
        text[used++] = text[i];
    }
    text[used] = '\0';
    return text;
}

TEST(the_picture_at_80_columns)
{
    struct listing locks = {0};
    struct view view = {.where = "table", .was_read = true, .answered = ago(0), .locks = &locks};
    char *text;

    add(&locks, "closed", DDBLOCK_ITEM_FAIL_CLOSED, 0);
    add(&locks, "free", DDBLOCK_ITEM_RELEASED, 0);
    add(&locks, "half", DDBLOCK_ITEM_FAIL_OPEN, 5000);
    add(&locks, "over", DDBLOCK_ITEM_FAIL_OPEN, 70000);
    locks.locks[3].stale = true;
    view_add_change(&view, 1000, "one");
    view_add_change(&view, 2000, "two");
    text = draw(&view, 14, 80);
    assert_string_equal(
        text, "00:00:00  2 held, 1 stale, 1 free  table                                        \n"
              "LOCK    STATE        TOKEN     HELD  HEARTBEAT    HOLDER\n"
              "closed  fail-closed                  sends none   al\\x1B\n"
              "half    held             7           ##..    5 s  al\\x1B\n"
              "over    stale            7           ####  1 min  al\\x1B\n"
              "free    free             7\n"
              "\n"
              "\n"
              "\n"
              "LAST CHANGES                                                                    \n"
              "00:00:02  two                                                                   \n"
              "00:00:01  one                                                                   \n"
              "\n"
              "q quits                                                                         ");
    free(text);
    listing_finish(&locks);
}

TEST(long_tokens_take_no_more_than_the_row)
{
    struct listing locks = {0};
    struct view view = {.where = "table", .was_read = true, .answered = ago(0), .locks = &locks};
    char *text;
    char *row;

    add(&locks, "long", DDBLOCK_ITEM_FAIL_OPEN, 0);
    locks.locks[0].info.fencing_token = 1700000000;
    text = draw(&view, 24, 80);
    row = strstr(text, "long ");
    assert_non_null(row);
    assert_true(strcspn(row, "\n") <= 80);
    free(text);
    listing_finish(&locks);
}

TEST(a_hold_is_timed_from_when_its_holder_was_first_seen)
{
    struct listing first = {0};
    struct listing next = {0};
    struct listing none = {0};
    struct view view = {.where = "table", .answered = ago(0), .locks = &none};
    char *text;

    add(&first, "changed", DDBLOCK_ITEM_FAIL_OPEN, 180000);
    add(&first, "same", DDBLOCK_ITEM_FAIL_OPEN, 180000);
    add(&next, "changed", DDBLOCK_ITEM_FAIL_OPEN, 2000);
    add(&next, "same", DDBLOCK_ITEM_FAIL_OPEN, 2000);
    add(&first, "twin", DDBLOCK_ITEM_FAIL_CLOSED, 180000);
    add(&next, "twin", DDBLOCK_ITEM_FAIL_CLOSED, 2000);
    next.locks[0].info.fencing_token = 8;
    next.locks[2].info.version[0] = 1;
    view_follow_holders(&view, &first);
    view.locks = &first;
    view_follow_holders(&view, &next);
    view.locks = &next;
    text = draw(&view, 24, 80);
    assert_contains(text, "8      2 s  ");
    assert_contains(text, "7   3 min+  ");
    assert_int_equal(view.holds[2].since.ns, ago(2000).ns);
    free(text);
    free(view.holds);
    listing_finish(&first);
    listing_finish(&next);
}

TEST(what_is_old_is_not_shown_as_current)
{
    struct listing locks = {0};
    struct view view = {.where = "table",
                        .was_read = true,
                        .answered = ago(12000),
                        .current_for_ms = 4000,
                        .locks = &locks};
    char *text;

    add(&locks, "held", DDBLOCK_ITEM_FAIL_OPEN, 12000);
    text = draw(&view, 24, 80);
    assert_contains(text, "00:00:00  12 s AGO: 1 held");
    assert_contains(text, "held       7           unknown  ");
    assert_contains(text, "no answer: this may be out of date");
    free(text);
    listing_finish(&locks);
}

/* The lease is 10 s, and the period a minute. */
TEST(the_bar_shows_only_what_reads_have_seen)
{
    static const struct {
        int64_t seen_ms_ago;
        int64_t read_ms_ago;
        int64_t lease_ms;
        bool stale;
        const char *cell;
    } rows[] = {
        {9000, 9000, 10000, false, "\033[32m....  < 1 s"},
        {15000, 9000, 10000, false, "\033[33m##..    6 s"},
        {11000, 11000, 10000, false, "  unknown"},
        {1100, 1100, 1000, false, "\033[32m....  < 1 s"},
        {110000, 50000, 10000, true, "\033[1;31m####  1 min"},
    };

    for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
        struct listing locks = {0};
        struct view view = {.where = "table",
                            .colour = true,
                            .was_read = true,
                            .answered = ago(rows[i].read_ms_ago),
                            .current_for_ms = 63000,
                            .locks = &locks};
        char *text;

        add(&locks, "held", DDBLOCK_ITEM_FAIL_OPEN, rows[i].seen_ms_ago);
        locks.locks[0].info.lease_duration_ms = rows[i].lease_ms;
        locks.locks[0].stale = rows[i].stale;
        text = draw(&view, 24, 80);
        assert_contains(text, rows[i].cell);
        free(text);
        listing_finish(&locks);
    }
}

TEST(colour_is_left_out_where_it_is_not_wanted)
{
    struct listing locks = {0};
    struct view view = {.where = "table", .was_read = true, .answered = ago(0), .locks = &locks};
    char *text;

    add(&locks, "held", DDBLOCK_ITEM_FAIL_OPEN, 0);
    text = draw(&view, 24, 80);
    assert_null(strchr(text, '\033'));
    free(text);
    view.colour = true;
    text = draw(&view, 24, 80);
    assert_contains(text, "\033[32mheld");
    free(text);
    listing_finish(&locks);
}

TEST(every_size_has_its_rows)
{
    struct listing locks = {0};
    struct view view = {.where = "table", .was_read = true, .answered = ago(0), .locks = &locks};

    for (int i = 0; i < 40; i++) {
        char name[24];

        (void)snprintf(name, sizeof(name), "lock-%02d", i);
        add(&locks, name, DDBLOCK_ITEM_FAIL_OPEN, i * 1000);
    }
    for (size_t rows = 1; rows < 60; rows++) {
        for (size_t columns = 1; columns < 130; columns += 13) {
            char *text = draw(&view, rows, columns);
            size_t newlines = 0;

            for (const char *c = text; *c != '\0'; c++) {
                newlines += *c == '\n' ? 1 : 0;
            }
            assert_true(newlines < rows || newlines == 1);
            free(text);
        }
    }
    listing_finish(&locks);
}

TEST(keys_move_within_what_there_is)
{
    struct listing locks = {0};
    struct view view = {.where = "table", .was_read = true, .answered = ago(0), .locks = &locks};
    struct screen_size size = {12, 80}; /* four locks, and a row that says which */
    static const struct {
        int key;
        size_t top;
    } steps[] = {{SCREEN_UP, 0},        {SCREEN_DOWN, 1},  {'j', 2},           {'k', 1},
                 {SCREEN_PAGE_DOWN, 5}, {' ', 6},          {'j', 6},           {SCREEN_PAGE_UP, 2},
                 {SCREEN_END, 6},       {'x', 6},          {'g', 0},           {'G', 6},
                 {SCREEN_HOME, 0},      {SCREEN_OTHER, 0}, {SCREEN_PAGE_UP, 0}};

    view_scroll(&view, size, SCREEN_DOWN); /* of nothing */
    assert_int_equal(view.top, 0);
    for (int i = 0; i < 10; i++) {
        char name[24];

        (void)snprintf(name, sizeof(name), "lock-%d", i);
        add(&locks, name, DDBLOCK_ITEM_RELEASED, 0);
    }
    for (size_t i = 0; i < ARRAY_SIZE(steps); i++) {
        view_scroll(&view, size, steps[i].key);
        assert_int_equal(view.top, steps[i].top);
    }
    view_scroll(&view, size, 'G');
    listing_cut(&locks, 2); /* they are gone: the rest is shown */
    {
        char *text = draw(&view, size.rows, size.columns);

        assert_contains(text, "lock-0 ");
        free(text);
    }
    listing_finish(&locks);
}

TEST(a_reader_polls_the_locks)
{
    struct reader reader;
    struct listing wanted = {0};
    struct snapshot snapshot = {0};
    ddblock_store *store = NULL;
    ddblock_info unknown = {0};
    ddblock_id id = ddblock_id_string("build");

    assert_int_equal(ddblock_store_open_memory(&store, NULL), DDBLOCK_OK);
    assert_int_equal(listing_add(&wanted, &id, &unknown, NULL), DDBLOCK_OK);
    assert_int_equal(reader_start(&reader, store, &wanted, NULL, 1, NULL), DDBLOCK_OK);
    for (int i = 0; i < 3; i++) {
        struct pollfd fd = {.fd = reader.fd, .events = POLLIN};

        assert_int_equal(poll(&fd, 1, 20000), 1);
        assert_true(reader_take(&reader, &snapshot));
        assert_int_equal(snapshot.error.status, DDBLOCK_OK);
        assert_int_equal(snapshot.locks.count, 1);
        assert_int_equal(snapshot.locks.locks[0].info.kind, DDBLOCK_ITEM_ABSENT);
        listing_finish(&snapshot.locks);
    }
    assert_true(reader_stop(&reader));
    listing_finish(&wanted);
    ddblock_store_close(store);
}
