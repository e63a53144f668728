/* changes.c - describes how the locks have changed between two snapshots. */
#include "inspect/changes.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/clock.h"
#include "conventions/owner.h"
#include "inspect/holder.h"
#include "inspect/job_state.h"
#include "inspect/names.h"
#include "inspect/paused.h"
#include "output/escape.h"
#include "values/duration.h"

struct reporter {
    change_function told;
    void *user;
};

static void tell(const struct reporter *reporter, const struct listed *lock, const char *format,
                 ...) __attribute__((format(printf, 3, 4)));

static void tell(const struct reporter *reporter, const struct listed *lock, const char *format,
                 ...)
{
    char shown[ESCAPED_SIZE];
    char sentence[4 * ESCAPED_SIZE];
    size_t used;
    va_list arguments;

    (void)name_text(shown, sizeof(shown), lock);
    used = (size_t)snprintf(sentence, sizeof(sentence), "\"%s\" ", shown);
    va_start(arguments, format);
    (void)vsnprintf(sentence + used, sizeof(sentence) - used, format, arguments);
    va_end(arguments);
    reporter->told(reporter->user, sentence);
}

static bool is_same_version(const ddblock_info *a, const ddblock_info *b)
{
    return a->kind == b->kind && memcmp(a->version, b->version, sizeof(a->version)) == 0;
}

/* A fail-closed lock has no token, but its version changes only when it is acquired. */
static bool is_same_holder(const ddblock_info *a, const ddblock_info *b)
{
    return a->kind == b->kind && a->fencing_token == b->fencing_token &&
           strcmp(a->owner, b->owner) == 0 &&
           (a->kind != DDBLOCK_ITEM_FAIL_CLOSED || is_same_version(a, b));
}

static void tell_state(const struct reporter *reporter, const struct listed *lock)
{
    char holder[HOLDER_TEXT_SIZE];
    char pause[PAUSE_TEXT_SIZE];

    if (info_is_pause(&lock->info)) {
        tell(reporter, lock, "is %s", pause_text(pause, &lock->info, clock_wall_ms()));
    } else if (info_is_held(&lock->info)) {
        tell(reporter, lock, "is held by %s", holder_text(holder, sizeof(holder), &lock->info));
    } else if (lock->info.kind == DDBLOCK_ITEM_BAD && !lock->info.by_other_client) {
        tell(reporter, lock, "is not a well-formed lock");
    }
}

static void tell_other_client(const struct reporter *reporter, const struct listed *lock,
                              const char *defect_before)
{
    if (lock->info.defect != defect_before && lock->info.by_other_client) {
        tell(reporter, lock, "may be in use: %s", lock->info.defect);
    }
}

/* Reports the end of a pause. */
static void tell_pause_end(const struct reporter *reporter, const struct listed *before,
                           const struct listed *now)
{
    if (info_is_pause(&before->info) && !info_is_pause(&now->info)) {
        tell(reporter, now, "%s",
             pause_left_ms(&before->info, clock_wall_ms()) > 0
                 ? "was resumed"
                 : "has reached the end of its pause");
    }
}

static void tell_change(const struct reporter *reporter, const struct listed *before,
                        const struct listed *now)
{
    char old_holder[HOLDER_TEXT_SIZE];
    char new_holder[HOLDER_TEXT_SIZE];
    bool was_held = info_is_held(&before->info) && !info_is_pause(&before->info);

    tell_pause_end(reporter, before, now);
    (void)holder_text(old_holder, sizeof(old_holder), &before->info);
    (void)holder_text(new_holder, sizeof(new_holder), &now->info);
    if (is_same_holder(&before->info, &now->info)) {
        if (before->stale && !now->stale) {
            tell(reporter, now, "has a heartbeat again from %s", new_holder);
        }
    } else if (info_is_pause(&now->info) || now->info.kind == DDBLOCK_ITEM_BAD) {
        tell_state(reporter, now);
    } else if (was_held && info_is_held(&now->info)) {
        tell(reporter, now, "went from %s to %s", old_holder, new_holder);
    } else if (info_is_held(&now->info)) {
        tell(reporter, now, "was acquired by %s", new_holder);
    } else if (was_held) {
        tell(reporter, now, "was released: it was held by %s", old_holder);
    } else if (now->info.fencing_token > before->info.fencing_token) {
        tell(reporter, now, "was %s by %s",
             owner_is_pause(now->info.owner) ? "briefly paused" : "acquired and released",
             new_holder);
    }
}

static void tell_queue(const struct reporter *reporter, const struct listed *lock, int before)
{
    char old_count[QUEUE_TEXT_SIZE];
    char count[QUEUE_TEXT_SIZE];

    if (strcmp(queue_text(count, lock->info.waiters), queue_text(old_count, before)) != 0) {
        tell(reporter, lock, "has %s waiting", count);
    }
}

/* True if the job's recorded runs already include this run with the same outcome; job may be NULL.
 * Breaking the lock changes a dead run's result to "lost", which does not count as a new
 * outcome. */
static bool has_end(const ddblock_job *job, const ddblock_run *run)
{
    for (size_t i = 0; job != NULL && i < job->run_count; i++) {
        const ddblock_run *known = &job->runs[i];

        if (known->started_unix_ms == run->started_unix_ms &&
            (known->result == run->result ||
             (known->result != DDBLOCK_RESULT_RUNNING && run->result == DDBLOCK_RESULT_LOST))) {
            return true;
        }
    }
    return false;
}

