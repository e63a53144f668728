/* profile_test.c - credentials of a profile in AWS's shared files. */
#include "support/testing.h"

#include <unistd.h>

#include "aws/session.h"
#include "base/clock.h"
#include "support/credentials_case.h"

TEST(static_keys)
{
    struct credentials_case c;

    case_begin(&c);
    case_write(&c, ".aws/credentials",
               "[default]\n" KEYS "aws_session_token=" TOKEN "\n[other]\r\n"
               "AWS_ACCESS_KEY_ID=OTHER ; not a comment to botocore\r\n"
               "aws_secret_access_key=" KEY "\r\naws_account_id = 111122223333\r\n");
    case_expect_found(&c, "BASE", KEY, TOKEN, -1, "the profile \"default\"");
    case_set(&c, "AWS_PROFILE", "other");
    case_expect_found(&c, "OTHER", KEY, NULL, -1, "the profile \"other\"");
    assert_string_equal(c.credentials->account_id, "111122223333");
    c.options.profile = "default";
    case_expect_found(&c, "BASE", KEY, TOKEN, -1, "the profile \"default\"");
    case_end(&c);
}

TEST(the_environment_yields_to_the_option_only)
{
    struct credentials_case c;

    case_begin(&c);
    case_write(&c, ".aws/credentials", "[p]\n" KEYS);
    case_set(&c, "AWS_ACCESS_KEY_ID", "ENVIRONMENT");
    case_set(&c, "AWS_SECRET_ACCESS_KEY", KEY);
    case_set(&c, "AWS_PROFILE", "p");
    case_expect_found(&c, "ENVIRONMENT", KEY, NULL, -1, "the environment");
    c.options.profile = "p";
    case_expect_found(&c, "BASE", KEY, NULL, -1, "the profile \"p\"");
    case_end(&c);
}

TEST(the_credentials_file_wins_key_by_key)
{
    struct credentials_case c;

    case_begin(&c);
    case_write(&c, ".aws/credentials", "[p]\naws_access_key_id = CREDENTIALS\n");
    case_write(&c, ".aws/config", "[p]\nignored = 1\n[profile p]\n" KEYS);
    case_set(&c, "AWS_PROFILE", "p");
    case_expect_found(&c, "CREDENTIALS", KEY, NULL, -1, "the profile \"p\"");
    case_end(&c);
}

TEST(what_is_broken_is_said)
{
    static const struct {
        const char *config;
        const char *message;
    } wrong[] = {
        {"[profile p]\naws_access_key_id = A\n",
         "the profile \"p\" has aws_access_key_id but not aws_secret_access_key"},
        {"[profile p]\naws_secret_access_key = " KEY "\n",
         "the profile \"p\" has aws_secret_access_key but not aws_access_key_id"},
        {"[profile p]\naws_access_key_id = A B\naws_secret_access_key = " KEY "\n",
         "the access key id from the profile \"p\" contains a space"},
        {"[profile q]\n", "the profile \"p\" (AWS_PROFILE) is not in"},
        {"[profile p]\n" MARK "\n", "/.aws/config line 2 is neither a section"},
        {"[profile p]\nrole_arn = r\n", "the profile \"p\" has role_arn, but none of"},
        {"[profile p]\nrole_arn = r\nsource_profile = q\n",
         "the profile \"p\" has a source_profile that does not exist: \"q\""},
        {"[profile p]\nrole_arn = r\nsource_profile = q\n[profile q]\n",
         "the profile \"p\" has a source_profile without credentials: \"q\""},
        {"[profile p]\nrole_arn = r\nsource_profile = p\n",
         "the profile \"p\" closes a cycle of source_profile"},
        {"[profile p]\nrole_arn=r\nsource_profile=q\n[profile q]\nrole_arn=r\nsource_profile=p\n",
         "the profile \"q\" closes a cycle of source_profile"},
        {"[profile p]\nrole_arn=r\nsource_profile=q\ncredential_source=Environment\n",
         "the profile \"p\" has source_profile and credential_source"},
        {"[profile p]\nrole_arn=r\ncredential_source=Elsewhere\n",
         "the profile \"p\" has a credential_source that is none of"},
        {"[profile p]\nrole_arn=r\ncredential_source=Environment\n",
         "has credential_source = Environment, but AWS_ACCESS_KEY_ID and"},
        {"[profile p]\nrole_arn=r\ncredential_source=EcsContainer\n",
         "has credential_source = EcsContainer, but AWS_CONTAINER_CREDENTIALS_RELATIVE_URI and"},
        {"[profile p]\nrole_arn=r\ncredential_source=Ec2InstanceMetadata\n",
         "has credential_source = Ec2InstanceMetadata, but AWS_EC2_METADATA_DISABLED is true"},
        {"[profile p]\nrole_arn=r\ncredential_source=Environment\nmfa_serial=arn\n",
         "the profile \"p\" has mfa_serial, but ddblock cannot ask for a code"},
        {"[profile p]\nweb_identity_token_file=/x\n",
         "the profile \"p\" has web_identity_token_file but not role_arn"},
    };

    for (size_t i = 0; i < ARRAY_SIZE(wrong); i++) {
        struct credentials_case c;

        case_begin(&c);
        case_set(&c, "AWS_PROFILE", "p");
        case_write(&c, ".aws/config", wrong[i].config);
        case_ask(&c);
        assert_int_equal(c.answer, CREDENTIALS_FAILED);
        assert_contains(c.error.message, wrong[i].message);
        case_end(&c);
    }
}

