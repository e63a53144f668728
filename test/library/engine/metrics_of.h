/* metrics_of.h - reads the metrics of the engine of still.h. */
#ifndef TEST_ENGINE_METRICS_OF_H
#define TEST_ENGINE_METRICS_OF_H

#include "library/engine/still.h"

static inline ddblock_metrics metrics_of(struct still *f)
{
    ddblock_metrics metrics;

    memset(&metrics, 0xff, sizeof(metrics));
    assert_int_equal(ddblock_store_metrics((ddblock_store *)&f->engine, &metrics), DDBLOCK_OK);
    return metrics;
}

static inline uint64_t count_of(const ddblock_histogram *histogram)
{
    uint64_t count = 0;

    for (size_t i = 0; i < DDBLOCK_HISTOGRAM_BUCKETS; i++) {
        count += histogram->buckets[i];
    }
    return count;
}

#endif
