/* dynamodb_histories_test.c - memory, a lock file and a table agree on random histories of a lock.
 *
 * The rules are written twice, in transition.c and as DynamoDB's expressions, so each checks the
 * other. DDBLOCK_TEST_ROUNDS=N tries N times as many seeds. A failure prints its history. */
#include <inttypes.h>
#include <jansson.h>

#include "aws/request_headers.h"
#include "base/buffer.h"
#include "sim/properties/history.h"
#include "store/open.h"
#include "support/dynamodb.h"
#include "support/hang.h"
#include "support/raw_dynamodb.h"
#include "support/temp_dir.h"

enum { SEEDS = 70, STEPS = 24, TEXT_SIZE_MAX = 1 << 17 };

/* How far the clock may move between a raise and the acquisition that takes its token from it. */
enum { CLOCK_SLACK_MS = 60000 };

enum place { IN_MEMORY, IN_FILE, IN_TABLE, PLACES };

struct trial {
    struct temp_dir dir;
    struct table table;
    const char *endpoint;
    struct backend *stores[PLACES];
    struct situations situations;
    int outcomes[REQUEST_KINDS][OUTCOME_FAILED + 1];

    /* These belong to the current seed. */
    struct history history;
    char name[32];
    struct lock_id *id;
    struct buffer trace;
};

/* A table's tokens would otherwise follow the emulator's clock, and differ from run to run. */
void __wrap_request_headers_learn_date(struct request_headers *headers, int64_t date_unix_ms);
void __wrap_request_headers_learn_date(struct request_headers *headers, int64_t date_unix_ms)
{
    (void)headers;
    (void)date_unix_ms;
}

__attribute__((format(printf, 2, 3))) static void add(struct buffer *text, const char *format, ...)
{
    char part[512];
    va_list arguments;

    va_start(arguments, format);
    vsnprintf(part, sizeof(part), format, arguments);
    va_end(arguments);
    buffer_append_string(text, part);
    assert_true(buffer_ok(text));
}

static void require(const struct trial *trial, bool holds, const char *promise)
{
    if (!holds) {
        fputs(buffer_string(&trial->trace), stderr); /* cmocka would cut it short */
        fail_msg("%s: not true that %s", trial->name, promise);
    }
}

static void describe_bytes(struct buffer *text, const char *name, const uint8_t *bytes, size_t size)
{
    add(text, ", %s ", name);
    for (size_t i = 0; i < size; i++) {
        add(text, "%02x", bytes[i]);
    }
}

static void describe_step(struct buffer *text, const struct step *step)
{
    const struct request *request = &step->request;
    const struct once_run *run = &request->run;

    add(text, "request %d, mismatch %d, token %" PRIu64 ", forget %" PRId64, request->kind,
        step->situation.mismatch, request->observed_token, request->forget_ms);
    add(text, ", due %" PRId64 ", number %" PRId64 ", at most once %d, future mark %" PRId64,
        run->due_unix_ms, run->number, run->at_most_once, request->future_mark_unix_ms);
    add(text, ", data %d, waiters %d, if none %d, runs %zu, partial %d\n", request->data,
        request->waiters.count, request->if_no_waiters, step->job.count, step->job.partial);
}

/* A negative lease is how memory and files mark a released lock that may be forgotten. */
static void describe_item(struct buffer *text, const struct answer *answer)
{
    const struct record *record = &answer->outcome.record;

    add(text, ", kind %d, token %" PRIu64 ", lease %" PRId64 ", time %" PRId64 ", owner %s",
        record->kind, record->token, record->lease_ms < 0 ? LEASE_RELEASED_MS : record->lease_ms,
        record->acquired_time_unix_ms, record->owner);
    add(text, ", begun %" PRId64 ", done %" PRId64 ", number %" PRId64, record->runs.begun_unix_ms,
        record->runs.done_unix_ms, record->runs.done_number);
    describe_bytes(text, "guid", record->guid.bytes, record->guid.size);
    describe_bytes(text, "data", answer->data.bytes, answer->data.size);
    for (size_t i = 0; i < record->waiters.count; i++) {
        add(text, ", waiter %" PRId64, record->waiters.numbers[i]);
    }
}

static void describe_job(struct buffer *text, const struct job_log *job)
{
    struct job_lines lines;

    job_log_format(job, &lines);
    add(text, ", job %" PRIu64 "%s", job->token, job->unreadable ? " unreadable" : "");
    for (size_t i = 0; i < lines.count; i++) {
        add(text, " [%s]", lines.texts[i]);
    }
}

