/* holder.h - describes the holder of a lock, and its queue. */
#ifndef INSPECT_HOLDER_H
#define INSPECT_HOLDER_H

#include <ddblock/ddblock.h>
#include <stddef.h>

#include "output/escape.h"

enum { HOLDER_TEXT_SIZE = ESCAPED_SIZE + 64 };

/* Writes the holder: "alice@host (token 7)". The owner is escaped. Returns target. */
char *holder_text(char *target, size_t size, const ddblock_info *holder);

/* Returns the owner for a terminal of this width, not escaped. A default owner loses the name and
 * version of its library. A narrow terminal also omits the user if there is a process id. */
const char *holder_short_owner(const ddblock_info *info, size_t line_width);

/* As holder_text, but a default owner loses the name and version of its library. */
char *holder_short_text(char *target, size_t size, const ddblock_info *holder);

/* Writes only the owner, escaped, and of a default owner only the user and host. Returns target. */
char *holder_name(char target[ESCAPED_SIZE], const ddblock_info *holder);

/* Returns how long the holder has had the lock, by the time that "show" prints. The result is
 * negative if the holder recorded no time, or one that is ahead of our clock. */
int64_t holder_held_ms(const ddblock_info *holder, int64_t now_unix_ms);

enum { QUEUE_TEXT_SIZE = 24 };

/* Writes a number of waiters: "3", or "24 or more". Returns target. */
char *queue_text(char target[QUEUE_TEXT_SIZE], int count);

/* A lock in a lock file stays held while a process that its holder started is running. If the
 * holder has stopped renewing and such a process keeps the lock held, returns a sentence that says
 * so; otherwise "". unseen_ms is how long ago the holder's item was read. */
const char *guard_text(const ddblock_info *holder, int64_t unseen_ms);

#endif
