/* checker_verify.c - promise 17: a holder notices that its fail-closed lock was broken. */
#include "sim/checker_internal.h"

/* From docs/protocol.md, not from the code that is checked. The backoff is measured by a clock that
 * is 10 % slow, the most that a world has. */
#define BACKOFF_NS_MAX INT64_C(67000000000)

/* Enough for the read that was under way and the next, each behind the process's other requests. */
#define READS_NS INT64_C(400000000)

static int64_t later(int64_t a_ns, int64_t b_ns)
{
    return a_ns > b_ns ? a_ns : b_ns;
}

/* Returns when a holder whose item is no longer its own must have been told. */
static int64_t noticed_by_ns(const struct checker *checker, const struct acquisition *holder)
{
    int64_t disturbed_ns = checker->disturbed_until_ns[holder->actor];
    int64_t since_ns = later(later(holder->overwritten_ns, holder->acquired_ns), disturbed_ns);
    bool may_back_off = disturbed_ns >= holder->acquired_ns;

    return since_ns + (may_back_off ? BACKOFF_NS_MAX : holder->verify_ns) + READS_NS;
}

void check_broken_noticed(struct checker *checker, const struct history_event *event)
{
    for (size_t i = checker->oldest; i < checker->count; i++) {
        const struct acquisition *holder = &checker->acquisitions[i];

        if (holder->verify_ns > 0 && holder->overwritten && holder->until_ns > event->at_ns &&
            !checker->asleep[holder->actor] && event->at_ns > noticed_by_ns(checker, holder)) {
            checker_broken(checker, event, 17, "a holder believes in a lock that was broken");
        }
    }
}
