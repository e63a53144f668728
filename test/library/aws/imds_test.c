/* imds_test.c - credentials of an EC2 instance. */
#include "support/testing.h"

#include "aws/credentials/imds.h"
#include "support/credentials_case.h"

#define GOOD                                                                                       \
    "{\"Code\":\"Success\",\"Type\":\"AWS-HMAC\",\"AccessKeyId\":\"ID\",\"SecretAccessKey\":"      \
    "\"" KEY "\",\"Token\":\"" TOKEN "\",\"Expiration\":\"" FUTURE "\"}"
#define SOURCE "the instance metadata service"

static bool is_privileged;

/* A really privileged program would also ignore the variable that names our server. */
bool __wrap_environment_is_ignored(void);
bool __wrap_environment_is_ignored(void)
{
    return is_privileged;
}

static void begin(struct credentials_case *c)
{
    case_serve(c);
    case_set(c, "AWS_EC2_METADATA_DISABLED", "false");
    case_set(c, "AWS_EC2_METADATA_SERVICE_ENDPOINT", c->url);
}

TEST(the_whole_conversation)
{
    struct credentials_case c;

    case_begin(&c);
    case_reply(&c, 200, MARK "==");
    case_reply(&c, 200, "role.name\nother");
    case_reply(&c, 200, GOOD);
    begin(&c);
    assert_int_equal(setenv("http_proxy", "http://127.0.0.1:1", 1), 0);
    case_expect_found(&c, "ID", KEY, TOKEN, FUTURE_MS, SOURCE);
    unsetenv("http_proxy");
    case_expect_request(&c, 0, "PUT /latest/api/token HTTP/1.1\r\n");
    case_expect_request(&c, 0, "\r\nX-aws-ec2-metadata-token-ttl-seconds: 21600\r\n");
    case_expect_request(&c, 1, "GET /latest/meta-data/iam/security-credentials/ HTTP/1.1\r\n");
    case_expect_request(&c, 1, "\r\nX-aws-ec2-metadata-token: " MARK "==\r\n");
    case_expect_request(&c, 2,
                        "GET /latest/meta-data/iam/security-credentials/role.name HTTP/1.1\r\n");
    case_expect_request(&c, 2, "\r\nX-aws-ec2-metadata-token: " MARK "==\r\n");
    case_expect_requests(&c, 3);
    case_end(&c);
}

/* As for the SDKs: jobs that set it to something else have always got their keys. */
TEST(only_true_switches_it_off)
{
    struct credentials_case c;

    case_begin(&c);
    case_reply(&c, 200, "t");
    case_reply(&c, 200, "role");
    case_reply(&c, 200, GOOD);
    begin(&c);
    case_set(&c, "AWS_EC2_METADATA_DISABLED", "1");
    case_expect_found(&c, "ID", KEY, TOKEN, FUTURE_MS, SOURCE);
    case_end(&c);
}

TEST(a_privileged_program_refuses_the_role_if_its_environment_names_other_credentials)
{
    static const char *const variables[] = {
        "AWS_ACCESS_KEY_ID",
        "AWS_SECRET_ACCESS_KEY",
        "AWS_PROFILE",
        "AWS_DEFAULT_PROFILE",
        "AWS_CONFIG_FILE",
        "AWS_SHARED_CREDENTIALS_FILE",
        "AWS_WEB_IDENTITY_TOKEN_FILE",
        "AWS_CONTAINER_CREDENTIALS_FULL_URI",
        "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI",
    };
    struct credentials_case c;

    case_begin(&c);
    case_reply(&c, 200, "t");
    case_reply(&c, 200, "role");
    case_reply(&c, 200, GOOD);
    begin(&c);
    is_privileged = true;
    for (size_t i = 0; i < ARRAY_SIZE(variables); i++) {
        assert_int_equal(setenv(variables[i], "", 1), 0);
    }
    for (size_t i = 0; i < ARRAY_SIZE(variables); i++) {
        assert_int_equal(setenv(variables[i], MARK, 1), 0);
        case_expect_absent(&c, variables[i]);
        assert_int_equal(unsetenv(variables[i]), 0);
    }
    case_expect_requests(&c, 0);

    assert_int_equal(setenv("AWS_PROFILE", "", 1), 0);
    assert_int_equal(setenv("AWS_CONFIG_FILE", "/dev/null", 1), 0);
    case_expect_found(&c, "ID", KEY, TOKEN, FUTURE_MS, SOURCE);
    is_privileged = false;
    case_end(&c);
}

/* "static stability": what the service gives is taken, and used until AWS refuses it. */
TEST(expired_ones_are_taken)
{
    struct credentials_case c;

    case_begin(&c);
    case_reply(&c, 200, "t");
    case_reply(&c, 200, "role");
    case_reply(&c, 200,
               "{\"AccessKeyId\":\"ID\",\"SecretAccessKey\":\"" KEY
               "\",\"Token\":null,\"Expiration\":\"2001-09-09T01:46:40Z\"}");
    begin(&c);
    case_expect_found(&c, "ID", KEY, NULL, INT64_C(1000000000000), SOURCE);
    case_end(&c);
}

