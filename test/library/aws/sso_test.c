/* sso_test.c - credentials of a role in IAM Identity Center, with the token of "aws sso login". */
#include "support/testing.h"

#include <pthread.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/clock.h"
#include "support/credentials_case.h"
#include "wire/timestamp.h"

/* printf %s NAME | sha1sum */
#define SESSION_FILE ".aws/sso/cache/0ad374308c5a4e22f723adf10145eafad7c4031c.json"
#define SESSION                                                                                    \
    "[default]\nsso_session = my-sso\nsso_account_id = 111122223333\nsso_role_name = Role@x+y\n"   \
    "[sso-session my-sso]\nsso_start_url = https://x.awsapps.com/start\nsso_region = eu-west-1\n"
#define LEGACY                                                                                     \
    "[default]\nsso_start_url = https://x.awsapps.com/start\nsso_region = eu-west-1\n"             \
    "sso_account_id = 111122223333\nsso_role_name = Role\n"
#define CACHE(expires)                                                                             \
    "{\"startUrl\": \"https://x.awsapps.com/start\", \"accessToken\": \"" MARK ".old\", "          \
    "\"expiresAt\": \"" expires "\", \"clientId\": \"client\", \"clientSecret\": \"" MARK          \
    ".client\", \"registrationExpiresAt\": \"" FUTURE "\", \"refreshToken\": \"" MARK              \
    ".refresh\", \"region\": \"eu-west-1\"}"
#define PAST "2001-01-01T00:00:00Z"
#define GOOD                                                                                       \
    "{\"roleCredentials\":{\"accessKeyId\":\"ID\",\"secretAccessKey\":\"" KEY                      \
    "\",\"sessionToken\":\"" TOKEN "\",\"expiration\":1795595400000}}"
#define SOURCE "the profile \"default\""
#define LONG   "0123456789012345678901234567890123456789012345678901234567890123" /* 64 */

static void begin(struct credentials_case *c, const char *config)
{
    case_serve(c);
    case_set(c, "AWS_ENDPOINT_URL", c->url);
    case_write(c, ".aws/config", config);
}

TEST(a_session_with_a_good_token)
{
    struct credentials_case c;

    case_begin(&c);
    case_reply(&c, 200, GOOD);
    begin(&c, SESSION);
    case_write(&c, SESSION_FILE, CACHE(FUTURE));
    case_expect_found(&c, "ID", KEY, TOKEN, INT64_C(1795595400000), SOURCE);
    assert_string_equal(c.credentials->account_id, "111122223333");
    case_expect_request(
        &c, 0,
        "GET /federation/credentials?role_name=Role@x%2By&account_id=111122223333 HTTP/1.1\r\n");
    case_expect_request(&c, 0, "\r\nx-amz-sso_bearer_token: " MARK ".old\r\n");
    case_end(&c);
}

TEST(the_older_style)
{
    struct credentials_case c;

    case_begin(&c);
    case_reply(&c, 200, GOOD);
    begin(&c, LEGACY);
    case_write(&c, ".aws/sso/cache/3947de8b16688092197fa616c34e01335f21d256.json",
               "{\"accessToken\": \"" MARK ".legacy\", \"expiresAt\": \"2126-11-25T08:30:00UTC\"}");
    case_expect_found(&c, "ID", KEY, TOKEN, INT64_C(1795595400000), SOURCE);
    case_expect_request(&c, 0, "\r\nx-amz-sso_bearer_token: " MARK ".legacy\r\n");
    case_end(&c);
}

