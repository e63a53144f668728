/* dynamodb_store_test.c - the contract of a store, on the emulators that the environment names, and
 * foreign items in its table. */
#include "support/lock_guid.h"
#include "support/store_contract.h"

#include "base/clock.h"
#include "base/random.h"
#include "store/open.h"
#include "support/raw_dynamodb.h"

enum { TABLE_NAME_SIZE = 64 };

struct emulator {
    const char *endpoint;
    char table[TABLE_NAME_SIZE]; /* that with plain ids */
};

static ddblock_dynamodb_options options_for(const char *endpoint, const char *table,
                                            ddblock_key_type sort)
{
    ddblock_dynamodb_options options;

    ddblock_dynamodb_options_init(&options);
    options.endpoint = endpoint;
    options.lock_table = table;
    options.sort_key = sort != DDBLOCK_KEY_NONE ? "part" : NULL;
    options.region = RAW_REGION;
    options.access_key_id = RAW_ACCESS_KEY_ID;
    options.secret_access_key = "made-up";
    return options;
}

static struct backend *open_dynamodb(struct contract *contract, ddblock_key_type partition,
                                     ddblock_key_type sort)
{
    struct emulator *emulator = contract->context;
    ddblock_dynamodb_options options;
    char table[TABLE_NAME_SIZE];
    struct backend *store = NULL;
    ddblock_error error = {0};
    ddblock_table_options keys;
    uint64_t number = 0;

    assert_true(random_fill(&number, sizeof(number)));
    snprintf(table, sizeof(table), "contract-%016llx", (unsigned long long)number);
    options = options_for(emulator->endpoint, table, sort);
    ddblock_table_options_init(&keys);
    keys.partition_type = partition;
    keys.sort_type = sort;
    if (ddblock_table_create(&options, &keys, &error) != DDBLOCK_OK ||
        backend_dynamodb_open(&options, &store, &error) != DDBLOCK_OK) {
        fail_msg("%s", error.message);
    }
    if (partition == DDBLOCK_KEY_STRING && sort == DDBLOCK_KEY_NONE) {
        memcpy(emulator->table, table, sizeof(table));
    }
    return store;
}

/* Opens the store for plain ids, so that its table is there. */
static struct emulator *plain_emulator(struct contract *contract)
{
    (void)contract_store(contract, DDBLOCK_KEY_STRING, DDBLOCK_KEY_NONE);
    return contract->context;
}

/* Puts an item with these attributes, JSON that begins with a comma, where the lock is. */
static struct lock_id *put_item(struct contract *contract, const char *attributes)
{
    struct emulator *emulator = plain_emulator(contract);
    struct lock_id *id = contract_id();
    static char body[4096];
    char reply[256];

    snprintf(body, sizeof(body),
             "{\"TableName\":\"%s\",\"Item\":{\"id\":{\"S\":\"%.*s\"}%s},"
             "\"ReturnValues\":\"NONE\"}",
             emulator->table, (int)id->partition.value.size, (const char *)id->partition.value.data,
             attributes);
    raw_dynamodb(emulator->endpoint, "PutItem", body, reply, sizeof(reply));
    return id;
}

/* The item as the emulator returns it. */
static void get_item(struct contract *contract, const struct lock_id *id, char *reply, size_t size)
{
    struct emulator *emulator = plain_emulator(contract);
    char body[512];

    snprintf(body, sizeof(body),
             "{\"TableName\":\"%s\",\"Key\":{\"id\":{\"S\":\"%.*s\"}},\"ConsistentRead\":true}",
             emulator->table, (int)id->partition.value.size,
             (const char *)id->partition.value.data);
    raw_dynamodb(emulator->endpoint, "GetItem", body, reply, size);
    /* ministack writes a blank after each name. */
    for (char *at = reply; (at = strstr(at, "\": ")) != NULL;) {
        memmove(at + 2, at + 3, strlen(at + 3) + 1);
    }
}

