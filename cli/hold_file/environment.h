/* environment.h - chooses the AWS environment variables for releasing or verifying a lock that an
 * earlier step of a script acquired.
 *
 * The hold file records the variables that were set at the acquisition. They identify the right
 * table, but the profile and files that they name may be gone by now. In that case the variables of
 * the current process may provide the credentials. */
#ifndef HOLD_FILE_ENVIRONMENT_H
#define HOLD_FILE_ENVIRONMENT_H

#include "hold_file/storage.h"
#include "lock/aws_variables.h"

struct step_environment {
    /* The values that this process started with; NULL: not set. */
    const char *own[AWS_VARIABLE_COUNT];
};

/* Saves this process's variables, and replaces them with those of the acquisition. The hold file
 * must have been read. Returns false if there is no memory. */
bool step_environment_use_recorded(struct step_environment *step, const struct hold_file *file);

/* True if this process names a different AWS profile, or different AWS files, than the acquisition
 * did. */
bool step_environment_differs(const struct step_environment *step, const struct hold_file *file);

/* Restores this process's own variables for the AWS profile and AWS files, but keeps the region and
 * endpoint of the acquisition. Returns false if there is no memory. */
bool step_environment_use_own(const struct step_environment *step, struct hold_file *file);

#endif
