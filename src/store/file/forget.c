/* forget.c - removes locks that have been unused for a long time from a lock file.
 *
 * The highest token of the removed locks is kept in the FORGOTTEN row (extra.c). */
#include "store/file/forget.h"

#include "store/file/extra.h"

/* The parameters of FILE_FORGET. */
enum { FORGET_NOW = 1, FORGET_LIMIT = 2 };

/* The most locks that one run of FILE_FORGET removes. The next acquisition removes the rest. */
enum { FORGET_MAX = 10000 };

/* Removes the locks that are due, by the rule of forgotten_is_due. */
static int delete_unused(struct file_database *database, const struct request *request,
                         struct forgotten *forgotten, int *ret_count)
{
    sqlite3_stmt *statement = database->statements[FILE_FORGET];
    int rc = sqlite3_bind_int64(statement, FORGET_NOW, request->wall_ms);

    *ret_count = 0;
    if (rc == SQLITE_OK) {
        rc = sqlite3_bind_int(statement, FORGET_LIMIT, FORGET_MAX);
    }
    if (rc == SQLITE_OK) {
        while ((rc = sqlite3_step(statement)) == SQLITE_ROW) {
            forgotten_add(forgotten, (uint64_t)sqlite3_column_int64(statement, 0));
            ++*ret_count;
        }
    }
    (void)sqlite3_reset(statement);
    (void)sqlite3_clear_bindings(statement);
    return rc == SQLITE_DONE ? SQLITE_OK : rc;
}

int file_forget(struct file_database *database, const struct request *request,
                struct forgotten *ret_forgotten)
{
    int count = 0;
    int rc = file_extra_read_forgotten(database, ret_forgotten);

    if (rc != SQLITE_OK || !forgotten_is_time(ret_forgotten, request)) {
        return rc;
    }
    rc = file_database_prepare(database, FILE_FORGET);
    if (rc == SQLITE_OK) {
        rc = file_database_prepare(database, FILE_FORGET_EXTRA);
    }
    if (rc == SQLITE_OK) {
        rc = delete_unused(database, request, ret_forgotten, &count);
    }
    if (rc == SQLITE_OK && count > 0) {
        rc = file_database_run(database, FILE_FORGET_EXTRA);
    }
    if (count < FORGET_MAX) {
        ret_forgotten->searched_unix_ms = request->wall_ms;
    }
    return rc == SQLITE_OK ? file_extra_write_forgotten(database, ret_forgotten) : rc;
}
