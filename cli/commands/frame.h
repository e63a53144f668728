/* frame.h - the common steps of the commands that open a store, do one thing and end. */
#ifndef COMMANDS_FRAME_H
#define COMMANDS_FRAME_H

#include "inspect/listing.h"
#include "options/help.h"
#include "options/location.h"

struct inspect_command {
    const struct help *help; /* includes the table of options */
    /* Parses the arguments after the options, and checks that arguments and options are
     * consistent. */
    ddblock_status (*complete)(void *user, struct location *location, struct options *options,
                               ddblock_error *error);
    /* Does the work, reports any error, and returns the exit status. It sets *store to NULL if the
     * store must stay open until the process ends. */
    int (*run)(void *user, const struct location *location, ddblock_store **store);
    bool opens_no_store; /* if true, *store is NULL when run is called */
};

/* Parses the command line, opens the store and runs the command. Returns the exit status. user is
 * the struct for the options, and is passed to the command's functions; location is part of it. */
int inspect_command_run(const struct inspect_command *command, void *user,
                        struct location *location, int argc, char **argv);

/* A "complete" function that takes LOCK as the only argument. It ignores user. */
ddblock_status inspect_command_take_lock(void *user, struct location *location,
                                         struct options *options, ddblock_error *error);

/* A helper for the "complete" function of a command that accepts several LOCKs. It adds the locks
 * that the command line names, if any, to ret_locks. */
ddblock_status inspect_command_take_locks(struct listing *ret_locks, struct location *location,
                                          struct options *options, ddblock_error *error);

/* A helper for "complete" functions. It parses the value of --prefix as the beginning of a
 * partition key. */
ddblock_status inspect_command_take_prefix(const struct location *location, const char *text,
                                           struct key_value *ret_prefix, ddblock_error *error);

#endif
