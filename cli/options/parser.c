/* parser.c - options from a command line, the environment and the configuration file. */
#include "options/parser.h"

#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "base/ascii.h"
#include "options/command_line.h"
#include "options/config.h"
#include "options/foreign.h"
#include "options/value.h"
#include "output/escape.h"
#include "output/exit.h"
#include "output/message.h"

/* This state is global, because a process has only one command line and one environment. */
static struct config configuration;
static struct option_list list;
static struct origin {
    enum options_source source;
    int line;
} origins[OPTIONS_MAX]; /* where each option in list.rows was given */

/* Parses "yes", "no" and their synonyms. Returns false for any other word. */
static bool read_switch(const char *value, bool *ret_on)
{
    static const char *const words[] = {"no",   "yes", "off", "on", "false",
                                        "true", "0",   "1",   "n",  "y"};

    for (size_t i = 0; i < ARRAY_SIZE(words); i++) {
        if (ascii_case_equal(value, words[i])) {
            *ret_on = i % 2 == 1;
            return true;
        }
    }
    return false;
}

/* Stores the value of options->last. A switch that is set to "no" is skipped. */
static ddblock_status take(const struct options *options, const char *value, void *parsed,
                           ddblock_error *error)
{
    const struct option *option = options->last;
    bool on = true;

    if (option->argument == NULL && value != NULL && !read_switch(value, &on)) {
        return usage_error(error, "--%s: this option is a switch: its value is yes or no",
                           option->name);
    }
    if (!on) {
        return DDBLOCK_OK;
    }
    origins[option - list.rows] = (struct origin){options->source, options->line};
    return option_store(option, option->argument != NULL ? value : NULL, parsed, error);
}

static bool line_gives(const struct options *options, const char *name)
{
    struct options line = *options;
    const char *value;

    while (options_take_from_line(&line, &value, NULL) == LINE_OPTION) {
        if (strcmp(line.last->name, name) == 0) {
            return true;
        }
    }
    return false;
}

/* Returns the value of the option's environment variable, or NULL if it is not set. An empty
 * variable counts as not set, as with every AWS tool. */
static const char *variable_value(const struct option *option)
{
    char name[OPTION_NAME_SIZE];
    const char *value = getenv(option_variable(name, option->name));

    return value != NULL && value[0] != '\0' ? value : NULL;
}

/* Stores a value from the environment or the configuration file, unless the command line overrides
 * it. Such a value may have quotes or a comment, which are removed first. */
static ddblock_status take_setting(struct options *options, const struct option *option,
                                   const char *text, void *parsed, ddblock_error *error)
{
    const char *value = NULL;

    if (line_gives(options, option->name)) {
        return DDBLOCK_OK;
    }
    options->last = option;
    return value_read(option, text, options->source == OPTIONS_FROM_FILE, &value, error)
               ? take(options, value, parsed, error)
               : DDBLOCK_NO_MEMORY;
}

static ddblock_status take_entry(struct options *options, const struct config_entry *entry,
                                 void *parsed, ddblock_error *error)
{
    const struct option *option = option_find(&list, entry->name, strlen(entry->name));

    options->line = entry->line;
    if (option == NULL) {
        return foreign_check(entry->name, error);
    }
    if (option->line_only) {
        return foreign_is_setting(entry->name)
                   ? DDBLOCK_OK
                   : usage_error(error, "%s: this option is for command lines only", option->name);
    }
    return variable_value(option) == NULL
               ? take_setting(options, option, entry->value, parsed, error)
               : DDBLOCK_OK;
}

static ddblock_status take_file(struct options *options, void *parsed, ddblock_error *error)
{
    ddblock_status status = config_load(&configuration, error);

    options->source = OPTIONS_FROM_FILE;
    options->line = configuration.wrong_line;
    for (size_t i = 0; i < configuration.count && status == DDBLOCK_OK; i++) {
        status = take_entry(options, &configuration.entries[i], parsed, error);
    }
    return status;
}

static ddblock_status take_environment(struct options *options, void *parsed, ddblock_error *error)
{
    ddblock_status status = DDBLOCK_OK;

    options->source = OPTIONS_FROM_ENVIRONMENT;
    for (size_t i = 0; i < list.count && status == DDBLOCK_OK; i++) {
        const char *text = list.rows[i].line_only ? NULL : variable_value(&list.rows[i]);

        if (text != NULL) {
            status = take_setting(options, &list.rows[i], text, parsed, error);
        }
    }
    return status;
}