TEST(an_expired_token_is_renewed_and_written_back)
{
    struct credentials_case c;
    char path[256];
    char text[2048] = {0};
    struct stat status;
    FILE *file;

    case_begin(&c);
    case_reply(&c, 200,
               "{\"accessToken\":\"" MARK ".new\",\"expiresIn\":3600,\"refreshToken\":\"" MARK
               ".refresh2\",\"tokenType\":\"Bearer\"}");
    case_reply(&c, 200, GOOD);
    begin(&c, SESSION);
    temp_dir_put(&c.dir, SESSION_FILE, CACHE(PAST), path);
    case_expect_found(&c, "ID", KEY, TOKEN, INT64_C(1795595400000), SOURCE);
    case_expect_request(&c, 0, "POST /token HTTP/1.1\r\n");
    case_expect_request(&c, 0, "\r\nContent-Type: application/json\r\n");
    case_expect_request(&c, 0,
                        "\r\n\r\n{\"grantType\":\"refresh_token\",\"clientId\":\"client\","
                        "\"clientSecret\":\"" MARK ".client\",\"refreshToken\":\"" MARK
                        ".refresh\"}");
    case_expect_request(&c, 1, "\r\nx-amz-sso_bearer_token: " MARK ".new\r\n");

    file = fopen(path, "r");
    assert_non_null(file);
    assert_true(fread(text, 1, sizeof(text) - 1, file) > 0);
    assert_int_equal(fstat(fileno(file), &status), 0);
    fclose(file);
    assert_int_equal(status.st_mode & 0777, 0600);
    assert_contains(text, "{\"startUrl\": \"https://x.awsapps.com/start\", \"region\": "
                          "\"eu-west-1\", \"accessToken\": \"" MARK ".new\", \"expiresAt\": "
                          "\"20");
    assert_contains(text, "\"clientSecret\": \"" MARK ".client\"");
    assert_contains(text, "\"refreshToken\": \"" MARK ".refresh2\"}");
    case_end(&c);
}

TEST(no_token_that_can_be_used)
{
    static const char log_in[] = "log in: aws sso login --sso-session \"my-sso\"";
    struct credentials_case c;

    case_begin(&c);
    case_reply(&c, 400, "{\"error\":\"invalid_grant\",\"x\":\"" MARK "\"}");
    case_reply(&c, 401, MARK);
    case_reply(&c, 403, MARK);
    case_reply(&c, 200, "{" MARK);
    case_reply(&c, 200,
               "{\"roleCredentials\":{\"accessKeyId\":\"ID\",\"secretAccessKey\":\"" KEY
               "\",\"expiration\":\"" FUTURE "\"}}");
    case_reply(&c, 200,
               "{\"roleCredentials\":{\"accessKeyId\":\"ID\",\"secretAccessKey\":\"" KEY
               "\",\"expiration\":-1}}");
    begin(&c, SESSION);
    case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS, log_in);
    case_write(&c, SESSION_FILE, MARK);
    case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS, "cannot be read; log in");
    case_write(&c, SESSION_FILE, CACHE(PAST));
    case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS, "the token of \"aws sso login\" has expired");
    case_expect_requests(&c, 1);
    case_write(&c, SESSION_FILE,
               "{\"accessToken\": \"" MARK "\\n\", \"expiresAt\": \"" FUTURE "\"}");
    case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS, "cannot be read; log in");
    case_write(&c, SESSION_FILE, CACHE(FUTURE));
    case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS, "SSO refuses the token");
    case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS, "HTTP status 403");
    case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS, "is not credentials in JSON");
    case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS, "has no valid expiration");
    case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS, "has no valid expiration");
    case_set(&c, "AWS_ENDPOINT_URL_SSO", "ftp://a");
    case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS, "the endpoint of sso from AWS_ENDPOINT_URL_SSO");
    case_end(&c);
}

static void *renew_in_another_process(void *user)
{
    struct credentials_case *c = user;

    while (http_server_requests(c->server) == 0) {
        (void)usleep(1000);
    }
    case_write(c, SESSION_FILE, CACHE(FUTURE));
    return NULL;
}

