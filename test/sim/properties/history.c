/* history.c - draws the requests of a random history of one lock. */
#include "sim/properties/history.h"

#include "conventions/job.h"

#define PICK(history, choices) ((choices)[rng_next(&(history)->rng) % ARRAY_SIZE(choices)])

enum { STEP_MS = 1000, PERIOD_MS = 3600 * 1000, FORGET_MS = 7 * 24 * PERIOD_MS };

/* The fields of a request that each kind uses. */
enum { MINE = 1, SEEN = 2, TOKEN = 4, RUN = 8, DATA = 16, WAITERS = 32, FORGET = 64 };

static const unsigned USES[REQUEST_KINDS] = {
    [REQUEST_ACQUIRE] = RUN | DATA | WAITERS | FORGET,
    [REQUEST_TAKE_OVER] = SEEN | TOKEN | RUN | DATA | WAITERS | FORGET,
    [REQUEST_RENEW] = MINE | TOKEN | DATA | FORGET,
    [REQUEST_RELEASE] = MINE | TOKEN | RUN | FORGET,
    [REQUEST_RELEASE_CLOSED] = MINE,
    [REQUEST_BREAK] = SEEN | TOKEN,
    [REQUEST_BREAK_CLOSED] = SEEN,
    [REQUEST_RAISE] = TOKEN,
    [REQUEST_RESET] = TOKEN,
    [REQUEST_JOIN] = WAITERS,
    [REQUEST_LEAVE] = WAITERS,
};

/* The requests that move a history on. The more often one is listed, the likelier it is. */
static const enum request_kind LIKELY[ITEM_STATES][11] = {
    [ITEM_ABSENT] = {REQUEST_ACQUIRE, REQUEST_ACQUIRE, REQUEST_RAISE, REQUEST_ACQUIRE_CLOSED},
    [ITEM_HELD] = {REQUEST_RELEASE, REQUEST_RELEASE, REQUEST_RELEASE, REQUEST_RELEASE,
                   REQUEST_TAKE_OVER, REQUEST_TAKE_OVER, REQUEST_TAKE_OVER, REQUEST_RENEW,
                   REQUEST_RENEW, REQUEST_BREAK, REQUEST_JOIN},
    [ITEM_RELEASED] = {REQUEST_ACQUIRE, REQUEST_ACQUIRE, REQUEST_ACQUIRE, REQUEST_ACQUIRE,
                       REQUEST_ACQUIRE, REQUEST_ACQUIRE, REQUEST_RAISE, REQUEST_RESET, REQUEST_JOIN,
                       REQUEST_LEAVE},
    [ITEM_FAIL_CLOSED] = {REQUEST_RELEASE_CLOSED, REQUEST_BREAK_CLOSED},
};

static bool chance(struct history *history, uint32_t permille)
{
    return rng_chance(&history->rng, permille);
}

static enum item_state state_of(const struct record *record)
{
    if (record->kind == RECORD_FAIL_OPEN) {
        return record_is_released(record) ? ITEM_RELEASED : ITEM_HELD;
    }
    return record->kind == RECORD_ABSENT ? ITEM_ABSENT : ITEM_FAIL_CLOSED;
}

static bool is_possible(enum item_state state, struct situation situation)
{
    unsigned uses = USES[situation.kind];

    /* A list is not about one lock. contract_list.c has its tests. */
    if (situation.kind == REQUEST_LIST || (situation.is_run && !(uses & RUN))) {
        return false;
    }
    /* No client has the guid of the other kind of lock, and a table relies on that. */
    if (situation.kind == (state == ITEM_FAIL_CLOSED ? REQUEST_RELEASE : REQUEST_RELEASE_CLOSED)) {
        return situation.mismatch == OTHER_GUID;
    }
    return situation.mismatch == MATCHING ||
           (uses & (situation.mismatch == OTHER_GUID ? MINE | SEEN : TOKEN)) != 0;
}

static bool find_unmet(const struct situations *situations, enum item_state state,
                       struct situation *ret_situation)
{
    for (enum request_kind kind = REQUEST_ACQUIRE; kind < REQUEST_KINDS; kind++) {
        for (enum mismatch mismatch = MATCHING; mismatch < MISMATCHES; mismatch++) {
            for (int is_run = 0; is_run < 2; is_run++) {
                *ret_situation = (struct situation){kind, mismatch, is_run};
                if (is_possible(state, *ret_situation) &&
                    !situations->met[state][kind][mismatch][is_run]) {
                    return true;
                }
            }
        }
    }
    return false;
}

bool situations_are_all_met(const struct situations *situations)
{
    struct situation unmet;

    for (enum item_state state = ITEM_ABSENT; state < ITEM_STATES; state++) {
        if (find_unmet(situations, state, &unmet)) {
            return false;
        }
    }
    return true;
}

