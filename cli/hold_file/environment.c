/* environment.c - chooses the AWS environment variables for releasing or verifying a lock that an
 * earlier step of a script acquired. */
#include "hold_file/environment.h"

#include <stdlib.h>
#include <string.h>

static bool set(const char *name, const char *value)
{
    return (value != NULL ? setenv(name, value, 1) : unsetenv(name)) == 0;
}

/* Hold files record no variables if version 0.1.0 wrote them, or if the store is a lock file. */
static bool has_variables(const struct hold_file *file)
{
    return file->aws_fingerprint != 0;
}

/* The strings of getenv stay valid: setenv does not free those that the process started with. */
bool step_environment_use_recorded(struct step_environment *step, const struct hold_file *file)
{
    for (size_t i = 0; i < AWS_VARIABLE_COUNT; i++) {
        const char *name = aws_variables[i].name;

        step->own[i] = getenv(name);
        if (has_variables(file) && !set(name, config_value(&file->config, name))) {
            return false;
        }
    }
    /* This variable never chooses a profile, but is refused if it differs from the recorded one. */
    return set("AWS_DEFAULT_PROFILE", NULL);
}

static bool selects_credentials(const struct aws_variable *variable)
{
    return variable->is_path || strcmp(variable->name, "AWS_PROFILE") == 0;
}

bool step_environment_differs(const struct step_environment *step, const struct hold_file *file)
{
    for (size_t i = 0; has_variables(file) && i < AWS_VARIABLE_COUNT; i++) {
        const char *recorded = config_value(&file->config, aws_variables[i].name);
        const char *own = step->own[i];

        if (selects_credentials(&aws_variables[i]) &&
            (own == NULL || recorded == NULL ? own != recorded : strcmp(own, recorded) != 0)) {
            return true;
        }
    }
    return has_variables(file) && file->location.profile != NULL;
}

bool step_environment_use_own(const struct step_environment *step, struct hold_file *file)
{
    file->location.profile = NULL;
    for (size_t i = 0; i < AWS_VARIABLE_COUNT; i++) {
        if (selects_credentials(&aws_variables[i]) && !set(aws_variables[i].name, step->own[i])) {
            return false;
        }
    }
    return true;
}
