/* credentials_test.c - every source of credentials again with the first allocation failing, the
 * second, and so on, and with each system call. It must end with the right credentials or a
 * clean error, and never continue with another source. */
#include "aws/session.h"
#include "support/certificate.h"
#include "support/credentials_case.h"
#include "support/testing.h"
#include "faults/torture/allocations.h"
#include "faults/torture/parallel.h"
#include "faults/torture/scenarios.h"
#include "aws/home.h"
#include "faults/torture/system_calls.h"

#include <errno.h>
#include <time.h>

#define STS                                                                                        \
    "<R><AssumedRoleUser><Arn>arn:aws:sts::111122223333:assumed-role/r/s</Arn></AssumedRoleUser>"  \
    "<Credentials><AccessKeyId>ID</AccessKeyId><SecretAccessKey>" KEY "</SecretAccessKey>"         \
    "<SessionToken>" TOKEN "</SessionToken><Expiration>" FUTURE "</Expiration></Credentials></R>"
#define JSON                                                                                       \
    "{\"Version\":1,\"AccessKeyId\":\"ID\",\"SecretAccessKey\":\"" KEY                             \
    "\",\"Expiration\":\"" FUTURE "\",\"AccountId\":\"111122223333\"}"
#define SSO                                                                                        \
    "{\"roleCredentials\":{\"accessKeyId\":\"ID\",\"secretAccessKey\":\"" KEY                      \
    "\",\"sessionToken\":\"" TOKEN "\",\"expiration\":1795595400000}}"
#define ROLE                                                                                       \
    "[default]\nrole_arn=r\nsource_profile=b\nexternal_id=e\n[profile b]\naws_access_key_id=B\n"   \
    "aws_secret_access_key=" KEY "\naws_session_token=" TOKEN "\n"

enum { REPLIES = 8 };

struct way {
    const char *name;
    const char *config;
    const char *url_variable;     /* set to the server's URL */
    const char *token_variable;   /* set to the name of a file with a token */
    const char *replies[REPLIES]; /* the last one again and again */
    bool tls;
    bool last; /* if no server answers, all were asked */
};

static const struct way ways[] = {
    {.name = "keys",
     .config = "[default]\naws_access_key_id=ID\naws_secret_access_key=" KEY
               "\naws_account_id=111122223333\n"},
    {.name = "role", .config = ROLE, .url_variable = "AWS_ENDPOINT_URL", .replies = {STS}},
    {.name = "role by TLS",
     .config = ROLE,
     .url_variable = "AWS_ENDPOINT_URL",
     .replies = {STS},
     .tls = true},
    {.name = "process", .config = "[default]\ncredential_process=printf '%s' '" JSON "'\n"},
    {.name = "sso",
     .config = "[default]\nsso_session=s\nsso_account_id=111122223333\nsso_role_name=r\n"
               "[sso-session s]\nsso_start_url=u\nsso_region=eu-west-1\n",
     .url_variable = "AWS_ENDPOINT_URL",
     .replies = {"{\"accessToken\":\"" MARK "\",\"expiresIn\":3600}", SSO}},
    {.name = "web identity",
     .config = "[profile other]\n",
     .url_variable = "AWS_ENDPOINT_URL_STS",
     .token_variable = "AWS_WEB_IDENTITY_TOKEN_FILE",
     .replies = {STS}},
    {.name = "container",
     .config = "[default]\nregion=eu-west-1\n",
     .url_variable = "AWS_CONTAINER_CREDENTIALS_FULL_URI",
     .token_variable = "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE",
     .replies = {JSON}},
    {.name = "instance",
     .config = "[default]\nregion=eu-west-1\n",
     .url_variable = "AWS_EC2_METADATA_SERVICE_ENDPOINT",
     .replies = {"t", "role", JSON},
     .last = true},
};

enum { WAYS = ARRAY_SIZE(ways) };

