/* membership.c - who the workers are, and which shards they claim. */
#define _POSIX_C_SOURCE 200809L

#include "membership.h"

#include <stdio.h>
#include <string.h>

#include "clock.h"

#define WORKERS_LOCK "workers"

enum { LOOKS_PER_LEASE = 4 }; /* More looks notice a change sooner, and cost more reads. */

_Static_assert(SHARDS_MAX == DDBLOCK_DATA_SIZE, "any data is a list of claims that fits");
_Static_assert(WORKERS_MAX <= DDBLOCK_LIMIT_MAX, "each worker needs a slot");

/* ------------------------------------------------------------------ the thread: all slots */

/* What the thread knows of a slot's heartbeats. */
struct watch {
    ddblock_info last;
    int64_t silent_ms; /* Only the sleep after a look counts, not the time of an outage. */
};

/* Returns true if the slot's holder has missed two heartbeats, of the three in its lease. */
static bool looks_dead(struct watch *watch, const ddblock_info *info)
{
    if (memcmp(info->version, watch->last.version, sizeof(info->version)) != 0) {
        *watch = (struct watch){.last = *info};
    }
    return watch->silent_ms > info->lease_duration_ms * 2 / 3;
}

static struct member parse_member(const ddblock_info *info)
{
    struct member member = {.shard_count = (int)info->data_size}; /* A free slot has no data. */

    for (int shard = 0; shard < member.shard_count; shard++) {
        member.claims.has[shard] = info->data[shard] == '1';
    }
    return member;
}

/* Reads one slot into the roster, and frees it if its holder looks dead. That is safe before the
 * lease has ended, because a slot permits no work. A holder that is alive just joins again. */
static bool read_slot(ddblock_store *store, int index, struct watch *watch, struct roster *roster)
{
    ddblock_id workers = ddblock_id_string(WORKERS_LOCK);
    char name[DDBLOCK_SLOT_NAME_SIZE];
    ddblock_id id;
    ddblock_info info;
    ddblock_error error;

    if (ddblock_id_slot(&workers, (uint32_t)index + 1, name, &id, &error) != DDBLOCK_OK ||
        ddblock_show(store, &id, &info, &error) != DDBLOCK_OK) {
        fprintf(stderr, "cannot read the list of workers: %s\n", error.message);
        return false;
    }
    roster->members[index] = parse_member(&info);
    roster->tokens[index] = info.fencing_token;
    if (info.data_size > 0 && looks_dead(watch, &info)) {
        /* Start counting again: if our break fails, the store may be failing the holder's
         * heartbeats too. */
        watch->silent_ms = 0;
        if (ddblock_break(store, &id, &info, NULL) == DDBLOCK_OK) {
            fprintf(stderr, "expelled the silent worker in slot %d\n", index + 1);
            roster->members[index] = (struct member){0};
        }
    }
    return true;
}

/* Brings the roster up to date. The slots are read one by one, so a reading with a change may mix
 * old and new. It is repeated until two readings agree. Returns false if a read fails. */
static bool look(ddblock_store *store, struct watch watches[WORKERS_MAX], struct roster *roster)
{
    struct roster before;

    do {
        before = *roster;
        for (int index = 0; index < WORKERS_MAX; index++) {
            if (!read_slot(store, index, &watches[index], roster)) {
                return false;
            }
        }
    } while (memcmp(&before, roster, sizeof(before)) != 0);
    return true;
}

static void *keep_looking(void *argument)
{
    struct membership *membership = argument;
    struct watch watches[WORKERS_MAX] = {0};
    struct roster roster = {0};

    for (;;) {
        bool answered = look(membership->store, watches, &roster);

        if (answered) { /* Otherwise the old roster stands, and with it the old plan. */
            pthread_mutex_lock(&membership->mutex);
            membership->roster = roster;
            pthread_mutex_unlock(&membership->mutex);
        }
        clock_sleep_until(clock_now_ms() + membership->look_period_ms);
        for (int index = 0; answered && index < WORKERS_MAX; index++) {
            watches[index].silent_ms += membership->look_period_ms;
        }
    }
    return NULL;
}

/* ------------------------------------------------------------------ the main thread: our slot */

bool membership_start(struct membership *membership, ddblock_store *store, ddblock_client *client,
                      int shard_count, int lease_ms)
{
    pthread_t thread;

    *membership = (struct membership){
        .store = store,
        .shard_count = shard_count,
        .look_period_ms = lease_ms / LOOKS_PER_LEASE,
        .slot = {.client = client,
                 .name = WORKERS_LOCK,
                 .limit = WORKERS_MAX,
                 .first_data = membership->no_claims},
    };
    memset(membership->no_claims, '0', (size_t)shard_count);
    if (pthread_mutex_init(&membership->mutex, NULL) != 0 ||
        pthread_create(&thread, NULL, keep_looking, membership) != 0) {
        fprintf(stderr, "cannot start a thread\n");
        return false;
    }
    pthread_detach(thread);
    return true;
}

bool membership_keep_slot(struct membership *membership)
{
    return wanted_lock_keep(&membership->slot);
}

/* A worker is a member only once the roster shows it. An older roster has outdated claims. */
static int find_me(ddblock_lock *slot, const struct roster *roster)
{
    if (slot == NULL || ddblock_lock_slot(slot) == 0) {
        return NOBODY;
    }
    int index = (int)ddblock_lock_slot(slot) - 1;

    return roster->tokens[index] == ddblock_lock_fencing_token(slot) ? index : NOBODY;
}

static void check_shard_count(struct membership *membership, int in_force)
{
    bool is_new = in_force != membership->count_in_force;

    if (is_new && in_force != 0 && in_force != membership->shard_count) {
        fprintf(stderr, "taking no shards: SHARDS is %d here, but %d for the other workers\n",
                membership->shard_count, in_force);
    }
    membership->count_in_force = in_force;
}

int membership_list(struct membership *membership, struct member ret_members[WORKERS_MAX])
{
    pthread_mutex_lock(&membership->mutex);
    struct roster roster = membership->roster;
    pthread_mutex_unlock(&membership->mutex);

    check_shard_count(membership, plan_shard_count(roster.members));
    memcpy(ret_members, roster.members, sizeof(roster.members));
    return find_me(membership->slot.handle, &roster);
}

void membership_claim(struct membership *membership, const struct share *share)
{
    ddblock_lock *slot = membership->slot.handle;
    char data[SHARDS_MAX];

    if (slot == NULL || memcmp(share, &membership->claims, sizeof(*share)) == 0) {
        return;
    }
    for (int shard = 0; shard < membership->shard_count; shard++) {
        data[shard] = share->has[shard] ? '1' : '0';
    }
    /* This sends a heartbeat with the data. After a failure, the next call tries again. */
    if (ddblock_lock_set_data(slot, data, (size_t)membership->shard_count, NULL) == DDBLOCK_OK) {
        membership->claims = *share;
    }
}
