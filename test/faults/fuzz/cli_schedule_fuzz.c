/* cli_schedule_fuzz.c - any text as the expression of --schedule; the first two bytes choose the
 * time. A run that is found is the one for its whole time, and the neighbour of its neighbours. A
 * second line is the value of TZ. The item must be able to store what is found. */
#include "fuzz.h"

#include "schedule/schedule.h"
#include "store/job_log.h"

/* The hours around a change of the clocks, and the months after it. */
#define START_UNIX_MS INT64_C(1774735200000) /* 2026-03-28T22:00:00Z */

static struct scheduled_run run_at(const char *text, int64_t now_unix_ms)
{
    struct scheduled_run run = {0};

    assert(schedule_find_run("--x", text, now_unix_ms, &run, NULL) == DDBLOCK_OK);
    return run;
}

static void check_stored(const struct scheduled_run *run)
{
    struct job_log log = {.count = 1, .schedule = run->schedule};
    struct job_log read = {0};
    struct job_lines lines;

    log.entries[0] = (struct job_entry){
        .started_unix_ms = run->due_unix_ms,
        .gaps = {1, run->next_unix_ms - run->due_unix_ms, run->alarm_ms},
        .cause = JOB_ONCE,
    };
    job_log_format(&log, &lines);
    for (size_t i = 0; i < lines.count; i++) {
        job_log_read(&read, lines.lines[i]);
    }
    assert(read.schedule.id != 0 && read.schedule.id == run->schedule.id);
    assert(strcmp(read.schedule.expression, run->schedule.expression) == 0);
    assert(strcmp(read.schedule.zone, run->schedule.zone) == 0);
    assert(read.entries[0].gaps.alarm_ms == run->alarm_ms);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct bytes input = bytes_from(data, size);
    int64_t days = fuzz_take(&input);
    int64_t now_unix_ms = START_UNIX_MS + days * 86400000 + fuzz_take(&input) * INT64_C(97001);
    char *text = fuzz_string(input);
    char *zone = strchr(text, '\n');
    struct scheduled_run run = {0};
    ddblock_error error = {0};

    if (zone != NULL) {
        *zone++ = '\0';
    }
    (void)setenv("TZ", zone != NULL ? zone : "CET-1CEST,M3.5.0,M10.5.0/3", 1);
    if (schedule_find_run("--x", text, now_unix_ms, &run, &error) != DDBLOCK_OK) {
        assert(error.status == DDBLOCK_INVALID && strncmp(error.message, "--x: ", 5) == 0);
    } else if (zone != NULL) { /* a rule can change the clocks more often than any real zone */
        check_stored(&run);
    } else {
        check_stored(&run);
        assert(run.previous_unix_ms < run.due_unix_ms);
        assert(run.due_unix_ms <= now_unix_ms + SCHEDULE_EARLY_MS);
        assert(run.next_unix_ms > now_unix_ms + SCHEDULE_EARLY_MS / 2);
        assert(run_at(text, run.due_unix_ms).due_unix_ms == run.due_unix_ms);
        assert(run_at(text, run.next_unix_ms).previous_unix_ms == run.due_unix_ms);
    }
    free(text);
    return 0;
}
