/* sts_test.c - credentials of a role that STS lends, for other keys or a web identity. */
#include "support/testing.h"

#include "support/credentials_case.h"

#define REPLY(id)                                                                                  \
    "<AssumeRoleResponse xmlns=\"https://sts.amazonaws.com/doc/2011-06-15/\"><AssumeRoleResult>\n" \
    "<AssumedRoleUser><Arn>arn:aws:sts::111122223333:assumed-role/r/s</Arn></AssumedRoleUser>\n"   \
    "<Credentials><AccessKeyId>" id "</AccessKeyId><SecretAccessKey>" KEY                          \
    "</SecretAccessKey><SessionToken>" TOKEN "</SessionToken><Expiration>" FUTURE                  \
    "</Expiration></Credentials></AssumeRoleResult></AssumeRoleResponse>"

TEST(a_chain_of_roles)
{
    struct credentials_case c;

    case_begin(&c);
    case_reply(&c, 200, REPLY("FIRST"));
    case_reply(&c, 200, REPLY("SECOND"));
    case_serve(&c);
    case_set(&c, "AWS_ENDPOINT_URL_STS", c.url);
    case_set(&c, "AWS_PROFILE", "a");
    case_write(&c, ".aws/credentials", "[c]\n" KEYS);
    case_write(&c, ".aws/config",
               "[profile a]\nregion = eu-west-1\nrole_arn = arn:aws:iam::111122223333:role/a\n"
               "source_profile = b\nrole_session_name = me@home\nexternal_id = x/1\n"
               "duration_seconds = 900\n"
               "[profile b]\nrole_arn = arn:aws:iam::111122223333:role/b\nsource_profile = c\n"
               "region = eu-west-2\n"
               "[profile c]\nrole_arn = never\nsource_profile = a\n");
    case_expect_found(&c, "SECOND", KEY, TOKEN, FUTURE_MS, "the profile \"a\"");
    assert_string_equal(c.credentials->account_id, "111122223333");
    case_expect_request(&c, 0, "POST / HTTP/1.1\r\n");
    case_expect_request(&c, 0, "Credential=BASE/");
    case_expect_request(&c, 0,
                        "/eu-west-2/sts/aws4_request, "
                        "SignedHeaders=content-type;host;x-amz-date, Signature=");
    case_expect_request(&c, 0,
                        "\r\n\r\nAction=AssumeRole&Version=2011-06-15&RoleArn="
                        "arn%3Aaws%3Aiam%3A%3A111122223333%3Arole%2Fb&RoleSessionName="
                        "ddblock-");
    case_expect_request(&c, 1, "Credential=FIRST/");
    case_expect_request(&c, 1,
                        "/eu-west-1/sts/aws4_request, "
                        "SignedHeaders=content-type;host;x-amz-date;x-amz-security-token, ");
    case_expect_request(&c, 1, "\r\nX-Amz-Security-Token: " TOKEN "\r\n");
    case_expect_request(&c, 1, "&RoleSessionName=me%40home&DurationSeconds=900&ExternalId=x%2F1");
    case_end(&c);
}

TEST(the_region_of_the_first_role_in_a_chain)
{
    static const struct {
        const char *chosen;
        const char *source; /* the region of the source_profile */
        const char *scope;
    } chains[] = {
        {"us-gov-west-1", "", "/us-gov-west-1/sts/"},
        {"cn-north-1", "", "/cn-north-1/sts/"},
        {"us-gov-west-1", "us-gov-east-1", "/us-gov-east-1/sts/"},
        {"eu-west-1", "", "/us-east-1/sts/"},
        {"", "", "/us-east-1/sts/"},
    };
    char config[512];

    for (size_t i = 0; i < ARRAY_SIZE(chains); i++) {
        struct credentials_case c;

        case_begin(&c);
        case_reply(&c, 200, REPLY("FIRST"));
        case_reply(&c, 200, REPLY("SECOND"));
        case_serve(&c);
        case_set(&c, "AWS_ENDPOINT_URL_STS", c.url);
        snprintf(config, sizeof(config),
                 "[default]\nregion = %s\nrole_arn = a\nsource_profile = b\n"
                 "[profile b]\nregion = %s\nrole_arn = b\nsource_profile = c\n[profile c]\n" KEYS,
                 chains[i].chosen, chains[i].source);
        case_write(&c, ".aws/config", config);
        case_expect_found(&c, "SECOND", KEY, TOKEN, FUTURE_MS, "the profile \"default\"");
        case_expect_request(&c, 0, chains[i].scope);
        case_end(&c);
    }
}

/* As in the SDKs: the profile's own role goes before its keys, which it lends to that role. */
TEST(a_profile_that_is_its_own_source)
{
    struct credentials_case c;

    case_begin(&c);
    case_reply(&c, 200, REPLY("ROLE"));
    case_serve(&c);
    case_set(&c, "AWS_ENDPOINT_URL", c.url);
    case_write(&c, ".aws/config", "[default]\nrole_arn = r\nsource_profile = default\n" KEYS);
    case_expect_found(&c, "ROLE", KEY, TOKEN, FUTURE_MS, "the profile \"default\"");
    case_expect_request(&c, 0, "Credential=BASE/");
    case_expect_request(&c, 0, "/us-east-1/sts/");
    case_end(&c);
}

