/* simulated_capacity_test.c - holds and waits on a simulated clock, and compares the capacity units
 * with the tables of docs/operations/costs.md and ddblock-capacity(7).
 *
 * The programs call the public functions. A store in memory stands in for the table, and the units
 * come from the library's own count of its requests. test/release/docs/capacity_test.js has the row
 * for Node.js without the addon. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "engine/loop/engine.h"
#include "lock/pausing.h"
#include "sim/programs/threads.h"
#include "store/open.h"
#include "store/reply_queue.h"
#include "support/testing.h"

enum { HOUR_MS = 3600 * 1000, ROUND_TRIP_MS = 5, TOLERANCE_PERCENT = 5 };

/* The page has the cost of a long wait, so the count leaves out its start. */
enum { SKIPPED_LEASES = 3, COUNTED_LEASES = 36, DEFAULT_LEASE_MS = 10000 };

/* ------------------------------------------------------------------ the table */

static int64_t world_ns;
static struct agenda agenda;
static struct thread_home home = {.agenda = &agenda, .clock.world_ns = &world_ns};
static struct backend *table;

/* Gives one process its own store on the shared table. */
struct connection {
    struct backend backend; /* first */
    struct reply_queue replies;
    struct duration round_trip;
    struct instant replies_at;
    bool woken;
};

static void submit(struct backend *backend, const struct submission *submission)
{
    struct connection *connection = (struct connection *)backend;

    if (connection->replies.count == 0) {
        connection->replies_at = instant_add(clock_now(), connection->round_trip);
    }
    table->operations->submit(table, submission);
    *reply_queue_add(&connection->replies, submission->tag) = *table->operations->take_reply(table);
}

static void wait_for_reply(struct backend *backend, struct instant until)
{
    struct connection *connection = (struct connection *)backend;

    if (connection->replies.count > 0) {
        until = instant_min(until, connection->replies_at);
    }
    if (!connection->woken) {
        threads_wait(backend, clock_world_ns(&home.clock, until));
    }
    connection->woken = false;
}

static const struct store_reply *take_reply(struct backend *backend)
{
    struct connection *connection = (struct connection *)backend;

    if (instant_before(clock_now(), connection->replies_at)) {
        return NULL;
    }
    return reply_queue_take(&connection->replies);
}

static void wake(struct backend *backend)
{
    ((struct connection *)backend)->woken = true;
    threads_notify(backend);
}

static void destroy(struct backend *backend, bool forked)
{
    (void)forked;
    free(backend);
}

/* cmocka cannot jump out of a simulated thread, so a failure there ends the program. */
static void expect(ddblock_status expected, ddblock_status status)
{
    if (status != expected) {
        print_error("unexpected status: %s\n", ddblock_status_text(status));
        abort();
    }
}

static ddblock_store *open_store(int64_t round_trip_ms)
{
    static const struct backend_operations operations = {.submit = submit,
                                                         .wait = wait_for_reply,
                                                         .take_reply = take_reply,
                                                         .wake = wake,
                                                         .destroy = destroy};
    struct connection *connection = calloc(1, sizeof(*connection));
    struct engine *engine = NULL;

    if (connection == NULL) {
        abort();
    }
    connection->backend.operations = &operations;
    connection->backend.capacity = REPLY_QUEUE_CAPACITY;
    connection->round_trip = duration_from_ms(round_trip_ms);
    expect(DDBLOCK_OK,
           engine_open(&connection->backend, (struct log_target){NULL, NULL, NULL}, &engine, NULL));
    return (ddblock_store *)engine;
}

/* ------------------------------------------------------------------ the programs */

struct units {
    uint64_t reads;
    uint64_t writes;
};

/* A holder and a waiter. Settings that are 0 keep their defaults. */
struct scene {
    const char *row;  /* how the row's first cell begins */
    const char *slot; /* the only slot that the holder has; NULL: the whole lock */
    int64_t lease_ms;
    int64_t poll_ms;
    uint32_t limit;
    bool fail_closed;
    bool fair;
    bool exclusive; /* the waiter is a writer */
    bool also;      /* the waiter first takes another lock */
    bool retries;
    bool pauses;        /* the waiter has the client of `ddblock pause` */
    bool tries_once;    /* the waiter starts a new call every second */
    bool changes_hands; /* the lock gets a new token every second */

    struct units holder; /* the results, for an hour */
    struct units waiter;
};

