/* table.c - the items that a world contends for. */
#include "sim/table.h"

#include "base/text.h"
#include "sim/world.h"
#include "store/transition.h"

static const struct record absent = {.kind = RECORD_ABSENT, .acquired_time_unix_ms = -1};

const char *const item_names[TABLES] = {"lock", "lock/2", "lock/3", "more", "more/2", "more/3"};

uint32_t item_of(const struct lock_id *id)
{
    for (uint32_t i = 0; i < TABLES; i++) {
        if (bytes_equal(id->partition.value, bytes_from_string(item_names[i]))) {
            return i;
        }
    }
    assert(!"there is no other lock");
    return 0;
}

void table_init(struct table *table)
{
    *table = (struct table){.record = absent};
}

static void replace(struct world *world, uint32_t item, const struct record *record)
{
    struct table *table = &world->tables[item];
    struct version *version = &table->versions[table->next_version];

    *version = (struct version){table->record, world->now_ns};
    table->next_version = (table->next_version + 1) % VERSIONS_MAX;
    table->version_count += table->version_count < VERSIONS_MAX ? 1 : 0;
    table->record = *record;
}

/* The versions that an eventually consistent read may still return. */
static struct record old_record(struct world *world, uint32_t item)
{
    struct table *table = &world->tables[item];
    int64_t age = rng_between(&world->rng, 0, (int64_t)table->version_count);

    if (age == 0) {
        return table->record;
    }
    return table->versions[(table->next_version + VERSIONS_MAX - (size_t)age) % VERSIONS_MAX]
        .record;
}

static bool npm_allowed(const struct npm_ask *request, const struct record *record)
{
    bool stands = foreign_guid_equal(&record->guid, &request->read) && record->guid.type != 0;

    switch (request->kind) {
    case NPM_PUT_NEW:
    case NPM_CLOSED_PUT:
        return record->kind == RECORD_ABSENT;
    case NPM_PUT_EXISTING:
        return record->kind == RECORD_ABSENT ||
               (record->kind == RECORD_FAIL_OPEN && stands && record->token == request->read_token);
    case NPM_HEARTBEAT:
    case NPM_RELEASE:
    case NPM_CLOSED_DELETE:
        return record->kind != RECORD_ABSENT && stands;
    case NPM_GET:
        break;
    }
    assert(!"a read has no condition");
    return false;
}

static void npm_execute(const struct message *message, struct record *record,
                        struct outcome *ret_outcome)
{
    const struct npm_ask *request = &message->peer;
    struct record put = {
        .kind = request->kind == NPM_CLOSED_PUT ? RECORD_FAIL_CLOSED : RECORD_FAIL_OPEN,
        .guid = request->guid,
        .token = request->token,
        .lease_ms = request->lease_ms,
        .acquired_time_unix_ms = request->wall_ms,
    };

    if (request->kind == NPM_GET) {
        ret_outcome->kind = OUTCOME_FOUND;
        ret_outcome->record = *record;
    } else if (!npm_allowed(request, record)) {
        ret_outcome->kind = OUTCOME_REFUSED;
        ret_outcome->record = *record;
    } else {
        text_copy(put.owner, sizeof(put.owner), bytes_from_string(message->owner));
        ret_outcome->kind = OUTCOME_APPLIED;
        *record = request->kind == NPM_CLOSED_DELETE ? absent : put;
    }
}

/* As in DynamoDB, a write without data leaves them alone, and a Put of the npm package has none. */
static void write_data(struct table *table, const struct message *message)
{
    if (message->npm || table->record.kind == RECORD_ABSENT) {
        table->data = (struct item_data){0};
    } else if (message->request.data) {
        table->data = message->data;
        table->data.token = table->record.token;
    }
}

/* As the requests to DynamoDB say: only a released lock expires. */
static void write_expiry(struct table *table, const struct message *message)
{
    bool above_clock = message->write == WRITE_RAISE &&
                       (int64_t)message->request.observed_token > message->request.wall_ms;

    if (message->write == WRITE_ACQUIRE || message->write == WRITE_TAKE_OVER || above_clock) {
        table->expires_unix_ms = 0;
    } else if (message->write == WRITE_RELEASE && message->request.forget_ms > 0) {
        table->expires_unix_ms = message->request.wall_ms + message->request.forget_ms;
    }
}

