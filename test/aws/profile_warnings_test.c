/* profile_warnings_test.c - the warnings about mistakes in a profile, and the setups without any.
 */
#include "support/testing.h"

#include "aws/session.h"
#include "support/credentials_case.h"

#define SSO      "sso_account_id = 111122223333\nsso_role_name = r\n"
#define SERVICES "services = local\n"
#define COLON    "aws_session_token: " TOKEN "\n"

struct setup {
    const char *profile_variable; /* NULL: AWS_PROFILE is not set */
    bool has_key_variables;
    const char *config;      /* NULL: there is no such file */
    const char *credentials; /* NULL: there is no such file */
    ddblock_dynamodb_options options;
    const char *warning; /* NULL: none */
};

static void keep_warning(void *user, ddblock_log_level level, const char *message)
{
    struct credentials_case *c = user;

    if (level <= DDBLOCK_LOG_WARNING) {
        assert_string_equal(c->log, ""); /* no setup has more than one */
        snprintf(c->log, sizeof(c->log), "%s", message);
    }
}

/* Opens a session, and then looks for credentials as a renewal does. */
static void check(const struct setup *setup)
{
    struct aws_session *session = NULL;
    struct credentials_case c;

    case_begin(&c);
    c.options = setup->options;
    c.options.log = keep_warning;
    c.options.log_user = &c;
    case_set(&c, "AWS_ENDPOINT_URL", "http://127.0.0.1:1");
    if (setup->profile_variable != NULL) {
        case_set(&c, "AWS_PROFILE", setup->profile_variable);
    }
    if (setup->has_key_variables) {
        case_set(&c, "AWS_ACCESS_KEY_ID", "ENVIRONMENT");
        case_set(&c, "AWS_SECRET_ACCESS_KEY", KEY);
    }
    if (setup->config != NULL) {
        case_write(&c, ".aws/config", setup->config);
    }
    if (setup->credentials != NULL) {
        case_write(&c, ".aws/credentials", setup->credentials);
    }
    assert_int_equal(aws_session_open_in(&c.options, &c.environment, &session, &c.error),
                     DDBLOCK_OK);
    aws_session_destroy(session, false);
    if (setup->warning == NULL) {
        assert_string_equal(c.log, "");
    } else {
        assert_contains(c.log, setup->warning);
        assert_memory_equal(c.log, "the profile \"", 13); /* the packages rely on this */
    }
    case_ask(&c);
    case_end(&c);
}

static void check_all(const struct setup *setups, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        check(&setups[i]);
    }
}

TEST(a_missing_profile_beside_keys_in_the_environment)
{
    static const struct setup setups[] = {
        {"p", true, .config = "[profile q]\n",
         .warning = "\"p\" (AWS_PROFILE) is not in ~/.aws/config or ~/.aws/credentials"},
        {"p", true, .credentials = "[P]\n", .warning = "[P] is in the credentials file"},
        {"p", true, .config = "[profile p]\n"},
        {"p", true, .credentials = "[p]\n"},
        {"p", false, .config = "[profile q]\n"}, /* this is an error instead */
        {"p", true, .config = NULL},
        {"default", true, .config = "[profile q]\n"},
        {NULL, true, .config = "[profile q]\n"},
        {"p", true, .config = "[profile q]\n" KEYS, .options.profile = "q"},
        {"p", true, .config = "[profile q]\n", .options.profile = "r"},
    };

    check_all(setups, ARRAY_SIZE(setups));
}

TEST(an_sso_account_without_a_login)
{
    static const struct setup setups[] = {
        {"p", .config = "[profile p]\nsso-session = s\n" SSO,
         .warning = "\"p\" has sso_account_id but neither sso_session nor sso_start_url"},
        {.config = "[default]\nsso_role_name = r\n", .warning = "has sso_role_name but neither"},
        {.config = "[profile p]\n" SSO,
         .options.profile = "p",
         .has_key_variables = true,
         .warning = "has sso_account_id"},
        {.config = "[default]\n" SSO, .has_key_variables = true},
        {.config = "[default]\n" SSO KEYS},
        {.config = "[default]\n" SSO "sso_session = s\n"},
        {.config = "[default]\n" SSO "sso_start_url = u\n"},
        {.config = "[default]\n" SSO "credential_process = false\n"},
        {.config = "[default]\n" SSO "role_arn = r\n"},
        {.config = "[default]\nregion = eu-west-1\n[profile unused]\n" SSO},
    };

    check_all(setups, ARRAY_SIZE(setups));
}

TEST(a_missing_services_section)
{
    static const struct setup setups[] = {
        {.config = "[default]\n" SERVICES, .warning = "\"default\" names [services local]"},
        {.config = "[default]\n" SERVICES "[services Local]\n",
         .has_key_variables = true,
         .warning = "[services Local] is in the config file"},
        {.config = "[default]\n" SERVICES "  " COLON, .warning = "local\\x0A...]"},
        {.config = "[default]\n" SERVICES "[services local]\n"},
        {.config = "[default]\n[profile unused]\n" SERVICES},
        {"p", .config = "[profile p]\n" SERVICES "[profile q]\n", .options.profile = "q"},
    };

    check_all(setups, ARRAY_SIZE(setups));
}

TEST(a_colon_before_an_equals_sign)
{
    static const struct setup setups[] = {
        {.credentials = "[default]\n" KEYS COLON, .warning = "write \"aws_session_token = \""},
        {"p", .config = "[profile p]\nCredential_Process : get --key=" KEY "\n",
         .warning = "write \"credential_process = \""},
        {.config = "[default]\nregion := eu-west-1\n", .warning = "write \"region = \""},
        {.config = "[default]\nregion: eu-west-1\n"},
        {.config = "[default]\nregions: a=b\nnote: a=b\nexternal_id = a:b=c\n"},
        {.config = "[default]\n[profile unused]\n" COLON},
    };

    check_all(setups, ARRAY_SIZE(setups));
}

static ddblock_status give_credentials(void *user, ddblock_credentials *ret_credentials,
                                       ddblock_error *error)
{
    (void)user, (void)error;
    ret_credentials->access_key_id = "OWN";
    ret_credentials->secret_access_key = KEY;
    return DDBLOCK_OK;
}

TEST(a_program_with_its_own_credentials_is_not_warned)
{
    static const ddblock_dynamodb_options own[] = {
        {.access_key_id = "OWN", .secret_access_key = KEY},
        {.credentials = give_credentials},
    };

    for (size_t i = 0; i < ARRAY_SIZE(own); i++) {
        check(&(struct setup){"p", true, .config = "[profile q]\n", .options = own[i]});
        check(&(struct setup){.config = "[default]\n" SSO SERVICES COLON, .options = own[i]});
    }
}
