/* inspection.h - a single request with its retries: reading a lock or a page of a list, breaking a
 * lock, raising its token, or resetting its job.
 *
 * Like machine_step, inspection_step does no I/O: it takes an event and returns effects. */
#ifndef CORE_INSPECTION_H
#define CORE_INSPECTION_H

#include "core/machine.h"

struct inspection {
    enum request_kind kind;       /* READ_LATEST, LIST, BREAK, BREAK_CLOSED, RAISE or RESET */
    struct foreign_guid observed; /* BREAK*: the guid of the version to break */
    /* For RAISE, the new token. For BREAK and RESET, the token that the caller has read, which the
     * item must still have. */
    uint64_t observed_token;
    uint32_t tries; /* the most tries, including the first */
    /* Only for reads: no try waits beyond this time, or begins after it. Zero: no limit. */
    struct instant deadline;

    enum request_kind under_way;
    struct guid guid; /* written by every try, so that we recognise our own write */
    bool guid_chosen;
    bool in_doubt; /* a try got no reply */
    uint32_t failures;
    struct instant resume_at;

    bool ended;
    bool timed_out; /* it has failed, and the deadline left no time for another try */
    /* The deadline has cut a retry short, so the failure before it is the better explanation. */
    bool cut_short;
    ddblock_status status;
    struct record record; /* the result of a read, or the current item if a write was refused */
};

/* The first event must be EVENT_ACQUIRE, which starts the inspection. EVENT_CANCEL and
 * EVENT_RELEASE do nothing. */
struct effects inspection_step(struct inspection *inspection, const struct event *event);

#endif