/* The answer that renews an expired token of the session "s". */
static const char cache[] =
    "{\"accessToken\":\"" MARK "\",\"expiresAt\":\"2001-01-01T00:00:00Z\",\"clientId\":\"c\","
    "\"clientSecret\":\"" MARK "\",\"registrationExpiresAt\":\"" FUTURE
    "\",\"refreshToken\":\"" MARK "\"}";

/* Only for a credential_process. */
static const struct mishap spawning[] = {
    {"posix_spawn", EAGAIN},
    {"posix_spawn_file_actions_adddup2", ENOMEM},
    {NULL, 0},
};

static struct temp_dir dir; /* of the certificate */
static char certificate_with_key[sizeof(dir.file) + 4];

/* Replaces libc's: there is no wait between two tries. */
int nanosleep(const struct timespec *time, struct timespec *rest)
{
    (void)time;
    (void)rest;
    return 0;
}

static void prepare(struct credentials_case *c, const struct way *way)
{
    const char *reply = NULL;

    case_begin(c);
    for (size_t i = 0; i < REPLIES; i++) {
        reply = way->replies[i] != NULL ? way->replies[i] : reply;
        case_reply(c, 200, reply != NULL ? reply : "");
    }
    if (way->tls) {
        c->certificate_file = certificate_with_key;
        c->options.ca_file = dir.file;
    }
    case_serve(c);
    case_write(c, ".aws/config", way->config);
    /* printf %s s | sha1sum */
    case_write(c, ".aws/sso/cache/a0f1490a20d0211c997b44bc357e1972deab8ae3.json", cache);
    temp_dir_write(&c->dir, MARK);
    case_set(c, "AWS_ROLE_ARN", "r");
    if (way->url_variable != NULL) {
        case_set(c, way->url_variable, c->url);
    }
    if (way->token_variable != NULL) {
        case_set(c, way->token_variable, c->dir.file);
    }
    if (way->last) {
        case_set(c, "AWS_EC2_METADATA_DISABLED", "false");
    }
}

static void expect_same(const char *text, const char *expected)
{
    assert_int_equal(text != NULL, expected != NULL);
    if (text != NULL) {
        assert_string_equal(text, expected);
    }
}

/* A clean error, of a source that was meant to have credentials. */
static void check_failure(const struct credentials_case *c, const struct way *way,
                          const struct mishap *mishap)
{
    /* A file that may not be seen is none. */
    bool may_be_absent = way->last || (mishap != NULL && mishap->error == EACCES);

    assert_null(c->credentials);
    assert_true(c->answer == CREDENTIALS_FAILED || may_be_absent);
    assert_int_not_equal(c->error.message[0], '\0');
    assert_lacks(c->error.message, MARK);
    if (mishap == NULL &&
        !way->last) { /* the message must not name a problem that does not exist */
        assert_true(c->error.status == DDBLOCK_NO_MEMORY || c->error.status == DDBLOCK_UNAVAILABLE);
    }
}

static void check_found(const struct credentials *found, const struct credentials *expected)
{
    expect_same(found->access_key_id, expected->access_key_id);
    expect_same(found->secret_access_key, expected->secret_access_key);
    expect_same(found->session_token, expected->session_token);
    expect_same(found->source, expected->source);
    assert_int_equal(found->expires_unix_ms, expected->expires_unix_ms);
    if (found->account_id != NULL) { /* only useful */
        expect_same(found->account_id, expected->account_id);
    }
}

/* Asks with this mishap from the k-th time on; NULL: an allocation fails. *expected is set by the
 * first question, which nothing hinders. */
static void ask(const struct way *way, const struct mishap *mishap, size_t k, size_t count,
                struct credentials **expected)
{
    struct credentials_case c;
    struct aws_settings *settings;

