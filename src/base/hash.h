/* hash.h - a 64-bit hash. It is not cryptographic: an attacker can find collisions. */
#ifndef BASE_HASH_H
#define BASE_HASH_H

#include <stddef.h>
#include <stdint.h>

/* The initial value of a hash. */
#define HASH_START UINT64_C(0xCBF29CE484222325)

/* Mixes more bytes into a hash. Items store the hash of a schedule, so this must never change. */
uint64_t hash_mix(uint64_t hash, const void *data, size_t size);

/* As hash_mix, for a text; NULL differs from "". */
uint64_t hash_mix_text(uint64_t hash, const char *text);

#endif
