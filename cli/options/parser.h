/* parser.h - reads options from the command line, the environment and the configuration file. One
 * table describes them, and also produces the help. */
#ifndef OPTIONS_PARSER_H
#define OPTIONS_PARSER_H

#include <ddblock/ddblock.h>
#include <stdbool.h>
#include <stdio.h>

struct option {
    int id; /* above 0; what options_next returns */
    char letter;
    const char *name;
    const char *argument; /* what the help calls its value; NULL: it is a switch */
    const char *help;     /* NULL: the help does not show it */
};

enum {
    OPTIONS_END = 0,
    OPTIONS_WRONG = -1,
    OPTIONS_OWN = 2, /* where a command's own ids start */
    OPTIONS_LOCATION = 100,
    OPTIONS_LOCK = 200,
    OPTIONS_LINE_ONLY = 1000, /* ids from here on are for the command line only */
    OPTION_HELP = 2000,
};

/* Ends every table. */
#define OPTION_HELP_ENTRY                                                                          \
    {                                                                                              \
        OPTION_HELP, 'h', "help", NULL, "show this help and exit"                                  \
    }
#define OPTIONS_TABLE_END                                                                          \
    {                                                                                              \
        0, 0, NULL, NULL, NULL                                                                     \
    }

/* For the help of the commands. */
#define OPTIONS_SOURCES_HELP                                                                       \
    "Options can also be set in the environment (DDBLOCK_TABLE=locks) and in a file\n"             \
    "(table = locks); see ddblock --help.\n"

/* Where an option was given; the stronger source is the larger number. */
enum options_source {
    OPTIONS_FROM_NOWHERE,
    OPTIONS_FROM_FILE,
    OPTIONS_FROM_ENVIRONMENT,
    OPTIONS_FROM_LINE,
};

struct options {
    const struct option *table; /* up to OPTIONS_TABLE_END */
    int argc;
    char **argv;
    int next;            /* the next argument; finally the first non-option */
    const char *letters; /* the rest of a group like -nv */
    bool dashes;         /* "--" ended the options */
    bool help;           /* --help was given: no other source is read */

    const struct config *config;
    size_t next_entry;                  /* of the configuration */
    const struct option *next_variable; /* the option whose variable is read next */
    ddblock_error config_error;         /* why the configuration could not be read */

    enum options_source source; /* of the option that was taken last */
    const struct option *last;  /* that option */
    int line;                   /* its line in the configuration file */
};

/* argv[0] is the command's name. Reads the configuration file, too. Options may stand anywhere:
 * they are moved before the other arguments. */
void options_init(struct options *options, const struct option *table, int argc, char **argv);

/* The same for a line that ends in a command with its own options: ours come before the first
 * argument that is not an option. */
void options_init_with_command(struct options *options, const struct option *table, int argc,
                               char **argv);

/* Returns the id of the next option, with its value in *ret_value (NULL for a switch) and its
 * source in options->source. Weaker sources come first, without the options that a stronger source
 * overrides. The options end before the first other argument, or after "--". Names are never
 * abbreviated, so that a new option cannot break a script. Values stay valid until the next
 * options_init.
 *
 * Returns OPTIONS_WRONG, with a sentence in error, for an unknown option. */
int options_next(struct options *options, const char **ret_value, ddblock_error *error);

/* Reports an error about the option that was taken last, and where it was given. Returns EXIT_USAGE
 * if that was the command line, or else EXIT_CONFIGURATION. */
int options_fail(const struct options *options, const ddblock_error *error);

/* The same for an error that is found later, about the option of that name. Returns
 * EXIT_CONFIGURATION if the option was not given: its value may come from a hold file. */
int options_fail_about(const char *name, const ddblock_error *error);

enum { OPTION_VARIABLE_SIZE = 64 };

/* Writes the name of the option's variable in the environment. Returns target, which has
 * OPTION_VARIABLE_SIZE bytes. */
char *option_variable(char *target, const struct option *option);

/* Writes a line or more for each option of the table. */
void options_print(FILE *stream, const struct option *table);

#endif
