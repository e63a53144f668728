/* sighting_fuzz.c - any bytes as the text of ddblock_sighting_import. An odd first byte: what
 * follows is laid over the contents of a text, which gets this boot's id and a checksum, so that
 * the fuzzer need not find those. */
#include "fuzz.h"

#include "base/boot.h"
#include "ddblock/ddblock.h"
#include "wire/base64.h"
#include "wire/crc32.h"

/* Of struct image in sighting_text.c. */
enum { CRC_AT = 140, BOOT_AT = CRC_AT + 4, IMAGE_SIZE = BOOT_AT + BOOT_ID_SIZE + 40 };

/* What a store has accepted, it passes on as a text that it accepts too. */
static ddblock_status check(const char *text)
{
    const ddblock_id id = {.partition = {DDBLOCK_KEY_STRING, "a", 1}};
    char again[DDBLOCK_SIGHTING_SIZE];
    ddblock_store *store = NULL;
    ddblock_status status;

    assert(ddblock_store_open_memory(&store, NULL) == DDBLOCK_OK);
    status = ddblock_sighting_import(store, &id, text, NULL);
    assert(status == DDBLOCK_OK || status == DDBLOCK_INVALID || status == DDBLOCK_LOST);
    if (ddblock_sighting_export(store, &id, again, sizeof(again), NULL) == DDBLOCK_OK) {
        assert(status == DDBLOCK_OK);
        assert(ddblock_sighting_import(store, &id, again, NULL) == DDBLOCK_OK);
    }
    ddblock_store_close(store);
    return status;
}

static ddblock_status check_image(struct bytes contents)
{
    uint8_t image[IMAGE_SIZE] = {0};
    char text[BASE64_SIZE(IMAGE_SIZE)];
    struct boot_id boot = {0};
    uint32_t crc = 0;

    memcpy(image, contents.data, contents.size < IMAGE_SIZE ? contents.size : IMAGE_SIZE);
    assert(boot_id_read(&boot));
    memcpy(image + BOOT_AT, boot.bytes, BOOT_ID_SIZE);
    memcpy(image + CRC_AT, &crc, sizeof(crc));
    crc = crc32_of(bytes_from(image, IMAGE_SIZE));
    memcpy(image + CRC_AT, &crc, sizeof(crc));
    (void)base64_write(text, bytes_from(image, IMAGE_SIZE));
    return check(text);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct bytes input = bytes_from(data, size);

    if (size == 0) {
        assert(check_image(bytes_from("\2", 1)) == DDBLOCK_OK); /* the layout above still holds */
    } else if (fuzz_take(&input) % 2 == 1) {
        (void)check_image(input);
    } else {
        char *text = fuzz_string(input);

        (void)check(text);
        free(text);
    }
    return 0;
}
