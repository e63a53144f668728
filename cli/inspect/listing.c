/* listing.c - a list of locks, as they were read from the store. */
#include "inspect/listing.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/clock.h"
#include "conventions/pause.h"
#include "ddblock_private.h"
#include "inspect/holder.h"
#include "inspect/job_state.h"
#include "inspect/names.h"
#include "inspect/paused.h"
#include "inspect/reads.h"
#include "output/exit.h"

bool info_is_held(const ddblock_info *info)
{
    return info->kind == DDBLOCK_ITEM_FAIL_OPEN || info->kind == DDBLOCK_ITEM_FAIL_CLOSED;
}

const char *state_word(const ddblock_info *info, bool stale)
{
    switch (info->kind) {
    case DDBLOCK_ITEM_ABSENT:
    case DDBLOCK_ITEM_RELEASED:
        return "free";
    case DDBLOCK_ITEM_FAIL_OPEN:
        return stale ? "stale" : "held";
    case DDBLOCK_ITEM_FAIL_CLOSED:
        return "fail-closed";
    case DDBLOCK_ITEM_BAD:
        break;
    }
    return "no lock";
}

char *owner_text(char target[OWNER_TEXT_SIZE], const ddblock_info *info, const char *owner)
{
    char count[QUEUE_TEXT_SIZE];

    if (info->waiters > 0) {
        (void)snprintf(target, OWNER_TEXT_SIZE, "(%s waiting) %s", queue_text(count, info->waiters),
                       owner);
    } else {
        (void)snprintf(target, OWNER_TEXT_SIZE, "%s", owner);
    }
    return target;
}

static char *copy(char **to, const void *data, size_t size)
{
    char *target = *to;

    if (size > 0) {
        memcpy(target, data, size);
    }
    *to += size;
    return target;
}

static ddblock_status grow(struct listing *listing, ddblock_error *error)
{
    size_t capacity = listing->capacity > 0 ? 2 * listing->capacity : 64;
    struct listed *locks;

    if (listing->count < listing->capacity) {
        return DDBLOCK_OK;
    }
    locks = realloc(listing->locks, capacity * sizeof(*locks));
    if (locks == NULL) {
        return status_set(error, DDBLOCK_NO_MEMORY, "out of memory");
    }
    listing->locks = locks;
    listing->capacity = capacity;
    return DDBLOCK_OK;
}

ddblock_status listing_add(struct listing *listing, const ddblock_id *id, const ddblock_info *info,
                           ddblock_error *error)
{
    return listing_add_job(listing, id, info, NULL, NULL, error);
}

ddblock_status listing_add_job(struct listing *listing, const ddblock_id *id,
                               const ddblock_info *info, const ddblock_job *job,
                               const struct job_schedule *schedule, ddblock_error *error)
{
    size_t job_size = job != NULL && (job_exists(job) || job->success_unix_ms != 0)
                          ? sizeof(*job) + sizeof(*schedule)
                          : 0;
    int64_t now_unix_ms = clock_wall_ms();
    struct listed lock = {.id = *id, .info = info_after_pause(info, now_unix_ms)};
    ddblock_status status = grow(listing, error);
    char name[ID_TEXT_SIZE];
    size_t name_size = strlen(id_text(name, sizeof(name), id)) + 1;
    char *to;

    if (status != DDBLOCK_OK) {
        return status;
    }
    lock.memory = malloc(job_size + id->partition.size + id->sort.size + name_size);
    if (lock.memory == NULL) {
        return status_set(error, DDBLOCK_NO_MEMORY, "out of memory");
    }
    to = lock.memory;
    if (job_size > 0) {
        lock.job = lock.memory;
        lock.overdue = job_is_overdue(job, now_unix_ms);
        (void)copy(&to, job, sizeof(*job));
        lock.schedule = (void *)copy(&to, schedule, sizeof(*schedule));
    }
    lock.id.partition.data = copy(&to, id->partition.data, id->partition.size);
    lock.id.sort.data = copy(&to, id->sort.data, id->sort.size);
    lock.name = copy(&to, name, name_size);
    lock.looks_dead = job != NULL && holder_looks_dead(info, job, now_unix_ms);
    lock.seen = clock_now();
    lock.last_token = info->fencing_token;
    listing->locks[listing->count++] = lock;
    return DDBLOCK_OK;
}

