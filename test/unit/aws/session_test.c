/* session_test.c - keys that come, expire and are refused, and what is signed with them. */
#include "support/testing.h"

#include <stdatomic.h>
#include <time.h>
#include <unistd.h>

#include "base/clock.h"
#include "support/fake_source.h"
#include "unit/aws/session_case.h"

static const ddblock_dynamodb_options no_options;

/* By how much our clocks are ahead of the real ones: the wall clock, and all others. */
static atomic_llong wall_ahead_s;
static atomic_llong ahead_s;

int __real_clock_gettime(clockid_t clock, struct timespec *now);
int __wrap_clock_gettime(clockid_t clock, struct timespec *now);

/* Lets a test set the clocks. */
int __wrap_clock_gettime(clockid_t clock, struct timespec *now)
{
    int rc = __real_clock_gettime(clock, now);

    now->tv_sec += clock == CLOCK_REALTIME ? wall_ahead_s : ahead_s;
    return rc;
}

/* The header of this name in the lines; NULL if it is not there. */
static const char *header(const char *const *headers, const char *name)
{
    size_t size = strlen(name);

    for (size_t i = 0; headers[i] != NULL; i++) {
        if (strncmp(headers[i], name, size) == 0 && strncmp(headers[i] + size, ": ", 2) == 0) {
            return headers[i] + size + 2;
        }
    }
    return NULL;
}

static void take_warning(void *user, ddblock_log_level level, const char *message)
{
    if (level == DDBLOCK_LOG_WARNING) {
        snprintf(user, 256, "%s", message);
    }
}

TEST(keys_that_are_about_to_expire_are_told_at_the_start)
{
    char warning[256] = "";
    const ddblock_dynamodb_options options = {
        .region = "eu-west-1", .log = take_warning, .log_user = warning};
    struct aws_session *session;

    session = opened(&options,
                     FAKE_ENVIRONMENT(KEYS, "AWS_CREDENTIAL_EXPIRATION", "2001-09-09T01:46:40Z"));
    assert_contains(warning, "the keys from the environment expired ");
    aws_session_destroy(session, false);
    wall_ahead_s = 1000000000 - clock_wall_ms() / 1000 - 60;
    session = opened(&options,
                     FAKE_ENVIRONMENT(KEYS, "AWS_CREDENTIAL_EXPIRATION", "2001-09-09T01:46:40Z"));
    assert_contains(warning, "and nothing renews them: any lock still held at that time");
    aws_session_destroy(session, false);
    warning[0] = '\0';
    session = opened(&options,
                     FAKE_ENVIRONMENT(KEYS, "AWS_CREDENTIAL_EXPIRATION", "2001-09-09T02:46:40Z"));
    assert_string_equal(warning, "");
    aws_session_destroy(session, false);
    wall_ahead_s = 0;
}

TEST(half_a_pair_or_a_bad_key_is_no_session)
{
    expect_refused(&(ddblock_dynamodb_options){.region = "local"},
                   FAKE_ENVIRONMENT("AWS_SECRET_ACCESS_KEY", SECRET), DDBLOCK_NO_CREDENTIALS,
                   "AWS_ACCESS_KEY_ID");
    expect_refused(&(ddblock_dynamodb_options){.region = "local"},
                   FAKE_ENVIRONMENT("AWS_ACCESS_KEY_ID", "ID", "AWS_SECRET_ACCESS_KEY", " " SECRET),
                   DDBLOCK_NO_CREDENTIALS, "secret access key");
}

/* A session whose keys the fake source has. */
static struct aws_session *opened_on(struct fake_source *source,
                                     const struct environment *environment)
{
    ddblock_dynamodb_options options = {.region = "eu-west-1"};
    struct aws_session *session = NULL;

    fake_source_set(source, &options);
    assert_int_equal(aws_session_open_in(&options, environment, &session, NULL), DDBLOCK_OK);
    return session;
}

/* Waits until the session is in another state than waiting. */
static enum aws_state settled(struct aws_session *session, ddblock_error *error)
{
    enum aws_state state;

    while ((state = aws_session_state(session, error)) == AWS_WAITING) {
        (void)usleep(1000);
    }
    return state;
}