    prepare(&c, way);
    allocations_guard(MARK, false);
    trouble_arm(k, count);
    settings = aws_settings_create(&c.options, &c.environment);
    if (settings != NULL) {
        c.answer = credentials_from_chain(settings, &(struct home){0}, &c.credentials, &c.error);
    }
    aws_settings_destroy(settings);
    trouble_disarm();
    allocations_guard(NULL, false);
    assert_false(allocations_leaked_secret());
    assert_lacks(c.log, MARK);
    if (*expected == NULL) {
        assert_int_equal(c.answer, CREDENTIALS_FOUND);
        *expected = c.credentials;
        c.credentials = NULL;
    } else if (settings != NULL && c.answer == CREDENTIALS_FOUND) {
        check_found(c.credentials, *expected);
    } else if (settings != NULL) {
        check_failure(&c, way, mishap);
    }
    case_end(&c);
}

/* TLS takes thousands of allocations, and a question with it takes long: of those every few are
 * taken, but with DDBLOCK_TORTURE=full. */
static size_t step_of(const struct way *way, const struct mishap *mishap)
{
    const char *how = getenv("DDBLOCK_TORTURE");
    bool all = !way->tls || (how != NULL && strcmp(how, "full") == 0);

    return all ? 1 : mishap == NULL ? 97 : 7;
}

/* Returns in how many questions something went wrong. */
static size_t torture(const struct way *way, const struct mishap *mishap, size_t count,
                      struct credentials **expected)
{
    size_t struck = 0;

    for (size_t k = 1;; k += step_of(way, mishap)) {
        scenario_guard(mishap != NULL ? mishap->call : "allocation", k, way->name, "the chain");
        ask(way, mishap, k, count, expected);
        if (!trouble_has_struck()) {
            return struck;
        }
        struck++;
    }
}

static size_t torture_by_system_calls(const struct way *way, const struct mishap *mishap,
                                      struct credentials **expected)
{
    size_t struck = 0;

    for (; mishap->call != NULL; mishap++) {
        system_calls_choose(mishap);
        struck += torture(way, mishap, TROUBLE_ONCE, expected);
        struck += torture(way, mishap, TROUBLE_BURST, expected);
    }
    return struck;
}

/* One way: one job has allocations fail, another system calls. */
static void torture_way(size_t index)
{
    const struct way *way = &ways[index / 2];
    bool by_allocations = index % 2 == 0;
    struct credentials *expected = NULL;
    size_t struck;

    if (by_allocations) {
        allocations_hook();
    }
    temp_dir_make(&dir);
    snprintf(certificate_with_key, sizeof(certificate_with_key), "%s.key", dir.file);
    certificate_make("IP:127.0.0.1", dir.file, certificate_with_key);
    ask(way, NULL, SIZE_MAX / 2, TROUBLE_ONCE, &expected);
    struck = by_allocations ? torture(way, NULL, TROUBLE_ONCE, &expected)
                            : torture_by_system_calls(way, mishaps, &expected) +
                                  torture_by_system_calls(way, spawning, &expected);
    print_message("%-14s %-12s failed in %zu questions\n", way->name,
                  by_allocations ? "allocations" : "system calls", struck);
    credentials_destroy(expected);
    temp_dir_remove(&dir);
}

/* What happens before any server is asked. */
static void open_sessions(void)
{
    size_t k = 0;

    allocations_hook();
    do {
        struct credentials_case c;
        struct aws_session *session = NULL;

        prepare(&c, &ways[0]);
        case_set(&c, "AWS_ENDPOINT_URL", c.url);
        case_set(&c, "AWS_CA_BUNDLE", "/ca.pem");
        trouble_arm(++k, TROUBLE_ONCE);
        (void)aws_session_open_in(&c.options, &c.environment, &session, &c.error);
        trouble_disarm();
        assert_int_equal(c.error.status, session != NULL ? DDBLOCK_OK : DDBLOCK_NO_MEMORY);
        aws_session_destroy(session, false);
        case_end(&c);
    } while (trouble_has_struck());
    assert_true(k > 10); /* else nothing was tried */
}

static void run_job(size_t index)
{
    trouble_only_here(); /* not in the server */
    if (index < 2 * WAYS) {
        torture_way(index);
    } else {
        open_sessions();
    }
}

int main(void)
{
    return parallel_run(2 * WAYS + 1, run_job) == 0 ? 0 : 1;
}