/* True if the job has not succeeded since since_ms. That includes a job that has never succeeded,
 * unless its first run began at or after since_ms and is still running. */
static bool has_no_success_since(const ddblock_job *job, int64_t since_ms)
{
    if (job->success_unix_ms != 0) {
        return job->success_unix_ms < since_ms;
    }
    if (job->run_count == 1 && job->runs[0].result == DDBLOCK_RESULT_RUNNING) {
        return job->first_unix_ms < since_ms;
    }
    return job_exists(job);
}

static bool is_wanted(const struct listing_filter *filter, const ddblock_info *info,
                      const ddblock_job *job)
{
    if ((filter->jobs && !job_exists(job)) ||
        (filter->done_since_ms > 0 && !has_no_success_since(job, filter->done_since_ms))) {
        return false;
    }
    if (info_is_pause(info)) {
        return !filter->expiring && (!filter->held || pause_left_ms(info, clock_wall_ms()) > 0);
    }
    return !(filter->held || filter->expiring) || info_is_held(info);
}

static int compare_locks(const void *a, const void *b)
{
    const struct listed *left = a;
    const struct listed *right = b;

    return ids_compare(&left->id, &right->id);
}

void listing_sort(struct listing *listing)
{
    names_compare(listing->locks, listing->count);
    if (listing->count > 0) {
        qsort(listing->locks, listing->count, sizeof(*listing->locks), compare_locks);
    }
}

ddblock_status listing_open(ddblock_store *store, const struct listing_filter *filter,
                            ddblock_list **ret_list, ddblock_error *error)
{
    ddblock_list_options options;

    ddblock_list_options_init(&options);
    options.prefix = filter->prefix;
    return ddblock_list_open(store, &options, ret_list, error);
}

ddblock_status listing_read_part(struct listing *listing, ddblock_list *list,
                                 const struct listing_filter *filter, bool *ret_more,
                                 ddblock_error *error)
{
    size_t most = filter->count_max > 0 ? filter->count_max : LISTING_MAX;
    ddblock_status status = DDBLOCK_OK;
    bool more = true;

    while (status == DDBLOCK_OK && more && listing->count < most) {
        const ddblock_list_entry *entry = NULL;

        status = ddblock_list_next(list, &entry, error);
        more = entry != NULL;
        if (status != DDBLOCK_OK || !more || !is_wanted(filter, &entry->info, entry->job)) {
            continue;
        }
        if (filter->expiring && entry->info.kind == DDBLOCK_ITEM_FAIL_CLOSED) {
            listing->closed_count++;
        } else {
            status = listing_add_job(listing, &entry->id, &entry->info, entry->job,
                                     list_schedule(list), error);
        }
    }
    listing_sort(listing);
    *ret_more = status == DDBLOCK_OK && more && filter->count_max == 0;
    return status;
}

ddblock_status listing_read(struct listing *listing, ddblock_store *store,
                            const struct listing_filter *filter, ddblock_error *error)
{
    ddblock_list *list = NULL;
    bool more = false;
    ddblock_status status = listing_open(store, filter, &list, error);

    if (status == DDBLOCK_OK) {
        status = listing_read_part(listing, list, filter, &more, error);
    }
    ddblock_list_close(list);
    if (more) {
        return usage_error(error, "%d locks or more are too many to watch: %s", LISTING_MAX,
                           filter->expiring ? "choose fewer with --prefix"
                                            : "name some after the options");
    }
    return status;
}

/* Returns an instant at which more than a lease has passed since the lock was read. */
static struct instant due_at(const struct listed *lock)
{
    return instant_add(lock->seen, duration_from_ms(lock->info.lease_duration_ms + 1));
}

