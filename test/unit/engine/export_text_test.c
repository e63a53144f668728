/* export_text_test.c - a lock that is exported, as text. */
#include <sched.h>
#include <sys/wait.h>
#include <unistd.h>

#include "engine/export/export_text.h"
#include "support/child.h"
#include "support/testing.h"
#include "wire/base64.h"
#include "wire/crc32.h"

static struct exported_lock exported_with(size_t guids)
{
    struct exported_lock exported = {
        .kind = DDBLOCK_FAIL_OPEN,
        .lease_ms = 10000,
        .token = TOKEN_MAX,
        .deadline = {INT64_C(1234567890123456789)},
        .ghosts_until = {17},
        .mine_count = guids,
    };

    for (size_t i = 0; i < guids; i++) {
        memset(exported.mine[i].guid.bytes, (int)(0xF0 + i), GUID_SIZE);
        exported.mine[i].sent.ns = (int64_t)i * 1000;
        exported.mine[i].in_doubt = i % 2 == 1;
    }
    return exported;
}

/* The text of the exported lock, on boot 1, 2, 3, … To be finished. */
static struct buffer written(const struct exported_lock *exported)
{
    struct boot_id boot = {{1, 2, 3}};
    struct buffer text;

    assert_true(export_text_reserve(&text));
    export_text_write(exported, &boot, &text);
    return text;
}

TEST(what_was_written_is_read)
{
    for (size_t guids = 1; guids <= GUIDS_MAX; guids++) {
        struct exported_lock exported = exported_with(guids);
        struct exported_lock read = {0};
        struct boot_id boot = {0};
        struct buffer text = written(&exported);

        assert_true(text.size < EXPORT_TEXT_SIZE);
        assert_true(export_text_read(buffer_string(&text), &read, &boot));
        assert_int_equal(boot.bytes[2], 3);
        assert_int_equal(read.kind, exported.kind);
        assert_int_equal(read.lease_ms, exported.lease_ms);
        assert_true(read.token == exported.token);
        assert_true(read.deadline.ns == exported.deadline.ns);
        assert_true(read.ghosts_until.ns == exported.ghosts_until.ns);
        assert_int_equal(read.mine_count, guids);
        for (size_t i = 0; i < guids; i++) {
            assert_memory_equal(read.mine[i].guid.bytes, exported.mine[i].guid.bytes, GUID_SIZE);
            assert_true(read.mine[i].sent.ns == exported.mine[i].sent.ns);
            assert_int_equal(read.mine[i].in_doubt, exported.mine[i].in_doubt);
        }
        buffer_finish(&text);
    }
}

TEST(a_run_without_marks_is_read)
{
    struct exported_lock exported = exported_with(GUIDS_MAX);
    struct exported_lock read = {0};
    struct boot_id boot = {0};
    struct buffer text;

    exported.unmarked = (struct unmarked_run){.due_unix_ms = 7, .period_ms = 8, .keep = true};
    text = written(&exported);
    assert_true(export_text_read(buffer_string(&text), &read, &boot));
    assert_int_equal(read.unmarked.due_unix_ms, 7);
    assert_int_equal(read.unmarked.period_ms, 8);
    assert_true(read.unmarked.keep && !read.unmarked.again);
    buffer_finish(&text);
}

static void expect_refusal(const char *text)
{
    struct exported_lock exported = {.token = 5};
    struct boot_id boot = {{9}};

    assert_false(export_text_read(text, &exported, &boot));
    assert_true(exported.token == 5);
    assert_int_equal(boot.bytes[0], 9);
}

/* Each letter changed, each length: nothing else is taken, and nothing is read beyond the end. */
TEST(anything_else_is_refused)
{
    struct exported_lock exported = exported_with(2);
    struct buffer text = written(&exported);
    char *copy = strdup(buffer_string(&text));

    assert_non_null(copy);
    for (size_t i = 0; i < text.size; i++) {
        char letter = copy[i];

        copy[i] = letter == 'A' ? 'B' : 'A';
        expect_refusal(copy);
        copy[i] = '\0';
        expect_refusal(copy);
        copy[i] = letter;
    }
    expect_refusal("");
    expect_refusal("no base64!");
    free(copy);
    buffer_finish(&text);
}

