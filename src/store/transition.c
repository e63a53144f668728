/* transition.c - applies the rules of docs/protocol.md, "Transitions", to a record in memory. */
#include "store/transition.h"

#include <assert.h>

#include "base/text.h"
#include "store/forgotten.h"

static bool guid_is_mine(const struct request *request, const struct record *record)
{
    assert(request->mine_count > 0 && request->mine_count <= GUIDS_MAX);
    for (size_t i = 0; i < request->mine_count; i++) {
        if (foreign_guid_is(&record->guid, &request->mine[i])) {
            return true;
        }
    }
    return false;
}

static bool guid_is_observed(const struct request *request, const struct record *record)
{
    return foreign_guid_equal(&record->guid, &request->observed);
}

/* The condition of a write. */
static bool transition_allowed(const struct request *request, const struct record *record)
{
    bool open = record->kind == RECORD_FAIL_OPEN;
    bool closed = record->kind == RECORD_FAIL_CLOSED;

    switch (request->kind) {
    case REQUEST_ACQUIRE:
        return (record->kind == RECORD_ABSENT ||
                (record_is_released(record) && record->token < TOKEN_MAX)) &&
               !once_is_refused(&request->run, &record->runs, request->future_mark_unix_ms) &&
               !(request->if_no_waiters && record->waiters.count > 0);
    case REQUEST_TAKE_OVER:
        return open && guid_is_observed(request, record) &&
               record->token == request->observed_token && !record_is_released(record) &&
               (request->given_back || !record_is_given_back(record)) &&
               !once_is_refused(&request->run, &record->runs, request->future_mark_unix_ms);
    case REQUEST_RENEW:
        return open && guid_is_mine(request, record) && record->token == request->observed_token &&
               record->lease_ms > LEASE_RELEASED_MS;
    case REQUEST_RELEASE:
        return open && guid_is_mine(request, record) &&
               (request->run.due_unix_ms == 0 || record->token == request->observed_token);
    case REQUEST_ACQUIRE_CLOSED:
        return record->kind == RECORD_ABSENT;
    case REQUEST_RELEASE_CLOSED:
        return closed && guid_is_mine(request, record);
    case REQUEST_BREAK:
        return open && guid_is_observed(request, record) &&
               record->token == request->observed_token;
    case REQUEST_BREAK_CLOSED:
        return closed && guid_is_observed(request, record);
    case REQUEST_RESET:
        return open && record->token == request->observed_token;
    case REQUEST_RAISE:
        return record->kind == RECORD_ABSENT ||
               (record_is_free(record) && record->token < request->observed_token);
    case REQUEST_JOIN:
        return open && record->waiters.count < QUEUE_CAPACITY;
    case REQUEST_LEAVE:
        return record->waiters.count > 0;
    case REQUEST_READ:
    case REQUEST_READ_LATEST:
    case REQUEST_LIST:
    case REQUEST_NONE:
    case REQUEST_KINDS:
        break;
    }
    assert(false && "a request that is no write has no condition");
    return false;
}

/* Returns the token that an acquisition increments. For a client with forget_ms, the tokens of a
 * lock that seems new start at the current time in milliseconds: it may have been forgotten, and
 * its old tokens then came from the clock too. */
static uint64_t token_before(const struct request *request, const struct record *record)
{
    uint64_t clock = request->wall_ms > 0 ? (uint64_t)request->wall_ms : 0;

    if (!forgotten_may_be(record)) {
        return record->token;
    }
    return request->forget_ms > 0 && clock > record->token ? clock : record->token;
}

/* A fail-open holder's record. */
static struct record record_held(const struct request *request, const char *owner,
                                 const struct record *before)
{
    struct record record = {
        .kind = RECORD_FAIL_OPEN,
        .guid = foreign_guid_from(&request->fresh),
        .token = token_before(request, before) + 1,
        .lease_ms = request->lease_ms,
        .acquired_time_unix_ms = request->wall_ms,
        .runs = before->runs,
        .waiters = before->waiters,
    };

    assert(request->lease_ms > LEASE_GIVEN_BACK_MS && request->lease_ms <= LEASE_MAX_MS);
    once_begin(&request->run, &record.runs);
    queue_numbers_remove(&record.waiters, &request->waiters);
    text_copy(record.owner, sizeof(record.owner), bytes_from_string(owner));
    return record;
}

