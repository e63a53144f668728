/* store_answers_test.c - what the DynamoDB store makes of each answer. */
#include "support/lock_guid.h"
#include "support/testing.h"

#include "base/status.h"
#include "unit/store/dynamodb/dynamodb_case.h"

#define ITEM                                                                                       \
    "{\"id\":{\"S\":\"a\"},\"guid\":{\"B\":\"AQID\"},\"owner\":{\"S\":\"me\"},"                    \
    "\"fencingToken\":{\"N\":\"7\"},\"leaseDurationMs\":{\"N\":\"5000\"}}"
#define REFUSAL "ConditionalCheckFailedException"

/* An answer, and what it must become. */
struct row {
    enum request_kind kind;
    int http_status;
    const char *body;
    enum outcome_kind outcome;
    ddblock_status status;
    enum record_kind record;
    uint64_t token;
    const char *words; /* in the message */
};

static void assert_outcome(const struct row *row, const struct store_reply *reply)
{
    const struct outcome *outcome = &reply->outcome;

    assert_int_equal(reply->tag, 3);
    if (outcome->kind != row->outcome || outcome->status != row->status ||
        outcome->record.kind != row->record || outcome->token != row->token) {
        fail_msg("HTTP %d %s: kind %d, %s, record %d, token %llu, \"%s\"", row->http_status,
                 row->body, (int)outcome->kind, ddblock_status_name(outcome->status),
                 (int)outcome->record.kind, (unsigned long long)outcome->token, reply->message);
    }
    if (row->words == NULL ? reply->message[0] != '\0'
                           : strstr(reply->message, row->words) == NULL) {
        fail_msg("HTTP %d %s: \"%s\"", row->http_status, row->body, reply->message);
    }
}

static void assert_row(const struct row *row)
{
    struct dynamodb_case c;
    const struct store_reply *reply;

    dynamodb_case_open(&c, NULL);
    dynamodb_case_submit(&c, 3, row->kind);
    assert_null(backend_take_reply(c.store));
    fake_http_answer_body(c.http, 0, row->http_status, row->body);
    reply = backend_take_reply(c.store);
    if (row->status == DDBLOCK_WRONG_SCHEMA || row->status == DDBLOCK_NO_TABLE) {
        /* It reads the table, and gets no answer. */
        assert_null(reply);
        assert_string_equal(c.http->sent[1].target, "DynamoDB_20120810.DescribeTable");
        assert_string_equal(c.http->sent[1].body, "{\"TableName\":\"locks\"}");
        fake_http_answer_body(c.http, 1, 400, FAULT("AccessDeniedException", "no"));
        reply = backend_take_reply(c.store);
    }
    assert_non_null(reply);
    assert_outcome(row, reply);
    assert_null(backend_take_reply(c.store));
    dynamodb_case_close(&c);
}

static void assert_rows(const struct row *rows, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        assert_row(&rows[i]);
    }
}

#define ASSERT_ROWS(rows) assert_rows(rows, ARRAY_SIZE(rows))

#define TOKEN_REPLY(type, value)                                                                   \
    "{\"Attributes\":{\"fencingToken\":{\"" type "\":\"" value "\"},\"guid\":{\"B\":\"AQID\"}}}"

TEST(writes_that_were_applied)
{
    static const struct row rows[] = {
        {REQUEST_ACQUIRE, 200, TOKEN_REPLY("N", "8"), OUTCOME_APPLIED, 0, 0, 8, NULL},
        {REQUEST_TAKE_OVER, 200, TOKEN_REPLY("N", "42"), OUTCOME_APPLIED, 0, 0, 42, NULL},
        {REQUEST_ACQUIRE, 200, TOKEN_REPLY("N", "2.5"), OUTCOME_APPLIED, 0, 0, 0, NULL},
        {REQUEST_ACQUIRE, 200, TOKEN_REPLY("N", "9007199254740992"), OUTCOME_APPLIED, 0, 0, 0,
         NULL},
        {REQUEST_ACQUIRE, 200, TOKEN_REPLY("S", "8"), OUTCOME_APPLIED, 0, 0, 0, NULL},
        {REQUEST_ACQUIRE, 200, "{}", OUTCOME_APPLIED, 0, 0, 0, NULL},
        {REQUEST_RENEW, 200, "{}", OUTCOME_APPLIED, 0, 0, 0, NULL},
        {REQUEST_RELEASE, 200, "{}", OUTCOME_APPLIED, 0, 0, 0, NULL},
        {REQUEST_ACQUIRE_CLOSED, 200, "{}", OUTCOME_APPLIED, 0, 0, 0, NULL},
        {REQUEST_RELEASE_CLOSED, 200, "{}", OUTCOME_APPLIED, 0, 0, 0, NULL},
        {REQUEST_BREAK, 200, "{}", OUTCOME_APPLIED, 0, 0, 0, NULL},
        {REQUEST_BREAK_CLOSED, 200, "{}", OUTCOME_APPLIED, 0, 0, 0, NULL},
        {REQUEST_JOIN, 200, "{}", OUTCOME_IN_DOUBT, DDBLOCK_UNAVAILABLE, 0, 0, "not a valid"},
    };

    ASSERT_ROWS(rows);
}