static int compare_due(const void *a, const void *b)
{
    return instant_before(due_at(b), due_at(a)) - instant_before(due_at(a), due_at(b));
}

static void sleep_until(struct instant due)
{
    struct duration left;

    while ((left = instant_until(clock_now(), due)).ns > 0) {
        struct timespec time = {.tv_sec = (time_t)(left.ns / 1000000000),
                                .tv_nsec = (long)(left.ns % 1000000000)};

        (void)clock_nanosleep(CLOCK_BOOTTIME, 0, &time, NULL);
    }
}

/* Reads the locks again, and sets their member "stale". A lease must have passed for each. */
static ddblock_status read_again(struct listed *locks, size_t count, ddblock_store *store,
                                 ddblock_error *error)
{
    struct instant asked = clock_now();
    struct reads reads;
    ddblock_status status = DDBLOCK_OK;

    reads_init(&reads, store, locks, count);
    for (size_t i = 0; i < count; i++) {
        int64_t elapsed_ms = duration_to_ms(instant_until(locks[i].seen, asked));
        struct stored_lock now;

        if (status == DDBLOCK_OK) {
            status = reads_next(&reads, &now, error);
        }
        locks[i].stale = status == DDBLOCK_OK &&
                         ddblock_info_is_stale(&locks[i].info, &now.info, elapsed_ms) == 1;
    }
    reads_finish(&reads);
    return status;
}

/* Reads each lock again when it is due, together with all others that are due by then. */
static ddblock_status read_when_due(struct listing *listing, ddblock_store *store,
                                    ddblock_error *error)
{
    struct listed *locks = listing->locks;
    ddblock_status status = DDBLOCK_OK;

    qsort(locks, listing->count, sizeof(*locks), compare_due);
    for (size_t first = 0, end = 0; first < listing->count && status == DDBLOCK_OK; first = end) {
        sleep_until(due_at(&locks[end++]));
        while (end < listing->count && instant_reached(clock_now(), due_at(&locks[end]))) {
            end++;
        }
        status = read_again(locks + first, end - first, store, error);
    }
    return status;
}

/* Frees the locks that are not marked as stale. */
static void keep_marked(struct listing *listing)
{
    size_t kept = 0;

    for (size_t i = 0; i < listing->count; i++) {
        if (listing->locks[i].stale) {
            listing->locks[kept++] = listing->locks[i];
        } else {
            /* NOLINTNEXTLINE(clang-analyzer-unix.Malloc): it loses track of the copies above. */
            free(listing->locks[i].memory);
        }
    }
    listing->count = kept;
}

ddblock_status listing_keep_stale(struct listing *listing, ddblock_store *store,
                                  int64_t patience_ms, size_t *ret_unknown, ddblock_error *error)
{
    size_t listed = listing->count;
    ddblock_status status;

    /* A lock stays marked until a read shows that it has changed. */
    for (size_t i = 0; i < listing->count; i++) {
        listing->locks[i].stale = listing->locks[i].info.lease_duration_ms <= patience_ms;
    }
    keep_marked(listing);
    *ret_unknown = listed - listing->count;
    if (listing->count == 0) {
        return DDBLOCK_OK;
    }
    status = read_when_due(listing, store, error);
    if (status != DDBLOCK_OK) {
        listing_cut(listing, 0);
        return status;
    }
    keep_marked(listing);
    /* A waiter may have taken a lock over while longer leases were watched. */
    status = read_again(listing->locks, listing->count, store, error);
    keep_marked(listing);
    listing_sort(listing);
    return status;
}

void listing_cut(struct listing *listing, size_t count)
{
    while (listing->count > count) {
        free(listing->locks[--listing->count].memory);
    }
}

void listing_finish(struct listing *listing)
{
    listing_cut(listing, 0);
    free(listing->locks);
    *listing = (struct listing){0};
}
