/* world.c - a model of ddblock, the keeper, a tree and its lock, in which the real rules run. */
#include "world.h"

#include "support/testing.h"
#include "world_tree.h"

enum { TRACE_SIZE_MAX = 1 << 20, HEARTBEAT_MS = 3000, REGAIN_MS = 60000 };

static const char *const remark_names[] = {
    [REMARK_AT_RISK] = "at risk",
    [REMARK_LOST] = "lost",
    [REMARK_LOST_WHILE_STOPPED] = "lost while stopped",
    [REMARK_FROZEN] = "frozen",
    [REMARK_REGAINED] = "regained",
    [REMARK_MAX_HOLD] = "max-hold",
    [REMARK_PASSED_ON] = NULL, /* the signal is in the trace */
    [REMARK_KILLED_AFTER_GRACE] = "killed after the grace",
    [REMARK_KILLED_NOW] = "killed now",
    [REMARK_WAITING_FOR_TREE] = "waiting for the tree",
    [REMARK_WAITING_FOR_REST] = "waiting for the rest",
    [REMARK_WAITING_AFTER_FAILURE] = "waiting after the failure",
    [REMARK_OUT_OF_PATIENCE] = "out of patience",
    [REMARK_OUT_OF_REACH] = "out of reach",
    [REMARK_SURVIVORS] = "survivors",
    [REMARK_COMMAND_STOPPED] = "command stopped",
    [REMARK_SELF_STOPPED] = "ddblock stopped",
    [REMARK_NO_SHELL] = "no shell",
    [REMARK_DDBLOCK_KILLED] = "ddblock was killed",
};

static void obey(struct world *world, bool keeper, const struct order *order)
{
    struct rules_event *event = &world->event;

    if (world->check_order != NULL) {
        world->check_order(world->context, keeper, order);
    }
    switch (order->kind) {
    case ORDER_SAY:
        if (remark_names[order->remark] != NULL) {
            trace(world, keeper, "say", remark_names[order->remark]);
        }
        break;
    case ORDER_CLOSE_LOST_PIPE:
        break;
    case ORDER_GIVE_TERMINAL:
    case ORDER_OFFER_TERMINAL:
        if (event->foreground == FOREGROUND_DDBLOCK &&
            (event->terminal_given || order->kind == ORDER_GIVE_TERMINAL)) {
            trace(world, keeper, "give", "terminal");
            event->foreground = FOREGROUND_COMMAND;
            event->terminal_given = true;
        }
        break;
    case ORDER_TAKE_TERMINAL:
        event->terminal_given = false;
        break;
    case ORDER_CONTINUE_DDBLOCK:
        if (world->stopped) {
            trace(world, keeper, "CONT", "ddblock");
            world_signal(world, SIGCONT);
        }
        break;
    case ORDER_DENY_TERMINAL:
        trace(world, keeper, "deny", "terminal");
        break;
    case ORDER_STOP_SELF:
        event->stop_refused = world->options.no_shell;
        if (event->stop_refused) {
            break;
        }
        trace(world, keeper, sigabbrev_np(order->signal), "ddblock");
        world->stopped = world->keeper_event.self_stopped = true;
        event->foreground = FOREGROUND_OTHER; /* the shell takes the terminal */
        break;
    default:
        world_obey_for_tree(world, keeper, order);
    }
}

/* ------------------------------------------------------------------ ddblock and the keeper */

static void observe(struct world *world)
{
    struct rules_event *event = &world->event;
    int64_t lease_ms = world->lease_ends_ms - world->now_ms;

    event->now = event->signal_at = at_ms(world->now_ms);
    event->lost = world->lost;
    event->lease_ms = world->lost || lease_ms < 0 ? 0 : lease_ms;
    if (world->options.fail_closed && !world->lost) {
        event->lease_ms = INT64_MAX;
    }
    if (event->lease_ms > 0) {
        world->keeper_event.lease_ends = after_ms(event->now, event->lease_ms);
    }
    event->signal = 0;
    for (int signal = RULES_SIGNALS - 1; signal > 0; signal--) { /* the lowest comes first */
        event->signal = world->pending[signal] ? signal : event->signal;
    }
    world->received[event->signal] += event->signal != 0;
    event->from_keeper = world->passed_by_keeper[event->signal];
    world->pending[event->signal] = world->passed_by_keeper[event->signal] = false;
    event->change = event->signal == 0 ? world->change : 0;
    world->change = event->signal == 0 ? 0 : world->change;
    event->group_lives = world->tree[COMMAND].alive || world->tree[WORKER].alive;
    event->lapse = world->lapse;
    world->lapse = KEEPER_NO_LAPSE;
    event->can_freeze = rules_would_freeze(&world->rules, event) && !world->options.cannot_freeze &&
                        !world->options.blind;
    event->out_of_reach = rules_need_reach(&world->rules, event) && world_is_out_of_reach(world);
}

