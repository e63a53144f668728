/* job_info.c - derives the state of a job from its lock's item. docs/protocol.md, "Outcomes of
 * jobs". */
#include "engine/inspect/job_info.h"

#include "base/clock.h"

_Static_assert(JOB_LOG_MAX <= DDBLOCK_JOB_RUNS && JOB_HOST_SIZE_MAX < sizeof((ddblock_run){0}.host),
               "the public struct holds a whole log");

/* What a lock file knows of its holder overrides the wall clocks. */
static bool looks_dead(const struct record *record, int64_t now_unix_ms)
{
    return record->abandoned ||
           (!record->guarded && liveness_reached(record->acquired_time_unix_ms, record->lease_ms,
                                                 now_unix_ms) == LIVENESS_DEAD);
}

static bool has_holder(const struct record *record, int64_t now_unix_ms)
{
    return record_is_held(record) && record_pause(record, now_unix_ms).state == PAUSE_NONE;
}

/* True if the item's mark of success belongs to the run at this index. Several runs can have the
 * same due time; the mark then belongs to the newest of them. */
static bool is_marked(const struct job_log *log, size_t index, const struct record *record)
{
    for (size_t i = 0; i <= index; i++) {
        if (log->entries[i].cause == JOB_ONCE &&
            log->entries[i].due_unix_ms == record->runs.done_unix_ms) {
            return i == index;
        }
    }
    return false;
}

/* Infers the result of a run that has recorded no outcome. */
static void conclude(struct job_log *log, size_t index, const struct record *record,
                     int64_t now_unix_ms)
{
    struct job_entry *entry = &log->entries[index];
    bool has_token = index == 0 && log->token == record->token;

    if (is_marked(log, index, record)) {
        entry->result = DDBLOCK_RESULT_SUCCEEDED;
    } else if (!has_token || !has_holder(record, now_unix_ms)) {
        entry->result = DDBLOCK_RESULT_LOST;
    } else if (looks_dead(record, now_unix_ms)) {
        entry->result = DDBLOCK_RESULT_DIED;
        if (record->acquired_time_unix_ms > entry->started_unix_ms) {
            entry->took_ms = record->acquired_time_unix_ms - entry->started_unix_ms;
        }
    }
}

/* True if the marks come from a run that is missing from the log, such as a run by an older version
 * of ddblock. */
static bool has_unrecorded_run(const struct record *record, const struct job_log *log)
{
    int64_t begun_unix_ms = record->runs.begun_unix_ms;
    const struct job_entry *newest = &log->entries[0];

    if (begun_unix_ms == 0 || log->count == 0) {
        return begun_unix_ms != 0;
    }
    return log->token != record->token &&
           (newest->cause == JOB_ONCE ? begun_unix_ms != newest->due_unix_ms
                                      : begun_unix_ms > newest->started_unix_ms);
}

static void add_unrecorded_run(struct job_log *log, const struct record *record)
{
    bool ended = record_is_free(record) && record->runs.done_unix_ms != record->runs.begun_unix_ms;
    struct job_entry entry = {
        .started_unix_ms = record->runs.begun_unix_ms,
        .due_unix_ms = record->runs.begun_unix_ms,
        .period_ms = log->count > 0 ? log->entries[0].period_ms : 0,
        .took_ms = -1,
        .exit_status = -1,
        .result = ended ? DDBLOCK_RESULT_FAILED : DDBLOCK_RESULT_RUNNING,
        .cause = JOB_ONCE,
    };

    job_entry_set_host(&entry, record_owner(record));
    job_log_push(log, &entry, NULL);
    log->token = record->token;
}

static ddblock_run run_of(const struct job_entry *entry)
{
    ddblock_run run = {
        .result = entry->result,
        .exit_status = entry->exit_status,
        .started_unix_ms = entry->started_unix_ms,
        .due_unix_ms = entry->due_unix_ms,
        .took_ms = entry->took_ms,
        .again = entry->cause == JOB_AGAIN,
    };

    memcpy(run.host, entry->host, sizeof(entry->host));
    return run;
}

/* Records the time of a success if it is the latest so far. A success that is dated in the future
 * is ignored, because the job could not become overdue before that date. */
static void note_success(ddblock_job *job, int64_t unix_ms, int64_t now_unix_ms)
{
    if (unix_ms > job->success_unix_ms && unix_ms <= now_unix_ms + CLOCK_SKEW_MS_MAX) {
        job->success_unix_ms = unix_ms;
    }
}

