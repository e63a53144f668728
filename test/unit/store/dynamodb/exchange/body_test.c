/* body_test.c - whether an item of a commit is the item of one of its locks. */
#include "store/dynamodb/exchange/body.h"

#include "support/testing.h"

#define ACTION(name, table, member, id, sort)                                                      \
    "{\"" name "\": {\"TableName\": \"" table "\", \"" member "\": {" sort "\"id\": {\"S\": \"" id \
    "\"}}}}"
#define SORT(number) "\"sort\": {\"N\": \"" #number "\"},"
#define FENCE(id)    ACTION("ConditionCheck", "locks", "Key", id, SORT(1))
#define OTHER        ACTION("Delete", "locks", "Key", "other", SORT(1))

static bool names_a_lock(const char *item)
{
    struct commit_body commit;
    char json[4096];
    bool result;

    snprintf(json, sizeof(json), "{\"TransactItems\": [" OTHER ", %s]}", item);
    assert_int_equal(commit_body_init(&commit, bytes_from_string(json),
                                      bytes_from_string("," FENCE("a") "," FENCE("é")), 2, NULL),
                     DDBLOCK_OK);
    result = commit_body_names_a_lock(&commit);
    buffer_finish(&commit.text);
    return result;
}

TEST(every_action_can_name_any_of_the_locks)
{
    assert_true(names_a_lock(FENCE("a")));
    assert_true(names_a_lock(ACTION("Delete", "locks", "Key", "é", SORT(1))));
    assert_true(names_a_lock(ACTION("Update", "locks", "Key", "\\u00e9", SORT(1))));
    assert_true(
        names_a_lock(ACTION("Put", "locks", "Item", "a", SORT(1) "\"more\": {\"L\": []},")));
}

TEST(another_table_or_key_names_no_lock)
{
    char long_key[3500];

    snprintf(long_key, sizeof(long_key), FENCE("a%*s"), 3000, "");
    assert_false(names_a_lock(long_key));
    assert_false(names_a_lock(OTHER));
    assert_false(names_a_lock(ACTION("Delete", "data", "Key", "a", SORT(1))));
    assert_false(names_a_lock(ACTION("Delete", "locks", "Key", "a", SORT(2))));
    assert_false(names_a_lock(ACTION("Delete", "locks", "Key", "a", "")));
}

TEST(a_malformed_item_names_no_lock)
{
    assert_false(names_a_lock("null"));
    assert_false(names_a_lock("{\"Put\": {\"TableName\": \"locks\"}}"));
    assert_false(names_a_lock("{\"Put\": {\"TableName\": 1, \"Item\": []}}"));
}
