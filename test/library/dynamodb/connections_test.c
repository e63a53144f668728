/* connections_test.c - the same cases for both kinds of connection: a store's own, which carries
 * its heartbeats, and those that requests and commits borrow from it.
 *
 * TLS, libcurl and the proxies are real. A scripted server stands in for DynamoDB, and two fakes
 * for DNS and for the path of the system's CA file. The cases use the store's links directly, since
 * a public call would retry a refused certificate until its timeout. */
#include <dlfcn.h>
#include <netdb.h>
#include <unistd.h>

#include "base/clock.h"
#include "library/dynamodb/tunnel.h"
#include "net/curl/old.h"
#include "store/dynamodb/exchange/pool.h"
#include "store/dynamodb/store.h"
#include "store/open.h"
#include "support/certificate.h"
#include "support/dynamodb.h"
#include "support/http_server.h"
#include "support/temp_dir.h"

enum { PATIENCE_MS = 20 * 1000, PEM_SIZE = 2048 };

enum proxy { NO_PROXY, HTTP_PROXY, HTTPS_PROXY, MISNAMED_PROXY, PROXIES };

/* Certificates are given by the names of their files: see set_up. */
struct row {
    const char *host;      /* of the endpoint; by default table.test */
    const char *presented; /* the server's certificate; by default "good" */
    const char *system;    /* the system's CA file; by default "other" */
    const char *ca_file;
    const char *ca_extra;
    const char *ca_fallback;
    const char *variable[2]; /* a name and a value in the environment */
    enum proxy proxy;

    const char *refusal; /* a part of the message; NULL: the request arrives */
    const char *remedy;  /* another part of it */
    bool no_tunnel;      /* although there is a proxy */
};

static struct temp_dir dir;
static struct tunnel tunnels[PROXIES];
static const char *system_ca_file;

curl_version_info_data *__real_curl_version_info(CURLversion version);
curl_version_info_data *__wrap_curl_version_info(CURLversion version);

/* The later fields are left out, since an old libcurl lacks them. */
curl_version_info_data *__wrap_curl_version_info(CURLversion version)
{
    static _Thread_local curl_version_info_data info;

    memcpy(&info, __real_curl_version_info(version), offsetof(curl_version_info_data, cainfo));
    info.cainfo = system_ca_file;
    return &info;
}

/* The only name that exists is table.test. */
__attribute__((visibility("default"))) int getaddrinfo(const char *node, const char *service,
                                                       const struct addrinfo *hints,
                                                       struct addrinfo **ret)
{
    int (*real)(const char *, const char *, const struct addrinfo *, struct addrinfo **);
    struct addrinfo numeric = {.ai_flags = AI_NUMERICHOST, .ai_socktype = hints->ai_socktype};

    *(void **)&real = dlsym(RTLD_NEXT, "getaddrinfo");
    return real(strcmp(node, "table.test") == 0 ? "127.0.0.1" : node, service, &numeric, ret);
}

static int set_up(void **state)
{
    (void)state;
    temp_dir_make(&dir);
    assert_int_equal(chdir(dir.path), 0);
    certificate_make("DNS:table.test,DNS:hidden.test,IP:127.0.0.1", "good", "good.pem");
    certificate_make("DNS:table.test", "other", "other.pem");
    certificate_make("DNS:elsewhere.test", "elsewhere", "elsewhere.pem");
    certificate_make("IP:127.0.0.1", "proxy", "proxy.pem");
    certificate_make_expired("DNS:table.test", "expired", "expired.pem");
    temp_dir_put(&dir, "empty", "", NULL);
    temp_dir_put(&dir, "config", "[default]\nca_bundle = good\n", NULL);
    tunnel_start(&tunnels[HTTP_PROXY], NULL);
    tunnel_start(&tunnels[HTTPS_PROXY], "proxy.pem");
    tunnel_start(&tunnels[MISNAMED_PROXY], "elsewhere.pem");
    return 0;
}

static int tear_down(void **state)
{
    (void)state;
    for (int proxy = HTTP_PROXY; proxy < PROXIES; proxy++) {
        tunnel_stop(&tunnels[proxy]);
    }
    temp_dir_remove(&dir);
    return 0;
}

TEST_PROGRAM_WITH(set_up, tear_down)