static int64_t overdue_at(const ddblock_job *job, int64_t now_unix_ms)
{
    int64_t since_unix_ms = job->success_unix_ms != 0 ? job->success_unix_ms : job->first_unix_ms;

    if (job->runs[0].result == DDBLOCK_RESULT_SKIPPED) {
        return job->runs[0].started_unix_ms;
    }
    if (job->period_ms == 0) {
        return 0;
    }
    if (since_unix_ms > now_unix_ms + CLOCK_SKEW_MS_MAX) {
        /* The recorded runs are dated in the future, and their marks may keep the job from running.
         * So report it as overdue now. */
        return now_unix_ms;
    }
    return since_unix_ms + job->period_ms + job->period_ms / 4;
}

static bool has_gaps(const struct job_entry *entry)
{
    return entry->gaps.after_ms != 0;
}

/* Returns the newest run if it was started by a schedule, and otherwise NULL. Such a run has
 * recorded the gaps to the previous and next scheduled times. Manual runs (JOB_AGAIN) that have no
 * gaps are ignored. */
static const struct job_entry *newest_scheduled(const struct job_log *log)
{
    for (size_t i = 0; i < log->count; i++) {
        if (has_gaps(&log->entries[i]) || log->entries[i].cause != JOB_AGAIN) {
            return has_gaps(&log->entries[i]) ? &log->entries[i] : NULL;
        }
    }
    return NULL;
}

/* Returns the duration of the longest successful run in the log, or -1 if there is none. */
static int64_t usual_duration_ms(const struct job_log *log)
{
    int64_t longest_ms = -1;

    for (size_t i = 0; i < log->count; i++) {
        const struct job_entry *entry = &log->entries[i];

        if (entry->result == DDBLOCK_RESULT_SUCCEEDED && entry->took_ms > longest_ms) {
            longest_ms = entry->took_ms;
        }
    }
    return longest_ms;
}

/* Returns when the job becomes overdue if this entry's run is the last that ever starts. */
static int64_t deadline_of_later(const struct job_log *log, const struct job_entry *entry,
                                 int64_t usual_ms)
{
    const struct job_gaps *gaps = &entry->gaps;

    if (log->schedule.overdue_after_ms != 0) {
        return entry->due_unix_ms + gaps->after_ms + log->schedule.overdue_after_ms;
    }
    return entry->due_unix_ms + (usual_ms > 0 ? usual_ms : 0) +
           (gaps->alarm_ms != 0 ? gaps->alarm_ms : gaps->after_ms + gaps->after_ms / 4);
}

/* Returns when the job becomes overdue if no run follows the successful run at this index. It uses
 * the gaps between scheduled times that this run recorded or, for a manual run, those of an earlier
 * run. If no gaps apply, it uses the run's period. */
static int64_t deadline_after(const struct job_log *log, size_t index, int64_t usual_ms)
{
    const struct job_entry *success = &log->entries[index];
    int64_t end_unix_ms = success->started_unix_ms + (success->took_ms > 0 ? success->took_ms : 0);
    int64_t grace_ms = log->schedule.overdue_after_ms != 0 ? log->schedule.overdue_after_ms
                                                           : success->period_ms / 4;

    for (size_t i = index; i < log->count; i++) {
        const struct job_entry *entry = &log->entries[i];

        if (has_gaps(entry) && entry->due_unix_ms + entry->gaps.after_ms > success->due_unix_ms) {
            return deadline_of_later(log, entry, usual_ms);
        }
        if (entry->cause != JOB_AGAIN) {
            break;
        }
    }
    return success->period_ms > 0 ? end_unix_ms + success->period_ms + grace_ms : INT64_MAX;
}

/* Returns when the job becomes overdue because this run has not succeeded. This deadline matters if
 * the job or its schedule is new, so that no earlier success provides one. Unless overdue_after_ms
 * is set, a first run may keep running until the next run is due. */
static int64_t deadline_of(const struct job_log *log, const struct job_entry *entry,
                           int64_t usual_ms)
{
    int64_t own_unix_ms =
        entry->started_unix_ms > entry->due_unix_ms ? entry->started_unix_ms : entry->due_unix_ms;
    int64_t later_unix_ms;

    if (log->schedule.overdue_after_ms != 0) {
        return entry->due_unix_ms + log->schedule.overdue_after_ms;
    }
    if (usual_ms < 0) {
        usual_ms = entry->result == DDBLOCK_RESULT_RUNNING ? entry->gaps.after_ms : 0;
    }
    own_unix_ms += usual_ms + entry->gaps.before_ms / 4;
    later_unix_ms = deadline_of_later(log, entry, usual_ms);
    return own_unix_ms < later_unix_ms ? own_unix_ms : later_unix_ms;
}

static bool is_in_future(const struct job_entry *entry, int64_t now_unix_ms)
{
    return entry->started_unix_ms > now_unix_ms + CLOCK_SKEW_MS_MAX;
}

