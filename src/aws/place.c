/* place.c - finds the region, the endpoint and the other settings for reaching DynamoDB. */
#include "aws/place.h"

#include <stdlib.h>
#include <string.h>

#include "aws/profile_check.h"
#include "aws/table_arn.h"
#include "base/status.h"
#include "base/text.h"
#include "conventions/option_names.h"

enum { CA_FILE_SIZE_MAX = 4096 /* PATH_MAX */ };

static ddblock_status no_memory(ddblock_error *error)
{
    return status_set(error, DDBLOCK_NO_MEMORY, "out of memory");
}

void aws_place_finish(struct aws_place *place)
{
    free(place->endpoint_text);
    free(place->ca_file);
    *place = (struct aws_place){0};
}

static ddblock_status find_ca_file(struct aws_place *place, const struct lookup *lookup,
                                   ddblock_error *error)
{
    char path[AWS_PATH_SIZE];
    struct found found = lookup_ca_file(lookup, path);

    if (found.value == NULL) {
        return DDBLOCK_OK;
    }
    if (found.value[0] == '\0' || strlen(found.value) >= CA_FILE_SIZE_MAX) {
        return status_set(error, DDBLOCK_INVALID,
                          "the name of a file of CA certificates in %s is empty or too long",
                          option_name(found.from));
    }
    place->ca_file = strdup(found.value);
    return place->ca_file != NULL ? DDBLOCK_OK : no_memory(error);
}

static ddblock_status find_tries(struct aws_place *place, const struct lookup *lookup,
                                 ddblock_error *error)
{
    struct found found = lookup_find(lookup, "AWS_MAX_ATTEMPTS", "max_attempts");
    size_t size = found.value != NULL ? strlen(found.value) : 0;

    if (found.value == NULL) {
        return DDBLOCK_OK;
    }
    if (size > 3 || strspn(found.value, "0123456789") != size || atoi(found.value) < 1) {
        return lookup_wrong(&found, "1 to 999", error);
    }
    place->tries = (uint32_t)atoi(found.value);
    return DDBLOCK_OK;
}

/* A table named by its ARN is in the ARN's region, whatever the settings say, and is reached at
 * the endpoint of its account. */
static void use_arn(struct aws_place *place, const struct table_arn *arn)
{
    text_copy(place->region.name, sizeof(place->region.name), bytes_from_string(arn->region));
    text_copy(place->region.from, sizeof(place->region.from),
              bytes_from_string("the ARN of the table"));
    text_copy(place->account_id, sizeof(place->account_id), bytes_from_string(arn->account_id));
}

static ddblock_status find_endpoint(struct aws_place *place, const struct lookup *lookup,
                                    ddblock_error *error)
{
    struct endpoint_settings *endpoint = &place->endpoint;
    const char *table = lookup->settings->options.lock_table;
    struct table_arn arn = {0};
    bool has_arn = table != NULL && table_arn_read(table, &arn);
    ddblock_status status = endpoint_look_up(lookup, ENDPOINT_DYNAMODB, endpoint, error);

    if (status == DDBLOCK_OK) {
        status = region_find(lookup, has_arn || endpoint->configured.value != NULL, &place->region,
                             error);
    }
    if (status == DDBLOCK_OK && has_arn && endpoint->configured.value == NULL &&
        strcmp(place->region.name, "local") != 0) {
        use_arn(place, &arn);
    }
    if (status != DDBLOCK_OK || endpoint->configured.value == NULL) {
        return status;
    }
    place->endpoint_text = strdup(endpoint->configured.value);
    endpoint->configured.value = place->endpoint_text;
    return place->endpoint_text != NULL ? DDBLOCK_OK : no_memory(error);
}

ddblock_status aws_place_find(const struct aws_settings *settings, struct aws_place *ret_place,
                              ddblock_error *error)
{
    struct aws_place place = {0};
    struct lookup lookup = {0};
    ddblock_status status = lookup_open(settings, &lookup, error);

    if (status == DDBLOCK_OK) {
        status = profile_check(&lookup, error);
    }
    if (status == DDBLOCK_OK) {
        status = find_endpoint(&place, &lookup, error);
    }
    if (status == DDBLOCK_OK) {
        status = find_ca_file(&place, &lookup, error);
    }
    if (status == DDBLOCK_OK) {
        status = find_tries(&place, &lookup, error);
    }
    if (aws_config_skipped(lookup.config) != NULL) {
        text_copy(place.skipped, sizeof(place.skipped),
                  bytes_from_string(aws_config_skipped(lookup.config)));
    }
    lookup_close(&lookup);
    if (status == DDBLOCK_OK) {
        *ret_place = place;
    } else {
        aws_place_finish(&place);
    }
    return status;
}
