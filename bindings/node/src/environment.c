/* environment.c - copies HOME and AWS's variables for the library, from the process or from
 * JavaScript. lib/sdk/environment.js chooses between the two. */
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <unistd.h>

#include "values.h"

static bool is_for_aws(const char *variable)
{
    return strncmp(variable, "AWS_", 4) == 0 || strncmp(variable, "HOME=", 5) == 0;
}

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
    for (size_t i = 0, kept = 0; i < count; i++) {
        if (from[i] != NULL && is_for_aws(from[i])) {
            variables[kept] = strdup(from[i]);
            if (variables[kept++] == NULL) {
                environment_wipe(variables);
                return throw_no_memory(env);
            }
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
    napi_valuetype type = napi_undefined;

    /* As with secure_getenv(3), a set-uid program has no variables. */
    if (getauxval(AT_SECURE) != 0) {
        return environment_copy(env, NULL, ret_variables);
    }
    if (!values_check(env, napi_get_named_property(env, options, "variables", &array)) ||
        !values_check(env, napi_typeof(env, array, &type))) {
        return false;
    }
    return type == napi_undefined ? environment_copy(env, environ, ret_variables)
                                  : copy_array(env, array, ret_variables);
}

/* getenv(name): returns a variable of the process, or "" if it is not set. */
napi_value environment_getenv(napi_env env, napi_callback_info info)
{
    napi_value argument = NULL;
    const char *value = NULL;
    char *name = NULL;

    if (!values_arguments(env, info, 1, &argument) || !values_string(env, argument, &name) ||
        name == NULL) {
        return NULL;
    }
    value = getenv(name);
    free(name);
    return values_text(env, value != NULL ? value : "");
}