/* Returns the index of the successful run with the latest due time, or log->count if there is none.
 * That is the newest success, unless the newest is a manual run that waited for the lock while a
 * run with a later due time succeeded. */
static size_t last_success(const struct job_log *log, int64_t now_unix_ms)
{
    size_t last = log->count;

    for (size_t i = 0; i < log->count; i++) {
        const struct job_entry *entry = &log->entries[i];

        if (entry->result != DDBLOCK_RESULT_SUCCEEDED || is_in_future(entry, now_unix_ms)) {
            continue;
        }
        if (last == log->count || entry->due_unix_ms > log->entries[last].due_unix_ms) {
            last = i;
        }
        if (entry->cause != JOB_AGAIN) {
            break;
        }
    }
    return last;
}

/* For a job with a schedule, returns when it becomes overdue. Each scheduled time since the last
 * success has a deadline, and this is the earliest of them. Runs that are dated in the future do
 * not count. Returns INT64_MAX if the log has too little information. */
static int64_t scheduled_overdue_at(const struct job_log *log, int64_t now_unix_ms)
{
    int64_t usual_ms = usual_duration_ms(log);
    size_t success = last_success(log, now_unix_ms);
    bool succeeded = success < log->count;
    int64_t covered_unix_ms = succeeded ? log->entries[success].due_unix_ms : 0;
    int64_t earliest_unix_ms = succeeded ? deadline_after(log, success, usual_ms) : INT64_MAX;

    for (size_t i = 0; i < success; i++) {
        const struct job_entry *entry = &log->entries[i];

        if (has_gaps(entry) && entry->cause != JOB_AGAIN && entry->due_unix_ms > covered_unix_ms &&
            !is_in_future(entry, now_unix_ms)) {
            int64_t unix_ms = deadline_of(log, entry, usual_ms);

            earliest_unix_ms = unix_ms < earliest_unix_ms ? unix_ms : earliest_unix_ms;
        }
    }
    return earliest_unix_ms;
}

static void follow_schedule(ddblock_job *job, const struct job_log *log, int64_t now_unix_ms)
{
    const struct job_entry *newest = newest_scheduled(log);
    int64_t overdue_unix_ms;

    if (newest == NULL) {
        return;
    }
    overdue_unix_ms = scheduled_overdue_at(log, now_unix_ms);
    if (overdue_unix_ms != INT64_MAX) {
        job->overdue_unix_ms = overdue_unix_ms;
    }
    job->period_ms = newest->gaps.after_ms;
}

/* A job is not overdue while it is paused. */
static int64_t after_pause(int64_t overdue_unix_ms, struct pause_status pause)
{
    return overdue_unix_ms != 0 && overdue_unix_ms < pause.end_unix_ms ? pause.end_unix_ms
                                                                       : overdue_unix_ms;
}

/* True for a job whose runs cannot be read, or whose lock nobody can acquire. */
static bool is_damaged(const struct record *record, const struct job_log *log)
{
    bool is_job = log->count > 0 || record->runs.begun_unix_ms != 0;

    return log->unreadable ||
           (is_job && (record->kind != RECORD_FAIL_OPEN || record->token == TOKEN_MAX));
}

void job_info_fill(ddblock_job *job, const struct record *record, const struct job_log *log,
                   int64_t now_unix_ms)
{
    struct job_log runs = log != NULL ? *log : (struct job_log){0};

    memset(job, 0, sizeof(*job));
    if (is_damaged(record, &runs)) {
        job->overdue_unix_ms = now_unix_ms;
        return;
    }
    if (record->kind != RECORD_FAIL_OPEN) {
        return;
    }
    if (has_unrecorded_run(record, &runs)) {
        add_unrecorded_run(&runs, record);
    }
    note_success(job, record->runs.done_unix_ms, now_unix_ms);
    for (size_t i = 0; i < runs.count; i++) {
        struct job_entry *entry = &runs.entries[i];

        if (entry->result == DDBLOCK_RESULT_RUNNING) {
            conclude(&runs, i, record, now_unix_ms);
        }
        if (entry->result == DDBLOCK_RESULT_SUCCEEDED) {
            note_success(job, entry->started_unix_ms + (entry->took_ms > 0 ? entry->took_ms : 0),
                         now_unix_ms);
        }
        if (i == 0 || entry->started_unix_ms < job->first_unix_ms) {
            job->first_unix_ms = entry->started_unix_ms;
        }
        if (job->period_ms == 0) {
            job->period_ms = entry->period_ms;
        }
        job->runs[i] = run_of(entry);
    }
    job->run_count = runs.count;
    job->overdue_unix_ms = overdue_at(job, now_unix_ms);
    follow_schedule(job, &runs, now_unix_ms);
    job->overdue_unix_ms = after_pause(job->overdue_unix_ms, record_pause(record, now_unix_ms));
}
