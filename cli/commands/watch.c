/* watch.c - ddblock watch: shows locks as they change. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/clock.h"
#include "commands/commands.h"
#include "commands/frame.h"
#include "inspect/changes.h"
#include "inspect/reader.h"
#include "output/exit.h"
#include "output/message.h"
#include "process/events.h"
#include "screen/view.h"
#include "values/duration.h"

/* How often the screen is redrawn, so that its clock and times keep running. */
enum { REDRAW_MS = 500 };

/* The display is marked as out of date when the next read is this late. A read is expected after
 * one period, plus twice the time that the previous read took. */
enum { OUT_OF_DATE_MS = 3000 };

struct watch {
    struct location location;
    struct listing wanted; /* the locks to watch; if empty, all locks */
    const char *prefix;    /* NULL: none */
    struct key_value prefix_value;
    int64_t period_ms;
    bool lines;

    struct events events;
    struct reader reader;
    struct listing locks; /* as of the last successful read */
    struct view view;
    bool is_silent;        /* the store does not answer, and that was reported */
    ddblock_error failure; /* a permanent error before the first successful read */
};

const struct option watch_option_table[] = {
    LOCATION_OPTIONS(struct watch, location),
    {"prefix", "TEXT", "only locks whose partition key begins with TEXT",
     OPTION_TEXT(struct watch, prefix), .line_only = true},
    /* A shorter period would show nothing more, and the store charges for each read. */
    {"period", "DURATION", "how often to read the locks; default 1s",
     OPTION_DURATION(struct watch, period_ms), .low = 100, .refusal = "at least 100 ms"},
    {"lines", NULL, "write changes as lines, even on a terminal",
     OPTION_SWITCH(struct watch, lines)},
    OPTIONS_END,
};

static const struct help help = {
    .usage = "Usage: ddblock watch (--table NAME | --file PATH) [OPTIONS] [LOCK ...]\n"
             "\n"
             "Shows these locks, or all of them, on the whole screen: who holds them and for\n"
             "how long, the time since the last heartbeat, and what has changed. A lock is\n"
             "stale if there was no heartbeat for a whole lease: its holder is dead. If\n"
             "standard output is not a terminal, changes are written as lines. Watching all\n"
             "locks reads the whole table each time, so name the locks that matter if there\n"
             "are many.\n",
    .options = watch_option_table,
    .notes = "q quits. The arrow keys, j, k, Page Up, Page Down, Home and End scroll. NO_COLOR\n"
             "turns colours off. Only waiters with --fair are counted: the others leave\n"
             "nothing in the table.\n"
             "\n" LOCATION_KEY_HELP OPTIONS_SOURCES_HELP,
    .statuses =
        {
            {EXIT_DONE, "q was pressed"},
            {EXIT_USAGE, NULL},
            {EXIT_STORE, "the store could not be opened, or denied the first read"},
            {EXIT_FAULT, NULL},
            {EXIT_OUTPUT, NULL},
            {EXIT_CONFIGURATION, NULL},
            {EXIT_SIGNAL, "signal N ended it"},
        },
};

/* Parses the LOCKs. It also blocks signals now, before the store starts a thread that could receive
 * them. */
static ddblock_status complete(void *user, struct location *location, struct options *options,
                               ddblock_error *error)
{
    struct watch *watch = user;
    ddblock_status status = inspect_command_take_locks(&watch->wanted, location, options, error);

    if (status == DDBLOCK_OK && watch->prefix != NULL) {
        status = watch->wanted.count > 0 ? usage_error(error, "give --prefix or LOCKs, not both")
                                         : inspect_command_take_prefix(location, watch->prefix,
                                                                       &watch->prefix_value, error);
    }
    if (status == DDBLOCK_OK) {
        status = events_open(&watch->events, error);
    }
    return status;
}

static void tell_change(void *user, const char *sentence)
{
    struct watch *watch = user;
    char time[UTC_TIME_SIZE];

    view_add_change(&watch->view, clock_wall_ms(), sentence);
    if (watch->lines) {
        (void)printf("%s %s\n", utc_time(time, clock_wall_ms()), sentence);
        (void)fflush(stdout);
    }
}

static void tell_trouble(struct watch *watch, const ddblock_error *error)
{
    if (!watch->view.was_read && ddblock_status_class(error->status) != DDBLOCK_CLASS_RETRY) {
        watch->failure = *error;
    }
    if (watch->lines && watch->failure.status == DDBLOCK_OK &&
        strcmp(watch->view.trouble, error->message) != 0) {
        say("%s", error->message);
    }
    (void)snprintf(watch->view.trouble, sizeof(watch->view.trouble), "%s", error->message);
}

static void take_snapshot(struct watch *watch)
{
    struct snapshot snapshot;

    if (!reader_take(&watch->reader, &snapshot)) {
        return;
    }
    if (snapshot.error.status != DDBLOCK_OK) {
        tell_trouble(watch, &snapshot.error);
        listing_finish(&snapshot.locks);
        return;
    }
    if (watch->view.was_read) {
        changes_tell(&watch->locks, &snapshot.locks, snapshot.asked, tell_change, watch);
    } else if (watch->lines) {
        for (size_t i = 0; i < snapshot.locks.count; i++) {
            changes_tell_first(&snapshot.locks.locks[i], tell_change, watch);
        }
    }
    if (watch->is_silent) {
        tell_change(watch, "the store answers again");
        watch->is_silent = false;
    }
    view_follow_holders(&watch->view, &snapshot.locks);
    watch->view.was_read = true;
    watch->view.answered = snapshot.asked;
    watch->view.current_for_ms = watch->period_ms + OUT_OF_DATE_MS +
                                 2 * duration_to_ms(instant_until(snapshot.asked, clock_now()));
    watch->view.trouble[0] = '\0';
    listing_finish(&watch->locks);
    watch->locks = snapshot.locks;
}