/* Two processes renew one token at once: the second is refused, and finds the new one. */
TEST(a_token_that_another_process_renews)
{
    struct credentials_case c;
    pthread_t other;

    case_begin(&c);
    case_reply(&c, 400, "{\"error\":\"invalid_grant\"}");
    case_reply(&c, 200, GOOD);
    begin(&c, SESSION);
    case_write(&c, SESSION_FILE, CACHE(PAST));
    assert_int_equal(pthread_create(&other, NULL, renew_in_another_process, &c), 0);
    case_expect_found(&c, "ID", KEY, TOKEN, INT64_C(1795595400000), SOURCE);
    (void)pthread_join(other, NULL);
    case_expect_request(&c, 1, "\r\nx-amz-sso_bearer_token: " MARK ".old\r\n");
    case_end(&c);
}

/* A network that is down is no reason to log in. */
TEST(a_renewal_that_may_work_later)
{
    struct credentials_case c;

    case_begin(&c);
    for (int i = 0; i < 3; i++) {
        case_reply(&c, 503, MARK);
    }
    case_step(&c, STEP_RESET); /* this may have used up the refresh token, so it is not retried */
    begin(&c, SESSION);
    case_write(&c, SESSION_FILE, CACHE(PAST));
    case_expect_failed(&c, DDBLOCK_UNAVAILABLE, "cannot be renewed: HTTP status 503");
    case_expect_failed(&c, DDBLOCK_UNAVAILABLE,
                       "cannot be renewed: no reply from http://127.0.0.1");
    case_set(&c, "AWS_ENDPOINT_URL_SSO_OIDC", "ftp://a");
    case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS,
                       "cannot be renewed: the endpoint of sso_oidc from");
    case_expect_requests(&c, 4);
    case_end(&c);
}

static void begin_with_expiring_token(struct credentials_case *c)
{
    char soon[TIMESTAMP_SIZE];
    char cache[1024];

    begin(c, SESSION);
    (void)timestamp_write(clock_wall_ms() + 180000, soon);
    (void)snprintf(cache, sizeof(cache), CACHE("%s"), soon);
    case_write(c, SESSION_FILE, cache);
}

TEST(the_renewal_of_a_valid_token_is_retried_after_a_quick_failure)
{
    struct credentials_case c;

    case_begin(&c);
    case_reply(&c, 503, MARK);
    case_reply(&c, 200, "{\"accessToken\":\"" MARK ".new\",\"expiresIn\":3600}");
    case_reply(&c, 200, GOOD);
    begin_with_expiring_token(&c);
    case_expect_found(&c, "ID", KEY, TOKEN, INT64_C(1795595400000), SOURCE);
    case_expect_request(&c, 2, "\r\nx-amz-sso_bearer_token: " MARK ".new\r\n");
    case_end(&c);
}

/* With a slow clock, a token looks valid after it has expired. */
TEST(a_renewal_that_was_put_off_is_made_if_the_token_is_refused)
{
    struct credentials_case c;

    case_begin(&c);
    for (int i = 0; i < 3; i++) {
        case_reply(&c, 503, MARK);
    }
    case_reply(&c, 401, MARK);
    case_reply(&c, 200, "{\"accessToken\":\"" MARK ".new\",\"expiresIn\":3600}");
    case_reply(&c, 200, GOOD);
    begin_with_expiring_token(&c);
    case_expect_found(&c, "ID", KEY, TOKEN, INT64_C(1795595400000), SOURCE);
    case_expect_request(&c, 5, "\r\nx-amz-sso_bearer_token: " MARK ".new\r\n");
    case_end(&c);
}

TEST(a_renewal_without_a_reply_is_not_repeated_if_the_token_is_refused)
{
    struct credentials_case c;

    case_begin(&c);
    case_step(&c, STEP_RESET);
    case_reply(&c, 401, MARK);
    begin_with_expiring_token(&c);
    case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS, "log in again");
    case_expect_requests(&c, 2);
    case_end(&c);
}