TEST(the_environment_as_the_source_of_a_role)
{
    struct credentials_case c;
    char config[256];

    case_begin(&c);
    case_reply(&c, 200, REPLY("ROLE"));
    case_serve(&c);
    snprintf(config, sizeof(config),
             "[profile p]\nrole_arn=r\ncredential_source=Environment\nservices = local\n"
             "[services local]\ndynamodb =\n  endpoint_url = http://x\nsts = \n"
             "  endpoint_url = %s\n",
             c.url);
    case_write(&c, ".aws/config", config);
    case_set(&c, "AWS_ACCESS_KEY_ID", "ENVIRONMENT");
    case_set(&c, "AWS_SECRET_ACCESS_KEY", KEY);
    c.options.profile = "p";
    c.options.region = "ap-south-1";
    case_expect_found(&c, "ROLE", KEY, TOKEN, FUTURE_MS, "the profile \"p\"");
    case_expect_request(&c, 0, "Credential=ENVIRONMENT/");
    case_expect_request(&c, 0, "/ap-south-1/sts/");
    case_end(&c);
}

TEST(sts_asks_to_come_again)
{
    static const char *const codes[] = {"Throttling", "IDPCommunicationError"};
    char body[128];

    for (size_t i = 0; i < 2; i++) {
        struct credentials_case c;

        case_begin(&c);
        snprintf(body, sizeof(body), "<R><Error><Code>%s</Code></Error></R>", codes[i]);
        case_reply(&c, 400, body);
        case_reply(&c, 200, REPLY("ROLE"));
        for (int reply = 0; reply < 3; reply++) {
            case_reply(&c, 400, body);
        }
        case_serve(&c);
        case_set(&c, "AWS_ENDPOINT_URL_STS", c.url);
        case_write(&c, ".aws/config",
                   "[default]\nrole_arn = r\nsource_profile = b\n[profile b]\n" KEYS);
        case_expect_found(&c, "ROLE", KEY, TOKEN, FUTURE_MS, "the profile \"default\"");
        case_expect_requests(&c, 2);
        case_expect_failed(&c, DDBLOCK_UNAVAILABLE, codes[i]);
        case_expect_requests(&c, 5);
        case_end(&c);
    }
}

/* A request that is refused because of its signature's time is signed again with STS's time. */
TEST(a_clock_that_is_wrong)
{
    struct credentials_case c;

    case_begin(&c);
    c.steps[c.step_count++] = (struct step){
        STEP_REPLY,
        "HTTP/1.1 403 Forbidden\r\nDate: Sat, 24 Nov 2125 08:30:00 GMT\r\n"
        "Content-Length: 51\r\n\r\n<R><Error><Code>RequestExpired</Code></Error></R>   "};
    case_reply(&c, 200, REPLY("ROLE"));
    case_serve(&c);
    case_set(&c, "AWS_ENDPOINT_URL_STS", c.url);
    case_write(&c, ".aws/config",
               "[default]\nrole_arn = r\nsource_profile = b\n[profile b]\n" KEYS);
    case_expect_found(&c, "ROLE", KEY, TOKEN, FUTURE_MS, "the profile \"default\"");
    case_expect_request(&c, 1, "\r\nX-Amz-Date: 21251124T08");
    case_end(&c);
}

