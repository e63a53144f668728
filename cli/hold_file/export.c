/* export.c - releases or verifies a lock that was exported to a hold file. */
#include "hold_file/export.h"

#include <stdio.h>

#include "ddblock_private.h"
#include "lock/aws_variables.h"
#include "output/message.h"

static void release(ddblock_client *client, ddblock_lock *lock, struct export_attempt *attempt)
{
    (void)ddblock_client_release_all(client, DDBLOCK_FOREVER, NULL); /* keeps the handle */
    attempt->was_refused = lock_release_was_refused(lock);
    attempt->status = ddblock_release(lock, &attempt->error);
}

/* The library only logs why a read has failed, so other credentials are always worth a try. */
static void verify(ddblock_lock *lock, struct export_attempt *attempt)
{
    if (!lock_verify(lock)) {
        attempt->status = DDBLOCK_UNAVAILABLE;
        attempt->denied = true;
    } else if (ddblock_lock_state(lock, &attempt->error) == DDBLOCK_STATE_LOST) {
        attempt->status = DDBLOCK_LOST;
    }
    (void)ddblock_lock_keep(lock, NULL);
}

static bool needs_fix(ddblock_status status)
{
    return ddblock_status_class(status) == DDBLOCK_CLASS_FIX;
}

void export_try(ddblock_client *client, const struct hold_file *file, enum export_action action,
                struct export_attempt *attempt)
{
    ddblock_lock *lock = NULL;
    ddblock_id id = location_id(&file->location);

    attempt->status = ddblock_lock_adopt(client, &id, file->export, &lock, &attempt->error);
    attempt->adopted = attempt->status == DDBLOCK_OK;
    if (attempt->adopted && action == EXPORT_RELEASE) {
        release(client, lock, attempt);
    } else if (attempt->adopted) {
        verify(lock, attempt);
    }
    attempt->missed = attempt->adopted && attempt->status == DDBLOCK_LOST;
    attempt->denied = attempt->denied || needs_fix(attempt->status);
}

static void try_in_new_store(const struct hold_file *file, enum export_action action,
                             ddblock_topic_log_function log, struct export_attempt *attempt)
{
    ddblock_store *store = NULL;
    ddblock_client *client = NULL;

    attempt->status = action == EXPORT_VERIFY && file->location.kind == LOCATION_FILE
                          ? location_open_existing(&file->location, &store, &attempt->error)
                          : location_open(&file->location, log, &store, &attempt->error);
    if (attempt->status == DDBLOCK_OK) {
        attempt->status = ddblock_client_open(store, &file->client, &client, &attempt->error);
    }
    if (attempt->status == DDBLOCK_OK) {
        export_try(client, file, action, attempt);
    } else {
        attempt->denied = needs_fix(attempt->status);
    }
    ddblock_client_close(client);
    ddblock_store_close(store);
}

/* True if the credentials or AWS's files have changed since the acquisition. */
static bool has_aws_changed(const struct hold_file *file)
{
    return file->aws_fingerprint != 0 && file->aws_fingerprint != aws_fingerprint();
}

/* The second attempt is safe in any table: a release is conditional on the guid, so it cannot free
 * another lock. */
bool export_try_credentials(struct hold_file *file, enum export_action action,
                            const struct step_environment *step, struct export_attempt *attempt)
{
    bool changed = has_aws_changed(file);
    bool has_own = step != NULL && step_environment_differs(step, file);
    struct export_attempt second = {0};

    /* If a second attempt can follow, the first one logs nothing. It would otherwise warn of
     * missing credentials, although the second attempt can succeed with other ones. */
    try_in_new_store(file, action, has_own ? NULL : message_log, attempt);
    if (!has_own || !(attempt->denied || (attempt->missed && changed)) ||
        !step_environment_use_own(step, file)) {
        return changed;
    }
    try_in_new_store(file, action, message_log, &second);
    if (second.status == DDBLOCK_OK || !attempt->missed) {
        *attempt = second;
    }
    return true;
}

bool export_is_lost(struct hold_file *file, char *ret_cause)
{
    struct step_environment step;
    struct export_attempt attempt = {.error.message = "out of memory"};
    bool elsewhere = false;

    if (step_environment_use_recorded(&step, file)) {
        elsewhere = export_try_credentials(file, EXPORT_VERIFY, &step, &attempt);
    }
    if (file->location.kind == LOCATION_FILE && attempt.status == DDBLOCK_NO_TABLE) {
        (void)snprintf(ret_cause, HOLD_CAUSE_SIZE, "its lock file is gone");
        return true;
    }
    if (!attempt.adopted) {
        say_event(MESSAGE_WARNING, "%s: cannot check whether somebody has broken the lock: %s",
                  file->location.shown, attempt.error.message);
    }
    if (attempt.missed) {
        (void)snprintf(ret_cause, HOLD_CAUSE_SIZE, "%.350s%s", attempt.error.message,
                       elsewhere ? "; or it is in another account or region, since the AWS "
                                   "credentials or files have changed"
                                 : "");
    }
    return attempt.missed;
}