/* A text that was made up with care, its sum right. */
TEST(what_no_lock_can_be_is_refused)
{
    struct exported_lock exported = exported_with(1);
    struct buffer text;

    exported.token = 0;
    text = written(&exported);
    expect_refusal(buffer_string(&text));
    buffer_finish(&text);
    exported = exported_with(1);
    exported.deadline = INSTANT_NEVER;
    text = written(&exported);
    expect_refusal(buffer_string(&text));
    buffer_finish(&text);
    exported = exported_with(1);
    exported.token = TOKEN_MAX + 1;
    text = written(&exported);
    expect_refusal(buffer_string(&text));
    buffer_finish(&text);
    exported = exported_with(1);
    exported.kind = DDBLOCK_FAIL_CLOSED; /* which has a token */
    text = written(&exported);
    expect_refusal(buffer_string(&text));
    buffer_finish(&text);
    exported.token = 0; /* and an end */
    text = written(&exported);
    expect_refusal(buffer_string(&text));
    buffer_finish(&text);
}

/* Where the number of guids stands: behind version, kind, boot and four numbers. */
enum { COUNT_AT = 1 + 1 + BOOT_ID_SIZE + 4 * 8, CRC_SIZE = 4, EXTRA = 1 };

/* The same bytes, except for this number of guids and this many more at the end, with a valid
 * checksum. */
static void expect_refusal_of(const struct buffer *text, uint8_t count, size_t extra)
{
    uint8_t bytes[EXPORT_TEXT_SIZE] = {0};
    struct buffer changed;
    size_t size = 0;
    uint32_t sum;

    assert_true(base64_decode(buffer_bytes(text), bytes, sizeof(bytes), &size));
    bytes[COUNT_AT] = count;
    sum = crc32_of(bytes_from(bytes, size - CRC_SIZE));
    for (size_t i = 0; i < CRC_SIZE; i++) {
        bytes[size - CRC_SIZE + i] = (uint8_t)(sum >> 8 * (CRC_SIZE - 1 - i));
    }
    buffer_init(&changed, sizeof(bytes));
    base64_append(&changed, bytes_from(bytes, size + extra));
    expect_refusal(buffer_string(&changed));
    buffer_finish(&changed);
}

TEST(its_size_is_that_of_its_guids)
{
    struct exported_lock exported = exported_with(2);
    struct buffer text = written(&exported);

    expect_refusal_of(&text, 0, 0);
    expect_refusal_of(&text, 1, 0);
    expect_refusal_of(&text, 2, EXTRA);
    buffer_finish(&text);
    exported = exported_with(GUIDS_MAX); /* there is no space for another */
    text = written(&exported);
    expect_refusal_of(&text, GUIDS_MAX + 1, 0);
    buffer_finish(&text);
}

TEST(the_boot_has_an_id)
{
    struct boot_id one = {0};
    struct boot_id other = {0};
    struct boot_id none = {0};

    assert_true(boot_id_read(&one));
    assert_true(boot_id_read(&other));
    assert_memory_equal(one.bytes, other.bytes, BOOT_ID_SIZE);
    assert_memory_not_equal(one.bytes, none.bytes, BOOT_ID_SIZE);
}

/* Its clock may be set otherwise, so what was exported here is not to be believed there. */
TEST(another_time_namespace_is_another_boot)
{
    struct boot_id ours = {0};
    pid_t child;
    int ended = 0;

    assert_true(boot_id_read(&ours));
    child = fork();
    if (child == 0) {
        struct boot_id theirs = {0};
        pid_t inside;

        if (unshare(CLONE_NEWTIME) != 0) {
            _exit(2); /* not allowed */
        }
        inside =
            fork(); /* the children are in it, but not the process that created it: unshare(2) */
        if (inside == 0) {
            _exit(!boot_id_read(&theirs) || memcmp(ours.bytes, theirs.bytes, BOOT_ID_SIZE) == 0);
        }
        _exit(waitpid(inside, &ended, 0) != inside || ended != 0);
    }
    ended = child_status(child);
    if (ended == 2) {
        skip_because("needs root: no time namespace to test with");
    }
    assert_int_equal(ended, 0);
}
