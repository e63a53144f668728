/* region.c - finds the AWS region. */
#include "aws/region.h"

#include <string.h>

#include "base/status.h"
#include "base/text.h"
#include "conventions/option_names.h"
#include "wire/arn.h"

bool region_is_valid(const char *text)
{
    size_t size = strnlen(text, REGION_SIZE_MAX + 1);

    return size >= 1 && size <= REGION_SIZE_MAX &&
           strspn(text, "abcdefghijklmnopqrstuvwxyz0123456789-") == size;
}

/* Returns why a name cannot be an AWS region, or NULL if it can. Regions end in a hyphen and a
 * number. With a custom endpoint any name is fine. */
static const char *misspelling(const char *region, bool has_endpoint)
{
    size_t size = strlen(region);
    size_t digits = 0;

    if (has_endpoint || strcmp(region, "local") == 0) {
        return NULL;
    }
    if (size > 3 && region[size - 1] >= 'a' && region[size - 2] >= '0' && region[size - 2] <= '9' &&
        region[size - 3] == '-') {
        return "is an availability zone; its region is the same without the last letter";
    }
    while (digits < size && region[size - 1 - digits] >= '0' && region[size - 1 - digits] <= '9') {
        digits++;
    }
    return digits > 0 && digits < size && region[size - 1 - digits] == '-'
               ? NULL
               : "is not a region like \"eu-west-1\"";
}

static ddblock_status no_region(const struct lookup *lookup, ddblock_error *error)
{
    const char *skipped = aws_config_skipped(lookup->config);

    if (lookup->settings->ignores_environment) {
        (void)status_set(error, DDBLOCK_INVALID, "no region: " AWS_SETTINGS_IGNORED ", so give %s",
                         option_name(OPTION_REGION));
    } else {
        (void)status_set(error, DDBLOCK_INVALID,
                         "no region: give %s, or set AWS_REGION or AWS_DEFAULT_REGION, or region "
                         "in the profile, for example to \"eu-west-1\"",
                         option_name(OPTION_REGION));
    }
    if (skipped != NULL) {
        status_append(error, skipped);
    }
    return option_blame(error, OPTION_REGION);
}

ddblock_status region_find(const struct lookup *lookup, bool has_endpoint,
                           struct region *ret_region, ddblock_error *error)
{
    struct found region = {lookup->settings->options.region, OPTION_REGION};
    const char *wrong = "is not a region like \"eu-west-1\"";
    char escaped[64];

    if (region.value == NULL) {
        region = lookup_find(lookup, "AWS_REGION", NULL);
    }
    if (region.value == NULL) {
        region = lookup_find(lookup, "AWS_DEFAULT_REGION", "region");
    }
    if (region.value == NULL && has_endpoint) {
        region = (struct found){"us-east-1", "the default for custom endpoints"};
    }
    if (region.value == NULL) {
        return no_region(lookup, error);
    }
    if (region_is_valid(region.value)) {
        wrong = misspelling(region.value, has_endpoint);
    }
    if (wrong != NULL) {
        return option_refuse(error, region.from, "is \"%s\", which %s",
                             text_escape(escaped, sizeof(escaped), bytes_from_string(region.value)),
                             wrong);
    }
    text_copy(ret_region->name, sizeof(ret_region->name), bytes_from_string(region.value));
    text_copy(ret_region->from, sizeof(ret_region->from), bytes_from_string(region.from));
    return DDBLOCK_OK;
}

ddblock_status region_find_sts(const struct lookup *lookup, struct region *ret_region,
                               ddblock_error *error)
{
    const char *chosen = aws_settings_profile(lookup->settings);
    const char *region = aws_config_setting(lookup->config, chosen, "region");
    struct lookup regional = *lookup;
    ddblock_status status;

    /* The AWS CLI asks for every role of a chain in the chosen profile's region
     * (create_credential_resolver in botocore/credentials.py). We do so only where us-east-1 cannot
     * work, since a network or a policy may depend on the requests that go there. */
    if (aws_config_setting(lookup->config, lookup->profile, "region") == NULL && region != NULL &&
        strcmp(partition_of(region)->name, "aws") != 0) {
        regional.profile = chosen;
    }
    status = region_find(&regional, true, ret_region, error);
    if (status == DDBLOCK_OK && strcmp(ret_region->name, "local") == 0) {
        text_copy(ret_region->name, sizeof(ret_region->name), bytes_from_string("us-east-1"));
    }
    return status;
}
