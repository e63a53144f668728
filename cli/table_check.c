/* table_check.c - ddblock table check: reports settings of the table that do not suit locks. */
#include <stdio.h>
#include <string.h>

#include "output/escape.h"
#include "output/exit.h"
#include "table.h"

static const struct option check_options[] = {
    LOCATION_PARTITION_KEY_ENTRY,
    LOCATION_SORT_KEY_ENTRY,
    LOCATION_AWS_ENTRIES,
    OPTION_HELP_ENTRY,
    OPTIONS_TABLE_END,
};

static void print_help(void)
{
    (void)fputs("Usage: ddblock table check [OPTIONS] NAME\n"
                "\n"
                "Compares a table with what locks need under these options, including the names\n"
                "and types of its keys, and prints each difference on a line. It writes nothing\n"
                "to the table. \"ddblock doctor\" also shows the checks that pass.\n"
                "\n",
                stdout);
    options_print(stdout, check_options);
    (void)fputs("\n" TABLE_SOURCES_HELP "\n"
                "Exit status, which is that of the first problem:\n"
                "  0        the table is suitable for locks\n"
                "  64       the command line is wrong\n"
                "  69       the store is unreachable, or refused the request\n"
                "  70       an internal or system error\n"
                "  78       the configuration, the credentials or the table are wrong\n",
                stdout);
}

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

static ddblock_key sample_key(ddblock_key_type type)
{
    switch (type) {
    case DDBLOCK_KEY_NUMBER:
        return ddblock_key_number("0");
    case DDBLOCK_KEY_BINARY:
        return ddblock_key_binary("-", 1);
    case DDBLOCK_KEY_STRING:
        return ddblock_key_string("-");
    case DDBLOCK_KEY_NONE:
        break;
    }
    return (ddblock_key){.type = DDBLOCK_KEY_NONE};
}

/* Checks the types of the table's keys. The library has no option for them, so this reads a lock
 * whose keys have these types. */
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
    ddblock_error error = {0};
    bool told = false;
    ddblock_status status = ddblock_table_examine(&dynamodb, print_finding, &told, &error);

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
    struct table_request request = {0};
    struct options options;
    ddblock_error error = {0};
    bool help = false;

    options_init(&options, check_options, argc, argv);
    if (table_request_parse(&request, &options, &help, &error) != DDBLOCK_OK) {
        return options_fail(&options, &error);
    }
    if (help) {
        print_help();
        return EXIT_DONE;
    }
    return check(&request.location);
}
