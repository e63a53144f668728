/* fenced_item.c - an item refuses the write of an earlier holder: fenced_item
 *
 * It takes a lock in the table "locks" twice, and each time writes to an item of the table
 * "reports". Then it writes with the first token again. The exit status is 0 if only that late
 * write is refused. See docs/fencing.md. */
#include <ddblock/ddblock.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "dynamodb_call.h"

enum write_result { WRITE_ACCEPTED, WRITE_REFUSED, WRITE_FAILED };

/* Sets the pages of a report. The id must be short, and need no escaping in JSON. */
static enum write_result write_report(const char *id, int pages, uint64_t token)
{
    char body[1024], answer[4096];

    snprintf(body, sizeof(body),
             "{\"TableName\": \"reports\", \"Key\": {\"id\": {\"S\": \"%s\"}},"
             "\"UpdateExpression\": \"SET pages = :pages, lastToken = :token\","
             "\"ConditionExpression\": \"attribute_not_exists(lastToken) OR lastToken <= :token\","
             "\"ExpressionAttributeValues\":"
             "{\":pages\": {\"N\": \"%d\"}, \":token\": {\"N\": \"%" PRIu64 "\"}}}",
             id, pages, token);
    if (dynamodb_call("UpdateItem", body, answer, sizeof(answer)) == 200) {
        printf("token %" PRIu64 ": accepted\n", token);
        return WRITE_ACCEPTED;
    }
    if (strstr(answer, "ConditionalCheckFailedException") != NULL) {
        printf("token %" PRIu64 ": refused\n", token);
        return WRITE_REFUSED; /* A later holder has written, so stop the work. */
    }
    fprintf(stderr, "write: %s\n", answer);
    return WRITE_FAILED; /* If no answer came, the write may have been applied. */
}

/* Takes the lock, writes, and releases the lock. Returns the token, or 0 after a failure. */
static uint64_t take_a_turn(ddblock_client *client, int pages)
{
    ddblock_lock *lock = NULL;
    ddblock_error error;

    if (ddblock_acquire_named(client, "example", 15000, &lock, &error) != DDBLOCK_OK) {
        fprintf(stderr, "acquire: %s\n", error.message);
        return 0;
    }
    uint64_t token = ddblock_lock_fencing_token(lock);
    enum write_result result = write_report("example", pages, token);

    if (ddblock_release(lock, &error) != DDBLOCK_OK) {
        fprintf(stderr, "release: %s\n", error.message);
        return 0;
    }
    return result == WRITE_ACCEPTED ? token : 0;
}

int main(void)
{
    ddblock_client *client = NULL;
    ddblock_error error;
    enum write_result late = WRITE_FAILED;

    if (ddblock_client_open_dynamodb("locks", 10000, &client, &error) != DDBLOCK_OK) {
        fprintf(stderr, "open: %s\n", error.message);
        return 1;
    }
    uint64_t first_token = take_a_turn(client, 10);

    if (first_token != 0 && take_a_turn(client, 20) != 0) {
        late = write_report("example", 11, first_token); /* as if the first holder had stalled */
    }
    ddblock_client_close(client);
    return late == WRITE_REFUSED ? 0 : 1;
}