TEST(sts_refuses)
{
    static const struct {
        int status;
        const char *body;
        ddblock_status failure;
        const char *message;
    } refusals[] = {
        {403,
         "<ErrorResponse><Error><Type>Sender</Type><Code>AccessDenied</Code><Message>User: x is "
         "not "
         "authorized &amp; so on\x1B[1m</Message></Error></ErrorResponse>",
         DDBLOCK_NO_CREDENTIALS,
         "the profile \"default\": STS refuses the role: AccessDenied: User: x is not authorized & "
         "so on\\x1B[1m"},
        {400, "<Error><Code>X</Code><Message>you sent " TOKEN "</Message></Error>",
         DDBLOCK_NO_CREDENTIALS, "STS refuses the role: X"},
        {403, "<Error><Code>X</Code><Message>because no session policy allows</Message></Error>",
         DDBLOCK_NO_CREDENTIALS, "STS refuses the role because of a session policy: X"},
        {403, MARK, DDBLOCK_NO_CREDENTIALS, "STS refuses the role: HTTP status 403"},
        {200, "", DDBLOCK_NO_CREDENTIALS, "the answer from STS has no credentials"},
        {200, "<a><Credentials><AccessKeyId>" MARK "</a>", DDBLOCK_NO_CREDENTIALS,
         "the answer from STS has no credentials"},
        {200,
         "<Credentials><AccessKeyId>ID</AccessKeyId><SecretAccessKey>" MARK "</SecretAccessKey>"
         "<SessionToken>" MARK "</SessionToken><Expiration>soon</Expiration></Credentials>",
         DDBLOCK_NO_CREDENTIALS, "the answer from STS has no credentials"},
    };
    struct credentials_case without;

    for (size_t i = 0; i < ARRAY_SIZE(refusals); i++) {
        struct credentials_case c;

        case_begin(&c);
        case_reply(&c, refusals[i].status, refusals[i].body);
        case_serve(&c);
        case_set(&c, "AWS_ENDPOINT_URL_STS", c.url);
        case_write(&c, ".aws/config",
                   "[default]\nrole_arn = r\nsource_profile = default\n" KEYS
                   "aws_session_token = " TOKEN "\n");
        case_expect_failed(&c, refusals[i].failure, refusals[i].message);
        case_expect_requests(&c, 1);
        case_end(&c);
    }

    case_begin(&without);
    case_write(&without, ".aws/config", "[default]\nrole_arn = r\nsource_profile = default\n" KEYS);
    case_set(&without, "AWS_ENDPOINT_URL_STS", "ftp://a");
    case_expect_failed(&without, DDBLOCK_NO_CREDENTIALS,
                       "the endpoint of sts from AWS_ENDPOINT_URL_STS");
    case_set(&without, "AWS_REGION", "a/");
    case_expect_failed(&without, DDBLOCK_NO_CREDENTIALS,
                       "AWS_REGION is \"a/\", which is not a region");
    without.options.profile = "other";
    case_expect_failed(&without, DDBLOCK_NO_CREDENTIALS,
                       "the profile \"other\" (the option profile) is not in ~/.aws/config");
    case_end(&without);
}

/* STS quotes the parameters that it rejects. */
TEST(sts_is_not_sent_an_indented_secret)
{
    struct credentials_case c;

    case_begin(&c);
    case_reply(&c, 400, "<Error><Code>ValidationError</Code></Error>");
    case_serve(&c);
    case_set(&c, "AWS_ENDPOINT_URL_STS", c.url);
    case_write(&c, ".aws/config",
               "[default]\nsource_profile = default\n" KEYS "role_arn = r\n " MARK
               "\nrole_session_name = n\n " MARK "\nexternal_id = e\n " MARK
               "\nduration_seconds = 900\n " MARK "\n");
    case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS, "ValidationError");
    case_expect_request(&c, 0, "&RoleArn=r%0A...&");
    case_expect_not_in_request(&c, 0, MARK);
    case_end(&c);
}

TEST(web_identity)
{
    struct credentials_case c;
    char path[256];
    char config[512];

    case_begin(&c);
    case_reply(&c, 500, "");
    case_reply(&c, 400, "<E><Error><Code>InvalidIdentityToken</Code></Error></E>");
    case_reply(&c, 200, REPLY("PROFILE"));
    case_reply(&c, 200, REPLY("ENVIRONMENT"));
    for (int i = 0; i < 3; i++) { /* a token that is refused at every try is wrong */
        case_reply(&c, 400,
                   "<E><Error><Code>InvalidIdentityToken</Code><Message>bad " MARK
                   ".token2</Message></Error></E>");
    }
    case_serve(&c);
    case_set(&c, "AWS_ENDPOINT_URL_STS", c.url);
    temp_dir_put(&c.dir, "token", MARK ".token1\n", path);
    snprintf(config, sizeof(config),
             "[profile p]\nrole_arn = arn:p\nweb_identity_token_file = %s\n", path);
    case_write(&c, ".aws/config", config);
    c.options.profile = "p";
    case_expect_found(&c, "PROFILE", KEY, TOKEN, FUTURE_MS, "the profile \"p\"");
    case_expect_request(&c, 1,
                        "Action=AssumeRoleWithWebIdentity&Version=2011-06-15&RoleArn=arn%3Ap"
                        "&RoleSessionName=ddblock-");
    case_expect_request(&c, 1, "&WebIdentityToken=" MARK ".token1");
    case_expect_not_in_request(&c, 1, "Authorization");

    c.options.profile = NULL;
    case_set(&c, "AWS_WEB_IDENTITY_TOKEN_FILE", path);
    case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS,
                       "the environment has AWS_WEB_IDENTITY_TOKEN_FILE but not AWS_ROLE_ARN");
    case_set(&c, "AWS_ROLE_ARN", "arn:e");
    case_set(&c, "AWS_ROLE_SESSION_NAME", "me");
    temp_dir_put(&c.dir, "token", MARK ".token2", path);
    case_expect_found(&c, "ENVIRONMENT", KEY, TOKEN, FUTURE_MS,
                      "the web identity of the environment");
    case_expect_request(&c, 3, "&RoleSessionName=me&WebIdentityToken=" MARK ".token2");
    case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS, "STS refuses the role: InvalidIdentityToken");
    temp_dir_put(&c.dir, "token", "\n" MARK, path);
    case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS, "/token is empty");
    case_set(&c, "AWS_WEB_IDENTITY_TOKEN_FILE", c.dir.path);
    case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS, " is not a regular file");
    case_end(&c);
}
