/* export.h - releases or verifies a lock that was exported to a hold file. */
#ifndef HOLD_FILE_EXPORT_H
#define HOLD_FILE_EXPORT_H

#include "hold_file/environment.h"
#include "hold_file/storage.h"

enum export_action {
    EXPORT_RELEASE,
    EXPORT_VERIFY, /* reads the item of a fail-closed lock */
};

/* The result of one attempt at an action. */
struct export_attempt {
    ddblock_status status;
    ddblock_error error;
    bool adopted;     /* the store was opened, and the export is valid */
    bool missed;      /* the store does not have our lock */
    bool denied;      /* it failed in a way that other credentials or settings might avoid */
    bool was_refused; /* see lock_release_was_refused */
};

/* Tries the action through a client that is open already. */
void export_try(ddblock_client *client, const struct hold_file *file, enum export_action action,
                struct export_attempt *attempt);

/* Tries the action in a new store, with the AWS variables of the acquisition, and then, if that may
 * help, with those that are saved in step, which may be NULL. Returns true if an attempt may have
 * gone to another account. */
bool export_try_credentials(struct hold_file *file, enum export_action action,
                            const struct step_environment *step, struct export_attempt *attempt);

/* Reads the item of a fail-closed lock, and returns true if the lock is no longer ours. It then
 * writes the cause, in HOLD_CAUSE_SIZE bytes. If the item cannot be read, it warns and returns
 * false. The hold file is not changed, since it may still release a lock in another account. */
bool export_is_lost(struct hold_file *file, char *ret_cause);

#endif