#define GUID     ",\"guid\":{\"B\":\"" LOCK_GUID_BASE64 "\"}"
#define OWNED    ",\"owner\":{\"S\":\"me\"}"
#define TOKEN(n) ",\"fencingToken\":{\"N\":\"" n "\"}"
#define LEASE(n) ",\"leaseDurationMs\":{\"N\":\"" n "\"}"
#define HELD     GUID TOKEN("7") LEASE("10000")
#define A_32     "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"
#define A_128    A_32 A_32 A_32 A_32

/* Items that nobody may acquire, and their kinds. */
TEST(foreign_items_are_not_acquired)
{
    static const struct {
        const char *attributes;
        enum record_kind kind;
    } items[] = {
        {"", RECORD_STRANGER},
        {GUID, RECORD_STRANGER},
        {GUID OWNED, RECORD_FAIL_CLOSED},
        {GUID LEASE("1") OWNED, RECORD_FAIL_CLOSED},
        {",\"guid\":{\"S\":\"x\"}" OWNED, RECORD_STRANGER},
        {",\"guid\":{\"S\":\"" LOCK_GUID_BASE64 "\"}" OWNED, RECORD_FAIL_CLOSED},
        {",\"guid\":{\"BOOL\":true}", RECORD_BAD},
        {HELD, RECORD_FAIL_OPEN},
        {GUID TOKEN("7") LEASE("1E+4"), RECORD_FAIL_OPEN},
        {GUID TOKEN("9007199254740991") LEASE("1"), RECORD_FAIL_OPEN},
        {TOKEN("7") LEASE("10000"), RECORD_BAD},
        {GUID TOKEN("7"), RECORD_BAD},
        {GUID TOKEN("7") ",\"leaseDurationMs\":{\"S\":\"1\"}", RECORD_BAD},
        {GUID TOKEN("7") ",\"leaseDurationMs\":{\"NULL\":true}", RECORD_BAD},
        {GUID TOKEN("7") LEASE("1.5"), RECORD_BAD},
        {GUID TOKEN("7") LEASE("10000.5"), RECORD_BAD},
        {GUID TOKEN("7") LEASE("1E+125"), RECORD_BAD},
        {GUID TOKEN("7") LEASE("99999999999999999999999999999999999999"), RECORD_BAD},
        {GUID TOKEN("0") LEASE("10000"), RECORD_BAD},
        {GUID TOKEN("-1") LEASE("1"), RECORD_BAD},
        {GUID TOKEN("1.5") LEASE("10000"), RECORD_BAD},
        {GUID TOKEN("9007199254740992") LEASE("1"), RECORD_BAD},
        {GUID TOKEN("1E+125") LEASE("1"), RECORD_BAD},
        {GUID ",\"fencingToken\":{\"S\":\"7\"}" LEASE("1"), RECORD_BAD},
        {GUID ",\"fencingToken\":{\"BOOL\":true}" LEASE("1"), RECORD_BAD},
        {GUID ",\"fencingToken\":{\"L\":[{\"N\":\"7\"}]}" LEASE("1"), RECORD_BAD},
        {",\"guid\":{\"S\":\"" A_128 "a\"}" TOKEN("7") LEASE("10000"), RECORD_BAD},
        {",\"guid\":{\"M\":{}}" TOKEN("7") LEASE("10000"), RECORD_BAD},
    };
    struct contract *contract = *state;

    for (size_t i = 0; i < ARRAY_SIZE(items); i++) {
        struct lock_id *id = put_item(contract, items[i].attributes);
        struct record record = contract_look(contract, id);
        struct request request = contract_request(REQUEST_ACQUIRE);

        if (record.kind != items[i].kind) {
            fail_msg("kind %d, not %d: %s", record.kind, items[i].kind, items[i].attributes);
        }
        assert_int_equal(record.defect != NULL,
                         record.kind == RECORD_BAD || record.kind == RECORD_STRANGER);
        contract_expect_refused(contract, id, &request, items[i].kind);
        request = contract_request(REQUEST_ACQUIRE_CLOSED);
        contract_expect_refused(contract, id, &request, items[i].kind);
        lock_id_destroy(id);
    }
}

