/* capacity.h - tells `ddblock doctor` how many locks and waiters a table's limits allow. */
#ifndef STORE_DYNAMODB_ADMIN_CAPACITY_H
#define STORE_DYNAMODB_ADMIN_CAPACITY_H

#include "store/findings.h"
#include "wire/table_description.h"

/* Reports the finding "billing". A limit gets a note, since only the user knows the load. */
void capacity_examine(const struct table_description *table, struct findings *findings);

#endif
