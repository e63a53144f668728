/* value.h - cleans up option values from the configuration file and the environment, which may have
 * quotes, comments, "~/" or trailing white space. */
#ifndef CLI_VALUE_H
#define CLI_VALUE_H

#include "options/option.h"

/* Cleans up a value: removes surrounding quotes and trailing white space, and expands "~/" in a
 * path. If from_file is true, it also removes leading no-break spaces, and a comment, which
 * begins with a # after a blank. If the cleaned value would name a different lock or file, the
 * value is taken literally, with a warning. *ret_value stays valid until values_free.
 *
 * Returns false and sets the error if out of memory. */
bool value_read(const struct option *option, const char *text, bool from_file,
                const char **ret_value, ddblock_error *error);

void values_free(void);

#endif