static int reset_environment(void **state)
{
    static const char *const names[] = {"https_proxy", "no_proxy", "AWS_CA_BUNDLE",
                                        "SSL_CERT_FILE"};

    (void)state;
    for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
        assert_int_equal(unsetenv(names[i]), 0);
    }
    return setenv("AWS_CONFIG_FILE", "/dev/null", 1);
}

static const char *or_else(const char *text, const char *otherwise)
{
    return text != NULL ? text : otherwise;
}

/* Returns the text of a certificate, or NULL if there is no name. */
static const char *read_pem(const char *name, char text[PEM_SIZE])
{
    FILE *file;

    if (name == NULL) {
        return NULL;
    }
    file = fopen(name, "re");
    assert_non_null(file);
    text[fread(text, 1, PEM_SIZE - 1, file)] = '\0';
    assert_int_equal(fclose(file), 0);
    return text;
}

/* Afterwards it changes the sources of the settings, which no connection may notice. */
static struct backend *open_store(const struct row *row, uint16_t port)
{
    static char extra[PEM_SIZE];
    static char fallback[PEM_SIZE];
    static char url[64];
    ddblock_dynamodb_options options = emulator_options("locks", url);
    ddblock_store_binding binding = {0};
    struct backend *store = NULL;
    ddblock_error error = {0};

    (void)snprintf(url, sizeof(url), "https://%s:%u", or_else(row->host, "table.test"), port);
    options.ca_file = row->ca_file;
    options.binding = &binding;
    binding.ca_extra = read_pem(row->ca_extra, extra);
    binding.ca_fallback = read_pem(row->ca_fallback, fallback);
    system_ca_file = or_else(row->system, "other");
    if (row->variable[0] != NULL) {
        assert_int_equal(setenv(row->variable[0], row->variable[1], 1), 0);
    }
    if (row->proxy != NO_PROXY) {
        assert_int_equal(setenv("https_proxy", tunnels[row->proxy].url, 1), 0);
    }
    expect_status(backend_dynamodb_open(&options, &store, &error), DDBLOCK_OK, &error);

    extra[0] = fallback[0] = url[0] = '\0';
    assert_int_equal(setenv("AWS_CA_BUNDLE", row->refusal != NULL ? "good" : "other", 1), 0);
    if (row->proxy == NO_PROXY) {
        assert_int_equal(setenv("https_proxy", tunnels[HTTP_PROXY].url, 1), 0);
    }
    return store;
}

static struct instant deadline(void)
{
    return instant_add(clock_now(), duration_from_ms(PATIENCE_MS));
}

/* Examines a link that is borrowed before the store has used its own, then the store's, then a
 * second borrowed one, and finally one that comes back from the pool. */
static void for_each_link(struct backend *store,
                          void (*examine)(const struct dynamodb_link *link, const void *user),
                          const void *user)
{
    struct exchange_pool *pool = dynamodb_backend_pool(store);
    struct dynamodb_link first;
    struct dynamodb_link second;

    assert_int_equal(exchange_pool_take(pool, deadline(), NULL, &first, NULL), DDBLOCK_OK);
    examine(&first, user);
    examine(pool->lender, user);
    assert_int_equal(exchange_pool_take(pool, deadline(), NULL, &second, NULL), DDBLOCK_OK);
    examine(&second, user);
    exchange_pool_give_back(pool, &first);
    assert_int_equal(exchange_pool_take(pool, deadline(), NULL, &first, NULL), DDBLOCK_OK);
    examine(&first, user);
    exchange_pool_give_back(pool, &first);
    exchange_pool_give_back(pool, &second);
}

static const char *kind_of(const struct dynamodb_link *link)
{
    return link->borrowed ? "a borrowed link" : "the store's link";
}

static struct http_request signed_request(const struct dynamodb_link *link)
{
    struct http_request request = {.body = bytes_from_string("{}"), .give_up_at = deadline()};
    ddblock_error error = {0};

    expect_status(dynamodb_link_await_credentials(link, deadline(), &error), DDBLOCK_OK, &error);
    expect_status(
        aws_session_sign(link->session, "PutItem", request.body, &request.headers, &error),
        DDBLOCK_OK, &error);
    return request;
}

/* On a busy machine, a handshake can take longer than a connection is given. */
static const struct http_reply *send_patiently(const struct dynamodb_link *link)
{
    const struct http_reply *reply;

    do {
        reply = dynamodb_link_send(link, signed_request(link));
    } while (reply->result == HTTP_NOT_SENT && (strstr(reply->message, "timeout") != NULL ||
                                                strstr(reply->message, "timed out") != NULL));
    return reply;
}

