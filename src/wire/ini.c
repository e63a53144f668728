/* ini.c - parses AWS's shared config and credentials files. */
#include "wire/ini.h"

#include <stdlib.h>

#include "base/ascii.h"
#include "base/buffer.h"
#include "base/status.h"
#include "base/text.h"

/* The offsets of a property's strings in ini->strings. The header of a section is stored as a
 * property whose key is empty. */
struct property {
    size_t section;
    size_t key;
    size_t subkey; /* 0, the offset of the empty string, if there is no subkey */
    size_t value;
};

struct ini {
    struct buffer strings; /* each ended by NUL */
    struct property *properties;
    size_t count;
    size_t capacity;
};

struct parser {
    struct ini *ini;
    struct bytes rest;
    size_t line;
    size_t section;      /* 0 before the first section */
    size_t indent;       /* of the last property */
    bool continues;      /* a line that is indented further belongs to the last property */
    bool was_continued;  /* the last property's value already ends with INI_MORE_LINES */
    const char *mistake; /* what is wrong with the line, or NULL */
    bool no_memory;
};

static bool is_blank(uint8_t c)
{
    return c == ' ' || c == '\t' || c == '\r' || c == '\v' || c == '\f';
}

static bool is_comment(uint8_t c)
{
    return c == '#' || c == ';';
}

static struct bytes trim(struct bytes text)
{
    while (text.size > 0 && is_blank(text.data[0])) {
        text = bytes_from(text.data + 1, text.size - 1);
    }
    while (text.size > 0 && is_blank(text.data[text.size - 1])) {
        text.size--;
    }
    return text;
}

/* Removes a comment, which begins after a blank. All SDKs do this except botocore, which treats the
 * comment as part of the value. */
static struct bytes cut_comment(struct bytes text)
{
    for (size_t i = 0; i < text.size; i++) {
        if (is_comment(text.data[i]) && (i == 0 || is_blank(text.data[i - 1]))) {
            text.size = i;
        }
    }
    return trim(text);
}

/* Removes the next line from the text, and returns it without its line feed. */
static struct bytes take_line(struct bytes *text)
{
    const uint8_t *end = memchr(text->data, '\n', text->size);
    size_t size = end != NULL ? (size_t)(end - text->data) : text->size;
    struct bytes line = bytes_from(text->data, size);

    *text = bytes_from(text->data + size, text->size - size);
    if (end != NULL) {
        *text = bytes_from(text->data + 1, text->size - 1);
    }
    return line;
}

/* Stores a string in ini->strings, and returns its offset. */
static size_t keep(struct parser *parser, struct bytes text)
{
    struct buffer *strings = &parser->ini->strings;
    size_t start = strings->size;

    buffer_append(strings, text);
    buffer_append(strings, bytes_from("", 1));
    parser->no_memory |= !buffer_ok(strings);
    return start;
}

/* Appends text to the string that was stored last. */
static void extend(struct parser *parser, struct bytes text)
{
    if (!parser->no_memory) {        /* otherwise that string may be missing */
        parser->ini->strings.size--; /* overwrite its NUL */
        (void)keep(parser, text);
    }
}

static void add(struct parser *parser, struct property property)
{
    struct ini *ini = parser->ini;

    if (ini->count == ini->capacity) {
        size_t capacity = ini->capacity > 0 ? 2 * ini->capacity : 16;
        struct property *grown = realloc(ini->properties, capacity * sizeof(*grown));

        if (grown == NULL) {
            parser->no_memory = true;
            return;
        }
        ini->properties = grown;
        ini->capacity = capacity;
    }
    ini->properties[ini->count++] = property;
}

/* Finds the bracket that ends a section's header: the first that is followed by nothing, or by a
 * comment, or else the last. Other brackets are part of the name, and text after the last is
 * ignored, as in the AWS CLI (SECTCRE in Python's configparser). Returns NULL if there is none. */