TEST(reads_that_were_answered)
{
    static const struct row rows[] = {
        {REQUEST_READ, 200, "{}", OUTCOME_FOUND, 0, RECORD_ABSENT, 0, NULL},
        {REQUEST_READ, 200, "{\"Item\":" ITEM "}", OUTCOME_FOUND, 0, RECORD_FAIL_OPEN, 0, NULL},
        {REQUEST_READ_LATEST, 200,
         "{\"Item\":{\"owner\":{\"S\":\"a\"},\"guid\":{\"B\":\"" LOCK_GUID_BASE64 "\"}}}",
         OUTCOME_FOUND, 0, RECORD_FAIL_CLOSED, 0, NULL},
        {REQUEST_READ_LATEST, 200, "{\"Item\":{\"fencingToken\":{\"N\":\"x\"}}}", OUTCOME_FOUND, 0,
         RECORD_BAD, 0, NULL},
    };

    ASSERT_ROWS(rows);
}

TEST(refusals)
{
    static const struct row rows[] = {
        {REQUEST_ACQUIRE, 400,
         "{\"__type\":\"com.amazonaws.dynamodb.v20120810#" REFUSAL "\",\"Item\":" ITEM "}",
         OUTCOME_REFUSED, 0, RECORD_FAIL_OPEN, 0, NULL},
        {REQUEST_ACQUIRE_CLOSED, 400,
         "{\"__type\":\"" REFUSAL
         "\",\"Item\":{\"owner\":{\"S\":\"a\"},\"guid\":{\"B\":\"" LOCK_GUID_BASE64 "\"}}}",
         OUTCOME_REFUSED, 0, RECORD_FAIL_CLOSED, 0, NULL},
        {REQUEST_RENEW, 400, FAULT(REFUSAL, "no"), OUTCOME_REFUSED, 0, RECORD_UNKNOWN, 0, NULL},
        /* Not to be taken for a refusal. */
        {REQUEST_RENEW, 400, "{\"__type\":\"" REFUSAL "\",\"Item\":[]}", OUTCOME_IN_DOUBT,
         DDBLOCK_UNAVAILABLE, 0, 0, "not a valid DynamoDB response"},
        {REQUEST_RENEW, 500, FAULT(REFUSAL, "no"), OUTCOME_IN_DOUBT, DDBLOCK_UNAVAILABLE, 0, 0,
         "HTTP 500"},
        {REQUEST_READ, 400, FAULT(REFUSAL, "no"), OUTCOME_FAILED, DDBLOCK_UNAVAILABLE, 0, 0,
         "not a valid DynamoDB response"},
    };

    ASSERT_ROWS(rows);
}

TEST(no_usable_answer)
{
    static const struct {
        int status;
        const char *body;
    } answers[] = {
        {500, FAULT("InternalServerError", "x")},
        {503, "{}"},
        {502, "<html>"},
        {200, "<html>log in to the network</html>"},
        {200, ""},
        {200, "{\"Attributes\":"},
        {200, "[]"},
        {200, "{\"Attributes\":5,\"Item\":5}"},
        {204, "{}"},
        {302, "{}"},
        {400, "{}"},
        {403, "<html>"},
        {407, "{\"message\":\"proxy\"}"},
        {408, ""},
    };

    for (size_t i = 0; i < ARRAY_SIZE(answers); i++) {
        struct row row = {.http_status = answers[i].status, .body = answers[i].body};
        char words[16];

        (void)snprintf(words, sizeof(words), "HTTP %d", row.http_status);
        row.words = words;
        row.status = DDBLOCK_UNAVAILABLE;
        for (int kind = REQUEST_ACQUIRE; kind < REQUEST_KINDS; kind++) {
            row.kind = (enum request_kind)kind;
            row.outcome = request_is_write(row.kind) ? OUTCOME_IN_DOUBT : OUTCOME_FAILED;
            assert_row(&row);
        }
    }
}

