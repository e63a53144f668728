/* promises.c - each order is allowed by the options, and each remark is true of the world.
 *
 * Nothing here reads the state of the rules. The switches have no default, so that the compiler
 * asks for the promise of a new order or remark. */
#include "promises.h"

#include "world_tree.h"

/* SIGKILL is due this long before the lease ends. */
enum { MARGIN_MS = WORLD_LEASE_MS / 20 };

static int64_t lease_left_ms(const struct world *world)
{
    if (world->lost) {
        return 0;
    }
    return world->options.fail_closed ? INT64_MAX : world->lease_ends_ms - world->now_ms;
}

static int64_t warning_ms(const struct world *world)
{
    return MARGIN_MS + (world->options.on_lost == ON_LOST_KILL ? 0 : WORLD_GRACE_MS);
}

static bool is_past_max_hold(const struct world *world, int64_t by_ms)
{
    return world->options.max_hold_ms != 0 && world->now_ms >= world->options.max_hold_ms + by_ms;
}

static int stop_signals(const struct world *world)
{
    const int *received = world->received;

    return received[SIGTERM] + received[SIGINT] + received[SIGQUIT] +
           received[world->options.service ? SIGWINCH : SIGHUP];
}

/* A recorded run that has had ^C is not done, whatever its status. */
static bool has_exited_badly(const struct world *world)
{
    const struct rules_event *event = &world->event;

    return event->ended && event->end_signal == 0 &&
           (event->status != 0 || (world->options.scheduled && event->group_signal != 0));
}

static bool is_out_of_patience(const struct world *world)
{
    return world->options.scheduled && has_exited_badly(world) &&
           world->now_ms >= world->ended_ms + 30000;
}

/* True if the command has ended in a way that does not let the rest of its tree live on. */
static bool has_failed(const struct world *world)
{
    const struct rules_event *event = &world->event;

    return event->end_signal != 0 || is_out_of_patience(world) ||
           (has_exited_badly(world) && (world->options.service || event->group_signal != 0));
}

/* A tree keeps a lock in a file even without ddblock. */
static bool is_abandoned(const struct world *world)
{
    return world->killed && !world->options.file;
}

static bool may_kill(const struct promises *promises, const struct world *world)
{
    bool ended = !world->tree[COMMAND].alive;

    if (world->options.on_lost != ON_LOST_IGNORE &&
        (promises->has_lapsed || (promises->was_at_risk && ended) || is_abandoned(world))) {
        return true;
    }
    return is_past_max_hold(world, WORLD_GRACE_MS) || has_failed(world) ||
           (ended ? stop_signals(world) > 1
                  : world->received[SIGTERM] > 1 || world->received[SIGINT] > 1);
}

static bool may_continue(const struct world *world)
{
    return lease_left_ms(world) > 0 || world->options.on_lost == ON_LOST_IGNORE ||
           (world->killed && world->options.file);
}

static bool may_signal(const struct promises *promises, const struct world *world,
                       const struct order *order)
{
    if (order->signal == SIGCONT) {
        return may_continue(world);
    }
    if (order->scope == TREE_ALL) {
        return order->signal == SIGTERM && world->options.on_lost == ON_LOST_TERMINATE &&
               (promises->was_at_risk || is_abandoned(world));
    }
    /* A service passes signals on to its workers by itself. */
    return (order->signal == SIGTERM && has_failed(world)) ||
           (world->received[order->signal] > 0 &&
            world->options.service == (order->scope == TREE_STRAYS));
}

static bool is_true(const struct promises *promises, const struct world *world,
                    const struct order *order)
{
    const struct world_process *command = &world->tree[COMMAND];
    bool is_stopped = command->alive ? command->stopped : world->tree[WORKER].stopped;
    int64_t left_ms = lease_left_ms(world);

    switch (order->remark) {
    case REMARK_AT_RISK:
        return left_ms > MARGIN_MS && left_ms <= warning_ms(world);
    case REMARK_LOST:
        return left_ms <= MARGIN_MS;
    case REMARK_LOST_WHILE_STOPPED:
        return promises->has_lapsed && world->was_stopped;
    case REMARK_FROZEN:
        return promises->froze && world->was_stopped && !world->options.no_regain;
    case REMARK_REGAINED:
        return promises->told_lapse && left_ms > MARGIN_MS;
    case REMARK_MAX_HOLD:
        return is_past_max_hold(world, 0);
    case REMARK_PASSED_ON:
        return promises->passed_on == order->signal;
    case REMARK_KILLED_AFTER_GRACE:
        return world->received[order->signal] > 1;
    case REMARK_KILLED_NOW:
        return promises->killed && world->received[order->signal] > 0;
    case REMARK_WAITING_FOR_TREE:
        return command->alive && world->received[order->signal] > 0;
    case REMARK_WAITING_FOR_REST:
        return !command->alive && (has_failed(world) || stop_signals(world) > 0);
    case REMARK_WAITING_AFTER_FAILURE:
        return has_exited_badly(world) && !promises->killed;
    case REMARK_OUT_OF_PATIENCE:
        return is_out_of_patience(world);
    case REMARK_OUT_OF_REACH:
    case REMARK_SURVIVORS:
        return false; /* SIGKILL ends every process of a random world */
    case REMARK_COMMAND_STOPPED:
        return is_stopped;
    case REMARK_SELF_STOPPED:
        return is_stopped && world->options.terminal;
    case REMARK_NO_SHELL:
        return world->options.no_shell;
    case REMARK_DDBLOCK_KILLED:
        return world->killed;
    }
    return false;
}