static void tell_write(struct world *world, const struct message *message)
{
    const struct record *record = &world->tables[message->item].record;
    struct history_event event = {
        .kind = HISTORY_WRITE,
        .actor = message->actor,
        .acquisition = message->acquisition,
        .write = message->write,
        .item = message->item,
        .guid = guid_name(&record->guid),
        .token = record->token,
        .lease_ns = record->lease_ms > LEASE_GIVEN_BACK_MS ? record->lease_ms * MS_NS : 0,
        .given_back = record->lease_ms == LEASE_GIVEN_BACK_MS,
        .data = data_name(item_data_of_holder(&world->tables[message->item].data, record)),
        .wanted_data = message->wanted_data,
        .by_wall_clocks = message->by_wall_clocks && message->write == WRITE_TAKE_OVER,
        .runs = record->runs,
        .waiters = &record->waiters,
    };

    if (record->kind == RECORD_FAIL_CLOSED) {
        event.lease_ns = NEVER_NS;
    }
    world->coverage.counts[COUNTER_GHOSTS_LANDED] += message->late;
    world->coverage.counts[COUNTER_RENEWED] += message->write == WRITE_RENEW;
    world->coverage.counts[COUNTER_TAKE_OVERS] +=
        message->write == WRITE_TAKE_OVER && !message->npm;
    world->coverage.counts[COUNTER_NPM_TAKE_OVERS] +=
        message->write == WRITE_TAKE_OVER && message->npm;
    world_tell(world, event);
}

static void tell_queue(struct world *world, const struct message *message)
{
    world->coverage.counts[message->write == WRITE_JOIN ? COUNTER_JOINED : COUNTER_LEFT]++;
    world_tell(world, (struct history_event){
                          .kind = HISTORY_QUEUE,
                          .actor = message->actor,
                          .acquisition = message->acquisition,
                          .write = message->write,
                          .item = message->item,
                          .waiters = &world->tables[message->item].record.waiters,
                      });
}

void table_execute(struct world *world, struct message *message)
{
    struct table *table = &world->tables[message->item];
    struct record record = table->record;
    struct outcome *outcome = &message->outcome;

    *outcome = (struct outcome){0};
    if (message->npm) {
        npm_execute(message, &record, outcome);
    } else if (message->request.kind == REQUEST_READ &&
               world_strikes(world, FAULT_STALE, message->actor, message->acquisition, 0)) {
        outcome->kind = OUTCOME_FOUND;
        outcome->record = old_record(world, message->item);
    } else {
        transition_apply(&message->request, message->owner, &record, outcome);
    }
    if (outcome->kind == OUTCOME_APPLIED &&
        (message->write == WRITE_JOIN || message->write == WRITE_LEAVE)) {
        replace(world, message->item, &record);
        tell_queue(world, message);
    } else if (outcome->kind == OUTCOME_APPLIED) {
        replace(world, message->item, &record);
        write_data(table, message);
        write_expiry(table, message);
        table->acquisition = message->acquisition;
        table->actor = message->actor;
        table->life = message->life;
        tell_write(world, message);
    } else if (outcome->kind == OUTCOME_REFUSED) {
        world_tell(world, (struct history_event){.kind = HISTORY_REFUSAL,
                                                 .actor = message->actor,
                                                 .acquisition = message->acquisition,
                                                 .write = message->write,
                                                 .item = message->item});
    }
}

static void intervene(struct world *world, uint32_t item, const struct record *record,
                      enum write_kind write)
{
    struct message message = {.actor = NOBODY, .write = write, .item = item};

    replace(world, item, record);
    write_data(&world->tables[item], &message);
    world->tables[item].acquisition = 0;
    tell_write(world, &message);
}

void table_break(struct world *world, uint32_t item)
{
    struct record record = world->tables[item].record;
    bool closed = record.kind == RECORD_FAIL_CLOSED;
    struct request request = {
        .kind = closed ? REQUEST_BREAK_CLOSED : REQUEST_BREAK,
        .observed = record.guid,
        .observed_token = record.token,
        .wall_ms = WALL_START_NS / MS_NS,
    };
    struct outcome outcome = {0};

    if (record.kind != RECORD_FAIL_OPEN && !closed) {
        return;
    }
    for (size_t i = 0; i < sizeof(request.fresh.bytes); i++) {
        request.fresh.bytes[i] = (uint8_t)rng_next(&world->rng);
    }
    transition_apply(&request, "", &record, &outcome);
    assert(outcome.kind == OUTCOME_APPLIED);
    intervene(world, item, &record, closed ? WRITE_DELETE : WRITE_BREAK);
}

void table_delete(struct world *world, uint32_t item)
{
    if (world->tables[item].record.kind != RECORD_ABSENT) {
        intervene(world, item, &absent, WRITE_DELETE);
    }
}

void table_spoil(struct world *world, uint32_t item)
{
    struct record record = {
        .kind = RECORD_BAD, .acquired_time_unix_ms = -1, .defect = "a person has edited it"};

    intervene(world, item, &record, WRITE_SPOIL);
}

void table_forget(struct world *world, uint32_t item)
{
    struct table *table = &world->tables[item];
    int64_t now_unix_ms = (WALL_START_NS + world->now_ns) / MS_NS;

    if (table->record.kind != RECORD_ABSENT && table->expires_unix_ms > 0 &&
        table->expires_unix_ms <= now_unix_ms) {
        table->expires_unix_ms = 0;
        world->coverage.counts[COUNTER_FORGOTTEN]++;
        intervene(world, item, &absent, WRITE_FORGET);
    }
}
