/* wording.h - makes the library's errors name the tool's options. */
#ifndef OPTIONS_WORDING_H
#define OPTIONS_WORDING_H

#include <ddblock/ddblock.h>

#include "options/command.h"

/* Gives the library the flag of each row that has a field, for use in its messages. It takes the
 * rows of all commands, because a message may advise the user about another command's option. Call
 * it before starting any thread. */
void wording_install(const struct command *all);

/* Reports why a store or a client could not be opened, and returns the exit status. If the library
 * refused an option, the status depends on where the option was given (see options_fail_about). */
int fail_to_open(const ddblock_error *error);

#endif
