/* expression.c - completes a write's shape with the request's options and values. */
#include "store/dynamodb/expression.h"

#include <assert.h>

#include "base/array.h"
#include "store/dynamodb/shape.h"

#define DATA_PATHS "#data, dataToken"

/* RAISE sets the token of a free lock, and creates the item if there is none. That item may replace
 * a forgotten one, whose token was close to the time in milliseconds, so the next acquisition with
 * forget_ms must catch up with the clock. A DynamoDB update cannot compute a maximum. So RAISE
 * stores the distance from its token to the clock in nextTokenStep, and that acquisition adds
 * nextTokenStep to the token instead of 1. If the item exists already, no jump is needed:
 * if_not_exists then picks its lease, which is 1 (released), so the step becomes 2, or an existing
 * step grows by 1. */
#define SET_STEP                                                                                   \
    ", nextTokenStep = if_not_exists(nextTokenStep, if_not_exists(leaseDurationMs, :step)) + "     \
    ":released"

/* Used instead of SET_STEP if the token that RAISE sets is large enough to be a time in
 * milliseconds. An existing nextTokenStep may have been measured from a much smaller token, so it
 * is replaced. */
#define SET_STEP_AFRESH ", nextTokenStep = :step + :released"

/* The placeholders for the guids that we may have written to the item. A condition with n guids
 * uses the last n placeholders. */
static const char MINE[] = ":mine5, :mine4, :mine3, :mine2, :mine1, :mine0)";

enum { MINE_SIZE = sizeof(":mine0, ") - 1 };

static_assert(sizeof(MINE) == GUIDS_MAX * MINE_SIZE, "a placeholder for each guid");

static bool is_release(const struct request *request)
{
    return request->kind == REQUEST_RELEASE;
}

/* Returns the clause that a job's run adds to the condition. A comparison with a missing attribute
 * is false, so a lock without marks passes. */
static const char *run_condition(const struct request *request)
{
    const struct once_run *run = &request->run;

    if (is_release(request)) {
        return run->due_unix_ms > 0 ? " AND fencingToken = :token" : "";
    }
    if (run->period_ms == 0) {
        return run->number > 0 ? " AND NOT doneSlot >= :slot" : "";
    }
    return run->at_most_once ? " AND NOT doneUnixMs BETWEEN :from AND :to"
                               " AND NOT begunUnixMs BETWEEN :from AND :to"
                             : " AND NOT doneUnixMs BETWEEN :from AND :to";
}

/* Returns the assignments that a job's run appends to the SET clause. */
static const char *run_update(const struct request *request)
{
    const struct once_run *run = &request->run;

    if (run->due_unix_ms == 0) {
        return "";
    }
    if (is_release(request)) {
        return run->number > 0 ? ", doneUnixMs = :asked, doneSlot = :slot"
                               : ", doneUnixMs = :asked";
    }
    return run->number > 0 && run->at_most_once ? ", begunUnixMs = :asked, doneSlot = :slot"
                                                : ", begunUnixMs = :asked";
}

static void add_run_values(struct dynamodb_body *body, const struct request *request)
{
    const struct once_run *run = &request->run;
    struct once_window window = once_window(run, request->future_mark_unix_ms);

    if (run->due_unix_ms == 0) {
        return;
    }
    dynamodb_body_number(body, ":asked", run->due_unix_ms);
    if (run->number > 0) {
        dynamodb_body_number(body, ":slot", run->number);
    }
    if (is_release(request)) {
        dynamodb_body_number(body, ":token", (int64_t)request->observed_token);
    } else if (run->period_ms > 0) {
        dynamodb_body_number(body, ":from", window.from_unix_ms);
        dynamodb_body_number(body, ":to", window.to_unix_ms);
    }
}

static void add_condition(struct dynamodb_body *body, const struct shape *shape,
                          const struct request *request)
{
    if (!shape->is_mine) {
        dynamodb_body_constant(body, "ConditionExpression", shape->condition,
                               run_condition(request),
                               request->if_no_waiters ? " AND attribute_not_exists(waiters)" : "");
        return;
    }
    assert(request->mine_count > 0 && request->mine_count <= GUIDS_MAX);
    dynamodb_body_constant(body, "ConditionExpression", "guid IN (",
                           MINE + (GUIDS_MAX - request->mine_count) * MINE_SIZE, shape->condition,
                           run_condition(request));
}

static void add_names(struct dynamodb_body *body, unsigned mentions,
                      const struct dynamodb_table *table)
{
    if (mentions & PK) {
        dynamodb_body_name(body, "#pk", table->partition_key);
    }
    if (mentions & HOLDER) {
        dynamodb_body_name(body, "#owner", "owner");
    }
    if (mentions & DATA) {
        dynamodb_body_name(body, "#data", "data");
    }
}

