/* job_log.c - the outcomes of a job's last runs: their format, and which of them are kept. */
#include "store/job_log.h"

#include <inttypes.h>
#include <stdio.h>

#include "base/text.h"
#include "wire/decimal.h"

/* The letter of each ddblock_result. */
static const char RESULTS[] = "rsftildk";
static const char CAUSES[] = {JOB_ONCE, JOB_EVERY, JOB_AGAIN, '\0'};

_Static_assert(sizeof(RESULTS) == DDBLOCK_RESULT_SKIPPED + 2, "a letter for each result");

static struct bytes write_entry(const struct job_entry *entry, char text[JOB_LINE_SIZE])
{
    (void)snprintf(text, JOB_LINE_SIZE,
                   "%c%c %" PRId64 " %" PRId64 " %" PRId64 " %" PRId64 " %" PRId32 " %s",
                   (char)entry->cause, RESULTS[entry->result], entry->started_unix_ms,
                   entry->started_unix_ms - entry->due_unix_ms, entry->period_ms, entry->took_ms,
                   entry->exit_status, entry->host);
    return bytes_from_string(text);
}

/* Writes the line with a run's gaps. It is a separate line, which older versions ignore, and it
 * identifies the run by its start time. */
static struct bytes write_gaps(const struct job_entry *entry, char text[JOB_LINE_SIZE])
{
    (void)snprintf(text, JOB_LINE_SIZE, "g %" PRId64 " %" PRId64 " %" PRId64,
                   entry->started_unix_ms, entry->gaps.before_ms, entry->gaps.after_ms);
    return bytes_from_string(text);
}

static struct bytes write_alarm(const struct job_entry *entry, char text[JOB_LINE_SIZE])
{
    (void)snprintf(text, JOB_LINE_SIZE, "q %" PRId64 " %" PRId64, entry->started_unix_ms,
                   entry->gaps.alarm_ms);
    return bytes_from_string(text);
}

static struct bytes write_schedule(const struct job_schedule *schedule, char text[JOB_LINE_SIZE])
{
    (void)snprintf(text, JOB_LINE_SIZE, "s %" PRIu32 " %" PRId64 " %s %s", schedule->id,
                   schedule->overdue_after_ms, schedule->zone, schedule->expression);
    return bytes_from_string(text);
}

static bool is_alike(const struct job_entry *a, const struct job_entry *b)
{
    return a->cause == JOB_ONCE && b->cause == JOB_ONCE &&
           (a->result == DDBLOCK_RESULT_SUCCEEDED) == (b->result == DDBLOCK_RESULT_SUCCEEDED);
}

/* True if this run's gaps, the times to the neighbouring scheduled times, must be stored. In a
 * series of successes or of failures, the overdue alarm needs only the first and the last run. It
 * also needs the job's second newest run, in case the newest ran on a host with a wrong clock.
 * Omitting the other runs' gaps keeps the item within one DynamoDB write unit. */
static bool needs_gaps(const struct job_log *log, size_t index)
{
    const struct job_entry *entry = &log->entries[index];

    return entry->gaps.after_ms != 0 &&
           (index < 2 || index + 1 == log->count || !is_alike(entry, entry - 1) ||
            !is_alike(entry, entry + 1));
}

void job_log_format(const struct job_log *log, struct job_lines *ret_lines)
{
    size_t count = 0;

    for (size_t i = 0; i < log->count; i++) {
        const struct job_entry *entry = &log->entries[i];

        ret_lines->lines[count] = write_entry(entry, ret_lines->texts[count]);
        count++;
        if (needs_gaps(log, i)) {
            ret_lines->lines[count] = write_gaps(entry, ret_lines->texts[count]);
            count++;
        }
        if (needs_gaps(log, i) && entry->gaps.alarm_ms != 0) {
            ret_lines->lines[count] = write_alarm(entry, ret_lines->texts[count]);
            count++;
        }
        if (i == 0 && log->schedule.id != 0) {
            ret_lines->lines[count] = write_schedule(&log->schedule, ret_lines->texts[count]);
            count++;
        }
    }
    ret_lines->count = count;
}

/* Takes the next field, which ends with a blank. Returns no bytes if there is none. */
static struct bytes take_field(struct bytes *rest)
{
    const uint8_t *end = rest->size > 0 ? memchr(rest->data, ' ', rest->size) : NULL;
    struct bytes field = {0};

    if (end != NULL) {
        field = bytes_from(rest->data, (size_t)(end - rest->data));
        *rest = bytes_from(end + 1, rest->size - field.size - 1);
    }
    return field;
}

static bool take_number(struct bytes *rest, int64_t min, int64_t max, int64_t *ret_number)
{
    struct bytes field = take_field(rest);

    return field.size > 0 && decimal_to_int64(field, ret_number) && *ret_number >= min &&
           *ret_number <= max;
}