TEST(keys_are_fetched_when_they_are_needed)
{
    struct fake_source *source = fake_source_create();
    struct aws_session *session = opened_on(source, FAKE_ENVIRONMENT(NULL));
    const char *const *headers = NULL;

    fake_source_give(source, "FETCHED", 3600 * 1000, "111122223333");
    assert_string_equal(aws_session_url(session), "https://dynamodb.eu-west-1.amazonaws.com");
    assert_null(aws_session_describe(session).credentials_from);
    assert_int_equal(fake_source_asked(source), 0);
    aws_session_ask(session);
    assert_int_equal(settled(session, NULL), AWS_READY);
    assert_int_equal(aws_session_generation(session), 1);
    assert_string_equal(aws_session_url(session),
                        "https://111122223333.ddb.eu-west-1.amazonaws.com");
    assert_int_equal(aws_session_sign(session, "T", bytes_from("{}", 2), &headers, NULL),
                     DDBLOCK_OK);
    assert_contains(header(headers, "Authorization"), "Credential=FETCHED/");
    assert_string_equal(header(headers, "Host"), "111122223333.ddb.eu-west-1.amazonaws.com");
    assert_string_equal(aws_session_describe(session).credentials_from, "the program's function");
    /* AWS refuses keys that were fetched a moment ago: there are no better ones. */
    assert_false(aws_session_credentials_refused(session, 1, AWS_REFUSAL_UNKNOWN_KEY, false));
    assert_int_equal(aws_session_state(session, NULL), AWS_READY);
    /* A request that was signed with older keys can be tried with these. */
    assert_true(aws_session_credentials_refused(session, 0, AWS_REFUSAL_UNKNOWN_KEY, false));
    assert_int_equal(fake_source_asked(source), 1);
    aws_session_destroy(session, false);
}

TEST(a_failure_is_logged_only_if_no_call_reports_it)
{
    char warning[256] = "";
    ddblock_dynamodb_options options = {
        .region = "eu-west-1", .log = take_warning, .log_user = warning};
    struct fake_source *source = fake_source_create();
    struct aws_session *session;
    ddblock_error error = {0};

    fake_source_set(source, &options);
    session = opened(&options, FAKE_ENVIRONMENT(NULL));
    fake_source_refuse(source, DDBLOCK_NO_CREDENTIALS, "the role is gone");
    fake_source_refuse(source, DDBLOCK_NO_CREDENTIALS, "the role is still gone");
    aws_session_ask(session);
    assert_int_equal(settled(session, &error), AWS_FAILED);
    assert_string_equal(warning, "");
    aws_session_ask(session);
    assert_int_equal(settled(session, NULL), AWS_FAILED);
    assert_string_equal(warning, "no new credentials: the role is still gone");
    aws_session_destroy(session, false);
}

TEST(a_source_that_fails_is_asked_again)
{
    struct fake_source *source = fake_source_create();
    struct aws_session *session = opened_on(source, FAKE_ENVIRONMENT(NULL));
    ddblock_error error = {0};

    fake_source_refuse(source, DDBLOCK_NO_CREDENTIALS, "the role is gone");
    fake_source_give(source, "FETCHED", -1, NULL);
    aws_session_ask(session);
    assert_int_equal(settled(session, &error), AWS_FAILED);
    assert_int_equal(error.status, DDBLOCK_NO_CREDENTIALS);
    assert_string_equal(error.message, "the role is gone");
    aws_session_ask(session);
    assert_int_equal(settled(session, NULL), AWS_READY);
    aws_session_ask(session);
    assert_int_equal(fake_source_asked(source), 2);
    aws_session_destroy(session, false);
}

TEST(keys_without_an_account_are_of_no_use_where_one_is_required)
{
    struct fake_source *source = fake_source_create();
    struct aws_session *session =
        opened_on(source, FAKE_ENVIRONMENT("AWS_ACCOUNT_ID_ENDPOINT_MODE", "required"));
    ddblock_error error = {0};

    fake_source_give(source, "FETCHED", -1, NULL);
    aws_session_ask(session);
    assert_int_equal(settled(session, &error), AWS_FAILED);
    assert_int_equal(error.status, DDBLOCK_INVALID);
    assert_contains(error.message, "AWS_ACCOUNT_ID");
    aws_session_destroy(session, false);
}

TEST(the_headers)
{
    struct aws_session *session =
        opened(&no_options, FAKE_ENVIRONMENT(KEYS, "AWS_ENDPOINT_URL", "http://[::1]:8000"));
    const char *const *headers = NULL;
    const char *authorization;

    assert_int_equal(aws_session_sign(session, "GetItem", bytes_from("{}", 2), &headers, NULL),
                     DDBLOCK_OK);
    assert_string_equal(header(headers, "Content-Type"), "application/x-amz-json-1.0");
    assert_string_equal(header(headers, "Host"), "[::1]:8000");
    assert_string_equal(header(headers, "X-Amz-Target"), "DynamoDB_20120810.GetItem");
    assert_int_equal(strlen(header(headers, "X-Amz-Date")), 16);
    assert_null(header(headers, "X-Amz-Security-Token"));
    authorization = header(headers, "Authorization");
    assert_memory_equal(authorization, "AWS4-HMAC-SHA256 Credential=AKID/", 33);
    assert_memory_equal(authorization + 33, header(headers, "X-Amz-Date"), 8);
    assert_contains(authorization, "/us-east-1/dynamodb/aws4_request, SignedHeaders="
                                   "content-type;host;x-amz-date;x-amz-target, Signature=");
    aws_session_destroy(session, false);
}