/* Released, though their writer was odd: the token counts on, or is none. */
TEST(released_foreign_items_are_acquired)
{
    static const struct {
        const char *attributes;
        uint64_t token;
    } items[] = {
        {GUID TOKEN("7") LEASE("1"), 8},
        {GUID TOKEN("7") LEASE("0"), 8},
        {GUID TOKEN("7") LEASE("-99999999999999999999"), 8},
        {GUID TOKEN("9007199254740990") LEASE("1"), TOKEN_MAX},
        {GUID TOKEN("1.5") LEASE("1"), 0}, /* 2.5 is no token, and the protocol gives it back */
    };
    struct contract *contract = *state;

    for (size_t i = 0; i < ARRAY_SIZE(items); i++) {
        struct lock_id *id = put_item(contract, items[i].attributes);
        struct request request = contract_request(REQUEST_ACQUIRE);

        assert_int_equal(contract_expect(contract, id, &request, OUTCOME_APPLIED).token,
                         items[i].token);
        lock_id_destroy(id);
    }
}

/* A guid that we did not write is compared with its type. */
TEST(foreign_guids_are_taken_over_by_type)
{
    static const struct {
        const char *guid;
        char type;
        const char *bytes;
    } items[] = {
        {",\"guid\":{\"S\":\"AAEC\"}", 'S', "AAEC"},
        {",\"guid\":{\"S\":\"" A_128 "\"}", 'S', A_128},
        {",\"guid\":{\"S\":\"\xC3\xBC\\\"\\\\\"}", 'S', "\xC3\xBC\"\\"},
        {",\"guid\":{\"N\":\"12345678901234567890123456789012345678\"}", 'N',
         "12345678901234567890123456789012345678"},
        {",\"guid\":{\"B\":\"QUFFQw==\"}", 'B', "AAEC"},
    };
    struct contract *contract = *state;

    for (size_t i = 0; i < ARRAY_SIZE(items); i++) {
        static const char types[] = {'S', 'B'};
        char attributes[1024];
        struct record seen;
        struct request request;
        struct lock_id *id;

        snprintf(attributes, sizeof(attributes), "%s%s", items[i].guid, TOKEN("7") LEASE("500"));
        id = put_item(contract, attributes);
        seen = contract_look(contract, id);
        assert_int_equal(seen.kind, RECORD_FAIL_OPEN);
        assert_int_equal(seen.guid.type, items[i].type);
        assert_true(
            bytes_equal_string(bytes_from(seen.guid.bytes, seen.guid.size), items[i].bytes));
        for (size_t t = 0; t < sizeof(types); t++) {
            if (types[t] != items[i].type) {
                request = contract_request_observed(REQUEST_TAKE_OVER, &seen);
                request.observed.type = types[t];
                contract_expect_refused(contract, id, &request, RECORD_FAIL_OPEN);
            }
        }
        request = contract_request_observed(REQUEST_TAKE_OVER, &seen);
        assert_int_equal(contract_expect(contract, id, &request, OUTCOME_APPLIED).token, 8);
        lock_id_destroy(id);
    }
}

TEST(a_record_that_is_no_lock_is_left_alone)
{
    static const enum request_kind kinds[] = {REQUEST_ACQUIRE, REQUEST_ACQUIRE_CLOSED,
                                              REQUEST_BREAK_CLOSED};
    struct contract *contract = *state;
    struct lock_id *id = put_item(contract, ",\"name\":{\"S\":\"Anna\"}");

    for (size_t i = 0; i < ARRAY_SIZE(kinds); i++) {
        struct request request = contract_request(kinds[i]);

        request.observed = foreign_guid_from(&request.fresh);
        contract_expect_refused(contract, id, &request, RECORD_STRANGER);
    }
    lock_id_destroy(id);
}

