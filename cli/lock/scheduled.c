/* scheduled.c - decides whether a start with --schedule runs the job, and explains a skip.
 *
 * The user writes the schedule twice, for the scheduler and for ddblock, and we cannot check that
 * the two agree. So a start is skipped silently only if it is plainly a duplicate of another
 * start. */
#include "lock/scheduled.h"

#include <stdio.h>

#include "base/clock.h"
#include "ddblock_scheduled.h"
#include "inspect/job_state.h"
#include "output/message.h"
#include "output/metrics_file.h"
#include "values/least.h"

/* A start is late if it comes more than this long after its scheduled time. */
enum { ON_TIME_MS = 5 * 60 * 1000 };

enum { REASON_SIZE = 768 };

static const struct scheduled_run *run_of(const struct acquisition *acquisition)
{
    return &acquisition->session->lock_options->scheduled;
}

static bool is_late(const struct acquisition *acquisition)
{
    return acquisition->session->begun_unix_ms - run_of(acquisition)->due_unix_ms > ON_TIME_MS;
}

static void say_not_run(const struct acquisition *acquisition, enum message_event event,
                        const char *reason)
{
    const struct scheduled_run *run = run_of(acquisition);

    say_event(event, "%s is not run for %s (%s): %s", acquisition->location->shown, run->due_text,
              run->schedule.zone, reason);
}

/* Writes a message that says that the item has a different schedule, what the consequence is, and
 * what the user should check. Returns target. */
static char *change_text(char target[REASON_SIZE], const struct acquisition *acquisition,
                         const struct job_schedule *found, const char *consequence)
{
    const struct job_schedule *own = &run_of(acquisition)->schedule;

    (void)snprintf(
        target, REASON_SIZE,
        "its last run had the schedule \"%s\" (%s), not \"%s\" (%s)%.300s. A lock takes one "
        "schedule: check that every start has the same expression and time zone",
        found->expression, found->zone, own->expression, own->zone, consequence);
    return target;
}

/* Reports a late start that is skipped because the schedule was edited. */
static void say_may_repeat(const struct acquisition *acquisition, const struct job_schedule *found,
                           const char *why)
{
    char consequence[REASON_SIZE];
    char reason[REASON_SIZE];

    (void)snprintf(consequence, sizeof(consequence),
                   ". This start is late, and %.100s, so --at-most-once skips it as a possible "
                   "repeat; --again runs it anyway",
                   why);
    say_not_run(acquisition, MESSAGE_WARNING, change_text(reason, acquisition, found, consequence));
}

/* True if the run for this start's scheduled time is done. A later run overwrites the mark, so the
 * recorded runs are searched too. */
static bool is_own_time_done(const struct scheduled_run *run, int64_t mark_unix_ms,
                             const ddblock_job *job)
{
    for (size_t i = 0; i < job->run_count; i++) {
        if (job->runs[i].result == DDBLOCK_RESULT_SUCCEEDED && !job->runs[i].again &&
            job->runs[i].due_unix_ms == run->due_unix_ms) {
            return true;
        }
    }
    return schedule_is_own_mark(run, mark_unix_ms);
}

static void report_skip(const struct acquisition *acquisition, const ddblock_info *last,
                        const ddblock_job *job, const struct job_schedule *found, const char *done)
{
    const struct lock_options *options = acquisition->session->lock_options;
    const struct scheduled_run *run = &options->scheduled;
    bool at_most_once = options->acquire.at_most_once != 0;
    int64_t mark_unix_ms = at_most_once ? last->begun_unix_ms : last->done_unix_ms;
    bool is_own = is_own_time_done(run, mark_unix_ms, job);
    bool is_overtaken = !is_own && mark_unix_ms >= run->next_unix_ms;
    enum message_event event = is_own || is_overtaken ? MESSAGE_SKIPPED : MESSAGE_WARNING;
    char reason[REASON_SIZE];
    char time[UTC_TIME_SIZE];

    (void)utc_time(time, mark_unix_ms);
    if (job_schedule_differs(found, &run->schedule)) {
        (void)change_text(reason, acquisition, found, ", and counts for this time too");
    } else if (is_overtaken) {
        (void)snprintf(reason, sizeof(reason),
                       "the run for a later time, %s, came first. Check that the job ends before "
                       "its next time, and that the machines' clocks agree",
                       time);
    } else if (at_most_once && job_has_failed_for_good(last, job)) {
        event = MESSAGE_WARNING;
        (void)snprintf(reason, sizeof(reason),
                       "its run did not succeed, and --at-most-once forbids a second one; --again "
                       "repeats it by hand");
    } else if (!is_own) {
        (void)snprintf(reason, sizeof(reason),
                       "a run that was due at %s, by another schedule or none, counts for that "
                       "time too. Check the job's other starts; --again runs it anyway",
                       time);
    } else if (is_late(acquisition)) {
        event = options->quiet && !options->quiet_implied ? MESSAGE_DONE : MESSAGE_SKIPPED;
        (void)snprintf(
            reason, sizeof(reason),
            "this start is late for that time, whose run is done. Check that the scheduler has the "
            "same expression and time zone; if it retries on purpose, add --quiet");
    } else {
        say_event(MESSAGE_DONE, "%s: %s", acquisition->location->shown, done);
        return;
    }
    say_not_run(acquisition, event, reason);
}

