/* doctor.h - checks the lock table, and the settings and permissions that are needed to use it. */
#ifndef STORE_DYNAMODB_ADMIN_DOCTOR_H
#define STORE_DYNAMODB_ADMIN_DOCTOR_H

#include "conventions/examination.h"
#include "store/dynamodb/link.h"
#include "store/dynamodb/options.h"
#include "store/findings.h"

/* Does the work of ddblock_table_examine. */
ddblock_status dynamodb_open_and_examine(const ddblock_dynamodb_options *options,
                                         struct examination examination,
                                         ddblock_finding_function found, void *user,
                                         ddblock_error *error);

/* The same, over a link that is already open. */
void dynamodb_examine(const struct dynamodb_link *link, const struct dynamodb_table *table,
                      struct examination examination, struct findings *findings);

#endif
