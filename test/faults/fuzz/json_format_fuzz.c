/* json_format_fuzz.c - any format with any argument, and any path into the result or into any other
 * reply. The input is a format, an argument, a path and a code, with NULs between them. A format
 * with bars is cut into pieces at those. */
#include "fuzz.h"

#include "../../support/reply_model.h"
#include "wire/json_text.h"

enum { ARGUMENTS = 8 };
#define EIGHT_TIMES(x) x, x, x, x, x, x, x, x

static char *take_string(struct bytes *input)
{
    char *text = fuzz_string(*input);
    size_t size = strlen(text) + 1;

    *input =
        size < input->size ? bytes_from(input->data + size, input->size - size) : (struct bytes){0};
    return text;
}

static size_t count(const char *text, const char *characters)
{
    size_t found = 0;

    for (; *text != '\0'; text++) {
        found += strchr(characters, *text) != NULL;
    }
    return found;
}

/* The types of a call's arguments are fixed, so a format may have only one kind of conversion. */
static bool takes_only(const char *format, const char *conversion)
{
    for (const char *next = strchr(format, '%'); next != NULL; next = strchr(next + 1, '%')) {
        const char *type = next + 1 + strspn(next + 1, "0123456789");

        if (*type != '\0' && strchr("sdluz", *type) != NULL &&
            strncmp(type, conversion + 1, strlen(conversion + 1)) != 0) {
            return false;
        }
    }
    return count(format, "%") <= ARGUMENTS;
}

/* Returns the JSON, or NULL if the call is refused. */
static char *build_whole(const char *format, const char *argument, bool as_text)
{
    ddblock_status (*unchecked)(char **, ddblock_error *, const char *, ...) = ddblock_json_format;
    long long number = strtoll(argument, NULL, 10);
    char *json = NULL;
    ddblock_error error = {0};
    ddblock_status status = as_text ? unchecked(&json, &error, format, EIGHT_TIMES(argument))
                                    : unchecked(&json, &error, format, EIGHT_TIMES(number));

    if (status != DDBLOCK_OK) {
        assert(status == DDBLOCK_INVALID && json == NULL);
        assert(strncmp(error.message, "byte ", 5) == 0);
        assert(strtoul(error.message + 5, NULL, 10) - 1 <= strlen(format));
    }
    return json;
}

static char *build_in_pieces(const char *format, const char *argument, bool as_text)
{
    void (*unchecked)(ddblock_json_builder *, const char *, ...) = ddblock_json_append;
    ddblock_json_builder *builder = ddblock_json_begin();
    long long number = strtoll(argument, NULL, 10);
    char *pieces = fuzz_string(bytes_from_string(format));
    char *json = NULL;
    ddblock_status status;

    for (char *rest = pieces; rest != NULL;) {
        if (as_text) {
            unchecked(builder, strsep(&rest, "|"), EIGHT_TIMES(argument));
        } else {
            unchecked(builder, strsep(&rest, "|"), EIGHT_TIMES(number));
        }
    }
    free(pieces);
    status = ddblock_json_end(builder, &json, NULL);
    assert(status == (json != NULL ? DDBLOCK_OK : DDBLOCK_INVALID));
    assert(json == NULL || json_text_is_valid(bytes_from_string(json)));
    return json;
}

/* A single piece gives the same result as a whole format, except for the spaces around it. */
static char *build(const char *format, const char *argument, bool as_text)
{
    char *json = build_in_pieces(format, argument, as_text);
    char *whole = NULL;

    if (strchr(format, '|') != NULL) {
        return json;
    }
    whole = build_whole(format, argument, as_text);
    assert(json == NULL ? whole == NULL : whole != NULL && strstr(whole, json) != NULL);
    free(json);
    return whole;
}

static bool is_parsed_by_dynamodb(const char *name, bool as_text)
{
    size_t size = strlen(name);

    return strcmp(name, "Statement") == 0 || strcmp(name, "Policy") == 0 ||
           strcmp(name, "ResourcePolicy") == 0 ||
           (as_text && size >= 10 && size <= JSON_TEXT_NAME_SIZE_MAX &&
            strcmp(name + size - 10, "Expression") == 0);
}

/* Whatever the arguments, the result has the same members, elements and types. */
static void check_same_structure(json_t *a, json_t *b, bool as_text)
{
    const char *name;
    json_t *member;

    assert(b != NULL);
    assert(json_typeof(a) == json_typeof(b) || (json_is_boolean(a) && json_is_boolean(b)));
    assert(json_array_size(a) == json_array_size(b));
    assert(json_object_size(a) == json_object_size(b));
    for (size_t i = 0; i < json_array_size(a); i++) {
        check_same_structure(json_array_get(a, i), json_array_get(b, i), as_text);
    }
    json_object_foreach(a, name, member)
    {
        check_same_structure(member, json_object_get(b, name), as_text);
        if (json_is_string(member) && is_parsed_by_dynamodb(name, as_text)) {
            assert(json_equal(member, json_object_get(b, name)));
        }
    }
}

/* Returns NULL for no text, and for what is valid but beyond jansson. */
static json_t *load(const char *json)
{
    json_error_t error = {0};
    json_t *value = json_loads(json, JSON_DECODE_ANY | JSON_ALLOW_NUL, &error);

    assert(value != NULL || json == NULL ||
           json_error_code(&error) == json_error_numeric_overflow ||
           json_error_code(&error) == json_error_null_byte_in_key);
    return value;
}

static char *check_format(const char *format, const char *argument, bool as_text)
{
    char *json = build(format, argument, as_text);
    char *harmless = build(format, as_text ? "true" : "1", as_text);
    json_t *a = load(json);
    json_t *b = load(harmless);

    if (a != NULL && b != NULL) {
        check_same_structure(a, b, as_text);
    }
    json_decref(a);
    json_decref(b);
    free(harmless);
    return json;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct bytes input = bytes_from(data, size);
    char *format = take_string(&input);
    char *argument = take_string(&input);
    char *path = take_string(&input);
    char *code = take_string(&input);
    char *json = NULL;

    if (takes_only(format, "%s") || takes_only(format, "%lld")) {
        json = check_format(format, argument, takes_only(format, "%s"));
    }
    if (count(format, "[{") < JSON_TEXT_NESTING_MAX) { /* jansson nests deeper */
        (void)model_check_reply(&(ddblock_reply){json != NULL ? json : format, code}, path);
    }
    free(json);
    free(format);
    free(argument);
    free(path);
    free(code);
    return 0;
}