static bool has_signal(const struct world *world)
{
    return memchr(world->pending, 1, sizeof(world->pending)) != NULL;
}

/* Returns false if ddblock sleeps. */
static bool step_ddblock(struct world *world)
{
    struct orders orders = {0};

    if (world->stopped || world->killed || world->over ||
        (!has_signal(world) && instant_before(at_ms(world->now_ms), world->wake_at))) {
        return false;
    }
    if (world->keeper_stopped) { /* as child_reap does */
        world_signal_keeper(world, SIGCONT);
    }
    observe(world);
    rules_step(&world->rules, &world->event, &orders);
    if (instant_before(rules_kill_at(&world->rules), world->keeper_event.kill_at)) {
        world->keeper_wake_at = at_ms(0);
    }
    world->keeper_event.kill_at = rules_kill_at(&world->rules);
    for (size_t i = 0; i < orders.count; i++) {
        obey(world, false, &orders.list[i]);
    }
    world->wake_at = orders.wake_at;
    if (orders.over) {
        world->over = world->keeper_over = true;
        trace(world, false, world_keeps_lock(world) ? "keep:" : "release:", world_outcome(world));
        if (world->rules.owes_ctrl_c) {
            trace(world, false, "INT", "caller");
        }
    } else if (orders.awaits_tree && !world->options.blind && !world_tree_is_found(world)) {
        world->event.gone = true;
        world->wake_at = at_ms(0);
    }
    return true;
}

static bool step_keeper(struct world *world)
{
    struct keeper_event *event = &world->keeper_event;
    struct orders orders = {0};

    if (world->keeper_over || world->keeper_stopped ||
        instant_before(at_ms(world->now_ms), world->keeper_wake_at)) {
        return false;
    }
    event->now = at_ms(world->now_ms);
    event->ddblock_dead = world->killed;
    event->thawed = false;
    for (enum member member = COMMAND; member < MEMBERS; member++) {
        event->thawed |= keeper_rules_froze(&world->keeper_rules, event) &&
                         world_is_found(world, member) && !world->tree[member].stopped;
    }
    event->can_freeze =
        keeper_rules_would_freeze(&world->keeper_rules, event) && !world->options.cannot_freeze;
    event->gone |= event->ended && !world->tree[WORKER].alive && !world->tree[OUTSIDER].alive &&
                   !world->tree[DAEMON].alive;
    keeper_rules_step(&world->keeper_rules, event, &orders);
    event->continued = false;
    world->keeper_wake_at = orders.wake_at;
    for (size_t i = 0; i < orders.count; i++) {
        obey(world, true, &orders.list[i]);
    }
    if (world->keeper_rules.lapse != KEEPER_NO_LAPSE) {
        world->lapse = world->keeper_rules.lapse;
        world->pending[SIGCHLD] = true;
    }
    if (orders.over) {
        world->keeper_over = world->pending[SIGCHLD] = true;
        world->event.gone = world->event.gone || event->gone;
        if (world->killed) {
            trace(world, true, "exit", "");
        }
    } else if (orders.awaits_tree && !world_tree_is_found(world)) {
        event->gone = true;
        world->keeper_wake_at = at_ms(0);
    }
    return true;
}

/* As in the library, a renewal wakes ddblock only if the lock was at risk. */
static void renew(struct world *world)
{
    int64_t left_ms = world->lease_ends_ms - world->now_ms;

    if (world->stopped || world->killed || world->lost || world->options.fail_closed) {
        return;
    }
    if (left_ms <= (world->options.no_regain ? 0 : -REGAIN_MS)) {
        world_lose_lock(world);
    } else if (!world->store_down && world->now_ms >= world->heartbeat_ms) {
        world->lease_ends_ms = world->now_ms + WORLD_LEASE_MS;
        world->heartbeat_ms = world->now_ms + HEARTBEAT_MS;
        world->wake_at = left_ms <= WORLD_LEASE_MS / 3 ? at_ms(0) : world->wake_at;
    }
}

static void settle(struct world *world)
{
    int steps = 0;

    while (step_ddblock(world) || step_keeper(world)) {
        assert_true(++steps < 100); /* neither may spin */
    }
}

void world_run(struct world *world, int64_t until_ms)
{
    for (settle(world); world->now_ms < until_ms; settle(world)) {
        world->now_ms += WORLD_TICK_MS;
        world->was_stopped |= world->stopped;
        renew(world);
        if (world->now_ms >= world->look_ms && !world->keeper_over && !world->keeper_stopped) {
            world_look_for_daemons(world);
        }
        if (world->restop_ms != 0 && world->now_ms >= world->restop_ms) {
            world->restop_ms = 0;
            (void)world_deliver(world, COMMAND, SIGSTOP);
        }
    }
}