static struct situation draw_situation(struct history *history, struct situations *situations)
{
    const struct record *record = &history->item.outcome.record;
    enum item_state state = state_of(record);
    struct situation drawn;
    /* There is no token below 1, so such an item cannot meet every situation. */
    bool counts = record->token != 1;

    if (counts && chance(history, 850) && find_unmet(situations, state, &drawn)) {
        situations->met[state][drawn.kind][drawn.mismatch][drawn.is_run] = true;
        return drawn;
    }
    do {
        drawn = (struct situation){.kind = PICK(history, LIKELY[state])};
        if (chance(history, 350)) {
            drawn.kind = (enum request_kind)(rng_next(&history->rng) % REQUEST_KINDS);
            drawn.mismatch = (enum mismatch)(rng_next(&history->rng) % MISMATCHES);
        }
        drawn.is_run = (USES[drawn.kind] & RUN) && chance(history, history->run_permille);
    } while (drawn.kind == REQUEST_NONE || !is_possible(state, drawn));
    return drawn;
}

static void draw_guids(struct history *history, struct step *step)
{
    struct request *request = &step->request;
    struct guid named;

    memcpy(named.bytes, history->item.outcome.record.guid.bytes, GUID_SIZE);
    if (step->situation.mismatch == OTHER_GUID) {
        named.bytes[rng_between(&history->rng, 0, GUID_SIZE - 1)] ^= 1;
    }
    rng_fill(&history->rng, &request->fresh, sizeof(request->fresh));
    if (USES[request->kind] & MINE) {
        request->mine_count = (size_t)rng_between(&history->rng, 1, GUIDS_MAX);
        rng_fill(&history->rng, request->mine, sizeof(request->mine));
        request->mine[rng_next(&history->rng) % request->mine_count] = named;
    } else if (USES[request->kind] & SEEN) {
        request->observed = foreign_guid_from(&named);
    }
}

static uint64_t draw_token(struct history *history, struct situation situation)
{
    uint64_t token = history->item.outcome.record.token;
    uint64_t clock = (uint64_t)history->wall_ms;
    const uint64_t raised[] = {token,     token + 7,         token + 7,    clock - PERIOD_MS,
                               clock - 1, clock + PERIOD_MS, TOKEN_MAX - 1};

    if (situation.mismatch == LOWER_TOKEN && token > 0) {
        token--;
    } else if (situation.mismatch == HIGHER_TOKEN) {
        token++;
    } else if (situation.kind == REQUEST_RAISE) {
        token = PICK(history, raised);
    }
    return token < 1 ? 1 : token > TOKEN_MAX ? TOKEN_MAX : token;
}

/* Draws a run on either side of a limit that the item's marks set. */
static void draw_run(struct history *history, struct request *request)
{
    const struct once_marks *marks = &history->item.outcome.record.runs;
    int64_t gap_ms = job_min_gap_ms(PERIOD_MS);
    const int64_t offsets_ms[] = {-2 * gap_ms, -gap_ms, 0, gap_ms - 1, gap_ms, gap_ms, 3 * gap_ms};
    int64_t mark_ms = chance(history, 500) ? marks->done_unix_ms : marks->begun_unix_ms;
    struct once_run *run = &request->run;

    run->at_most_once = chance(history, 500);
    run->due_unix_ms = (mark_ms > 0 ? mark_ms : history->wall_ms) + PICK(history, offsets_ms);
    if (history->has_numbered_runs) {
        run->number = marks->done_number > 1 ? marks->done_number : 2;
        run->number += rng_between(&history->rng, -1, 2);
        return;
    }
    run->period_ms = PERIOD_MS;
    if (mark_ms > run->due_unix_ms && chance(history, 700)) {
        request->future_mark_unix_ms = mark_ms + rng_between(&history->rng, 0, 1);
    }
}

static void log_start_of_run(const struct history *history, struct step *step)
{
    struct job_entry entry = {
        .started_unix_ms = history->wall_ms,
        .due_unix_ms = history->wall_ms,
        .period_ms = PERIOD_MS,
        .took_ms = -1,
        .exit_status = -1,
        .result = DDBLOCK_RESULT_RUNNING,
        .cause = step->situation.is_run ? JOB_ONCE : JOB_EVERY,
    };

    if (step->request.kind == REQUEST_TAKE_OVER) {
        step->job = history->item.job;
    } else if (history->unmerged_runs == 2) {
        return; /* a table would drop one, by design: see START_RUN in shape.c */
    }
    job_entry_set_host(&entry, step->owner);
    job_log_push(&step->job, &entry, &history->schedule);
}

static void log_end_of_run(struct history *history, struct step *step)
{
    struct job_entry *entry = &step->job.entries[0];

    if (history->item.job.token != history->item.outcome.record.token) {
        return; /* its start was not recorded */
    }
    step->job = history->item.job;
    entry->result = step->situation.is_run ? DDBLOCK_RESULT_SUCCEEDED : DDBLOCK_RESULT_FAILED;
    entry->took_ms = history->wall_ms - entry->started_unix_ms;
    if (history->unmerged_runs > 0 && chance(history, 300)) {
        step->job.partial = true;
        step->job.count = 1;
    }
}

