/* command_line.h - parses the options on a command line. */
#ifndef OPTIONS_COMMAND_LINE_H
#define OPTIONS_COMMAND_LINE_H

#include <stddef.h>

#include "options/parser.h"
#include "options/suggest.h"

enum line_step { LINE_END, LINE_OPTION, LINE_WRONG };

/* Offers the names of the listed options as candidates for the suggestion, except those that the
 * help does not show. */
void option_consider(struct suggestion *suggestion, const struct option_list *list);

/* Takes the next option from the command line, and sets options->last. It does not check the value,
 * so "--switch=text" sets *ret_value although a switch takes no value. */
enum line_step options_take_from_line(struct options *options, const char **ret_value,
                                      ddblock_error *error);

/* Moves the options before the other arguments, as GNU's getopt(3) does. After moving an invalid
 * option, it drops the rest of the line. */
void options_bring_forward(struct options *options);

#endif
