/* hash.c - FNV-1a, of 64 bits (RFC 9923). */
#include "base/hash.h"

#include <string.h>

uint64_t hash_mix(uint64_t hash, const void *data, size_t size)
{
    const unsigned char *bytes = data;

    for (size_t i = 0; i < size; i++) {
        hash = (hash ^ bytes[i]) * UINT64_C(0x100000001B3);
    }
    return hash;
}

uint64_t hash_mix_text(uint64_t hash, const char *text)
{
    return text != NULL ? hash_mix(hash, text, strlen(text) + 1) : hash_mix(hash, "\xFF", 1);
}
