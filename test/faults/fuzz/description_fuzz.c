/* description_fuzz.c - any bytes as DynamoDB's description of a table, or as an error. */
#include "fuzz.h"

#include "base/text.h"
#include "store/dynamodb/advice.h"
#include "store/dynamodb/table_advice.h"
#include "wire/json_text.h"

static const struct dynamodb_table table = {
    .name = "locks", .partition_key = "a \xC3\xA9", .sort_key = "\033[2J"};

static void check_key(const struct table_key *key)
{
    assert(memchr(key->name, '\0', sizeof(key->name)) != NULL &&
           text_is_utf8(bytes_from_string(key->name)));
    assert(key->type == 0 || strchr("SNB", key->type) != NULL);
}

/* A sentence for a terminal: nothing in it that steers it. */
static void check_sentence(const ddblock_error *error)
{
    struct bytes left = bytes_from_string(error->message);
    uint32_t character = 0;

    assert(error->status != DDBLOCK_OK && left.size > 0);
    while (left.size > 0) {
        size_t length = text_character(left, &character);

        assert(length > 0 && text_is_harmless(character));
        left.data += length;
        left.size -= length;
    }
}

static void read_description(struct bytes body)
{
    struct table_description description;
    struct table_ttl ttl;
    ddblock_error error = {0};

    if (table_description_read(body, &description)) {
        check_key(&description.partition);
        check_key(&description.sort);
        assert(description.read_units >= -1 && description.write_units >= -1);
        (void)dynamodb_explain_keys(&table, &description, 'S', 0, &error);
        check_sentence(&error);
    }
    (void)table_recovery_is_on(body);
    if (table_ttl_read(body, &ttl)) {
        assert(memchr(ttl.attribute, '\0', sizeof(ttl.attribute)) != NULL);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct dynamodb_context context = {
        .operation = "GetItem",
        .table = &table,
        .aws = {.region = "eu-west-1", .credentials_from = "a test"}};
    struct bytes body = bytes_from(data, size);
    struct dynamodb_reply reply = {0};
    ddblock_error error = {0};

    if (!dynamodb_reply_read(body, &reply)) {
        return 0;
    }
    assert(text_is_utf8(bytes_from_string(reply.code)));
    assert(text_is_utf8(bytes_from_string(reply.message)));
    read_description(body);
    (void)dynamodb_reply_has_table_status(&reply, "Table", "ACTIVE");
    (void)dynamodb_explain_fault(&reply, &context, &error);
    check_sentence(&error);
    return 0;
}
