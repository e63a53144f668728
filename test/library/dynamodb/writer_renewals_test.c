/* writer_renewals_test.c - which slots a writer renews while one of them is throttled. */
#include <unistd.h>

#include "base/clock.h"
#include "support/checked_call.h"

enum { SLOTS = 4, LEASE_MS = 20000, PERIOD_MS = 1000, TIMEOUT_MS = 60000 };

static struct table table;
static ddblock_client *client;
static ddblock_lock *writer;
static ddblock_error error;

static void throttle_last_slot(const ddblock_id *id)
{
    char name[DDBLOCK_SLOT_NAME_SIZE] = "";
    char command[sizeof(name) + 64];
    ddblock_id slot;

    assert_int_equal(ddblock_id_slot(id, SLOTS, name, &slot, NULL), DDBLOCK_OK);
    snprintf(command, sizeof(command), "on UpdateItem 1+ refuse 400 match %s", name);
    fault_proxy_tell(&table.proxy, command);
}

static void begin(const char *emulator)
{
    const ddblock_id id = ddblock_id_string("lock");
    ddblock_client_options options;
    ddblock_acquire_options terms;

    table_open(&table, emulator);
    ddblock_client_options_init(&options);
    options.lease_duration_ms = LEASE_MS;
    options.heartbeat_period_ms = PERIOD_MS;
    ddblock_acquire_options_init(&terms);
    terms.wait_ms = TIMEOUT_MS;
    terms.limit = SLOTS;
    terms.exclusive = 1;
    expect_status(ddblock_client_open(table.proxied, &options, &client, &error), DDBLOCK_OK,
                  &error);
    expect_status(ddblock_acquire(client, &id, &terms, &writer, &error), DDBLOCK_OK, &error);
    fault_proxy_tell(&table.proxy, "clear");
    throttle_last_slot(&id);
}

static void end(void)
{
    fault_proxy_tell(&table.proxy, "clear");
    expect_status(ddblock_release(writer, &error), DDBLOCK_OK, &error);
    ddblock_client_close(client);
    table_close(&table);
}

static void await_lease_below(int64_t ms)
{
    while (ddblock_lock_remaining_ms(writer) >= ms) {
        usleep(10000);
    }
}

/* Counts the heartbeats that were not throttled. */
static long healthy_heartbeats(void)
{
    long all = fault_proxy_ask(&table.proxy, "count UpdateItem");

    return all - fault_proxy_ask(&table.proxy, "faults");
}

TEST_ON_MAIN_EMULATOR(commits_do_not_renew_the_healthy_slots)
{
    enum { OVERDUE_MS = LEASE_MS - PERIOD_MS - LEASE_MS / 8, COMMITS = 40 };
    struct instant began = clock_now();
    char json[256];
    struct checked_call commit = {.json = json, .timeout_ms = 50};
    int64_t periods;

    begin(*state);
    commit.lock = writer;
    snprintf(
        json, sizeof(json),
        "{\"TransactItems\":[{\"Put\":{\"TableName\":\"%s\",\"Item\":{\"id\":{\"S\":\"a\"}}}}]}",
        table.name);
    await_lease_below(OVERDUE_MS);
    for (int i = 0; i < COMMITS; i++) {
        assert_int_not_equal(checked_call_make(&commit), DDBLOCK_INVALID);
    }
    periods = duration_to_ms(instant_until(began, clock_now())) / PERIOD_MS + 1;
    assert_in_range(healthy_heartbeats(), 1, 2 * periods * (SLOTS - 1));

    fault_proxy_tell(&table.proxy, "clear");
    commit.timeout_ms = TIMEOUT_MS;
    checked_call_expect(&commit, DDBLOCK_OK, "");
    checked_call_finish(&commit);
    end();
}