static bool is_allowed(const struct promises *promises, const struct world *world, bool keeper,
                       const struct order *order)
{
    const struct world_options *options = &world->options;
    bool ignores_loss = options->on_lost == ON_LOST_IGNORE;

    switch (order->kind) {
    case ORDER_SIGNAL:
        return may_signal(promises, world, order);
    case ORDER_SIGNAL_COMMAND:
        return keeper ? world->killed && (options->file || ignores_loss)
                      : options->service && world->received[order->signal] > 0;
    case ORDER_WAKE:
        return may_continue(world);
    case ORDER_FREEZE:
        return promises->has_lapsed && !ignores_loss && !options->cannot_freeze &&
               !(keeper ? options->file : options->no_regain);
    case ORDER_KILL:
        return may_kill(promises, world);
    case ORDER_TIME_OUT:
        return is_past_max_hold(world, 0);
    case ORDER_SAY:
        return is_true(promises, world, order);
    case ORDER_CLOSE_LOST_PIPE:
        return lease_left_ms(world) <= warning_ms(world) || has_exited_badly(world);
    case ORDER_GIVE_TERMINAL:
    case ORDER_STOP_SELF:
    case ORDER_SPARE_SINCE_TERMINAL:
        return options->terminal;
    case ORDER_DENY_TERMINAL:
        return options->no_shell;
    case ORDER_CONTINUE_DDBLOCK:
        return options->terminal && world->stopped &&
               (!world->tree[COMMAND].stopped || promises->froze);
    case ORDER_TAKE_TERMINAL:
    case ORDER_SPARE_SINCE_PASSED_ON:
        return !world->tree[COMMAND].alive;
    case ORDER_SPARE_ALL:
        return has_exited_badly(world);
    case ORDER_OFFER_TERMINAL:
        return world->tree[COMMAND].alive || promises->killed;
    case ORDER_REMEMBER:
    case ORDER_LIST:
        return true; /* they only look */
    }
    return false;
}

static void note_lease(struct promises *promises, const struct world *world)
{
    int64_t left_ms = lease_left_ms(world);

    /* A stopped ddblock may not have told the keeper of its last renewal. */
    if (world->stopped && !world->lost && !world->options.fail_closed) {
        left_ms =
            duration_to_ms(instant_until(at_ms(world->now_ms), world->keeper_event.lease_ends));
    }
    promises->was_at_risk |= left_ms <= warning_ms(world);
    promises->has_lapsed |= left_ms <= MARGIN_MS;
}

static void note_order(struct promises *promises, const struct order *order)
{
    promises->froze |= order->kind == ORDER_FREEZE;
    promises->killed |= order->kind == ORDER_KILL;
    if (order->kind == ORDER_SIGNAL_COMMAND ||
        (order->kind == ORDER_SIGNAL && (order->scope == TREE_GROUP || order->scope == TREE_OWN))) {
        promises->passed_on = order->signal;
    } else if (order->kind == ORDER_SAY && order->remark == REMARK_REGAINED) {
        *promises = (struct promises){.killed = promises->killed};
    } else if (order->kind == ORDER_SAY) {
        promises->told_lapse |= order->remark == REMARK_FROZEN || order->remark == REMARK_LOST;
    }
}

bool promises_allow(struct promises *promises, const struct world *world, bool keeper,
                    const struct order *order)
{
    bool allowed;

    note_lease(promises, world);
    allowed = is_allowed(promises, world, keeper, order);
    note_order(promises, order);
    return allowed;
}
