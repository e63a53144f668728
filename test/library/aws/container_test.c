/* container_test.c - credentials of a container: ECS and EKS Pod Identity. */
#include "support/testing.h"

#include <sys/resource.h>

#include "support/credentials_case.h"

#define GOOD                                                                                       \
    "{\"RoleArn\":\"arn\",\"AccessKeyId\":\"ID\",\"SecretAccessKey\":\"" KEY                       \
    "\",\"Token\":\"" TOKEN "\",\"Expiration\":\"" FUTURE "\",\"AccountId\":\"111122223333\"}"
#define SOURCE     "the container's credentials service"
#define DIGITS_32  "01234567890123456789012345678901"
#define DIGITS_128 DIGITS_32 DIGITS_32 DIGITS_32 DIGITS_32

static char full_uri[128];

static void begin(struct credentials_case *c)
{
    case_serve(c);
    snprintf(full_uri, sizeof(full_uri), "%s/v1/credentials?a=b", c->url);
    case_set(c, "AWS_CONTAINER_CREDENTIALS_FULL_URI", full_uri);
}

TEST(the_whole_of_it)
{
    struct credentials_case c;

    case_begin(&c);
    case_reply(&c, 200, GOOD);
    begin(&c);
    case_set(&c, "http_proxy", "http://127.0.0.1:1");
    case_set(&c, "AWS_CONTAINER_AUTHORIZATION_TOKEN", "Basic " MARK);
    case_expect_found(&c, "ID", KEY, TOKEN, FUTURE_MS, SOURCE);
    assert_string_equal(c.credentials->account_id, "111122223333");
    case_expect_request(&c, 0, "GET /v1/credentials?a=b HTTP/1.1\r\n");
    case_expect_request(&c, 0, "\r\nAuthorization: Basic " MARK "\r\n");
    case_expect_requests(&c, 1);
    case_end(&c);
}

TEST(no_proxy_is_used)
{
    struct credentials_case c;

    case_begin(&c);
    case_reply(&c, 200, GOOD);
    begin(&c);
    assert_int_equal(setenv("http_proxy", "http://127.0.0.1:1", 1), 0);
    assert_int_equal(setenv("ALL_PROXY", "http://127.0.0.1:1", 1), 0);
    case_expect_found(&c, "ID", KEY, TOKEN, FUTURE_MS, SOURCE);
    unsetenv("http_proxy");
    unsetenv("ALL_PROXY");
    case_end(&c);
}

TEST(a_lack_of_descriptors_for_the_token_file_can_be_retried)
{
    struct credentials_case c;
    struct rlimit usual;
    char path[256];

    case_begin(&c);
    case_set(&c, "HOME", ""); /* so that no profile is read first */
    case_set(&c, "AWS_CONTAINER_CREDENTIALS_FULL_URI", "http://127.0.0.1:1/");
    temp_dir_put(&c.dir, "token", "first", path);
    case_set(&c, "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", path);
    assert_int_equal(getrlimit(RLIMIT_NOFILE, &usual), 0);
    assert_int_equal(setrlimit(RLIMIT_NOFILE, &(struct rlimit){0, usual.rlim_max}), 0);
    case_ask(&c);
    assert_int_equal(setrlimit(RLIMIT_NOFILE, &usual), 0);
    assert_int_equal(c.error.status, DDBLOCK_UNAVAILABLE);
    assert_contains(c.error.message, "token cannot be opened: no file descriptor");
    case_end(&c);
}

