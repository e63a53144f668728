/* message.c - lines on standard error.
 *
 * A line is one write(2), so that lines of the library's thread, of ours and of the command
 * do not mix. */
#include "output/message.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/text.h"
#include "conventions/bounds.h"
#include "output/json.h"
#include "output/writer.h"

/* Space for an error's 508 bytes, two escaped names and the words between them. Longer text is
 * cut. */
enum { SENTENCE_BYTES_MAX = 4096 };

/* Space for a lock's name, a sort key and the sentence, in which a byte may take six characters
 * (\u0000), and for the other fields. */
enum {
    JSON_BYTES_MAX = 6 * (PARTITION_KEY_SIZE_MAX + SORT_KEY_SIZE_MAX + SENTENCE_BYTES_MAX) + 256
};

enum audience { AUDIENCE_ALWAYS, AUDIENCE_MOSTLY, AUDIENCE_VERBOSELY, AUDIENCE_PROGRAMS };

#define LEVEL_ERROR   "error"
#define LEVEL_WARNING "warning"
#define LEVEL_INFO    "info"

static const struct {
    const char *name;
    const char *level;
    enum audience audience;
} events[] = {
#define MESSAGE_ROW(name, text, level, audience) {text, LEVEL_##level, AUDIENCE_##audience},
    MESSAGE_MAP(MESSAGE_ROW)
#undef MESSAGE_ROW
};

/* How long the exiting process waits if nobody reads its standard error. The wait is short, because
 * the lock has already been released, and a stopping container has only ten seconds to end. */
enum { END_MS_MAX = 1000 };

/* These are static, because a process has only one standard error. */
static struct message_options options;
static bool in_background;
static _Atomic(const char *) current_lock;
static _Atomic(const char *) current_sort;
static _Atomic uint64_t current_token;
static _Atomic uint32_t current_slot;

void message_setup(const struct message_options *new_options)
{
    options = *new_options;
    message_set_lock(options.lock, options.sort);
}

void message_set_lock(const char *lock, const char *sort)
{
    atomic_store(&current_lock, lock);
    atomic_store(&current_sort, sort);
}

void message_set_token(uint64_t token)
{
    atomic_store_explicit(&current_token, token, memory_order_relaxed);
}

void message_set_slot(uint32_t slot)
{
    atomic_store_explicit(&current_slot, slot, memory_order_relaxed);
}

bool message_is_told(enum message_event event)
{
    switch (events[event].audience) {
    case AUDIENCE_PROGRAMS:
        return options.json;
    case AUDIENCE_VERBOSELY:
        return options.verbose || options.json;
    case AUDIENCE_MOSTLY:
        return !options.quiet;
    case AUDIENCE_ALWAYS:
        break;
    }
    return true;
}

void say_in_background(void)
{
    in_background = true;
}

void message_finish(void)
{
    if (in_background) {
        writer_finish(END_MS_MAX);
    }
}

/* Errors are ignored: if standard error is full or closed, there is nowhere to report them. */
static void write_line(const char *line, size_t size, bool may_skip)
{
    if (in_background) {
        writer_put(line, size, may_skip);
    } else {
        (void)!write(STDERR_FILENO, line, size);
    }
}

static void write_text(const char *sentence)
{
    char line[SENTENCE_BYTES_MAX + UTC_TIME_SIZE + 16];
    char now[UTC_TIME_SIZE] = "";
    int size;

    if (options.verbose) {
        (void)utc_time(now, clock_wall_ms());
    }
    size =
        snprintf(line, sizeof(line), "ddblock: %s%s%s\n", now, now[0] != '\0' ? " " : "", sentence);
    write_line(line, (size_t)size, false);
}

/* Appends ,"name":"text" if there is a text. */
static size_t append_field(char *line, size_t used, size_t size, const char *name, const char *text)
{
    if (text == NULL) {
        return used;
    }
    used = text_append(line, size, used, ",\"%s\":", name);
    return used + json_quote(line + used, size - used, text, strlen(text));
}

