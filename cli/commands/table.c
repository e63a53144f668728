/* table.c - ddblock table: sets up the lock table. */
#include "commands/table.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "commands/commands.h"
#include "output/escape.h"
#include "output/exit.h"

/* Parses KEY=VALUE. The key cannot contain "=" here, although AWS allows that. */
static ddblock_status add_tag(const char *flag, const char *text, void *target,
                              ddblock_error *error)
{
    struct table_arguments *arguments = target;
    char shown[ESCAPED_SIZE];
    const char *equals = strchr(text, '=');
    char *key;

    if (equals == NULL || equals == text) {
        return usage_error(error, "%s: \"%s\" is not a tag like team=locks", flag,
                           escape_string(shown, sizeof(shown), text));
    }
    if (arguments->tag_count == TAGS_MAX) {
        return usage_error(error, "%s: a table has at most %d tags", flag, TAGS_MAX);
    }
    key = strndup(text, (size_t)(equals - text));
    if (key == NULL) {
        return status_set(error, DDBLOCK_NO_MEMORY, "out of memory");
    }
    arguments->tags[arguments->tag_count++] = (ddblock_tag){.key = key, .value = equals + 1};
    return DDBLOCK_OK;
}

const struct option table_option_table[] = {
    {"tag", "KEY=VALUE", "a tag of the table; can be repeated", .function = add_tag,
     .line_only = true, .field = "tags"},
    {"deletion-protection", NULL, "the table cannot be deleted until this is turned off",
     OPTION_SWITCH(struct table_arguments, deletion_protection), .line_only = true,
     .field = "deletion_protection"},
    {"point-in-time-recovery", NULL,
     "back the table up continuously; a restored table\n"
     "repeats its tokens until you run \"ddblock raise\"",
     OPTION_SWITCH(struct table_arguments, point_in_time_recovery), .line_only = true},
    {"forget", NULL,
     "let DynamoDB delete unused locks (TTL); every\n"
     "process on the table must then use --forget",
     OPTION_SWITCH(struct table_arguments, forget), .line_only = true},
    {"if-not-exists", NULL,
     "succeed if the table exists already and has the same\n"
     "keys (create only)",
     OPTION_SWITCH(struct table_arguments, if_not_exists), .line_only = true,
     .field = "if_not_exists"},
    LOCATION_TABLE_OPTIONS(struct table_arguments, location),
    OPTIONS_END,
};

ddblock_status table_arguments_parse(struct table_arguments *arguments, struct options *options,
                                     const struct option *table, int argc, char **argv,
                                     ddblock_error *error)
{
    ddblock_status status;

    location_init(&arguments->location);
    status = options_parse(options, table, arguments, argc, argv, error);
    /* The other commands name their table with --table, so people try that option here too. */
    if (status != DDBLOCK_OK && options->next > 0 &&
        strcmp(options->argv[options->next - 1], "--table") == 0) {
        return usage_error(error, "--table: give only the table's name here, without the option");
    }
    if (status != DDBLOCK_OK || options->help) {
        return status;
    }
    if (options->next == options->argc) {
        return usage_error(error, "which table? Give its name");
    }
    if (options->next + 1 < options->argc) {
        return usage_error(error, "one NAME only");
    }
    arguments->location.kind = LOCATION_TABLE;
    arguments->location.table = options->argv[options->next];
    return DDBLOCK_OK;
}

void table_arguments_finish(struct table_arguments *arguments)
{
    for (size_t i = 0; i < arguments->tag_count; i++) {
        free((void *)(uintptr_t)arguments->tags[i].key);
    }
    arguments->tag_count = 0;
}

static const struct help help = {
    .usage = "Usage: ddblock table create [OPTIONS] NAME\n"
             "       ddblock table check [OPTIONS] NAME\n"
             "       ddblock table template cloudformation|terraform|iam [OPTIONS] NAME\n"
             "\n"
             "Sets up a lock table in DynamoDB. Each subcommand has its own help, such as\n"
             "\"ddblock help table create\".\n",
    .options = table_option_table,
};

int command_table(int argc, char **argv)
{
    static const struct {
        const char *name;
        int (*run)(int argc, char **argv);
    } subcommands[] = {
        {"create", table_create}, {"check", table_check}, {"template", table_template}};
    char shown[ESCAPED_SIZE];
    ddblock_error error = {0};

    for (size_t i = 0; argc > 1 && i < ARRAY_SIZE(subcommands); i++) {
        if (strcmp(argv[1], subcommands[i].name) == 0) {
            return subcommands[i].run(argc - 1, argv + 1);
        }
    }
    if (argc > 1 && (strcmp(argv[1], "--help") == 0 || strcmp(argv[1], "-h") == 0)) {
        return help_print(&help, false);
    }
    if (argc > 1) {
        (void)usage_error(&error,
                          "table %s: there is no such command; there are \"table create\", \"table "
                          "check\" and \"table template\"",
                          escape_string(shown, sizeof(shown), argv[1]));
    } else {
        (void)usage_error(&error, "which command for tables? There are \"table create\", \"table "
                                  "check\" and \"table template\"");
    }
    return fail_with(&error);
}
