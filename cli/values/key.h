/* key.h - key names and key values on the command line. */
#ifndef VALUES_KEY_H
#define VALUES_KEY_H

#include <ddblock/ddblock.h>
#include <stdbool.h>

#include "conventions/bounds.h"
#include "wire/base64.h"

struct key_spec {
    char name[KEY_NAME_SIZE_MAX + 1];
    ddblock_key_type type;
};

/* Reads NAME, NAME:S, NAME:N or NAME:B; without a type it is S. A name with a colon in it
 * needs the type. Returns DDBLOCK_OK, or DDBLOCK_INVALID with a sentence that names the
 * option. */
ddblock_status key_spec_parse(const char *option, const char *text, struct key_spec *ret_spec,
                              ddblock_error *error);

struct key_value {
    ddblock_key key; /* points into this struct, or to the text */
    unsigned char bytes[PARTITION_KEY_SIZE_MAX];
};

/* Reads a key's value. A binary (B) value is decoded from base64. A string (S) or number (N) is
 * passed on unchanged, and the library checks it. */
ddblock_status key_value_parse(const char *what, ddblock_key_type type, const char *text,
                               struct key_value *value, ddblock_error *error);

/* The size of a buffer for any value as text: base64, and a NUL. */
enum { KEY_TEXT_SIZE = BASE64_SIZE(PARTITION_KEY_SIZE_MAX) };

/* Writes a value as key_value_parse reads it, with a NUL. Returns the number of bytes before the
 * NUL (a string key may contain NULs of its own); target has KEY_TEXT_SIZE bytes. */
size_t key_text(char *target, const ddblock_key *key);

#endif
