/* commit_races_test.c - what other threads may do during commits, with real threads and libcurl.
 *
 * The emulators have no TLS, so a scripted server stands in for DynamoDB in the cases with HTTPS.
 */
#include <jansson.h>
#include <stdatomic.h>
#include <unistd.h>

#include "base/clock.h"
#include "ddblock_private.h"
#include "engine/lock/handle.h"
#include "support/certificate.h"
#include "support/checked_call.h"
#include "support/child.h"
#include "support/http_server.h"
#include "support/temp_dir.h"

enum { LEASE_MS = 600000, TIMEOUT_MS = 300000, CALLS = 12 };

static ddblock_store *store;
static ddblock_client *clients[2];
/* A lock of each client, and the first again, so that both orders are parts of the array. */
static ddblock_lock *locks[3];
static struct checked_call calls[CALLS];
static ddblock_error error;

static void acquire_both(int64_t heartbeat_ms)
{
    ddblock_client_options options;

    ddblock_client_options_init(&options);
    options.lease_duration_ms = LEASE_MS;
    options.heartbeat_period_ms = heartbeat_ms;
    for (size_t i = 0; i < 2; i++) {
        expect_status(ddblock_client_open(store, &options, &clients[i], &error), DDBLOCK_OK,
                      &error);
        expect_status(
            ddblock_acquire_named(clients[i], i == 0 ? "a" : "b", TIMEOUT_MS, &locks[i], &error),
            DDBLOCK_OK, &error);
    }
    locks[2] = locks[0];
}

static void start_commits(const char *json)
{
    for (size_t i = 0; i < CALLS; i++) {
        calls[i] = (struct checked_call){
            .locks = &locks[i % 2], .lock_count = 2, .json = json, .timeout_ms = TIMEOUT_MS};
        checked_call_start(&calls[i]);
    }
}

static void join_commits(void)
{
    for (size_t i = 0; i < CALLS; i++) {
        (void)checked_call_join(&calls[i]);
        checked_call_finish(&calls[i]);
    }
}

static long count_results(ddblock_status status)
{
    long count = 0;

    for (size_t i = 0; i < CALLS; i++) {
        count += calls[i].status == status;
    }
    return count;
}

static void close_handles(void)
{
    ddblock_client_close(clients[0]);
    ddblock_client_close(clients[1]);
    ddblock_store_close(store);
    clients[0] = clients[1] = NULL;
    store = NULL;
}

static void release_both(void)
{
    expect_status(ddblock_release(locks[0], &error), DDBLOCK_OK, &error);
    expect_status(ddblock_release(locks[1], &error), DDBLOCK_OK, &error);
    close_handles();
}

/* ------------------------------------------------------------------ on the emulator */

static void start_release(void)
{
    ddblock_release_start(locks[1]);
}

static void release_and_keep(void)
{
    (void)lock_release_and_keep(locks[0], NULL);
}

static void release_all(void)
{
    expect_status(ddblock_client_release_all(clients[1], TIMEOUT_MS, &error), DDBLOCK_OK, &error);
}

static void stop_commits(void)
{
    ddblock_client_stop_commits(clients[1]);
}

/* The child inherits a mutex that is locked, as it might by chance. */
static void use_all_in_a_child(void)
{
    pthread_mutex_t *mutex = &locks[0]->engine->mutex;
    pid_t child;

    (void)pthread_mutex_lock(mutex);
    child = fork();
    if (child == 0) {
        stop_commits();
        child_exit(ddblock_commit_all(locks, 2, "{}", 1000, NULL, NULL) != DDBLOCK_FORKED ||
                   lock_release_and_keep(locks[0], NULL) != DDBLOCK_FORKED);
    }
    (void)pthread_mutex_unlock(mutex);
    assert_int_equal(child_status(child), 0);
}

static const struct race {
    void (*event)(void);
    ddblock_status refusal; /* of the commits that come too late; DDBLOCK_OK: none do */
} RACES[] = {
    {close_handles, DDBLOCK_OK},   {use_all_in_a_child, DDBLOCK_OK},
    {start_release, DDBLOCK_LOST}, {release_and_keep, DDBLOCK_LOST},
    {release_all, DDBLOCK_LOST},   {stop_commits, DDBLOCK_UNAVAILABLE},
};

static long read_counter(struct table *table, const char *item)
{
    char json[256];
    struct checked_call call = {.operation = "GetItem", .json = json, .timeout_ms = TIMEOUT_MS};
    ddblock_client_options options;
    const char *text = "0";
    json_t *answer;
    long counter;

    ddblock_client_options_init(&options);
    options.lease_duration_ms = LEASE_MS;
    assert_int_equal(ddblock_client_open(table->direct, &options, &call.client, NULL), DDBLOCK_OK);
    snprintf(json, sizeof(json), "{%s,\"ConsistentRead\":true}", item);
    checked_call_expect(&call, DDBLOCK_OK, "");
    answer = json_loads(call.reply->json, 0, NULL);
    (void)json_unpack(answer, "{s:{s:{s:s}}}", "Item", "n", "N", &text);
    counter = strtol(text, NULL, 10);
    json_decref(answer);
    checked_call_finish(&call);
    ddblock_client_close(call.client);
    return counter;
}