/* exchange/readers_test.c has all such errors, for one kind of request. */
TEST(errors_that_do_not_say_whether_a_write_was_applied)
{
    static const struct {
        const char *code;
        int http_status;
        ddblock_status status;
    } errors[] = {
        {"RequestTimeoutException", 408, DDBLOCK_UNAVAILABLE},
        {"ErrorOfAProxy", 429, DDBLOCK_THROTTLED},
    };
    char body[128];

    for (size_t i = 0; i < ARRAY_SIZE(errors); i++) {
        struct row row = {.http_status = errors[i].http_status,
                          .body = body,
                          .status = errors[i].status,
                          .words = errors[i].code};

        (void)snprintf(body, sizeof(body), FAULT("%s", "its words"), errors[i].code);
        for (int kind = REQUEST_ACQUIRE; kind < REQUEST_KINDS; kind++) {
            row.kind = (enum request_kind)kind;
            row.outcome = request_is_write(row.kind) ? OUTCOME_IN_DOUBT : OUTCOME_FAILED;
            assert_row(&row);
        }
        row.words = ": its words";
        assert_row(&row);
    }
}

TEST(faults)
{
    static const struct row rows[] = {
        {REQUEST_RENEW, 400, FAULT("ProvisionedThroughputExceededException", ""), OUTCOME_FAILED,
         DDBLOCK_THROTTLED, 0, 0, "throttled the request"},
        {REQUEST_RENEW, 400, FAULT("ThrottlingException", ""), OUTCOME_FAILED, DDBLOCK_THROTTLED, 0,
         0, "ThrottlingException"},
        {REQUEST_RENEW, 400, FAULT("RequestLimitExceeded", ""), OUTCOME_FAILED, DDBLOCK_THROTTLED,
         0, 0, "UpdateItem"},
        {REQUEST_RENEW, 400, FAULT("LimitExceededException", ""), OUTCOME_FAILED, DDBLOCK_THROTTLED,
         0, 0, "\"locks\""},
        {REQUEST_READ, 400, FAULT("TransactionInProgressException", ""), OUTCOME_FAILED,
         DDBLOCK_THROTTLED, 0, 0, "GetItem"},
        {REQUEST_RENEW, 400, FAULT("ReplicatedWriteConflictException", ""), OUTCOME_FAILED,
         DDBLOCK_UNAVAILABLE, 0, 0, "not ready for UpdateItem"},
        {REQUEST_ACQUIRE, 400, FAULT("ResourceInUseException", "busy"), OUTCOME_FAILED,
         DDBLOCK_UNAVAILABLE, 0, 0, "not ready for UpdateItem: busy"},
        {REQUEST_RELEASE, 400, FAULT("ItemCollectionSizeLimitExceededException", "too large"),
         OUTCOME_FAILED, DDBLOCK_UNAVAILABLE, 0, 0, "LimitExceededException): too large"},
        {REQUEST_ACQUIRE, 429, FAULT("ThrottlingException", ""), OUTCOME_FAILED, DDBLOCK_THROTTLED,
         0, 0, "throttled the request"},
        {REQUEST_ACQUIRE, 413, FAULT("RequestEntityTooLargeException", ""), OUTCOME_FAILED,
         DDBLOCK_INVALID, 0, 0, "RequestEntityTooLargeException"},
        {REQUEST_ACQUIRE, 400, FAULT("ResourceNotFoundException", "x"), OUTCOME_FAILED,
         DDBLOCK_NO_TABLE, 0, 0, "create it with ddblock_table_create"},
        {REQUEST_ACQUIRE_CLOSED, 400, FAULT("AccessDeniedException", "User: arn is not"),
         OUTCOME_FAILED, DDBLOCK_DENIED, 0, 0, "PutItem on table \"locks\""},
        {REQUEST_READ, 400, FAULT("UnrecognizedClientException", "The token is invalid."),
         OUTCOME_FAILED, DDBLOCK_DENIED, 0, 0, "the access key from the options"},
        {REQUEST_READ, 403, FAULT("ExpiredTokenException", "x"), OUTCOME_FAILED, DDBLOCK_DENIED, 0,
         0, "have expired"},
        {REQUEST_READ, 400, FAULT("MissingAuthenticationTokenException", "x"), OUTCOME_FAILED,
         DDBLOCK_DENIED, 0, 0, "GetItem"},
        {REQUEST_READ, 400, FAULT("InvalidSignatureException", "x"), OUTCOME_FAILED, DDBLOCK_DENIED,
         0, 0, "secret access key"},
        {REQUEST_READ, 400, FAULT("SomethingNewException", "odd\\n\\u001b"), OUTCOME_FAILED,
         DDBLOCK_INVALID, 0, 0, "(SomethingNewException): odd\\x0A\\x1B"},
    };

    ASSERT_ROWS(rows);
}

