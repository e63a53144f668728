/* read_and_commit.c - reads an item, changes it and commits it under a lock: read_and_commit TITLE
 *
 * It adds the title to a list in the table "reports", unless the list already has it. Jansson
 * builds the request, so a title may contain quotes or any other text. See docs/fencing.md. */
#include <ddblock/ddblock.h>
#include <jansson.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>

enum { LEASE_MS = 10000, WAIT_MS = 60000, TURNS_MAX = 3 };

struct report {
    json_t *titles;    /* A list in DynamoDB's form: [{"S": "text"}, …]. */
    long long version; /* It is 0 until the item exists. */
};

static ddblock_status fail(ddblock_error *error, ddblock_status status, const char *message)
{
    error->status = status;
    snprintf(error->message, sizeof(error->message), "%s", message);
    return status;
}

static bool parse_report(const char *json, struct report *report)
{
    json_t *reply = json_loads(json, 0, NULL);
    json_t *responses = json_object_get(reply, "Responses");
    json_t *item = json_object_get(json_array_get(responses, 0), "Item");
    json_t *titles = NULL;
    const char *version = NULL;

    if (responses != NULL && item == NULL) {
        *report = (struct report){json_array(), 0};
    } else if (json_unpack(item, "{s:{s:o}, s:{s:s}}", "titles", "L", &titles, "version", "N",
                           &version) == 0) {
        *report = (struct report){json_incref(titles), strtoll(version, NULL, 10)};
    }
    json_decref(reply);
    return report->titles != NULL;
}

/* Unlike GetItem, this cannot miss an earlier holder's commit that DynamoDB is still applying. */
static ddblock_status read_report(ddblock_client *client, struct report *report,
                                  ddblock_error *error)
{
    const char *json = "{\"TransactItems\": [{\"Get\":"
                       "{\"TableName\": \"reports\", \"Key\": {\"id\": {\"S\": \"contents\"}}}}]}";
    ddblock_reply *reply = NULL;
    ddblock_status status =
        ddblock_client_request(client, "TransactGetItems", json, DDBLOCK_AUTO, &reply, error);

    if (status == DDBLOCK_OK && !parse_report(reply->json, report)) {
        status = fail(error, DDBLOCK_INVALID, "cannot read the item's titles and version");
    }
    ddblock_reply_free(reply);
    return status;
}

static ddblock_status commit_report(ddblock_lock *lock, const struct report *report,
                                    ddblock_error *error)
{
    /* clang-format off */
    json_t *request = json_pack(
        "{s:[{s:{s:s, s:{s:{s:s}}, s:s, s:s, s:{s:{s:O}, s:{s:o}, s:{s:o}}}}]}",
        "TransactItems", "Update",
        "TableName", "reports",
        "Key", "id", "S", "contents",
        "UpdateExpression", "SET titles = :titles, version = :next",
        "ConditionExpression", "attribute_not_exists(version) OR version = :read",
        "ExpressionAttributeValues",
            ":titles", "L", report->titles,
            ":read", "N", json_sprintf("%lld", report->version),
            ":next", "N", json_sprintf("%lld", report->version + 1));
    /* clang-format on */
    char *json = json_dumps(request, 0); /* After a failure it is NULL, which the commit refuses. */
    ddblock_status status = ddblock_lock_commit(lock, json, DDBLOCK_AUTO, NULL, error);

    free(json);
    json_decref(request);
    return status;
}

static bool has_title(const struct report *report, const json_t *title)
{
    for (size_t i = 0; i < json_array_size(report->titles); i++) {
        if (json_equal(json_array_get(report->titles, i), title)) {
            return true;
        }
    }
    return false;
}

static void print_titles(const struct report *report)
{
    for (size_t i = 0; i < json_array_size(report->titles); i++) {
        json_t *text = json_object_get(json_array_get(report->titles, i), "S");

        printf("%zu. %s\n", i + 1, text != NULL ? json_string_value(text) : "(not text)");
    }
}

static ddblock_status add_title(ddblock_client *client, ddblock_lock *lock, json_t *title,
                                ddblock_error *error)
{
    struct report report = {0};
    ddblock_status status = read_report(client, &report, error);

    if (status == DDBLOCK_OK && !has_title(&report, title)) {
        status = json_array_append(report.titles, title) == 0
                     ? commit_report(lock, &report, error)
                     : fail(error, DDBLOCK_NO_MEMORY, "out of memory");
    }
    if (status == DDBLOCK_OK) {
        print_titles(&report);
    }
    json_decref(report.titles);
    return status;
}

static ddblock_status take_a_turn(ddblock_client *client, json_t *title)
{
    ddblock_lock *lock = NULL;
    ddblock_error error;
    ddblock_status status = ddblock_acquire_named(client, "editor", WAIT_MS, &lock, &error);

    if (status == DDBLOCK_OK) {
        status = add_title(client, lock, title, &error);
    }
    if (status != DDBLOCK_OK) {
        fprintf(stderr, "%s: %s\n", ddblock_status_name(status), error.message);
    }
    if (ddblock_release(lock, &error) != DDBLOCK_OK) {
        fprintf(stderr, "release: %s\n", error.message); /* That does not undo a commit. */
    }
    return status;
}

/* A new acquisition fences off a commit that is in doubt. The next read then shows for certain
 * whether it was applied. */
static ddblock_status take_turns(ddblock_client *client, json_t *title)
{
    for (int turn = 1;; turn++) {
        ddblock_status status = take_a_turn(client, title);

        if ((status != DDBLOCK_IN_DOUBT && status != DDBLOCK_LOST) || turn == TURNS_MAX) {
            return status;
        }
    }
}

int main(int argc, char **argv)
{
    json_t *title = argc == 2 ? json_pack("{s:s}", "S", argv[1]) : NULL;
    ddblock_client *client = NULL;
    ddblock_error error;

    if (title == NULL) {
        fprintf(stderr, "usage: read_and_commit TITLE (in UTF-8)\n");
        return 64;
    }

    ddblock_status status = ddblock_client_open_dynamodb("locks", LEASE_MS, &client, &error);
    if (status == DDBLOCK_OK) {
        status = take_turns(client, title);
    } else {
        fprintf(stderr, "open: %s\n", error.message);
    }
    ddblock_client_close(client);
    json_decref(title);
    return status == DDBLOCK_OK ? 0 : 1;
}
