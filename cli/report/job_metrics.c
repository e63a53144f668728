/* job_metrics.c - the jobs of a store in Prometheus' text format. */
#include "report/job_metrics.h"

#include <assert.h>
#include <math.h>
#include <unistd.h>

#include "base/text.h"
#include "inspect/job_state.h"
#include "inspect/names.h"
#include "output/metrics_text.h"

enum gauge { STATE, OVERDUE, PERIOD, SUCCESS, START, DURATION, EXIT_STATUS, UPDATE, GAUGES };

/* The help text of a metric must never change, because node_exporter drops a metric whose help
 * differs between two files (see output/metrics_text.c). */
static const struct {
    const char *name;
    const char *help;
} GAUGE_TEXTS[GAUGES] = {
    [STATE] = {"ddblock_job_state", "1 for the state that the job is in."},
    [OVERDUE] = {"ddblock_job_overdue",
                 "1 if the job has had no success for a period and a quarter, and is not paused."},
    [PERIOD] = {"ddblock_job_period_seconds", "How often the job should succeed."},
    [SUCCESS] = {"ddblock_job_success_timestamp_seconds", "When the last successful run ended."},
    [START] = {"ddblock_job_start_timestamp_seconds", "When the last run started."},
    [DURATION] = {"ddblock_job_duration_seconds", "How long the last run took."},
    [EXIT_STATUS] = {"ddblock_job_exit_status", "The exit status of the last run."},
    [UPDATE] = {"ddblock_job_update_timestamp_seconds", "When these metrics were written."},
};

/* Converts milliseconds to seconds. A value below min means "unknown", and gives NaN. */
static double seconds(int64_t ms, int64_t min)
{
    return ms >= min ? (double)ms / 1000 : NAN;
}

static double value_of(enum gauge gauge, const struct listed *lock, int64_t now_unix_ms)
{
    const ddblock_job *job = lock->job;
    const double values[GAUGES] = {
        [STATE] = 1,
        [OVERDUE] = job_is_overdue(job, now_unix_ms),
        [PERIOD] = seconds(job->period_ms, 1),
        [SUCCESS] = seconds(job->success_unix_ms, 1),
        [START] = seconds(job->runs[0].started_unix_ms, 1),
        [DURATION] = seconds(job->runs[0].took_ms, 0),
        [EXIT_STATUS] = job->runs[0].exit_status >= 0 ? (double)job->runs[0].exit_status : NAN,
        [UPDATE] = seconds(now_unix_ms, 0),
    };

    return values[gauge];
}

/* Prints labels, which are UTF-8. Prometheus' format has no escapes for control characters, so they
 * are written as \xNN only for a terminal. */
static void print_labels(FILE *stream, struct bytes labels, bool for_terminal)
{
    while (labels.size > 0) {
        uint32_t character = 0;
        size_t size = text_character(labels, &character);

        assert(size > 0);
        for (size_t i = 0; i < size; i++) {
            if (for_terminal && !text_is_harmless(character)) {
                (void)fprintf(stream, "\\x%02X", labels.data[i]);
            } else {
                (void)fputc(labels.data[i], stream);
            }
        }
        labels = bytes_from(labels.data + size, labels.size - size);
    }
}

/* Prints one sample, unless its value is unknown. Returns false if out of memory. */
static bool print_sample(FILE *stream, bool for_terminal, enum gauge gauge,
                         const struct listed *lock, int64_t now_unix_ms)
{
    double value = value_of(gauge, lock, now_unix_ms);
    struct buffer labels;
    bool ok;
    char key[KEY_TEXT_SIZE];
    char name[NAME_SIZE];

    if (isnan(value) ||
        (job_is_damaged(lock->job) && gauge != STATE && gauge != OVERDUE && gauge != UPDATE)) {
        return true;
    }
    buffer_init(&labels, METRICS_TEXT_SIZE_MAX);
    (void)key_text(key, &lock->id.partition);
    metrics_label_add(&labels, "lock", key);
    if (lock->id.sort.type != DDBLOCK_KEY_NONE) {
        (void)key_text(key, &lock->id.sort);
        metrics_label_add(&labels, "sort", key);
    }
    if (name_needs_label(lock)) {
        metrics_label_add(&labels, "id", name_text(name, sizeof(name), lock));
    }
    if (gauge == STATE) {
        metrics_label_add(&labels, "state", job_state_word(&lock->info, lock->job, now_unix_ms));
    }
    ok = buffer_ok(&labels);
    if (ok) {
        (void)fprintf(stream, "%s{", GAUGE_TEXTS[gauge].name);
        print_labels(stream, buffer_bytes(&labels), for_terminal);
        (void)fprintf(stream, "} %.15g\n", value);
    }
    buffer_finish(&labels);
    return ok;
}

bool job_metrics_print(FILE *stream, const struct listing *jobs, int64_t now_unix_ms)
{
    bool for_terminal = isatty(fileno(stream)) == 1;

    for (enum gauge gauge = STATE; gauge < GAUGES; gauge++) {
        (void)fprintf(stream, "# HELP %s %s\n# TYPE %s gauge\n", GAUGE_TEXTS[gauge].name,
                      GAUGE_TEXTS[gauge].help, GAUGE_TEXTS[gauge].name);
        for (size_t i = 0; i < jobs->count; i++) {
            if (!print_sample(stream, for_terminal, gauge, &jobs->locks[i], now_unix_ms)) {
                return false;
            }
        }
    }
    /* The gauge UPDATE is normally written once for each job, with the job's labels, because
     * node_exporter rejects a series that appears in two of its files. If there are no jobs, the
     * gauge is written without labels, to show that the export is up to date. */
    if (jobs->count == 0) {
        (void)fprintf(stream, "%s %.15g\n", GAUGE_TEXTS[UPDATE].name, seconds(now_unix_ms, 0));
    }
    return true;
}
