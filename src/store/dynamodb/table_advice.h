/* table_advice.h - explains to people why a table's keys or state make it unusable. */
#ifndef STORE_DYNAMODB_TABLE_ADVICE_H
#define STORE_DYNAMODB_TABLE_ADVICE_H

#include "store/dynamodb/options.h"
#include "store/store.h"
#include "wire/table_description.h"
#include "store/findings.h"

/* Reports a note if the keys in the options are those of another lock client's tables. */
void dynamodb_note_keys(const struct dynamodb_table *table, struct findings *findings);

/* Explains that the table's keys differ from those in the options. The types are those of a lock's
 * id, or 0 if unknown. Returns DDBLOCK_WRONG_SCHEMA. */
ddblock_status dynamodb_explain_keys(const struct dynamodb_table *table,
                                     const struct table_description *description,
                                     char partition_type, char sort_type, ddblock_error *error);

/* Checks whether the table can be used. Returns DDBLOCK_OK; DDBLOCK_UNAVAILABLE while it is being
 * created; DDBLOCK_DENIED without its KMS key; DDBLOCK_NO_TABLE if it is gone for good. */
ddblock_status dynamodb_explain_status(const struct dynamodb_table *table,
                                       const struct table_description *description,
                                       ddblock_error *error);

/* Makes the error more specific, using the table's description. On entry, error is the
 * DDBLOCK_WRONG_SCHEMA or DDBLOCK_NO_TABLE with which this request failed. */
void dynamodb_explain_failure(const struct dynamodb_table *table,
                              const struct table_description *description,
                              const struct submission *submission, ddblock_error *error);

#endif
