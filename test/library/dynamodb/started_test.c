/* started_test.c - started commits and requests, on the emulator.
 *
 * They run the code of the blocking calls, so these tests cover only what a start adds: the order,
 * the waits, the end, and what the program may do meanwhile. */
#include <dirent.h>
#include <errno.h>
#include <unistd.h>

#include "base/thread.h"
#include "engine/lock/handle.h"
#include "support/checked_call.h"
#include "support/child.h"
#include "support/dynamodb.h"
#include "support/started.h"

/* No case waits for LONG_MS, so a call that ends with that timeout has not timed out. */
enum { LEASE_MS = 600000, LONG_MS = 300000, CALLS = 60 };

static struct table table;
static ddblock_store *store;
static ddblock_client *client;
static ddblock_lock *locks[2];
static struct started calls[CALLS];
static ddblock_error error;
static bool refuses_threads;
static pthread_mutex_t log_gate = PTHREAD_MUTEX_INITIALIZER;

int __real_thread_start(pthread_t *ret_thread, void *(*run)(void *), void *argument);
int __wrap_thread_start(pthread_t *ret_thread, void *(*run)(void *), void *argument);

int __wrap_thread_start(pthread_t *ret_thread, void *(*run)(void *), void *argument)
{
    return refuses_threads ? EAGAIN : __real_thread_start(ret_thread, run, argument);
}

static atomic_bool log_is_waiting;

/* Blocks for as long as the test holds log_gate. */
static void log_behind_gate(void *user, ddblock_log_level level, const char *message)
{
    (void)user;
    (void)message;
    if (level <= DDBLOCK_LOG_WARNING) {
        log_is_waiting = true;
        (void)pthread_mutex_lock(&log_gate);
        log_is_waiting = false;
        (void)pthread_mutex_unlock(&log_gate);
    }
}

static void begin(const char *emulator)
{
    ddblock_dynamodb_options logged;
    ddblock_client_options options;

    memset(calls, 0, sizeof(calls));
    table_open(&table, emulator);
    logged = emulator_options(table.name, table.proxy.endpoint);
    logged.log = log_behind_gate;
    expect_status(ddblock_store_open_dynamodb(&logged, &store, &error), DDBLOCK_OK, &error);
    ddblock_client_options_init(&options);
    options.lease_duration_ms = LEASE_MS;
    expect_status(ddblock_client_open(store, &options, &client, &error), DDBLOCK_OK, &error);
    for (size_t i = 0; i < ARRAY_SIZE(locks); i++) {
        expect_status(ddblock_acquire_named(client, i == 0 ? "a" : "b", LONG_MS, &locks[i], &error),
                      DDBLOCK_OK, &error);
    }
    fault_proxy_tell(&table.proxy, "clear");
}

static void close_handles(void)
{
    for (size_t i = 0; i < ARRAY_SIZE(locks); i++) {
        (void)ddblock_release(locks[i], NULL);
        locks[i] = NULL;
    }
    ddblock_client_close(client);
    ddblock_store_close(store);
    client = NULL;
    store = NULL;
}

static void end(void)
{
    close_handles();
    table_close(&table);
}

/* Starts a commit that raises a counter, but only if it has the value `from`. */
static ddblock_status try_commit(struct started *started, ddblock_lock *const *under, size_t count,
                                 int from, int64_t timeout_ms)
{
    char *json = NULL;
    ddblock_status status = ddblock_json_format(
        &json, &error,
        "{'TransactItems': [{'Update': {'TableName': '%s', 'Key': {'id': {'S': 'data'}},"
        "'UpdateExpression': 'ADD n :one',"
        "'ConditionExpression': 'attribute_not_exists(n) OR n = :from',"
        "'ExpressionAttributeValues': {':one': {'N': '1'}, ':from': {'N': '%d'}}}}]}",
        table.name, from);

    expect_status(status, DDBLOCK_OK, &error);
    status = ddblock_commit_start(under, count, json, timeout_ms, started, &started->call, &error);
    free(json); /* the call has its own copy */
    return status;
}

static void start_commit(struct started *started, int from, int64_t timeout_ms)
{
    expect_status(try_commit(started, locks, 1, from, timeout_ms), DDBLOCK_OK, &error);
}

