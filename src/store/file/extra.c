/* extra.c - what a lock in a file has besides its row. */
#include "store/file/extra.h"

#include <ctype.h>
#include <endian.h>

#include "store/file/row.h"

/* The columns of FILE_READ_EXTRA. */
enum { COLUMN_TOKEN, COLUMN_DATA, COLUMN_DONE, COLUMN_BEGUN, COLUMN_RUN_NUMBER };

/* The parameters of FILE_WRITE_EXTRA behind those of the id. */
enum { PARAMETER_TOKEN = 5, PARAMETER_DATA, PARAMETER_DONE, PARAMETER_BEGUN, PARAMETER_RUN_NUMBER };

/* The id of the second row. */
static struct lock_id extra_id(const struct lock_id *id)
{
    struct lock_id extra = *id;

    extra.partition.type = (ddblock_key_type)tolower((int)id->partition.type);
    return extra;
}

/* The id of the queue row. */
static struct lock_id waiters_id(const struct lock_id *id)
{
    struct lock_id third = *id;

    third.partition.type = id->partition.type == DDBLOCK_KEY_STRING   ? 'x'
                           : id->partition.type == DDBLOCK_KEY_NUMBER ? 'y'
                                                                      : 'z';
    return third;
}

static void decode(sqlite3_stmt *row, struct record *record, struct file_extra *extra)
{
    sqlite3_int64 token = sqlite3_column_int64(row, COLUMN_TOKEN);
    const void *bytes = sqlite3_column_blob(row, COLUMN_DATA);
    int size = sqlite3_column_bytes(row, COLUMN_DATA);

    if (token >= 1 && (uint64_t)token <= TOKEN_MAX && bytes != NULL && size >= 1 &&
        size <= DATA_SIZE_MAX) {
        extra->data.token = (uint64_t)token;
        extra->data.size = (uint16_t)size;
        memcpy(extra->data.bytes, bytes, (size_t)size);
    }
    if (record->kind == RECORD_FAIL_OPEN) {
        record->runs = (struct once_marks){
            .begun_unix_ms = once_mark(sqlite3_column_int64(row, COLUMN_BEGUN)),
            .done_unix_ms = once_mark(sqlite3_column_int64(row, COLUMN_DONE)),
            .done_slot = once_mark(sqlite3_column_int64(row, COLUMN_RUN_NUMBER)),
        };
    }
}

/* The queue row has the numbers in the column of the data, eight bytes each, big-endian. */
static void decode_waiters(sqlite3_stmt *row, struct record *record, struct file_extra *extra)
{
    const uint8_t *bytes = sqlite3_column_blob(row, COLUMN_DATA);
    size_t size = bytes != NULL ? (size_t)sqlite3_column_bytes(row, COLUMN_DATA) : 0;

    (void)extra;
    for (size_t i = 0; i < size / sizeof(uint64_t) && i < QUEUE_CAPACITY; i++) {
        uint64_t number = 0;

        memcpy(&number, bytes + i * sizeof(number), sizeof(number));
        (void)queue_numbers_add(&record->waiters, (int64_t)be64toh(number));
    }
}

static int read_row(struct file_database *database, struct lock_id id,
                    void (*decode_row)(sqlite3_stmt *, struct record *, struct file_extra *),
                    struct record *record, struct file_extra *extra)
{
    sqlite3_stmt *statement = database->statements[FILE_READ_EXTRA];
    int rc = file_row_bind_id(statement, &id);

    if (rc == SQLITE_OK) {
        rc = sqlite3_step(statement);
    }
    if (rc == SQLITE_ROW) {
        decode_row(statement, record, extra);
    }
    (void)sqlite3_reset(statement);
    (void)sqlite3_clear_bindings(statement);
    return rc == SQLITE_ROW || rc == SQLITE_DONE || rc == SQLITE_TOOBIG ? SQLITE_OK : rc;
}

int file_extra_read(struct file_database *database, const struct lock_id *id, struct record *record,
                    struct file_extra *ret_extra)
{
    int rc;

    *ret_extra = (struct file_extra){0};
    rc = read_row(database, extra_id(id), decode, record, ret_extra);
    if (rc == SQLITE_OK && record->kind == RECORD_FAIL_OPEN) {
        rc = read_row(database, waiters_id(id), decode_waiters, record, ret_extra);
    }
    return rc;
}

/* Writes a row, or deletes it if it has nothing to say. */
static int write_row(struct file_database *database, struct lock_id id, uint64_t token,
                     struct bytes data, const struct once_marks *runs)
{
    bool is_empty = data.size == 0 && runs->begun_unix_ms == 0 && runs->done_unix_ms == 0;
    enum file_statement which = is_empty ? FILE_DELETE : FILE_WRITE_EXTRA;
    sqlite3_stmt *statement;
    int rc = file_database_prepare(database, which);

    if (rc != SQLITE_OK) {
        return rc;
    }
    statement = database->statements[which];
    rc = file_row_bind_id(statement, &id);
    if (!is_empty) {
        rc |=
            sqlite3_bind_int64(statement, PARAMETER_TOKEN, (sqlite3_int64)token) |
            sqlite3_bind_blob(statement, PARAMETER_DATA, data.data, (int)data.size, SQLITE_STATIC) |
            sqlite3_bind_int64(statement, PARAMETER_DONE, runs->done_unix_ms) |
            sqlite3_bind_int64(statement, PARAMETER_BEGUN, runs->begun_unix_ms) |
            sqlite3_bind_int64(statement, PARAMETER_RUN_NUMBER, runs->done_slot);
    }
    if (rc != SQLITE_OK) {
        (void)sqlite3_clear_bindings(statement);
        return rc;
    }
    return file_database_run(database, which);
}

int file_extra_write(struct file_database *database, const struct lock_id *id,
                     const struct record *record, const struct file_extra *extra)
{
    return write_row(database, extra_id(id), extra->data.token,
                     bytes_from(extra->data.bytes, extra->data.size), &record->runs);
}

int file_extra_write_waiters(struct file_database *database, const struct lock_id *id,
                             const struct queue_numbers *waiters)
{
    uint64_t numbers[QUEUE_CAPACITY] = {0};

    for (size_t i = 0; i < waiters->count; i++) {
        numbers[i] = htobe64((uint64_t)waiters->numbers[i]);
    }
    return write_row(database, waiters_id(id), 0,
                     bytes_from(numbers, waiters->count * sizeof(numbers[0])),
                     &(struct once_marks){0});
}