/* Describes all that request.h and store.h promise of the answer to this step. */
static void describe_answer(struct buffer *text, const struct step *step,
                            const struct answer *answer)
{
    const struct outcome *outcome = &answer->outcome;
    enum request_kind kind = step->request.kind;
    bool has_item = outcome_is_found_or_refused(outcome) || kind == REQUEST_JOIN;

    add(text, "outcome %d, %s, new token %" PRIu64 "%s", outcome->kind,
        ddblock_status_name(outcome->status), outcome->token,
        kind == REQUEST_ACQUIRE && outcome->is_first ? ", the first" : "");
    if (has_item) {
        describe_item(text, answer);
    }
    if (kind == REQUEST_READ_LATEST || (step->job.count > 0 && (has_item || outcome->token > 0))) {
        describe_job(text, &answer->job);
    }
}

static void compare(struct trial *trial, const struct step *step,
                    const struct answer answers[PLACES], enum place last)
{
    static const char *const names[PLACES] = {"memory", "file", "table"};
    struct buffer texts[PLACES];
    bool agree = true;

    for (enum place place = IN_MEMORY; place <= last; place++) {
        bool same;

        buffer_init(&texts[place], TEXT_SIZE_MAX);
        describe_answer(&texts[place], step, &answers[place]);
        same = bytes_equal(buffer_bytes(&texts[place]), buffer_bytes(&texts[IN_MEMORY]));
        if (place == IN_MEMORY || !same) {
            add(&trial->trace, "%10s: ", names[place]);
            buffer_append(&trial->trace, buffer_bytes(&texts[place]));
            add(&trial->trace, " %s\n", answers[place].message);
        }
        agree = agree && same;
    }
    for (enum place place = IN_MEMORY; place <= last; place++) {
        buffer_finish(&texts[place]);
    }
    require(trial, agree, "the stores agree");
}

static void ask_all(struct trial *trial, const struct step *step, struct answer ret_answers[PLACES])
{
    const struct submission submission = {
        .id = trial->id,
        .owner = step->owner,
        .data = &step->data,
        .job = step->job.count > 0 ? &step->job : NULL,
        .request = &step->request,
    };

    for (enum place place = IN_MEMORY; place < PLACES; place++) {
        struct contract contract = {.refuses_blindly = place == IN_TABLE};

        ret_answers[place] = contract_submit(&contract, trial->stores[place], submission);
    }
}

static bool is_forgetting_acquire(const struct request *request)
{
    return request->kind == REQUEST_ACQUIRE && request->forget_ms > 0;
}

/* No record shows the attributes with which a table forgets a lock, so this reads the item. */
static void check_forgetting(struct trial *trial, const struct request *applied)
{
    int64_t expires_unix_ms = 0;
    const char *number = NULL;
    char body[256];
    char reply[8192];
    json_t *json;

    snprintf(body, sizeof(body),
             "{\"TableName\":\"%s\",\"Key\":{\"id\":{\"S\":\"%s\"}},\"ConsistentRead\":true}",
             trial->table.name, trial->name);
    raw_dynamodb(trial->endpoint, "GetItem", body, reply, sizeof(reply));
    json = json_loads(reply, 0, NULL);
    assert_non_null(json);
    if (json_unpack(json, "{s:{s:{s:s}}}", "Item", "expiresUnix", "N", &number) == 0) {
        expires_unix_ms = 1000 * strtoll(number, NULL, 10);
    }
    json_decref(json);
    require(trial, expires_unix_ms == trial->history.expires_unix_ms,
            "the table's item expires if and when it may be forgotten");
    require(trial, !is_forgetting_acquire(applied) || strstr(reply, "nextTokenStep") == NULL,
            "a token catches up with the clock only once");
}

/* After a raise, a client that forgets may get another token from a table: see SET_STEP in
 * expression.c. Returns true if that has happened, within bounds. */