TEST(the_token_file_wins_and_is_read_each_time)
{
    struct credentials_case c;
    char path[256];

    case_begin(&c);
    case_reply(&c, 200, GOOD);
    case_reply(&c, 200, GOOD);
    begin(&c);
    case_set(&c, "AWS_CONTAINER_AUTHORIZATION_TOKEN", "old");
    temp_dir_put(&c.dir, "token", "first", path);
    case_set(&c, "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", path);
    case_ask(&c);
    case_expect_request(&c, 0, "\r\nAuthorization: first\r\n");
    temp_dir_put(&c.dir, "token", "second", NULL);
    case_ask(&c);
    case_expect_request(&c, 1, "\r\nAuthorization: second\r\n");
    temp_dir_put(&c.dir, "token", MARK "\r\nX-Evil: 1", NULL);
    case_expect_failed(
        &c, DDBLOCK_NO_CREDENTIALS,
        "the authorization token in AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE contains a line break");
    case_set(&c, "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE",
             "/nowhere/"
             "token");
    case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS,
                       "the authorization token file /nowhere/token does not exist");
    case_expect_requests(&c, 2);
    case_end(&c);
}

TEST(what_is_wrong_with_the_addresses)
{
    static const struct {
        const char *name;
        const char *value;
        const char *message;
    } wrong[] = {
        {"AWS_CONTAINER_CREDENTIALS_FULL_URI", "http://example.com/x",
         "AWS_CONTAINER_CREDENTIALS_FULL_URI must begin with https://"},
        {"AWS_CONTAINER_CREDENTIALS_FULL_URI", "http://" MARK "@127.0.0.1/x",
         "AWS_CONTAINER_CREDENTIALS_FULL_URI contains a user name"},
        {"AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "v2/" MARK,
         "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI does not begin with a slash"},
    };

    for (size_t i = 0; i < ARRAY_SIZE(wrong); i++) {
        struct credentials_case c;

        case_begin(&c);
        case_set(&c, wrong[i].name, wrong[i].value);
        case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS, wrong[i].message);
        case_end(&c);
    }
}

TEST(a_fault_is_tried_again_three_times_in_all)
{
    struct credentials_case c;

    case_begin(&c);
    case_reply(&c, 500, MARK);
    case_step(&c, STEP_CLOSE);
    case_reply(&c, 200, GOOD);
    begin(&c);
    case_expect_found(&c, "ID", KEY, TOKEN, FUTURE_MS, SOURCE);
    case_end(&c);

    case_begin(&c);
    case_reply(&c, 429, MARK);
    case_reply(&c, 408, MARK);
    case_reply(&c, 500, "busy");
    begin(&c);
    case_expect_failed(&c, DDBLOCK_UNAVAILABLE, "returns HTTP status 500: busy");
    case_expect_requests(&c, 3);
    case_end(&c);
}

TEST(a_refusal_keeps_its_text_but_not_the_token)
{
    static const struct {
        const char *token;
        const char *body;
        const char *message;
    } refusals[] = {
        {MARK, "no\x1B[1m trust\n", "status 400: no\\x1B[1m trust"},
        {MARK, "token=" MARK " has expired", "status 400: ************ has expired"},
        {"Basic " MARK " ", MARK " is unknown", "status 400: ****** is unknown"},
        {MARK DIGITS_128, "bad token " MARK "012345...", "status 400: bad token ***"},
        {MARK, DIGITS_128 DIGITS_128 DIGITS_128 " with an explicit deny in a session policy",
         "status 400 because of a session policy: 0123"},
    };

    for (size_t i = 0; i < ARRAY_SIZE(refusals); i++) {
        struct credentials_case c;

        case_begin(&c);
        case_reply(&c, 400, refusals[i].body);
        begin(&c);
        case_set(&c, "AWS_CONTAINER_AUTHORIZATION_TOKEN", refusals[i].token);
        case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS, refusals[i].message);
        assert_lacks(c.error.message, "\\x0A");
        case_end(&c);
    }
}