static void add_guid(struct dynamodb_body *body, const char *placeholder, const struct guid *guid)
{
    dynamodb_body_value(body, placeholder, 'B', bytes_from(guid->bytes, GUID_SIZE));
}

/* Returns the wall-clock time, corrected to DynamoDB's clock. It cannot be far off, since DynamoDB
 * refuses a request whose signature is dated more than 15 minutes from its own time. */
static int64_t clock_ms(const struct submission *submission)
{
    return submission->request->wall_ms + submission->skew_ms;
}

static bool is_forgetting_acquire(const struct request *request)
{
    return request->kind == REQUEST_ACQUIRE && request->forget_ms > 0;
}

static bool is_raise_below_clock(const struct submission *submission)
{
    return submission->request->kind == REQUEST_RAISE &&
           (int64_t)submission->request->observed_token <= clock_ms(submission);
}

static bool sets_step(const struct dynamodb_table *table, const struct submission *submission)
{
    return is_raise_below_clock(submission) && dynamodb_table_has_token_step(table);
}

static const char *step_update(const struct dynamodb_table *table,
                               const struct submission *submission)
{
    if (!sets_step(table, submission)) {
        return "";
    }
    return submission->request->observed_token >= TOKEN_OF_CLOCK_MIN ? SET_STEP_AFRESH : SET_STEP;
}

static const struct shape *shape_of(const struct dynamodb_table *table,
                                    const struct request *request)
{
    return dynamodb_shape(request->kind,
                          is_forgetting_acquire(request) && dynamodb_table_has_token_step(table));
}

int64_t dynamodb_expression_first(const struct submission *submission)
{
    return is_forgetting_acquire(submission->request) ? clock_ms(submission) : 0;
}

/* Defines the numeric placeholders whose bits are set in mentions. docs/protocol.md says what they
 * are for. */
static void add_numbers(struct dynamodb_body *body, unsigned mentions,
                        const struct submission *submission)
{
    const struct request *request = submission->request;
    const struct {
        unsigned mention;
        const char *placeholder;
        int64_t number;
    } numbers[] = {
        {HOLDER, ":lease", request->lease_ms},
        {TIME, ":time", request->wall_ms},
        {TOKEN, ":token", (int64_t)request->observed_token},
        {NEXT, ":next", (int64_t)request->observed_token + 1},
        {FIRST, ":first", dynamodb_expression_first(submission)},
        {EXPIRY, ":expires", (clock_ms(submission) + request->forget_ms) / 1000},
        {STEP, ":step", clock_ms(submission) - (int64_t)request->observed_token},
    };

    for (size_t i = 0; i < ARRAY_SIZE(numbers); i++) {
        if (mentions & numbers[i].mention) {
            dynamodb_body_number(body, numbers[i].placeholder, numbers[i].number);
        }
    }
}

static bool has_runs(const struct submission *submission)
{
    return submission->job != NULL && submission->job->count > 0;
}

static bool is_forgotten(const struct submission *submission)
{
    const struct request *request = submission->request;

    return request->kind == REQUEST_RELEASE && request->forget_ms > 0 &&
           !(has_runs(submission) && job_log_outlasts(submission->job, request->forget_ms));
}

static void add_values(struct dynamodb_body *body, const struct dynamodb_table *table,
                       const struct submission *submission)
{
    const struct request *request = submission->request;
    const struct shape *shape = shape_of(table, request);
    const char *constants = request->given_back ? shape->constants_if_given_back : shape->constants;

    if (constants != NULL) {
        dynamodb_body_values(body, constants);
    }
    add_numbers(body,
                shape->mentions | (is_forgotten(submission) ? EXPIRY : 0) |
                    (sets_step(table, submission) ? STEP : 0),
                submission);
    add_run_values(body, request);
    if (request->waiters.count > 0) {
        dynamodb_body_number_set(body, ":waiters", request->waiters.numbers,
                                 request->waiters.count);
    }
    if (shape->mentions & SEEN) {
        dynamodb_body_value(body, ":seen", request->observed.type,
                            bytes_from(request->observed.bytes, request->observed.size));
    }
    if (shape->mentions & GUID) {
        add_guid(body, ":guid", &request->fresh);
    }
    if (shape->mentions & HOLDER) {
        dynamodb_body_value(body, ":owner", 'S', bytes_from_string(submission->owner));
    }
    if (request->data && submission->data->size > 0) {
        dynamodb_body_value(body, ":data", 'B',
                            bytes_from(submission->data->bytes, submission->data->size));
    }
    for (size_t i = 0; shape->is_mine && i < request->mine_count; i++) {
        char placeholder[] = ":mine0";

        placeholder[sizeof(placeholder) - 2] = (char)('0' + i);
        add_guid(body, placeholder, &request->mine[i]);
    }
}

bool dynamodb_expression_has_job(const struct dynamodb_table *table,
                                 const struct submission *submission)
{
    return (has_runs(submission) || submission->request->kind == REQUEST_RESET ||
            is_forgotten(submission)) &&
           !submission->basic && dynamodb_table_has_jobs(table);
}