static bool parse(struct bytes text, struct job_entry *entry)
{
    struct bytes letters = take_field(&text);
    const char *result = NULL;
    int64_t waited_ms = 0;
    int64_t exit_status = 0;

    if (letters.size != 2 || memchr(CAUSES, letters.data[0], sizeof(CAUSES) - 1) == NULL) {
        return false;
    }
    result = memchr(RESULTS, letters.data[1], sizeof(RESULTS) - 1);
    if (result == NULL || !take_number(&text, 1, RUN_NUMBER_MAX, &entry->started_unix_ms) ||
        !take_number(&text, -RUN_NUMBER_MAX, RUN_NUMBER_MAX, &waited_ms) ||
        !take_number(&text, 0, RUN_NUMBER_MAX, &entry->period_ms) ||
        !take_number(&text, -1, RUN_NUMBER_MAX, &entry->took_ms) ||
        !take_number(&text, -1, INT32_MAX, &exit_status) || !text_is_utf8(text)) {
        return false;
    }
    entry->cause = (enum job_cause)letters.data[0];
    entry->result = (ddblock_result)(result - RESULTS);
    entry->due_unix_ms = entry->started_unix_ms - waited_ms;
    entry->exit_status = (int32_t)exit_status;
    text_copy(entry->host, sizeof(entry->host), text);
    return strchr(entry->host, '\n') == NULL;
}

static void parse_gaps(struct bytes text, struct job_entry *entry)
{
    struct job_gaps gaps = {0};
    int64_t started_unix_ms = 0;

    if (take_number(&text, entry->started_unix_ms, entry->started_unix_ms, &started_unix_ms) &&
        take_number(&text, 1, RUN_NUMBER_MAX, &gaps.before_ms) && text.size > 0 &&
        decimal_to_int64(text, &gaps.after_ms) && once_mark(gaps.after_ms) != 0) {
        entry->gaps = gaps;
    }
}

static void parse_alarm(struct bytes text, struct job_entry *entry)
{
    int64_t after_ms = entry->gaps.after_ms;
    int64_t started_unix_ms = 0;
    int64_t alarm_ms = 0;

    if (take_number(&text, entry->started_unix_ms, entry->started_unix_ms, &started_unix_ms) &&
        text.size > 0 && decimal_to_int64(text, &alarm_ms) && alarm_ms > after_ms &&
        alarm_ms < after_ms + after_ms / 4) {
        entry->gaps.alarm_ms = alarm_ms;
    }
}

/* Copies a text and returns true if it is not empty, fits, and is printable ASCII without quotes
 * and backslashes. Such a text needs no escaping in a message or in JSON. */
static bool copy_plain(char *target, size_t size, struct bytes text)
{
    for (size_t i = 0; i < text.size; i++) {
        if (text.data[i] < ' ' || text.data[i] > '~' || strchr("\"\\", text.data[i]) != NULL) {
            return false;
        }
    }
    text_copy(target, size, text);
    return text.size > 0 && text.size < size;
}

/* Parses a schedule line, which belongs to the last entry that was read. It becomes log->schedule
 * only if all newer runs were started by hand. Any other newer run replaces the schedule, even if
 * that run has no schedule of its own. */
static void parse_schedule(struct bytes text, struct job_log *log)
{
    struct job_schedule schedule = {0};
    bool is_current = log->schedule.id == 0;
    int64_t id = 0;

    if (!take_number(&text, 1, UINT32_MAX, &id) ||
        !take_number(&text, 0, RUN_NUMBER_MAX, &schedule.overdue_after_ms) ||
        !copy_plain(schedule.zone, sizeof(schedule.zone), take_field(&text)) ||
        !copy_plain(schedule.expression, sizeof(schedule.expression), text)) {
        return;
    }
    schedule.id = (uint32_t)id;
    for (size_t i = 0; i + 1 < log->count; i++) {
        is_current = is_current && log->entries[i].cause == JOB_AGAIN;
    }
    if (is_current) {
        log->schedule = schedule;
    } else if (log->former.id == 0) {
        log->former = schedule;
    }
}

/* Adds an entry as the oldest one. If the log is full, the entry is dropped, unless the log has no
 * successful run: then the entry replaces the oldest one. So the log keeps the job's latest success
 * or, if there is none, its first run. It also keeps the first run of a schedule after that one,
 * because the job has been overdue since that run's deadline, however many failures follow. */
static void add_oldest(struct job_log *log, const struct job_entry *entry)
{
    struct job_entry *oldest = &log->entries[JOB_LOG_MAX - 1];

    /* A run that was started by hand may have no period. It then inherits the period of an older
     * run, so that the job's period is still known when the older run leaves the log. */
    for (size_t i = 0; i < log->count; i++) {
        if (log->entries[i].cause == JOB_AGAIN && log->entries[i].period_ms == 0) {
            log->entries[i].period_ms = entry->period_ms;
        }
    }
    if (log->count < JOB_LOG_MAX) {
        log->entries[log->count++] = *entry;
        return;
    }
    for (size_t i = 0; i < log->count; i++) {
        if (log->entries[i].result == DDBLOCK_RESULT_SUCCEEDED) {
            return;
        }
    }
    if (oldest->cause != JOB_AGAIN && oldest->gaps.after_ms != 0) {
        oldest[-1] = *oldest;
    }
    *oldest = *entry;
}

