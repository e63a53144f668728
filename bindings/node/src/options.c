/* options.c - reads JavaScript's options into the structs of ddblock.h. A table for each struct
 * maps the options to its fields. */
#include "options.h"

#include "values.h"

/* Rounds a number. Infinity becomes DDBLOCK_FOREVER; lib/ has refused NaN. */
static int64_t whole(double number)
{
    if (number >= 0x1p63) {
        return INT64_MAX;
    }
    if (number <= -0x1p63) {
        return INT64_MIN;
    }
    return (int64_t)number + (number - (double)(int64_t)number >= 0.5);
}

static bool read_option(napi_env env, napi_value value, enum option_kind kind, void *field)
{
    napi_value converted = NULL; /* a flag is 0 or 1 */
    double number = 0;

    if (kind == OPTION_TEXT) {
        return values_option_string(env, value, field);
    }
    if (!values_check(env, napi_coerce_to_number(env, value, &converted)) ||
        !values_check(env, napi_get_value_double(env, converted, &number))) {
        return false;
    }
    if (kind == OPTION_INT) {
        *(int *)field = (int)whole(number);
    } else {
        *(int64_t *)field = whole(number);
    }
    return true;
}

bool options_read(napi_env env, napi_value object, const struct option *table, void *options)
{
    for (const struct option *option = table; option->name != NULL; option++) {
        napi_value value = NULL;
        napi_valuetype type = napi_undefined;

        if (!values_check(env, napi_get_named_property(env, object, option->name, &value)) ||
            !values_check(env, napi_typeof(env, value, &type)) ||
            (type != napi_undefined &&
             !read_option(env, value, option->kind, (char *)options + option->offset))) {
            return false;
        }
    }
    return true;
}

void options_finish(const struct option *table, void *options)
{
    for (const struct option *option = table; option->name != NULL; option++) {
        if (option->kind == OPTION_TEXT) {
            values_wipe((void *)((char *)options + option->offset));
        }
    }
}
