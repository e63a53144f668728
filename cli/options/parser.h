/* parser.h - reads a command's options from the command line, the environment and the
 * configuration file, and remembers where each was given. */
#ifndef OPTIONS_PARSER_H
#define OPTIONS_PARSER_H

#include <ddblock/ddblock.h>
#include <stdbool.h>

#include "options/option.h"

/* Where an option was given. A stronger source overrides a weaker one, and has a larger number. */
enum options_source {
    OPTIONS_FROM_NOWHERE,
    OPTIONS_FROM_FILE,
    OPTIONS_FROM_ENVIRONMENT,
    OPTIONS_FROM_LINE,
};

struct options {
    const struct option_list *list;
    int argc;
    char **argv;
    int next;            /* index of the next argument; after parsing, of the first non-option */
    const char *letters; /* the rest of a group like -nv */
    bool dashes;         /* "--" ended the options */
    bool help;           /* --help was given: show it, and ignore everything else */
    bool brief;          /* the help was requested with -h */

    enum options_source source; /* the source of the option that was parsed last */
    const struct option *last;  /* the option that was parsed last */
    int line;                   /* that option's line in the configuration file */
};

/* Parses the options of the table, and stores their values in parsed, the struct to which the rows
 * refer. argv[0] is the command's name. Options may appear anywhere before "--": they are moved
 * before the other arguments. Names cannot be abbreviated, so that a new option cannot break a
 * script.
 *
 * Weaker sources are read first, skipping the options that a stronger source overrides. Stored
 * strings stay valid until the next call. If the call fails, pass the error to options_fail. */
ddblock_status options_parse(struct options *options, const struct option *table, void *parsed,
                             int argc, char **argv, ddblock_error *error);

/* Like options_parse, for a command line that ends in another command with its own options. Parsing
 * stops at the first argument that is not an option. */
ddblock_status options_parse_before_command(struct options *options, const struct option *table,
                                            void *parsed, int argc, char **argv,
                                            ddblock_error *error);

/* Returns where the named option was given, among the sources parsed so far. A switch that is set
 * to "no" counts as not given. */
enum options_source options_source(const char *name);

/* The strongest source among the selected rows of the table. */
enum options_source options_strongest_source(const struct option *table, option_filter filter);

/* Reports an error about the option that was parsed last, and says where it was given. Returns
 * EXIT_USAGE for an option on the command line, and otherwise EXIT_CONFIGURATION. */
int options_fail(const struct options *options, const ddblock_error *error);

/* Like options_fail, for an error in the named option that is found after parsing. If the option
 * was not given at all, the wrong value may have come from a hold file, so the result is
 * EXIT_CONFIGURATION. */
int options_fail_about(const char *name, const ddblock_error *error);

#endif
