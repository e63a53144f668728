/* file_store_test.c - the contract of a store, in a file, and what only a file can meet. */
#include "support/store_contract.h"

#include <sqlite3.h>
#include <unistd.h>

#include "base/clock.h"
#include "store/open.h"
#include "support/temp_dir.h"

static struct backend *open_file(struct contract *contract, ddblock_key_type partition,
                                 ddblock_key_type sort)
{
    struct temp_dir *dir = contract->context;
    ddblock_file_options options;
    struct backend *store = NULL;
    ddblock_error error = {0};

    (void)partition;
    (void)sort;
    ddblock_file_options_init(&options);
    options.path = dir->file;
    if (backend_file_open(&options, &store, &error) != DDBLOCK_OK) {
        fail_msg("%s", error.message);
    }
    return store;
}

static struct backend *plain_store(struct contract *contract)
{
    return contract_store(contract, DDBLOCK_KEY_STRING, DDBLOCK_KEY_NONE);
}

static sqlite3 *open_raw(struct contract *contract)
{
    struct temp_dir *dir = contract->context;
    sqlite3 *db = NULL;

    assert_int_equal(sqlite3_open(dir->file, &db), SQLITE_OK);
    assert_int_equal(sqlite3_busy_timeout(db, 10000), SQLITE_OK);
    return db;
}

static void run_sql(sqlite3 *db, const char *sql)
{
    if (sqlite3_exec(db, sql, NULL, NULL, NULL) != SQLITE_OK) {
        fail_msg("%s: %s", sql, sqlite3_errmsg(db));
    }
}

static void submit(struct contract *contract, uint64_t tag, const struct lock_id *id,
                   const struct request *request)
{
    const struct submission submission = {
        .tag = tag, .id = id, .owner = "tester", .request = request};

    backend_submit(plain_store(contract), &submission);
}

static struct store_reply await(struct contract *contract)
{
    const struct store_reply *reply;

    while ((reply = backend_take_reply(plain_store(contract))) == NULL) {
        backend_wait(plain_store(contract), INSTANT_NEVER);
    }
    return *reply;
}

TEST(a_busy_file_fails_at_the_end_of_time)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct request request = contract_request(REQUEST_ACQUIRE);
    sqlite3 *db = open_raw(contract);
    struct store_reply reply;
    char writer[64];

    (void)contract_look(contract, id); /* the store is open */
    run_sql(db, "BEGIN IMMEDIATE");
    request.give_up_at = instant_add(clock_now(), duration_from_ms(50));
    submit(contract, 7, id, &request);
    reply = await(contract);
    assert_false(instant_before(clock_now(), request.give_up_at));
    assert_int_equal(reply.tag, 7);
    assert_int_equal(reply.outcome.kind, OUTCOME_FAILED);
    assert_int_equal(reply.outcome.status, DDBLOCK_UNAVAILABLE);
    (void)snprintf(writer, sizeof(writer), "it is busy: another process, now %d,", (int)getpid());
    assert_contains(reply.message, writer);
    run_sql(db, "ROLLBACK");
    assert_int_equal(contract_look(contract, id).kind, RECORD_ABSENT);
    assert_int_equal(sqlite3_close(db), SQLITE_OK);
    lock_id_destroy(id);
}

TEST(a_busy_file_fails_before_a_hard_timeout)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct request request = contract_request(REQUEST_ACQUIRE);
    sqlite3 *db = open_raw(contract);

    (void)contract_look(contract, id);
    run_sql(db, "BEGIN IMMEDIATE");
    request.give_up_at = INSTANT_NEVER;
    request.park_until = instant_add(clock_now(), duration_from_ms(50));
    submit(contract, 7, id, &request);
    assert_int_equal(await(contract).outcome.kind, OUTCOME_FAILED);
    assert_false(instant_before(clock_now(), request.park_until));
    assert_int_equal(sqlite3_close(db), SQLITE_OK);
    lock_id_destroy(id);
}