TEST(other_attributes_are_left_alone)
{
    struct contract *contract = *state;
    struct lock_id *id = put_item(
        contract, HELD ",\"note\":{\"S\":\"keep me\"},\"list\":{\"L\":[{\"N\":\"42\"}]},"
                       "\"owner\":{\"N\":\"5\"},\"lockAcquiredTimeUnixMs\":{\"S\":\"then\"}");
    struct record seen = contract_look(contract, id);
    struct request request = contract_request_observed(REQUEST_TAKE_OVER, &seen);
    struct request next;
    char item[4096];

    assert_int_equal(seen.kind, RECORD_FAIL_OPEN);
    assert_string_equal(seen.owner, "");
    assert_int_equal(seen.acquired_time_unix_ms, -1);
    (void)contract_expect(contract, id, &request, OUTCOME_APPLIED);
    next = contract_request_mine(REQUEST_RENEW, &request.fresh);
    next.observed_token = seen.token + 1;
    (void)contract_expect(contract, id, &next, OUTCOME_APPLIED);
    request = contract_request_mine(REQUEST_RELEASE, &next.fresh);
    (void)contract_expect(contract, id, &request, OUTCOME_APPLIED);
    request = contract_request(REQUEST_ACQUIRE);
    assert_int_equal(contract_expect(contract, id, &request, OUTCOME_APPLIED).token, 9);
    get_item(contract, id, item, sizeof(item));
    assert_contains(item, "keep me");
    assert_contains(item, "42");
    lock_id_destroy(id);
}

/* Our writes have the types and names of docs/protocol.md. */
TEST(our_items_have_the_attributes_of_the_protocol)
{
    static const char *const parts[] = {"\"fencingToken\":{\"N\":\"1\"}",
                                        "\"leaseDurationMs\":{\"N\":\"10000\"}",
                                        "\"lockAcquiredTimeUnixMs\":{\"N\":\"1700000000000\"}",
                                        "\"owner\":{\"S\":\"tester\"}", "\"guid\":{\"B\":\""};
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct request request = contract_request(REQUEST_ACQUIRE);
    char item[4096];

    request.wall_ms = 1700000000000;
    (void)contract_expect(contract, id, &request, OUTCOME_APPLIED);
    get_item(contract, id, item, sizeof(item));
    for (size_t i = 0; i < ARRAY_SIZE(parts); i++) {
        assert_contains(item, parts[i]);
    }
    lock_id_destroy(id);
}

static bool expires(struct contract *contract, const struct lock_id *id)
{
    char item[4096];

    get_item(contract, id, item, sizeof(item));
    return strstr(item, "\"expiresUnix\":{\"N\":\"") != NULL;
}

/* Or TTL could take a lock from its holder. */
TEST(only_a_released_lock_expires)
{
    const int64_t day_ms = 86400000;
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct request request = contract_request(REQUEST_ACQUIRE);
    struct request release = contract_request_mine(REQUEST_RELEASE, &request.fresh);
    struct record seen;

    request.forget_ms = release.forget_ms = day_ms;
    (void)contract_expect(contract, id, &request, OUTCOME_APPLIED);
    assert_false(expires(contract, id));
    (void)contract_expect(contract, id, &release, OUTCOME_APPLIED);
    assert_true(expires(contract, id));

    request = contract_request(REQUEST_ACQUIRE); /* by a client that knows nothing of forgetting */
    (void)contract_expect(contract, id, &request, OUTCOME_APPLIED);
    assert_false(expires(contract, id));
    lock_id_destroy(id);

    id = put_item(contract,
                  ",\"guid\":{\"S\":\"a\"},\"expiresUnix\":{\"N\":\"5\"}" TOKEN("7") LEASE("500"));
    seen = contract_look(contract, id);
    request = contract_request_observed(REQUEST_TAKE_OVER, &seen);
    (void)contract_ask_with_data(contract, id, &request, "", 0);
    assert_false(expires(contract, id));
    lock_id_destroy(id);
}