TEST(none_there)
{
    struct credentials_case c;

    case_begin(&c);
    case_expect_absent(&c, "AWS_EC2_METADATA_DISABLED is true");
    begin(&c);
    http_server_stop(c.server);
    c.server = NULL;
    case_expect_absent(&c, "cannot reach http://127.0.0.1:");
    case_end(&c);

    case_begin(&c);
    case_reply(&c, 403, "");
    begin(&c);
    case_expect_absent(&c, "is switched off (HTTP status 403)");
    case_end(&c);

    case_begin(&c);
    case_reply(&c, 200, "t");
    case_reply(&c, 404, "");
    begin(&c);
    case_expect_absent(&c, "this EC2 instance has no role");
    case_end(&c);

    case_begin(&c);
    case_reply(&c, 404, "");
    case_reply(&c, 200, "t");
    case_reply(&c, 200, "");
    begin(&c);
    case_expect_absent(&c, "is switched off (HTTP status 404)");
    case_expect_absent(&c, "this EC2 instance has no role");
    case_end(&c);
}

TEST(hostile_replies)
{
    static char long_token[1026];
    static const struct {
        const char *token;
        const char *role;
        const char *credentials;
        const char *message;
    } wrong[] = {
        {MARK "\r\nX-Evil: 1", NULL, NULL, "returns no token"},
        {"", NULL, NULL, "returns no token"},
        {long_token, NULL, NULL, "returns no token"},
        {"t", "../../" MARK, NULL, "returns no valid role name"},
        {"t", "a role", NULL, "returns no valid role name"},
        {"t", "\nrole", NULL, "returns no valid role name"},
        {"t", "0123456789012345678901234567890123456789012345678901234567890123456789" MARK, NULL,
         "returns no valid role name"},
        {"t", "role", MARK, "the output of " SOURCE " is not credentials in JSON"},
        {"t", "role", "{\"Code\":\"Failed\"}", "returned the code Failed"},
    };

    memset(long_token, 't', sizeof(long_token) - 1);
    for (size_t i = 0; i < ARRAY_SIZE(wrong); i++) {
        struct credentials_case c;

        case_begin(&c);
        case_reply(&c, 200, wrong[i].token);
        case_reply(&c, 200, wrong[i].role != NULL ? wrong[i].role : "");
        case_reply(&c, 200, wrong[i].credentials != NULL ? wrong[i].credentials : "");
        begin(&c);
        case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS, wrong[i].message);
        case_end(&c);
    }
}

TEST(it_falls_silent)
{
    struct credentials_case c;

    case_begin(&c);
    case_step(&c, STEP_HOLD);
    case_step(&c, STEP_HOLD);
    begin(&c);
    case_expect_failed(&c, DDBLOCK_UNAVAILABLE, "the instance's metadata hop limit must be 2");
    case_expect_requests(&c, 2);
    case_end(&c);
}

TEST(faults_are_tried_again)
{
    struct credentials_case c;

    case_begin(&c);
    case_reply(&c, 503, "");
    case_reply(&c, 200, "t");
    case_reply(&c, 200, "role");
    case_reply(&c, 500, "");
    case_step(&c, STEP_RESET);
    case_reply(&c, 200, GOOD);
    begin(&c);
    case_expect_found(&c, "ID", KEY, TOKEN, FUTURE_MS, SOURCE);
    case_end(&c);

    case_begin(&c);
    case_reply(&c, 200, "t");
    for (size_t i = 0; i < 3; i++) {
        case_reply(&c, 500, MARK);
    }
    case_reply(&c, 400, MARK);
    begin(&c);
    case_expect_failed(&c, DDBLOCK_UNAVAILABLE, "returns HTTP status 500");
    case_expect_requests(&c, 4);
    case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS, "returns no token (HTTP status 400)");
    case_end(&c);
}

/* Only the URL is looked at: nothing is sent there. */
TEST(where_the_service_is)
{
    static const char *const modes_and_urls[][2] = {
        {"", "http://169.254.169.254"},
        {"IPv4", "http://169.254.169.254"},
        {"IPv6", "http://[fd00:ec2::254]"},
    };

    for (size_t i = 0; i < ARRAY_SIZE(modes_and_urls); i++) {
        struct credentials_case c;
        struct aws_settings *settings;
        struct url url = {0};

        case_begin(&c);
        case_set(&c, "AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE", modes_and_urls[i][0]);
        settings = aws_settings_create(&c.options, &c.environment);
        assert_int_equal(imds_find_url(settings, &url, &c.error), DDBLOCK_OK);
        assert_string_equal(url.origin, modes_and_urls[i][1]);
        aws_settings_destroy(settings);
        case_end(&c);
    }
}

TEST(settings_that_are_none)
{
    struct credentials_case c;

    case_begin(&c);
    begin(&c);
    case_set(&c, "AWS_EC2_METADATA_SERVICE_ENDPOINT", "ftp://" MARK);
    case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS,
                       "AWS_EC2_METADATA_SERVICE_ENDPOINT does not begin with http://");
    case_set(&c, "AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE", "IPv5");
    case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS, "is \"IPv5\", but must be IPv4 or IPv6");
    case_end(&c);
}

TEST(the_endpoint_of_the_profile)
{
    struct credentials_case c;
    char config[256];

    case_begin(&c);
    case_reply(&c, 200, "t");
    case_reply(&c, 200, "role");
    case_reply(&c, 200, GOOD);
    begin(&c);
    case_set(&c, "AWS_EC2_METADATA_SERVICE_ENDPOINT", "");
    case_set(&c, "AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE", "IPv4");
    snprintf(config, sizeof(config), "[default]\nec2_metadata_service_endpoint = %s\n", c.url);
    case_write(&c, ".aws/config", config);
    case_expect_found(&c, "ID", KEY, TOKEN, FUTURE_MS, SOURCE);
    case_end(&c);
}