static ddblock_client *open_client(const struct scene *scene, ddblock_store *store, bool pauses)
{
    struct pausing pausing = {.for_ms = HOUR_MS};
    ddblock_client_options options;
    ddblock_client *client = NULL;

    ddblock_client_options_init(&options);
    options.kind = scene->fail_closed ? DDBLOCK_FAIL_CLOSED : DDBLOCK_FAIL_OPEN;
    options.retry_count = 1000;
    if (scene->lease_ms > 0) {
        options.lease_duration_ms = scene->lease_ms;
    }
    if (scene->poll_ms > 0) {
        options.poll_period_ms = scene->poll_ms;
    }
    if (pauses) {
        expect(DDBLOCK_OK, pausing_open_client(&pausing, store, &options, "ann", NULL));
        return pausing.client;
    }
    expect(DDBLOCK_OK, ddblock_client_open(store, &options, &client, NULL));
    return client;
}

static ddblock_lock *hold(const struct scene *scene, ddblock_client *client)
{
    ddblock_id id = ddblock_id_string(scene->slot != NULL ? scene->slot : "busy");
    ddblock_acquire_options options;
    ddblock_lock *lock = NULL;

    ddblock_acquire_options_init(&options);
    options.wait_ms = 0;
    if (scene->limit > 0 && scene->slot == NULL) {
        options.limit = scene->limit;
        options.exclusive = 1;
    }
    expect(DDBLOCK_OK, ddblock_acquire(client, &id, &options, &lock, NULL));
    return lock;
}

static ddblock_group *start_waiting(const struct scene *scene, ddblock_client *client)
{
    ddblock_id ids[] = {ddblock_id_string("busy"), ddblock_id_string("another")};
    ddblock_acquire_options options;
    ddblock_group *group = NULL;

    ddblock_acquire_options_init(&options);
    options.fair = scene->fair;
    options.exclusive = scene->exclusive;
    if (scene->limit > 0) {
        options.limit = scene->limit;
    }
    if (!scene->retries) {
        options.wait_ms = scene->tries_once ? 0 : DDBLOCK_FOREVER;
    }
    expect(DDBLOCK_OK,
           ddblock_group_start(client, ids, scene->also ? 2 : 1, &options, &group, NULL));
    return group;
}

static ddblock_metrics metrics_of(ddblock_store *store)
{
    ddblock_metrics metrics = {0};

    expect(DDBLOCK_OK, ddblock_store_metrics(store, &metrics));
    return metrics;
}

static struct units units_an_hour(ddblock_store *store, const ddblock_metrics *before, int64_t ms)
{
    ddblock_metrics now = metrics_of(store);

    return (struct units){
        .reads = (now.read_half_units - before->read_half_units) * HOUR_MS / 2 / (uint64_t)ms,
        .writes = (now.write_units - before->write_units) * HOUR_MS / (uint64_t)ms};
}

static void count_units(struct scene *scene, ddblock_store *holders, ddblock_store *waiters)
{
    ddblock_client *holder = open_client(scene, holders, false);
    ddblock_client *waiter = open_client(scene, waiters, scene->pauses);
    ddblock_lock *lock = hold(scene, holder);
    ddblock_group *waiting = start_waiting(scene, waiter);
    int64_t lease_ms = scene->lease_ms > 0 ? scene->lease_ms : DEFAULT_LEASE_MS;
    int64_t counted_ms = COUNTED_LEASES * lease_ms;

    threads_wait(scene, world_ns + duration_from_ms(SKIPPED_LEASES * lease_ms).ns);

    ddblock_metrics holder_before = metrics_of(holders);
    ddblock_metrics waiter_before = metrics_of(waiters);

    for (int64_t ms = 0; ms < counted_ms; ms += 1000) {
        threads_wait(scene, world_ns + duration_from_ms(1000).ns);
        if (scene->changes_hands) {
            expect(DDBLOCK_OK, ddblock_release(lock, NULL));
            lock = hold(scene, holder);
        }
        if (scene->tries_once) {
            ddblock_group_close(waiting, NULL);
            waiting = start_waiting(scene, waiter);
        }
    }
    scene->holder = units_an_hour(holders, &holder_before, counted_ms);
    scene->waiter = units_an_hour(waiters, &waiter_before, counted_ms);
    ddblock_group_close(waiting, NULL);
    expect(DDBLOCK_OK, ddblock_release(lock, NULL));
    ddblock_client_close(waiter);
    ddblock_client_close(holder);
}

static void *play(void *scene)
{
    ddblock_store *holders = open_store(0);
    ddblock_store *waiters = open_store(ROUND_TRIP_MS);

    count_units(scene, holders, waiters);
    ddblock_store_close(waiters);
    ddblock_store_close(holders);
    return NULL;
}