static void run_race(struct table *table, const struct race *race)
{
    char item[160];
    char json[384];
    long applied;
    long doubts;
    long counter;

    snprintf(item, sizeof(item), "\"TableName\":\"%s\",\"Key\":{\"id\":{\"S\":\"%td\"}}",
             table->name, race - RACES);
    snprintf(json, sizeof(json),
             "{\"TransactItems\":[{\"Update\":{%s,\"UpdateExpression\":\"ADD n :one\","
             "\"ExpressionAttributeValues\":{\":one\":{\"N\":\"1\"}}}}]}",
             item);
    store = table_connect(table);
    acquire_both(100);
    fault_proxy_tell(&table->proxy, "clear");
    fault_proxy_tell(&table->proxy, "on TransactWriteItems 3 delay-reply 200");
    start_commits(json);
    assert_true(fault_proxy_await(&table->proxy, "count TransactWriteItems", 3) >= 3);
    race->event();
    join_commits();
    release_both();

    applied = count_results(DDBLOCK_OK);
    doubts = count_results(DDBLOCK_IN_DOUBT);
    counter = read_counter(table, item);
    assert_promise(applied <= counter && counter <= applied + doubts);
    assert_in_range(doubts, 0, race->event == stop_commits);
    assert_int_equal(count_results(race->refusal),
                     race->refusal == DDBLOCK_OK ? CALLS : CALLS - applied - doubts);
}

TEST_ON_MAIN_EMULATOR(commits_in_opposite_orders_report_the_truth_whatever_happens_meanwhile)
{
    struct table table;

    table_open(&table, *state);
    for (size_t i = 0; i < ARRAY_SIZE(RACES); i++) {
        run_race(&table, &RACES[i]);
    }
    table_close(&table);
}

/* ------------------------------------------------------------------ over HTTPS */

#define ACQUIRED                                                                                   \
    "HTTP/1.1 200 OK\r\nContent-Length: "                                                          \
    "41\r\n\r\n{\"Attributes\":{\"fencingToken\":{\"N\":\"1\"}}}"
#define EXPIRED                                                                                    \
    "HTTP/1.1 400 Bad\r\nContent-Length: 34\r\n\r\n{\"__type\":\"ExpiredTokenException\"}"

static atomic_bool source_hangs;
static atomic_bool source_is_awaited;

static ddblock_status fetch(void *user, ddblock_credentials *ret_credentials, ddblock_error *unused)
{
    (void)user;
    (void)unused;
    while (source_hangs) {
        source_is_awaited = true;
        usleep(1000);
    }
    ret_credentials->access_key_id = source_is_awaited ? "SECOND" : "FIRST";
    ret_credentials->secret_access_key = "made-up";
    return DDBLOCK_OK;
}

/* The first commit meets this step, and all others wait for their turn. */
static void stop_over_https(struct step step, long doubts)
{
    const struct step steps[] = {{STEP_REPLY, ACQUIRED}, {STEP_REPLY, ACQUIRED}, step};
    struct http_server *server;
    ddblock_dynamodb_options options;
    struct temp_dir dir;
    struct instant stopped;
    char url[64];

    temp_dir_make(&dir);
    assert_int_equal(chdir(dir.path), 0);
    certificate_make("IP:127.0.0.1", "ca", "server.pem");
    server =
        http_server_start(&(struct http_server_options){steps, ARRAY_SIZE(steps), "server.pem"});
    snprintf(url, sizeof(url), "https://127.0.0.1:%u", http_server_port(server));
    options = emulator_options("locks", url);
    options.ca_file = "ca";
    options.access_key_id = options.secret_access_key = NULL;
    options.credentials = fetch;
    source_is_awaited = false;
    expect_status(ddblock_store_open_dynamodb(&options, &store, &error), DDBLOCK_OK, &error);
    acquire_both(0);

    source_hangs = true;
    start_commits("{\"TransactItems\":[{}]}");
    while (step.kind == STEP_HOLD ? http_server_requests(server) < ARRAY_SIZE(steps)
                                  : !source_is_awaited) {
        usleep(1000);
    }
    usleep(50000); /* the stop should find it asleep */
    stopped = clock_now();
    stop_commits();
    join_commits();
    /* An attempt would time out after five seconds. */
    assert_in_range(duration_to_ms(instant_until(stopped, clock_now())), 0, 3000);
    source_hangs = false;
    assert_int_equal(count_results(DDBLOCK_IN_DOUBT), doubts);
    assert_int_equal(count_results(DDBLOCK_UNAVAILABLE), CALLS - doubts);
    assert_int_equal(http_server_requests(server), ARRAY_SIZE(steps));
    while (http_server_open(server) > 1) { /* only the store's own connection stays */
        usleep(1000);
    }
    release_both();
    http_server_stop(server);
    assert_int_equal(chdir("/"), 0);
    temp_dir_remove(&dir);
}

TEST(a_stop_ends_the_wait_for_a_silent_server)
{
    stop_over_https((struct step){STEP_HOLD, NULL}, 1);
}

TEST(a_stop_ends_the_wait_for_new_credentials)
{
    stop_over_https((struct step){STEP_REPLY, EXPIRED}, 0);
}
