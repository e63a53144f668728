/* main.c - the tool's entry point: finds the command and runs it. */
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>

#include "base/array.h"
#include "commands/commands.h"
#include "commands/version.h"
#include "options/suggest.h"
#include "options/wording.h"
#include "output/escape.h"
#include "output/exit.h"
#include "process/descriptors.h"
#include "process/events.h"
#include "process/relocations.h"

/* The most words that "ddblock help" passes on to a command, as in "table create --help". */
enum { HELP_WORDS_MAX = 3 };

static void print_help(FILE *stream)
{
    (void)fputs("Usage: ddblock COMMAND ...\n"
                "\n"
                "Distributed locks with fencing tokens, in an Amazon DynamoDB table or a file.\n",
                stream);
    for (const struct command *command = commands; command->name != NULL; command++) {
        if (command->heading != NULL) {
            (void)fprintf(stream, "\n%s:\n", command->heading);
        }
        (void)fprintf(stream, "  %-10s%s\n", command->name, command->help);
    }
    (void)fputs(
        "\n"
        "  --help      shows this help; \"ddblock help COMMAND\" shows that of a command\n"
        "  --version   shows the version, and with --verbose those of the libraries\n"
        "  --licenses  shows the licences of all that is in this program\n"
        "\n"
        "For example: ddblock run --table locks nightly-build -- make all\n"
        "\n"
        "Most options can also be set in the environment and in a configuration file. The\n"
        "command line overrides the environment, which overrides the file. This also\n"
        "applies to options that exclude each other.\n"
        "\n"
        "The variable for --lease is DDBLOCK_LEASE, for --fail-closed\n"
        "DDBLOCK_FAIL_CLOSED, and so on; an empty variable counts as not set. The\n"
        "variable for --owner is DDBLOCK_OWNER_NAME, because \"run\" passes DDBLOCK_OWNER\n"
        "to its command. The variables that \"run\" sets are never read as options.\n"
        "\n"
        "The file is ~/.config/ddblock/config, unless DDBLOCK_CONFIG names another one or\n"
        "XDG_CONFIG_HOME is set. It has lines like \"lease = 20s\", and comments that begin\n"
        "with #. The value of a switch is yes or no, also on the command line\n"
        "(--fail-closed=no). See ddblock.conf(5).\n",
        stream);
}

/* Command names from other tools that people try here. */
static const struct habit {
    const char *name;
    const char *meant;
} habits[] = {
    {"lock", "run, or acquire to hold a lock across commands"},
    {"unlock", "release, or break for a lock that somebody else holds"},
    {"exec", "run"},
    {"ls", "list"},
    {"get", "show"},
    {"info", "show"},
    {"rm", "break"},
    {"delete", "break"},
    {"create", "table create"},
    {"check", "doctor"},
    {"-V", "--version"},
    {"version", "--version"},
};

/* Returns the command that was probably meant, or NULL if no command has a similar name. */
static const char *meant_by(const char *name)
{
    struct suggestion suggestion;

    for (size_t i = 0; i < ARRAY_SIZE(habits); i++) {
        if (strcmp(name, habits[i].name) == 0) {
            return habits[i].meant;
        }
    }
    if (name[0] == '-') {
        return NULL; /* --table is an option, and not the command "table" */
    }
    suggestion_init(&suggestion, name, strlen(name));
    for (const struct command *command = commands; command->name != NULL; command++) {
        suggestion_consider(&suggestion, command->name);
    }
    return suggestion.best;
}

static int no_such_command(const char *name)
{
    char shown[ESCAPED_SIZE];
    ddblock_error error = {0};
    const char *meant = meant_by(name);

    (void)escape_string(shown, sizeof(shown), name);
    if (meant == NULL && name[0] == '-') {
        (void)usage_error(
            &error,
            "%s: the command comes first, its options after it; ddblock --help lists the commands",
            shown);
    } else if (meant != NULL) {
        (void)usage_error(&error, "%s: there is no such command; did you mean %s?", shown, meant);
    } else {
        (void)usage_error(&error, "%s: there is no such command; ddblock --help lists them", shown);
    }
    return fail_with(&error);
}

static int run_command(int argc, char **argv)
{
    for (const struct command *command = commands; command->name != NULL; command++) {
        if (strcmp(argv[0], command->name) == 0) {
            return command->run(argc, argv);
        }
    }
    return no_such_command(argv[0]);
}

/* "ddblock help table create" is "ddblock table create --help". */
static int help(int argc, char **argv)
{
    static char option[] = "--help";
    char *words[HELP_WORDS_MAX + 1] = {0};
    ddblock_error error = {0};

    if (argc < 2) {
        print_help(stdout);
        return EXIT_DONE;
    }
    if (argc > HELP_WORDS_MAX) {
        (void)usage_error(&error, "help takes the name of one command");
        return fail_with(&error);
    }
    for (int i = 1; i < argc; i++) {
        words[i - 1] = argv[i];
    }
    words[argc - 1] = option;
    return run_command(argc, words);
}

static int dispatch(int argc, char **argv)
{
    ddblock_error error = {0};

    if (argc < 2) {
        (void)usage_error(&error, "which command? ddblock --help lists them");
        return fail_with(&error);
    }
    if (strcmp(argv[1], "--help") == 0 || strcmp(argv[1], "-h") == 0) {
        print_help(stdout);
        return EXIT_DONE;
    }
    if (strcmp(argv[1], "--version") == 0) {
        return version_show(argc > 2 && strcmp(argv[2], "--verbose") == 0);
    }
    if (strcmp(argv[1], "--licenses") == 0) {
        return version_show_licenses();
    }
    if (strcmp(argv[1], "help") == 0) {
        return help(argc - 1, argv + 1);
    }
    return run_command(argc - 1, argv + 1);
}

/* Credentials are in our memory, so forbid core dumps and ptrace by other processes. RLIMIT_CORE
 * would not stop a dump that goes through a pipe. Exec resets the flag (prctl(2)), so the user's
 * commands are not affected. Builds with AddressSanitizer skip this, because its leak check needs
 * ptrace. */
static void protect_memory(void)
{
#ifndef __SANITIZE_ADDRESS__
    (void)prctl(PR_SET_DUMPABLE, 0);
#endif
}

int main(int argc, char **argv)
{
    int status;

    descriptors_fill_standard();
    protect_memory();
    relocations_protect();
    wording_install(commands);
    status = finish_output(dispatch(argc, argv));
    if (status == EXIT_SIGNAL + SIGINT) {
        events_die_of_ctrl_c();
    }
    return status;
}
