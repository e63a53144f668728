/* cli_escape_fuzz.c - any bytes made safe to print, as text and as JSON. The first says how much
 * space there is. */
#include "fuzz.h"

#include "base/text.h"
#include "output/json.h"
#include "wire/json_text.h"

enum { SPACE_LEAST = 8, SPACE_MAX = SPACE_LEAST + 255 };

/* One line of harmless characters. */
static void check_harmless(const char *text, size_t space)
{
    struct bytes left = bytes_from_string(text);
    uint32_t character = 0;

    assert(left.size < space && text_is_utf8(left));
    while (left.size > 0) {
        size_t length = text_character(left, &character);

        assert(length > 0 && length <= left.size && text_is_harmless(character));
        left.data += length;
        left.size -= length;
    }
}

/* A JSON string, and the bytes themselves where they are text and fit. */
static void check_json(struct bytes bytes, char *space, size_t space_size)
{
    uint8_t again[SPACE_MAX];
    size_t size = json_quote(space, space_size, bytes.data, bytes.size);
    size_t again_size = 0;
    bool is_whole = false;

    assert(size < space_size && strlen(space) == size);
    assert(json_text_is_valid(bytes_from(space, size)));
    assert(json_text_string(bytes_from(space, size), again, sizeof(again), &again_size, &is_whole));
    assert(is_whole);
    if (text_is_utf8(bytes)) {
        assert(again_size <= bytes.size);
        assert(again_size == 0 || memcmp(again, bytes.data, again_size) == 0);
        assert(again_size == bytes.size || size + 12 + 1 > space_size); /* the longest: a pair */
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct bytes input = bytes_from(data, size);
    size_t space = (size_t)SPACE_LEAST + fuzz_take(&input);
    char *target = malloc(space);

    if (target == NULL) {
        abort();
    }
    check_harmless(text_escape(target, space, input), space);
    check_json(input, target, space);
    free(target);
    return 0;
}
