/* option.c - tables of options, and how a row stores its value. */
#include "options/option.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "output/exit.h"
#include "values/duration.h"
#include "values/number.h"

static void add_rows(struct option_list *list, const struct option *row, size_t offset)
{
    for (; row->name != NULL || row->rows != NULL; row++) {
        if (row->rows != NULL) {
            add_rows(list, row->rows, offset + row->offset);
            continue;
        }
        assert(list->count < OPTIONS_MAX);
        list->rows[list->count] = *row;
        list->rows[list->count++].offset += offset;
    }
}

void option_list_init(struct option_list *list, const struct option *table)
{
    static const struct option help[] = {
        {"help", NULL, "show this help and exit", .letter = 'h', .group = GROUP_HELP,
         .line_only = true},
        OPTIONS_END,
    };

    list->count = 0;
    add_rows(list, table, 0);
    add_rows(list, help, 0);
}

const struct option *option_find(const struct option_list *list, const char *name, size_t size)
{
    for (size_t i = 0; i < list->count; i++) {
        if (strlen(list->rows[i].name) == size && memcmp(list->rows[i].name, name, size) == 0) {
            return &list->rows[i];
        }
    }
    return NULL;
}

static void store_integer(const struct option *option, void *target, int64_t number)
{
    if (option->size == sizeof(bool)) {
        *(bool *)target = number != 0;
    } else if (option->size == sizeof(int)) {
        *(int *)target = (int)number;
    } else {
        assert(option->size == sizeof(int64_t));
        *(int64_t *)target = number;
    }
}

static bool is_within(const struct option *option, int64_t number)
{
    return number >= option->low && (option->high == 0 || number <= option->high);
}

static ddblock_status check_text(const struct option *option, const char *flag, const char *value,
                                 ddblock_error *error)
{
    size_t size = strlen(value);

    if (is_within(option, (int64_t)size)) {
        return DDBLOCK_OK;
    }
    if (option->refusal != NULL) {
        return usage_error(error, "%s: %s", flag, option->refusal);
    }
    return size == 0
               ? usage_error(error, "%s: the value is empty", flag)
               : usage_error(error, "%s: the value has %zu bytes, but may have at most %" PRId64,
                             flag, size, option->high);
}

static ddblock_status parse_duration(const struct option *option, const char *flag,
                                     const char *value, int64_t *ret_ms, ddblock_error *error)
{
    ddblock_status status = option->high == DDBLOCK_FOREVER
                                ? duration_parse_or_forever(flag, value, ret_ms, error)
                                : duration_parse(flag, value, ret_ms, error);

    return status != DDBLOCK_OK || is_within(option, *ret_ms)
               ? status
               : usage_error(error, "%s: %s", flag, option->refusal);
}

static ddblock_status store(const struct option *option, const char *flag, const char *value,
                            void *target, ddblock_error *error)
{
    ddblock_status status = DDBLOCK_OK;
    int64_t number = 1;

    switch (option->kind) {
    case OPTION_KIND_OTHER:
        return DDBLOCK_OK;
    case OPTION_KIND_TEXT:
        memcpy(target, &value, sizeof(value));
        return check_text(option, flag, value, error);
    case OPTION_KIND_SWITCH:
        break;
    case OPTION_KIND_NUMBER:
        status = number_parse(flag, value, option->low, option->high, &number, error);
        break;
    case OPTION_KIND_DURATION:
        status = parse_duration(option, flag, value, &number, error);
        break;
    }
    if (status == DDBLOCK_OK) {
        store_integer(option, target, number);
    }
    return status;
}

ddblock_status option_store(const struct option *option, const char *value, void *parsed,
                            ddblock_error *error)
{
    void *target = (char *)parsed + option->offset;
    char flag[OPTION_NAME_SIZE];
    ddblock_status status;

    (void)snprintf(flag, sizeof(flag), "--%s", option->name);
    status = store(option, flag, value, target, error);
    return status == DDBLOCK_OK && option->function != NULL
               ? option->function(flag, value, target, error)
               : status;
}

char *option_flags(char target[OPTION_FLAGS_SIZE], const struct option *table, option_filter filter,
                   const char *conjunction)
{
    const char *names[OPTIONS_MAX] = {0};
    size_t count = 0;
    size_t used = 0;

    for (const struct option *row = table; row->name != NULL; row++) {
        if (filter == NULL || filter(row)) {
            assert(count < OPTIONS_MAX);
            names[count++] = row->name;
        }
    }
    target[0] = '\0';
    for (size_t i = 0; i < count; i++) {
        const char *separator = i + 1 < count ? ", " : conjunction;

        used = text_append(target, OPTION_FLAGS_SIZE, used, "%s--%s", i > 0 ? separator : "",
                           names[i]);
    }
    return target;
}

char *option_variable(char target[OPTION_NAME_SIZE], const char *name)
{
    /* --owner uses DDBLOCK_OWNER_NAME, because "run" passes DDBLOCK_OWNER to its command. A nested
     * ddblock must not mistake the owner of the outer lock for its own option. */
    (void)snprintf(target, OPTION_NAME_SIZE, "DDBLOCK_%s",
                   strcmp(name, "owner") == 0 ? "owner-name" : name);
    for (char *at = target; *at != '\0'; at++) {
        if (*at == '-') {
            *at = '_';
        } else if (*at >= 'a' && *at <= 'z') {
            *at = (char)(*at - 'a' + 'A');
        }
    }
    return target;
}