TEST(a_profile_without_credentials_is_no_mistake)
{
    struct credentials_case c;

    case_begin(&c);
    case_write(&c, ".aws/config", "[default]\nregion = eu-west-1\n");
    case_expect_absent(&c, "the profile \"default\" has none; ");
    case_end(&c);
}

#define PROCESS                                                                                    \
    "credential_process = echo '{\"Version\":1,\"AccessKeyId\":\"COMMAND\","                       \
    "\"SecretAccessKey\":\"" KEY "\"}'\n"

TEST(sso_without_an_account_and_a_role_yields_to_a_command)
{
    static const char source[] = "the credential_process of the profile \"default\"";
    struct credentials_case c;

    case_begin(&c);
    case_write(&c, ".aws/config", "[default]\nsso_start_url = u\nsso_region = r\n" PROCESS);
    case_expect_found(&c, "COMMAND", KEY, NULL, -1, source);
    case_write(&c, ".aws/config", "[default]\nsso_session = s\n" PROCESS);
    case_expect_found(&c, "COMMAND", KEY, NULL, -1, source);
    case_write(&c, ".aws/config", "[default]\nsso_start_url = u\nsso_role_name = r\n" PROCESS);
    case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS, "has no valid sso_account_id");
    case_write(&c, ".aws/config",
               "[default]\nsso_start_url = u\nsso_account_id = 111122223333\n" PROCESS);
    case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS, "has no valid sso_role_name");
    case_write(&c, ".aws/config", "[default]\nsso_start_url = u\n");
    case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS, "has no valid sso_account_id");
    case_end(&c);
}

/* case_ask() fails if the message contains a secret. */
TEST(errors_do_not_quote_an_indented_secret)
{
    static const char *const settings[] = {
        "role_arn = r\nsource_profile = b",
        "role_arn = r\nweb_identity_token_file = t",
        "sso_account_id = 111122223333\nsso_role_name = r\nsso_session = s",
        "role_arn = r\nsource_profile = default\n" KEYS "region = a",
    };
    static const char *const lines[] = {
        "aws_secret_access_key = " KEY,
        "export AWS_SESSION_TOKEN=" TOKEN,
        "\"SecretAccessKey\": \"" KEY "\",",
        KEY,
    };
    struct credentials_case c;
    char config[512];

    case_begin(&c);
    for (size_t i = 0; i < ARRAY_SIZE(settings); i++) {
        for (size_t j = 0; j < ARRAY_SIZE(lines); j++) {
            snprintf(config, sizeof(config), "[default]\n%s\n  %s\n", settings[i], lines[j]);
            case_write(&c, ".aws/config", config);
            case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS, "\\x0A...");
        }
    }
    case_end(&c);
}

