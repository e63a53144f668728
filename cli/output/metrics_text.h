/* metrics_text.h - the metrics of a run in Prometheus' text format, version 0.0.4
 * (https://prometheus.io/docs/instrumenting/exposition_formats/). */
#ifndef CLI_METRICS_TEXT_H
#define CLI_METRICS_TEXT_H

#include <ddblock/ddblock.h>
#include <stdbool.h>

#include "base/buffer.h"

enum run_outcome {
    METRICS_UNDER_WAY,
    METRICS_SUCCEEDED, /* the command ended with status 0 */
    METRICS_FAILED,    /* the command ended with another status, or there was an error */
    METRICS_LOST,      /* the lock was lost while the command ran */
    METRICS_SKIPPED,   /* the command was not started, because of somebody else's lock */
};

struct run_metrics {
    int64_t started_unix_ms;
    int64_t updated_unix_ms; /* now, or when the run ended */
    int64_t wait_ms;
    int64_t hold_ms;
    uint64_t token; /* 0: none */
    enum run_outcome outcome;
    int exit_status;
    bool is_service;     /* the run has --service, and is not a scheduled job */
    bool done_elsewhere; /* skipped because another run has succeeded: drop the last exit status */
    ddblock_metrics store;
};

/* The limit is several times the size of the metrics of a run with the longest possible names. */
enum { METRICS_TEXT_SIZE_MAX = 4 * 1024 * 1024 };

/* Appends a label to a list of labels. Its value may be any text. */
void metrics_label_add(struct buffer *labels, const char *name, const char *value);

/* Appends the metrics with the labels run and lock, whose values may be any text. before is the
 * text that an earlier run wrote, or NULL; counters continue from its values. */
void metrics_text_write(struct buffer *target, const char *run, const char *lock,
                        const struct run_metrics *metrics, const char *before);

#endif
