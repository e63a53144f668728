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

/* Where a # begins a comment. */
enum comments {
    COMMENTS_NONE,
    COMMENTS_AFTER_BLANK,
    /* Also after a no-break space. That is only for paths, since a text such as "ticket #4" may
     * have one on purpose. */
    COMMENTS_AFTER_ANY_SPACE,
};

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

/* Skips blanks and no-break spaces. */
static const char *skip_spaces(const char *text)
{
    text += strspn(text, " \t");
    while (strncmp(text, "\xC2\xA0", 2) == 0) {
        text += 2 + strspn(text + 2, " \t");
    }
    return text;
}

/* Returns the offset at which a comment begins, or size if there is no comment. */
static size_t comment_at(const char *text, size_t size, enum comments comments)
{
    for (size_t i = 0; i < size && comments != COMMENTS_NONE; i++) {
        if (text[i] == '#' &&
            (i == 0 || is_blank(text[i - 1]) ||
             (comments == COMMENTS_AFTER_ANY_SPACE && trimmed_size(text, i) < i))) {
            return i;
        }
    }
    return size;
}

/* If the whole text is in quotes, returns its size including them; otherwise 0. */
static size_t quoted_size(const char *text, size_t size, enum comments comments)
{
    const char *closing = size > 1 && (text[0] == '"' || text[0] == '\'')
                              ? memchr(text + 1, text[0], size - 1)
                              : NULL;
    size_t quoted = closing != NULL ? (size_t)(closing - text) + 1 : 0;
    const char *end = text + quoted;
    const char *rest =
        comments == COMMENTS_AFTER_ANY_SPACE ? skip_spaces(end) : end + strspn(end, " \t");

    return quoted > 0 && (rest >= text + size || (comments != COMMENTS_NONE && *rest == '#'))
               ? quoted
               : 0;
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

/* Returns the text without its quotes, its comment and trailing white space. */
static struct bytes content_of(const char *text, enum comments comments)
{
    size_t size = trimmed_size(text, strlen(text));
    size_t quoted = quoted_size(text, size, comments);

    return quoted > 0 ? bytes_from(text + 1, quoted - 2)
                      : bytes_from(text, trimmed_size(text, comment_at(text, size, comments)));
}

/* Replaces *value with a copy of content, in which "~/" is expanded, unless *value must be taken
 * literally. Returns false if memory runs out. */
static bool replace(const struct option *option, bool is_path, struct bytes content,
                    const char **value)
{
    const char *home = getenv("HOME");
    const char *start = (const char *)content.data;
    size_t size = content.size;
    char *copy = NULL;

    if (!is_path || strncmp(start, "~/", 2) != 0 || home == NULL || home[0] != '/') {
        home = "";
    } else {
        start++;
        size--;
    }
    if ((home[0] == '\0' && bytes_equal(content, bytes_from_string(*value))) ||
        stays_whole(option, is_path, *value)) {
        return true;
    }
    if (value_count == VALUES_MAX || asprintf(&copy, "%s%.*s", home, (int)size, start) < 0) {
        return false;
    }
    values[value_count++] = copy;
    *value = copy;
    return true;
}

static bool names_key(const struct option *option)
{
    return strcmp(option->name, "partition-key") == 0 || strcmp(option->name, "sort-key") == 0;
}

bool value_read(const struct option *option, const char *text, bool from_file,
                const char **ret_value, ddblock_error *error)
{
    bool is_path = option->argument != NULL && strcmp(option->argument, "PATH") == 0;
    struct bytes content = content_of(text, from_file ? COMMENTS_AFTER_BLANK : COMMENTS_NONE);
    const char *value = text;
    bool ok;

    if (from_file && (const char *)content.data == text) { /* it is not in quotes */
        tell_semicolon(option, is_path, text, content.size);
    }
    ok = replace(option, is_path, content, &value);
    /* Up to version 0.10.0, that was the value, with any no-break spaces before it or before a #.
     * They go in a second step, since a key, a lock or a file may have got its name that way. */
    if (ok && from_file && !names_key(option)) {
        struct bytes pasted = content_of(skip_spaces(text),
                                         is_path ? COMMENTS_AFTER_ANY_SPACE : COMMENTS_AFTER_BLANK);

        if (!bytes_equal(pasted, content)) {
            ok = replace(option, is_path, pasted, &value);
        }
    }
    if (!ok) {
        (void)status_set(error, DDBLOCK_NO_MEMORY, "out of memory");
        return false;
    }
    *ret_value = value;
    return true;
}
