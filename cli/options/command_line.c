/* command_line.c - parses the options on a command line. */
#include "options/command_line.h"

#include <string.h>

#include "base/array.h"
#include "output/escape.h"
#include "output/exit.h"

static const struct option *find_letter(const struct option_list *list, char letter)
{
    for (size_t i = 0; i < list->count; i++) {
        if (list->rows[i].letter == letter) {
            return &list->rows[i];
        }
    }
    return NULL;
}

static enum line_step option_wrong(ddblock_error *error, const char *what, const char *argument)
{
    char shown[ESCAPED_SIZE];

    (void)usage_error(error, "%s: %s", escape_string(shown, sizeof(shown), argument), what);
    return LINE_WRONG;
}

void option_consider(struct suggestion *suggestion, const struct option_list *list)
{
    for (size_t i = 0; i < list->count; i++) {
        if (list->rows[i].help != NULL) {
            suggestion_consider(suggestion, list->rows[i].name);
        }
    }
}

/* If name is a long option of flock(1), returns this command's equivalent option; otherwise
 * NULL. */
static const char *instead_of_flock(const struct option_list *list, const char *name, size_t size)
{
    static const char *const pairs[][2] = {
        {"timeout", "wait"}, {"nonblock", "no-wait"}, {"command", "shell"}, {"shared", "limit"}};

    for (size_t i = 0; i < ARRAY_SIZE(pairs); i++) {
        if (strlen(pairs[i][0]) == size && memcmp(pairs[i][0], name, size) == 0 &&
            option_find(list, pairs[i][1], strlen(pairs[i][1])) != NULL) {
            return pairs[i][1];
        }
    }
    return NULL;
}

static enum line_step unknown(const struct options *options, ddblock_error *error,
                              const char *argument, const char *name, size_t size)
{
    char shown[ESCAPED_SIZE];
    struct suggestion suggestion;

    suggestion_init(&suggestion, name, size);
    option_consider(&suggestion, options->list);
    if (suggestion.best == NULL) {
        suggestion.best = instead_of_flock(options->list, name, size);
    }
    if (suggestion.best == NULL) {
        return option_wrong(error, "there is no such option; --help lists them", argument);
    }
    (void)usage_error(error, "%s: there is no such option; did you mean --%s?",
                      escape_string(shown, sizeof(shown), argument), suggestion.best);
    return LINE_WRONG;
}

/* Parses --name, --name=value or --name value. argument includes the leading dashes. */
static enum line_step take_long(struct options *options, const char *argument,
                                const char **ret_value, ddblock_error *error)
{
    const char *name = argument + 2;
    const char *equals = strchr(name, '=');
    size_t size = equals != NULL ? (size_t)(equals - name) : strlen(name);
    const struct option *option = option_find(options->list, name, size);

    if (option == NULL) {
        return unknown(options, error, argument, name, size);
    }
    options->last = option;
    *ret_value = equals != NULL ? equals + 1 : NULL;
    if (option->argument == NULL || equals != NULL) {
        return LINE_OPTION;
    }
    if (options->next == options->argc) {
        return option_wrong(error, "this option needs a value", argument);
    }
    *ret_value = options->argv[options->next++];
    return LINE_OPTION;
}

/* Short options that people know from flock(1) and other tools, each with our long option for the
 * same purpose. */
static const struct habit {
    char letter;
    const char *name;
} habits[] = {{'c', "shell"},   {'w', "wait"}, {'E', "conflict-exit-code"},
              {'t', "table"},   {'f', "file"}, {'r', "region"},
              {'p', "profile"}, {'j', "json"}};

/* Reports an unknown short option. rest is the text after the letter, which may have been meant as
 * the option's value. */
static enum line_step unknown_letter(const struct options *options, ddblock_error *error,
                                     const char *argument, const char *rest)
{
    const char *value =
        rest[0] != '\0' || options->next == options->argc ? rest : options->argv[options->next];
    bool has_number = value[0] != '\0' && value[strspn(value, "0123456789")] == '\0';
    char shown[ESCAPED_SIZE];

    for (size_t i = 0; i < ARRAY_SIZE(habits); i++) {
        const char *name = habits[i].name;

        if (habits[i].letter == argument[1] &&
            option_find(options->list, name, strlen(name)) != NULL) {
            bool is_time = has_number && habits[i].letter == 'w';

            (void)escape_string(shown, sizeof(shown), value);
            (void)usage_error(error, "%s: there is no such option; did you mean --%s%s%s%s?",
                              argument, name, has_number ? " " : "", has_number ? shown : "",
                              is_time ? "s" : "");
            return LINE_WRONG;
        }
    }
    return option_wrong(error, "there is no such option; --help lists them", argument);
}

/* Parses the next letter of a group such as -nv. No short option takes a value. */
static enum line_step take_letter(struct options *options, const char **ret_value,
                                  ddblock_error *error)
{
    char argument[3] = {'-', *options->letters++, '\0'};
    const struct option *option = find_letter(options->list, argument[1]);

    if (option == NULL) {
        return unknown_letter(options, error, argument, options->letters);
    }
    options->last = option;
    *ret_value = NULL;
    return LINE_OPTION;
}

/* "-" alone is an argument. */
static bool is_option(const char *argument)
{
    return argument[0] == '-' && argument[1] != '\0';
}

enum line_step options_take_from_line(struct options *options, const char **ret_value,
                                      ddblock_error *error)
{
    const char *argument;

    if (options->letters != NULL && *options->letters != '\0') {
        return take_letter(options, ret_value, error);
    }
    if (options->next == options->argc) {
        return LINE_END;
    }
    argument = options->argv[options->next];
    if (!is_option(argument)) {
        return LINE_END;
    }
    options->next++;
    if (strcmp(argument, "--") == 0) {
        options->dashes = true;
        return LINE_END;
    }
    if (argument[1] == '-') {
        return take_long(options, argument, ret_value, error);
    }
    options->letters = argument + 1;
    return take_letter(options, ret_value, error);
}

void options_bring_forward(struct options *options)
{
    struct options line = *options;
    int front = line.next; /* only options come before this index */
    enum line_step step = LINE_OPTION;

    while (line.next < line.argc && !line.dashes && step != LINE_WRONG) {
        int from = line.next;
        const char *value;

        if (!is_option(line.argv[from])) {
            line.next++;
            continue;
        }
        do {
            step = options_take_from_line(&line, &value, NULL);
        } while (step != LINE_WRONG && line.letters != NULL && *line.letters != '\0');
        for (int at = from; at < line.next; at++, front++) {
            char *moved = line.argv[at];

            memmove(&line.argv[front + 1], &line.argv[front],
                    (size_t)(at - front) * sizeof(*line.argv));
            line.argv[front] = moved;
        }
    }
    /* The line ends at an invalid option, which the parser then rejects. Otherwise a last option
     * that lacks its value would take the first of the arguments that it was moved before. */
    if (step == LINE_WRONG) {
        options->argc = front;
    }
}
