/* config.h - parses files of "name = value" lines: the configuration file, and hold files. */
#ifndef CLI_CONFIG_H
#define CLI_CONFIG_H

#include <ddblock/ddblock.h>
#include <limits.h>
#include <stddef.h>

/* The limit is a hundred times the size of a file that sets every option. The largest hold file,
 * with a name and sort key of 3 KiB written as %XX, takes 14 KiB. */
enum { CONFIG_BYTES_MAX = 64 * 1024 };

/* The limit is about twice the number of options that the tool has. */
enum { CONFIG_ENTRIES_MAX = 128 };

struct config_entry {
    char *name;
    char *value;
    int line; /* the line number, counted from 1 */
};

struct config {
    char path[PATH_MAX]; /* the file's path; "" if there is no path */
    struct config_entry entries[CONFIG_ENTRIES_MAX];
    size_t count;
    /* If the file is missing: the path of a misnamed file in the same directory, or "". */
    char ignored[PATH_MAX + 16];
    int wrong_line; /* the line with the error; 0 if the error concerns the whole file */
    char text[CONFIG_BYTES_MAX + 1];
};

/* Splits the first size bytes of config->text into entries. Empty lines and lines that begin with
 * "#" are skipped; a value is the rest of the line without the blanks around it.
 *
 * Returns DDBLOCK_OK, or DDBLOCK_INVALID after setting the error and config->wrong_line. */
ddblock_status config_parse(struct config *config, size_t size, ddblock_error *error);

/* Reads from the descriptor until end of file, and parses the text. */
ddblock_status config_read(struct config *config, int fd, ddblock_error *error);

/* Finds and reads the configuration file. If $DDBLOCK_CONFIG is set, the file that it names must
 * exist. Otherwise the file is $XDG_CONFIG_HOME/ddblock/config, by default
 * ~/.config/ddblock/config, and may be missing. The names are changed to lower case. */
ddblock_status config_load(struct config *config, ddblock_error *error);

/* Returns the value of the entry with this name, in any letter case, or NULL if there is none. */
const char *config_value(const struct config *config, const char *name);

#endif
