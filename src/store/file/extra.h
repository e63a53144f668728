/* extra.h - what a lock in a file has besides its row.
 *
 * It is in a second row of the same table, written in the same transactions. The first released
 * version opens no file with another table or another column. But it skips rows with an unknown
 * partition_type in a list, and otherwise never reads them: such a row has that type in lower
 * case. The numbers of its queue are in another row, with the type x, y or z for S, N or B.
 *
 * The CHECK constraints of the table forbid it, so all our connections ignore them. "PRAGMA
 * integrity_check" of the sqlite3 program reports "CHECK constraint failed in locks" for such
 * rows, although nothing is wrong. */
#ifndef STORE_FILE_EXTRA_H
#define STORE_FILE_EXTRA_H

#include "store/file/database.h"
#include "store/item_data.h"
#include "store/job_log.h"
#include "store/lock_id.h"

struct file_extra {
    struct item_data data;
    struct job_log job; /* from a further row: job_row.h */
};

/* Reads the second and the queue row, and puts what they say of runs and waiters into the record,
 * which is that of the first row. Where there is none, or one with odd values, all is 0. */
int file_extra_read(struct file_database *database, const struct lock_id *id, struct record *record,
                    struct file_extra *ret_extra);

/* Writes these values and the record's marks to the second row, or deletes that row if it would be
 * empty. Call it in a transaction. */
int file_extra_write(struct file_database *database, const struct lock_id *id,
                     const struct record *record, const struct file_extra *extra);

/* Makes the queue row have these numbers, or deletes it if there are none. In a transaction. */
int file_extra_write_waiters(struct file_database *database, const struct lock_id *id,
                             const struct queue_numbers *waiters);

#endif