TEST(a_hostile_reply)
{
    static const struct {
        int status;
        const char *body;
        const char *message;
    } wrong[] = {
        {403, GOOD, "returns HTTP status 403"},
        {302, MARK, "returns HTTP status 302"},
        {200, "", "the output of " SOURCE " is not credentials in JSON"},
        {200, "[" MARK, "the output of " SOURCE " is not credentials in JSON"},
        {200, "{\"Code\":\"AssumeRoleUnauthorizedAccess\\u001b\"}",
         SOURCE " returned the code AssumeRoleUnauthorizedAccess\\x1B instead of credentials"},
        {200, "{\"AccessKeyId\":\"ID\",\"SecretAccessKey\":\"" MARK "\\u0000\"}",
         "has no valid SecretAccessKey"},
        {200, "{\"AccessKeyId\":\"ID\\r\\nX: y\",\"SecretAccessKey\":\"" MARK "\"}",
         "the access key id from " SOURCE " contains"},
        {200, "{\"AccessKeyId\":\"ID\",\"SecretAccessKey\":\"" MARK "\",\"Expiration\":1}",
         "has no valid Expiration"},
        {200, "{\"AccessKeyId\":\"ID\",\"SecretAccessKey\":\"" MARK "\",\"AccountId\":\"a.b\"}",
         "the account id from " SOURCE " is not 12 digits"},
        {200, "[]", "the output of " SOURCE " is not credentials in JSON"},
        {200, "{}", "has no valid AccessKeyId"},
        {200, "{\"AccessKeyId\":7,\"SecretAccessKey\":\"" MARK "\"}", "has no valid AccessKeyId"},
        {200, "{\"AccessKeyId\":\"\",\"SecretAccessKey\":\"" MARK "\"}",
         "has no valid AccessKeyId"},
        {200, "{\"AccessKeyId\":\"" DIGITS_128 "9\",\"SecretAccessKey\":\"" MARK "\"}",
         "has no valid AccessKeyId"},
        {200, "{\"AccessKeyId\":\"ID\",\"SecretAccessKey\":\"" MARK "\",\"Token\":[]}",
         "has no valid Token"},
        {200, "{\"AccessKeyId\":\"ID\",\"SecretAccessKey\":\"" MARK "\",\"Expiration\":\"soon\"}",
         "has no valid Expiration"},
        {200,
         "{\"AccessKeyId\":\"ID\",\"SecretAccessKey\":\"" MARK "\",\"AccountId\":\"1\\u0000\"}",
         "has no valid AccountId"},
        {200,
         "{\"AccessKeyId\":\"ID\",\"SecretAccessKey\":\"" MARK "\",\"AccountId\":\"" DIGITS_128
         "\"}",
         "has no valid AccountId"},
        {200, "{\"AccessKeyId\":\"ID\",\"AccessKeyId\":\"ID2\",\"SecretAccessKey\":\"" MARK "\"}",
         "has no valid AccessKeyId"},
    };

    for (size_t i = 0; i < ARRAY_SIZE(wrong); i++) {
        struct credentials_case c;

        case_begin(&c);
        case_reply(&c, wrong[i].status, wrong[i].body);
        begin(&c);
        case_expect_failed(&c, DDBLOCK_NO_CREDENTIALS, wrong[i].message);
        case_expect_requests(&c, 1);
        case_end(&c);
    }
}

TEST(a_token_that_would_end_its_header)
{
    struct credentials_case c;

    case_begin(&c);
    begin(&c);
    case_set(&c, "AWS_CONTAINER_AUTHORIZATION_TOKEN", MARK "\r\nX: y");
    case_expect_failed(
        &c, DDBLOCK_NO_CREDENTIALS,
        "the authorization token in AWS_CONTAINER_AUTHORIZATION_TOKEN contains a line break");
    case_expect_requests(&c, 0);
    case_end(&c);
}

TEST(a_reply_without_end)
{
    struct credentials_case c;

    case_begin(&c);
    for (size_t i = 0; i < 3; i++) {
        c.steps[i] = (struct step){STEP_FLOOD, "HTTP/1.1 200 OK\r\n\r\n"};
    }
    c.step_count = 3;
    begin(&c);
    case_expect_failed(&c, DDBLOCK_UNAVAILABLE, "it is too large");
    case_end(&c);
}

TEST(nobody_listens)
{
    struct credentials_case c;

    case_begin(&c);
    begin(&c);
    http_server_stop(c.server);
    c.server = NULL;
    case_expect_failed(&c, DDBLOCK_UNAVAILABLE, SOURCE ": cannot reach http://127.0.0.1:");
    case_end(&c);
}
