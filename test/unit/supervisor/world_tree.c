/* world_tree.c - the processes of the model, and what signals do to them. */
#include "world_tree.h"

#include "support/testing.h"

static const char *const scope_names[] = {[TREE_GROUP] = "group",
                                          [TREE_OTHERS] = "others",
                                          [TREE_STRAYS] = "strays",
                                          [TREE_OWN] = "tree",
                                          [TREE_ALL] = "all"};

/* The real daemons.c distinguishes orphans from daemons. A member's number is its session and its
 * birth. */
static bool is_orphan(const struct world *world, enum member member)
{
    return member == DAEMON ||
           (member == OUTSIDER && !world->tree[world_outsider_parent(world)].alive);
}

bool world_is_found(const struct world *world, enum member member)
{
    return world->tree[member].alive &&
           (!is_orphan(world, member) || orphan_is_in_tree(&world->daemons, (pid_t)member, member));
}

bool world_tree_is_found(const struct world *world)
{
    return world_is_found(world, COMMAND) || world_is_found(world, WORKER) ||
           world_is_found(world, OUTSIDER) || world_is_found(world, DAEMON);
}

bool world_is_out_of_reach(const struct world *world)
{
    for (enum member member = COMMAND; member < MEMBERS; member++) {
        if (world_is_found(world, member) && !world->tree[member].foreign) {
            return false;
        }
    }
    return world_tree_is_found(world);
}

static void remember(struct world *world, bool lists)
{
    for (enum member member = OUTSIDER; member < MEMBERS; member++) {
        if (world_is_found(world, member)) {
            assert_true(sessions_add(&world->daemons.remembered, (pid_t)member));
        }
    }
    world->daemons.listed = world->daemons.listed || lists;
}

void world_look_for_daemons(struct world *world)
{
    pid_t orphans[MEMBERS];
    size_t count = 0;

    for (enum member member = OUTSIDER; member < MEMBERS; member++) {
        if (world->tree[member].alive && is_orphan(world, member) &&
            !(world->tree[member].stopped && world_is_found(world, member))) {
            orphans[count++] = (pid_t)member;
        }
    }
    world->look_ms =
        world->now_ms +
        (world->tree[COMMAND].alive ? daemons_look(&world->daemons, orphans, count) : LOOK_MS);
}

void world_end_process(struct world *world, enum member member, int signal, int status)
{
    if (!world->tree[member].alive) {
        return;
    }
    world->tree[member] = (struct world_process){0};
    if (member == COMMAND) {
        world->event.ended = world->keeper_event.ended = true;
        world->keeper_event.command_continued = false;
        world->event.group_stopped = true; /* there is no witness any more */
        world->ended_ms = world->now_ms;
        world->event.end_signal = signal;
        world->event.status = signal != 0 ? 128 + signal : status;
    }
    world->pending[SIGCHLD] = true;
    world->keeper_wake_at = at_ms(0);
}

bool world_deliver(struct world *world, enum member member, int signal)
{
    struct world_process *process = &world->tree[member];
    bool stops = signal == SIGSTOP || signal == SIGTTIN || signal == SIGTSTP;

    if (process->foreign) {
        return false;
    }
    if (signal == SIGKILL && process->alive && !process->unkillable) {
        world_end_process(world, member, SIGKILL, 0);
        return true;
    }
    if (!process->alive || !(process->stopped ? signal == SIGCONT : stops)) {
        return false;
    }
    process->stopped = stops;
    if (member == WORKER && world->event.ended && stops && signal != SIGSTOP) {
        world->change = signal;
        world->pending[SIGCHLD] = true;
    } else if (member == COMMAND) {
        world->change = signal;
        world->pending[SIGCHLD] = true;
        world->keeper_event.command_continued = !stops;
        world->keeper_wake_at = at_ms(0);
        world->event.group_stopped = world->event.group_stopped && stops;
        if (!stops && world->restop_due) {
            world->restop_due = false;
            world->restop_ms = world->now_ms + REQUEST_MS;
        }
    }
    return true;
}

static bool signal_tree(struct world *world, bool keeper, enum tree_scope scope, int signal)
{
    bool sees = keeper || !world->options.blind;
    bool changed = false;

    if (scope != TREE_GROUP && signal != SIGCONT && signal != SIGSTOP) {
        remember(world, true);
    }
    for (enum member member = OUTSIDER; member < MEMBERS; member++) {
        bool is_stray = is_orphan(world, member) && world->tree[COMMAND].alive;

        if (scope != TREE_GROUP && (scope != TREE_STRAYS || is_stray) && sees &&
            world_is_found(world, member)) {
            world->tree[member].signalled |= signal != SIGCONT;
            changed = world_deliver(world, member, signal) || changed || scope == TREE_STRAYS;
        }
    }
    if (scope != TREE_OTHERS && (signal == SIGSTOP || signal == SIGTSTP)) {
        world->event.group_stopped = true;
    }
    if (scope != TREE_OTHERS && scope != TREE_STRAYS && signal == SIGINT) {
        world_interrupt_group(world);
    }
    /* The test says how the group answers SIGTSTP. */
    if (scope != TREE_OTHERS && scope != TREE_STRAYS && signal != SIGTSTP) {
        changed = world_deliver(world, WORKER, signal) || changed;
        changed = world_deliver(world, COMMAND, signal) || changed;
    }
    return changed;
}

void world_obey_for_tree(struct world *world, bool keeper, const struct order *order)
{
    switch (order->kind) {
    case ORDER_SIGNAL:
        if (signal_tree(world, keeper, order->scope, order->signal) ||
            order->scope != TREE_STRAYS) {
            trace(world, keeper, sigabbrev_np(order->signal), scope_names[order->scope]);
        }
        break;
    case ORDER_SIGNAL_COMMAND:
        trace(world, keeper, sigabbrev_np(order->signal), "command");
        (void)(order->signal == SIGKILL && world_deliver(world, COMMAND, SIGKILL));
        break;
    case ORDER_WAKE:
        if (signal_tree(world, keeper, order->scope, SIGCONT)) {
            trace(world, keeper, "wake", scope_names[order->scope]);
        }
        break;
    case ORDER_FREEZE:
        world->restop_due = world->options.wrapper;
        world->keeper_event.all_stopped = true;
        if (signal_tree(world, keeper, TREE_ALL, SIGSTOP)) {
            trace(world, keeper, "STOP", "all");
        }
        break;
    case ORDER_KILL:
        world->event.killed |= !world->event.ended;
        if (signal_tree(world, keeper, TREE_ALL, SIGKILL)) {
            trace(world, keeper, "KILL", "all");
        }
        break;
    case ORDER_REMEMBER:
        remember(world, false);
        world->daemons.passed_on = world_last_birth(world);
        break;
    case ORDER_LIST:
        remember(world, true);
        break;
    case ORDER_SPARE_SINCE_PASSED_ON:
        daemons_spare_after(&world->daemons, world->daemons.passed_on);
        break;
    case ORDER_SPARE_SINCE_TERMINAL:
        daemons_spare_after(&world->daemons, world->daemons.from_terminal);
        break;
    case ORDER_SPARE_ALL:
        daemons_spare_after(&world->daemons, BIRTH_EARLIEST);
        break;
    case ORDER_TIME_OUT:
        if (instant_is_never(world->event.timed_out_at)) {
            world->event.timed_out_at = world->keeper_event.timed_out_at = at_ms(world->now_ms);
            trace(world, keeper, "TERM", "all");
            (void)signal_tree(world, keeper, TREE_ALL, SIGTERM);
        }
        break;
    default:
        fail();
    }
}
