/* record.c - what a lock's item says. */
#include "core/record.h"

bool record_is_released(const struct record *record)
{
    return record->kind == RECORD_FAIL_OPEN && record->lease_ms <= LEASE_RELEASED_MS;
}

bool record_is_observed(const struct record *record, const struct observation *observation)
{
    return observation->token != 0 && record->token == observation->token &&
           foreign_guid_equal(&record->guid, &observation->guid);
}

bool record_is_held(const struct record *record)
{
    return record->kind == RECORD_FAIL_CLOSED ||
           (record->kind == RECORD_FAIL_OPEN && !record_is_released(record));
}

enum liveness record_liveness(const struct record *record, int64_t wall_ms)
{
    return liveness_reached(record->acquired_time_unix_ms, record->lease_ms, wall_ms);
}

struct pause_status record_pause(const struct record *record, int64_t wall_ms)
{
    return pause_classify(record->owner, record->kind == RECORD_FAIL_OPEN ? record->lease_ms : 0,
                          record->acquired_time_unix_ms, wall_ms);
}

void observation_merge(struct observation *known, const struct observation *other)
{
    bool same = other->token == known->token && foreign_guid_equal(&other->guid, &known->guid);
    bool earlier = instant_before(other->since, known->since);

    if ((same && earlier) || (!same && !earlier)) {
        *known = *other;
    }
}