static void start_read(struct started *started, int64_t timeout_ms)
{
    char json[192];

    snprintf(json, sizeof(json),
             "{\"TableName\":\"%s\",\"Key\":{\"id\":{\"S\":\"data\"}},\"ConsistentRead\":true}",
             table.name);
    expect_status(
        ddblock_request_start(client, "GetItem", json, timeout_ms, started, &started->call, &error),
        DDBLOCK_OK, &error);
}

static void expect_counter(int64_t expected)
{
    struct started read = {.wants_reply = true};
    int64_t counter = 0;

    start_read(&read, LONG_MS);
    expect_end(client, &read, DDBLOCK_OK, "");
    (void)ddblock_reply_integer(read.reply, "/Item/n/N", &counter, NULL);
    ddblock_reply_free(read.reply);
    assert_int_equal(counter, expected);
}

/* Starts calls[0], which gets no answer however often it is repeated. */
static void start_hanging_commit(void)
{
    fault_proxy_tell(&table.proxy, "on TransactWriteItems 1+ stall match \"a\"");
    start_commit(&calls[0], 0, LONG_MS);
    assert_int_equal(fault_proxy_await(&table.proxy, "faults", 1), 1);
}

static void occupy_all_senders(void)
{
    fault_proxy_tell(&table.proxy, "on GetItem 1+ stall match \"data\"");
    for (size_t i = 0; i < WORKER_THREADS_MAX; i++) {
        start_read(&calls[i], LONG_MS);
    }
}

static size_t count_threads(void)
{
    DIR *tasks = opendir("/proc/self/task");
    size_t count = 0;

    assert_non_null(tasks);
    while (readdir(tasks) != NULL) {
        count++;
    }
    closedir(tasks);
    return count;
}

/* ------------------------------------------------------------------ results and order */

TEST_ON_MAIN_EMULATOR(commits_that_share_a_lock_are_sent_in_the_order_of_their_starts)
{
    ddblock_lock *reversed[2];

    begin(*state);
    reversed[0] = locks[1];
    reversed[1] = locks[0];
    /* The commits are under a, both, b and both in turn, so each shares a lock with the last. */
    for (int i = 0; i < 16; i++) {
        expect_status(
            try_commit(&calls[i], i % 4 < 2 ? locks : reversed, 1 + (size_t)i % 2, i, LONG_MS),
            DDBLOCK_OK, &error);
    }
    for (int i = 0; i < 16; i++) {
        expect_end(client, &calls[i], DDBLOCK_OK, "");
        assert_int_equal(calls[i].place, calls[0].place + (unsigned)i);
    }
    expect_counter(16);
    end();
}

TEST_ON_MAIN_EMULATOR(a_failure_is_the_result_of_its_call_and_does_not_stop_the_next)
{
    begin(*state);
    start_commit(&calls[0], 0, LONG_MS);
    calls[1].wants_reply = true;
    start_commit(&calls[1], 7, LONG_MS);
    assert_int_equal(ddblock_commit_start(locks, 1, "{", LONG_MS, &calls[2], &calls[2].call, NULL),
                     DDBLOCK_OK);
    start_commit(&calls[3], 1, LONG_MS);
    expect_end(client, &calls[1], DDBLOCK_CONDITION_FAILED, "for the item at index 0");
    assert_string_equal(calls[1].reply->code, "TransactionCanceledException");
    ddblock_reply_free(calls[1].reply);
    expect_end(client, &calls[2], DDBLOCK_INVALID, "not valid JSON");
    expect_end(client, &calls[3], DDBLOCK_OK, "");
    expect_counter(2);
    end();
}

TEST_ON_MAIN_EMULATOR(a_rejected_fence_loses_the_lock_before_the_event_of_the_commit)
{
    const ddblock_id id = ddblock_id_string("a");
    ddblock_info info;

    begin(*state);
    info = table_show(&table, "a");
    expect_status(ddblock_break(table.direct, &id, &info, &error), DDBLOCK_OK, &error);
    start_commit(&calls[0], 0, LONG_MS);
    start_commit(&calls[1], 0, LONG_MS);
    assert_int_equal(next_event(client).kind, DDBLOCK_EVENT_LOST);
    expect_end(client, &calls[0], DDBLOCK_LOST, "released, broken or taken over");
    expect_end(client, &calls[1], DDBLOCK_LOST, "the lock is not held");
    assert_int_equal(fault_proxy_ask(&table.proxy, "count TransactWriteItems"), 1);
    expect_counter(0);
    end();
}