void scheduled_report_skip(const struct acquisition *acquisition, const ddblock_info *last,
                           const ddblock_job *job, const char *done)
{
    struct job_schedule found = scheduled_found(acquisition->lock);

    report_skip(acquisition, last, job, &found, done);
}

bool scheduled_report_busy(const struct acquisition *acquisition, const ddblock_info *holder,
                           const char *cause)
{
    const struct lock_options *options = acquisition->session->lock_options;
    const struct scheduled_run *run = &options->scheduled;
    struct job_schedule found = scheduled_found(acquisition->lock);
    enum message_event event = options->quiet_implied ? MESSAGE_WARNING : MESSAGE_NOT_ACQUIRED;
    char reason[REASON_SIZE];

    if (run->due_unix_ms == 0 || options->acquire.again) {
        return false;
    }
    if (job_schedule_differs(&found, &run->schedule)) {
        event = options->quiet ? MESSAGE_WARNING : event; /* --quiet must not hide this */
        (void)change_text(reason, acquisition, &found, ", and the lock is held");
    } else if (!schedule_is_own_mark(run, holder->begun_unix_ms)) {
        (void)snprintf(reason, sizeof(reason),
                       "%.300s, but not for this time. Check that the job ends before its next "
                       "time, or give it a longer --wait",
                       cause);
    } else if (is_late(acquisition)) {
        (void)snprintf(
            reason, sizeof(reason),
            "this start is late for that time, and %.300s. That run is still working, or was "
            "killed and its lease has not ended; a longer --wait lets a restart take over. If this "
            "is not a restart, compare the scheduler's expression and time zone",
            cause);
    } else {
        return false;
    }
    say_not_run(acquisition, event, reason);
    return true;
}

/* This needs a separate read, because the condition of an acquisition cannot compare schedules, and
 * the acquisition itself would mark the run as begun. If the run is skipped, no acquisition
 * follows, so the read costs no extra request.
 *
 * After the schedule was edited, a run could repeat work that was done under the former schedule.
 * We cannot know when the edit happened, but two kinds of run do not count as a repeat: a start
 * that is punctual, because its scheduled time came after the edit, and a run that is due at least
 * three quarters of a period after the last one, as with --once-per. The shorter of the two
 * schedules' periods counts, because a skip stores nothing: with the longer one, a denser schedule
 * would lose run after run. */
enum scheduled_verdict scheduled_check(const struct acquisition *acquisition)
{
    const ddblock_acquire_options *options = &acquisition->session->lock_options->acquire;
    const struct scheduled_run *run = run_of(acquisition);
    ddblock_id id = location_id(acquisition->location);
    struct job_schedule found = {0};
    ddblock_info last = {0};
    ddblock_job job = {0};
    int64_t period_ms;

    if (run->due_unix_ms == 0 || !options->at_most_once || options->again ||
        !is_late(acquisition)) {
        return SCHEDULED_ACQUIRE;
    }
    if (scheduled_show(acquisition->session->store, &id, &last, &job, &found, NULL) != DDBLOCK_OK) {
        return SCHEDULED_UNKNOWN; /* the acquisition reports the failure, or waits for the store */
    }
    if (last.begun_unix_ms > clock_wall_ms() + CLOCK_SKEW_MS_MAX) {
        return SCHEDULED_ACQUIRE; /* a wrong clock must not block the job */
    }
    /* After --again, job.period_ms may already be that of the new schedule. */
    period_ms =
        least(found.last_gap_ms != 0 ? found.last_gap_ms : job.period_ms, options->gap_before_ms);
    if (job_schedule_differs(&found, &run->schedule) &&
        run->due_unix_ms < last.begun_unix_ms + period_ms / 4 * 3) {
        say_may_repeat(
            acquisition, &found,
            "its time is not at least three quarters of the shorter period after that run");
    } else if (schedule_is_own_mark(run, last.begun_unix_ms) ||
               (last.begun_unix_ms > run->due_unix_ms && last.begun_unix_ms <= clock_wall_ms())) {
        report_skip(acquisition, &last, &job, &found, "");
    } else {
        return SCHEDULED_ACQUIRE;
    }
    if (job.run_count > 0 && job.runs[0].result == DDBLOCK_RESULT_SUCCEEDED) {
        metrics_file_done_elsewhere();
    }
    return SCHEDULED_SKIP;
}

bool scheduled_may_run(const struct acquisition *acquisition, enum scheduled_verdict verdict)
{
    const struct scheduled_run *run = run_of(acquisition);
    struct job_schedule found = scheduled_found(acquisition->lock);
    char reason[REASON_SIZE];

    if (run->due_unix_ms == 0 || !job_schedule_differs(&found, &run->schedule)) {
        return true;
    }
    if (verdict == SCHEDULED_UNKNOWN) {
        say_may_repeat(acquisition, &found, "the time of that run could not be read");
        (void)ddblock_lock_set_result(acquisition->lock, DDBLOCK_RESULT_STOPPED, -1, NULL);
        return false;
    }
    say_event(MESSAGE_WARNING, "%s is run for %s (%s), but %s", acquisition->location->shown,
              run->due_text, run->schedule.zone, change_text(reason, acquisition, &found, ""));
    return true;
}
