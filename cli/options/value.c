/* value.c - cleans up option values from the configuration file and the environment. */
#include "options/value.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "output/escape.h"
#include "output/exit.h"
#include "output/message.h"

/* The limit is higher than the number of options of all commands together. */
enum { VALUES_MAX = 256 };

static char *values[VALUES_MAX];
static size_t value_count;

void values_free(void)
{
    while (value_count > 0) {
        free(values[--value_count]);
    }
}

static bool is_blank(char c)
{
    return c == ' ' || c == '\t' || c == '\r' || c == '\n';
}

/* Returns the size without trailing white space. That includes no-break spaces, which come with
 * text copied from web pages. */
static size_t trimmed_size(const char *text, size_t size)
{
    for (;;) {
        if (size > 0 && is_blank(text[size - 1])) {
            size--;
        } else if (size > 1 && memcmp(text + size - 2, "\xC2\xA0", 2) == 0) {
            size -= 2;
        } else {
            return size;
        }
    }
}

/* Returns the offset at which a comment begins, or size if there is no comment. */
static size_t comment_at(const char *text, size_t size)
{
    for (size_t i = 0; i < size; i++) {
        if (text[i] == '#' && (i == 0 || is_blank(text[i - 1]))) {
            return i;
        }
    }
    return size;
}

/* If the whole text is in quotes, returns its size including them; otherwise 0. */
static size_t quoted_size(const char *text, size_t size, bool may_have_comment)
{
    const char *closing = size > 1 && (text[0] == '"' || text[0] == '\'')
                              ? memchr(text + 1, text[0], size - 1)
                              : NULL;
    size_t quoted = closing != NULL ? (size_t)(closing - text) + 1 : 0;
    size_t rest = quoted + strspn(text + quoted, " \t");

    return quoted > 0 && (rest >= size || (may_have_comment && text[rest] == '#')) ? quoted : 0;
}

/* Returns true, with a warning, if the value must be taken literally because cleaning it up would
 * name a different lock or file. Version 0.1.0 took all values literally, and processes of that
 * version might still be using the literal name. */
static bool stays_whole(const struct option *option, bool is_path, const char *text)
{
    char shown[ESCAPED_SIZE];
    const char *why = NULL;

    if (strcmp(option->name, "sort") == 0) {
        why = "with its quotes, comment or white space";
    } else if (is_path && access(text, F_OK) == 0) {
        why = "because there is a file of that name";
    }
    if (why != NULL) {
        say_event(MESSAGE_WARNING, "--%s: \"%s\" is taken literally, %s", option->name,
                  escape_string(shown, sizeof(shown), text), why);
    }
    return why != NULL;
}

/* Warns about a semicolon, which begins a comment in AWS's files but not in ours. The text after it
 * is kept, because older versions keep it, and all versions must agree on a lock file's path.
 * --data is exempt, because it may contain any text. */
static void tell_semicolon(const struct option *option, bool is_path, const char *text, size_t size)
{
    char shown[ESCAPED_SIZE];

    for (size_t i = 0; i < size && strcmp(option->name, "data") != 0; i++) {
        if (text[i] == ';' && (is_path || i == 0 || is_blank(text[i - 1]))) {
            say_event(MESSAGE_WARNING,
                      "--%s: \"%s\" is taken literally: in the configuration file a comment begins "
                      "with #, not with a semicolon",
                      option->name, text_escape(shown, sizeof(shown), bytes_from(text, size)));
            return;
        }
    }
}

/* Does all that value_read does, except that it keeps leading no-break spaces. */
static bool clean(const struct option *option, bool is_path, const char *text,
                  bool may_have_comment, const char **ret_value, ddblock_error *error)
{
    const char *home = getenv("HOME");
    size_t size = trimmed_size(text, strlen(text));
    size_t quoted = quoted_size(text, size, may_have_comment);
    const char *start = text + (quoted > 0 ? 1 : 0);
    char *value = NULL;

    if (quoted > 0) {
        size = quoted - 2;
    } else if (may_have_comment) {
        size = trimmed_size(text, comment_at(text, size));
        tell_semicolon(option, is_path, text, size);
    }
    if (!is_path || strncmp(start, "~/", 2) != 0 || home == NULL || home[0] != '/') {
        home = "";
    } else {
        start++;
        size--;
    }
    if ((home[0] == '\0' && size == strlen(text)) || stays_whole(option, is_path, text)) {
        *ret_value = text;
        return true;
    }
    if (value_count == VALUES_MAX || asprintf(&value, "%s%.*s", home, (int)size, start) < 0) {
        (void)status_set(error, DDBLOCK_NO_MEMORY, "out of memory");
        return false;
    }
    values[value_count++] = value;
    *ret_value = value;
    return true;
}

static const char *skip_no_break_spaces(const char *text)
{
    while (strncmp(text, "\xC2\xA0", 2) == 0) {
        text += 2 + strspn(text + 2, " \t");
    }
    return text;
}

static bool names_key(const struct option *option)
{
    return strcmp(option->name, "partition-key") == 0 || strcmp(option->name, "sort-key") == 0;
}

bool value_read(const struct option *option, const char *text, bool from_file,
                const char **ret_value, ddblock_error *error)
{
    bool is_path = option->argument != NULL && strcmp(option->argument, "PATH") == 0;
    const char *rest = from_file ? skip_no_break_spaces(text) : text;
    const char *with_spaces = NULL;

    if (!clean(option, is_path, text, from_file, &with_spaces, error)) {
        return false;
    }
    /* Up to version 0.10.0, leading no-break spaces were part of the value. They stay where a
     * table's key, a lock or a file may have got its name that way. */
    if (rest == text || names_key(option) || stays_whole(option, is_path, with_spaces)) {
        *ret_value = with_spaces;
        return true;
    }
    return clean(option, is_path, rest, from_file, ret_value, error);
}