/* A sender that ran the loop itself would be the one to log the loss. */
TEST_ON_MAIN_EMULATOR(a_commit_ends_while_the_log_function_blocks_on_the_loss_of_its_lock)
{
    const ddblock_id id = ddblock_id_string("a");
    ddblock_info info;

    begin(*state);
    info = table_show(&table, "a");
    expect_status(ddblock_break(table.direct, &id, &info, &error), DDBLOCK_OK, &error);
    (void)pthread_mutex_lock(&log_gate);
    start_commit(&calls[0], 0, LONG_MS);
    expect_end(client, &calls[0], DDBLOCK_LOST, "released, broken or taken over");
    (void)pthread_mutex_unlock(&log_gate);
    end();
}

/* The loop logs the failure of the other lock's heartbeat, and so cannot report this loss. */
TEST_ON_MAIN_EMULATOR(a_refused_commit_ends_its_lease_and_returns_while_the_loop_is_held_up)
{
    const ddblock_id id = ddblock_id_string("a");
    ddblock_info info;

    begin(*state);
    info = table_show(&table, "a");
    expect_status(ddblock_break(table.direct, &id, &info, &error), DDBLOCK_OK, &error);
    fault_proxy_tell(&table.proxy, "on UpdateItem 1 refuse 400");
    (void)pthread_mutex_lock(&log_gate);
    engine_lock(locks[1]->engine);
    lock_post(locks[1], POST_RENEW);
    engine_wake(locks[1]->engine);
    engine_unlock(locks[1]->engine);
    while (!log_is_waiting) {
        usleep(1000);
    }
    do { /* A busy machine may need more time for the commit's reply. */
        start_commit(&calls[0], 0, 2000);
        finish_next_call(client);
    } while (calls[0].status != DDBLOCK_LOST && ddblock_lock_remaining_ms(locks[0]) > 0);
    assert_int_equal(ddblock_lock_remaining_ms(locks[0]), 0);
    assert_int_equal(ddblock_lock_state(locks[0], NULL), DDBLOCK_STATE_LOST);
    (void)pthread_mutex_unlock(&log_gate);
    assert_int_equal(ddblock_lock_ensure(locks[0], 1, NULL), DDBLOCK_LOST);
    end();
}

/* ------------------------------------------------------------------ waiting */

static void start_blocking_commit(struct checked_call *call, char json[256])
{
    snprintf(
        json, 256,
        "{\"TransactItems\":[{\"Put\":{\"TableName\":\"%s\",\"Item\":{\"id\":{\"S\":\"x\"}}}}]}",
        table.name);
    *call = (struct checked_call){.lock = locks[0], .json = json, .timeout_ms = LONG_MS};
    checked_call_start(call);
}

static void await_queued_commits(size_t expected)
{
    for (size_t count = SIZE_MAX; count != expected; usleep(1000)) {
        count = 0;
        engine_lock(locks[0]->engine);
        for (const struct list_link *at = locks[0]->commits.first; at != NULL; at = at->next) {
            count++;
        }
        engine_unlock(locks[0]->engine);
    }
}

/* The store has no sender yet when the started commit joins the queue. */
TEST_ON_MAIN_EMULATOR(a_release_ends_both_kinds_of_commits_behind_a_blocking_one)
{
    struct checked_call blocking[2];
    char json[2][256];

    begin(*state);
    fault_proxy_tell(&table.proxy, "on TransactWriteItems 1+ stall");
    start_blocking_commit(&blocking[0], json[0]);
    assert_int_equal(fault_proxy_await(&table.proxy, "faults", 1), 1);
    start_commit(&calls[0], 0, LONG_MS);
    start_blocking_commit(&blocking[1], json[1]);
    await_queued_commits(3);
    ddblock_release_start(locks[0]);
    expect_end(client, &calls[0], DDBLOCK_LOST, "the release has begun");
    assert_int_equal(checked_call_join(&blocking[1]), DDBLOCK_LOST);
    ddblock_client_stop_commits(client);
    assert_int_equal(checked_call_join(&blocking[0]), DDBLOCK_IN_DOUBT);
    checked_call_finish(&blocking[0]);
    checked_call_finish(&blocking[1]);
    end();
}