static const uint8_t *find_header_end(struct bytes line)
{
    const uint8_t *last = NULL;

    for (size_t i = 0; i < line.size; i++) {
        struct bytes rest = bytes_from(line.data + i + 1, line.size - i - 1);

        if (line.data[i] == '\r' && last != NULL) {
            return NULL; /* A file whose lines end with CR alone must not pass for one header. */
        }
        if (line.data[i] != ']') {
            continue;
        }
        if (trim(rest).size == 0 || is_comment(trim(rest).data[0])) {
            return line.data + i;
        }
        last = line.data + i;
    }
    return last;
}

/* Reads "[profile x]" or "[profile 'x y']". */
static void read_section(struct parser *parser, struct bytes line)
{
    const uint8_t *end = find_header_end(line);
    struct bytes kind;
    struct bytes name;
    size_t size = 0;

    if (end == NULL) {
        parser->mistake = "is not a complete section header, \"[name]\"";
        return;
    }
    kind = trim(bytes_from(line.data + 1, (size_t)(end - line.data) - 1));
    while (size < kind.size && !is_blank(kind.data[size])) {
        size++;
    }
    name = trim(bytes_from(kind.data + size, kind.size - size));
    kind.size = size;
    if (name.size >= 2 && (name.data[0] == '"' || name.data[0] == '\'') &&
        name.data[name.size - 1] == name.data[0]) {
        name = bytes_from(name.data + 1, name.size - 2);
    }
    if (kind.size == 0) {
        parser->mistake = "is a section without a name";
        return;
    }
    parser->section = keep(parser, kind);
    if (name.size > 0) {
        extend(parser, bytes_from(" ", 1));
        extend(parser, name);
    }
    parser->continues = false;
    add(parser, (struct property){.section = parser->section});
}

/* Splits at the first separator. False if there is none, or no key before it. */
static bool split(struct bytes line, char separator, struct bytes *ret_key, struct bytes *ret_value)
{
    const uint8_t *at = memchr(line.data, separator, line.size);

    if (at == NULL) {
        return false;
    }
    *ret_key = trim(bytes_from(line.data, (size_t)(at - line.data)));
    *ret_value = cut_comment(bytes_from(at + 1, (size_t)(line.data + line.size - at - 1)));
    return ret_key->size > 0;
}

static bool has_blank(struct bytes text)
{
    for (size_t i = 0; i < text.size; i++) {
        if (is_blank(text.data[i])) {
            return true;
        }
    }
    return false;
}

static void read_property(struct parser *parser, struct bytes line)
{
    struct property property = {.section = parser->section};
    struct bytes key;
    struct bytes value;
    bool by_colon;

    if (parser->section == 0) {
        parser->mistake = "comes before the first section, for example \"[default]\"";
        return;
    }
    /* The AWS CLI splits at the first "=" or ":" (OPTCRE in Python's configparser). But a blank
     * within the key suggests a forgotten "=", as in "role_arn arn:aws:iam::...". */
    by_colon = split(line, ':', &key, &value) && !has_blank(key) &&
               memchr(key.data, '=', key.size) == NULL;
    if (!by_colon && !split(line, '=', &key, &value)) {
        parser->mistake = "is neither a section, \"[name]\", nor a property, \"key = value\"";
        return;
    }
    property.key = keep(parser, key);
    property.value = keep(parser, value); /* stored last, so that extend() can add to it */
    add(parser, property);
    parser->continues = true;
    parser->was_continued = false;
}

/* Reads a line that is indented more than the property before it. Below an empty value it is a
 * nested property; otherwise it is one more line of the value. */
static void read_continuation(struct parser *parser, struct bytes line)
{
    struct ini *ini = parser->ini;
    struct property property = ini->properties[ini->count - 1];
    struct bytes key;
    struct bytes value;

    if (property.subkey == 0 && ini->strings.data[property.value] != '\0') {
        if (!parser->was_continued) {
            extend(parser, bytes_from_string(INI_MORE_LINES));
        }
        parser->was_continued = true;
        return;
    }
    /* The AWS CLI accepts no colon here (_parse_nested in botocore/configloader.py). */
    if (!split(line, '=', &key, &value)) {
        parser->mistake = "is not a nested property, \"key = value\"";
        return;
    }
    property.subkey = keep(parser, key);
    property.value = keep(parser, value);
    add(parser, property);
}

