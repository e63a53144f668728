/* location.h - where locks are and which one is meant: the options that all commands share. */
#ifndef CLI_LOCATION_H
#define CLI_LOCATION_H

#include <ddblock/ddblock.h>
#include <stdbool.h>

#include "base/callback.h"
#include "options/key.h"
#include "options/parser.h"
#include "output/escape.h"

enum {
    LOCATION_TABLE = OPTIONS_LOCATION,
    LOCATION_FILE,
    LOCATION_REGION,
    LOCATION_ENDPOINT,
    LOCATION_PROFILE,
    LOCATION_CA_FILE,
    LOCATION_PARTITION_KEY,
    LOCATION_SORT_KEY,
    LOCATION_SORT,
};

/* Rows for the tables of options. They are macros, since a table is one initializer. */
/* clang-format off */
#define LOCATION_AWS_ENTRIES \
    {LOCATION_REGION, 0, "region", "REGION", \
     "the table's region; default: AWS_REGION, then\n" \
     "AWS_DEFAULT_REGION, then the profile's"}, \
    {LOCATION_PROFILE, 0, "profile", "NAME", \
     "the AWS profile, for credentials and region;\n" \
     "default: AWS_PROFILE"}, \
    {LOCATION_ENDPOINT, 0, "endpoint", "URL", \
     "DynamoDB's URL; default: AWS_ENDPOINT_URL_DYNAMODB,\n" \
     "then AWS_ENDPOINT_URL, then the profile's, then the\n" \
     "region's own"}, \
    {LOCATION_CA_FILE, 0, "ca-file", "PATH", \
     "certificates to trust, as PEM; default:\n" \
     "AWS_CA_BUNDLE, then the profile's, then the system's"}
#define LOCATION_PARTITION_KEY_ENTRY \
    {LOCATION_PARTITION_KEY, 0, "partition-key", "NAME[:S|N|B]", \
     "name and type of the partition key; default id:S"}
#define LOCATION_SORT_KEY_ENTRY \
    {LOCATION_SORT_KEY, 0, "sort-key", "NAME[:S|N|B]", \
     "name and type of the sort key; default: none"}
#define LOCATION_WHERE_ENTRIES \
    {LOCATION_TABLE, 0, "table", "NAME", "the lock table in DynamoDB"}, \
    {LOCATION_FILE, 0, "file", "PATH", "a lock file on this machine, instead of --table"}, \
    LOCATION_AWS_ENTRIES, \
    LOCATION_PARTITION_KEY_ENTRY, LOCATION_SORT_KEY_ENTRY
#define LOCATION_ENTRIES \
    LOCATION_WHERE_ENTRIES, \
    {LOCATION_SORT, 0, "sort", "VALUE", "the lock's sort key value, if there is a sort key"}
/* clang-format on */

/* How keys are given, for the help of the commands. */
#define LOCATION_KEY_HELP                                                                          \
    "Write LOCK and the value of --sort as text for a key of type S, as a decimal\n"               \
    "number for N, and in base64 for B.\n"

/* Two escaped values, and quotes. */
enum { LOCATION_SHOWN_SIZE = 2 * ESCAPED_SIZE + 16 };

/* The strings belong to the sources of the options. */
struct location {
    const char *table;
    const char *file;
    const char *region;
    const char *endpoint;
    const char *profile;
    const char *ca_file;
    ddblock_life life;                /* for a lock file: what frees a lock that nobody releases */
    enum options_source where_source; /* where --table or --file was given */
    enum options_source network_source; /* the strongest source of a table-only option */
    struct key_spec partition;
    struct key_spec sort; /* type DDBLOCK_KEY_NONE: there is none */
    const char *sort_value;
    const char *lock;                /* as given */
    char shown[LOCATION_SHOWN_SIZE]; /* the lock, for people: quoted, escaped */
    struct key_value partition_value;
    struct key_value sort_key_value;
    char slot_name[PARTITION_KEY_SIZE_MAX + 8]; /* see location_of_slot */
};

/* The members that are plain text, with the names of their options. The last entry has no name. */
struct location_text {
    const char *name;
    size_t offset;
};
extern const struct location_text location_texts[];
const char *location_text(const struct location *location, const struct location_text *text);
void location_set_text(struct location *location, const struct location_text *text,
                       const char *value);

void location_init(struct location *location);

/* Applies the option with that id if it is one of the above, and sets *ret_taken accordingly. */
ddblock_status location_set(struct location *location, const struct options *options, int id,
                            const char *value, bool *ret_taken, ddblock_error *error);

/* Checks that it is clear where the locks are: in a table or in a file. */
ddblock_status location_check_where(const struct location *location, ddblock_error *error);

/* Takes LOCK and checks that the options fit together. */
ddblock_status location_complete(struct location *location, const char *lock, ddblock_error *error);

/* The location of one slot of a lock with a limit, as the library names them: slot 1 is the lock
 * itself. It points into both. */
void location_of_slot(const struct location *location, uint32_t slot, struct location *ret_slot);

/* The location of another lock beside this one: name is its sort key value if there is a sort key,
 * and its partition key value if not. It points into both. */
ddblock_status location_of_other(const struct location *location, const char *name,
                                 struct location *ret_other, ddblock_error *error);

/* Warns of a LOCK that ends in white space, which is easy to miss. */
void location_tell_blank_end(const struct location *location);

/* Takes an option of a command's own. */
typedef ddblock_status (*location_take_function)(void *user, int id, const char *value,
                                                 ddblock_error *error);

/* Takes all options: those of a location, and with take the command's own (NULL: it has none).
 * Sets *ret_help if --help was among them; then nothing else was taken. */
ddblock_status location_take(struct location *location, struct options *options,
                             location_take_function take, void *user, bool *ret_help,
                             ddblock_error *error);

/* The id of the lock; it points into the location. */
ddblock_id location_id(const struct location *location);

/* The options of the table, for the library. */
ddblock_dynamodb_options location_dynamodb_options(const struct location *location);

/* Opens the store for commands that only read: a missing file is an error, and is not created. */
ddblock_status location_open_existing(const struct location *location, ddblock_store **ret_store,
                                      ddblock_error *error);

/* Opens the store; log may be NULL. */
ddblock_status location_open(const struct location *location, struct topic_log *log,
                             ddblock_store **ret_store, ddblock_error *error);

#endif
