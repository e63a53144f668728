/* prometheus.c - the metrics in Prometheus' text format, version 0.0.4
 * (https://prometheus.io/docs/instrumenting/exposition_formats/). */
#include "engine/report/metrics.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>

#include "base/array.h"
#include "wire/metric_table.h"

static const struct {
    const char *name;
    size_t offset;
    const char *help;
} histograms[] = {
    {"ddblock_wait_seconds", offsetof(ddblock_metrics, wait),
     "From the start of an acquisition until the lock was acquired."},
    {"ddblock_hold_seconds", offsetof(ddblock_metrics, hold),
     "From the acquisition of a lock to the end of its release, or to its loss."},
    {"ddblock_heartbeat_seconds", offsetof(ddblock_metrics, heartbeat),
     "From a heartbeat that was applied to its answer."},
};

/* Output that may not fit into its buffer. size includes the bytes that were left out. */
struct bounded_text {
    char *buffer;
    size_t capacity;
    size_t size;
};

static void add(struct bounded_text *text, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

static void add(struct bounded_text *text, const char *format, ...)
{
    size_t left = text->size < text->capacity ? text->capacity - text->size : 0;
    va_list arguments;
    int size;

    va_start(arguments, format);
    size = vsnprintf(left > 0 ? text->buffer + text->size : NULL, left, format, arguments);
    va_end(arguments);
    text->size += size > 0 ? (size_t)size : 0;
}

static void add_head(struct bounded_text *text, const char *name, const char *type,
                     const char *help)
{
    add(text, "# HELP %s %s\n# TYPE %s %s\n", name, help, name, type);
}

/* Prometheus' durations are in seconds. */
static void add_seconds(struct bounded_text *text, uint64_t us)
{
    add(text, "%" PRIu64 ".%06" PRIu64, us / 1000000, us % 1000000);
}

/* Prometheus' buckets are cumulative: each includes those before it. */
static void add_histogram(struct bounded_text *text, const char *name,
                          const ddblock_histogram *histogram)
{
    uint64_t count = 0;

    for (size_t i = 0; i < DDBLOCK_HISTOGRAM_BUCKETS; i++) {
        uint64_t bound_us = metrics_bucket_us(i);

        count += histogram->buckets[i];
        add(text, "%s_bucket{le=\"", name);
        if (bound_us > 0) {
            add_seconds(text, bound_us);
        } else {
            add(text, "+Inf");
        }
        add(text, "\"} %" PRIu64 "\n", count);
    }
    add(text, "%s_sum ", name);
    add_seconds(text, histogram->sum_us);
    add(text, "\n%s_count %" PRIu64 "\n", name, count);
}

static void add_metric(struct bounded_text *text, const struct metric *metric, uint64_t value)
{
    if (metric->help != NULL) {
        add_head(text, metric->name, metric->is_counter ? "counter" : "gauge", metric->help);
    }
    add(text, "%s", metric->name);
    if (metric->label[0] != '\0') {
        add(text, "{%s}", metric->label);
    }
    add(text, " ");
    if (metric->unit == METRIC_ONES) {
        add(text, "%" PRIu64, value);
    } else if (metric->unit == METRIC_HALVES) {
        add(text, "%" PRIu64 ".%d", value / 2, value % 2 == 0 ? 0 : 5);
    } else if (value == UINT64_MAX) {
        add(text, "+Inf");
    } else {
        add_seconds(text, value);
    }
    add(text, "\n");
}

size_t metrics_prometheus(const ddblock_metrics *metrics, char *buffer, size_t size)
{
    struct bounded_text text = {.buffer = buffer, .capacity = size};

    for (const struct metric *metric = metric_table; metric->name != NULL; metric++) {
        add_metric(&text, metric, metric_value(metric, metrics));
    }
    for (size_t i = 0; i < ARRAY_SIZE(histograms); i++) {
        ddblock_histogram histogram;

        memcpy(&histogram, (const char *)metrics + histograms[i].offset, sizeof(histogram));
        add_head(&text, histograms[i].name, "histogram", histograms[i].help);
        add_histogram(&text, histograms[i].name, &histogram);
    }
    return text.size + 1; /* and the NUL */
}
