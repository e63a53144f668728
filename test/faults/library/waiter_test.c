/* waiter_test.c - calls that wait run the store's loop in their own thread: when its thread sleeps
 * meanwhile, and that nothing is lost between them. */
#include <dirent.h>
#include <limits.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <sys/random.h>
#include <unistd.h>

#include "base/random.h"
#include "library/engine/fixture.h"
#include "support/storm.h"

/* ------------------------------------------------------------------ random bytes */

static atomic_int left = INT_MAX; /* how often there are some yet */
static atomic_uint asked_in_vain;

/* In place of the library's. */
bool random_fill(void *data, size_t size)
{
    if (atomic_load(&left) == 0) {
        atomic_fetch_add(&asked_in_vain, 1);
        return false;
    }
    atomic_fetch_sub(&left, 1);
    return getrandom(data, size, 0) == (ssize_t)size;
}

/* ------------------------------------------------------------------ stores */

static pthread_t caller;
static atomic_int logged; /* by the thread of the caller */
static atomic_int signals_let_through;

/* Blocked or not, as seen from inside of the loop. */
static void on_log(void *user, ddblock_log_level level, const char *message)
{
    sigset_t blocked;

    (void)user;
    (void)level;
    (void)message;
    assert_int_equal(pthread_sigmask(SIG_BLOCK, NULL, &blocked), 0);
    if (pthread_equal(pthread_self(), caller)) {
        atomic_fetch_add(&logged, 1);
    }
    if (sigismember(&blocked, SIGTERM) == 0 || sigismember(&blocked, SIGSEGV) == 1) {
        atomic_fetch_add(&signals_let_through, 1);
    }
}

static void use_client(struct fixture *f)
{
    f->client = open_client(f->store, DDBLOCK_FAIL_OPEN, 3600000, DDBLOCK_AUTO); /* none is due */
}

static int memory(void **state)
{
    (void)in_memory(state);
    use_client(*state);
    return 0;
}

static int file(void **state)
{
    caller = pthread_self();
    (void)in_a_file_with_log(state, on_log);
    use_client(*state);
    return 0;
}

/* ------------------------------------------------------------------ tests */

static void cycle(struct fixture *f)
{
    ddblock_id id = ddblock_id_string("lock");
    ddblock_lock *lock = NULL;

    assert_int_equal(ddblock_acquire(f->client, &id, NULL, &lock, NULL), DDBLOCK_OK);
    assert_int_equal(ddblock_release(lock, NULL), DDBLOCK_OK);
}

/* How often the other threads of this process have gone to sleep (proc_pid_status(5)). */
static uint64_t sleeps_of_others(void)
{
    DIR *tasks = opendir("/proc/self/task");
    struct dirent *task;
    uint64_t sleeps = 0;

    assert_non_null(tasks);
    while ((task = readdir(tasks)) != NULL) {
        char line[300];
        FILE *status;

        (void)snprintf(line, sizeof(line), "/proc/self/task/%s/status", task->d_name);
        status = task->d_name[0] != '.' && atoi(task->d_name) != gettid() ? fopen(line, "r") : NULL;
        while (status != NULL && fgets(line, sizeof(line), status) != NULL) {
            unsigned long long count = 0;

            if (sscanf(line, "voluntary_ctxt_switches: %llu", &count) == 1) {
                sleeps += count;
            }
        }
        if (status != NULL) {
            (void)fclose(status);
        }
    }
    (void)closedir(tasks);
    return sleeps;
}

/* How often other threads slept during this many locks. */
static uint64_t sleeps_during(struct fixture *f, int cycles)
{
    uint64_t before = sleeps_of_others();

    for (int i = 0; i < cycles; i++) {
        cycle(f);
    }
    return sleeps_of_others() - before;
}

/* Except for a request that takes longer than a tenth of a second, after which the store's thread
 * works for a while. On a busy machine some do, so one calm round of many is enough. */
TEST_WITH_EACH(locks_wake_no_thread, memory, file, tear_down)
{
    enum { ROUNDS = 100, CYCLES = 40, REST_US = 100000 };
    struct fixture *f = *state;
    uint64_t sleeps = UINT64_MAX;
    int round = 0;

    while (sleeps > CYCLES / 4 && round++ < ROUNDS) {
        cycle(f);
        (void)usleep(REST_US); /* the thread goes to sleep */
        sleeps = sleeps_during(f, CYCLES);
    }
    print_message("other threads slept %llu times in %d cycles of round %d\n",
                  (unsigned long long)sleeps, CYCLES, round);
    assert_true(sleeps <= CYCLES / 4);
}