static void tell_ignored_file(const struct config *config)
{
    char shown[ESCAPED_SIZE];

    if (config->ignored[0] != '\0') {
        say_event(MESSAGE_WARNING, "%s is not read: the configuration file is called \"config\"",
                  escape_string(shown, sizeof(shown), config->ignored));
    }
}

static ddblock_status take_line(struct options *options, void *parsed, ddblock_error *error)
{
    const char *value = NULL;
    enum line_step step;

    options->source = OPTIONS_FROM_LINE;
    while ((step = options_take_from_line(options, &value, error)) == LINE_OPTION) {
        ddblock_status status = take(options, value, parsed, error);

        options->help = options_source("help") != OPTIONS_FROM_NOWHERE;
        options->brief = options->help && options->argv[options->next - 1][1] != '-';
        if (status != DDBLOCK_OK || options->help) {
            return status;
        }
    }
    if (step == LINE_WRONG) {
        return DDBLOCK_INVALID;
    }
    /* These warnings come after all options are parsed, so that they obey --json-log. */
    foreign_tell_variables(&list);
    tell_ignored_file(&configuration);
    return DDBLOCK_OK;
}

static void init(struct options *options, const struct option *table, int argc, char **argv)
{
    option_list_init(&list, table);
    memset(origins, 0, sizeof(origins));
    values_free();
    *options = (struct options){.list = &list, .argc = argc, .argv = argv, .next = 1};
}

static ddblock_status take_all(struct options *options, void *parsed, ddblock_error *error)
{
    ddblock_status status = DDBLOCK_OK;

    if (!line_gives(options, "help")) { /* the help is shown even if a setting is wrong */
        status = take_file(options, parsed, error);
        if (status == DDBLOCK_OK) {
            status = take_environment(options, parsed, error);
        }
    }
    return status == DDBLOCK_OK ? take_line(options, parsed, error) : status;
}

ddblock_status options_parse(struct options *options, const struct option *table, void *parsed,
                             int argc, char **argv, ddblock_error *error)
{
    init(options, table, argc, argv);
    options_bring_forward(options);
    return take_all(options, parsed, error);
}

ddblock_status options_parse_before_command(struct options *options, const struct option *table,
                                            void *parsed, int argc, char **argv,
                                            ddblock_error *error)
{
    init(options, table, argc, argv);
    return take_all(options, parsed, error);
}

enum options_source options_source(const char *name)
{
    const struct option *option = option_find(&list, name, strlen(name));

    return option != NULL ? origins[option - list.rows].source : OPTIONS_FROM_NOWHERE;
}

enum options_source options_strongest_source(const struct option *table, option_filter filter)
{
    enum options_source strongest = OPTIONS_FROM_NOWHERE;

    for (const struct option *row = table; row->name != NULL; row++) {
        if ((filter == NULL || filter(row)) && options_source(row->name) > strongest) {
            strongest = options_source(row->name);
        }
    }
    return strongest;
}

int options_fail(const struct options *options, const ddblock_error *error)
{
    char shown[ESCAPED_SIZE];
    char variable[OPTION_NAME_SIZE];

    switch (options->source) {
    case OPTIONS_FROM_FILE:
        (void)escape_string(shown, sizeof(shown), configuration.path);
        if (options->line > 0) {
            say("%s, line %d: %s", shown, options->line, error->message);
        } else {
            say("%s: %s", shown, error->message);
        }
        return EXIT_CONFIGURATION;
    case OPTIONS_FROM_ENVIRONMENT:
        say("%s: %s", option_variable(variable, options->last->name), error->message);
        return EXIT_CONFIGURATION;
    case OPTIONS_FROM_NOWHERE:
    case OPTIONS_FROM_LINE:
        break;
    }
    return fail_with(error);
}

int options_fail_about(const char *name, const ddblock_error *error)
{
    struct options options = {
        .last = option_find(&list, name, strlen(name)),
        .source = options_source(name),
    };

    if (options.source == OPTIONS_FROM_NOWHERE) {
        (void)fail_with(error);
        return EXIT_CONFIGURATION;
    }
    options.line = origins[options.last - list.rows].line;
    return options_fail(&options, error);
}
