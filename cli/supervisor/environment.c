/* environment.c - the variables that describe the lock to the command. */
#include "supervisor/environment.h"

#include <inttypes.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "output/exit.h"

enum { OWN_VARIABLES = 9 };

#define OTHER_LOCK  "DDBLOCK_LOCK_"
#define OTHER_TOKEN "DDBLOCK_FENCING_TOKEN_"

static const char *const names[OWN_VARIABLES] = {
    "DDBLOCK_LOCK",        "DDBLOCK_OWNER",           "DDBLOCK_FENCING_TOKEN",    "DDBLOCK_LOST_FD",
    "DDBLOCK_OUTER_LOCKS", "DDBLOCK_TAKEN_OVER_FROM", "DDBLOCK_TAKEN_OVER_TOKEN", "DDBLOCK_SLOT",
    "DDBLOCK_SLOT_TOKENS",
};

/* True if only digits follow the prefix in the variable's name, as in DDBLOCK_LOCK_2. */
static bool is_numbered(const char *variable, const char *prefix)
{
    size_t size = strlen(prefix);

    return strncmp(variable, prefix, size) == 0 &&
           variable[size + strspn(variable + size, "0123456789")] == '=';
}

static bool is_own(const char *variable)
{
    for (size_t i = 0; i < OWN_VARIABLES; i++) {
        size_t size = strlen(names[i]);

        if (strncmp(variable, names[i], size) == 0 && variable[size] == '=') {
            return true;
        }
    }
    return is_numbered(variable, OTHER_LOCK) || is_numbered(variable, OTHER_TOKEN);
}

/* Adds the two variables of a lock of --also. Returns false if memory runs out. */
static bool add_other(const struct other_lock *other, size_t number, char **environment,
                      size_t *used)
{
    bool added = asprintf(&environment[*used], OTHER_LOCK "%zu=%s", number, other->lock) >= 0;

    if (added && other->token != 0) {
        ++*used;
        added =
            asprintf(&environment[*used], OTHER_TOKEN "%zu=%" PRIu64, number, other->token) >= 0;
    }
    if (!added) {
        environment[*used] = NULL;
        return false;
    }
    ++*used;
    return true;
}

ddblock_status environment_create(const struct lock_facts *facts, char ***ret_environment,
                                  ddblock_error *error)
{
    const ddblock_info *dead_holder = facts->dead_holder;
    char token[24];
    char dead_token[24];
    char number[16];
    char slot[16];
    const char *values[OWN_VARIABLES] = {
        facts->lock,
        facts->owner,
        facts->token != 0 ? token : NULL,
        facts->lost_fd >= 0 ? number : NULL,
        facts->outer_locks,
        dead_holder != NULL ? dead_holder->owner : NULL,
        dead_holder != NULL ? dead_token : NULL,
        facts->slot != 0 ? slot : NULL,
        facts->slot_tokens,
    };
    char **environment;
    size_t size = 0;
    size_t used = 0;

    (void)snprintf(token, sizeof(token), "%" PRIu64, facts->token);
    (void)snprintf(dead_token, sizeof(dead_token), "%" PRIu64,
                   dead_holder != NULL ? dead_holder->fencing_token : 0);
    (void)snprintf(number, sizeof(number), "%d", facts->lost_fd);
    (void)snprintf(slot, sizeof(slot), "%u", facts->slot);
    while (environ[size] != NULL) {
        size++;
    }
    environment = calloc(size + OWN_VARIABLES + 2 * facts->other_count + 1, sizeof(*environment));
    if (environment == NULL) {
        return status_set(error, DDBLOCK_NO_MEMORY, "out of memory");
    }
    for (size_t i = 0; i < OWN_VARIABLES; i++) {
        if (values[i] != NULL && asprintf(&environment[used++], "%s=%s", names[i], values[i]) < 0) {
            environment[--used] = NULL;
            environment_destroy(environment);
            return status_set(error, DDBLOCK_NO_MEMORY, "out of memory");
        }
    }
    for (size_t i = 0; i < facts->other_count; i++) {
        if (!add_other(&facts->others[i], i + 2, environment, &used)) {
            environment_destroy(environment);
            return status_set(error, DDBLOCK_NO_MEMORY, "out of memory");
        }
    }
    for (size_t i = 0; i < size; i++) {
        if (!is_own(environ[i])) {
            environment[used++] = environ[i];
        }
    }
    *ret_environment = environment;
    return DDBLOCK_OK;
}

void environment_destroy(char **environment)
{
    for (size_t i = 0; environment != NULL && environment[i] != NULL; i++) {
        if (is_own(environment[i])) {
            free(environment[i]);
        }
    }
    free(environment);
}