void job_log_read(struct job_log *log, struct bytes text)
{
    struct job_entry entry = {0};
    struct bytes letter;

    if (parse(text, &entry)) {
        add_oldest(log, &entry);
        return;
    }
    letter = take_field(&text);
    if (log->count == 0 || letter.size != 1) {
        return;
    }
    if (letter.data[0] == 'g') {
        parse_gaps(text, &log->entries[log->count - 1]);
    } else if (letter.data[0] == 'q') {
        parse_alarm(text, &log->entries[log->count - 1]);
    } else if (letter.data[0] == 's') {
        parse_schedule(text, log);
    }
}

void job_log_push(struct job_log *log, const struct job_entry *entry,
                  const struct job_schedule *schedule)
{
    struct job_log longer = {.token = log->token, .count = 1, .entries = {*entry}};

    for (size_t i = 0; i < log->count; i++) {
        add_oldest(&longer, &log->entries[i]);
    }
    if (entry->cause == JOB_AGAIN) {
        longer.schedule = log->schedule;
    } else {
        longer.schedule = schedule != NULL ? *schedule : (struct job_schedule){0};
        longer.former = log->schedule;
    }
    *log = longer;
}

int64_t job_log_last_gap_ms(const struct job_log *log)
{
    for (size_t i = 0; i < log->count; i++) {
        if (log->entries[i].cause != JOB_AGAIN) {
            return log->entries[i].gaps.after_ms;
        }
    }
    return 0;
}

/* A job becomes overdue after the gap to its next scheduled time, plus a quarter of that gap, plus
 * the duration of a run. The gap is at most half of forget_ms, since a job with a longer gap is
 * never forgotten. So if a run takes at most a quarter of forget_ms, the job is overdue after at
 * most seven eighths of forget_ms, before its lock can be forgotten. */
bool job_log_outlasts(const struct job_log *log, int64_t forget_ms)
{
    for (size_t i = 0; i < log->count; i++) {
        if (log->entries[0].gaps.after_ms != 0 && log->entries[i].took_ms > forget_ms / 4) {
            return true;
        }
    }
    return log->schedule.overdue_after_ms > forget_ms / 4;
}

/* Shortens a host name by cutting out its middle, because long names, such as those of a CronJob's
 * pods, differ at the end. */
static void shorten_host(char target[JOB_HOST_SIZE_MAX + 1], struct bytes host)
{
    enum { END_SIZE = 16, START_SIZE = JOB_HOST_SIZE_MAX - END_SIZE - (sizeof("…") - 1) };
    size_t end = host.size - END_SIZE;
    char start[START_SIZE + 1];

    while (end < host.size && (host.data[end] & 0xC0) == 0x80) {
        end++; /* to the start of a character */
    }
    text_copy(start, sizeof(start), host);
    (void)snprintf(target, JOB_HOST_SIZE_MAX + 1, "%s…%.*s", start, (int)(host.size - end),
                   (const char *)host.data + end);
}

void job_entry_set_host(struct job_entry *entry, const char *owner)
{
    struct bytes host = bytes_from(owner, strcspn(owner, "\n"));

    /* A default owner is "ddblock@VERSION_USER@HOST[PID]". Keep the host, without its domain. */
    if (strncmp(owner, "ddblock@", strlen("ddblock@")) == 0) {
        const char *name = strrchr(owner, '@') + 1;

        host = bytes_from(name, strcspn(name, ".[\n"));
    }
    if (host.size > JOB_HOST_SIZE_MAX) {
        shorten_host(entry->host, host);
    } else {
        text_copy(entry->host, sizeof(entry->host), host);
    }
}

bool job_log_write(struct job_log *log, const struct request *request, const struct job_log *given,
                   const struct record *record)
{
    if (request->kind == REQUEST_RESET) {
        *log = (struct job_log){0};
        return true;
    }
    if (given == NULL || given->count == 0) {
        return false;
    }
    if (request->kind == REQUEST_ACQUIRE) {
        job_log_push(log, &given->entries[0], &given->schedule);
    } else if (given->partial) {
        if (log->count == 0 || log->token != record->token) {
            return false;
        }
        log->entries[0].result = given->entries[0].result;
        log->entries[0].took_ms = given->entries[0].took_ms;
        log->entries[0].exit_status = given->entries[0].exit_status;
    } else {
        *log = *given;
    }
    log->token = record->token;
    return true;
}
