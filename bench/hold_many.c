/* hold_many.c - holds many locks in one process for a while, and measures the cost.
 *
 *     hold_many STANDIN LOCKS SECONDS [DELAY_MS [LOST_PERMILLE [LEASE_MS HEARTBEAT_MS
 * [SPREAD_MS]]]]
 *
 * Starts the stand-in, acquires LOCKS locks (by default with a lease of 10 s and a heartbeat of
 * 3 s) on one engine thread, as fast as it can or evenly over SPREAD_MS, holds them for SECONDS,
 * and prints one line of figures:
 *
 *     locks lost at_risk heartbeats cpu_us_per_heartbeat bytes_per_lock bytes_per_lock_max
 *     resident_bytes_per_lock least_remaining_ms library_cpu_ms wake_ups requests_per_heartbeat
 *     resident_mib acquire_us_per_lock release_us_per_lock unshared_mib not_acquired
 *
 * It stops acquiring when the store is too slow for more. "locks" is how many it got. The rest are
 * not_acquired, and count as lost too.
 *
 * CPU is user and system time of this process while it holds the locks, divided by the heartbeats
 * that it sent meanwhile. library_cpu_ms is that of the library's threads alone, which slept
 * and were woken wake_ups times. Memory is what malloc has given out since before the first lock,
 * when as many connections had been in use as the locks need: the median and the maximum of a
 * sample each second, in some of which heartbeats wait for a connection. The resident set is
 * measured at the end; its unshared part is what no file backs (RssAnon in proc(5)). */
#include <inttypes.h>
#include <malloc.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "harness.h"

enum { LEASE_MS = 10000, HEARTBEAT_MS = 3000 };

/* So many acquisitions are begun before the first is waited for, fewer than there are connections:
 * all at once, most would wait for one for longer than a request may. */
enum { AT_ONCE = 100 };

struct bench {
    struct standin standin;
    ddblock_store *store;
    ddblock_client *client;
    ddblock_lock **locks;
    long wanted;
    long count; /* acquired */
    long seconds;
    double spread_ms;
    long lost;
    long at_risk;
    int64_t least_remaining_ms;
    double acquire_ms; /* for all locks */
    double release_ms;
    double *allocated_bytes; /* at each look while they are held */
};

/* Resource usage so far or, as a difference, between two samples. */
struct usage {
    double cpu_us;
    double library_cpu_us;
    double resident_bytes;
    double unshared_bytes;
    long long replies;
    long long wake_ups;
    long long renewals; /* as the library counts them */
};

static void read_memory(struct usage *usage)
{
    FILE *file = fopen("/proc/self/statm", "r");
    long total = 0;
    long resident = 0;
    long shared = 0;

    if (file == NULL || fscanf(file, "%ld %ld %ld", &total, &resident, &shared) != 3) {
        die("no /proc/self/statm");
    }
    (void)fclose(file);
    usage->resident_bytes = (double)(resident * sysconf(_SC_PAGESIZE));
    usage->unshared_bytes = (double)((resident - shared) * sysconf(_SC_PAGESIZE));
}

/* What malloc has given to this process: freed memory may stay resident for the next caller. */
static double allocated_bytes(void)
{
    struct mallinfo2 info = mallinfo2();

    return (double)(info.uordblks + info.hblkhd);
}

static struct usage usage_now(const struct bench *bench)
{
    ddblock_metrics metrics;
    struct usage usage;

    if (ddblock_store_metrics(bench->store, &metrics) != DDBLOCK_OK) {
        die("no metrics");
    }
    usage = (struct usage){
        .cpu_us = cpu_us(),
        .library_cpu_us = cpu_of_others_us(),
        .replies = standin_answered(&bench->standin),
        .wake_ups = wake_ups(),
        .renewals = (long long)metrics.requests_renew,
    };
    read_memory(&usage);
    return usage;
}

static void open_client(struct bench *bench, int64_t lease_ms, int64_t heartbeat_ms)
{
    ddblock_client_options options;
    ddblock_error error;

    bench->store = standin_open_store(&bench->standin);
    ddblock_client_options_init(&options);
    options.owner = "bench";
    options.lease_duration_ms = lease_ms;
    options.heartbeat_period_ms = heartbeat_ms;
    if (ddblock_client_open(bench->store, &options, &bench->client, &error) != DDBLOCK_OK) {
        die(error.message);
    }
}

/* Adds those that it gets to the locks that are held. False if the store was too slow for some. */
static bool acquire_some(struct bench *bench, const char *what, long count)
{
    long first = bench->count;

    for (long i = first; i < first + count; i++) {
        bench->locks[i] = begin_lock(bench->client, what, i);
    }
    for (long i = first; i < first + count; i++) {
        ddblock_error error;
        ddblock_status status = ddblock_acquire_wait(bench->locks[i], DDBLOCK_FOREVER, &error);

        if (status == DDBLOCK_OK) {
            bench->locks[bench->count++] = bench->locks[i];
        } else if (status == DDBLOCK_UNAVAILABLE && first > 0) {
            (void)ddblock_release(bench->locks[i], NULL);
        } else {
            die(error.message);
        }
    }
    return bench->count == first + count;
}

