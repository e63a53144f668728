/* profile_warnings.c - warns of mistakes in the chosen profile that ddblock passes over. */
#include "aws/profile_warnings.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/callback.h"
#include "base/text.h"

enum {
    NAME_SIZE_MAX = 96,      /* as in the errors that name a profile */
    WARNING_SIZE_MAX = 1024, /* enough for a name, both paths and a near miss */
};

/* If a profile has any of these, credentials/profile.c uses it or fails. */
#define KEYS_OF_SOURCES                                                                            \
    "role_arn", "aws_access_key_id", "aws_secret_access_key", "web_identity_token_file",           \
        "sso_session", "sso_start_url", "credential_process", "login_session"

/* Every key that ddblock reads in a profile. */
static const char *const known_keys[] = {
    KEYS_OF_SOURCES,
    "account_id_endpoint_mode",
    "aws_account_id",
    "aws_session_token",
    "ca_bundle",
    "credential_source",
    "duration_seconds",
    "ec2_metadata_service_endpoint",
    "ec2_metadata_service_endpoint_mode",
    "endpoint_url",
    "external_id",
    "ignore_configured_endpoint_urls",
    "max_attempts",
    "mfa_serial",
    "region",
    "role_session_name",
    "services",
    "source_profile",
    "sso_account_id",
    "sso_region",
    "sso_role_name",
    "use_dualstack_endpoint",
    "use_fips_endpoint",
    NULL,
};

/* Logs the profile's name, followed by the formatted text and by any file that was skipped. */
__attribute__((format(printf, 2, 3))) static void warn(const struct lookup *lookup,
                                                       const char *format, ...)
{
    const ddblock_dynamodb_options *options = &lookup->settings->options;
    const char *skipped = aws_config_skipped(lookup->config);
    char name[NAME_SIZE_MAX];
    char line[WARNING_SIZE_MAX];
    size_t used = text_append(line, sizeof(line), 0, "the profile \"%s\" ",
                              text_escape(name, sizeof(name), bytes_from_string(lookup->profile)));
    va_list arguments;

    va_start(arguments, format);
    (void)vsnprintf(line + used, sizeof(line) - used, format, arguments);
    va_end(arguments);
    if (skipped != NULL) {
        (void)text_append(line, sizeof(line), strlen(line), "; %s", skipped);
    }
    callback_log(LOG_OF(options), DDBLOCK_LOG_WARNING, DDBLOCK_TOPIC_PROFILE, line);
}

/* Returns the first of the keys that the profile has, or NULL. keys ends with NULL. */
static const char *find_key(const struct lookup *lookup, const char *const *keys)
{
    while (*keys != NULL && aws_config_setting(lookup->config, lookup->profile, *keys) == NULL) {
        keys++;
    }
    return *keys;
}

/* True if the search for credentials ends at the environment, before it reaches the profile. */
static bool uses_environment(const struct aws_settings *settings)
{
    return settings->options.profile == NULL &&
           environment_get(&settings->environment, "AWS_ACCESS_KEY_ID") != NULL;
}

/* The AWS CLI raises ProfileNotFound (get_scoped_config in botocore/session.py). Without any files,
 * AWS_PROFILE has usually been forwarded into a container, together with its credentials. */
static void check_existence(const struct lookup *lookup)
{
    char near_miss[AWS_NEAR_MISS_SIZE];

    if (uses_environment(lookup->settings) && strcmp(lookup->profile, "default") != 0 &&
        aws_config_has_files(lookup->config) &&
        !aws_config_has_profile(lookup->config, lookup->profile)) {
        warn(lookup,
             "(AWS_PROFILE) is not in %s%s; ddblock continues without a profile, and may reach "
             "another account or endpoint",
             aws_config_names(lookup->config),
             aws_config_near_miss(lookup->config, "profile", lookup->profile, near_miss));
    }
}

/* The AWS CLI raises InvalidConfigError (SSOProvider in botocore/credentials.py). */
static void check_sso(const struct lookup *lookup)
{
    static const char *const sso_keys[] = {"sso_account_id", "sso_role_name", NULL};
    static const char *const source_keys[] = {KEYS_OF_SOURCES, NULL};
    const char *key = find_key(lookup, sso_keys);

    if (key != NULL && !uses_environment(lookup->settings) &&
        find_key(lookup, source_keys) == NULL) {
        warn(lookup,
             "has %s but neither sso_session nor sso_start_url; ddblock looks for credentials "
             "elsewhere, and may reach another account",
             key);
    }
}

/* The AWS CLI raises InvalidConfigError (_get_services_config in botocore/configprovider.py). */
static void check_services(const struct lookup *lookup)
{
    const char *services = aws_config_setting(lookup->config, lookup->profile, "services");
    char name[NAME_SIZE_MAX];
    char near_miss[AWS_NEAR_MISS_SIZE];

    if (services != NULL && !aws_config_has_section(lookup->config, "services", services)) {
        warn(lookup,
             "names [services %s], which does not exist%s; ddblock continues without it, and may "
             "reach another endpoint",
             text_escape(name, sizeof(name), bytes_from_string(services)),
             aws_config_near_miss(lookup->config, "services", services, near_miss));
    }
}

/* The AWS CLI obeys such a line. It is not quoted, because it may contain a secret. */
static void check_colons(const struct lookup *lookup)
{
    const char *key = aws_config_find_colon(lookup->config, lookup->profile, known_keys);

    if (key != NULL) {
        warn(lookup,
             "has a line with \"%s:\" that ddblock ignores, because it also contains \"=\"; write "
             "\"%s = \" instead",
             key, key);
    }
}

/* This is not a warning, since it is normal in a container that does not run as root. But doctor
 * shows every message with this topic. */
static void tell_skipped(const struct lookup *lookup)
{
    const ddblock_dynamodb_options *options = &lookup->settings->options;
    const char *skipped = aws_config_skipped(lookup->config);
    char line[WARNING_SIZE_MAX];

    if (skipped != NULL) {
        (void)snprintf(line, sizeof(line), "%s, so any settings or credentials there are ignored",
                       skipped);
        callback_log(LOG_OF(options), DDBLOCK_LOG_DEBUG, DDBLOCK_TOPIC_PROFILE, line);
    }
}

void profile_warnings_log(const struct lookup *lookup)
{
    const ddblock_dynamodb_options *options = &lookup->settings->options;

    if (!log_is_on(LOG_OF(options)) || options->access_key_id != NULL ||
        options->credentials != NULL) {
        return;
    }
    tell_skipped(lookup);
    check_existence(lookup);
    check_sso(lookup);
    check_services(lookup);
    check_colons(lookup);
}