static void expect_outcome(const struct dynamodb_link *link, const void *user)
{
    const struct row *row = user;
    struct tunnel *tunnel = &tunnels[row->proxy != NO_PROXY ? row->proxy : HTTP_PROXY];
    size_t tunnels_before = tunnel_count(tunnel);
    const struct http_reply *reply = send_patiently(link);

    if (reply->result != (row->refusal != NULL ? HTTP_NOT_SENT : HTTP_REPLIED)) {
        fail_msg("%s: %s", kind_of(link),
                 reply->result == HTTP_REPLIED ? "the request was sent" : reply->message);
    }
    if (row->refusal != NULL) {
        assert_contains(reply->message, row->refusal);
        assert_contains(reply->message, or_else(row->remedy, ""));
    }
    if (row->refusal != NULL && row->presented != NULL) { /* its name or its date is wrong */
        assert_lacks(reply->message, "its CA");
    }
    assert_int_equal(tunnel_count(tunnel) > tunnels_before,
                     row->proxy != NO_PROXY && !row->no_tunnel);
}

static void try_row(const struct row *row)
{
    static const char closing[] =
        "HTTP/1.1 200 OK\r\nContent-Length: 2\r\nConnection: close\r\n\r\n{}";
    static struct step steps[4]; /* one for each link of for_each_link */
    char pem[32];
    struct http_server *server;
    struct backend *store;

    if (row->proxy >= HTTPS_PROXY && or_else(row->ca_extra, row->ca_fallback) != NULL &&
        !http_curl_is_since(7, 77)) {
        skip(); /* see http_curl_trust_init */
    }
    for (size_t i = 0; i < ARRAY_SIZE(steps); i++) {
        steps[i] = (struct step){STEP_REPLY_CLOSE, closing};
    }
    (void)snprintf(pem, sizeof(pem), "%s.pem", or_else(row->presented, "good"));
    server = http_server_start(&(struct http_server_options){steps, ARRAY_SIZE(steps), pem});
    store = open_store(row, http_server_port(server));
    for_each_link(store, expect_outcome, row);
    assert_int_equal(http_server_requests(server), row->refusal != NULL ? 0 : ARRAY_SIZE(steps));
    backend_destroy(store, false);
    http_server_stop(server);
}

#define ROW(name, ...)                                                                             \
    TEST_WITH(name, NULL, reset_environment)                                                       \
    {                                                                                              \
        try_row(&(const struct row){__VA_ARGS__});                                                 \
    }

#define NOT_IN(trusted) "certificate problem (checked against the CAs in " trusted ")"
#define WRONG_NAME      "subject name matches target"
#define BAD_PROXY       "(is the proxy in the environment right?): certificate problem"
#define NAME_A_FILE     "if you trust the server, name its CA in AWS_CA_BUNDLE"
#define ADD_TO_FILE     "if you trust the server, add its CA to that file"
#define ADD_TO_SYSTEM   "if you trust the proxy, add its CA to the system's certificates"

/* Where trust comes from */
ROW(the_system_is_trusted, .system = "good")
ROW(a_ca_file_is_trusted, .ca_file = "good")
ROW(the_ca_file_of_the_environment_is_trusted, .variable = {"AWS_CA_BUNDLE", "good"})
ROW(the_ca_file_of_the_profile_is_trusted, .variable = {"AWS_CONFIG_FILE", "config"})
ROW(extra_certificates_are_trusted, .ca_extra = "good")
ROW(the_system_is_trusted_beside_extra_certificates, .system = "good", .ca_extra = "other")
ROW(the_fallback_replaces_an_empty_system, .system = "empty", .ca_extra = "other",
    .ca_fallback = "good")
ROW(ssl_cert_file_replaces_a_missing_system, .system = "missing",
    .variable = {"SSL_CERT_FILE", "good"})

/* Untrusted certificates */
ROW(an_unknown_authority, .refusal = NOT_IN("other"), .remedy = NAME_A_FILE)
ROW(an_authority_that_is_not_among_the_extra_ones, .ca_extra = "proxy",
    .refusal = NOT_IN("other and the runtime's extra ones"))