TEST(a_busy_file_is_tried_again_and_read)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct request request = contract_request(REQUEST_ACQUIRE);
    struct request look = contract_request(REQUEST_READ);
    struct instant until;
    sqlite3 *db = open_raw(contract);

    (void)contract_look(contract, id);
    run_sql(db, "BEGIN IMMEDIATE");
    submit(contract, 1, id, &request);
    submit(contract, 2, id, &look);
    assert_int_equal(await(contract).tag, 2); /* nothing blocks a read */
    until = instant_add(clock_now(), duration_from_ms(30));
    while (instant_before(clock_now(), until)) {
        backend_wait(plain_store(contract), until); /* returns: that is the point */
        assert_null(backend_take_reply(plain_store(contract)));
    }
    run_sql(db, "COMMIT");
    assert_int_equal(await(contract).outcome.kind, OUTCOME_APPLIED);
    assert_int_equal(sqlite3_close(db), SQLITE_OK);
    lock_id_destroy(id);
}

TEST(a_held_lock_is_refused_while_the_file_is_busy)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct request first = contract_request(REQUEST_ACQUIRE);
    struct request second = contract_request(REQUEST_ACQUIRE);
    sqlite3 *db = open_raw(contract);

    (void)contract_expect(contract, id, &first, OUTCOME_APPLIED);
    run_sql(db, "BEGIN IMMEDIATE");
    assert_int_equal(contract_expect(contract, id, &second, OUTCOME_REFUSED).record.token, 1);
    assert_int_equal(sqlite3_close(db), SQLITE_OK);
    lock_id_destroy(id);
}

/* Without backoff there would be over 200 tries. A slow machine only makes fewer. */
TEST(an_acquisition_backs_off_from_a_busy_file)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct request request = contract_request(REQUEST_ACQUIRE);
    sqlite3 *db = open_raw(contract);
    unsigned tries = 0;

    (void)contract_look(contract, id);
    run_sql(db, "BEGIN IMMEDIATE");
    request.give_up_at = instant_add(clock_now(), duration_from_ms(1000));
    submit(contract, 1, id, &request);
    for (; backend_take_reply(plain_store(contract)) == NULL; tries++) {
        backend_wait(plain_store(contract), INSTANT_NEVER);
    }
    assert_in_range(tries, 1, 80);
    assert_int_equal(sqlite3_close(db), SQLITE_OK);
    lock_id_destroy(id);
}

TEST(what_comes_too_late_is_not_tried)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct request request = contract_request(REQUEST_ACQUIRE);

    request.give_up_at = clock_now();
    assert_int_equal(contract_expect(contract, id, &request, OUTCOME_FAILED).status,
                     DDBLOCK_UNAVAILABLE);
    assert_int_equal(contract_look(contract, id).kind, RECORD_ABSENT);
    lock_id_destroy(id);
}

/* Writes a row past the table's own checks. */
static void put_row(struct contract *contract, const char *lock, const char *values)
{
    sqlite3 *db = open_raw(contract);
    char *sql = sqlite3_mprintf("PRAGMA ignore_check_constraints = ON;"
                                "INSERT OR REPLACE INTO locks VALUES"
                                " ('S', CAST(%Q AS BLOB), '', x'', %s)",
                                lock, values);

    run_sql(db, sql);
    sqlite3_free(sql);
    assert_int_equal(sqlite3_close(db), SQLITE_OK);
}