static bool tokens_have_parted(struct trial *trial, const struct step *step,
                               const struct answer answers[PLACES])
{
    const struct request *request = &step->request;
    uint64_t expected = answers[IN_MEMORY].outcome.token;
    uint64_t token = answers[IN_TABLE].outcome.token;
    uint64_t clock = (uint64_t)request->wall_ms;

    if (!trial->history.was_raised || !is_forgetting_acquire(request) || expected == 0 ||
        token == expected) {
        return false;
    }
    add(&trial->trace, "token %" PRIu64 " in memory, %" PRIu64 " in the table\n", expected, token);
    require(trial, token > trial->history.item.outcome.record.token, "tokens rise");
    require(trial, token + CLOCK_SLACK_MS > expected, "the token catches up with the clock");
    require(trial, token < clock + CLOCK_SLACK_MS, "the token does not overtake the clock");
    require(trial, step->job.count == 0 || answers[IN_TABLE].job.token == token,
            "a run is recorded with its token");
    return true;
}

/* Returns false if the stores cannot be compared any further. */
static bool take_step(struct trial *trial)
{
    struct step step = history_draw(&trial->history, &trial->situations);
    struct step look = {.request = contract_request(REQUEST_READ_LATEST)};
    struct answer answers[PLACES];
    bool parted;

    describe_step(&trial->trace, &step);
    ask_all(trial, &step, answers);
    parted = tokens_have_parted(trial, &step, answers);
    compare(trial, &step, answers, parted ? IN_FILE : IN_TABLE);
    trial->outcomes[step.request.kind][answers[IN_MEMORY].outcome.kind]++;
    if (answers[IN_MEMORY].outcome.kind == OUTCOME_APPLIED) {
        bool may_expire = trial->history.expires_unix_ms != 0 || step.request.forget_ms != 0 ||
                          step.request.kind == REQUEST_RELEASE;

        ask_all(trial, &look, answers);
        compare(trial, &look, answers, parted ? IN_FILE : IN_TABLE);
        history_advance(&trial->history, &step, &answers[IN_MEMORY]);
        if (may_expire) {
            check_forgetting(trial, &step.request);
        }
    }
    return !parted;
}

static void try_seed(struct trial *trial, uint64_t seed)
{
    bool comparable = true;

    snprintf(trial->name, sizeof(trial->name), "seed %" PRIu64, seed);
    trial->id = contract_id_from(ddblock_key_string(trial->name), (ddblock_key){0});
    trial->history = history_start(seed);
    buffer_init(&trial->trace, TEXT_SIZE_MAX);
    for (int i = 0; i < STEPS && comparable; i++) {
        comparable = take_step(trial);
    }
    buffer_finish(&trial->trace);
    lock_id_destroy(trial->id);
}

static void open_stores(struct trial *trial, const char *variable)
{
    ddblock_dynamodb_options table;
    ddblock_file_options file;
    ddblock_error error = {0};

    table_open(&trial->table, variable);
    trial->endpoint = getenv(variable);
    table = emulator_options(trial->table.name, trial->endpoint);
    temp_dir_make(&trial->dir);
    ddblock_file_options_init(&file);
    file.path = trial->dir.file;
    if (backend_memory_open(&trial->stores[IN_MEMORY], &error) != DDBLOCK_OK ||
        backend_file_open(&file, &trial->stores[IN_FILE], &error) != DDBLOCK_OK ||
        backend_dynamodb_open(&table, &trial->stores[IN_TABLE], &error) != DDBLOCK_OK) {
        fail_msg("%s", error.message);
    }
}

TEST_ON_MAIN_EMULATOR(the_stores_agree_on_random_histories)
{
    const char *rounds = getenv("DDBLOCK_TEST_ROUNDS");
    uint64_t seeds = SEEDS * (rounds != NULL ? strtoull(rounds, NULL, 10) : 1);
    static struct trial trial;

    open_stores(&trial, *state);
    for (uint64_t seed = 1; seed <= seeds; seed++) {
        hang_guard("a seed of the random histories", 0); /* on a busy machine, all take minutes */
        try_seed(&trial, seed);
    }
    for (enum place place = IN_MEMORY; place < PLACES; place++) {
        backend_destroy(trial.stores[place], false);
    }
    temp_dir_remove(&trial.dir);
    table_close(&trial.table);

    assert_true(situations_are_all_met(&trial.situations));
    for (enum request_kind kind = REQUEST_ACQUIRE; kind < REQUEST_KINDS; kind++) {
        int applied = trial.outcomes[kind][OUTCOME_APPLIED];
        int refused = trial.outcomes[kind][OUTCOME_REFUSED];

        if (request_is_write(kind)) {
            print_message("request %d: %d applied, %d refused\n", kind, applied, refused);
            assert_true(applied > 0 && refused > 0);
        }
    }
}
