/* file_memory_test.c - the file store with the 1st, 2nd, … allocation of SQLite failing. */
#include "support/testing.h"

#include <sqlite3.h>

#include "base/clock.h"
#include "base/random.h"
#include "store/open.h"
#include "support/temp_dir.h"

/* Far more than any of the calls below makes. */
enum { ALLOCATIONS_MAX = 5000 };

static sqlite3_mem_methods system_memory;
static int until_failure = -1; /* allocations that still go well; -1: all */
static bool has_failed;

static bool fails_now(void)
{
    if (until_failure == 0) {
        has_failed = true;
        return true; /* and so does all that follows */
    }
    until_failure -= until_failure > 0 ? 1 : 0;
    return false;
}

static void *failing_malloc(int size)
{
    return fails_now() ? NULL : system_memory.xMalloc(size);
}

static void *failing_realloc(void *memory, int size)
{
    return fails_now() ? NULL : system_memory.xRealloc(memory, size);
}

static void fail_after(int allocations)
{
    until_failure = allocations;
    has_failed = false;
}

static ddblock_status open_file(const char *path, struct backend **ret_store, ddblock_error *error)
{
    ddblock_file_options options;

    ddblock_file_options_init(&options);
    options.path = path;
    return backend_file_open(&options, ret_store, error);
}

static struct store_reply submit(struct backend *store, const struct submission *submission,
                                 struct request *request)
{
    const struct store_reply *reply;

    request->lease_ms = 10000;
    request->give_up_at = instant_add(clock_now(), duration_from_ms(60000));
    backend_submit(store, submission);
    while ((reply = backend_take_reply(store)) == NULL) {
        backend_wait(store, INSTANT_NEVER);
    }
    return *reply;
}

static struct store_reply reply_to(struct backend *store, const struct lock_id *id,
                                   struct request *request)
{
    const struct submission submission = {.id = id, .owner = "tester", .request = request};

    return submit(store, &submission, request);
}

static struct lock_id *make_id(const char *name)
{
    ddblock_id id = ddblock_id_string(name);
    struct lock_id *made = NULL;

    assert_int_equal(lock_id_create(&id, &made, NULL), DDBLOCK_OK);
    return made;
}

/* Opens with each allocation failing in turn, and then without. */
static void expect_opens_after_all(const char *path)
{
    bool all_well = false;

    for (int i = 0; !all_well; i++) {
        struct backend *store = NULL;
        ddblock_error error = {0};
        ddblock_status status;

        assert_true(i < ALLOCATIONS_MAX);
        fail_after(i);
        status = open_file(path, &store, &error);
        all_well = !has_failed;
        fail_after(-1);
        if (status == DDBLOCK_OK) {
            backend_destroy(store, false); /* some that SQLite can do without */
        } else {
            assert_null(store);
            assert_int_equal(status, DDBLOCK_NO_MEMORY);
            assert_int_equal(error.status, DDBLOCK_NO_MEMORY);
        }
    }
}

TEST(opening_fails_cleanly)
{
    struct temp_dir dir;

    temp_dir_make(&dir);
    expect_opens_after_all(dir.file); /* makes it */
    expect_opens_after_all(dir.file); /* finds it */
    temp_dir_remove(&dir);
}

/* A lock that was reported as not given is free, and the store continues. */
TEST(writing_fails_cleanly)
{
    struct backend *store = NULL;
    struct temp_dir dir;
    bool all_well = false;

    temp_dir_make(&dir);
    for (int i = 0; !all_well; i++) {
        struct request request = {.kind = REQUEST_ACQUIRE};
        struct request look = {.kind = REQUEST_READ_LATEST};
        struct store_reply reply;
        struct store_reply seen;
        struct lock_id *id;
        char name[32];

        assert_true(i < ALLOCATIONS_MAX);
        assert_int_equal(open_file(dir.file, &store, NULL), DDBLOCK_OK);
        snprintf(name, sizeof(name), "lock %d", i);
        id = make_id(name);
        assert_true(random_fill(&request.fresh, sizeof(request.fresh)));
        fail_after(i);
        reply = reply_to(store, id, &request);
        all_well = !has_failed;
        fail_after(-1);
        seen = reply_to(store, id, &look);
        assert_int_equal(seen.outcome.kind, OUTCOME_FOUND);
        if (reply.outcome.kind == OUTCOME_APPLIED) {
            assert_true(foreign_guid_is(&seen.outcome.record.guid, &request.fresh));
        } else {
            assert_int_equal(reply.outcome.status, DDBLOCK_NO_MEMORY);
            assert_true(strlen(reply.message) > 0);
        }
        if (reply.outcome.kind == OUTCOME_FAILED) {
            assert_int_equal(seen.outcome.record.kind, RECORD_ABSENT);
        }
        backend_destroy(store, false);
        lock_id_destroy(id);
    }
    temp_dir_remove(&dir);
}

