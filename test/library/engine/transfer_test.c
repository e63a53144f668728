/* transfer_test.c - handing a lock over at moments that a program seldom meets: at risk, just
 * lost, after a reboot, and if the system does not identify its boots. */
#include "core/state.h"
#include "library/engine/still.h"
#include "engine/export/export_text.h"

/* The system's boot id; 0: none. */
static uint8_t current_boot;

static bool boot_id_read_faked(struct boot_id *ret_id)
{
    if (current_boot > 0) {
        memset(ret_id->bytes, current_boot, BOOT_ID_SIZE);
    }
    return current_boot > 0;
}

/* The clock of leases for a call; it stands still like that of the loop. */
static struct instant current_time;

static struct instant clock_now_faked(void)
{
    return current_time;
}

/* The file itself, with another boot and time. */
#define boot_id_read boot_id_read_faked
#define clock_now    clock_now_faked
#include "engine/export/export_adopt.c"
#undef boot_id_read
#undef clock_now

static int set_up(void **state)
{
    current_boot = 1;
    return still_set_up(state);
}

/* A call that waits for the loop, on a separate thread. */
struct caller {
    struct ddblock_client *client; /* of an adoption */
    struct ddblock_lock *lock;
    char text[DDBLOCK_EXPORT_SIZE];
    ddblock_status status;
    ddblock_error error;
    atomic_bool over;
};

static void *export_lock(void *argument)
{
    struct caller *call = argument;

    call->status = lock_export(call->lock, call->text, sizeof(call->text), &call->error);
    atomic_store(&call->over, true);
    return NULL;
}

static void *adopt_lock(void *argument)
{
    struct caller *call = argument;
    ddblock_id id = ddblock_id_string("lock");

    call->lock = NULL;
    call->status = lock_adopt(call->client, &id, call->text, &call->lock, &call->error);
    atomic_store(&call->over, true);
    return NULL;
}

/* Takes turns until the call has returned. */
static void await(struct still *f, struct caller *call, void *(*function)(void *))
{
    pthread_t thread;

    atomic_store(&call->over, false);
    current_time = f->host.now;
    call->error.message[0] = '\0';
    assert_int_equal(pthread_create(&thread, NULL, function, call), 0);
    while (!atomic_load(&call->over)) {
        turn(f);
    }
    assert_int_equal(pthread_join(thread, NULL), 0);
}

TEST_WITH(a_lock_at_risk_can_be_exported, set_up, still_tear_down)
{
    struct still *f = *state;
    struct caller call = {.client = f->client, .lock = acquire(f)};

    fake_host_pass_ms(&f->host, 9000);
    turn(f);
    fake_store_lose(&f->fake, 0);
    turn(f);
    assert_int_equal(call.lock->view->state, DDBLOCK_STATE_AT_RISK);
    await(f, &call, export_lock);
    assert_int_equal(call.status, DDBLOCK_OK);
    assert_int_equal(f->fake.record.lease_ms, LEASE_MS); /* nobody released it */
}

TEST_WITH(one_that_is_lost_just_then_is_not, set_up, still_tear_down)
{
    struct still *f = *state;
    struct caller call = {.lock = acquire(f)};
    pthread_t thread;

    fake_host_pass_ms(&f->host, 3400);
    turn(f);
    assert_int_equal(f->fake.sent_count, 1); /* the heartbeat, which is waited for */
    assert_int_equal(pthread_create(&thread, NULL, export_lock, &call), 0);
    while (!call.lock->tasks[0].machine->export.wanted) {
        turn(f);
    }
    f->fake.record.guid.bytes[40] ^= 1; /* somebody else's */
    f->fake.record.token = 2;
    fake_store_carry_out(&f->fake);
    turn(f);
    assert_int_equal(pthread_join(thread, NULL), 0);
    assert_int_equal(call.status, DDBLOCK_LOST);
    assert_string_equal(call.error.message, "the lock is not held");
    assert_int_equal(release(f, call.lock), DDBLOCK_LOST);
}

TEST_WITH(one_that_is_let_go_is_not, set_up, still_tear_down)
{
    struct still *f = *state;
    struct caller call = {.lock = acquire(f)};

    ddblock_release_start(call.lock);
    await(f, &call, export_lock);
    assert_int_equal(call.status, DDBLOCK_LOST);
    assert_int_equal(release(f, call.lock), DDBLOCK_OK);
}

TEST_WITH(without_a_boot_no_lease_is_exported, set_up, still_tear_down)
{
    struct still *f = *state;
    struct caller call = {.client = f->client, .lock = acquire(f)};

    current_boot = 0;
    await(f, &call, export_lock);
    assert_int_equal(call.status, DDBLOCK_UNAVAILABLE);
    assert_int_equal(call.lock->view->state, DDBLOCK_STATE_HELD);
    current_boot = 1;
    await(f, &call, export_lock);
    assert_int_equal(call.status, DDBLOCK_OK);
    current_boot = 0;
    await(f, &call, adopt_lock);
    assert_int_equal(call.status, DDBLOCK_LOST);
    current_boot = 2;
    await(f, &call, adopt_lock);
    assert_int_equal(call.status, DDBLOCK_LOST);
    assert_string_equal(call.error.message, "the lock was exported before a reboot, on another "
                                            "machine, or in another time namespace");
}