/* The program fetches no events until the end. */
TEST_ON_MAIN_EMULATOR(blocking_and_started_commits_pass_their_turns_on_to_each_other)
{
    struct checked_call blocking;
    char json[256];

    begin(*state);
    start_hanging_commit();
    start_blocking_commit(&blocking, json);
    await_queued_commits(2);
    start_commit(&calls[1], 0, LONG_MS);
    fault_proxy_tell(&table.proxy, "clear");
    expect_cancelled(&calls[0], DDBLOCK_IN_DOUBT, "may have been applied");
    assert_int_equal(checked_call_join(&blocking), DDBLOCK_OK);
    checked_call_finish(&blocking);
    await_queued_commits(0);
    expect_end(client, &calls[1], DDBLOCK_OK, "");
    end();
}

/* Otherwise it would hold up the blocking commits of its other lock, which is idle. */
TEST_ON_MAIN_EMULATOR(a_commit_that_cannot_wait_leaves_its_queues_before_its_event_is_fetched)
{
    begin(*state);
    fault_proxy_tell(&table.proxy, "on TransactWriteItems 1+ stall");
    expect_status(try_commit(&calls[0], &locks[1], 1, 0, LONG_MS), DDBLOCK_OK, &error);
    assert_int_equal(fault_proxy_await(&table.proxy, "faults", 1), 1);
    expect_status(try_commit(&calls[1], locks, 2, 0, 100), DDBLOCK_OK, &error);
    await_queued_commits(0);
    expect_status(try_commit(&calls[2], locks, 2, 0, LONG_MS), DDBLOCK_OK, &error);
    ddblock_release_start(locks[1]);
    await_queued_commits(0);
    expect_end(client, &calls[1], DDBLOCK_UNAVAILABLE, "a lock runs only one at once");
    expect_end(client, &calls[2], DDBLOCK_LOST, "");
    expect_cancelled(&calls[0], DDBLOCK_IN_DOUBT, "may have been applied");
    end();
}

TEST_ON_MAIN_EMULATOR(a_commit_behind_a_hanging_one_times_out_and_takes_no_sender)
{
    begin(*state);
    start_hanging_commit();
    for (size_t i = 1; i < CALLS; i++) {
        start_commit(&calls[i], 0, i == CALLS - 1 ? 100 : LONG_MS);
    }
    expect_end(client, &calls[CALLS - 1], DDBLOCK_UNAVAILABLE, "a lock runs only one at once");
    expect_status(try_commit(&calls[CALLS - 1], &locks[1], 1, 0, LONG_MS), DDBLOCK_OK, &error);
    expect_end(client, &calls[CALLS - 1], DDBLOCK_OK, "");

    for (size_t i = 1; i < CALLS - 1; i++) {
        expect_cancelled(&calls[i], DDBLOCK_ABORTED, "cancelled");
    }
    expect_cancelled(&calls[0], DDBLOCK_IN_DOUBT, "may have been applied");
    expect_counter(1);
    end();
}

TEST_ON_MAIN_EMULATOR(a_call_behind_busy_senders_times_out_or_is_stopped)
{
    struct started *late = &calls[WORKER_THREADS_MAX];

    begin(*state);
    occupy_all_senders();
    start_read(late, 100);
    expect_end(client, late, DDBLOCK_UNAVAILABLE, "the store runs only 32 at once");
    start_commit(late, 0, LONG_MS);
    ddblock_client_stop_commits(client);
    expect_end(client, late, DDBLOCK_UNAVAILABLE, "commits have been stopped");
    start_commit(late, 0, LONG_MS);
    expect_end(client, late, DDBLOCK_UNAVAILABLE, "commits have been stopped");
    for (size_t i = 0; i < WORKER_THREADS_MAX; i++) {
        expect_cancelled(&calls[i], DDBLOCK_ABORTED, "cancelled");
    }
    assert_int_equal(fault_proxy_ask(&table.proxy, "count TransactWriteItems"), 0);
    expect_no_end(client);
    end();
}

/* The commit is in doubt only if the stop meets it during an attempt. */
TEST_ON_MAIN_EMULATOR(a_stopped_commit_does_not_count_as_cancelled_if_it_is_finished_at_once)
{
    ddblock_status status;

    begin(*state);
    fault_proxy_tell(&table.proxy, "on TransactWriteItems 1+ refuse 400");
    start_commit(&calls[0], 0, LONG_MS);
    (void)fault_proxy_await(&table.proxy, "faults", 2);
    ddblock_client_stop_commits(client);
    status = ddblock_call_finish(calls[0].call, NULL, &error);
    if (status != DDBLOCK_IN_DOUBT) {
        expect_status(status, DDBLOCK_UNAVAILABLE, &error);
    }
    end();
}