TEST(reading_fails_cleanly)
{
    struct lock_id *id = make_id("read");
    struct request request = {.kind = REQUEST_ACQUIRE};
    struct backend *store = NULL;
    struct temp_dir dir;
    bool all_well = false;

    temp_dir_make(&dir);
    assert_int_equal(open_file(dir.file, &store, NULL), DDBLOCK_OK);
    assert_int_equal(reply_to(store, id, &request).outcome.kind, OUTCOME_APPLIED);
    backend_destroy(store, false);
    for (int i = 0; !all_well; i++) {
        struct request look = {.kind = REQUEST_READ};
        struct store_reply reply;

        assert_true(i < ALLOCATIONS_MAX);
        assert_int_equal(open_file(dir.file, &store, NULL), DDBLOCK_OK);
        fail_after(i);
        reply = reply_to(store, id, &look);
        all_well = !has_failed;
        fail_after(-1);
        if (reply.outcome.kind == OUTCOME_FOUND) {
            assert_int_equal(reply.outcome.record.token, 1);
            assert_string_equal(reply.outcome.record.owner, "tester");
        } else {
            assert_int_equal(reply.outcome.kind, OUTCOME_FAILED);
            assert_int_equal(reply.outcome.status, DDBLOCK_NO_MEMORY);
        }
        backend_destroy(store, false);
    }
    temp_dir_remove(&dir);
    lock_id_destroy(id);
}

/* A page that was not had begins where it began. */
TEST(listing_fails_cleanly)
{
    enum { LOCKS = 5 };
    struct request request = {.kind = REQUEST_LIST};
    struct backend *store = NULL;
    struct page page = {0};
    const struct submission submission = {.page = &page, .request = &request};
    struct temp_dir dir;
    bool all_well = false;

    temp_dir_make(&dir);
    assert_int_equal(open_file(dir.file, &store, NULL), DDBLOCK_OK);
    for (int i = 0; i < LOCKS; i++) {
        struct request acquire = {.kind = REQUEST_ACQUIRE};
        struct lock_id *id = make_id((char[2]){(char)('a' + i), '\0'});

        assert_int_equal(reply_to(store, id, &acquire).outcome.kind, OUTCOME_APPLIED);
        lock_id_destroy(id);
    }
    backend_destroy(store, false);
    for (int i = 0; !all_well; i++) {
        struct store_reply reply;
        size_t count = 0;

        assert_true(i < ALLOCATIONS_MAX);
        assert_int_equal(open_file(dir.file, &store, NULL), DDBLOCK_OK);
        assert_true(page_init(&page, 2));
        fail_after(i);
        reply = submit(store, &submission, &request);
        all_well = !has_failed;
        fail_after(-1);
        if (reply.outcome.kind == OUTCOME_FOUND) {
            count = page.count;
        } else {
            assert_int_equal(reply.outcome.status, DDBLOCK_NO_MEMORY);
            assert_null(page.after);
        }
        while (!page.is_last) {
            assert_int_equal(submit(store, &submission, &request).outcome.kind, OUTCOME_FOUND);
            count += page.count;
        }
        assert_int_equal(count, LOCKS);
        page_finish(&page);
        backend_destroy(store, false);
    }
    temp_dir_remove(&dir);
}

static int replace_allocator(void **state)
{
    sqlite3_mem_methods failing;

    (void)state;
    assert_int_equal(sqlite3_config(SQLITE_CONFIG_GETMALLOC, &system_memory), SQLITE_OK);
    failing = system_memory;
    failing.xMalloc = failing_malloc;
    failing.xRealloc = failing_realloc;
    return sqlite3_config(SQLITE_CONFIG_MALLOC, &failing);
}

TEST_PROGRAM_WITH(replace_allocator, NULL)
