/* job_schedule.h - the schedule that a job's item remembers. Only the tool understands cron
 * expressions and time zones; the library stores what the tool gives it. */
#ifndef CONVENTIONS_JOB_SCHEDULE_H
#define CONVENTIONS_JOB_SCHEDULE_H

#include <stdbool.h>
#include <stdint.h>

/* These sizes keep the item small. The longest name of a time zone has 32 bytes. */
enum { JOB_ZONE_SIZE = 40, JOB_EXPRESSION_SIZE = 64 };

struct job_schedule {
    uint32_t id;              /* the same for all spellings of a schedule; 0: no schedule */
    int64_t overdue_after_ms; /* a run is overdue this long after it was due; 0: estimate it */
    /* The tool shows the time zone and the cron expression, and parses them again for --again. They
     * may have been truncated, so the tool uses the parsed schedule only if its id equals the id
     * above. Both are printable ASCII without quotes and backslashes, and the zone has no
     * spaces. */
    char zone[JOB_ZONE_SIZE];
    char expression[JOB_EXPRESSION_SIZE];
    /* The time from when the last scheduled run was due until the next one is due, or 0 if the log
     * no longer has that run. This field is not stored: show_with_schedule takes it from the log.
     */
    int64_t last_gap_ms;
};

/* True if the item has a stored schedule, and it differs from the caller's own. */
static inline bool job_schedule_differs(const struct job_schedule *stored,
                                        const struct job_schedule *own)
{
    return stored->id != 0 && stored->id != own->id;
}

#endif