TEST(the_headers_with_a_token)
{
    struct aws_session *session = opened(
        &no_options, FAKE_ENVIRONMENT(KEYS, "AWS_REGION", "eu-west-1", "AWS_SESSION_TOKEN", TOKEN));
    const char *const *headers = NULL;
    size_t count = 0;

    assert_int_equal(aws_session_sign(session, "T", bytes_from("{}", 2), &headers, NULL),
                     DDBLOCK_OK);
    assert_string_equal(header(headers, "X-Amz-Security-Token"), TOKEN);
    assert_string_equal(header(headers, "Host"), "dynamodb.eu-west-1.amazonaws.com");
    assert_contains(header(headers, "Authorization"), "x-amz-security-token");
    while (headers[count] != NULL) {
        assert_lacks(headers[count++], SECRET);
    }
    assert_int_equal(count, 6);
    aws_session_destroy(session, false);
}

/* The date that the session signs, as "YYYYMMDD". */
static void signed_day(struct aws_session *session, char day[9])
{
    const char *const *headers = NULL;

    assert_int_equal(aws_session_sign(session, "T", bytes_from(NULL, 0), &headers, NULL),
                     DDBLOCK_OK);
    memcpy(day, header(headers, "X-Amz-Date"), 8);
    day[8] = '\0';
}

TEST(the_servers_date_corrects_ours)
{
    const int64_t noon = INT64_C(1440936000000); /* 2015-08-30 12:00 */
    struct aws_session *session =
        opened(&no_options, FAKE_ENVIRONMENT(KEYS, "AWS_REGION", "eu-west-1"));
    char day[9];

    aws_session_learn_date(session, noon);
    signed_day(session, day);
    assert_string_equal(day, "20150830");
    aws_session_learn_date(session, -1); /* no Date came: what was learnt stays */
    signed_day(session, day);
    assert_string_equal(day, "20150830");
    aws_session_learn_date(session, INT64_MAX); /* nonsense */
    signed_day(session, day);
    assert_string_equal(day, "20150830");
    aws_session_learn_date(session, clock_wall_ms());
    signed_day(session, day);
    assert_true(strcmp(day, "20240101") > 0);
    aws_session_destroy(session, false);
}

TEST(a_wall_clock_that_is_none)
{
    const int64_t now_ms = clock_wall_ms();
    struct aws_session *session =
        opened(&no_options, FAKE_ENVIRONMENT(KEYS, "AWS_REGION", "eu-west-1"));
    const char *const *headers = NULL;
    ddblock_error error = {0};
    char day[9];

    wall_ahead_s = -now_ms / 1000 - 86400; /* the last day of 1969 */
    assert_int_equal(aws_session_sign(session, "T", bytes_from(NULL, 0), &headers, &error),
                     DDBLOCK_INTERNAL);
    assert_contains(error.message, "before 1970");
    aws_session_learn_date(session, now_ms);
    signed_day(session, day);
    assert_true(strcmp(day, "20240101") > 0);
    assert_true(aws_session_skew_differs(session, 0));
    wall_ahead_s = INT64_C(253000000000) - now_ms / 1000; /* 9987; corrected, after 9999 */
    signed_day(session, day);
    assert_memory_equal(day, "9987", 4);
    wall_ahead_s = 0;
    aws_session_destroy(session, false);
}

static void count(void *user)
{
    atomic_fetch_add((atomic_int *)user, 1);
}

TEST(keys_that_aws_refuses_are_replaced)
{
    struct fake_source *source = fake_source_create();
    struct aws_session *session = opened_on(source, FAKE_ENVIRONMENT(NULL));
    atomic_int changes = 0;

    aws_session_notify(session, count, &changes);
    fake_source_give(source, "FIRST", -1, NULL);
    fake_source_give(source, "SECOND", -1, NULL);
    aws_session_ask(session);
    assert_int_equal(settled(session, NULL), AWS_READY);
    fake_source_hold(source, true);
    ahead_s = 10;
    assert_true(aws_session_credentials_refused(session, 1, AWS_REFUSAL_UNKNOWN_KEY, false));
    assert_true(aws_session_credentials_refused(session, 1, AWS_REFUSAL_UNKNOWN_KEY, false));
    assert_int_equal(aws_session_state(session, NULL), AWS_WAITING);
    fake_source_hold(source, false);
    assert_int_equal(settled(session, NULL), AWS_READY);
    assert_int_equal(aws_session_generation(session), 2);
    assert_int_equal(changes, 2);
    ahead_s = 0;
    aws_session_destroy(session, false);
}

