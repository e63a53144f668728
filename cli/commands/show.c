/* show.c - ddblock show: shows what the store says about one lock. */
#include <stdio.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/text.h"
#include "commands/commands.h"
#include "commands/frame.h"
#include "conventions/pause.h"
#include "ddblock_private.h"
#include "inspect/paused.h"
#include "output/exit.h"
#include "output/message.h"
#include "report/job_report.h"
#include "report/lock_json.h"

struct show {
    struct location location;
    bool json;
    bool data;
};

const struct option show_option_table[] = {
    LOCATION_OPTIONS(struct show, location),
    {"data", NULL,
     "print only the current holder's data, as given to\n\"run\" or \"acquire\" with --data",
     OPTION_SWITCH(struct show, data), .line_only = true},
    {"json", NULL, "print a JSON object", OPTION_SWITCH(struct show, json), .line_only = true},
    OPTIONS_END,
};

static const struct help help = {
    .usage = "Usage: ddblock show (--table NAME | --file PATH) [OPTIONS] LOCK\n"
             "\n"
             "Shows who holds LOCK, and whether that holder looks dead.\n"
             "For a job it also lists the last runs; in JSON they are in the member \"job\".\n",
    .options = show_option_table,
    .notes = LOCATION_SLOT_HELP "\n" LOCATION_KEY_HELP "\n" LOCK_JSON_HELP "\n" JOB_JSON_HELP,
    .statuses =
        {
            {EXIT_DONE, "the lock was looked up, whether it is held or not"},
            {EXIT_USAGE, NULL},
            {EXIT_STORE, NULL},
            {EXIT_FAULT, NULL},
            {EXIT_OUTPUT, NULL},
            {EXIT_NOT_ACQUIRED, "with --data: the lock is free, or its holder has no data"},
            {EXIT_CONFIGURATION, NULL},
        },
};

static ddblock_status complete(void *user, struct location *location, struct options *options,
                               ddblock_error *error)
{
    const struct show *show = user;

    return show->data && show->json
               ? usage_error(error, "--data and --json exclude each other: JSON has the data, too")
               : inspect_command_take_lock(user, location, options, error);
}

/* Prints the holder's data. Programs get the bytes unchanged. On a terminal they are escaped, so
 * that they cannot act as control sequences. */
static int print_data(const char *shown, const ddblock_info *info)
{
    char text[4 * DDBLOCK_DATA_SIZE + 8];

    if (info->data_size == 0 && info->by_other_client) {
        say("%s: %s", shown, info->defect);
        return EXIT_NOT_ACQUIRED;
    }
    if (info->data_size == 0) {
        say("%s: %s", shown,
            info_is_held(info) && !info_is_pause(info) ? "its holder has no data"
                                                       : "nobody holds the lock");
        return EXIT_NOT_ACQUIRED;
    }
    if (isatty(STDOUT_FILENO)) {
        (void)puts(text_escape(text, sizeof(text), bytes_from(info->data, info->data_size)));
    } else {
        (void)fwrite(info->data, 1, info->data_size, stdout);
        (void)putchar('\n');
    }
    return EXIT_DONE;
}

static int run(void *user, const struct location *location, ddblock_store **store)
{
    const struct show *show = user;
    ddblock_id id = location_id(location);
    ddblock_info info = {0};
    ddblock_job job = {0};
    struct job_schedule schedule = {0};
    ddblock_error error = {0};

    if (show_with_schedule(*store, &id, &info, &job, &schedule, &error) != DDBLOCK_OK) {
        return fail_for(location->shown, &error);
    }
    info = info_after_pause(&info, clock_wall_ms());
    if (show->data) {
        return print_data(location->shown, &info);
    }
    if (show->json) {
        lock_json_print_with_job(stdout, &id, &info, &job, &schedule);
    } else {
        job_report_print(location->shown, &info, &job, &schedule, clock_wall_ms());
    }
    return EXIT_DONE;
}

int command_show(int argc, char **argv)
{
    static const struct inspect_command command = {
        .help = &help,
        .complete = complete,
        .run = run,
    };
    struct show show = {0};

    return inspect_command_run(&command, &show, &show.location, argc, argv);
}