TEST_ON_MAIN_EMULATOR(senders_end_when_they_are_idle_and_a_start_needs_one)
{
    size_t before;

    begin(*state);
    before = count_threads();
    for (size_t i = 0; i < 4; i++) {
        start_read(&calls[i], LONG_MS);
    }
    for (size_t i = 0; i < 4; i++) {
        expect_end(client, &calls[i], DDBLOCK_OK, "");
    }
    while (count_threads() > before) {
        usleep(50000);
    }
    refuses_threads = true;
    expect_status(try_commit(&calls[0], locks, 1, 0, LONG_MS), DDBLOCK_UNAVAILABLE, &error);
    assert_contains(error.message, "cannot start a thread");
    assert_null(calls[0].call);
    refuses_threads = false;
    start_commit(&calls[0], 0, LONG_MS);
    expect_end(client, &calls[0], DDBLOCK_OK, "");
    expect_counter(1);
    end();
}

/* The store has one connection for these reads, and the last would wait for longer than it may. */
TEST_ON_MAIN_EMULATOR(no_ensure_of_a_burst_succeeds_without_its_read)
{
    ddblock_lock *closed[6];
    ddblock_dynamodb_options where;
    ddblock_client_options options;

    table_open(&table, *state);
    where = emulator_options(table.name, table.proxy.endpoint);
    where.max_connections = 2;
    expect_status(ddblock_store_open_dynamodb(&where, &store, &error), DDBLOCK_OK, &error);
    ddblock_client_options_init(&options);
    options.kind = DDBLOCK_FAIL_CLOSED;
    options.heartbeat_period_ms = 0;
    expect_status(ddblock_client_open(store, &options, &client, &error), DDBLOCK_OK, &error);
    for (size_t i = 0; i < ARRAY_SIZE(closed); i++) {
        const char name[] = {(char)('a' + i), '\0'};

        expect_status(ddblock_acquire_named(client, name, LONG_MS, &closed[i], &error), DDBLOCK_OK,
                      &error);
    }
    fault_proxy_tell(&table.proxy, "clear");
    fault_proxy_tell(&table.proxy, "on GetItem 1+ delay 1000");
    for (size_t i = 0; i < ARRAY_SIZE(closed); i++) {
        assert_int_equal(ddblock_ensure_start(closed[i], 1, &calls[i], &calls[i].call, NULL),
                         DDBLOCK_OK);
    }
    expect_cancelled(&calls[1], DDBLOCK_ABORTED, "cancelled"); /* its read is still sent */
    for (size_t i = 0; i < ARRAY_SIZE(closed); i++) {
        expect_end(client, &calls[i], i == 1 ? DDBLOCK_ABORTED : DDBLOCK_OK, "");
    }
    assert_int_equal(fault_proxy_ask(&table.proxy, "count GetItem"), ARRAY_SIZE(closed));
    for (size_t i = 0; i < ARRAY_SIZE(closed); i++) {
        (void)ddblock_release(closed[i], NULL);
    }
    end();
}

TEST_ON_MAIN_EMULATOR(a_show_that_is_cancelled_in_the_queue_is_not_sent)
{
    const ddblock_id id = ddblock_id_string("a");
    ddblock_dynamodb_options where;
    ddblock_info info;

    table_open(&table, *state);
    where = emulator_options(table.name, table.proxy.endpoint);
    where.max_connections = 1;
    expect_status(ddblock_store_open_dynamodb(&where, &store, &error), DDBLOCK_OK, &error);
    expect_status(ddblock_client_open(store, NULL, &client, &error), DDBLOCK_OK, &error);
    fault_proxy_tell(&table.proxy, "on GetItem 1 delay 1000");
    for (size_t i = 0; i < CALLS; i++) {
        assert_int_equal(
            ddblock_show_start(client, &id, LONG_MS, &info, NULL, &calls[i], &calls[i].call, NULL),
            DDBLOCK_OK);
    }
    for (size_t i = CALLS - 2; i > 0; i--) {
        (void)ddblock_call_finish(calls[i].call, NULL, NULL);
    }
    expect_end(client, &calls[0], DDBLOCK_OK, "");
    expect_end(client, &calls[CALLS - 1], DDBLOCK_OK, "");
    assert_in_range(fault_proxy_ask(&table.proxy, "count GetItem"), 2, CALLS / 2);
    end();
}

