/* main.c - starts the processes of the stress test, and keeps killing one of them.
 *
 *     stress file|table [SECONDS [SEED]]
 *
 * The table is created at $DDBLOCK_TEST_DYNAMODB_ENDPOINT. $DDBLOCK_STRESS_SECONDS replaces the
 * default duration, and $DDBLOCK_TEST_SEED the default seed. $DDBLOCK_STRESS_SKIP names actions of
 * actions.c to leave out, or "faults", which helps to narrow a failure down. The default duration
 * is six seconds for each of $DDBLOCK_TEST_ROUNDS. */
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "faults/stress/stress.h"
#include "support/environment.h"
#include "support/temp_dir.h"

enum { PROCESSES = 4, SECONDS_PER_ROUND = 6, SKIPPED = 77 };

void fail(const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    (void)fputs("FAILED: ", stderr);
    (void)vfprintf(stderr, format, arguments);
    (void)fputs("\n", stderr);
    va_end(arguments);
    _exit(1);
}

/* A linear congruential generator, with the constants of Knuth's MMIX. */
uint32_t random_below(uint64_t *state, uint32_t bound)
{
    *state = *state * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
    return (uint32_t)((*state >> 32) * bound >> 32);
}

int64_t now_ms(void)
{
    struct timespec now = {0};

    (void)clock_gettime(CLOCK_MONOTONIC, &now);
    return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

void sleep_ms(int64_t ms)
{
    (void)usleep((useconds_t)ms * 1000);
}

static pid_t start_process(const struct plan *plan, uint64_t *random)
{
    uint64_t seed = random_below(random, UINT32_MAX);
    pid_t pid = fork();

    if (pid < 0) {
        fail("cannot fork");
    }
    if (pid == 0) {
        (void)prctl(PR_SET_PDEATHSIG, SIGKILL);
        process_run(plan, seed);
        exit(0); /* which checks for leaks */
    }
    return pid;
}

/* Only the first process is ever killed, so that a hang in the others has time to show. */
static bool run_processes(const struct plan *plan, int64_t seconds, uint64_t random)
{
    int64_t end_ms = now_ms() + seconds * 1000;
    pid_t pids[PROCESSES];
    bool passed = true;
    int status = 0;

    for (int i = 0; i < PROCESSES; i++) {
        pids[i] = start_process(plan, &random);
    }
    while (passed && now_ms() < end_ms) {
        sleep_ms(random_below(&random, 1500));
        (void)kill(pids[0], SIGKILL);
        passed = wait(&status) == pids[0] && WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL;
        if (passed) {
            pids[0] = start_process(plan, &random);
        }
    }
    plan->referee->stop = true;
    while (passed && wait(&status) > 0) {
        passed = status == 0;
    }
    if (!passed) {
        (void)fprintf(stderr, "a process ended with the wait status %#x\n", (unsigned)status);
    }
    return passed;
}

static void create_table(ddblock_dynamodb_options *options)
{
    static char name[64];
    ddblock_error error = {0};

    (void)snprintf(name, sizeof(name), "stress-%d-%lld", getpid(), (long long)now_ms());
    ddblock_dynamodb_options_init(options);
    options->lock_table = name;
    options->endpoint = getenv("DDBLOCK_TEST_DYNAMODB_ENDPOINT");
    options->region = "us-east-1";
    options->access_key_id = "AKIDEXAMPLE";
    options->secret_access_key = "made-up";
    if (options->endpoint == NULL) {
        (void)puts("DDBLOCK_TEST_DYNAMODB_ENDPOINT is not set: see test/support/emulators.js");
        exit(SKIPPED);
    }
    if (ddblock_table_create(options, NULL, &error) != DDBLOCK_OK) {
        fail("%s", error.message);
    }
}

int main(int argc, char **argv)
{
    const char *duration = argc > 2 ? argv[2] : getenv("DDBLOCK_STRESS_SECONDS");
    const char *given = argc > 3 ? argv[3] : getenv("DDBLOCK_TEST_SEED");
    int64_t seconds =
        duration != NULL ? strtol(duration, NULL, 10) : SECONDS_PER_ROUND * (int64_t)test_rounds();
    unsigned long long seed = given != NULL ? strtoull(given, NULL, 10) : (uint64_t)time(NULL);
    struct referee *referee =
        mmap(NULL, sizeof(*referee), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    struct plan plan = {.skipped = getenv("DDBLOCK_STRESS_SKIP"), .referee = referee};
    struct temp_dir directory;
    bool passed;

    use_test_environment();
    if (argc < 2 || (strcmp(argv[1], "file") != 0 && strcmp(argv[1], "table") != 0) ||
        referee == MAP_FAILED) {
        fail("usage: stress file|table [SECONDS [SEED]]");
    }
    if (strcmp(argv[1], "table") == 0) {
        create_table(&plan.table);
    } else {
        plan.file = directory.file;
    }
    temp_dir_make(&directory);
    (void)fprintf(stderr, "seed %llu\n", seed);
    passed = run_processes(&plan, seconds, seed);
    (void)fprintf(stderr, "%ld actions, %ld acquisitions, %ld takeovers, %ld failed calls\n",
                  referee->actions, referee->acquisitions, referee->takeovers,
                  referee->failed_calls);
    if (!passed) {
        fail("its files stay in %s", directory.path);
    }
    temp_dir_remove(&directory);
    return referee->acquisitions > 0 ? 0 : 1;
}