/* It would begin at the clock again, below the token that it was raised to. */
TEST(a_lock_that_was_raised_above_the_clock_does_not_expire)
{
    struct contract *contract = *state;
    struct lock_id *id = contract_id();
    struct request request = contract_request(REQUEST_ACQUIRE);
    struct request release = contract_request_mine(REQUEST_RELEASE, &request.fresh);
    struct request raise = contract_request(REQUEST_RAISE);

    request.wall_ms = release.wall_ms = raise.wall_ms = clock_wall_ms();
    request.forget_ms = release.forget_ms = 86400000;
    (void)contract_expect(contract, id, &request, OUTCOME_APPLIED);
    (void)contract_expect(contract, id, &release, OUTCOME_APPLIED);
    assert_true(expires(contract, id));
    raise.observed_token = 2 * (uint64_t)raise.wall_ms;
    (void)contract_expect(contract, id, &raise, OUTCOME_APPLIED);
    assert_false(expires(contract, id));
    lock_id_destroy(id);
}

/* An id that does not fit the table is a clear error, not a lock. */
TEST(ids_must_fit_the_table)
{
    struct contract *contract = *state;
    struct backend *plain = contract_store(contract, DDBLOCK_KEY_STRING, DDBLOCK_KEY_NONE);
    struct backend *sorted = contract_store(contract, DDBLOCK_KEY_STRING, DDBLOCK_KEY_STRING);
    const struct {
        struct backend *store;
        ddblock_id id;
        ddblock_status status;
    } wrong[] = {
        {plain, {ddblock_key_number("1"), {0}}, DDBLOCK_WRONG_SCHEMA},
        {plain, {ddblock_key_string("a"), ddblock_key_string("b")}, DDBLOCK_INVALID},
        {sorted, {ddblock_key_string("a"), {0}}, DDBLOCK_INVALID},
        {sorted, {ddblock_key_string("a"), ddblock_key_number("1")}, DDBLOCK_WRONG_SCHEMA},
    };

    for (size_t i = 0; i < ARRAY_SIZE(wrong); i++) {
        struct lock_id *id = contract_id_from(wrong[i].id.partition, wrong[i].id.sort);
        struct request request = contract_request(REQUEST_ACQUIRE);
        struct answer answer = contract_ask(contract, wrong[i].store, id, &request);

        assert_int_equal(answer.outcome.kind, OUTCOME_FAILED);
        assert_int_equal(answer.outcome.status, wrong[i].status);
        assert_true(strlen(answer.message) > 0);
        lock_id_destroy(id);
    }
}

/* Runs the suite on the emulator whose URL is in this environment variable. */
static int run(const char *name, const char *variable)
{
    struct emulator emulator = {.endpoint = getenv(variable)};
    struct contract contract = {
        .name = name,
        .open = open_dynamodb,
        .context = &emulator,
        .refuses_blindly = true,
        .no_empty_sort = true,
        .pages_numbers_as_text = strcmp(name, "ministack") == 0,
    };

    if (emulator.endpoint == NULL) {
        printf("SKIPPED %s: %s is not set (see test/support/emulators.js)\n", name, variable);
        return 0;
    }
    return contract_run(&contract);
}

int main(int argc, char **argv)
{
    const char *name = getenv("DDBLOCK_TEST_EMULATOR");

    tests_refuse_arguments(argc, argv);
    return run(name != NULL ? name : "the main emulator", "DDBLOCK_TEST_DYNAMODB_ENDPOINT") +
           run("dynalite", "DDBLOCK_TEST_DYNALITE_ENDPOINT");
}
