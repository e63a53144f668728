/* login_test.c - credentials of a profile from "aws login". A script stands in for the AWS CLI. */
#include "support/testing.h"

#include <sys/stat.h>

#include "support/credentials_case.h"

#define LOGIN "login_session = arn:aws:iam::111122223333:user/a\n"
#define PRINT(id)                                                                                  \
    "echo '{\"Version\":1,\"AccessKeyId\":\"" id "\",\"SecretAccessKey\":\"" KEY                   \
    "\",\"SessionToken\":\"" TOKEN "\",\"Expiration\":\"" FUTURE "\"}'\n"
#define SOURCE "the AWS CLI for the profile \"default\""
#define REMEDY "; login_session needs a current \"aws login\", and the AWS CLI 2.32 or later"

static void begin(struct credentials_case *c, const char *config)
{
    case_begin(c);
    case_write(c, ".aws/config", config);
    assert_int_equal(setenv("PATH", c->dir.path, 1), 0);
}

/* Installs an aws that prints credentials if a condition of the shell holds. */
static void install_cli(struct credentials_case *c, const char *condition)
{
    char script[1024];
    char path[256];

    snprintf(script, sizeof(script), "#!/bin/sh\n%s || exit 253\n" PRINT("LOGIN"), condition);
    temp_dir_put(&c->dir, "aws", script, path);
    assert_int_equal(chmod(path, 0700), 0);
}

static void expect_login_if(struct credentials_case *c, const char *condition)
{
    install_cli(c, condition);
    case_expect_found(c, "LOGIN", KEY, TOKEN, FUTURE_MS, SOURCE);
}

/* Gives the chain a later source that has credentials. */
static void serve_container(struct credentials_case *c)
{
    case_reply(c, 200,
               "{\"AccessKeyId\":\"CONTAINER\",\"SecretAccessKey\":\"" KEY "\",\"Token\":\"" TOKEN
               "\",\"Expiration\":\"" FUTURE "\"}");
    case_serve(c);
    case_set(c, "AWS_CONTAINER_CREDENTIALS_FULL_URI", c->url);
}

TEST(the_name_of_the_profile_meets_no_shell)
{
    struct credentials_case c;

    begin(&c, "[profile \"-it's $mine\"]\n" LOGIN);
    c.options.profile = "-it's $mine";
    install_cli(&c, "IFS=,; [ \"$*\" = \"configure,export-credentials,--format=process,"
                    "--no-cli-auto-prompt,--profile=-it's \\$mine,--region=us-east-1\" ]");
    case_expect_found(&c, "LOGIN", KEY, TOKEN, FUTURE_MS,
                      "the AWS CLI for the profile \"-it's $mine\"");
    case_end(&c);
}

TEST(the_region_of_the_profile_comes_first)
{
    struct credentials_case c;

    begin(&c, "[default]\n" LOGIN "region = eu-west-1\n");
    c.options.region = "eu-west-2";
    expect_login_if(&c, "[ $6 = --region=eu-west-1 ]");
    case_write(&c, ".aws/config", "[default]\n" LOGIN);
    expect_login_if(&c, "[ $6 = --region=eu-west-2 ]");
    c.options.region = "eu west";
    case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS, "is not a region");
    case_end(&c);
}

TEST(the_cli_reads_the_files_of_the_store)
{
    struct credentials_case c;

    begin(&c, "[default]\n" LOGIN);
    case_set(&c, "AWS_SHARED_CREDENTIALS_FILE", "/dev/null");
    assert_int_equal(setenv("AWS_CONFIG_FILE", "/set/later", 1), 0);
    expect_login_if(&c, "[ \"$HOME $AWS_CONFIG_FILE $AWS_SHARED_CREDENTIALS_FILE\" = "
                        "\"$PATH ~/.aws/config /dev/null\" ]");
    case_end(&c);
}

TEST(an_old_cli_cannot_use_the_role_of_the_machine)
{
    struct credentials_case c;

    begin(&c, "[default]\n" LOGIN);
    assert_int_equal(setenv("AWS_EC2_METADATA_DISABLED", "false", 1), 0);
    assert_int_equal(setenv("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "set", 1), 0);
    assert_int_equal(setenv("AWS_CONTAINER_CREDENTIALS_FULL_URI", "set", 1), 0);
    expect_login_if(&c, "[ $AWS_EC2_METADATA_DISABLED$AWS_CONTAINER_CREDENTIALS_RELATIVE_URI"
                        "$AWS_CONTAINER_CREDENTIALS_FULL_URI = true ]");
    case_end(&c);
}

TEST(everything_else_in_the_profile_comes_first)
{
    struct credentials_case c;

    begin(&c, "[default]\n" LOGIN KEYS);
    install_cli(&c, "true");
    case_expect_found(&c, "BASE", KEY, NULL, -1, "the profile \"default\"");
    case_write(&c, ".aws/config", "[default]\n" LOGIN "credential_process = " PRINT("PROCESS"));
    case_expect_found(&c, "PROCESS", KEY, TOKEN, FUTURE_MS,
                      "the credential_process of the profile \"default\"");
    case_write(&c, ".aws/config", "[default]\n" LOGIN "sso_session = s\nsso_account_id = 1\n");
    case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS, "sso");
    case_write(&c, ".aws/config", "[default]\n" LOGIN "role_arn = r\n");
    case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS, "has role_arn");
    case_end(&c);
}

TEST(a_profile_without_a_login_leads_to_the_next_source)
{
    struct credentials_case c;

    begin(&c, "[default]\n[profile other]\n" LOGIN);
    install_cli(&c, "true");
    serve_container(&c);
    case_expect_found(&c, "CONTAINER", KEY, TOKEN, FUTURE_MS,
                      "the container's credentials service");
    case_end(&c);
}

TEST(a_failure_names_the_remedy_and_ends_the_search)
{
    struct credentials_case c;

    begin(&c, "[default]\n" LOGIN);
    serve_container(&c);
    case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS, SOURCE " failed with exit status 127" REMEDY);
    install_cli(&c, "false");
    case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS, SOURCE " failed with exit status 253" REMEDY);
    case_expect_requests(&c, 0);
    case_end(&c);
}

TEST(a_login_can_be_the_source_of_a_role)
{
    struct credentials_case c;

    begin(&c, "[default]\nrole_arn = r\nsource_profile = me\n[profile me]\n" LOGIN);
    install_cli(&c, "[ $5 = --profile=me ]");
    case_reply(&c, 200,
               "<Credentials><AccessKeyId>ROLE</AccessKeyId><SecretAccessKey>" KEY
               "</SecretAccessKey><SessionToken>" TOKEN "</SessionToken><Expiration>" FUTURE
               "</Expiration></Credentials>");
    case_serve(&c);
    case_set(&c, "AWS_ENDPOINT_URL_STS", c.url);
    case_expect_found(&c, "ROLE", KEY, TOKEN, FUTURE_MS, "the profile \"default\"");
    case_expect_request(&c, 0, "Credential=LOGIN/");
    case_end(&c);
}