/* Acquires up to count locks, named by what and a number. */
static void acquire_all(struct bench *bench, const char *what, long count)
{
    double began = now_ms();
    bool room = true;

    bench->count = 0;
    for (long first = 0; first < count && room; first += AT_ONCE) {
        double early_ms = began + bench->spread_ms * (double)first / (double)count - now_ms();

        if (early_ms > 0) {
            (void)poll(NULL, 0, (int)early_ms);
        }
        room = acquire_some(bench, what, count - first < AT_ONCE ? count - first : AT_ONCE);
    }
    bench->lost += count - bench->count;
    bench->acquire_ms = now_ms() - began;
}

static void release_all(struct bench *bench)
{
    ddblock_error error = {.status = DDBLOCK_OK};
    double began = now_ms();

    if (ddblock_client_release_all(bench->client, 60000, &error) != DDBLOCK_OK) {
        (void)fprintf(stderr, "hold_many: %s\n", error.message);
    }
    for (long i = 0; i < bench->count; i++) {
        (void)ddblock_release(bench->locks[i], NULL);
    }
    bench->release_ms = now_ms() - began;
}

static void look(struct bench *bench)
{
    ddblock_event event;

    while (ddblock_client_next_event(bench->client, &event) == DDBLOCK_OK) {
        bench->lost += event.kind == DDBLOCK_EVENT_LOST;
        bench->at_risk += event.kind == DDBLOCK_EVENT_AT_RISK;
    }
    for (long i = 0; i < bench->count; i++) {
        int64_t remaining_ms = ddblock_lock_remaining_ms(bench->locks[i]);

        if (remaining_ms < bench->least_remaining_ms) {
            bench->least_remaining_ms = remaining_ms;
        }
    }
}

static void print(const struct bench *bench, const struct usage *empty, const struct usage *first,
                  const struct usage *last)
{
    long long replies = last->replies - first->replies;
    long long renewals = last->renewals - first->renewals;
    double count = (double)bench->count;
    double median = quantile(bench->allocated_bytes, (size_t)bench->seconds, 0.5);

    printf(
        "%ld %ld %ld %lld %.1f %.0f %.0f %.0f %" PRId64 " %.1f %lld %.3f %.1f %.0f %.0f %.1f %ld\n",
        bench->count, bench->lost, bench->at_risk, renewals,
        renewals > 0 ? (last->cpu_us - first->cpu_us) / (double)renewals : 0.0, median / count,
        bench->allocated_bytes[bench->seconds - 1] / count,
        (last->resident_bytes - empty->resident_bytes) / count, bench->least_remaining_ms,
        (last->library_cpu_us - first->library_cpu_us) / 1000, last->wake_ups - first->wake_ups,
        renewals > 0 ? (double)replies / (double)renewals : 0.0, last->resident_bytes / 1024 / 1024,
        bench->acquire_ms * 1e3 / count, bench->release_ms * 1e3 / count,
        last->unshared_bytes / 1024 / 1024, bench->wanted - bench->count);
}

static void run(struct bench *bench)
{
    struct usage empty;
    struct usage first;
    struct usage last;
    double before;

    acquire_all(bench, "warm", bench->wanted < AT_ONCE ? bench->wanted : AT_ONCE);
    release_all(bench);
    empty = usage_now(bench);
    before = allocated_bytes();
    acquire_all(bench, "lock", bench->wanted);
    look(bench);
    bench->least_remaining_ms = INT64_MAX;
    first = usage_now(bench);
    for (long i = 0; i < bench->seconds; i++) {
        (void)poll(NULL, 0, 1000);
        look(bench);
        bench->allocated_bytes[i] = allocated_bytes() - before;
    }
    last = usage_now(bench);
    release_all(bench);
    print(bench, &empty, &first, &last);
}

int main(int argc, char **argv)
{
    struct bench bench = {.least_remaining_ms = INT64_MAX};
    char *arguments[] = {argv[1], argc > 4 ? argv[4] : NULL, argc > 5 ? argv[5] : NULL, NULL};

    if (argc < 4) {
        die("usage: hold_many STANDIN LOCKS SECONDS [DELAY_MS [LOST_PERMILLE [LEASE_MS "
            "HEARTBEAT_MS [SPREAD_MS]]]]");
    }
    bench.wanted = strtol(argv[2], NULL, 10);
    bench.seconds = strtol(argv[3], NULL, 10);
    bench.spread_ms = argc > 8 ? strtod(argv[8], NULL) : 0;
    bench.allocated_bytes = calloc((size_t)bench.seconds + 1, sizeof(double));
    if (bench.wanted < 1 || bench.seconds < 1 || bench.allocated_bytes == NULL) {
        die("LOCKS and SECONDS must be at least 1");
    }
    bench.locks = calloc((size_t)bench.wanted, sizeof(ddblock_lock *));
    standin_start(&bench.standin, arguments);
    open_client(&bench, argc > 7 ? strtol(argv[6], NULL, 10) : LEASE_MS,
                argc > 7 ? strtol(argv[7], NULL, 10) : HEARTBEAT_MS);
    run(&bench);
    ddblock_client_close(bench.client);
    ddblock_store_close(bench.store);
    standin_stop(&bench.standin);
    free(bench.locks);
    free(bench.allocated_bytes);
    return 0;
}