ROW(an_authority_that_is_not_in_the_fallback, .system = "missing", .ca_fallback = "other",
    .refusal = NOT_IN("the runtime's list"), .remedy = NAME_A_FILE)
ROW(a_ca_file_replaces_all_other_trust, .ca_file = "other", .system = "good", .ca_extra = "good",
    .ca_fallback = "good", .refusal = NOT_IN("other"), .remedy = ADD_TO_FILE)
ROW(the_fallback_does_not_add_to_the_system, .ca_fallback = "good", .refusal = NOT_IN("other"))
ROW(ssl_cert_file_does_not_add_to_the_system, .variable = {"SSL_CERT_FILE", "good"},
    .refusal = NOT_IN("other"))
ROW(an_empty_ca_file, .ca_file = "empty", .system = "good",
    .refusal = "there are no CA certificates in empty")
ROW(an_empty_system, .system = "empty", .refusal = "install the package ca-certificates")
ROW(an_expired_certificate, .presented = "expired", .ca_file = "expired",
    .refusal = "certificate has expired")

/* Host names */
ROW(the_right_address, .host = "127.0.0.1", .ca_file = "good")
ROW(another_address, .host = "127.0.0.1", .presented = "other", .refusal = WRONG_NAME)
ROW(another_host_in_a_ca_file, .presented = "elsewhere", .ca_file = "elsewhere",
    .refusal = WRONG_NAME)
ROW(another_host_in_the_system, .presented = "elsewhere", .system = "elsewhere",
    .refusal = WRONG_NAME)
ROW(another_host_among_the_extra_ones, .presented = "elsewhere", .ca_extra = "elsewhere",
    .refusal = WRONG_NAME)

/* A proxy without TLS */
ROW(only_the_proxy_needs_to_know_the_name, .proxy = HTTP_PROXY, .host = "hidden.test",
    .ca_file = "good")
ROW(a_host_is_exempt_from_the_proxy, .proxy = HTTP_PROXY, .ca_file = "good",
    .variable = {"no_proxy", "a.test,table.test,z.test"}, .no_tunnel = true)
ROW(only_other_hosts_are_exempt, .proxy = HTTP_PROXY, .ca_file = "good",
    .variable = {"no_proxy", "elsewhere.test"})
ROW(an_unknown_authority_behind_a_proxy, .proxy = HTTP_PROXY, .refusal = NOT_IN("other"),
    .remedy = NAME_A_FILE)
ROW(another_host_behind_a_proxy, .proxy = HTTP_PROXY, .presented = "elsewhere",
    .ca_file = "elsewhere", .refusal = WRONG_NAME)
ROW(the_proxys_name_does_not_count_for_the_server, .proxy = HTTP_PROXY, .presented = "proxy",
    .ca_file = "proxy", .refusal = WRONG_NAME)

/* libcurl takes the middle of this password for the proxy's host. */
TEST_WITH(a_proxy_that_cannot_be_resolved_is_not_quoted, NULL, reset_environment)
{
    struct backend *store = open_store(&(const struct row){.proxy = HTTP_PROXY}, 443);
    const struct http_reply *reply;

    assert_int_equal(setenv("https_proxy", "http://ann:p@s3cret#1@proxy.test", 1), 0);
    reply = send_patiently(dynamodb_backend_pool(store)->lender);
    assert_contains(reply->message, "proxy");
    assert_lacks(reply->message, "s3cret");
    backend_destroy(store, false);
}

/* A proxy with TLS, for which libcurl reads the certificates itself */
ROW(the_system_vouches_for_a_proxy, .proxy = HTTPS_PROXY, .system = "proxy", .ca_file = "good")
ROW(extra_certificates_vouch_for_a_proxy, .proxy = HTTPS_PROXY, .ca_extra = "proxy",
    .system = "good")
ROW(the_fallback_vouches_for_a_proxy, .proxy = HTTPS_PROXY, .system = "empty",
    .ca_fallback = "proxy", .ca_file = "good")
ROW(extra_certificates_are_trusted_behind_a_tls_proxy, .proxy = HTTPS_PROXY, .system = "proxy",
    .ca_extra = "good")
/* Here libcurl 7.88 reports SSL_ERROR_SYSCALL instead of the certificate. */
ROW(a_ca_file_replaces_all_other_trust_behind_a_tls_proxy, .proxy = HTTPS_PROXY, .system = "proxy",
    .ca_extra = "good", .ca_file = "other", .refusal = "cannot reach")