static void draw_waiters(struct history *history, struct request *request)
{
    const struct queue_numbers *queue = &history->item.outcome.record.waiters;

    request->if_no_waiters = request->kind == REQUEST_ACQUIRE && chance(history, 300);
    if (request->kind == REQUEST_JOIN || request->kind == REQUEST_LEAVE || chance(history, 300)) {
        (void)queue_numbers_add(&request->waiters, rng_between(&history->rng, 1, 4));
    }
    if (request->kind != REQUEST_JOIN && queue->count > 0 && chance(history, 300)) {
        (void)queue_numbers_add(&request->waiters, queue->numbers[0]);
    }
}

static bool draw_given_back(struct history *history, struct situation situation)
{
    if (situation.kind == REQUEST_TAKE_OVER) {
        return record_is_given_back(&history->item.outcome.record) && chance(history, 700);
    }
    /* Only an unused lock is given back, and a client that has released it never does so later. */
    return situation.kind == REQUEST_RELEASE && !situation.is_run &&
           !record_is_released(&history->item.outcome.record) && chance(history, 300);
}

struct step history_draw(struct history *history, struct situations *situations)
{
    static const int64_t leases_ms[] = {LEASE_GIVEN_BACK_MS + 1, 777, 10000, LEASE_MAX_MS};
    struct step step = {.situation = draw_situation(history, situations)};
    struct request *request = &step.request;
    unsigned uses = USES[step.situation.kind];

    history->wall_ms += STEP_MS;
    snprintf(step.owner, sizeof(step.owner), "owner-%lld", (long long)history->wall_ms);
    *request = contract_request(step.situation.kind);
    request->wall_ms = history->wall_ms;
    request->lease_ms = PICK(history, leases_ms);
    request->forget_ms =
        (uses & FORGET) && chance(history, history->forget_permille) ? FORGET_MS : 0;
    request->given_back = draw_given_back(history, step.situation);
    request->forget_ms = request->given_back ? 0 : request->forget_ms;
    request->observed_token = (uses & TOKEN) ? draw_token(history, step.situation) : 0;
    draw_guids(history, &step);
    if (step.situation.is_run) {
        draw_run(history, request);
    }
    if (request->kind == REQUEST_RELEASE && chance(history, 750)) {
        log_end_of_run(history, &step);
    } else if (request->kind != REQUEST_RELEASE && (uses & RUN) &&
               chance(history, history->run_permille)) {
        log_start_of_run(history, &step);
    }
    if ((uses & DATA) && chance(history, 600)) {
        request->data = true;
        step.data.size = (uint16_t)rng_between(&history->rng, 0, 2);
        rng_fill(&history->rng, step.data.bytes, step.data.size);
    }
    if (uses & WAITERS) {
        draw_waiters(history, request);
    }
    return step;
}

static void note_expiry(struct history *history, const struct step *step)
{
    const struct request *request = &step->request;
    const struct record *record = &history->item.outcome.record;
    bool forgets = request->kind == REQUEST_RELEASE && request->forget_ms > 0;
    bool is_raised_above_clock =
        request->kind == REQUEST_RAISE && record->token > (uint64_t)request->wall_ms;

    if (forgets && record->lease_ms < 0) { /* the store in memory would forget it */
        history->expires_unix_ms = request->wall_ms + request->forget_ms;
    } else if (record_is_held(record) || is_raised_above_clock ||
               (forgets && step->job.count == 0)) {
        history->expires_unix_ms = 0;
    }
}

void history_advance(struct history *history, const struct step *step, const struct answer *item)
{
    enum request_kind kind = step->request.kind;

    history->item = *item;
    history->was_raised = history->was_raised || kind == REQUEST_RAISE;
    if (kind == REQUEST_RESET || (step->job.count > 0 && !step->job.partial)) {
        history->unmerged_runs = kind == REQUEST_ACQUIRE ? history->unmerged_runs + 1 : 0;
    }
    note_expiry(history, step);
}

struct history history_start(uint64_t seed)
{
    struct history history = {
        .rng = rng_stream(seed, 0),
        .wall_ms = INT64_C(1700000000000),
        .item.outcome.record.kind = RECORD_ABSENT,
        .schedule = {.id = 1, .zone = "UTC", .expression = "@hourly"},
    };

    history.run_permille = chance(&history, 650) ? 800 : 50;
    history.forget_permille = chance(&history, 500) ? 800 : 150;
    history.has_numbered_runs = chance(&history, 400);
    history.schedule.overdue_after_ms = chance(&history, 300) ? FORGET_MS : 0;
    return history;
}
