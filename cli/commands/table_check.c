/* table_check.c - ddblock table check: reports settings of the table that do not suit locks. */
#include <stdio.h>
#include <string.h>

#include "commands/table.h"
#include "ddblock_private.h"
#include "output/escape.h"
#include "output/exit.h"

static const struct option check_options[] = {
    LOCATION_TABLE_OPTIONS(struct table_arguments, location),
    OPTIONS_END,
};

static const struct help help = {
    .usage = "Usage: ddblock table check [OPTIONS] NAME\n"
             "\n"
             "Compares a table with what locks need under these options, including the names\n"
             "and types of its keys, and prints each difference on a line. It writes nothing\n"
             "to the table. \"ddblock doctor\" also shows the checks that pass.\n",
    .options = check_options,
    .notes = TABLE_SOURCES_HELP,
    .status_title = "Exit status, which is that of the first problem:",
    .statuses =
        {
            {EXIT_DONE, "the table is suitable for locks"},
            {EXIT_USAGE, NULL},
            {EXIT_STORE, NULL},
            {EXIT_FAULT, NULL},
            {EXIT_CONFIGURATION, NULL},
        },
};

static void print_finding(void *user, const ddblock_finding *finding)
{
    bool *told = user;

    if (finding->mark != DDBLOCK_MARK_GOOD) {
        (void)printf("%s: %s: %s\n", finding->mark == DDBLOCK_MARK_BAD ? "wrong" : "note",
                     finding->topic, finding->message);
        (void)fflush(stdout);
        *told = true;
    }
}

static int check(const struct location *location)
{
    char shown[ESCAPED_SIZE];
    ddblock_dynamodb_options dynamodb = location_dynamodb_options(location);
    struct examination examination = {.types = location_key_types(location)};
    ddblock_error error = {0};
    bool told = false;
    ddblock_status status;

    status = table_examine_for_tool(&dynamodb, examination, print_finding, &told, &error);
    if (!told) {
        (void)printf("table %s is as it should be\n",
                     escape_string(shown, sizeof(shown), location->table));
    }
    return status == DDBLOCK_INVALID ? EXIT_CONFIGURATION : exit_from_status(status);
}

int table_check(int argc, char **argv)
{
    struct table_arguments arguments = {0};
    struct options options;
    ddblock_error error = {0};

    if (table_arguments_parse(&arguments, &options, check_options, argc, argv, &error) !=
        DDBLOCK_OK) {
        return options_fail(&options, &error);
    }
    if (options.help) {
        return help_print(&help, false);
    }
    return check(&arguments.location);
}
