/* lock_json.h - a lock's item as JSON (RFC 8259), for programs. */
#ifndef REPORT_LOCK_JSON_H
#define REPORT_LOCK_JSON_H

#include <ddblock/ddblock.h>
#include <stdio.h>

#include "conventions/job_schedule.h"

/* Writes the opening brace of an object, and the members that identify the lock. Keys are written
 * as on a command line. */
void lock_json_begin(FILE *stream, const ddblock_id *id);

/* Writes a comma and the member "pause", if the lock is paused. */
void lock_json_pause(FILE *stream, const ddblock_info *info, int64_t now_unix_ms);

/* Writes an object and a newline. Members whose values are unknown are left out. stale is 1 or 0,
 * or -1 if staleness was not checked. */
void lock_json_print(FILE *stream, const ddblock_id *id, const ddblock_info *info, int stale);

/* Like lock_json_print, without "stale", and with the member "job" if the lock belongs to a job. */
void lock_json_print_with_job(FILE *stream, const ddblock_id *id, const ddblock_info *info,
                              const ddblock_job *job, const struct job_schedule *schedule);

/* What lock_json_print writes, for the help of the commands. */
#define LOCK_JSON_HELP                                                                             \
    "JSON: lock, key_type, sort and sort_key_type (if there is a sort key), state\n"               \
    "(held, stale, fail-closed, free, no lock), owner, token, lease_ms,\n"                         \
    "written_unix_ms, held_since_unix_ms, stale, begun_unix_ms, done_unix_ms and\n"                \
    "done_slot (with --schedule, --once-per or --slot), stopped_pid (show only: the\n"             \
    "holder of a lock in a file, if it is stopped), waiters (with --fair), data\n"                 \
    "(data_base64 if it is not UTF-8), pause (until_unix_ms, by, reason) and defect.\n"            \
    "Members without a value are left out. Binary keys are base64, as on the command\n"            \
    "line.\n"

#endif
