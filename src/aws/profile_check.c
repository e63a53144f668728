/* profile_check.c - refuses a choice of profile that could lead to another account or endpoint. */
#include "aws/profile_check.h"

#include <string.h>

#include "base/status.h"
#include "base/text.h"
#include "conventions/option_names.h"

ddblock_status profile_report_missing(const struct lookup *lookup, ddblock_status status,
                                      ddblock_error *error)
{
    const struct aws_settings *settings = lookup->settings;
    bool option = settings->options.profile != NULL;
    bool named = option || environment_get(&settings->environment, "AWS_PROFILE") != NULL;
    const char *from = option ? option_name(OPTION_PHRASE "profile") : named ? "AWS_PROFILE" : "";
    char near_miss[AWS_NEAR_MISS_SIZE];
    char name[96];
    /* Without AWS_PROFILE, a profile that only has the wrong header would give way to other
     * credentials, such as the machine's role. */
    const char *remedy =
        aws_config_near_miss(lookup->config, "profile", lookup->profile, near_miss)[0] != '\0'
            ? "; rename that section, or correct AWS_PROFILE"
            : "; correct AWS_PROFILE, or unset it";

    return status_set(error, status, "the profile \"%s\"%s%s%s is not in %s%s%s",
                      text_escape(name, sizeof(name), bytes_from_string(lookup->profile)),
                      named ? " (" : "", from, named ? ")" : "", aws_config_names(lookup->config),
                      near_miss, named && !option ? remedy : "");
}

ddblock_status profile_check(const struct lookup *lookup, ddblock_error *error)
{
    const ddblock_dynamodb_options *options = &lookup->settings->options;
    const struct environment *environment = &lookup->settings->environment;
    const char *rival = environment_get(environment, "AWS_DEFAULT_PROFILE");
    bool has_keys = environment_get(environment, "AWS_ACCESS_KEY_ID") != NULL;

    /* Without any files, a profile's name has been forwarded into a container with its keys. */
    if (options->access_key_id != NULL || options->credentials != NULL ||
        options->profile != NULL || (has_keys && !aws_config_has_files(lookup->config))) {
        return DDBLOCK_OK;
    }
    /* boto3 prefers this variable to AWS_PROFILE (BOTOCORE_DEFAUT_SESSION_VARIABLES in
     * botocore/configprovider.py), and the SDKs for JavaScript ignore it. */
    if (rival != NULL && strcmp(rival, lookup->profile) != 0) {
        char theirs[96];
        char ours[96];

        return status_set(error, DDBLOCK_INVALID,
                          "AWS_DEFAULT_PROFILE names the profile \"%s\", but ddblock would use "
                          "\"%s\", and AWS's clients disagree on which one counts; set AWS_PROFILE "
                          "to the same name, or unset AWS_DEFAULT_PROFILE",
                          text_escape(theirs, sizeof(theirs), bytes_from_string(rival)),
                          text_escape(ours, sizeof(ours), bytes_from_string(lookup->profile)));
    }
    /* Without keys in the environment, the search for credentials reports this. The AWS CLI raises
     * ProfileNotFound (get_scoped_config in botocore/session.py). */
    if (has_keys && strcmp(lookup->profile, "default") != 0 &&
        !aws_config_has_profile(lookup->config, lookup->profile)) {
        (void)profile_report_missing(lookup, DDBLOCK_INVALID, error);
        if (aws_config_skipped(lookup->config) != NULL) {
            status_append(error, aws_config_skipped(lookup->config));
        }
        return DDBLOCK_INVALID;
    }
    return DDBLOCK_OK;
}
