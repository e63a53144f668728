/* world.h - a model of ddblock, the keeper, a tree and its lock, in which the real rules run.
 *
 * The tree's processes ignore every signal but SIGKILL, SIGSTOP and SIGCONT. A test says when they
 * end. What the rules order is written to a trace, with the time in milliseconds. */
#ifndef TEST_SUPERVISOR_WORLD_H
#define TEST_SUPERVISOR_WORLD_H

#include "base/buffer.h"
#include "supervisor/rules/keeper.h"

enum { WORLD_LEASE_MS = 10000, WORLD_GRACE_MS = 2500, WORLD_TICK_MS = 10 };

enum member {
    COMMAND,
    WORKER,   /* in the command's group */
    OUTSIDER, /* a child of the command in its own session, like a backend of PostgreSQL */
    DAEMON,   /* an orphan in its own session, once a test has started it */
    MEMBERS,
};

struct world_options {
    bool service;
    bool terminal; /* the command starts in its foreground */
    bool no_shell; /* ddblock's group is orphaned, so it cannot stop itself */
    bool file;     /* the lock is in a file */
    bool fail_closed;
    bool keep_on_failure;
    bool scheduled;
    bool again; /* the run is recorded, but not scheduled */
    bool no_regain;
    bool cannot_freeze; /* as with a process under sudo */
    bool blind;         /* ddblock cannot read /proc; the keeper can */
    bool wrapper;       /* the command stops itself once more after a freeze, like su */
    bool deep;          /* the outsider is a child of the worker, not of the command */
    enum on_lost on_lost;
    int64_t max_hold_ms;
};

struct world_process {
    bool alive;
    bool stopped;
    bool unkillable;
    bool foreign;   /* it belongs to another user, so no signal reaches it */
    bool signalled; /* by ddblock or the keeper; noted only outside the command's group */
};

struct world {
    struct world_options options;
    int64_t now_ms;
    struct buffer trace;
    /* If set, this sees each order before it is obeyed. */
    void (*check_order)(void *context, bool keeper, const struct order *order);
    void *context;

    struct world_process tree[MEMBERS];
    struct daemons daemons;
    int64_t ended_ms;  /* when the command ended */
    int64_t look_ms;   /* when the keeper looks for daemons next */
    bool restop_due;   /* a wrapper stops itself again after its next SIGCONT */
    int64_t restop_ms; /* 0: not planned */

    bool store_down;
    bool lost;
    int64_t lease_ends_ms;
    int64_t heartbeat_ms; /* when the next one is due */

    struct rules rules;
    struct rules_event event;
    struct instant wake_at;
    bool stopped;
    bool was_stopped;
    bool killed;
    bool over;
    int received[RULES_SIGNALS]; /* how often ddblock has read each signal */
    bool pending[RULES_SIGNALS];
    bool passed_by_keeper[RULES_SIGNALS];

    struct keeper_rules keeper_rules;
    struct keeper_event keeper_event;
    struct instant keeper_wake_at;
    bool keeper_stopped;
    bool keeper_over;

    int change; /* these two are in struct shared */
    enum keeper_lapse lapse;
};

static inline enum member world_outsider_parent(const struct world *world)
{
    return world->options.deep ? WORKER : COMMAND;
}

static inline uint64_t world_last_birth(const struct world *world)
{
    return world->tree[DAEMON].alive ? DAEMON : OUTSIDER;
}

void world_start(struct world *world, struct world_options options);

void world_finish(struct world *world);

/* Lets time pass until then. */
void world_run(struct world *world, int64_t until_ms);

/* Each of these makes something happen, which the rules see when time passes next. */
void world_signal(struct world *world, int signal); /* to ddblock, including SIGSTOP and SIGKILL */
void world_signal_keeper(struct world *world, int signal);
void world_exit(struct world *world, int status); /* of the command */
void world_crash(struct world *world, int signal);
void world_stop_command(struct world *world,
                        int signal); /* after the command's end, it stops the worker */
void world_suspend(struct world *world, int answer); /* ^Z; the command stops with that signal */
void world_interrupt_group(struct world *world);     /* ^C; the test says how the command answers */
void world_continue_command(struct world *world);
void world_end_rest(struct world *world);
void world_end_worker(struct world *world);
void world_start_daemon(struct world *world);
void world_lose_lock(struct world *world);

/* True if a run that is over leaves its lock held. */
bool world_keeps_lock(const struct world *world);

/* A run that is over, as ddblock jobs and the shell see it: "stopped, 143". */
const char *world_outcome(const struct world *world);

#endif
