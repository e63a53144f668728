/* job_state.h - determines the state of a job, and describes its runs. */
#ifndef INSPECT_JOB_STATE_H
#define INSPECT_JOB_STATE_H

#include <ddblock/ddblock.h>
#include <stdbool.h>

/* True if the job's item is damaged, so that the job cannot run or its runs cannot be read. Nothing
 * else is known about such a job, and it counts as overdue. */
bool job_is_damaged(const ddblock_job *job);

/* Describes what is wrong with the item of a damaged job, in a clause such as "it has lost its
 * fencing token". */
const char *job_damage_text(const ddblock_info *info);

/* False if the lock does not belong to a job. */
bool job_exists(const ddblock_job *job);

/* True if a run that was due has not succeeded in time, and the job is not paused. */
bool job_is_overdue(const ddblock_job *job, int64_t now_unix_ms);

/* True if the job is overdue, or its state is "failed". */
bool job_needs_attention(const ddblock_info *info, const ddblock_job *job, int64_t now_unix_ms);

/* Returns the first of these states that applies: "damaged", "paused", "running", "failed",
 * "overdue", "ok". The job must exist. */
const char *job_state_word(const ddblock_info *info, const ddblock_job *job, int64_t now_unix_ms);

/* Returns the newest run that has ended, or NULL. The job may be NULL. */
const ddblock_run *job_last_ended(const ddblock_job *job);

/* True if the lock is held, but its heartbeats seem to have stopped. That is only a hint for
 * people, since it compares the wall clocks of two machines. */
bool holder_looks_dead(const ddblock_info *info, const ddblock_job *job, int64_t now_unix_ms);

enum attempt {
    ATTEMPT_SUCCEEDED, /* or a run with --again has succeeded since */
    ATTEMPT_RUNNING,   /* it has no outcome; only watching it shows whether it is alive */
    ATTEMPT_FAILED,    /* it has ended in any other way */
};

/* Returns what has become of the newest attempt at the run with this due time. */
enum attempt job_attempt(const ddblock_info *info, const ddblock_job *job, int64_t due_unix_ms,
                         int64_t now_unix_ms);

enum { RUN_TEXT_SIZE = 64 };

/* The following functions return the text for a table cell. The result is either target or a string
 * constant. */

/* Formats a period as it is written in an option: "1d", "90s"; "-" for 0. */
const char *job_period_text(char target[RUN_TEXT_SIZE], int64_t ms);

/* Formats a time as an age, such as "5 h ago", or "in 5 h" if a clock is wrong. 0 is "never". */
char *run_age_text(char target[RUN_TEXT_SIZE], int64_t unix_ms, int64_t now_unix_ms);

/* Formats the run's duration: "12 min"; "12 min+" if the run died after at least that long; "-" if
 * it is still running or the duration is unknown. */
char *run_took_text(char target[RUN_TEXT_SIZE], const ddblock_run *run);

/* The exit status of a run that ended by itself; otherwise a word such as "died", or "-". */
char *run_exit_text(char target[RUN_TEXT_SIZE], const ddblock_run *run);

/* What the exit status of a failed run suggests, such as "probably killed by SIGKILL"; NULL if the
 * status has no conventional meaning. */
const char *run_status_text(char target[RUN_TEXT_SIZE], const ddblock_run *run);

/* Describes how the run ended: "succeeded", "failed (43)", "failed (127, command probably not
 * found)" or "died". */
char *run_outcome_text(char target[RUN_TEXT_SIZE], const ddblock_run *run);

#endif
