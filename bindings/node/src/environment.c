/* environment.c - copies the variables from lib/sdk/environment.js for the library. */
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>

#include "values.h"

static bool throw_no_memory(napi_env env)
{
    (void)napi_throw_error(env, "NO_MEMORY", "out of memory");
    return false;
}

void environment_wipe(char **variables)
{
    for (char **variable = variables; variable != NULL && *variable != NULL; variable++) {
        values_wipe(variable);
    }
    free((void *)variables);
}

bool environment_copy(napi_env env, char *const *from, char ***ret_variables)
{
    size_t count = 0;
    char **variables = NULL;

    while (from != NULL && from[count] != NULL) {
        count++;
    }
    variables = (char **)calloc(count + 1, sizeof(char *));
    if (variables == NULL) {
        return throw_no_memory(env);
    }
    for (size_t i = 0; i < count; i++) {
        variables[i] = strdup(from[i]);
        if (variables[i] == NULL) {
            environment_wipe(variables);
            return throw_no_memory(env);
        }
    }
    *ret_variables = variables;
    return true;
}

static bool copy_array(napi_env env, napi_value array, char ***ret_variables)
{
    uint32_t count = 0;
    char **variables = NULL;

    if (!values_check(env, napi_get_array_length(env, array, &count))) {
        return false;
    }
    variables = (char **)calloc((size_t)count + 1, sizeof(char *));
    if (variables == NULL) {
        return throw_no_memory(env);
    }
    for (uint32_t i = 0; i < count; i++) {
        napi_value variable = NULL;

        if (!values_check(env, napi_get_element(env, array, i, &variable)) ||
            !values_option_string(env, variable, &variables[i])) {
            environment_wipe(variables);
            return false;
        }
    }
    *ret_variables = variables;
    return true;
}

bool environment_read(napi_env env, napi_value options, char ***ret_variables)
{
    napi_value array = NULL;

    /* As with secure_getenv(3), a set-uid program has no variables. */
    if (getauxval(AT_SECURE) != 0) {
        return environment_copy(env, NULL, ret_variables);
    }
    return values_check(env, napi_get_named_property(env, options, "variables", &array)) &&
           copy_array(env, array, ret_variables);
}
