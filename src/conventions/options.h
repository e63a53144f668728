/* options.h - reading the options structs of the public header. */
#ifndef CONVENTIONS_OPTIONS_H
#define CONVENTIONS_OPTIONS_H

#include "ddblock/ddblock.h"

/* Copies the program's options (given) to own, which has this size. Every struct of options begins
 * with its size. kind is the middle of the struct's name, such as "client".
 *
 * Returns DDBLOCK_INVALID if given is NULL, or has another size: it was not initialised, or comes
 * from the header of another soname. */
ddblock_status options_copy(void *own, const void *given, size_t size, const char *kind,
                            ddblock_error *error);

/* Returns the heartbeat period that results from a client's options, or 0 for no heartbeats. */
int64_t options_heartbeat_ms(const ddblock_client_options *options);

#endif
