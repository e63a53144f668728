/* ini.h - parses AWS's shared config and credentials files.
 *
 * https://docs.aws.amazon.com/sdkref/latest/guide/file-format.html leaves much open. Where the SDKs
 * differ, ddblock-aws(7) describes the choice. */
#ifndef WIRE_INI_H
#define WIRE_INI_H

#include "base/bytes.h"
#include "ddblock/ddblock.h"

/* The limit is generous because generated config files list every role of every account, and can be
 * several hundred KiB in size. */
enum { INI_SIZE_MAX = 1024 * 1024 };

/* Stands for all lines of a value after the first. They may be secrets that were indented by
 * mistake, so they are not kept. */
#define INI_MORE_LINES "\n..."

struct ini;

/* Parses a file's text. An error message is a clause that gives the number of the line. It does not
 * quote the line, which may contain a secret.
 *
 * Returns DDBLOCK_INVALID or DDBLOCK_NO_MEMORY. */
ddblock_status ini_parse(struct bytes text, struct ini **ret_ini, ddblock_error *error);

/* Wipes and frees the parsed file. NULL is allowed. */
void ini_destroy(struct ini *ini);

/* A section's name is the text between its brackets, such as "profile x", with a single space
 * between the words and without quotes. In this function and those below, an ini of NULL counts as
 * an empty file. */
bool ini_has_section(const struct ini *ini, const char *section);

/* Finds a section by name, ignoring case. Returns the name as the file spells it, or NULL. The
 * result is valid as long as ini. */
const char *ini_find_alike(const struct ini *ini, const char *section);

/* Returns the value of a property or, with a subkey, of a property nested in it; NULL if there is
 * none. Keys are case-insensitive, and the last duplicate wins. The result is valid as long as
 * ini. */
const char *ini_get(const struct ini *ini, const char *section, const char *key,
                    const char *subkey);

#endif
