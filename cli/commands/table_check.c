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

/* Returns the key to read. It is the key of the test item of "ddblock doctor", so an IAM policy
 * that allows only certain keys needs just one entry for both commands. */
static ddblock_key sample_key(ddblock_key_type type)
{
    static const char name[] = "ddblock-doctor";

    switch (type) {
    case DDBLOCK_KEY_NUMBER:
        return ddblock_key_number("0");
    case DDBLOCK_KEY_BINARY:
        return ddblock_key_binary(name, sizeof(name) - 1);
    case DDBLOCK_KEY_STRING:
        return ddblock_key_string(name);
    case DDBLOCK_KEY_NONE:
        break;
    }
    return (ddblock_key){.type = DDBLOCK_KEY_NONE};
}

/* Checks the types of the table's keys. This reads a lock whose keys have the types in the
 * options, or else are strings. That fails if the table's types differ, even if DescribeTable is
 * denied. */
static ddblock_status check_types(const struct location *location, bool *told, ddblock_error *error)
{
    ddblock_id id = {.partition = sample_key(location->partition.type),
                     .sort = sample_key(location->sort.type)};
    ddblock_store *store = NULL;
    ddblock_info info = {0};
    ddblock_status status = location_open(location, NULL, &store, error);

    if (status == DDBLOCK_OK) {
        status = ddblock_show(store, &id, &info, error);
    }
    ddblock_store_close(store);
    if (status != DDBLOCK_OK) {
        (void)printf("wrong: keys: %s\n", error->message);
        *told = true;
    }
    return status;
}

static int check(const struct location *location)
{
    char shown[ESCAPED_SIZE];
    ddblock_dynamodb_options dynamodb = location_dynamodb_options(location);
    struct examination examination = {.given = location_given_types(location)};
    ddblock_error error = {0};
    bool told = false;
    ddblock_status status;

    status = table_examine_for_tool(&dynamodb, examination, print_finding, &told, &error);
    /* If something else is already wrong, the read would only report the same error. */
    if (status == DDBLOCK_OK) {
        status = check_types(location, &told, &error);
    }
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
