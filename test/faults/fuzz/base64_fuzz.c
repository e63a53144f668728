/* base64_fuzz.c - any text as base64: accepted text is written back unchanged. */
#include "fuzz.h"

#include "wire/base64.h"

enum { CAPACITY = 64 };

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char *text = fuzz_string(bytes_from(data, size));
    char again[BASE64_SIZE(CAPACITY)];
    uint8_t bytes[CAPACITY];
    size_t taken = 0;
    struct buffer appended;

    if (base64_decode(bytes_from_string(text), bytes, sizeof(bytes), &taken)) {
        assert(base64_write(again, bytes_from(bytes, taken)) == strlen(text));
        assert(strcmp(again, text) == 0);
        buffer_init(&appended, sizeof(again));
        base64_append(&appended, bytes_from(bytes, taken));
        assert(strcmp(buffer_string(&appended), text) == 0);
        buffer_finish(&appended);
    }
    free(text);
    return 0;
}
