/* job_report.c - a job with its last runs, for people and as JSON. */
#include "report/job_report.h"

#include <inttypes.h>
#include <signal.h>

#include "base/array.h"
#include "inspect/job_state.h"
#include "output/columns.h"
#include "output/exit.h"
#include "output/grid.h"
#include "output/json.h"
#include "output/message.h"
#include "report/report.h"

static const char *status_hint(int status)
{
    switch (status) {
    case EXIT_NOT_FOUND:
        return "; cron and systemd have a shorter PATH than your shell";
    case EXIT_SIGNAL + SIGKILL: /* the record of a run does not say who sent it */
        return ", which can come from ddblock, another process or the out-of-memory killer";
    default:
        return "";
    }
}

void job_explain_status(struct explained_statuses *explained, const ddblock_run *run)
{
    char text[RUN_TEXT_SIZE];
    char line[RUN_TEXT_SIZE + 80];
    const char *meaning = run_status_text(text, run);

    if (meaning != NULL && !explained->has[(uint8_t)run->exit_status]) {
        explained->has[(uint8_t)run->exit_status] = true;
        (void)snprintf(line, sizeof(line), "%d: %s%s", (int)run->exit_status, meaning,
                       status_hint(run->exit_status));
        columns_wrap(stdout, line, 2, grid_terminal_width());
    }
}

static void print_runs(const ddblock_job *job)
{
    static const struct grid_column columns[] = {
        {"STARTED", GRID_LEFT, false}, {"TOOK", GRID_LEFT, false}, {"ON", GRID_HOST, false},
        {"RESULT", GRID_LEFT, false},  {"EXIT", GRID_LEFT, true},  {"CAUSE", GRID_LEFT, true},
    };
    struct explained_statuses explained = {0};
    struct grid grid;

    grid_init(&grid, columns, ARRAY_SIZE(columns));
    for (size_t i = 0; i < job->run_count; i++) {
        const ddblock_run *run = &job->runs[i];
        char time[UTC_TIME_SIZE];
        char text[RUN_TEXT_SIZE];

        grid_add(&grid, utc_time(time, run->started_unix_ms));
        grid_add(&grid, run_took_text(text, run));
        grid_add(&grid, run->host);
        grid_add(&grid, ddblock_result_name(run->result));
        (void)snprintf(text, sizeof(text), "%" PRId32, run->exit_status);
        grid_add(&grid, run->exit_status >= 0 ? text : "");
        grid_add(&grid, run->again && run->result != DDBLOCK_RESULT_SKIPPED ? "--again" : "");
    }
    (void)putchar('\n');
    grid_print(&grid, true);
    grid_finish(&grid);
    for (size_t i = 0; i < job->run_count; i++) {
        job_explain_status(&explained, &job->runs[i]);
    }
}

/* Returns info with the actual times of the job's last runs in place of its "begun" and "done"
 * times. Those are less useful to a reader: they say when runs were due, and ignore runs with
 * --every or --again. */
static ddblock_info with_last_runs(ddblock_info info, const ddblock_job *job)
{
    if (job->success_unix_ms != 0) {
        info.done_unix_ms = job->success_unix_ms;
    }
    info.begun_unix_ms = job->runs[0].result == DDBLOCK_RESULT_SUCCEEDED
                             ? info.done_unix_ms
                             : job->runs[0].started_unix_ms;
    return info;
}

char *job_schedule_text(char target[SCHEDULE_TEXT_SIZE], const struct job_schedule *schedule)
{
    target[0] = '\0';
    if (schedule->id != 0) {
        (void)snprintf(target, SCHEDULE_TEXT_SIZE, "%s (%s)", schedule->expression, schedule->zone);
    }
    return target;
}

void job_report_print(const char *shown, const ddblock_info *info, const ddblock_job *job,
                      const struct job_schedule *schedule, int64_t now_unix_ms)
{
    ddblock_info lock = job->run_count > 0 ? with_last_runs(*info, job) : *info;
    bool looks_dead = holder_looks_dead(info, job, now_unix_ms);
    char period[RUN_TEXT_SIZE];
    char text[SCHEDULE_TEXT_SIZE];

    report_print(stdout, shown, &lock, looks_dead, now_unix_ms);
    if (schedule->id != 0) {
        (void)printf("schedule      %s\n", job_schedule_text(text, schedule));
    }
    if (schedule->overdue_after_ms != 0) {
        (void)printf("overdue after %s\n", job_period_text(period, schedule->overdue_after_ms));
    }
    if (job->period_ms > 0) {
        (void)printf("every         %s%s\n", job_period_text(period, job->period_ms),
                     job_is_overdue(job, now_unix_ms) ? ", overdue" : "");
    }
    if (job_is_damaged(job)) {
        report_print_words(stdout, "damaged job", job_damage_text(info));
    }
    if (looks_dead) {
        report_print_words(stdout, "what to do",
                           "Check that its work has stopped, and whether it was finished. The next "
                           "run takes the lock over by itself; \"ddblock break\" frees it now.");
    }
    if (job->run_count > 0) {
        print_runs(job);
    }
}

/* Prints a JSON member, unless the number is below min, which means "unknown". */
static void print_number(FILE *stream, const char *name, int64_t number, int64_t min)
{
    if (number >= min) {
        (void)fprintf(stream, ",\"%s\":%" PRId64, name, number);
    }
}

static void print_run_json(FILE *stream, const ddblock_run *run)
{
    char host[6 * sizeof(run->host) + 3]; /* a byte takes "\uXXXX" at most */

    (void)json_quote(host, sizeof(host), run->host, strlen(run->host));
    (void)fprintf(stream, "{\"result\":\"%s\"", ddblock_result_name(run->result));
    print_number(stream, "exit_status", run->exit_status, 0);
    (void)fprintf(stream, ",\"host\":%s", host);
    print_number(stream, "started_unix_ms", run->started_unix_ms, 1);
    print_number(stream, "due_unix_ms", run->due_unix_ms, 1);
    print_number(stream, "took_ms", run->took_ms, 0);
    (void)fprintf(stream, ",\"again\":%s}", run->again ? "true" : "false");
}

void job_json_print(FILE *stream, const ddblock_info *info, const ddblock_job *job,
                    const struct job_schedule *schedule, int64_t now_unix_ms)
{
    (void)fprintf(stream, "\"state\":\"%s\",\"overdue\":%s", job_state_word(info, job, now_unix_ms),
                  job_is_overdue(job, now_unix_ms) ? "true" : "false");
    print_number(stream, "period_ms", job->period_ms, 1);
    print_number(stream, "success_unix_ms", job->success_unix_ms, 1);
    print_number(stream, "overdue_unix_ms", job->overdue_unix_ms, 1);
    /* The expression and the zone contain no characters that JSON must escape. */
    if (schedule->id != 0) {
        (void)fprintf(stream, ",\"schedule\":\"%s\",\"zone\":\"%s\"", schedule->expression,
                      schedule->zone);
    }
    print_number(stream, "overdue_after_ms", schedule->overdue_after_ms, 1);
    if (job_is_damaged(job)) {
        const char *damage = job_damage_text(info);
        char quoted[256];

        (void)json_quote(quoted, sizeof(quoted), damage, strlen(damage));
        (void)fprintf(stream, ",\"defect\":%s", quoted);
    }
    (void)fputs(",\"runs\":[", stream);
    for (size_t i = 0; i < job->run_count; i++) {
        (void)fputs(i > 0 ? "," : "", stream);
        print_run_json(stream, &job->runs[i]);
    }
    (void)fputc(']', stream);
}