/* ------------------------------------------------------------------ meanwhile */

TEST_ON_MAIN_EMULATOR(commits_get_their_true_results_after_the_handle_of_their_lock_is_freed)
{
    begin(*state);
    fault_proxy_tell(&table.proxy, "on TransactWriteItems 1 delay-reply 500");
    start_commit(&calls[0], 0, LONG_MS);
    start_commit(&calls[1], 1, LONG_MS);
    assert_int_equal(fault_proxy_await(&table.proxy, "faults", 1), 1);
    (void)ddblock_release_within(locks[0], 0, NULL);
    locks[0] = NULL;
    while (calls[0].call != NULL || calls[1].call != NULL) {
        finish_next_call(client);
    }
    assert_true(calls[0].status == DDBLOCK_OK || calls[0].status == DDBLOCK_LOST);
    expect_counter((calls[0].status == DDBLOCK_OK) + (calls[1].status == DDBLOCK_OK));
    end();
}

TEST_ON_MAIN_EMULATOR(a_release_does_not_leave_a_commit_waiting_behind_a_hanging_one)
{
    begin(*state);
    start_hanging_commit();
    start_commit(&calls[1], 1, LONG_MS);
    ddblock_release_start(locks[0]);
    expect_end(client, &calls[1], DDBLOCK_LOST, "the release has begun");
    start_commit(&calls[1], 1, LONG_MS);
    expect_end(client, &calls[1], DDBLOCK_LOST, "the release has begun");

    close_handles(); /* the call is now all that keeps the store open */
    expect_cancelled(&calls[0], DDBLOCK_IN_DOUBT, "may have been applied");
    end();
}

/* Each commit writes an item of its own, and is cancelled a little later than the one before. */
TEST_ON_MAIN_EMULATOR(a_commit_that_is_cancelled_at_any_moment_reports_the_truth)
{
    begin(*state);
    for (size_t i = 0; i < CALLS; i++) {
        char json[256];

        snprintf(json, sizeof(json),
                 "{\"TransactItems\":[{\"Put\":{\"TableName\":\"%s\","
                 "\"Item\":{\"id\":{\"S\":\"%zu\"}}}}]}",
                 table.name, i);
        assert_int_equal(
            ddblock_commit_start(&locks[i % 2], 1, json, LONG_MS, NULL, &calls[i].call, NULL),
            DDBLOCK_OK);
        usleep((useconds_t)(i * i * 10));
        calls[i].status = ddblock_call_finish(calls[i].call, NULL, NULL);
    }
    expect_no_end(client);
    for (size_t i = 0; i < CALLS; i++) {
        char name[24];
        bool is_written;

        snprintf(name, sizeof(name), "%zu", i);
        is_written = table_show(&table, name).kind != DDBLOCK_ITEM_ABSENT;
        assert_promise(calls[i].status == DDBLOCK_IN_DOUBT ||
                       calls[i].status == (is_written ? DDBLOCK_OK : DDBLOCK_ABORTED));
    }
    end();
}

/* The child inherits a mutex that is locked, as it might by chance. */
TEST_ON_MAIN_EMULATOR(a_forked_child_frees_the_calls_and_leaves_them_to_its_parent)
{
    ddblock_call *call = NULL;
    pid_t child;

    begin(*state);
    start_hanging_commit();
    start_commit(&calls[1], 0, LONG_MS);
    engine_lock(locks[0]->engine);
    child = fork();
    if (child == 0) {
        bool refused =
            ddblock_commit_start(locks, 1, "{}", 1000, NULL, &call, NULL) == DDBLOCK_FORKED &&
            ddblock_call_finish(calls[1].call, NULL, NULL) == DDBLOCK_FORKED;

        close_handles();
        child_exit(!refused || ddblock_call_finish(calls[0].call, NULL, NULL) != DDBLOCK_FORKED);
    }
    engine_unlock(locks[0]->engine);
    assert_int_equal(child_status(child), 0);
    expect_no_end(client);
    fault_proxy_tell(&table.proxy, "clear");
    expect_cancelled(&calls[0], DDBLOCK_IN_DOUBT, "may have been applied");
    expect_end(client, &calls[1], DDBLOCK_OK, "");
    end();
}
