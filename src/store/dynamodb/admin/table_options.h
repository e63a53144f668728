/* table_options.h - checks the options for creating a table. */
#ifndef STORE_DYNAMODB_ADMIN_TABLE_OPTIONS_H
#define STORE_DYNAMODB_ADMIN_TABLE_OPTIONS_H

#include "store/dynamodb/options.h"

/* Copies and checks the options, whose struct may come from another version of ddblock.h. If given
 * is NULL, the defaults are used. tags and progress_user still point to the program's memory.
 *
 * Returns DDBLOCK_INVALID with a sentence that names the option and its bounds. */
ddblock_status dynamodb_table_options_read(const ddblock_table_options *given,
                                           const struct dynamodb_table *table,
                                           ddblock_table_options *ret_options,
                                           ddblock_error *error);

#endif