void world_start(struct world *world, struct world_options options)
{
    struct rules_config config = {
        .grace_ms = WORLD_GRACE_MS,
        .max_hold_at = options.max_hold_ms != 0 ? at_ms(options.max_hold_ms) : INSTANT_NEVER,
        .on_lost = options.on_lost,
        .keep = options.keep_on_failure ? KEEP_AFTER_FAILURE
                : options.fail_closed   ? KEEP_AFTER_CRASH
                                        : KEEP_NEVER,
        .service = options.service,
        .recorded = options.scheduled || options.again,
        .scheduled = options.scheduled,
        .regains = !options.no_regain,
        .tree_keeps_lock = options.file,
        .has_terminal = options.terminal,
    };

    *world = (struct world){
        .options = options,
        .tree = {{.alive = true}, {.alive = true}, {.alive = true}},
        .lease_ends_ms = WORLD_LEASE_MS,
        .heartbeat_ms = HEARTBEAT_MS,
        .look_ms = LOOK_MS,
        .event = {.timed_out_at = INSTANT_NEVER,
                  .terminal_given = options.terminal,
                  .foreground = options.terminal ? FOREGROUND_COMMAND : FOREGROUND_OTHER},
        .keeper_event = {.kill_at = INSTANT_NEVER, .timed_out_at = INSTANT_NEVER},
    };
    buffer_init(&world->trace, TRACE_SIZE_MAX);
    kill_times_init(&config.kill_times, WORLD_LEASE_MS,
                    options.on_lost == ON_LOST_KILL ? 0 : WORLD_GRACE_MS);
    rules_init(&world->rules, &config);
    keeper_rules_init(&world->keeper_rules, &config);
    settle(world);
}

void world_finish(struct world *world)
{
    buffer_finish(&world->trace);
}

/* ------------------------------------------------------------------ what a test does */

void world_signal(struct world *world, int signal)
{
    if (signal == SIGKILL) {
        world->killed = true;
        world->keeper_stopped = false; /* by PR_SET_PDEATHSIG */
        world->keeper_wake_at = at_ms(0);
    } else if (signal == SIGSTOP) {
        world->stopped = true;
    } else {
        if (signal == SIGCONT && world->stopped) {
            world->stopped = world->keeper_event.self_stopped = false;
            world->heartbeat_ms = world->now_ms + REQUEST_MS;
        }
        world->pending[signal] = true;
    }
}

void world_signal_keeper(struct world *world, int signal)
{
    if (signal == SIGSTOP) {
        world->keeper_stopped = world->pending[SIGCHLD] = true;
    } else if (signal == SIGCONT) {
        world->keeper_stopped = false;
        world->keeper_event.continued = true;
        world->keeper_wake_at = at_ms(0);
    } else if (!world->pending[signal]) {
        world->pending[signal] = world->passed_by_keeper[signal] = true;
    }
}

void world_exit(struct world *world, int status)
{
    world_end_process(world, COMMAND, 0, status);
}

void world_crash(struct world *world, int signal)
{
    world_end_process(world, COMMAND, signal, 0);
}

void world_stop_command(struct world *world, int signal)
{
    (void)world_deliver(world, world->event.ended && signal != SIGSTOP ? WORKER : COMMAND, signal);
}

void world_suspend(struct world *world, int answer)
{
    world->event.group_stopped = true;
    world_stop_command(world, answer);
}

void world_interrupt_group(struct world *world)
{
    if (!world->event.ended) {
        world->event.group_signal = SIGINT;
    }
    world->daemons.from_terminal = world_last_birth(world);
}

void world_continue_command(struct world *world)
{
    (void)world_deliver(world, COMMAND, SIGCONT);
}

void world_end_rest(struct world *world)
{
    world_end_process(world, WORKER, 0, 0);
    world_end_process(world, OUTSIDER, 0, 0);
}

void world_end_worker(struct world *world)
{
    world_end_process(world, WORKER, 0, 0);
}

void world_start_daemon(struct world *world)
{
    world->tree[DAEMON].alive = true;
}

void world_lose_lock(struct world *world)
{
    world->lost = true;
    world->wake_at = at_ms(0);
}

bool world_keeps_lock(const struct world *world)
{
    return rules_keep_lock(&world->rules, &world->event);
}

const char *world_outcome(const struct world *world)
{
    static char text[32];
    struct run_result result = rules_result(&world->rules, &world->event);
    ddblock_result recorded = run_result_recorded(result);

    (void)snprintf(text, sizeof(text), "%s, %d",
                   run_result_succeeded(result)           ? "succeeded"
                   : recorded == DDBLOCK_RESULT_STOPPED   ? "stopped"
                   : recorded == DDBLOCK_RESULT_TIMED_OUT ? "timed out"
                   : recorded == DDBLOCK_RESULT_LOST      ? "lost"
                                                          : "failed",
                   result.status);
    return text;
}