/* The call finds time left, but the thread that must continue with it does not. */
TEST_WITH(a_lease_may_end_while_it_is_adopted, set_up, still_tear_down)
{
    struct still *f = *state;
    struct caller call = {.client = f->client, .lock = acquire(f)};
    pthread_t thread;

    await(f, &call, export_lock);
    assert_int_equal(call.status, DDBLOCK_OK);
    fake_host_pass_ms(&f->host, LEASE_MS);
    assert_int_equal(pthread_create(&thread, NULL, adopt_lock, &call), 0);
    atomic_store(&call.over, false);
    while (!atomic_load(&call.over)) {
        turn(f);
    }
    assert_int_equal(pthread_join(thread, NULL), 0);
    assert_int_equal(call.status, DDBLOCK_LOST);
    assert_null(call.lock);
    await(f, &call, adopt_lock); /* and now the call sees it too */
    assert_int_equal(call.status, DDBLOCK_LOST);
    assert_string_equal(call.error.message, "the lease ended before the lock was adopted");
    assert_int_equal(f->engine.loop.metrics.acquisitions, 1);
}

/* A fail-closed lock has no deadline that a reboot could make unclear. */
TEST_WITH(a_lock_that_fails_closed_outlives_a_reboot, set_up, still_tear_down)
{
    struct still *f = *state;
    ddblock_client_options options;
    struct ddblock_client *client;
    struct caller call = {.client = f->client};

    ddblock_client_options_init(&options);
    options.kind = DDBLOCK_FAIL_CLOSED;
    client = open_client(f, &options);
    call.lock = start_with(f, client, (struct machine_params){.by_time = true});
    carry_out_all(f);
    current_boot = 0;
    await(f, &call, export_lock);
    assert_int_equal(call.status, DDBLOCK_OK);
    await(f, &call, adopt_lock);
    assert_int_equal(call.status, DDBLOCK_INVALID);
    assert_string_equal(call.error.message, "the lock fails closed, but the client's locks do not");
    call.client = client;
    await(f, &call, adopt_lock);
    assert_int_equal(call.status, DDBLOCK_OK);
    assert_int_equal(release(f, call.lock), DDBLOCK_OK);
    assert_int_equal(f->fake.record.kind, RECORD_ABSENT);
    client_unreference(client);
}

static char warning[512];

static void keep_warning(void *user, ddblock_log_level level, const char *message)
{
    (void)user;
    if (level == DDBLOCK_LOG_WARNING && strstr(message, "handed over") != NULL) {
        (void)snprintf(warning, sizeof(warning), "%s", message);
    }
}

static void *let_lock_expire(void *argument)
{
    struct caller *call = argument;

    call->status = lock_let_expire(call->lock, &call->error);
    atomic_store(&call->over, true);
    return NULL;
}

/* Sets new data, and ends the hold while the store answers no request. Returns how many heartbeats
 * were sent in all. */
static unsigned end_with_unwritten_data(struct still *f, struct ddblock_lock *lock,
                                        void *(*function)(void *))
{
    struct caller call = {.lock = lock};
    unsigned before = f->fake.submitted;
    pthread_t thread;

    warning[0] = '\0';
    f->engine.log.plain = keep_warning;
    assert_int_equal(ddblock_lock_set_data(lock, "new", 3, NULL), DDBLOCK_OK);
    assert_int_equal(pthread_create(&thread, NULL, function, &call), 0);
    while (!atomic_load(&call.over)) {
        turn(f);
        if (f->fake.sent_count > 0 && lock->tasks[0].machine->export.wanted) {
            fake_store_lose(&f->fake, 0);
        }
    }
    assert_int_equal(pthread_join(thread, NULL), 0);
    assert_int_equal(call.status, DDBLOCK_OK);
    return f->fake.submitted - before;
}

TEST_WITH(an_export_warns_if_it_cannot_write_the_data, set_up, still_tear_down)
{
    struct still *f = *state;

    assert_int_equal(end_with_unwritten_data(f, acquire(f), export_lock), 2);
    assert_string_equal(warning, "lock: handed over, but others may still see its old data, "
                                 "because the heartbeat with the new data did not get through; "
                                 "set the data again after adopting the lock");
}

TEST_WITH(an_export_warns_if_the_heartbeat_for_the_data_is_withheld, set_up, still_tear_down)
{
    struct still *f = *state;
    struct ddblock_lock *lock;

    f->client->config.max_hold = duration_from_ms(1);
    lock = acquire(f);
    fake_host_pass_ms(&f->host, 1);
    assert_int_equal(end_with_unwritten_data(f, lock, export_lock), 0);
    assert_contains(warning, "the heartbeat with the new data was withheld");
}

TEST_WITH(a_lock_that_is_left_to_expire_sends_no_further_heartbeat, set_up, still_tear_down)
{
    struct still *f = *state;

    assert_int_equal(end_with_unwritten_data(f, acquire(f), let_lock_expire), 1);
    assert_string_equal(warning, "");
}
