/* doctor.h - checks the lock table, and the settings and permissions that are needed to use it. */
#ifndef STORE_DYNAMODB_ADMIN_DOCTOR_H
#define STORE_DYNAMODB_ADMIN_DOCTOR_H

#include "store/dynamodb/link.h"
#include "store/dynamodb/options.h"
#include "store/findings.h"

/* The features whose permissions are tested. */
enum examine_scope { EXAMINE_LOCKS, EXAMINE_LOCKS_AND_FENCES };

/* Does the work of ddblock_table_examine. */
ddblock_status dynamodb_open_and_examine(const ddblock_dynamodb_options *options,
                                         enum examine_scope scope, ddblock_finding_function found,
                                         void *user, ddblock_error *error);

/* The same, over a link that is already open. */
void dynamodb_examine(const struct dynamodb_link *link, const struct dynamodb_table *table,
                      enum examine_scope scope, struct findings *findings);

#endif