TEST(odd_rows_are_not_acquired)
{
    static const struct {
        const char *values; /* guid, token, lease, time, owner */
        enum record_kind kind;
    } rows[] = {
        {"x'', 1, 1, 0, ''", RECORD_BAD},
        {"zeroblob(129), 1, 1, 0, ''", RECORD_BAD},
        {"zeroblob(100000), 1, 1, 0, ''", RECORD_BAD},
        {"x'00', 0, 1, 0, ''", RECORD_BAD},
        {"x'00', -1, 1, 0, ''", RECORD_BAD},
        {"x'00', 9007199254740992, 1, 0, ''", RECORD_BAD},
        {"x'00', NULL, 1, 0, ''", RECORD_BAD},
        {"x'00', 1, NULL, 0, ''", RECORD_BAD},
        {"x'00', 1, 2147483648, 0, ''", RECORD_BAD},
        {"x'00', 9007199254740991, 1, 0, ''", RECORD_FAIL_OPEN},
        {"zeroblob(63), NULL, NULL, NULL, ''", RECORD_BAD},
        {"zeroblob(64), NULL, NULL, NULL, ''", RECORD_FAIL_CLOSED},
    };
    struct contract *contract = *state;
    struct lock_id *id = contract_id_from(ddblock_key_string("odd"), (ddblock_key){0});

    (void)contract_look(contract, id);
    for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
        struct request request = contract_request(REQUEST_ACQUIRE);
        struct record record;

        put_row(contract, "odd", rows[i].values);
        contract_expect_refused(contract, id, &request, rows[i].kind);
        record = contract_look(contract, id);
        assert_int_equal(record.defect != NULL, rows[i].kind == RECORD_BAD);
        request = contract_request(REQUEST_ACQUIRE_CLOSED);
        contract_expect_refused(contract, id, &request, rows[i].kind);
        if (rows[i].kind == RECORD_BAD) {
            request = contract_request_observed(REQUEST_TAKE_OVER, &record);
            contract_expect_refused(contract, id, &request, rows[i].kind);
            request = contract_request_observed(REQUEST_BREAK_CLOSED, &record);
            contract_expect_refused(contract, id, &request, rows[i].kind);
        }
    }
    lock_id_destroy(id);
}

TEST(odd_rows_that_are_locks_are_read)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id_from(ddblock_key_string("odd"), (ddblock_key){0});
    struct request request = contract_request(REQUEST_ACQUIRE);
    struct record record;

    (void)contract_look(contract, id);
    put_row(contract, "odd", "zeroblob(128), 9007199254740990, -5, -7, printf('%.1000c', 'o')");
    record = contract_look(contract, id);
    assert_int_equal(record.kind, RECORD_FAIL_OPEN);
    assert_int_equal(record.guid.size, GUID_FOREIGN_SIZE_MAX);
    assert_int_equal(record.lease_ms, -5);
    assert_int_equal(record.acquired_time_unix_ms, -1);
    assert_int_equal(strlen(record.owner), OWNER_SIZE_MAX);
    assert_int_equal(contract_expect(contract, id, &request, OUTCOME_APPLIED).token, TOKEN_MAX);
    lock_id_destroy(id);
}

/* Rows whose ids nobody can have given. */
TEST(odd_ids_are_not_listed)
{
    static const char *const types[][2] = {
        {"'X'", "''"}, {"''", "''"}, {"'SS'", "''"}, {"'S'", "'X'"}};
    struct contract *contract = *state;
    struct lock_id *id = contract_id_from(ddblock_key_string("even"), (ddblock_key){0});
    struct page page;
    sqlite3 *db;

    (void)contract_hold(contract, id, REQUEST_ACQUIRE);
    db = open_raw(contract);
    run_sql(db, "PRAGMA ignore_check_constraints = ON");
    for (size_t i = 0; i < ARRAY_SIZE(types); i++) {
        char sql[200];

        snprintf(sql, sizeof(sql),
                 "INSERT INTO locks VALUES (%s, x'6576', %s, x'', x'00', 1, 1, 0, '')", types[i][0],
                 types[i][1]);
        run_sql(db, sql);
    }
    assert_true(page_init(&page, 10));
    page.prefix = (struct lock_key){DDBLOCK_KEY_STRING, bytes_from_string("ev")};
    contract_fill(plain_store(contract), &page);
    assert_int_equal(page.count, 1);
    assert_true(page.is_last);
    assert_int_equal(lock_id_compare(page.entries[0].id, id), 0);
    page_finish(&page);
    assert_true(page_init(&page, PAGE_CAPACITY_MAX));
    contract_fill(plain_store(contract), &page);
    assert_true(page.is_last);
    for (size_t i = 0; i < page.count; i++) {
        assert_false(bytes_equal_string(page.entries[i].id->partition.value, "ev"));
    }
    page_finish(&page);
    run_sql(db, "DELETE FROM locks WHERE partition_key = x'6576'");
    assert_int_equal(sqlite3_close(db), SQLITE_OK);
    lock_id_destroy(id);
}

