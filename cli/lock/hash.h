/* hash.h - hashes a lock's identity, for uses in which a collision does no harm. */
#ifndef LOCK_HASH_H
#define LOCK_HASH_H

#include "options/location.h"
#include "base/hash.h"

/* Returns a hash of the location's store and keys. A file is identified by device and inode instead
 * of its path. A table is identified by its name only, since its region and account can be given in
 * several ways. */
uint64_t lock_hash(const struct location *location);

#endif
