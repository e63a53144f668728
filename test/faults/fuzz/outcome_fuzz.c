/* outcome_fuzz.c - any bytes as DynamoDB's reply to a request about a lock. The first four
 * choose the request, the HTTP status, the headers and what is known of the clock. */
#include "fuzz.h"

#include "base/array.h"
#include "store/dynamodb/fault.h"
#include "store/dynamodb/outcome.h"
#include "store/dynamodb/verdict.h"
#include "wire/json_text.h"

/* All requests but a list, which page_fuzz.c has. */
static const enum request_kind kinds[] = {
    REQUEST_ACQUIRE,        REQUEST_TAKE_OVER,   REQUEST_RENEW,       REQUEST_RELEASE,
    REQUEST_ACQUIRE_CLOSED, REQUEST_READ,        REQUEST_READ_LATEST, REQUEST_RELEASE_CLOSED,
    REQUEST_BREAK,          REQUEST_BREAK_CLOSED};

static const int statuses[] = {200, 400, 413, 500, 503, 204, 301, 499};

enum { KINDS = ARRAY_SIZE(kinds), STATUSES = ARRAY_SIZE(statuses) };

static const struct dynamodb_table table = {.name = "locks", .partition_key = "id"};

/* A record never says more than a lock can. */
static void check_record(const struct record *record)
{
    assert((record->kind == RECORD_BAD || record->kind == RECORD_STRANGER) ==
           (record->defect != NULL));
    assert(record->acquired_time_unix_ms >= -1);
    assert(memchr(record->owner, '\0', sizeof(record->owner)) != NULL);
    assert(record->guid.size <= GUID_FOREIGN_SIZE_MAX);
    if (record->kind == RECORD_FAIL_OPEN) {
        assert(record->token >= 1 && record->token <= TOKEN_MAX && record->guid.type != 0);
    }
}

/* Applied only with a 200 to a write, refused only with the one code that says so to a write; a
 * write is in doubt wherever the body is not DynamoDB's. */
static void check_outcome(const struct dynamodb_reading *reading, const struct http_reply *http,
                          const struct outcome *outcome, const char *message)
{
    bool is_write = request_is_write(reading->kind);
    bool is_json = json_text_is_valid(http->body) && json_text_is_object(http->body);
    struct dynamodb_reply answer = {0};
    enum verdict verdict = dynamodb_verdict(http, &answer);

    switch (outcome->kind) {
    case OUTCOME_APPLIED:
        assert(is_write && http->status == 200 && is_json && http->crc32 < 0);
        assert(answer.code[0] == '\0' && outcome->token <= TOKEN_MAX);
        break;
    case OUTCOME_FOUND:
        assert(!is_write && http->status == 200 && is_json && http->crc32 < 0);
        assert(answer.code[0] == '\0');
        check_record(&outcome->record);
        break;
    case OUTCOME_REFUSED:
        assert(is_write && http->status >= 400 && http->status < 500 && is_json);
        assert(verdict == VERDICT_REJECTED && dynamodb_fault_is_failed_condition(&answer));
        check_record(&outcome->record);
        break;
    case OUTCOME_IN_DOUBT:
        assert(is_write && message[0] != '\0');
        assert(outcome->status == DDBLOCK_UNAVAILABLE || outcome->status == DDBLOCK_THROTTLED);
        break;
    case OUTCOME_FAILED:
        assert(outcome->status != DDBLOCK_OK && message[0] != '\0');
        assert(!is_write || (http->status >= 400 && http->status < 500 && is_json));
        break;
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct bytes input = bytes_from(data, size);
    struct dynamodb_reading reading = {
        .kind = kinds[fuzz_take(&input) % KINDS],
        .context = {.table = &table, .aws = {.region = "eu-west-1", .credentials_from = "a test"}}};
    struct http_reply http = {.result = HTTP_REPLIED,
                              .status = statuses[fuzz_take(&input) % STATUSES]};
    uint8_t headers = fuzz_take(&input);
    struct store_reply reply;

    /* An odd one has a wrong checksum (except for a chance of 2^-32, and if there is none). */
    http.crc32 = headers % 2 != 0 ? INT64_C(0xDEADBEEF) : -1;
    http.retry_after_ms = headers >= 0x80 ? headers : -1;
    reading.clock_corrected = fuzz_take(&input) % 2 != 0;
    http.body = input;
    memset(&reply, 0xA5, sizeof(reply));
    dynamodb_outcome_read(&reading, &http, &reply);
    assert(memchr(reply.message, '\0', sizeof(reply.message)) != NULL);
    check_outcome(&reading, &http, &reply.outcome, reply.message);
    return 0;
}
