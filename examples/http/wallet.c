/* wallet.c - an HTTP service that answers each request in a second, even in an outage: wallet PORT
 *
 *     POST /pay?wallet=alice&id=42&cents=-250   adds to the balance or takes from it, exactly once
 *     GET  /balance?wallet=alice                shows the balance
 *     GET  /holder?wallet=alice                 shows who holds the wallet's lock
 *
 * Any number of copies can run on the tables "locks" and "wallets". After status 409 or 503, or
 * without a response, send the same payment again to any copy; it is harmless to repeat one.
 * A copy answers in a second only while it has at most 200 connections (CONNECTIONS_MAX).
 *
 * SIGTERM ends the service within Docker's ten seconds. It has no authentication, so it listens
 * only on 127.0.0.1. To make it yours, replace parts 1 and 3. See docs/c.md. */
#define _POSIX_C_SOURCE 200809L

#include <arpa/inet.h>
#include <ddblock/ddblock.h>
#include <inttypes.h>
#include <microhttpd.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_"
#define CENTS_MAX       INT64_C(1000000000000) /* for a payment and for a balance */

enum {
    BUDGET_MS = 1000,   /* All calls of one request share this time. */
    WORK_MS = 300,      /* The acquisition leaves this much of it for the read and the commit. */
    LEASE_MS = 5000,    /* After a crash, a wallet is blocked for about this long. */
    DRAIN_S = 2,        /* After SIGTERM, open requests get this long to finish. */
    CLEAN_UP_MS = 3000, /* Then releases that are still running get this long. */
    NAME_SIZE_MAX = 64,
    CONNECTIONS_MAX = 200, /* Each has a thread and a descriptor. */
    IDLE_S = 10,           /* A silent connection is closed after this long. */
};

struct service {
    ddblock_store *store;
    ddblock_client *client;
};

struct request {
    const struct service *service;
    int64_t deadline_ms;
    const char *wallet;
    char lock_name[sizeof("wallet#") + NAME_SIZE_MAX];
    ddblock_error error;
    unsigned code; /* The response's status and text. */
    char text[400];
    const char *allowed; /* Status 405 must name the right method (RFC 9110, section 15.5.6). */
};

struct payment {
    const char *id;
    int64_t cents;
};