static void read_line(struct parser *parser, struct bytes line)
{
    struct bytes trimmed = trim(line);
    size_t indent = (size_t)(trimmed.data - line.data);

    if (trimmed.size == 0 || is_comment(trimmed.data[0])) {
        return;
    }
    if (memchr(line.data, '\0', line.size) != NULL) {
        parser->mistake = "contains a NUL";
    } else if (parser->continues && indent > parser->indent) {
        read_continuation(parser, trimmed);
    } else if (trimmed.data[0] == '[') {
        read_section(parser, trimmed);
    } else {
        parser->indent = indent;
        read_property(parser, trimmed);
    }
}

ddblock_status ini_parse(struct bytes text, struct ini **ret_ini, ddblock_error *error)
{
    struct parser parser = {.rest = text_skip_bom(text)};

    if (text.size > INI_SIZE_MAX) {
        return status_set(error, DDBLOCK_INVALID, "is larger than 1 MiB");
    }
    if (text.size >= 2 &&
        (memcmp(text.data, "\xFF\xFE", 2) == 0 || memcmp(text.data, "\xFE\xFF", 2) == 0)) {
        return status_set(error, DDBLOCK_INVALID, "is UTF-16: save it as UTF-8");
    }
    parser.ini = calloc(1, sizeof(*parser.ini));
    if (parser.ini == NULL) {
        return status_set(error, DDBLOCK_NO_MEMORY, "out of memory");
    }
    /* Twice the size of the text is enough, since the NULs and dots need at most twice the room of
     * the separators, line feeds and indentation. */
    buffer_init(&parser.ini->strings, 2 * text.size + 16);
    (void)keep(&parser, bytes_from(NULL, 0));
    while (parser.rest.size > 0 && parser.mistake == NULL && !parser.no_memory) {
        parser.line++;
        read_line(&parser, take_line(&parser.rest));
    }
    if (parser.mistake != NULL || parser.no_memory) {
        ini_destroy(parser.ini);
        return parser.no_memory
                   ? status_set(error, DDBLOCK_NO_MEMORY, "out of memory")
                   : status_set(error, DDBLOCK_INVALID, "line %zu %s", parser.line, parser.mistake);
    }
    *ret_ini = parser.ini;
    return DDBLOCK_OK;
}

void ini_destroy(struct ini *ini)
{
    if (ini != NULL) {
        buffer_finish(&ini->strings);
        free(ini->properties);
        free(ini);
    }
}

static const char *string_at(const struct ini *ini, size_t start)
{
    return (const char *)ini->strings.data + start;
}

bool ini_has_section(const struct ini *ini, const char *section)
{
    for (size_t i = 0; ini != NULL && i < ini->count; i++) {
        if (strcmp(string_at(ini, ini->properties[i].section), section) == 0) {
            return true;
        }
    }
    return false;
}

const char *ini_find_alike(const struct ini *ini, const char *section)
{
    for (size_t i = 0; ini != NULL && i < ini->count; i++) {
        if (ascii_case_equal(string_at(ini, ini->properties[i].section), section)) {
            return string_at(ini, ini->properties[i].section);
        }
    }
    return NULL;
}

const char *ini_get(const struct ini *ini, const char *section, const char *key, const char *subkey)
{
    for (size_t i = ini != NULL ? ini->count : 0; i > 0; i--) {
        const struct property *property = &ini->properties[i - 1];

        if (strcmp(string_at(ini, property->section), section) == 0 &&
            ascii_case_equal(string_at(ini, property->key), key) &&
            ascii_case_equal(string_at(ini, property->subkey), subkey != NULL ? subkey : "")) {
            return string_at(ini, property->value);
        }
    }
    return NULL;
}
