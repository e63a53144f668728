/* table_advice.c - explains to people why a table's keys or state make it unusable. */
#include "store/dynamodb/table_advice.h"

#include <stdio.h>
#include <string.h>

#include "base/array.h"
#include "base/status.h"
#include "base/text.h"
#include "conventions/option_names.h"
#include "conventions/other_clients.h"
#include "store/dynamodb/advice.h"
#include "store/dynamodb/request.h"

/* Enough for a key's name of 64 bytes with its type, and the words before it. */
enum { KEY_TEXT_SIZE = 96 };

/* Returns `before` followed by a key, such as "id" (S), or `missing` if the key has no name. A type
 * of 0 is left out. */
static const char *key_text(char target[KEY_TEXT_SIZE], const char *before, const char *name,
                            char type, const char *missing)
{
    char escaped[64];
    size_t used = text_append(target, KEY_TEXT_SIZE, 0, "%s\"%s\"", before,
                              text_escape(escaped, sizeof(escaped), bytes_from_string(name)));

    if (type != 0) {
        (void)text_append(target, KEY_TEXT_SIZE, used, " (%c)", type);
    }
    return name[0] != '\0' ? target : missing;
}

/* Enough for the warning with the longest name of a client. */
enum { KEYS_WARNING_SIZE = 192 };

/* If these are the keys of another lock client's tables, writes a warning and returns true. */
static bool warn_of_keys(const char *partition_key, const char *sort_key,
                         char ret_warning[KEYS_WARNING_SIZE])
{
    const struct other_client *client = other_client_with_keys(partition_key, sort_key);

    if (client != NULL) {
        (void)snprintf(ret_warning, KEYS_WARNING_SIZE,
                       "the table has the keys of %s. If that client uses it, " OWN_TABLE_ADVICE
                       ", since %s",
                       client->keys_user,
                       client->joins_our_items ? "both can hold one lock at once"
                                               : "one run can lock that client out");
    }
    return client != NULL;
}

void dynamodb_note_keys(const struct dynamodb_table *table, struct findings *findings)
{
    char warning[KEYS_WARNING_SIZE];

    if (warn_of_keys(table->partition_key, table->sort_key, warning)) {
        findings_tell(findings, DDBLOCK_MARK_NOTE, DDBLOCK_OK, "keys", "%s", warning);
    }
}

/* Enough for the longest remedy, and for options with two names of 40 bytes. */
enum { REMEDY_SIZE = 192, KEY_OPTIONS_SIZE = 128 };

/* Returns what to do if the table's keys are not those that were specified. */
static const char *keys_remedy(char target[REMEDY_SIZE], const struct dynamodb_table *table,
                               const struct table_description *description)
{
    char options[KEY_OPTIONS_SIZE];
    const char *value = wording_entry(WORDING_KEY_SYNTAX);
    bool same_names = strcmp(description->partition.name, table->partition_key) == 0 &&
                      strcmp(description->sort.name, table->sort_key) == 0;

    if (same_names && value[0] != '\0' &&
        dynamodb_key_options(description, options, sizeof(options))) {
        (void)snprintf(target, REMEDY_SIZE, "specify the table's key types with%s", options);
    } else {
        (void)snprintf(
            target, REMEDY_SIZE, "%s (%s%s, %s%s)",
            same_names
                ? "give the lock a name of the table's type, where S is a string and N a number"
                : "specify the table's keys",
            option_name("partition_key"), value, option_name("sort_key"), value);
    }
    return target;
}