/* The first version skips rows of such types, as the test above does; the rest of the file is as it
 * made it. */
TEST(data_are_in_a_row_of_a_type_in_lower_case)
{
    static const char *const odd[] = {"zeroblob(513), 1", "x'', 1", "x'41', -1", "x'41', NULL"};
    struct contract *contract = *state;
    struct lock_id *id = contract_id_from(ddblock_key_string("data"), (ddblock_key){0});
    struct request request = contract_request(REQUEST_ACQUIRE);
    struct request release = contract_request_mine(REQUEST_RELEASE, &request.fresh);
    struct request look = contract_request(REQUEST_READ);
    sqlite3 *db;

    (void)contract_ask_with_data(contract, id, &request, "here", 4);
    db = open_raw(contract);
    run_sql(db, "PRAGMA ignore_check_constraints = ON");
    assert_int_equal(contract_ask(contract, plain_store(contract), id, &look).data.size, 4);
    for (size_t i = 0; i < ARRAY_SIZE(odd); i++) {
        char sql[200];

        snprintf(sql, sizeof(sql),
                 "UPDATE locks SET (guid, fencing_token) = (%s) WHERE partition_type = 's' AND "
                 "partition_key = x'64617461'",
                 odd[i]);
        run_sql(db, sql);
        assert_int_equal(sqlite3_changes(db), 1);
        assert_int_equal(contract_ask(contract, plain_store(contract), id, &look).data.size, 0);
    }
    run_sql(db, "UPDATE locks SET (guid, fencing_token) = (x'41', 1) WHERE partition_type = 's' "
                "AND partition_key = x'64617461'");
    assert_int_equal(contract_ask(contract, plain_store(contract), id, &look).data.size, 1);
    (void)contract_expect(contract, id, &release, OUTCOME_APPLIED);
    run_sql(db, "DELETE FROM locks WHERE partition_type = 's' AND partition_key = x'64617461'");
    assert_int_equal(sqlite3_changes(db), 0); /* it went with the release */
    assert_int_equal(sqlite3_close(db), SQLITE_OK);
    lock_id_destroy(id);
}

/* No ddblock_id becomes such an id; SQLite would refuse it. */
TEST(an_id_without_end_is_no_lock)
{
    static const uint8_t bytes[100000];
    struct contract *contract = *state;
    const struct lock_id id = {.partition = {DDBLOCK_KEY_BINARY, {bytes, sizeof(bytes)}}};
    struct request request = contract_request(REQUEST_ACQUIRE);
    struct request list = contract_request(REQUEST_LIST);
    struct page page;
    const struct submission submission = {.page = &page, .request = &list};

    contract_expect_refused(contract, &id, &request, RECORD_BAD);
    assert_true(page_init(&page, 1));
    page.prefix = id.partition;
    backend_submit(plain_store(contract), &submission);
    assert_int_equal(await(contract).outcome.kind, OUTCOME_FAILED);
    page_finish(&page);
}

/* Each of two stores on one file sees what the other did, and only one gets the lock. */
TEST(two_stores_share_the_file)
{
    struct contract *contract = *state;
    struct backend *other = open_file(contract, DDBLOCK_KEY_STRING, DDBLOCK_KEY_NONE);
    struct lock_id *id = contract_id();

    for (int i = 0; i < 10; i++) {
        struct guid mine = contract_hold(contract, id, REQUEST_ACQUIRE);
        struct request request = contract_request(REQUEST_ACQUIRE);
        struct outcome outcome = contract_ask(contract, other, id, &request).outcome;

        assert_int_equal(outcome.kind, OUTCOME_REFUSED);
        assert_true(foreign_guid_is(&outcome.record.guid, &mine));
        request = contract_request_mine(REQUEST_RELEASE, &mine);
        outcome = contract_ask(contract, other, id, &request).outcome;
        assert_int_equal(outcome.kind, OUTCOME_APPLIED);
    }
    backend_destroy(other, false);
    /* Closing it has not dropped our locks on the file. */
    (void)contract_hold(contract, id, REQUEST_ACQUIRE);
    lock_id_destroy(id);
}

