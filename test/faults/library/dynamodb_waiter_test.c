/* dynamodb_waiter_test.c - calls that wait run the store's loop in their own thread: how the
 * program notices that, and which thread runs it when they do not. */
#include <pthread.h>
#include <signal.h>
#include <sys/time.h>

#include "base/clock.h"
#include "support/dynamodb.h"
#include "support/storm.h"

static volatile sig_atomic_t alarms;

static void count_alarm(int number)
{
    (void)number;
    alarms++;
}

static ddblock_client *open_client(ddblock_store *store, int64_t lease_ms)
{
    ddblock_client_options options;
    ddblock_client *client = NULL;
    ddblock_error error = {0};

    ddblock_client_options_init(&options);
    options.lease_duration_ms = lease_ms;
    expect_status(ddblock_client_open(store, &options, &client, &error), DDBLOCK_OK, &error);
    return client;
}

static ddblock_lock *acquire(ddblock_client *client, const char *name)
{
    ddblock_id id = ddblock_id_string(name);
    ddblock_lock *lock = NULL;
    ddblock_error error = {0};

    expect_status(ddblock_acquire(client, &id, NULL, &lock, &error), DDBLOCK_OK, &error);
    return lock;
}

/* Every system call of a call that waits may be interrupted, at any time. */
TEST_ON_BOTH_EMULATORS(signals_disturb_no_call)
{
    const struct itimerval often = {{0, 300}, {0, 300}};
    const struct itimerval never = {{0, 0}, {0, 0}};
    struct sigaction action = {.sa_handler = count_alarm};
    struct sigaction before;
    struct table table;
    ddblock_client *client;
    ddblock_error error = {0};

    table_open(&table, *state);
    client = open_client(table.direct, 60000);
    assert_int_equal(sigaction(SIGALRM, &action, &before), 0);
    assert_int_equal(setitimer(ITIMER_REAL, &often, NULL), 0);
    for (uint64_t round = 1; round <= 50; round++) {
        ddblock_lock *lock = acquire(client, "disturbed");

        assert_int_equal(ddblock_lock_fencing_token(lock), round);
        expect_status(ddblock_release(lock, &error), DDBLOCK_OK, &error);
    }
    assert_int_equal(setitimer(ITIMER_REAL, &never, NULL), 0);
    assert_int_equal(sigaction(SIGALRM, &before, NULL), 0);
    assert_true(alarms > 50);
    ddblock_client_close(client);
    table_close(&table);
}

/* While one call waits for a lock that another client has, and another call comes and goes, a lock
 * of the same store is held for longer than its lease. */
TEST_ON_MAIN_EMULATOR(heartbeats_go_on_whoever_runs_the_loop)
{
    ddblock_id id = ddblock_id_string("taken");
    struct table table;
    ddblock_client *client;
    ddblock_client *other;
    ddblock_lock *held;
    ddblock_lock *taken;
    ddblock_lock *waits = NULL;
    ddblock_acquire_options patient;
    ddblock_error error = {0};

    table_open(&table, *state);
    client = open_client(table.direct, 8000);
    other = open_client(table.proxied, 60000);
    taken = acquire(other, "taken");
    held = acquire(client, "held");
    ddblock_acquire_options_init(&patient);
    patient.wait_ms = 9000;
    expect_status(ddblock_acquire(client, &id, &patient, &waits, &error), DDBLOCK_NOT_ACQUIRED,
                  &error);
    expect_status(ddblock_release(acquire(client, "between"), &error), DDBLOCK_OK, &error);
    assert_true(ddblock_lock_remaining_ms(held) > 0);
    expect_status(ddblock_release(held, &error), DDBLOCK_OK, &error);
    expect_status(ddblock_release(taken, &error), DDBLOCK_OK, &error);
    ddblock_client_close(client);
    ddblock_client_close(other);
    table_close(&table);
}

/* The thread of the store waits for one reply when a call asks for another lock. */
TEST_ON_MAIN_EMULATOR(a_request_without_a_reply_holds_up_no_call)
{
    ddblock_id id = ddblock_id_string("stalled");
    struct table table;
    ddblock_client *client;
    ddblock_lock *stalled = NULL;
    struct instant end;
    ddblock_metrics metrics;
    ddblock_error error = {0};

    table_open(&table, *state);
    client = open_client(table.proxied, 60000);
    fault_proxy_tell(&table.proxy, "on UpdateItem 1 stall match stalled");
    expect_status(ddblock_acquire_start(client, &id, NULL, &stalled, &error), DDBLOCK_OK, &error);
    (void)fault_proxy_await(&table.proxy, "faults", 1);
    /* That request is given up after 5 s, so a distant Region has time for fewer rounds. */
    end = instant_add(clock_now(), duration_from_ms(2000));
    for (int i = 0; i < 10 && instant_before(clock_now(), end); i++) {
        expect_status(ddblock_release(acquire(client, "other"), &error), DDBLOCK_OK, &error);
    }
    assert_int_equal(ddblock_store_metrics(table.proxied, &metrics), DDBLOCK_OK);
    assert_int_equal(metrics.requests_in_doubt, 0); /* the first one has not been given up yet */
    expect_status(ddblock_release(stalled, &error), DDBLOCK_OK, &error);
    ddblock_client_close(client);
    table_close(&table);
}

TEST_ON_BOTH_EMULATORS(nothing_is_lost_in_a_storm)
{
    struct table table;

    table_open(&table, *state);
    storm(table.direct, 24, 30); /* more than BATCH_ABOVE of curl/client.c at a time */
    table_close(&table);
}