static void write_json(enum message_event event, const char *sentence)
{
    uint64_t token = atomic_load_explicit(&current_token, memory_order_relaxed);
    uint32_t slot = atomic_load_explicit(&current_slot, memory_order_relaxed);
    char line[JSON_BYTES_MAX];
    size_t names_end =
        sizeof(line) - 6 * SENTENCE_BYTES_MAX - 64; /* leaves space for the sentence */
    char now[UTC_TIME_SIZE];
    size_t used;

    used = text_append(line, sizeof(line), 0, "{\"time\":\"%s\",\"level\":\"%s\",\"event\":\"%s\"",
                       utc_time(now, clock_wall_ms()), events[event].level, events[event].name);
    used = append_field(line, used, names_end - 6 * SORT_KEY_SIZE_MAX, "lock",
                        atomic_load(&current_lock));
    used = append_field(line, used, names_end, "sort", atomic_load(&current_sort));
    if (slot != 0) {
        used = text_append(line, sizeof(line), used, ",\"slot\":%" PRIu32, slot);
    }
    if (token != 0) {
        used = text_append(line, sizeof(line), used, ",\"token\":%" PRIu64, token);
    }
    used = append_field(line, used, sizeof(line) - 3, "message", sentence);
    line[used++] = '}';
    line[used++] = '\n';
    write_line(line, used, false);
}

static void say_list(enum message_event event, const char *format, va_list arguments)
{
    char sentence[SENTENCE_BYTES_MAX];

    if (!message_is_told(event)) {
        return;
    }
    (void)vsnprintf(sentence, sizeof(sentence), format, arguments);
    if (options.json) {
        write_json(event, sentence);
    } else {
        write_text(sentence);
    }
}

void say_event(enum message_event event, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    say_list(event, format, arguments);
    va_end(arguments);
}

void say(const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    say_list(MESSAGE_ERROR, format, arguments);
    va_end(arguments);
}

void say_over(const char *text)
{
    char line[SENTENCE_BYTES_MAX];
    int size = snprintf(line, sizeof(line), "\r%s\033[K", text);

    write_line(line, (size_t)size, text[0] != '\0');
}

/* True if one of the tool's own events reports the same as the log line. */
static bool is_told_by_event(ddblock_log_topic topic)
{
    return topic == DDBLOCK_TOPIC_TROUBLE ||
           (topic == DDBLOCK_TOPIC_SUCCESS && message_is_told(MESSAGE_ACQUIRED));
}

void message_log(void *user, ddblock_log_level level, ddblock_log_topic topic, const char *message)
{
    (void)user;
    if (level > DDBLOCK_LOG_INFO || is_told_by_event(topic)) {
        return;
    }
    if (level < DDBLOCK_LOG_INFO && message_is_told(MESSAGE_TROUBLE)) {
        say_event(MESSAGE_TROUBLE, "%s", message);
    } else {
        /* A hazard, such as two holders, is a warning that even --quiet does not hide. */
        bool is_hazard = topic == DDBLOCK_TOPIC_HAZARD || topic == DDBLOCK_TOPIC_FILE_SYSTEM;

        say_event(is_hazard ? MESSAGE_WARNING : MESSAGE_LIBRARY, "%s", message);
    }
}

char *utc_time(char *target, int64_t unix_ms)
{
    int64_t seconds = unix_ms / 1000 - (unix_ms % 1000 < 0);
    int milliseconds = (int)((unix_ms % 1000 + 1000) % 1000);
    struct tm parts = {0};
    time_t time = (time_t)seconds;
    size_t used;

    if (gmtime_r(&time, &parts) == NULL) {
        target[0] = '?';
        target[1] = '\0';
        return target;
    }
    used = strftime(target, UTC_TIME_SIZE, "%Y-%m-%dT%H:%M:%S", &parts);
    (void)snprintf(target + used, UTC_TIME_SIZE - used, ".%03dZ", milliseconds);
    return target;
}