static int64_t now_ms(void)
{
    struct timespec now;

    clock_gettime(CLOCK_MONOTONIC, &now);
    return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

/* This may be 0 or less. A call then fails at once, and a release continues in the background. */
static int64_t left_ms(const struct request *request)
{
    return request->deadline_ms - now_ms();
}

static ddblock_status answer(struct request *request, unsigned code, const char *text)
{
    request->code = code;
    snprintf(request->text, sizeof(request->text), "%s\n", text);
    return DDBLOCK_OK;
}

/* ------------------------------------------------------------------ 1. Reading and committing
 *
 * The table "wallets" has an item "wallet#NAME" for each wallet, and a receipt "payment#NAME#ID"
 * for each payment. A name cannot contain "#", so no two of these keys are the same. */

static ddblock_status answer_payment(struct request *request, bool is_accepted)
{
    return is_accepted ? answer(request, MHD_HTTP_OK, "accepted")
                       : answer(request, MHD_HTTP_PAYMENT_REQUIRED, "declined");
}

/* Reads the receipt and the balance. Unlike GetItem, TransactGetItems cannot miss the last holder's
 * commit. */
static ddblock_status read_payment(struct request *request, const struct payment *payment,
                                   ddblock_reply **reply)
{
    char *json = NULL;
    ddblock_status status = ddblock_json_format(
        &json, &request->error,
        "{'TransactItems': ["
        "  {'Get': {'TableName': 'wallets', 'Key': {'id': {'S': 'payment#%s#%s'}}}},"
        "  {'Get': {'TableName': 'wallets', 'Key': {'id': {'S': 'wallet#%s'}}}}]}",
        request->wallet, payment->id, request->wallet);

    if (status == DDBLOCK_OK) {
        status = ddblock_client_request(request->service->client, "TransactGetItems", json,
                                        left_ms(request), reply, &request->error);
    }
    free(json);
    return status;
}

/* A wallet without an item is empty. */
static ddblock_status find_balance(const ddblock_reply *reply, const char *item, int64_t *ret_cents,
                                   ddblock_error *error)
{
    char path[64];
    int has_item = 0;
    ddblock_status status = ddblock_reply_has(reply, item, &has_item, error);

    *ret_cents = 0;
    snprintf(path, sizeof(path), "%s/cents/N", item);
    return status == DDBLOCK_OK && has_item ? ddblock_reply_integer(reply, path, ret_cents, error)
                                            : status;
}

/* A declined payment gets a receipt too. Otherwise it could still be accepted after a deposit. */
static ddblock_status commit_payment(struct request *request, ddblock_lock *lock,
                                     const struct payment *payment, const ddblock_reply *reply)
{
    char *json = NULL;
    int64_t balance = 0;
    ddblock_status status = find_balance(reply, "/Responses/1/Item", &balance, &request->error);
    bool is_accepted = balance >= -payment->cents && balance <= CENTS_MAX - payment->cents;

    if (status == DDBLOCK_OK) {
        status = ddblock_json_format(
            &json, &request->error,
            "{'TransactItems': ["
            "  {'Put': {'TableName': 'wallets', 'Item': {'id': {'S': 'wallet#%s'},"
            "           'cents': {'N': '%" PRId64 "'}}}},"
            "  {'Put': {'TableName': 'wallets', 'Item': {'id': {'S': 'payment#%s#%s'},"
            "           'cents': {'N': '%" PRId64 "'}, 'accepted': {'BOOL': %s}}}}]}",
            request->wallet, is_accepted ? balance + payment->cents : balance, request->wallet,
            payment->id, payment->cents, is_accepted ? "true" : "false");
    }
    if (status == DDBLOCK_OK) {
        status = ddblock_lock_commit(lock, json, left_ms(request), NULL, &request->error);
    }
    free(json);
    return status == DDBLOCK_OK ? answer_payment(request, is_accepted) : status;
}

static ddblock_status repeat_answer(struct request *request, const struct payment *payment,
                                    const ddblock_reply *reply)
{
    char accepted[sizeof("false")];
    int64_t cents = 0;
    ddblock_status status =
        ddblock_reply_integer(reply, "/Responses/0/Item/cents/N", &cents, &request->error);

    if (status == DDBLOCK_OK) {
        status = ddblock_reply_text(reply, "/Responses/0/Item/accepted/BOOL", accepted,
                                    sizeof(accepted), &request->error);
    }
    if (status != DDBLOCK_OK) {
        return status;
    }
    return cents == payment->cents
               ? answer_payment(request, strcmp(accepted, "true") == 0)
               : answer(request, MHD_HTTP_BAD_REQUEST, "another payment has this id");
}

static ddblock_status read_and_commit(struct request *request, ddblock_lock *lock,
                                      const struct payment *payment)
{
    ddblock_reply *reply = NULL;
    int has_receipt = 0;
    ddblock_status status = read_payment(request, payment, &reply);

    if (status == DDBLOCK_OK) {
        status = ddblock_reply_has(reply, "/Responses/0/Item", &has_receipt, &request->error);
    }
    if (status == DDBLOCK_OK) {
        status = has_receipt ? repeat_answer(request, payment, reply)
                             : commit_payment(request, lock, payment, reply);
    }
    ddblock_reply_free(reply);
    return status;
}

/* Nothing is changed on the basis of this read, so it needs no lock. */
static ddblock_status show_balance(struct request *request)
{
    char *json = NULL;
    ddblock_reply *reply = NULL;
    int64_t balance = 0;
    ddblock_status status = ddblock_json_format(
        &json, &request->error,
        "{'TableName': 'wallets', 'Key': {'id': {'S': 'wallet#%s'}}, 'ConsistentRead': true}",
        request->wallet);

    if (status == DDBLOCK_OK) {
        status = ddblock_client_request(request->service->client, "GetItem", json, left_ms(request),
                                        &reply, &request->error);
    }
    if (status == DDBLOCK_OK) {
        status = find_balance(reply, "/Item", &balance, &request->error);
    }
    if (status == DDBLOCK_OK) {
        request->code = MHD_HTTP_OK;
        snprintf(request->text, sizeof(request->text), "%" PRId64 "\n", balance);
    }
    ddblock_reply_free(reply);
    free(json);
    return status;
}

/* ------------------------------------------------------------------ 2. The lock */

static ddblock_status pay(struct request *request, const struct payment *payment)
{
    ddblock_id id = ddblock_id_string(request->lock_name);
    ddblock_acquire_options options;
    ddblock_lock *lock = NULL;

    ddblock_acquire_options_init(&options);
    options.hard_timeout_ms = left_ms(request) - WORK_MS;
    options.fair = 1; /* Otherwise a busy copy could keep the lock from the others. */

    ddblock_status status =
        ddblock_acquire(request->service->client, &id, &options, &lock, &request->error);

    if (status == DDBLOCK_OK) {
        status = read_and_commit(request, lock, payment);
        /* A failed release undoes no commit, and the lock then expires. */
        (void)ddblock_release_within(lock, left_ms(request), NULL);
    }
    return status;
}

static ddblock_status show_holder(struct request *request)
{
    ddblock_id id = ddblock_id_string(request->lock_name);
    ddblock_info info;
    ddblock_status status =
        ddblock_show_within(request->service->store, &id, left_ms(request), &info, &request->error);

    if (status != DDBLOCK_OK) {
        return status;
    }
    if (info.kind == DDBLOCK_ITEM_ABSENT || info.kind == DDBLOCK_ITEM_RELEASED) {
        return answer(request, MHD_HTTP_OK, "free");
    }
    if (info.kind == DDBLOCK_ITEM_BAD) {
        return answer(request, MHD_HTTP_OK, "damaged");
    }
    request->code = MHD_HTTP_OK;
    snprintf(request->text, sizeof(request->text), "held by %s\n", info.owner);
    return DDBLOCK_OK;
}

/* ------------------------------------------------------------------ 3. The requests */

/* Returns an argument of the URL, or NULL unless it is a valid name. Its size counts any "%00". */
static const char *get_name(struct MHD_Connection *connection, const char *key)
{
    const char *value = NULL;
    size_t size = 0;

    MHD_lookup_connection_value_n(connection, MHD_GET_ARGUMENT_KIND, key, strlen(key), &value,
                                  &size);
    return size > 0 && size <= NAME_SIZE_MAX && strspn(value, NAME_CHARACTERS) == size ? value
                                                                                       : NULL;
}

static bool parse_integer(const char *text, int64_t least, int64_t most, int64_t *ret_value)
{
    char *end = NULL;

    *ret_value = strtoll(text, &end, 10);
    return end != text && *end == '\0' && *ret_value >= least && *ret_value <= most;
}

static ddblock_status route(struct request *request, struct MHD_Connection *connection,
                            const char *method, const char *path)
{
    struct payment payment = {.id = get_name(connection, "id")};
    const char *cents = get_name(connection, "cents");
    bool is_payment = strcmp(path, "/pay") == 0;
    bool is_balance = strcmp(path, "/balance") == 0;
    bool is_holder = strcmp(path, "/holder") == 0;

    if (!is_payment && !is_balance && !is_holder) {
        return answer(request, MHD_HTTP_NOT_FOUND, "use POST /pay, GET /balance or GET /holder");
    }
    if (strcmp(method, is_payment ? "POST" : "GET") != 0) {
        request->allowed = is_payment ? "POST" : "GET";
        return answer(request, MHD_HTTP_METHOD_NOT_ALLOWED, "this path needs another method");
    }
    request->wallet = get_name(connection, "wallet");
    if (request->wallet == NULL || (is_payment && payment.id == NULL)) {
        return answer(request, MHD_HTTP_BAD_REQUEST,
                      "a wallet or an id must have 1 to 64 letters, digits, - or _");
    }
    snprintf(request->lock_name, sizeof(request->lock_name), "wallet#%s", request->wallet);
    if (!is_payment) {
        return is_balance ? show_balance(request) : show_holder(request);
    }
    if (cents == NULL || !parse_integer(cents, -CENTS_MAX, CENTS_MAX, &payment.cents)) {
        return answer(request, MHD_HTTP_BAD_REQUEST, "cents must be an integer within 10^12 of 0");
    }
    return pay(request, &payment);
}

/* ------------------------------------------------------------------ 4. The server */

/* The message can name tables, hosts and roles, so only the log gets it. */
static void answer_error(struct request *request, ddblock_status status)
{
    fprintf(stderr, "%s: %s\n", request->lock_name, request->error.message);
    if (status == DDBLOCK_NOT_ACQUIRED) {
        answer(request, MHD_HTTP_CONFLICT, "the wallet is busy; try again");
    } else if (status == DDBLOCK_LOST || status == DDBLOCK_IN_DOUBT ||
               ddblock_status_class(status) == DDBLOCK_CLASS_RETRY) {
        answer(request, MHD_HTTP_SERVICE_UNAVAILABLE, "the outcome is not known; try again");
    } else {
        answer(request, MHD_HTTP_INTERNAL_SERVER_ERROR, "see the service's log");
    }
}

/* This is called once the headers have arrived. Since it responds at once, libmicrohttpd discards
 * any body, and closes the connection afterwards (see MHD_AccessHandlerCallback in its header). */
static enum MHD_Result on_request(void *service, struct MHD_Connection *connection,
                                  const char *path, const char *method, const char *version,
                                  const char *body, size_t *body_size, void **state)
{
    struct request request = {.service = service, .deadline_ms = now_ms() + BUDGET_MS};
    ddblock_status status = route(&request, connection, method, path);
    enum MHD_Result result = MHD_NO;

    (void)version, (void)body, (void)body_size, (void)state;
    if (status != DDBLOCK_OK) {
        answer_error(&request, status);
    }

    struct MHD_Response *response =
        MHD_create_response_from_buffer(strlen(request.text), request.text, MHD_RESPMEM_MUST_COPY);

    /* Anybody who can write a lock chooses its owner, so a browser must not take that for HTML. */
    if (response != NULL &&
        (request.allowed == NULL || MHD_add_response_header(response, "Allow", request.allowed)) &&
        MHD_add_response_header(response, "Content-Type", "text/plain; charset=utf-8") &&
        MHD_add_response_header(response, "X-Content-Type-Options", "nosniff")) {
        result = MHD_queue_response(connection, request.code, response);
    }
    MHD_destroy_response(response);
    return result;
}

/* Serves until one of the signals arrives. Returns false if the server cannot start. */
static bool serve(struct service *service, uint16_t port, const sigset_t *signals)
{
    struct sockaddr_in address = {
        .sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {htonl(INADDR_LOOPBACK)}};
    int number = 0;
    /* With a pool of threads, a request would wait for others before its own budget began. */
    struct MHD_Daemon *server =
        MHD_start_daemon(MHD_USE_AUTO_INTERNAL_THREAD | MHD_USE_THREAD_PER_CONNECTION |
                             MHD_USE_ITC | MHD_USE_ERROR_LOG,
                         port, NULL, NULL, on_request, service, MHD_OPTION_SOCK_ADDR, &address,
                         MHD_OPTION_CONNECTION_LIMIT, (unsigned)CONNECTIONS_MAX,
                         MHD_OPTION_CONNECTION_TIMEOUT, (unsigned)IDLE_S, MHD_OPTION_END);

    if (server == NULL) {
        return false;
    }
    fprintf(stderr, "listening on port %d\n",
            MHD_get_daemon_info(server, MHD_DAEMON_INFO_BIND_PORT)->port);
    sigwait(signals, &number);

    /* The socket must stay open until the server has stopped (see MHD_quiesce_daemon in the
     * header). After shutdown(), Linux refuses new connections instead of letting them wait. */
    MHD_socket listener = MHD_quiesce_daemon(server);

    shutdown(listener, SHUT_RDWR);
    sleep(DRAIN_S);
    MHD_stop_daemon(server); /* It waits for any handler, so for one more budget at most. */
    close(listener);
    return true;
}

static void on_log(void *user, ddblock_log_level level, const char *message)
{
    (void)user;
    if (level <= DDBLOCK_LOG_WARNING) {
        fprintf(stderr, "ddblock: %s\n", message);
    }
}

static ddblock_status open_service(struct service *service, ddblock_error *error)
{
    ddblock_dynamodb_options table;
    ddblock_client_options options;

    ddblock_dynamodb_options_init(&table);
    table.lock_table = "locks";
    table.partition_key = "id";
    table.log = on_log;
    ddblock_client_options_init(&options);
    options.lease_duration_ms = LEASE_MS;

    ddblock_status status = ddblock_store_open_dynamodb(&table, &service->store, error);

    return status == DDBLOCK_OK
               ? ddblock_client_open(service->store, &options, &service->client, error)
               : status;
}

int main(int argc, char **argv)
{
    struct service service = {0};
    ddblock_error error;
    sigset_t signals;
    int64_t port = 0;
    bool has_served = false;

    if (argc != 2 || !parse_integer(argv[1], 0, UINT16_MAX, &port)) {
        fprintf(stderr, "usage: wallet PORT (0 chooses a free one)\n");
        return 2;
    }
    /* New threads inherit the mask, so only sigwait gets these signals. */
    sigemptyset(&signals);
    sigaddset(&signals, SIGTERM);
    sigaddset(&signals, SIGINT);
    pthread_sigmask(SIG_BLOCK, &signals, NULL);

    if (open_service(&service, &error) != DDBLOCK_OK) {
        fprintf(stderr, "%s\n", error.message);
    } else {
        has_served = serve(&service, (uint16_t)port, &signals);
        /* This also limits the time for closing the store. A lock that is left over expires. */
        if (ddblock_client_release_all(service.client, CLEAN_UP_MS, &error) != DDBLOCK_OK) {
            fprintf(stderr, "%s\n", error.message);
        }
    }
    ddblock_client_close(service.client);
    ddblock_store_close(service.store);
    return has_served ? 0 : 1;
}