static struct record record_held_closed(const struct request *request, const char *owner)
{
    struct record record = {
        .kind = RECORD_FAIL_CLOSED,
        .guid = foreign_guid_from(&request->fresh),
        .acquired_time_unix_ms = -1,
    };

    text_copy(record.owner, sizeof(record.owner), bytes_from_string(owner));
    return record;
}

/* The effect of a write whose condition holds. */
static void transition_effect(const struct request *request, const char *owner,
                              struct record *record)
{
    switch (request->kind) {
    case REQUEST_ACQUIRE:
    case REQUEST_TAKE_OVER:
        *record = record_held(request, owner, record);
        return;
    case REQUEST_RENEW:
        record->guid = foreign_guid_from(&request->fresh);
        record->acquired_time_unix_ms = request->wall_ms;
        return;
    case REQUEST_RELEASE:
        record->lease_ms = request->forget_ms > 0 ? -request->forget_ms : LEASE_RELEASED_MS;
        if (request->given_back) {
            record->lease_ms = LEASE_GIVEN_BACK_MS;
        }
        record->acquired_time_unix_ms = request->wall_ms;
        if (request->run.due_unix_ms > 0) {
            once_succeed(&request->run, &record->runs);
        }
        return;
    case REQUEST_BREAK:
        record->guid = foreign_guid_from(&request->fresh);
        record->lease_ms = LEASE_RELEASED_MS;
        record->acquired_time_unix_ms = request->wall_ms;
        return;
    case REQUEST_RAISE:
        record->kind = RECORD_FAIL_OPEN;
        record->guid = foreign_guid_from(&request->fresh);
        record->token = request->observed_token;
        record->lease_ms = record_is_given_back(record) ? LEASE_GIVEN_BACK_MS : LEASE_RELEASED_MS;
        record->acquired_time_unix_ms = request->wall_ms;
        return;
    case REQUEST_RESET:
        record->runs = (struct once_marks){0};
        return;
    case REQUEST_JOIN:
        (void)queue_numbers_add(&record->waiters, request->waiters.numbers[0]);
        return;
    case REQUEST_LEAVE:
        queue_numbers_remove(&record->waiters, &request->waiters);
        return;
    case REQUEST_ACQUIRE_CLOSED:
        *record = record_held_closed(request, owner);
        return;
    case REQUEST_RELEASE_CLOSED:
    case REQUEST_BREAK_CLOSED:
        *record = (struct record){.kind = RECORD_ABSENT, .acquired_time_unix_ms = -1};
        return;
    case REQUEST_READ:
    case REQUEST_READ_LATEST:
    case REQUEST_LIST:
    case REQUEST_NONE:
    case REQUEST_KINDS:
        break;
    }
    assert(false && "a request that is no write has no effect");
}

void transition_apply(const struct request *request, const char *owner, struct record *record,
                      struct outcome *ret_outcome)
{
    struct outcome outcome = {0};

    assert(record->kind != RECORD_UNKNOWN);
    if (request->kind == REQUEST_TAKE_OVER && request->observed_token >= TOKEN_MAX) {
        /* No token is left: docs/protocol.md limits tokens to 2^53−1. */
        outcome.kind = OUTCOME_FAILED;
        outcome.status = DDBLOCK_BAD_ITEM;
    } else if (!request_is_write(request->kind)) {
        outcome.kind = OUTCOME_FOUND;
        outcome.record = *record;
    } else if (!transition_allowed(request, record)) {
        outcome.kind = OUTCOME_REFUSED;
        outcome.record = *record;
    } else {
        outcome.is_first = record->kind == RECORD_ABSENT;
        transition_effect(request, owner, record);
        outcome.kind = OUTCOME_APPLIED;
        if (request->kind == REQUEST_ACQUIRE || request->kind == REQUEST_TAKE_OVER) {
            outcome.token = record->token;
        } else if (request->kind == REQUEST_JOIN) {
            outcome.record = *record;
        }
    }
    *ret_outcome = outcome;
}