/* Reports, once per outage, that the store is not answering, so changes may be missed. */
static void check_silence(struct watch *watch)
{
    int64_t silent_ms = duration_to_ms(instant_until(watch->view.answered, clock_now()));
    char text[DURATION_TEXT_SIZE + 32];
    char duration[DURATION_TEXT_SIZE];

    if (watch->view.was_read && !watch->is_silent && silent_ms > watch->view.current_for_ms) {
        (void)snprintf(text, sizeof(text), "no answer for %s", duration_text(duration, silent_ms));
        tell_change(watch, text);
        watch->is_silent = true;
    }
}

/* Returns false if writing to the terminal fails. */
static bool draw(const struct watch *watch)
{
    size_t size = 0;
    size_t written = 0;
    char *picture = view_draw(&watch->view, screen_size(), clock_now(), clock_wall_ms(), &size);

    while (picture != NULL && written < size) {
        ssize_t count = write(STDOUT_FILENO, picture + written, size - written);

        if (count <= 0 && errno != EINTR) {
            free(picture);
            return false;
        }
        written += count > 0 ? (size_t)count : 0;
    }
    free(picture);
    return true;
}

/* Draws the screen, unless we were continued in the background. In that case a job of our own
 * stops, as the terminal would stop it when we set its modes, had we not blocked SIGTTOU (POSIX,
 * "Terminal Access Control"). A script's job must go on, since a "ddblock run" in that script may
 * have given the foreground to its command. Returns false if writing to the terminal fails. */
static bool draw_or_stop(const struct watch *watch)
{
    if (!screen_is_taken() && screen_is_in_background()) {
        if (getpgrp() == getpid()) {
            (void)events_stop_self(SIGTTOU);
        }
        return true;
    }
    screen_enter();
    return draw(watch);
}

/* Handles pending signals and keys. Returns the exit status if watch should end, or -1. */
static int take_signals_and_keys(struct watch *watch)
{
    int signal;
    int key;

    while ((signal = events_take(&watch->events)) != 0) {
        if (signal_ends(signal)) {
            return EXIT_SIGNAL + signal;
        }
        /* After SIGSTOP and SIGCONT, the shell has changed the terminal's modes. The next drawing
         * sets them again. */
        if (signal == SIGTSTP || signal == SIGCONT) {
            screen_leave();
        }
        if (signal == SIGTSTP) {
            (void)events_stop_self(signal);
        }
    }
    while ((key = screen_key()) != SCREEN_NO_KEY) {
        if (key == 'q' || key == 'Q') {
            return EXIT_DONE;
        }
        view_scroll(&watch->view, screen_size(), key);
    }
    return -1;
}

/* screen_fd is readable if the reader has a result, or the terminal has input. */
static int show_changes(struct watch *watch, int screen_fd)
{
    int status = -1;

    if (!watch->lines) {
        screen_enter();
    }
    while (status < 0) {
        take_snapshot(watch);
        check_silence(watch);
        if (watch->failure.status != DDBLOCK_OK) {
            break;
        }
        if (watch->lines ? ferror(stdout) != 0 : !draw_or_stop(watch)) {
            status = EXIT_OUTPUT;
            break;
        }
        /* Input that is for another program would wake us again and again. */
        watch->events.other_fd = screen_is_taken() ? screen_fd : watch->reader.fd;
        events_wait(&watch->events, NULL, REDRAW_MS);
        status = take_signals_and_keys(watch);
    }
    screen_leave();
    return watch->failure.status != DDBLOCK_OK ? fail_with(&watch->failure) : status;
}

static int watch_locks(void *user, const struct location *location, ddblock_store **store)
{
    struct watch *watch = user;
    ddblock_error error = {0};
    int screen_fd;
    int status;

    watch->lines = watch->lines || !screen_is_there();
    watch->view.colour = screen_has_colour();
    watch->view.utf8 = screen_has_utf8();
    watch->view.where = location->kind == LOCATION_TABLE ? location->table : location->file;
    watch->view.locks = &watch->locks;
    if (reader_start(&watch->reader, *store, &watch->wanted,
                     watch->prefix != NULL ? &watch->prefix_value.key : NULL, watch->period_ms,
                     &error) != DDBLOCK_OK) {
        return fail_with(&error);
    }
    screen_fd = watch->lines ? watch->reader.fd : screen_open_events(watch->reader.fd);
    if (screen_fd < 0) {
        (void)status_set(&error, DDBLOCK_INTERNAL, "cannot create a descriptor for the screen: %s",
                         strerror(errno));
        status = fail_with(&error);
    } else {
        status = show_changes(watch, screen_fd);
    }
    if (!reader_stop(&watch->reader)) {
        *store = NULL; /* the reader's thread still uses the store */
    } else {
        listing_finish(&watch->wanted);
    }
    listing_finish(&watch->locks);
    free(watch->view.holds);
    return status;
}

int command_watch(int argc, char **argv)
{
    static const struct inspect_command command = {
        .help = &help,
        .complete = complete,
        .run = watch_locks,
    };
    /* This is static because the reader's thread may outlive this function. */
    static struct watch watch = {.period_ms = 1000};
    int status = inspect_command_run(&command, &watch, &watch.location, argc, argv);

    events_close(&watch.events);
    return status;
}
