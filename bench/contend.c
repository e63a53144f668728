/* contend.c - many processes, or many threads of one, contend for one lock.
 *
 *     contend STANDIN PROCESSES THREADS SECONDS DELAY_MS LEASE_MS HOLD_MS REST_MS [POLL_MS]
 *
 * Each contender acquires the lock, holds it for HOLD_MS, releases it, does something else for up
 * to twice REST_MS, and begins again, for SECONDS. The threads of a process share a client. Prints
 * one line of figures:
 *
 *     turns_per_s mean_wait_ms longest_wait_ms least_turns most_turns requests_per_turn
 *     median_wait_ms units_per_turn cpu_ms_per_turn */
#include <poll.h>
#include <pthread.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "harness.h"

enum { CONTENDERS_MAX = 1024, TURNS_MAX = 16384 };

/* What all processes share. */
struct contender {
    pthread_t thread;
    long turns;
    double waits_ms[TURNS_MAX];
};

struct contest {
    long threads;
    long lease_ms;
    int64_t poll_ms;
    int hold_ms;
    int rest_ms;
    double ends_ms;
    struct contender contenders[CONTENDERS_MAX];
};

static struct contest *contest;
static struct standin standin;
static ddblock_client *client; /* each process has its own */

static void *contend(void *argument)
{
    struct contender *contender = argument;
    unsigned chance = (unsigned)(contender - contest->contenders);

    while (now_ms() < contest->ends_ms && contender->turns < TURNS_MAX) {
        double began = now_ms();
        ddblock_lock *lock = begin_lock(client, "lock", 0);

        await_lock(lock);
        contender->waits_ms[contender->turns++] = now_ms() - began;
        (void)poll(NULL, 0, contest->hold_ms);
        release_lock(lock);
        (void)poll(NULL, 0, rand_r(&chance) % (2 * contest->rest_ms + 1));
    }
    return NULL;
}

/* One of the contending processes. */
static void run(struct contender *contenders)
{
    ddblock_store *store = standin_open_store(&standin);
    ddblock_client_options options;

    ddblock_client_options_init(&options);
    options.owner = "bench";
    options.lease_duration_ms = contest->lease_ms;
    options.poll_period_ms = contest->poll_ms;
    if (ddblock_client_open(store, &options, &client, NULL) != DDBLOCK_OK) {
        die("no memory");
    }
    for (long i = 0; i < contest->threads; i++) {
        if (pthread_create(&contenders[i].thread, NULL, contend, &contenders[i]) != 0) {
            die("no thread");
        }
    }
    for (long i = 0; i < contest->threads; i++) {
        (void)pthread_join(contenders[i].thread, NULL);
    }
    ddblock_client_close(client);
    ddblock_store_close(store);
}

static void print(long count, double seconds)
{
    struct counts counts = standin_counts(&standin);
    double *waits = malloc((size_t)count * TURNS_MAX * sizeof(*waits));
    size_t turns = 0;
    double waited = 0;
    long least = TURNS_MAX;
    long most = 0;

    if (waits == NULL) {
        die("no memory");
    }
    for (long i = 0; i < count; i++) {
        const struct contender *contender = &contest->contenders[i];

        for (long turn = 0; turn < contender->turns; turn++) {
            waited += contender->waits_ms[turn];
            waits[turns++] = contender->waits_ms[turn];
        }
        least = contender->turns < least ? contender->turns : least;
        most = contender->turns > most ? contender->turns : most;
    }
    if (turns == 0) {
        die("nobody had a turn");
    }
    printf("%.1f %.1f %.1f %ld %ld %.2f %.1f %.2f %.2f\n", (double)turns / seconds,
           waited / (double)turns, quantile(waits, turns, 1), least, most,
           (double)counts.requests / (double)turns, quantile(waits, turns, 0.5),
           ((double)counts.writes + (double)counts.half_reads / 2) / (double)turns,
           cpu_of_children_us() / 1e3 / (double)turns);
    free(waits);
}

int main(int argc, char **argv)
{
    long processes = argc >= 9 ? strtol(argv[2], NULL, 10) : 0;
    long threads = argc >= 9 ? strtol(argv[3], NULL, 10) : 0;
    double began;

    if (processes < 1 || threads < 1 || processes * threads > CONTENDERS_MAX) {
        die("usage: contend STANDIN PROCESSES THREADS SECONDS DELAY_MS LEASE_MS HOLD_MS REST_MS "
            "[POLL_MS]");
    }
    contest = mmap(NULL, sizeof(*contest), PROT_READ | PROT_WRITE,
                   MAP_SHARED | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    if (contest == MAP_FAILED) {
        die("no memory");
    }
    contest->threads = threads;
    contest->lease_ms = strtol(argv[6], NULL, 10);
    contest->hold_ms = (int)strtol(argv[7], NULL, 10);
    contest->rest_ms = (int)strtol(argv[8], NULL, 10);
    contest->poll_ms = argc > 9 ? strtoll(argv[9], NULL, 10) : DDBLOCK_AUTO;
    standin_start(&standin, (char *[]){argv[1], argv[5], NULL});
    began = now_ms();
    contest->ends_ms = began + strtod(argv[4], NULL) * 1e3;
    for (long i = 0; i < processes; i++) {
        pid_t pid = fork();

        if (pid == 0) {
            run(&contest->contenders[i * threads]);
            _exit(0);
        }
        if (pid < 0) {
            die("no process");
        }
    }
    for (long i = 0; i < processes; i++) {
        int status;

        if (waitpid(-1, &status, 0) < 0 || status != 0) {
            die("a contender failed");
        }
    }
    print(processes * threads, (now_ms() - began) / 1e3);
    standin_stop(&standin);
    return 0;
}
