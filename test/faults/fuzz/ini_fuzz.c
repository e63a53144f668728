/* ini_fuzz.c - any bytes as a shared config file, and as the lines around known ones. */
#include "fuzz.h"

#include "base/buffer.h"
#include "wire/ini.h"

#define SECRET "s3cr3t"

/* Parses the input between two texts. Returns NULL if that is not a valid file. */
static struct ini *parse_between(const char *before, struct bytes input, const char *after)
{
    struct ini *ini = NULL;
    struct buffer text;

    buffer_init(&text, INI_SIZE_MAX);
    buffer_append_string(&text, before);
    buffer_append(&text, input);
    buffer_append_string(&text, after);
    if (buffer_ok(&text)) {
        (void)ini_parse(buffer_bytes(&text), &ini, NULL);
    }
    buffer_finish(&text);
    return ini;
}

static bool has_any(struct bytes input, const char *characters)
{
    for (; *characters != '\0'; characters++) {
        if (input.size > 0 && memchr(input.data, *characters, input.size) != NULL) {
            return true;
        }
    }
    return false;
}

/* Whatever stands between a value and an indented secret, the value lacks the secret. */
static void check_indented_secret(struct bytes input)
{
    struct ini *ini = parse_between("[s]\nk = v\n", input, "\n  " SECRET "\n");
    const char *value = ini_get(ini, "s", "k", NULL);

    assert(value == NULL || strstr(value, SECRET) == NULL ||
           (input.size > 0 && memmem(input.data, input.size, SECRET, strlen(SECRET)) != NULL));
    ini_destroy(ini);
}

/* A colon means the same as "=". */
static void check_colon(struct bytes line)
{
    struct ini *equals = parse_between("[s]\nk=", line, "");
    struct ini *colon = parse_between("[s]\nk:", line, "");
    const char *value = ini_get(colon, "s", "k", NULL);

    assert((equals == NULL) == (colon == NULL));
    assert(colon == NULL || strcmp(value, ini_get(equals, "s", "k", NULL)) == 0);
    ini_destroy(equals);
    ini_destroy(colon);
}

/* A key with a blank in it is never split from its value at a colon. */
static void check_forgotten_equals(struct bytes line)
{
    struct ini *ini = parse_between("[s]\nk v", line, ":w");

    assert(ini == NULL || has_any(line, "="));
    ini_destroy(ini);
}

/* Brackets in a comment never become part of a section's name. */
static void check_comment_after_header(struct bytes line)
{
    struct ini *plain = parse_between("[s(1)] #", line, "");
    struct ini *commented = parse_between("[s[1]] #", line, "");

    assert(ini_has_section(plain, "s(1)") == (plain != NULL));
    assert(ini_has_section(commented, "s[1]") == (plain != NULL));
    ini_destroy(plain);
    ini_destroy(commented);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct bytes input = bytes_from(data, size);
    const uint8_t *end = size > 0 ? memchr(data, '\n', size) : NULL;
    struct bytes first_line = bytes_from(data, end != NULL ? (size_t)(end - data) : size);
    struct ini *ini = NULL;
    ddblock_error error = {0};

    if (ini_parse(input, &ini, &error) == DDBLOCK_OK) {
        (void)ini_has_section(ini, "profile x");
        (void)ini_get(ini, "default", "aws_access_key_id", NULL);
        (void)ini_get(ini, "services x", "dynamodb", "endpoint_url");
    }
    ini_destroy(ini);
    check_indented_secret(input);
    check_colon(first_line);
    check_forgotten_equals(first_line);
    check_comment_after_header(first_line);
    return 0;
}