TEST(a_refusal_is_logged_once_for_each_key)
{
    char warning[256] = "";
    ddblock_dynamodb_options options = {
        .region = "eu-west-1", .log = take_warning, .log_user = warning};
    static const char *const keys[] = {"FIRST", "FIRST", "SECOND", "THIRD"};
    struct fake_source *source = fake_source_create();
    struct aws_session *session;

    fake_source_set(source, &options);
    session = opened(&options, FAKE_ENVIRONMENT(NULL));
    for (size_t i = 0; i < ARRAY_SIZE(keys); i++) {
        fake_source_give(source, keys[i], -1, NULL);
    }
    aws_session_ask(session);
    assert_int_equal(settled(session, NULL), AWS_READY);
    for (uint64_t generation = 1; generation < ARRAY_SIZE(keys); generation++) {
        warning[0] = '\0';
        ahead_s += 10;
        assert_true(
            aws_session_credentials_refused(session, generation, AWS_REFUSAL_UNKNOWN_KEY, false));
        assert_int_equal(settled(session, NULL), AWS_READY);
        assert_int_equal(strstr(warning, "no longer accepts") != NULL, generation != 2);
    }
    ahead_s = 0;
    aws_session_destroy(session, false);
}

/* Only the wall clock shows that a day has passed. */
TEST(keys_are_replaced_at_once_after_a_snapshot_is_restored)
{
    struct fake_source *source = fake_source_create();
    struct aws_session *session = opened_on(source, FAKE_ENVIRONMENT(NULL));

    fake_source_give(source, "FIRST", 3600 * 1000, NULL);
    fake_source_give(source, "SECOND", -1, NULL);
    aws_session_ask(session);
    assert_int_equal(settled(session, NULL), AWS_READY);
    wall_ahead_s = 86400;
    assert_true(aws_session_credentials_refused(session, 1, AWS_REFUSAL_UNKNOWN_KEY, false));
    assert_int_equal(settled(session, NULL), AWS_READY);
    assert_int_equal(aws_session_generation(session), 2);
    /* The new keys are recent by both clocks. */
    assert_false(aws_session_credentials_refused(session, 2, AWS_REFUSAL_UNKNOWN_KEY, false));
    wall_ahead_s = 0;
    aws_session_destroy(session, false);
}

/* The clock is behind while the keys come, so that the kernel's timer for their renewal is over at
 * once, and then steps over that time. */
TEST(keys_are_renewed_before_they_expire)
{
    struct fake_source *source = fake_source_create();
    struct aws_session *session = opened_on(source, FAKE_ENVIRONMENT(NULL));

    ahead_s = -60;
    fake_source_give(source, "FIRST", 20 * 1000, NULL);
    fake_source_give(source, "SECOND", -1, NULL);
    aws_session_ask(session);
    assert_int_equal(settled(session, NULL), AWS_READY);
    assert_int_equal(aws_session_generation(session), 1);
    ahead_s = 0;
    while (aws_session_generation(session) == 1) {
        assert_int_equal(aws_session_state(session, NULL), AWS_READY);
        (void)usleep(1000);
    }
    aws_session_destroy(session, false);
}

TEST(keys_at_hand_are_all_there_is)
{
    struct aws_session *session =
        opened(&no_options, FAKE_ENVIRONMENT(KEYS, "AWS_REGION", "eu-west-1"));

    aws_session_notify(session, NULL, NULL);
    aws_session_ask(session);
    assert_int_equal(aws_session_state(session, NULL), AWS_READY);
    assert_false(aws_session_credentials_refused(session, aws_session_generation(session),
                                                 AWS_REFUSAL_UNKNOWN_KEY, false));
    aws_session_destroy(session, false);
}

TEST(the_environment_of_the_process)
{
    const ddblock_dynamodb_options options = {.access_key_id = "ID", .secret_access_key = SECRET};
    struct aws_session *session = NULL;

    assert_int_equal(setenv("AWS_ENDPOINT_URL_DYNAMODB", "http://process.test", 1), 0);
    assert_int_equal(aws_session_open(&options, &session, NULL), DDBLOCK_OK);
    assert_string_equal(aws_session_url(session), "http://process.test");
    aws_session_destroy(session, false);
    aws_session_destroy(NULL, false);
}