TEST(odd_tokens_in_exchange)
{
    static const char *const odd[] = {
        MARK,
        "{\"accessToken\":\"" MARK "\"}",
        "{\"accessToken\":\"" MARK "\",\"expiresIn\":\"3600\"}",
        "{\"accessToken\":\"" MARK "\",\"expiresIn\":-1}",
        "{\"accessToken\":\"" MARK "\",\"expiresIn\":9223372036854775807}",
        "{\"accessToken\":\"" MARK "\",\"expiresIn\":999999999999}",
        "{\"expiresIn\":3600}",
    };
    enum { COUNT = ARRAY_SIZE(odd) };
    struct credentials_case c;

    case_begin(&c);
    for (size_t i = 0; i < COUNT; i++) {
        case_reply(&c, 200, odd[i]);
    }
    begin(&c, SESSION);
    case_write(&c, SESSION_FILE, CACHE(PAST));
    for (size_t i = 0; i < COUNT; i++) {
        case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS, "has expired; log in");
    }
    case_expect_requests(&c, COUNT);
    case_end(&c);
}

TEST(caches_that_nothing_can_be_done_with)
{
    static const struct {
        const char *cache;
        const char *message;
    } odd[] = {
        {"[]", "cannot be read; log in"},
        {"{\"accessToken\":\"" MARK "\",\"expiresAt\":1}", "has expired; log in"},
        {"{\"clientId\":\"c\",\"clientSecret\":\"" MARK "\",\"registrationExpiresAt\":\"" FUTURE
         "\"}",
         "has expired; log in"},
        {"{\"clientId\":\"c\",\"clientSecret\":\"" MARK "\",\"refreshToken\":\"" MARK
         "\",\"registrationExpiresAt\":\"" PAST "\"}",
         "has expired; log in"},
    };
    struct credentials_case c;

    case_begin(&c);
    begin(&c, SESSION);
    for (size_t i = 0; i < ARRAY_SIZE(odd); i++) {
        case_write(&c, SESSION_FILE, odd[i].cache);
        case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS, odd[i].message);
    }
    case_expect_requests(&c, 0);
    case_write(&c, ".aws/config", LEGACY);
    case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS, "log in: aws sso login --profile \"default\"");
    case_set(&c, "AWS_CONFIG_FILE", c.dir.file);
    temp_dir_write(&c.dir, LEGACY);
    case_set(&c, "HOME", "");
    case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS, "cannot be found without HOME");
    case_end(&c);
}

TEST(settings_that_are_missing)
{
    static const struct {
        const char *config;
        const char *message;
    } wrong[] = {
        {"[default]\nsso_session = s\nsso_role_name = r\n", "no valid sso_account_id"},
        {"[default]\nsso_session = s\nsso_account_id = 111122223333\n", "no valid sso_role_name"},
        {"[default]\nsso_session = s\nsso_account_id = 111122223333\nsso_role_name = a&b\n",
         "no valid sso_role_name"},
        {"[default]\nsso_session = s\nsso_account_id = 111122223333\nsso_role_name = r\n",
         "has an sso_session that does not exist: \"s\""},
        {"[default]\nsso_session = s\nsso_account_id = 111122223333\nsso_role_name = r\n"
         "[sso-session S]\n",
         "does not exist: \"s\", but [sso-session S] is in the config file: names are"},
        {"[default]\nsso_session = s\nsso_account_id = 111122223333\nsso_role_name = r\n"
         "[sso-session s]\n",
         "no valid sso_start_url in its sso-session"},
        {"[default]\nsso_start_url = s\nsso_account_id = 111122223333\nsso_role_name = r\n",
         "no valid sso_region"},
        {"[default]\nsso_start_url = s\nsso_account_id = 111122223333\nsso_role_name = r\n"
         "sso_region = evil.example/\n",
         "no valid sso_region"},
        {"[default]\nsso_session = s\nsso_account_id = 1111.2222.33\nsso_role_name = r\n",
         "no valid sso_account_id"},
        {"[default]\nsso_session = s\nsso_account_id = 111122223333\nsso_role_name = " LONG LONG
         "r\n",
         "no valid sso_role_name"},
    };

    for (size_t i = 0; i < ARRAY_SIZE(wrong); i++) {
        struct credentials_case c;

        case_begin(&c);
        case_write(&c, ".aws/config", wrong[i].config);
        case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS, wrong[i].message);
        case_end(&c);
    }
}
