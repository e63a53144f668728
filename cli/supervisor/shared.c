/* shared.c - the memory that ddblock and the keeper share, and the orders that both carry out. */
#include "supervisor/shared.h"

#include <signal.h>
#include <sys/mman.h>

#include "base/clock.h"

struct shared *shared_create(struct instant lease_ends)
{
    struct shared *shared =
        mmap(NULL, sizeof(*shared), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);

    if (shared == MAP_FAILED) {
        return NULL;
    }
    shared->lease_ends = lease_ends;
    shared->kill_at = INSTANT_NEVER;
    shared->timed_out_at = INSTANT_NEVER;
    return shared;
}

void shared_destroy(struct shared *shared)
{
    if (shared != NULL) {
        (void)munmap(shared, sizeof(*shared));
    }
}

static void time_out(struct shared *shared)
{
    struct instant never = INSTANT_NEVER;

    if (atomic_compare_exchange_strong(&shared->timed_out_at, &never, clock_now())) {
        tree_signal(&shared->tree, TREE_ALL, SIGTERM);
    }
}

bool shared_obey(struct shared *shared, const struct order *order)
{
    struct tree *tree = &shared->tree;
    pid_t command = shared->command;

    switch (order->kind) {
    case ORDER_SIGNAL:
        tree_signal(tree, order->scope, order->signal);
        break;
    case ORDER_SIGNAL_COMMAND:
        if (command > 0 && !shared->ended) { /* after its end, the pid may be reused */
            (void)kill(command, order->signal);
        }
        break;
    case ORDER_WAKE:
        tree_wake(tree, order->scope);
        break;
    case ORDER_FREEZE:
        return tree_stop(tree);
    case ORDER_KILL:
        if (!shared->ended) {
            shared->killed = true;
        }
        tree_kill(tree);
        break;
    case ORDER_REMEMBER:
        tree_remember(tree, &shared->witness_notes);
        break;
    case ORDER_LIST:
        tree_list(tree);
        break;
    case ORDER_SPARE_SINCE_PASSED_ON:
        daemons_spare_after(&tree->daemons, tree->daemons.passed_on);
        break;
    case ORDER_SPARE_SINCE_TERMINAL:
        daemons_spare_after(&tree->daemons, tree->daemons.from_terminal);
        break;
    case ORDER_SPARE_ALL:
        daemons_spare_after(&tree->daemons, BIRTH_EARLIEST);
        break;
    case ORDER_TIME_OUT:
        time_out(shared);
        break;
    default:
        break;
    }
    return true;
}