/* Nor do the threads that libcurl makes in there get any, which inherit that. */
TEST_WITH(the_programs_signals_wait_while_a_call_runs_the_loop, file, tear_down)
{
    struct fixture *f = *state;
    sigset_t before;
    sigset_t after;

    assert_int_equal(pthread_sigmask(SIG_BLOCK, NULL, &before), 0);
    while (atomic_load(&logged) == 0) {
        cycle(f);
    }
    assert_int_equal(pthread_sigmask(SIG_BLOCK, NULL, &after), 0);
    assert_int_equal(atomic_load(&signals_let_through), 0);
    assert_int_equal(sigismember(&after, SIGTERM), sigismember(&before, SIGTERM));
}

/* The second lock, which comes while the first one's request is carried out, uses up what there is:
 * the reply has to wait in the store. */
TEST_WITH(nobody_spins_without_random_bytes, file, tear_down)
{
    enum { WAIT_MS = 500, EACH_MS = 10 };
    struct fixture *f = *state;
    ddblock_id ids[2] = {ddblock_id_string("first"), ddblock_id_string("second")};
    ddblock_lock *locks[2] = {NULL};
    unsigned asked;

    cycle(f);
    atomic_store(&left, 1);
    for (int i = 0; i < 2; i++) {
        assert_int_equal(ddblock_acquire_start(f->client, &ids[i], NULL, &locks[i], NULL),
                         DDBLOCK_OK);
        while (atomic_load(&left) > 0) {
            (void)usleep(100);
        }
    }
    assert_int_equal(ddblock_acquire_wait(locks[1], WAIT_MS, NULL), DDBLOCK_PENDING);
    asked = atomic_load(&asked_in_vain);
    atomic_store(&left, INT_MAX);
    print_message("asked %u times in %d ms\n", asked, WAIT_MS);
    assert_in_range(asked, 1, 50 * WAIT_MS / EACH_MS);
    for (int i = 0; i < 2; i++) {
        assert_int_equal(ddblock_acquire_wait(locks[i], DDBLOCK_FOREVER, NULL), DDBLOCK_OK);
        assert_int_equal(ddblock_release(locks[i], NULL), DDBLOCK_OK);
    }
}

/* Of a lock that a call has acquired while the thread slept for ever. */
TEST_WITH(heartbeats_need_no_further_call, memory, tear_down)
{
    struct fixture *f = *state;
    ddblock_id id = ddblock_id_string("lock");
    ddblock_client_options options;
    ddblock_client *client = NULL;
    ddblock_lock *lock = NULL;
    int64_t before_ms;
    int64_t left_ms;

    cycle(f);
    ddblock_client_options_init(&options);
    options.lease_duration_ms = 20000;
    options.heartbeat_period_ms = 300;
    assert_int_equal(ddblock_client_open(f->store, &options, &client, NULL), DDBLOCK_OK);
    assert_int_equal(ddblock_acquire(client, &id, NULL, &lock, NULL), DDBLOCK_OK);
    left_ms = ddblock_lock_remaining_ms(lock);
    do {
        before_ms = left_ms;
        (void)usleep(10000);
        left_ms = ddblock_lock_remaining_ms(lock);
        assert_true(left_ms > 0);
    } while (left_ms <= before_ms);
    assert_int_equal(ddblock_release(lock, NULL), DDBLOCK_OK);
    ddblock_client_close(client);
}

TEST(a_store_can_be_closed_at_any_moment)
{
    for (int moment = 0; moment < 1000; moment++) {
        ddblock_store *store = NULL;

        assert_int_equal(ddblock_store_open_memory(&store, NULL), DDBLOCK_OK);
        for (volatile int i = 0; i < moment * 997 % 400000; i++) {
        }
        ddblock_store_close(store);
    }
}

TEST_WITH_EACH(nothing_is_lost_in_a_storm, memory, file, tear_down)
{
    struct fixture *f = *state;

    storm(f->store, 8, f->dir.path[0] != '\0' ? 200 : 4000);
}