/* A removed file holds no lock for anyone, and gives out none. A process that opens the path
 * again has a new file. */
TEST(a_file_that_is_gone_gives_no_locks)
{
    struct contract *contract = *state;
    struct temp_dir *dir = contract->context;
    struct lock_id *id = contract_id();
    struct guid mine = contract_hold(contract, id, REQUEST_ACQUIRE);
    struct request renew = contract_request_mine(REQUEST_RENEW, &mine);
    struct request look = contract_request(REQUEST_READ_LATEST);
    struct request request = contract_request(REQUEST_ACQUIRE);
    struct temp_dir aside = {0};
    struct backend *other;

    temp_dir_make(&aside);
    assert_int_equal(rename(dir->file, aside.file), 0);
    assert_int_equal(contract_expect(contract, id, &renew, OUTCOME_REFUSED).record.kind,
                     RECORD_ABSENT);
    assert_int_equal(contract_expect(contract, id, &look, OUTCOME_FAILED).status, DDBLOCK_NO_TABLE);

    assert_int_equal(rename(aside.file, dir->file), 0);
    (void)contract_expect(contract, id, &renew, OUTCOME_APPLIED);

    assert_int_equal(rename(dir->file, aside.file), 0);
    temp_dir_write(dir, "");
    (void)contract_expect(contract, id, &request, OUTCOME_FAILED);
    assert_int_equal(unlink(dir->file), 0);
    assert_int_equal(rename(aside.file, dir->file), 0);

    other = open_file(contract, DDBLOCK_KEY_STRING, DDBLOCK_KEY_NONE);
    assert_int_equal(contract_ask(contract, other, id, &request).outcome.kind, OUTCOME_REFUSED);
    backend_destroy(other, false);
    temp_dir_remove(&aside);
    lock_id_destroy(id);
}

/* A log that is removed while it is in use takes all of its locks along: the next process does not
 * see them. */
TEST(a_log_that_is_gone_gives_no_locks)
{
    static const char *const suffixes[] = {"-wal", "-shm"};
    struct contract *contract = *state;
    struct temp_dir *dir = contract->context;
    struct lock_id *id = contract_id();
    struct guid mine = contract_hold(contract, id, REQUEST_ACQUIRE);
    struct request renew = contract_request_mine(REQUEST_RENEW, &mine);
    struct request request = contract_request(REQUEST_ACQUIRE);

    for (size_t i = 0; i < 2; i++) {
        char log[200];
        char aside[210];

        (void)snprintf(log, sizeof(log), "%s%s", dir->file, suffixes[i]);
        (void)snprintf(aside, sizeof(aside), "%s-aside", log);
        assert_int_equal(rename(log, aside), 0);
        assert_int_equal(contract_expect(contract, id, &renew, OUTCOME_REFUSED).record.kind,
                         RECORD_ABSENT);
        (void)contract_expect(contract, id, &request, OUTCOME_FAILED);
        assert_int_equal(rename(aside, log), 0);
        (void)contract_expect(contract, id, &request, OUTCOME_REFUSED);
    }
    lock_id_destroy(id);
}

int main(int argc, char **argv)
{
    struct temp_dir dir = {0};
    struct contract contract = {
        .name = "file", .open = open_file, .context = &dir, .forgets = true};
    int failed;

    tests_refuse_arguments(argc, argv);
    temp_dir_make(&dir);
    failed = contract_run(&contract);
    temp_dir_remove(&dir);
    return failed;
}