TEST(validation)
{
#define VALIDATION(message) FAULT("ValidationException", message)
    static const struct row rows[] = {
        {REQUEST_READ, 400, VALIDATION("The provided key element does not match the schema"),
         OUTCOME_FAILED, DDBLOCK_WRONG_SCHEMA, 0, 0, "are not \"id\" alone with the types"},
        {REQUEST_ACQUIRE_CLOSED, 400,
         VALIDATION("One or more parameter values were invalid: Type mismatch for key id"),
         OUTCOME_FAILED, DDBLOCK_WRONG_SCHEMA, 0, 0, "Type mismatch for key id"},
        {REQUEST_ACQUIRE, 400, VALIDATION("One of the required keys was not given a value"),
         OUTCOME_FAILED, DDBLOCK_WRONG_SCHEMA, 0, 0, "keys of table \"locks\""},
        {REQUEST_ACQUIRE_CLOSED, 400,
         VALIDATION("One or more parameter values were invalid: Missing the key s in the item"),
         OUTCOME_FAILED, DDBLOCK_WRONG_SCHEMA, 0, 0, "Missing the key s"},
        {REQUEST_READ, 400,
         VALIDATION("One or more parameter values are not valid. The AttributeValue for a key "
                    "attribute cannot contain an empty string value. Key: id"),
         OUTCOME_FAILED, DDBLOCK_INVALID, 0, 0, "cannot contain an empty string"},
        {REQUEST_RENEW, 400, VALIDATION("Item size has exceeded the maximum"), OUTCOME_FAILED,
         DDBLOCK_INVALID, 0, 0, "Item size has exceeded"},
    };

    ASSERT_ROWS(rows);
}

TEST(a_denial_says_what_would_allow_it)
{
    static const struct row rows[] = {
        {REQUEST_READ, 400, FAULT("AccessDeniedException", "User: arn:aws:iam::1:user/x is not"),
         OUTCOME_FAILED, DDBLOCK_DENIED, 0, 0,
         "{\"Effect\":\"Allow\",\"Action\":\"dynamodb:GetItem\",\"Resource\":"
         "\"arn:aws:dynamodb:eu-west-1:*:table/locks\"}; a condition on dynamodb:Select must "
         "allow ALL_ATTRIBUTES (AccessDeniedException: User: arn:aws:iam"},
        {REQUEST_READ, 400,
         FAULT("AccessDeniedException", "... with an explicit deny in a service control policy"),
         OUTCOME_FAILED, DDBLOCK_DENIED, 0, 0,
         "denies dynamodb:GetItem on arn:aws:dynamodb:eu-west-1:*:table/locks explicitly"},
    };

    ASSERT_ROWS(rows);
}

static void assert_passed_on(enum request_kind kind, const struct http_reply *http,
                             enum outcome_kind outcome)
{
    const struct row row = {
        .body = "", .outcome = outcome, .status = http->failure, .words = "host.example"};
    struct dynamodb_case c;

    dynamodb_case_open(&c, NULL);
    dynamodb_case_submit(&c, 3, kind);
    fake_http_answer(c.http, 0, http);
    assert_outcome(&row, backend_take_reply(c.store));
    dynamodb_case_close(&c);
}

TEST(what_http_knows_is_passed_on)
{
    const struct http_reply not_sent = {.result = HTTP_NOT_SENT,
                                        .date_unix_ms = -1,
                                        .crc32 = -1,
                                        .failure = DDBLOCK_UNAVAILABLE,
                                        .message = "no route to host.example"};
    struct http_reply in_doubt = not_sent;

    in_doubt.result = HTTP_IN_DOUBT;
    in_doubt.failure = DDBLOCK_NO_MEMORY;
    for (enum request_kind kind = REQUEST_ACQUIRE; kind < REQUEST_KINDS; kind++) {
        assert_passed_on(kind, &not_sent, OUTCOME_FAILED);
        assert_passed_on(kind, &in_doubt,
                         request_is_write(kind) ? OUTCOME_IN_DOUBT : OUTCOME_FAILED);
    }
}