/* Returns the assignment that lets TTL delete a released lock. A job's item must not vanish before
 * the job is overdue. But a holder that is not itself running a job has not read the item, and
 * cannot know whether it belongs to a job. So if the item has the attribute jobRun, the update
 * copies that list into expiresUnix instead of a time, which keeps the item: "Items with a TTL
 * attribute that is not a Number type are ignored by the TTL process" (DynamoDB guide, "Time to
 * Live"). */
static const char *expiry_update(const struct dynamodb_table *table,
                                 const struct submission *submission)
{
    if (!is_forgotten(submission)) {
        return "";
    }
    return !has_runs(submission) && dynamodb_expression_has_job(table, submission)
               ? ", expiresUnix = if_not_exists(jobRun, :expires)"
               : ", expiresUnix = :expires";
}

/* True if the request writes or removes the outcomes of a job's runs. */
static bool changes_job(const struct dynamodb_table *table, const struct submission *submission)
{
    return (has_runs(submission) || submission->request->kind == REQUEST_RESET) &&
           dynamodb_expression_has_job(table, submission);
}

static const char *job_update(const struct dynamodb_table *table, const struct shape *shape,
                              const struct submission *submission)
{
    if (!changes_job(table, submission)) {
        return "";
    }
    return submission->job != NULL && submission->job->partial ? ", jobRun = :runs" : shape->job;
}

static void add_job_values(struct dynamodb_body *body, const struct submission *submission)
{
    struct job_lines runs;

    job_log_format(submission->job, &runs);
    dynamodb_body_strings(body, ":runs", runs.lines, runs.count);
    if (!submission->job->partial) {
        dynamodb_body_strings(body, ":none", NULL, 0);
    }
}

/* Returns the REMOVE clause. A held lock must not expire, so an acquisition removes the TTL
 * attribute. Raising the token above the current time in milliseconds removes it too, because the
 * tokens of a deleted lock restart at the current time, which would be lower. "You can still update
 * the expired items that are pending deletion, including changing or removing their TTL attributes"
 * (DynamoDB guide, "Time to Live"). */
static const char *removal(const struct dynamodb_table *table, const struct submission *submission)
{
    const struct request *request = submission->request;
    bool raised = request->kind == REQUEST_RAISE && !is_raise_below_clock(submission);
    bool expiry =
        (request->kind == REQUEST_ACQUIRE || request->kind == REQUEST_TAKE_OVER || raised) &&
        dynamodb_table_no_expiry(table) == NULL;
    bool data = request->data && submission->data->size == 0;

    if (expiry && (raised || is_forgetting_acquire(request)) &&
        dynamodb_table_has_token_step(table)) {
        return data ? " REMOVE expiresUnix, nextTokenStep, " DATA_PATHS
                    : " REMOVE expiresUnix, nextTokenStep";
    }
    if (data) {
        return expiry ? " REMOVE expiresUnix, " DATA_PATHS : " REMOVE " DATA_PATHS;
    }
    return expiry ? " REMOVE expiresUnix" : "";
}

static void add_update(struct dynamodb_body *body, const struct dynamodb_table *table,
                       const struct submission *submission)
{
    const struct request *request = submission->request;
    const struct shape *shape = shape_of(table, request);
    bool leaves = request->waiters.count > 0 && request->kind != REQUEST_JOIN;

    dynamodb_body_constant(body, "UpdateExpression", shape->update, run_update(request),
                           request->data && submission->data->size > 0 ? shape->data : "",
                           job_update(table, shape, submission), expiry_update(table, submission),
                           step_update(table, submission), removal(table, submission),
                           leaves ? " DELETE waiters :waiters" : "");
}

void dynamodb_expression_add(struct dynamodb_body *body, const struct dynamodb_table *table,
                             const struct submission *submission)
{
    const struct request *request = submission->request;
    const struct shape *shape = shape_of(table, request);

    add_condition(body, shape, request);
    /* With this, a refusal returns the item, so we learn the holder without another request. */
    dynamodb_body_constant(body, "ReturnValuesOnConditionCheckFailure", "ALL_OLD");
    if (shape->update != NULL) {
        add_update(body, table, submission);
    }
    if (request->kind == REQUEST_ACQUIRE || request->kind == REQUEST_TAKE_OVER) {
        dynamodb_body_constant(body, "ReturnValues", "UPDATED_NEW"); /* returns the new token */
    } else if (request->kind == REQUEST_JOIN) {
        dynamodb_body_constant(body, "ReturnValues", "ALL_NEW");
    }
    add_names(body, shape->mentions | (request->data ? DATA : 0), table);
    add_values(body, table, submission);
    if (has_runs(submission) && changes_job(table, submission)) {
        add_job_values(body, submission);
    }
}
