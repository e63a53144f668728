/* metrics_text.c - the metrics of a run in Prometheus' text format. */
#include "output/metrics_text.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/text.h"
#include "wire/metric_table.h"

#define FIRST_GAUGE "ddblock_run_first_timestamp_seconds"

struct text {
    struct buffer *target;
    const char *before;
    const char *labels;
};

/* Prometheus' text format says: "label_value can be any sequence of UTF-8 characters, but the
 * backslash (\), double-quote ("), and line feed (\n) characters have to be escaped". Bytes that
 * are not UTF-8 become U+FFFD, because node_exporter would otherwise reject the whole file. */
void metrics_label_add(struct buffer *labels, const char *name, const char *value)
{
    struct bytes left = bytes_from_string(value);

    buffer_append_strings(labels, labels->size > 0 ? "," : "", name, "=\"");
    while (left.size > 0) {
        uint32_t character = 0;
        size_t size = text_character(left, &character);

        if (size == 0) {
            buffer_append_string(labels, "\xEF\xBF\xBD");
            size = 1;
        } else if (character == '\n') {
            buffer_append_string(labels, "\\n");
        } else {
            buffer_append_string(labels, character == '\\' || character == '"' ? "\\" : "");
            buffer_append(labels, bytes_from(left.data, size));
        }
        left = bytes_from(left.data + size, left.size - size);
    }
    buffer_append_string(labels, "\"");
}

/* Returns the metric's value in the previous file, or NaN if it is not there. label is an
 * additional label, or "". */
static double value_before(const struct text *text, const char *name, const char *label)
{
    const char *const parts[] = {name, "{", text->labels, label[0] != '\0' ? "," : "", label, "} "};
    const size_t count = ARRAY_SIZE(parts);

    for (const char *line = text->before; line != NULL; line = strchr(line, '\n')) {
        size_t i = 0;

        line += line[0] == '\n';
        for (const char *at = line; i < count && strncmp(at, parts[i], strlen(parts[i])) == 0;
             i++) {
            at += strlen(parts[i]);
            if (i + 1 == count) {
                return strtod(at, NULL);
            }
        }
    }
    return NAN;
}

static void put(const struct text *text, const char *name, const char *label, double value)
{
    buffer_append_format(text->target, "%s{%s%s%s} ", name, text->labels,
                         label[0] != '\0' ? "," : "", label);
    if (isinf(value)) {
        buffer_append_format(text->target, "+Inf\n");
    } else { /* %g would drop the last digits of a large token */
        buffer_append_format(text->target, value >= 1e15 ? "%.0f\n" : "%.15g\n", value);
    }
}

/* node_exporter drops a metric whose help differs between two files of its directory
 * (https://github.com/prometheus/node_exporter/pull/2962). As files of older versions may be there,
 * the help of a metric never changes, here or in the library. */
static void put_head(const struct text *text, const char *name, const char *type, const char *help)
{
    buffer_append_format(text->target, "# HELP %s %s\n# TYPE %s %s\n", name, help, name, type);
}

/* Writes a gauge. A value of NaN means that this run has none yet, so the previous file's value is
 * kept. */
static void put_gauge(const struct text *text, const char *name, const char *help, double value)
{
    if (isnan(value)) {
        value = value_before(text, name, "");
    }
    if (!isnan(value)) {
        put_head(text, name, "gauge", help);
        put(text, name, "", value);
    }
}

static void put_counter(const struct text *text, const char *name, const char *label, double count)
{
    double before = value_before(text, name, label);

    put(text, name, label, isfinite(before) && before > 0 ? before + count : count);
}

static void put_outcomes(const struct text *text, enum run_outcome outcome)
{
    static const char name[] = "ddblock_runs_total";
    static const char *const labels[] = {
        [METRICS_SUCCEEDED] = "outcome=\"succeeded\"",
        [METRICS_FAILED] = "outcome=\"failed\"",
        [METRICS_LOST] = "outcome=\"lost\"",
        [METRICS_SKIPPED] = "outcome=\"skipped\"",
    };

    put_head(text, name, "counter", "Runs that have ended, by outcome.");
    for (size_t i = METRICS_SUCCEEDED; i <= METRICS_SKIPPED; i++) {
        put_counter(text, name, labels[i], outcome == i ? 1 : 0);
    }
}

static void put_run(const struct text *text, const struct run_metrics *run)
{
    double updated = (double)run->updated_unix_ms / 1000;
    bool ended = run->outcome != METRICS_UNDER_WAY && run->outcome != METRICS_SKIPPED;

    put_gauge(text, "ddblock_run_start_timestamp_seconds", "When the last run started.",
              (double)run->started_unix_ms / 1000);
    put_gauge(
        text, "ddblock_run_update_timestamp_seconds",
        "When these metrics were written; a run that lives writes them several times a minute.",
        updated);
    put_gauge(text, "ddblock_run_success_timestamp_seconds",
              "When a command last ended with status 0.",
              run->outcome == METRICS_SUCCEEDED ? updated : NAN);
    put_gauge(text, "ddblock_run_failure_timestamp_seconds", "When a run last failed.",
              ended && run->outcome != METRICS_SUCCEEDED ? updated : NAN);
    put_gauge(text, FIRST_GAUGE, "When the first run with this file started.",
              isnan(value_before(text, FIRST_GAUGE, "")) ? (double)run->started_unix_ms / 1000
                                                         : NAN);
    if (ended || !run->done_elsewhere) {
        put_gauge(text, "ddblock_run_exit_status",
                  "The exit status of the last run that has ended and was not skipped.",
                  ended ? (double)run->exit_status : NAN);
    }
    put_gauge(text, "ddblock_run_wait_seconds", "How long the last run has waited for the lock.",
              (double)run->wait_ms / 1000);
    put_gauge(text, "ddblock_run_hold_seconds", "How long the last run has held the lock.",
              (double)run->hold_ms / 1000);
    put_gauge(text, "ddblock_run_fencing_token", "The fencing token of the last run that had one.",
              run->token != 0 ? (double)run->token : NAN);
    put_gauge(text, "ddblock_run_service", "1 if the last run had --service and no schedule.",
              run->is_service ? 1 : 0);
    put_outcomes(text, run->outcome);
}

static double in_base_unit(enum metric_unit unit, uint64_t value)
{
    if (unit == METRIC_MICROSECONDS) {
        return value == UINT64_MAX ? INFINITY : (double)value / 1000000;
    }
    return unit == METRIC_HALVES ? (double)value / 2 : (double)value;
}

/* Writes the library's metrics, except the histograms. They would take two hundred lines, and say
 * little about a run that waits for its lock only once. */
static void put_store(const struct text *text, const ddblock_metrics *metrics)
{
    for (const struct metric *metric = metric_table; metric->name != NULL; metric++) {
        double value = in_base_unit(metric->unit, metric_value(metric, metrics));

        if (metric->help != NULL) {
            put_head(text, metric->name, metric->is_counter ? "counter" : "gauge", metric->help);
        }
        (metric->is_counter ? put_counter : put)(text, metric->name, metric->label, value);
    }
}

void metrics_text_write(struct buffer *target, const char *run, const char *lock,
                        const struct run_metrics *metrics, const char *before)
{
    struct text text = {.target = target, .before = before};
    struct buffer labels;

    buffer_init(&labels, METRICS_TEXT_SIZE_MAX);
    metrics_label_add(&labels, "run", run);
    metrics_label_add(&labels, "lock", lock);
    text.labels = buffer_string(&labels);
    put_run(&text, metrics);
    put_store(&text, &metrics->store);
    target->failed = target->failed || labels.failed;
    buffer_finish(&labels);
}