ROW(another_host_behind_a_tls_proxy, .proxy = HTTPS_PROXY, .system = "proxy", .presented = "proxy",
    .refusal = WRONG_NAME)
ROW(a_ca_file_does_not_vouch_for_a_proxy, .proxy = HTTPS_PROXY, .ca_file = "proxy",
    .refusal = NOT_IN("the system's list"), .remedy = ADD_TO_SYSTEM, .no_tunnel = true)
ROW(a_proxy_of_an_unknown_authority, .proxy = HTTPS_PROXY, .refusal = BAD_PROXY,
    .remedy = ADD_TO_SYSTEM, .no_tunnel = true)
ROW(a_proxy_with_the_certificate_of_another_host, .proxy = MISNAMED_PROXY, .system = "elsewhere",
    .ca_file = "good", .refusal = WRONG_NAME, .no_tunnel = true)

/* The settings of a store's session, and what they put into a request's headers. These requests
 * are signed, but never sent. */
static const struct setting {
    const char *variable;
    const char *table; /* by default "locks" */
    bool fetched;      /* the credentials come from a function */
    const char *expected;
} SETTINGS[] = {
    {.expected = "Credential=FIXED/"},
    {.expected = "/eu-west-1/dynamodb/aws4_request"},
    {.expected = "Host: dynamodb.eu-west-1.amazonaws.com"},
    {"AWS_SESSION_TOKEN=fixed", .expected = "X-Amz-Security-Token: fixed"},
    {"AWS_ENDPOINT_URL=https://table.test:8", .expected = "Host: table.test:8"},
    {"AWS_USE_FIPS_ENDPOINT=true", .expected = "Host: dynamodb-fips.eu-west-1."},
    {"AWS_USE_DUALSTACK_ENDPOINT=true", .expected = "Host: dynamodb.eu-west-1.api.aws"},
    {"AWS_ACCOUNT_ID=111122223333", .expected = "Host: 111122223333.ddb."},
    {.fetched = true, .expected = "Credential=FETCHED/"},
    {.fetched = true, .expected = "X-Amz-Security-Token: fetched"},
    {.fetched = true, .expected = "Host: 444455556666.ddb."},
    {"AWS_ACCOUNT_ID_ENDPOINT_MODE=disabled", .fetched = true, .expected = "Host: dynamodb."},
    {.table = "arn:aws:dynamodb:eu-west-1:777788889999:table/locks",
     .fetched = true,
     .expected = "Host: 777788889999.ddb."},
};

static ddblock_status fetch(void *user, ddblock_credentials *ret_credentials, ddblock_error *error)
{
    (void)user;
    (void)error;
    ret_credentials->access_key_id = "FETCHED";
    ret_credentials->secret_access_key = "made-up";
    ret_credentials->session_token = "fetched";
    ret_credentials->account_id = "444455556666";
    return DDBLOCK_OK;
}

static void expect_header(const struct dynamodb_link *link, const void *part)
{
    for (const char *const *line = signed_request(link).headers; *line != NULL; line++) {
        if (strstr(*line, part) != NULL) {
            return;
        }
    }
    fail_msg("%s: no header has \"%s\"", kind_of(link), (const char *)part);
}

TEST(each_link_signs_with_the_settings_of_its_store)
{
    for (size_t i = 0; i < ARRAY_SIZE(SETTINGS); i++) {
        const char *environment[] = {"AWS_REGION=eu-west-1",
                                     "AWS_ACCESS_KEY_ID=FIXED",
                                     "AWS_SECRET_ACCESS_KEY=made-up",
                                     "AWS_EC2_METADATA_DISABLED=true",
                                     "HOME=/nonexistent",
                                     SETTINGS[i].variable,
                                     NULL};
        ddblock_dynamodb_options options;
        struct backend *store = NULL;
        ddblock_error error = {0};

        ddblock_dynamodb_options_init(&options);
        options.lock_table = or_else(SETTINGS[i].table, "locks");
        options.binding = &(ddblock_store_binding){.environment = environment};
        options.credentials = SETTINGS[i].fetched ? fetch : NULL;
        expect_status(backend_dynamodb_open(&options, &store, &error), DDBLOCK_OK, &error);
        for_each_link(store, expect_header, SETTINGS[i].expected);
        backend_destroy(store, false);
    }
}