static void tell_overdue(const struct reporter *reporter, const struct listed *lock)
{
    char age[RUN_TEXT_SIZE];

    if (job_is_damaged(lock->job)) {
        tell(reporter, lock, "is a damaged job: %s", job_damage_text(&lock->info));
        return;
    }
    tell(reporter, lock, "is overdue; last success: %s",
         run_age_text(age, lock->job->success_unix_ms, clock_wall_ms()));
}

/* Reports the runs that have ended, oldest first, and whether the job became or ceased to be
 * overdue. */
static void tell_job(const struct reporter *reporter, const struct listed *before,
                     const struct listed *now)
{
    char host[ESCAPED_SIZE];
    char outcome[RUN_TEXT_SIZE];

    if (now->job == NULL) {
        if (before->job != NULL) {
            tell(reporter, now, "was reset: it has no recorded runs");
        }
        return;
    }
    for (size_t i = now->job->run_count; i > 0; i--) {
        const ddblock_run *run = &now->job->runs[i - 1];

        if (run->result != DDBLOCK_RESULT_RUNNING && !has_end(before->job, run)) {
            tell(reporter, now, "ran on %s: %s", escape_string(host, sizeof(host), run->host),
                 run_outcome_text(outcome, run));
        }
    }
    if (now->overdue && !before->overdue) {
        tell_overdue(reporter, now);
    } else if (before->overdue && !now->overdue && !info_is_pause(&now->info)) {
        tell(reporter, now, "is no longer overdue");
    }
}

/* Tokens only rise, unless somebody deletes the item or restores a backup. */
static void check_token(const struct reporter *reporter, const struct listed *before,
                        struct listed *now)
{
    if (now->info.fencing_token == 0) {
        now->last_token = before->last_token;
    } else if (now->info.fencing_token < before->last_token) {
        tell(reporter, now,
             "has token %" PRIu64 " after %" PRIu64
             ": its item was deleted, or a backup restored; \"ddblock raise\" lets tokens rise "
             "again",
             now->info.fencing_token, before->last_token);
    }
}

static void compare(const struct reporter *reporter, const struct listed *before,
                    struct listed *now, struct instant asked)
{
    char holder[HOLDER_TEXT_SIZE];
    char lease[DURATION_TEXT_SIZE];

    check_token(reporter, before, now);
    tell_other_client(reporter, now, before->info.defect);
    if (!is_same_version(&before->info, &now->info)) {
        tell_change(reporter, before, now);
        return;
    }
    now->seen = before->seen;
    if (info_is_pause(&now->info)) {
        return; /* a pause has no heartbeats, so it cannot become stale */
    }
    now->stale = before->stale ||
                 ddblock_info_is_stale(&before->info, &now->info,
                                       duration_to_ms(instant_until(before->seen, asked))) == 1;
    if (now->stale && !before->stale) {
        tell(reporter, now, "is stale: no heartbeat from %s for its lease of %s",
             holder_text(holder, sizeof(holder), &now->info),
             duration_text(lease, now->info.lease_duration_ms));
    }
    /* The library judges from a single read, so it reports a run as dead only after two leases
     * without a write. We have seen the item unchanged for a whole lease, so we can mark the run as
     * dead now. */
    if (now->stale && now->job != NULL && now->job->run_count > 0 &&
        now->job->runs[0].result == DDBLOCK_RESULT_RUNNING) {
        now->job->runs[0].result = DDBLOCK_RESULT_DIED;
    }
}

void changes_tell(const struct listing *before, struct listing *now, struct instant asked,
                  change_function told, void *user)
{
    struct reporter reporter = {told, user};
    char holder[HOLDER_TEXT_SIZE];
    size_t i = 0;
    size_t j = 0;

    while (i < before->count || j < now->count) {
        int order = i == before->count ? 1
                    : j == now->count  ? -1
                                       : ids_compare(&before->locks[i].id, &now->locks[j].id);

        if (order < 0) {
            const struct listed *gone = &before->locks[i++];

            if (info_is_held(&gone->info)) {
                tell(&reporter, gone, "was released or broken: it was held by %s",
                     holder_text(holder, sizeof(holder), &gone->info));
            }
        } else if (order > 0) {
            struct listed *made = &now->locks[j++];

            if (info_is_held(&made->info) && !info_is_pause(&made->info)) {
                tell(&reporter, made, "was acquired by %s",
                     holder_text(holder, sizeof(holder), &made->info));
            } else {
                tell_state(&reporter, made);
            }
            tell_other_client(&reporter, made, NULL);
            tell_job(&reporter, &(struct listed){0}, made);
            tell_queue(&reporter, made, 0);
        } else {
            compare(&reporter, &before->locks[i], &now->locks[j], asked);
            tell_job(&reporter, &before->locks[i], &now->locks[j]);
            tell_queue(&reporter, &now->locks[j++], before->locks[i++].info.waiters);
        }
    }
}

void changes_tell_first(const struct listed *lock, change_function told, void *user)
{
    struct reporter reporter = {told, user};

    tell_state(&reporter, lock);
    tell_other_client(&reporter, lock, NULL);
    if (lock->overdue) {
        tell_overdue(&reporter, lock);
    }
    tell_queue(&reporter, lock, 0);
}
