/* checker_busy.c - promise 13: a wait that ends on a failed request reports that failure, unless
 * the lock was busy when last seen. */
#include "sim/checker_internal.h"

static bool shows_busy(struct checker *checker, const struct history_event *answer)
{
    const struct acquisition *acquisition = checker_acquisition(checker, answer->acquisition);
    /* If the copy of a refused write was applied, its sender takes it for another holder. */
    bool is_own = !acquisition->doubled &&
                  checker_is_own(checker, answer->acquisition, checker_sent(checker, answer->guid));

    return (answer->shown == SHOWN_HELD && !is_own) ||
           (answer->shown == SHOWN_QUEUE && acquisition->fair);
}

void checker_note_busy(struct checker *checker, const struct history_event *answer)
{
    struct acquisition *acquisition = checker_acquisition(checker, answer->acquisition);
    uint32_t item_bit = 1U << answer->item;

    if (answer->write == WRITE_RELEASE || answer->write == WRITE_LEAVE) {
        acquisition->cleans_up = true;
    }
    if (acquisition->cleans_up) {
        return;
    }
    acquisition->last_request_failed = answer->failed;
    acquisition->last_write = answer->write;
    if (shows_busy(checker, answer)) {
        acquisition->busy_items |= item_bit;
    } else if (answer->shown != SHOWN_NOTHING) {
        acquisition->busy_items &= ~item_bit;
    }
}

void check_busy(struct checker *checker, const struct history_event *event)
{
    const struct acquisition *acquisition = checker_acquisition(checker, event->acquisition);

    if (event->status != DDBLOCK_NOT_ACQUIRED || !acquisition->last_request_failed) {
        return;
    }
    /* A waiter stays with a holder whom it is about to replace, without reading the other slots. */
    if (acquisition->last_write == WRITE_TAKE_OVER &&
        (acquisition->busy_items >> acquisition->item & 1) != 0) {
        return;
    }
    for (uint32_t i = 0; i < ITEMS_MAX; i++) {
        if (checker_wants(acquisition, i) && (acquisition->busy_items >> i & 1) == 0) {
            checker_broken(checker, event, 13, "reported busy, but it was not when last seen");
        }
    }
}
