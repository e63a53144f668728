/* sha256_test.c - the portable build's SHA-256 agrees with OpenSSL's. */
#include "base/sha256.h"

#include <openssl/sha.h>

#include "support/testing.h"

/* The size in bits of the longest text needs four bytes. */
enum { TEXT_SIZE = 3 * 1024 * 1024 };

static uint8_t text[TEXT_SIZE];

static void compare(struct sha256 *hasher, size_t size, size_t split)
{
    uint8_t ours[SHA256_SIZE];
    uint8_t theirs[SHA256_SIZE];

    assert_true(
        sha256_hash(hasher, bytes_from(text, split), bytes_from(text + split, size - split), ours));
    assert_non_null(SHA256(text, size, theirs));
    assert_memory_equal(ours, theirs, SHA256_SIZE);
}

TEST(every_size_and_split_up_to_four_blocks_and_a_long_text)
{
    struct sha256 *hasher = sha256_create();
    uint32_t random = 1;

    assert_string_equal(sha256_explain_failure(), "out of memory"); /* so it is not OpenSSL's */
    for (size_t i = 0; i < TEXT_SIZE; i++) {
        random = random * 1664525 + 1013904223;
        text[i] = (uint8_t)(random >> 24);
    }
    for (size_t size = 0; size <= 4 * SHA256_BLOCK_SIZE; size++) {
        for (size_t split = 0; split <= size; split++) {
            compare(hasher, size, split);
        }
    }
    compare(hasher, TEXT_SIZE, 1000);
    sha256_destroy(hasher);
}