TEST(too_many_roles)
{
    struct credentials_case c;
    char config[4096] = "[default]\nrole_arn = r\nsource_profile = p1\n";

    for (int i = 1; i < 12; i++) {
        size_t size = strlen(config);

        snprintf(config + size, sizeof(config) - size,
                 "[profile p%d]\nrole_arn = r\nsource_profile = p%d\n", i, i + 1);
    }
    case_begin(&c);
    case_write(&c, ".aws/config", config);
    case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS,
                       "the profile \"p8\" is the ninth source_profile in a chain");
    case_end(&c);
}

/* Whatever a source waits for, closing does not wait. */
TEST(closing_ends_what_is_asked)
{
    static const char *const configs[] = {
        "[default]\ncredential_process = echo started >~/started; exec sleep infinity\n",
        "[default]\nrole_arn = r\nsource_profile = b\n[profile b]\n" KEYS,
    };

    for (size_t i = 0; i < 2; i++) {
        struct credentials_case c;
        struct aws_session *session = NULL;
        struct instant began;
        char started[128];

        case_begin(&c);
        snprintf(started, sizeof(started), "%s/started", c.dir.path);
        assert_int_equal(setenv("HOME", c.dir.path, 1), 0); /* the command's */
        case_step(&c, STEP_HOLD);
        case_serve(&c);
        case_set(&c, "AWS_ENDPOINT_URL", c.url);
        case_write(&c, ".aws/config", configs[i]);
        assert_int_equal(aws_session_open_in(&c.options, &c.environment, &session, &c.error),
                         DDBLOCK_OK);
        aws_session_ask(session);
        while (access(started, F_OK) != 0 && http_server_requests(c.server) == 0) {
            (void)usleep(1000);
        }
        began = clock_now();
        aws_session_destroy(session, false);
        assert_true(duration_to_ms(instant_until(began, clock_now())) < 8000); /* STS has 10 s */
        case_end(&c);
    }
}

TEST(names_that_are_nearly_right)
{
    static const struct {
        const char *config;
        const char *credentials;
        const char *message;
    } near[] = {
        {"[work]\n", "", ", but [work] is in the config file, where it must be called [profile"},
        {"[profile Work]\n", "", ", but [profile Work] is in the config file: names are"},
        {"", "[WORK]\n", ", but [WORK] is in the credentials file: names are case-sensitive"},
        {"", "[profile work]\n", ", but [profile work] is in the credentials file, where only the"},
        {"[profile work]\nrole_arn = r\nsource_profile = b\n", "[B]\n",
         "a source_profile that does not exist: \"b\", but [B] is in the credentials file"},
    };
    struct credentials_case c;

    for (size_t i = 0; i < ARRAY_SIZE(near); i++) {
        case_begin(&c);
        case_set(&c, "AWS_PROFILE", "work");
        case_write(&c, ".aws/config", near[i].config);
        case_write(&c, ".aws/credentials", near[i].credentials);
        case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS, near[i].message);
        case_end(&c);
    }
    case_begin(&c);
    case_write(&c, ".aws/credentials", "[Default]\n" KEYS);
    case_expect_absent(&c, ", but [Default] is in the credentials file");
    case_end(&c);
}

TEST(a_credentials_file_that_others_can_read)
{
    struct credentials_case c;
    char path[256];
    char chmod[300];

    case_begin(&c);
    temp_dir_put(&c.dir, ".aws/credentials", "[default]\n" KEYS, path);
    case_ask(&c);
    assert_lacks(c.log, "chmod");
    snprintf(chmod, sizeof(chmod), "chmod 644 %s", path);
    assert_int_equal(system(chmod), 0);
    case_ask(&c);
    assert_int_equal(c.answer, CREDENTIALS_FOUND);
    assert_contains(
        c.log, "/.aws/credentials can be read or changed by other users; chmod 600 fixes that");
    case_end(&c);
}
