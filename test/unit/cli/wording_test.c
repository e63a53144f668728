/* wording_test.c - messages take the names of options from their rows. No test here lists the
 * options, so each also covers a row that is added later. */
#include "support/testing.h"

#include "conventions/option_names.h"
#include "options/run.h"
#include "options/wording.h"

struct novel {
    int64_t patience_ms;
    bool politely;
};

/* Rows that the tool knows nothing else about. */
static const struct option novel_rows[] = {
    {"patience", "DURATION", OPTION_DURATION(struct novel, patience_ms), .field = "patience_ms"},
    {"politely", OPTION_SWITCH(struct novel, politely)},
    {"pace", "N", .field = "pace_ms"},
    OPTIONS_END,
};
static const struct option novel_table[] = {{.rows = novel_rows}, OPTIONS_END};

/* Installs the wording of the tool's commands and of one more. */
static int install(void **state)
{
    struct command all[32] = {{.name = "novel", .options = novel_table}};

    (void)state;
    for (size_t i = 0; commands[i].name != NULL; i++) {
        assert_true(i + 2 < ARRAY_SIZE(all));
        all[i + 1] = commands[i];
    }
    wording_install(all);
    return setenv("DDBLOCK_CONFIG", "/dev/null", 1);
}

TEST_PROGRAM_WITH(install, NULL)

/* Returns the exit status if the library refuses the field after these arguments were parsed. */
static int refuse_patience(int argc, char **argv)
{
    struct novel novel = {0};
    struct options options;
    ddblock_error error = {0};

    assert_int_equal(options_parse(&options, novel_table, &novel, argc, argv, &error), DDBLOCK_OK);
    (void)option_refuse(&error, "patience_ms", "is too short");
    assert_string_equal(error.message, "--patience is too short");
    return fail_to_open(&error);
}

TEST(a_new_row_is_enough_for_a_refusal_to_name_its_flag_and_source)
{
    char *argv[] = {(char *)"novel", (char *)"--patience=1s", NULL};

    assert_int_equal(refuse_patience(2, argv), EXIT_USAGE);
    assert_int_equal(setenv("DDBLOCK_PATIENCE", "1s", 1), 0);
    assert_int_equal(refuse_patience(1, argv), EXIT_CONFIGURATION);
}

static bool has_field(const struct option *row)
{
    return row->field != NULL;
}

static bool is_switch(const struct option *row)
{
    return row->argument == NULL;
}

TEST(a_new_row_is_enough_to_appear_in_a_list)
{
    char flags[OPTION_FLAGS_SIZE];

    assert_string_equal(option_flags(flags, novel_rows, NULL, " and "),
                        "--patience, --politely and --pace");
    assert_string_equal(option_flags(flags, novel_rows, has_field, " or "), "--patience or --pace");
    assert_string_equal(option_flags(flags, novel_rows, is_switch, " or "), "--politely");
}

/* The library has one word for each field, so two flags cannot share a field. */
TEST(every_field_is_shown_as_the_flag_of_its_row)
{
    for (const struct command *command = commands; command->name != NULL; command++) {
        struct option_list list;

        option_list_init(&list, command->options);
        for (const struct option *row = list.rows; row < list.rows + list.count; row++) {
            char flag[OPTION_NAME_SIZE];

            (void)snprintf(flag, sizeof(flag), "--%s", row->name);
            if (row->field != NULL) {
                assert_string_equal(option_name(row->field), flag);
            }
        }
    }
}

/* This fails if such a row has no field, or a misspelt one. */
TEST(the_library_names_the_flag_of_every_number_that_a_client_refuses)
{
    ddblock_store *store = NULL;
    size_t refused = 0;

    assert_int_equal(ddblock_store_open_memory(&store, NULL), DDBLOCK_OK);
    for (const struct option *row = lock_option_table; row->name != NULL; row++) {
        struct lock_options options;
        ddblock_client *client = NULL;
        ddblock_error error = {0};
        char start[OPTION_NAME_SIZE];

        if (row->kind != OPTION_KIND_NUMBER && row->kind != OPTION_KIND_DURATION) {
            continue;
        }
        lock_options_init(&options);
        options.client.kind = row->fail_open_only ? DDBLOCK_FAIL_OPEN : DDBLOCK_FAIL_CLOSED;
        memset((char *)&options + row->offset, 0xff, row->size); /* -1 */
        if (ddblock_client_open(store, &options.client, &client, &error) != DDBLOCK_OK) {
            (void)snprintf(start, sizeof(start), "--%s is -1", row->name);
            assert_contains(error.message, start);
            refused++;
        }
        ddblock_client_close(client);
    }
    ddblock_store_close(store);
    assert_true(refused > 0);
}

TEST(fail_closed_lists_exactly_the_options_of_fail_open_locks)
{
    char *argv[] = {(char *)"run", (char *)"--fail-closed", (char *)"--lease=3s", NULL};
    struct run_options run_options;
    ddblock_error error = {0};

    assert_int_equal(run_options_parse(&run_options, 3, argv, &error), DDBLOCK_INVALID);
    for (const struct option *row = lock_option_table; row->name != NULL; row++) {
        char flag[OPTION_NAME_SIZE];

        (void)snprintf(flag, sizeof(flag), " --%s", row->name);
        if (row->fail_open_only) {
            assert_contains(error.message, flag);
        } else {
            assert_lacks(error.message, flag);
        }
    }
}
