/* raise.c - ddblock raise: makes future fencing tokens higher than a given number. This repairs
 * locks whose tokens have gone back, for example after a backup was restored. */
#include <inttypes.h>
#include <stdio.h>

#include "commands/commands.h"
#include "commands/frame.h"
#include "conventions/bounds.h"
#include "inspect/listing.h"
#include "output/exit.h"
#include "output/message.h"

/* The limit leaves room for one more token. */
#define ABOVE_MAX ((int64_t)TOKEN_MAX - 1)

struct raise {
    struct location location;
    int64_t above;
    struct listing wanted; /* empty: all locks */
    size_t raised;
    bool stopped; /* an error occurred that would affect the remaining locks too */
    int status;   /* the exit status for the first failed lock, or EXIT_DONE */
};

const struct option raise_option_table[] = {
    LOCATION_OPTIONS(struct raise, location),
    {"above", "N", "required: the next tokens will be higher than N",
     OPTION_NUMBER(struct raise, above, 1, ABOVE_MAX), .line_only = true},
    OPTIONS_END,
};

static const struct help help = {
    .usage = "Usage: ddblock raise --above N (--table NAME | --file PATH) [OPTIONS] [LOCK ...]\n"
             "\n"
             "Makes the next fencing tokens of these locks, or of all existing ones, higher\n"
             "than N. Use it if the table was deleted and created again, replaced, or restored\n"
             "from a backup: until then, resources that remember higher tokens refuse every\n"
             "holder. Held locks are skipped and reported. Do not name fail-closed locks.\n",
    .options = raise_option_table,
    .notes = LOCATION_SLOT_HELP
    "\n" LOCATION_KEY_HELP OPTIONS_SOURCES_HELP "\n"
    "The time in seconds is high enough, unless there was more than one token a\n"
    "second for years:\n"
    "\n"
    "    ddblock raise --above $(date +%s) --table locks build deploy\n"
    "\n"
    "With --forget, tokens are milliseconds: use --above $(date +%s)000.\n",
    .statuses =
        {
            {EXIT_DONE, "the next tokens will all be higher than N"},
            {EXIT_USAGE, NULL},
            {EXIT_STORE, NULL},
            {EXIT_FAULT, NULL},
            {EXIT_NOT_ACQUIRED, "a lock is held, and was skipped"},
            {EXIT_CONFIGURATION,
             "the configuration, the credentials or the table are wrong, or a lock\n"
             "has no tokens"},
        },
};

static ddblock_status complete(void *user, struct location *location, struct options *options,
                               ddblock_error *error)
{
    struct raise *raise = user;

    if (raise->above == 0) {
        return usage_error(error, "above which number? Give --above N");
    }
    return inspect_command_take_locks(&raise->wanted, location, options, error);
}

/* Returns false if trying further locks is pointless. */
static bool raise_one(struct raise *raise, ddblock_store *store, const ddblock_id *id)
{
    char name[ID_TEXT_SIZE];
    char shown[ESCAPED_SIZE];
    ddblock_error error = {0};
    ddblock_status status = ddblock_raise_token(store, id, (uint64_t)raise->above, &error);
    int exit_status;

    if (status == DDBLOCK_OK) {
        raise->raised++;
        return true;
    }
    (void)escape_string(shown, sizeof(shown), id_text(name, sizeof(name), id));
    exit_status = fail_for(shown, &error);
    raise->status = raise->status == EXIT_DONE ? exit_status : raise->status;
    raise->stopped = status != DDBLOCK_NOT_ACQUIRED && status != DDBLOCK_WRONG_KIND &&
                     status != DDBLOCK_BAD_ITEM;
    return !raise->stopped;
}

static bool raise_listed(struct raise *raise, ddblock_store *store, const struct listing *locks)
{
    for (size_t i = 0; i < locks->count; i++) {
        if (!raise_one(raise, store, &locks->locks[i].id)) {
            return false;
        }
    }
    return true;
}

/* Drops fail-closed locks and items that are not locks: they have no tokens. */
static void keep_those_with_tokens(struct listing *locks)
{
    size_t kept = 0;

    for (size_t i = 0; i < locks->count; i++) {
        struct listed lock = locks->locks[i];

        if (lock.info.fencing_token > 0) {
            locks->locks[i] = locks->locks[kept];
            locks->locks[kept++] = lock;
        }
    }
    listing_cut(locks, kept);
}

static ddblock_status raise_all(struct raise *raise, ddblock_store *store, ddblock_error *error)
{
    struct listing_filter filter = {0};
    ddblock_list *list = NULL;
    bool more = true;
    ddblock_status status = listing_open(store, &filter, &list, error);

    while (status == DDBLOCK_OK && more) {
        struct listing part = {0};

        status = listing_read_part(&part, list, &filter, &more, error);
        keep_those_with_tokens(&part);
        more = raise_listed(raise, store, &part) && more;
        listing_finish(&part);
    }
    ddblock_list_close(list);
    return status;
}

static int raise_tokens(void *user, const struct location *location, ddblock_store **store)
{
    struct raise *raise = user;
    ddblock_error error = {0};

    (void)location;
    if (raise->wanted.count > 0) {
        (void)raise_listed(raise, *store, &raise->wanted);
    } else if (raise_all(raise, *store, &error) != DDBLOCK_OK) {
        raise->status = fail_with(&error);
        raise->stopped = true;
    }
    if (raise->stopped && raise->wanted.count != 1) {
        say_event(MESSAGE_ERROR, "any further locks were not tried; repeat the command");
    }
    (void)printf("%zu %s above %" PRId64 "\n", raise->raised,
                 raise->raised == 1 ? "lock continues" : "locks continue", raise->above);
    return raise->status;
}

int command_raise(int argc, char **argv)
{
    static const struct inspect_command command = {
        .help = &help,
        .complete = complete,
        .run = raise_tokens,
    };
    struct raise raise = {0};
    int status = inspect_command_run(&command, &raise, &raise.location, argc, argv);

    listing_finish(&raise.wanted);
    return status;
}
