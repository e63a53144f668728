/* frame.c - the common steps of the commands that open a store, do one thing and end. */
#include "commands/frame.h"

#include "options/wording.h"
#include "output/exit.h"

ddblock_status inspect_command_take_lock(void *user, struct location *location,
                                         struct options *options, ddblock_error *error)
{
    (void)user;
    if (options->next == options->argc) {
        return usage_error(error, "which lock? Give its name");
    }
    if (options->next + 1 < options->argc) {
        return usage_error(error, "one LOCK only");
    }
    return location_complete(location, options->argv[options->next], error);
}

ddblock_status inspect_command_take_locks(struct listing *ret_locks, struct location *location,
                                          struct options *options, ddblock_error *error)
{
    ddblock_status status = DDBLOCK_OK;

    if (options->next == options->argc) {
        return options_source("sort") == OPTIONS_FROM_LINE
                   ? usage_error(error, "--sort is only for LOCKs that are named")
                   : location_choose_kind(location, error);
    }
    for (int i = options->next; i < options->argc && status == DDBLOCK_OK; i++) {
        ddblock_info unknown = {0};
        ddblock_id id;

        status = location_complete(location, options->argv[i], error);
        if (status == DDBLOCK_OK) {
            id = location_id(location);
            status = listing_add(ret_locks, &id, &unknown, error);
        }
    }
    listing_sort(ret_locks);
    return status;
}

ddblock_status inspect_command_take_prefix(const struct location *location, const char *text,
                                           struct key_value *ret_prefix, ddblock_error *error)
{
    if (text[0] == '\0') {
        return usage_error(error, "--prefix: the value is empty");
    }
    if (location->partition.type == DDBLOCK_KEY_NUMBER) {
        return usage_error(error, "--prefix: numbers have no prefix");
    }
    return key_value_parse("--prefix", location->partition.type, text, ret_prefix, error);
}

int inspect_command_run(const struct inspect_command *command, void *user,
                        struct location *location, int argc, char **argv)
{
    struct options options;
    ddblock_store *store = NULL;
    ddblock_error error = {0};
    ddblock_status status;
    int exit_status;

    location_init(location);
    status = options_parse(&options, command->help->options, user, argc, argv, &error);
    if (status == DDBLOCK_OK && options.help) {
        return help_print(command->help, options.brief);
    }
    if (status != DDBLOCK_OK || command->complete(user, location, &options, &error) != DDBLOCK_OK) {
        return options_fail(&options, &error);
    }
    if (!command->opens_no_store &&
        location_open_existing(location, &store, &error) != DDBLOCK_OK) {
        return fail_to_open(&error);
    }
    exit_status = command->run(user, location, &store);
    ddblock_store_close(store);
    return exit_status;
}
