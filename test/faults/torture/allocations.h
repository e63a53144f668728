/* allocations.h - memory that runs out when the trouble strikes: for this project's code by the
 * linker (-Wl,--wrap), for libcurl, SQLite and OpenSSL by their own hooks. */
#ifndef TEST_TORTURE_ALLOCATIONS_H
#define TEST_TORTURE_ALLOCATIONS_H

#include <stdbool.h>

/* Before anything of these libraries is used. */
void allocations_hook(void);

/* The bytes that no memory of ours may hold when it is freed; with everywhere, none of libcurl's
 * and OpenSSL's either, which wipe no reply and no header. NULL: none. */
void allocations_guard(const char *secret, bool everywhere);

/* True if some did. */
bool allocations_leaked_secret(void);

#endif
