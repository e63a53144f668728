/* checker_calm.c - promise 5: when nothing fails, a waiter gets the lock in time. */
#include "sim/checker_internal.h"

/* The waiter of ours that has waited longest, by an item that it can get; NULL if there is none. */
static const struct acquisition *first_waiter(const struct checker *checker, uint32_t number,
                                              int64_t at_ns)
{
    const struct item *item = &checker->items[number];

    for (size_t i = checker->oldest; i < checker->count; i++) {
        const struct acquisition *acquisition = &checker->acquisitions[i];
        bool fits = checker_wants(acquisition, number) &&
                    (!item->present || item->closed == acquisition->closed);
        bool begun = !acquisition->in_wait_list || acquisition->first_sent_ns >= 0;
        bool settles = acquisition->settle_ns > 0 && acquisition->confirmed_ns > at_ns;
        bool is_released = !item->held && !item->given_back;
        bool has_time =
            !acquisition->has_result && (is_released || checker_may_take_over(acquisition, at_ns));

        if (acquisition->waiting && !acquisition->npm && fits && begun && !settles && has_time &&
            !checker->asleep[acquisition->actor]) {
            return acquisition;
        }
    }
    return NULL;
}

/* How long the item may stay as it is while this one waits. */
static int64_t patience_ns(const struct checker *checker, const struct item *item,
                           const struct acquisition *waiter)
{
    int64_t wait_ns = waiter->poll_ns + checker_queue_delay_ns(item, waiter);

    if (item->held && item->closed) {
        return NEVER_NS;
    }
    if (item->held) {
        wait_ns += item->lease_ns;
        wait_ns += waiter->limit > 1 ? waiter->poll_ns : 0; /* it comes by when the lease is over */
    }
    /* The waiter's clock may run slow. It polls one item after another. */
    return wait_ns / (1000000 - checker->drift_ppm) * 1000000 +
           2 * waiter->limit * checker->round_trip_ns;
}

static void check_item(struct checker *checker, const struct history_event *event, uint32_t number)
{
    const struct item *item = &checker->items[number];
    const struct acquisition *waiter = first_waiter(checker, number, event->at_ns);
    int64_t since_ns = item->changed_ns;
    int64_t params;

    if (waiter == NULL) {
        return;
    }
    since_ns = since_ns > checker->calm_ns ? since_ns : checker->calm_ns;
    since_ns = since_ns > waiter->started_ns ? since_ns : waiter->started_ns;
    if (waiter->in_wait_list && since_ns < waiter->first_sent_ns) {
        since_ns = waiter->first_sent_ns; /* its turn */
    }
    if (waiter->fair && since_ns < item->queue_changed_ns) {
        since_ns = item->queue_changed_ns;
    }
    params = patience_ns(checker, item, waiter);
    if (params != NEVER_NS && event->at_ns - since_ns > params) {
        checker_broken(checker, event, 5,
                       "nobody acquired a lock that was free or whose lease had ended");
    }
}

void check_idle(struct checker *checker, const struct history_event *event)
{
    bool spoiled = false;

    for (uint32_t i = 0; i < ITEMS_MAX; i++) {
        spoiled = spoiled || checker->items[i].spoiled;
    }
    if (!checker->calm || spoiled) {
        return;
    }
    check_wait_list(checker, event);
    for (uint32_t i = 0; i < ITEMS_MAX; i++) {
        check_item(checker, event, i);
    }
}

void check_quiet(struct checker *checker, const struct history_event *event)
{
    const struct item *item = &checker->items[0]; /* those that fail closed have no limit but 1 */

    for (size_t i = 0; i < checker->count; i++) {
        const struct acquisition *acquisition = &checker->acquisitions[i];
        bool lives = acquisition->life == checker->lives[acquisition->actor];

        if (acquisition->waiting && !acquisition->npm) {
            checker_broken(checker, event, 5, "an acquisition never returned");
        }
        if (acquisition->let_go && !acquisition->answered && !acquisition->npm && lives) {
            checker_broken(checker, event, 5, "a release never returned");
        }
    }
    if (item->closed && item->held && item->acquisition != 0) {
        const struct acquisition *acquisition = checker_acquisition(checker, item->acquisition);

        /* A client that dies may leave the lock locked forever, and so may npm (D8). */
        if (acquisition->life == checker->lives[acquisition->actor] && !acquisition->npm &&
            acquisition->until_ns < 0 && !acquisition->exported) {
            checker_broken(checker, event, 5, "a fail-closed lock is left that nobody holds");
        }
    }
}