static void simulate(struct scene *scene)
{
    struct agenda_entry entry;

    assert_int_equal(backend_memory_open(&table, NULL), DDBLOCK_OK);
    threads_start(&home, play, scene);
    while (agenda_take(&agenda, &entry)) {
        world_ns = entry.at_ns;
        threads_resume(entry.item);
    }
    agenda_finish(&agenda);
    table->operations->destroy(table, false);
}

/* ------------------------------------------------------------------ the page */

#define LEASES_PAGE  DDBLOCK_SOURCE_DIR "/docs/operations/costs.md"
#define WAITERS_PAGE DDBLOCK_SOURCE_DIR "/docs/reference/ddblock-capacity.7.md"

/* Returns the number in a cell without its punctuation, so a price is in cents. The row's first
 * cell is column 0. */
static uint64_t stated(const char *path, const char *row, int column)
{
    FILE *page = fopen(path, "re");
    char line[512] = "";
    bool found = false;
    uint64_t number = 0;

    assert_non_null(page);
    while (!found && fgets(line, sizeof(line), page) != NULL) {
        found = line[0] == '|' && strncmp(line + 2, row, strlen(row)) == 0;
    }
    (void)fclose(page);
    assert_true(found);
    for (const char *next = line + 1; *next != '\0'; next++) {
        if (*next == '|') {
            column--;
        } else if (column == 0 && *next >= '0' && *next <= '9') {
            number = 10 * number + (uint64_t)(*next - '0');
        }
    }
    return number;
}

/* The page rounds its figures. Its 0 allows for a waiter that loses a few races for the lock. */
static void assert_stated(const char *path, const struct scene *scene, int column, uint64_t counted)
{
    print_message("%s, column %d: counted %llu\n", scene->row, column, (unsigned long long)counted);

    uint64_t figure = stated(path, scene->row, column);
    uint64_t slack = figure > 0 ? figure * TOLERANCE_PERCENT / 100 : 30;

    assert_true(counted <= figure + slack && figure <= counted + slack);
}

/* At the page's prices, for 730 hours, rounded. */
static uint64_t cents_a_month(uint64_t reads, uint64_t writes)
{
    return ((reads * 125 + writes * 625) * 730 + 5000000) / 10000000;
}

TEST(each_lease_costs_what_the_page_says)
{
    static const struct scene scenes[] = {
        {"3 s", .lease_ms = 3000},     {.row = "10 s"},
        {"30 s", .lease_ms = 30000},   {"60 s", .lease_ms = 60000},
        {"5 min", .lease_ms = 300000},
    };

    for (size_t i = 0; i < sizeof(scenes) / sizeof(scenes[0]); i++) {
        struct scene scene = scenes[i];

        simulate(&scene);
        assert_stated(LEASES_PAGE, &scene, 1, scene.holder.writes);
        assert_stated(LEASES_PAGE, &scene, 2, scene.waiter.reads);
    }
}

TEST(each_kind_of_waiter_costs_what_the_page_says)
{
    static const struct scene scenes[] = {
        {.row = "a plain waiter"},
        {"the same, if the holder changes", .changes_hands = true},
        {"`--fair`", .fair = true},
        {"`--fair`", .fair = true, .lease_ms = 60000},
        {"`--retries`", .retries = true},
        {"`--limit 2`", .limit = 2},
        {"`--limit 8`", .limit = 8},
        {"`--limit 50`", .limit = 50},
        {"`--limit 8 --poll 2s`", .limit = 8, .poll_ms = 2000},
        {"`--limit 8 --exclusive`, holding no", .limit = 8, .exclusive = true},
        {"`--limit 8 --exclusive`, already", .slot = "busy/2", .limit = 8, .exclusive = true},
        {"`--also`", .also = true},
        {"`--fail-closed`", .fail_closed = true},
        {"a loop that tries", .tries_once = true},
        {"that loop with `--limit 8`", .tries_once = true, .limit = 8},
        {"`ddblock pause`", .pauses = true},
    };

    for (size_t i = 0; i < sizeof(scenes) / sizeof(scenes[0]); i++) {
        struct scene scene = scenes[i];

        simulate(&scene);
        assert_stated(WAITERS_PAGE, &scene, 1, scene.waiter.reads);
        assert_stated(WAITERS_PAGE, &scene, 2, scene.waiter.writes);
        assert_stated(
            WAITERS_PAGE, &scene, 3,
            cents_a_month(stated(WAITERS_PAGE, scene.row, 1), stated(WAITERS_PAGE, scene.row, 2)));
    }
}
