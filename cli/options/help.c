/* help.c - prints the help of a command. */
#include "options/help.h"

#include <stdio.h>
#include <string.h>

#include "base/array.h"
#include "output/exit.h"

/* The columns at which the description of an option and of an exit status begin. The shell
 * completions are derived from these lines of the help. */
enum { OPTION_COLUMN = 28, STATUS_COLUMN = 11 };

static const char *const HEADINGS[GROUP_COUNT] = {
    [GROUP_OWN] = "Options",
    [GROUP_STORE] = "Where the locks are",
    [GROUP_WAITING] = "Waiting for the lock",
    [GROUP_JOB] = "Scheduled jobs",
    [GROUP_COMMAND] = "Running the command",
    [GROUP_SHARING] = "Sharing and combining locks",
    [GROUP_LEASE] = "The lease",
    [GROUP_REPORTS] = "Messages and monitoring",
    [GROUP_AWS] = "AWS",
    [GROUP_KEYS] = "The table's keys",
};

static const char *usual_meaning(int status)
{
    static const struct help_status usual[] = {
        {EXIT_USAGE, "the command line is wrong"},
        {EXIT_STORE, "the store is unreachable, or refused the request"},
        {EXIT_FAULT, "an internal or system error"},
        {EXIT_OUTPUT, "standard output cannot be written"},
        {EXIT_NOT_ACQUIRED, "the lock was not acquired in time (see --conflict-exit-code)"},
        {EXIT_CONFIGURATION, "the configuration, the credentials or the table are wrong"},
    };

    for (size_t i = 0; i < ARRAY_SIZE(usual); i++) {
        if (usual[i].status == status) {
            return usual[i].meaning;
        }
    }
    return NULL;
}

/* Prints two columns, with at least two spaces between them. */
static void print_row(const char *left, int column, const char *text)
{
    if ((int)strlen(left) > column - 2) {
        (void)puts(left);
        left = "";
    }
    (void)printf("%-*s", column, left);
    for (; *text != '\0'; text++) {
        (void)putchar(*text);
        if (*text == '\n') {
            (void)printf("%*s", column, "");
        }
    }
    (void)putchar('\n');
}

static void print_option(const struct option *option, const char *text)
{
    char left[OPTION_NAME_SIZE];
    char letter[8] = "    ";

    if (option->letter != 0) {
        (void)snprintf(letter, sizeof(letter), "-%c, ", option->letter);
    }
    (void)snprintf(left, sizeof(left), "  %s--%s%s%s", letter, option->name,
                   option->argument != NULL ? " " : "",
                   option->argument != NULL ? option->argument : "");
    print_row(left, OPTION_COLUMN, text);
}

static void print_group(const struct option_list *list, enum option_group group, bool brief)
{
    bool needs_heading = !brief;

    for (size_t i = 0; i < list->count; i++) {
        const struct option *option = &list->rows[i];
        const char *text = brief ? option->brief : option->help;

        if (option->group != group || text == NULL) {
            continue;
        }
        if (needs_heading && HEADINGS[group] != NULL) {
            (void)printf("\n%s:", HEADINGS[group]);
        }
        if (needs_heading) {
            (void)putchar('\n');
        }
        needs_heading = false;
        print_option(option, text);
    }
}

static void print_statuses(const struct help *help)
{
    for (size_t i = 0; i < HELP_STATUSES_MAX; i++) {
        const struct help_status *row = &help->statuses[i];
        const char *meaning = row->meaning != NULL ? row->meaning : usual_meaning(row->status);
        char left[32];

        if (meaning == NULL) {
            return;
        }
        if (i == 0) {
            (void)printf("\n%s\n",
                         help->status_title != NULL ? help->status_title : "Exit status:");
        }
        (void)snprintf(left, sizeof(left), "  %d%s", row->status,
                       row->status == EXIT_SIGNAL ? " + N" : "");
        print_row(left, STATUS_COLUMN, meaning);
    }
}

int help_print(const struct help *help, bool brief)
{
    struct option_list list;

    option_list_init(&list, help->options);
    brief = brief && help->brief_notes != NULL;
    (void)fputs(help->usage, stdout);
    if (brief) {
        (void)putchar('\n');
    } else if (help->examples != NULL) {
        (void)printf("\n%s", help->examples);
    }
    for (enum option_group group = 0; group < GROUP_COUNT; group++) {
        print_group(&list, group, brief);
    }
    if (brief) {
        (void)printf("\n%s", help->brief_notes);
        return EXIT_DONE;
    }
    if (help->notes != NULL) {
        (void)printf("\n%s", help->notes);
    }
    print_statuses(help);
    return EXIT_DONE;
}