ddblock_status dynamodb_explain_keys(const struct dynamodb_table *table,
                                     const struct table_description *description,
                                     char partition_type, char sort_type, ddblock_error *error)
{
    char keys[4][KEY_TEXT_SIZE];
    char sort_option[2 * KEY_TEXT_SIZE] = "";
    char warning[KEYS_WARNING_SIZE] = "";
    bool warns = warn_of_keys(description->partition.name, description->sort.name, warning);
    bool names_sort_key = description->sort.name[0] != '\0' || dynamodb_table_has_sort_key(table);
    char remedy[REMEDY_SIZE];

    if (names_sort_key) {
        (void)snprintf(sort_option, sizeof(sort_option), " and %s is %s", option_name("sort_key"),
                       key_text(keys[0], "", table->sort_key, sort_type, "not set"));
    }
    return status_set(
        error, DDBLOCK_WRONG_SCHEMA, "table \"%s\" has %s%s, but %s is %s%s: %s%s%s%s", table->name,
        key_text(keys[1], "the partition key ", description->partition.name,
                 description->partition.type, "no partition key"),
        key_text(keys[2], " and the sort key ", description->sort.name, description->sort.type,
                 names_sort_key ? " and no sort key" : ""),
        option_name("partition_key"),
        key_text(keys[3], "", table->partition_key, partition_type, "not set"), sort_option,
        warning, warns ? ". Otherwise " : "", keys_remedy(remedy, table, description),
        warns ? "" : ", or use another table");
}

/* The API reference (TableDescription, TableStatus) says what each status of a table means. */
ddblock_status dynamodb_explain_status(const struct dynamodb_table *table,
                                       const struct table_description *description,
                                       ddblock_error *error)
{
    static const struct {
        const char *name;
        ddblock_status status;
        const char *meaning;
    } states[] = {
        {"ACTIVE", DDBLOCK_OK, NULL},
        {"UPDATING", DDBLOCK_OK, NULL},
        {"CREATING", DDBLOCK_UNAVAILABLE, "is being created: it can be used in a moment"},
        {"DELETING", DDBLOCK_NO_TABLE, "is being deleted"},
        {"INACCESSIBLE_ENCRYPTION_CREDENTIALS", DDBLOCK_DENIED,
         "cannot be read without its KMS key: let DynamoDB use the key again. After seven days "
         "without it the table is archived"},
        /* Developer Guide, "DynamoDB global tables security". */
        {"REPLICATION_NOT_AUTHORIZED", DDBLOCK_DENIED,
         "is a replica whose replication has stopped, since a policy denies it to DynamoDB: allow "
         "it again, or use a table in one region"},
        {"ARCHIVING", DDBLOCK_NO_TABLE,
         "is being archived, since its KMS key was missing for seven days: use another table"},
        {"ARCHIVED", DDBLOCK_NO_TABLE,
         "was archived, since its KMS key was missing for seven days: use another table"},
    };
    char escaped[64];

    for (size_t i = 0; i < ARRAY_SIZE(states); i++) {
        if (strcmp(description->status, states[i].name) == 0) {
            return states[i].status == DDBLOCK_OK
                       ? DDBLOCK_OK
                       : status_set(error, states[i].status, "table \"%s\" %s", table->name,
                                    states[i].meaning);
        }
    }
    return status_set(
        error, DDBLOCK_UNAVAILABLE, "table \"%s\" is %s, not ACTIVE", table->name,
        text_escape(escaped, sizeof(escaped), bytes_from_string(description->status)));
}

void dynamodb_explain_failure(const struct dynamodb_table *table,
                              const struct table_description *description,
                              const struct submission *submission, ddblock_error *error)
{
    char partition_type = 0;
    char sort_type = 0;

    if (error->status == DDBLOCK_WRONG_SCHEMA && table_description_has_keys(description)) {
        dynamodb_request_key_types(submission, &partition_type, &sort_type);
        (void)dynamodb_explain_keys(table, description, partition_type, sort_type, error);
    } else if (dynamodb_explain_status(table, description, error) == DDBLOCK_OK) {
        /* DynamoDB did not find the table, although it exists. */
        (void)status_set(error, DDBLOCK_UNAVAILABLE,
                         "table \"%s\" was created a moment ago, and can be used soon",
                         table->name);
    }
}
