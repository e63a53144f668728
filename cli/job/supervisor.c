/* supervisor.c - supervises the job while the lock is held.
 *
 * After every wake-up the lease is compared first, before any signal is handled: we may have
 * been stopped or suspended past its end, and then the job must not continue.
 *
 * What happens when the lease runs out:
 *
 *   awake    heartbeats do not get through: SIGTERM, and SIGKILL before the lease ends.
 *   asleep   the machine slept, or we were stopped, when SIGTERM was due (kill_times_slept). At
 *            the time for SIGKILL the job gets SIGSTOP instead. If a heartbeat shows that nobody
 *            has had the lock since, it gets SIGCONT and continues with the same fencing token;
 *            otherwise it gets SIGKILL. Until then the end of the command waits.
 *   lost     somebody else has the lock: SIGTERM at once, and SIGKILL after the last grace.
 *
 * A lock without heartbeats is never asleep, nor is a job that SIGSTOP cannot stop as a whole. */
#include "job/supervisor.h"

#include <signal.h>
#include <string.h>

#include "job/other_process.h"
#include "least.h"
#include "options/duration.h"
#include "output/exit.h"
#include "output/message.h"

/* What is left this long after SIGKILL belongs to another user, or hangs in the kernel. */
enum { DYING_MS = 1000 };

/* Finds the lock that is lost, or will be first. */
static void choose_lock(struct supervisor *supervisor)
{
    int64_t least_ms = 0;
    ddblock_event event;

    while (supervisor->lock_count > 1 &&
           ddblock_client_next_event(supervisor->client, &event) == DDBLOCK_OK) {
        /* Only drains the queue. The locks' states are read below. */
    }
    for (size_t i = 0; i < supervisor->lock_count; i++) {
        ddblock_lock *lock = supervisor->locks[i].lock;
        int64_t left_ms;

        ddblock_lock_fd_clear(lock);
        left_ms = ddblock_lock_state(lock, NULL) == DDBLOCK_STATE_LOST
                      ? -1
                      : ddblock_lock_remaining_ms(lock);
        if (i == 0 || left_ms < least_ms) {
            least_ms = left_ms;
            supervisor->lock = lock;
            supervisor->shown = supervisor->locks[i].shown;
        }
    }
}

/* The lease that is left; a lock that is lost has none. */
static int64_t remaining_ms(struct supervisor *supervisor, bool *ret_lost, ddblock_error *cause)
{
    ddblock_state state;

    choose_lock(supervisor);
    state = ddblock_lock_state(supervisor->lock, cause);
    *ret_lost = state == DDBLOCK_STATE_LOST;
    if (state != DDBLOCK_STATE_HELD && state != DDBLOCK_STATE_AT_RISK) {
        return 0;
    }
    return ddblock_lock_remaining_ms(supervisor->lock);
}

/* Returns when the keeper must act in our place: halfway between the time for SIGKILL and the end
 * of the lease. */
static int64_t overdue_ms(const struct supervisor *supervisor)
{
    int64_t now_ms = boot_clock_ms();
    int64_t left_ms = ddblock_lock_remaining_ms(supervisor->lock);

    return left_ms == INT64_MAX ? INT64_MAX : now_ms + left_ms - supervisor->kill_times.kill_ms / 2;
}

static void note_end(struct supervisor *supervisor, enum run_end end)
{
    supervisor->end = end > supervisor->end ? end : supervisor->end;
}

static void kill_after(struct supervisor *supervisor, int64_t delay_ms)
{
    int64_t at_ms = boot_clock_ms() + delay_ms;

    if (supervisor->kill_at_ms == 0 || at_ms < supervisor->kill_at_ms) {
        supervisor->kill_at_ms = at_ms;
    }
    if (delay_ms == 0) {
        tree_kill(supervisor->child.tree); /* before any message, which may take time */
    }
}

static void terminate(struct supervisor *supervisor)
{
    tree_signal(supervisor->child.tree, TREE_ALL, SIGTERM);
    tree_signal(supervisor->child.tree, TREE_ALL, SIGCONT); /* a stopped one could not act on it */
}

static void warn(struct supervisor *supervisor, const char *why)
{
    if (supervisor->on_lost == ON_LOST_TERMINATE) {
        terminate(supervisor);
    }
    say_event(MESSAGE_AT_RISK, "%s is about to be lost (%s)%s", supervisor->shown, why,
              supervisor->on_lost == ON_LOST_TERMINATE ? ": the command gets SIGTERM" : "");
}

/* Ends the job, because the lock belongs to somebody else or is about to. A job that has had no
 * SIGTERM gets one first: sudo passes it on to its command, which our SIGKILL may not reach. It
 * gets no SIGCONT, because a stopped job must not continue. A job that we have stopped ourselves
 * has no command under sudo, and could not react to SIGTERM. */
static void end(struct supervisor *supervisor, int64_t left_ms, const char *why)
{
    bool ignore = supervisor->on_lost == ON_LOST_IGNORE;
    bool warned = supervisor->done == KILL_ACTION_TERMINATE;

    if (supervisor->on_lost == ON_LOST_TERMINATE && !warned && !supervisor->paused) {
        tree_signal(supervisor->child.tree, TREE_ALL, SIGTERM);
        kill_after(supervisor, left_ms > 0 ? least(left_ms / 2, LAST_GRACE_MS) : LAST_GRACE_MS);
    } else if (!ignore) {
        kill_after(supervisor, 0);
    }
    say_event(MESSAGE_LOST, "%s %s (%s): the command %s", supervisor->shown,
              left_ms > 0 ? "is almost lost" : "was lost", why,
              ignore ? "continues, because of --on-lost ignore" : "is killed");
    supervisor->paused = false;
}

/* Whether to stop the job instead of ending it, because we slept when it should have ended. */
static bool is_asleep(const struct supervisor *supervisor, int64_t left_ms)
{
    return supervisor->regains && supervisor->on_lost != ON_LOST_IGNORE &&
           supervisor->done == KILL_ACTION_NOTHING &&
           kill_times_slept(&supervisor->kill_times, left_ms) &&
           (supervisor->paused || tree_can_stop(supervisor->child.tree));
}

static void note_pause(struct supervisor *supervisor)
{
    if (!supervisor->paused) {
        supervisor->paused = true;
        say_event(MESSAGE_LAPSED,
                  "the lease of %s ended while this machine was suspended or ddblock was stopped: "
                  "the command is stopped until it is clear whether somebody else has had the lock",
                  supervisor->shown);
    }
}

/* Stops the job as soon as SIGKILL would be due. Returns the time until the next check. */
static int64_t pause_job(struct supervisor *supervisor, int64_t left_ms)
{
    if (left_ms > supervisor->kill_times.kill_ms) {
        return left_ms - supervisor->kill_times.kill_ms; /* a heartbeat may come in time */
    }
    (void)tree_stop(supervisor->child.tree);
    note_pause(supervisor);
    return JOB_POLL_MS;
}

/* The lock is still held after all. Continues the job if we had stopped it. */
static void go_on(struct supervisor *supervisor)
{
    if (supervisor->paused && supervisor->stopped) {
        tree_signal(supervisor->child.tree, TREE_OTHERS, SIGCONT);
    } else if (supervisor->paused) {
        supervisor->resume_due = true;
    }
    supervisor->paused = false;
    supervisor->done = KILL_ACTION_NOTHING;
    say_event(MESSAGE_REGAINED, "%s is held again, nobody else has had it: the command continues",
              supervisor->shown);
}

/* Takes note of what the keeper has done while we did not run. */
static void follow_keeper(struct supervisor *supervisor)
{
    int lapse = atomic_exchange(&supervisor->child.state->lapse, KEEPER_NO_LAPSE);

    if (lapse == KEEPER_NO_LAPSE || supervisor->done == KILL_ACTION_KILL) {
        return;
    }
    if (lapse == KEEPER_STOPPED_JOB && supervisor->regains && supervisor->end != RUN_LOST) {
        note_pause(supervisor);
        return;
    }
    supervisor->paused = lapse == KEEPER_STOPPED_JOB;
    end(supervisor, 0, "its lease ended while ddblock was stopped");
    supervisor->done = KILL_ACTION_KILL;
    note_end(supervisor, RUN_LOST);
}

/* Does what kill_times says, each step once. Returns the time until the next check. */
static int64_t guard(struct supervisor *supervisor)
{
    ddblock_error cause = {0};
    bool lost = false;
    int64_t left_ms = remaining_ms(supervisor, &lost, &cause);
    enum kill_action action = kill_times_action(&supervisor->kill_times, left_ms);
    const char *why = cause.message[0] != '\0' ? cause.message : "no heartbeat renewed its lease";

    if (left_ms > 0) {
        supervisor->child.state->overdue_ms = overdue_ms(supervisor);
    }
    if (action != KILL_ACTION_KILL &&
        (supervisor->paused ||
         (supervisor->on_lost == ON_LOST_IGNORE && supervisor->done == KILL_ACTION_KILL))) {
        go_on(supervisor);
    }
    if (!lost && is_asleep(supervisor, left_ms)) {
        return pause_job(supervisor, left_ms);
    }
    if (action > supervisor->done) {
        lost_pipe_tell(supervisor->lost_pipe);
        if (action == KILL_ACTION_TERMINATE) {
            warn(supervisor, why);
        } else {
            end(supervisor, left_ms, why);
        }
        supervisor->done = action;
        if (supervisor->on_lost != ON_LOST_IGNORE) {
            note_end(supervisor, RUN_LOST);
        }
        return 0; /* that took time */
    }
    /* If the grace is 0, we would otherwise wake up so late that the keeper might miss a
     * renewal. */
    return least(kill_times_sleep_ms(&supervisor->kill_times, left_ms),
                 action == KILL_ACTION_NOTHING && left_ms != INT64_MAX ? left_ms / 2 + 1
                                                                       : INT64_MAX);
}

/* Acts once on the SIGTERM for --max-hold, which we or the keeper have sent. */
static void follow_timeout(struct supervisor *supervisor)
{
    char duration[DURATION_TEXT_SIZE];
    int64_t at_ms = supervisor->child.state->timed_out_ms;

    if (at_ms == 0 || supervisor->timed_out) {
        return;
    }
    supervisor->timed_out = true;
    kill_after(supervisor,
               supervisor->grace_ms - least(supervisor->grace_ms, boot_clock_ms() - at_ms));
    note_end(supervisor, RUN_TIMED_OUT);
    say_event(MESSAGE_MAX_HOLD, "%s has been held for %s, which is --max-hold: the job is ended",
              supervisor->shown, duration_text(duration, supervisor->max_hold_ms));
}

/* Ends a job that has run for --max-hold. Returns the time until the next check. */
static int64_t enforce_max_hold(struct supervisor *supervisor)
{
    int64_t left_ms = supervisor->max_hold_ms - (boot_clock_ms() - supervisor->started_ms);

    if (supervisor->max_hold_ms == 0 || supervisor->paused || supervisor->kill_at_ms != 0) {
        return INT64_MAX;
    }
    if (left_ms > 0) {
        return left_ms;
    }
    if (keeper_claim_timeout(supervisor->child.state)) {
        terminate(supervisor);
    }
    follow_timeout(supervisor);
    return 0;
}

/* Sends SIGKILL once it is due, until nothing is left. Returns the time until the next check. */
static int64_t keep_killing(struct supervisor *supervisor)
{
    int64_t now_ms = boot_clock_ms();
    int64_t grace_left_ms = stop_grace_left_ms(&supervisor->stop, supervisor->grace_ms);
    char processes[TREE_TEXT_SIZE];

    if (grace_left_ms <= 0 && supervisor->kill_at_ms == 0) {
        supervisor->kill_at_ms = now_ms;
    }
    if (supervisor->kill_at_ms == 0) {
        return grace_left_ms;
    }
    if (now_ms < supervisor->kill_at_ms) {
        return supervisor->kill_at_ms - now_ms;
    }
    tree_kill(supervisor->child.tree);
    if (supervisor->killed_ms == 0) {
        supervisor->killed_ms = boot_clock_ms(); /* on a busy machine, the kill took time */
    } else if (now_ms - supervisor->killed_ms >= DYING_MS && !supervisor->told_survivors) {
        supervisor->told_survivors = true;
        say_event(MESSAGE_WARNING, "SIGKILL does not end %s: %s is kept for as long as possible",
                  tree_text(supervisor->child.tree, processes), supervisor->shown);
    }
    return supervisor->told_survivors ? DYING_MS : JOB_POLL_MS;
}

static void take_signals(struct supervisor *supervisor)
{
    struct events *events = supervisor->events;
    int signal;

    while ((signal = events_take(events)) != 0) {
        if (signal == SIGCONT) {
            supervisor->resume_due = true;
        } else if (signal == SIGCHLD) {
            child_reap(&supervisor->child);
        } else if (stop_pass_signal(&supervisor->stop, &supervisor->child, signal,
                                    events->sender)) {
            kill_after(supervisor, 0);
            say_event(MESSAGE_SIGNAL, "SIG%s, a second stop signal: the job is killed",
                      sigabbrev_np(signal));
        }
    }
}

static void resume(struct supervisor *supervisor)
{
    supervisor->resume_due = false;
    if (supervisor->done == KILL_ACTION_KILL && supervisor->on_lost != ON_LOST_IGNORE) {
        return;
    }
    if (!supervisor->command_ended && terminal_is_ours(supervisor->terminal) &&
        (supervisor->terminal->given || terminal_starts_given(supervisor->terminal))) {
        terminal_give(supervisor->terminal, supervisor->child.pid);
    }
    /* The keeper reports no SIGCONT if it is still busy stopping the job. */
    supervisor->stopped = false;
    supervisor->child.state->change = 0;
    tree_signal(supervisor->child.tree, TREE_OWN, SIGCONT);
}

/* Handles a command that was stopped. If the terminal did that, we must stop too, because the shell
 * is waiting for us. The lock is not renewed meanwhile; when we are continued, its lease is checked
 * first. */
static void follow_stop(struct supervisor *supervisor, int signal)
{
    char left[DURATION_TEXT_SIZE];
    int64_t left_ms = ddblock_lock_remaining_ms(supervisor->lock);
    bool for_terminal = signal == SIGTTIN || signal == SIGTTOU;

    if (supervisor->terminal->fd < 0 || (signal != SIGTSTP && !for_terminal)) {
        say_event(MESSAGE_SIGNAL, "the command was stopped; %s is kept", supervisor->shown);
        return;
    }
    if (for_terminal && terminal_is_ours(supervisor->terminal)) {
        terminal_give(supervisor->terminal, supervisor->child.pid);
        supervisor->resume_due = true;
        return;
    }
    if (left_ms != INT64_MAX && supervisor->job_keeps_lock) {
        say_event(MESSAGE_STOPPED, "stopped: %s is kept for as long as the job lives",
                  supervisor->shown);
    } else if (left_ms != INT64_MAX) {
        say_event(MESSAGE_STOPPED, "stopped: %s is kept for %s only", supervisor->shown,
                  duration_text(left, left_ms));
    }
    message_finish(); /* the thread that writes it stops, too */
    if (events_stop_self(signal) || signal == SIGTSTP) {
        supervisor->resume_due = true;
    }
}

/* Acts on the end of the command. Afterwards ^C comes to us. */
static void follow_end(struct supervisor *supervisor)
{
    const struct child *child = &supervisor->child;

    supervisor->command_ended = true;
    supervisor->stopped = false;
    follow_timeout(supervisor);
    if (supervisor->end == RUN_LOST) {
        kill_after(supervisor, supervisor->grace_ms); /* even if heartbeats get through again */
    } else if (supervisor->end == RUN_EXITED &&
               stop_follow_command(&supervisor->stop, child, supervisor->terminal->given)) {
        note_end(supervisor, RUN_INTERRUPTED);
    }
    terminal_take_back(supervisor->terminal, child->pid, child_end_signal(child) != 0);
}

/* Acts on what has happened to the command. False: nothing has. */
static bool follow_command(struct supervisor *supervisor)
{
    int signal = atomic_exchange(&supervisor->child.state->change, 0);

    if (supervisor->child.state->ended) {
        /* While the job is paused, it is not known whether the command ended in time. */
        if (supervisor->command_ended || supervisor->paused) {
            return false;
        }
        follow_end(supervisor);
    } else if (signal == SIGCONT) {
        supervisor->stopped = false;
    } else if (signal != 0 && !supervisor->paused && supervisor->kill_at_ms == 0 &&
               supervisor->child.state->lapse == KEEPER_NO_LAPSE) {
        supervisor->stopped = true;
        follow_stop(supervisor, signal);
    } else {
        return false;
    }
    return true;
}

static bool is_over(struct supervisor *supervisor)
{
    if (supervisor->paused) {
        return false;
    }
    if (supervisor->command_ended &&
        (supervisor->end == RUN_EXITED || child_job_is_gone(&supervisor->child))) {
        return true;
    }
    /* Processes that cannot be killed are waited for only while the lock is still held. */
    return supervisor->told_survivors && ddblock_lock_remaining_ms(supervisor->lock) == 0;
}

static void supervise(struct supervisor *supervisor)
{
    for (;;) {
        int64_t now_ms = boot_clock_ms();
        int64_t sleep_ms;

        follow_keeper(supervisor);
        sleep_ms = guard(supervisor);
        take_signals(supervisor);
        if (supervisor->resume_due && !supervisor->paused) {
            resume(supervisor);
        }
        if (follow_command(supervisor)) {
            continue;
        }
        if (is_over(supervisor)) {
            return;
        }
        sleep_ms = least(sleep_ms, enforce_max_hold(supervisor));
        sleep_ms = least(sleep_ms, keep_killing(supervisor));
        if (supervisor->kill_at_ms == 0) {
            sleep_ms = least(sleep_ms,
                             stop_tell(&supervisor->stop, &supervisor->child, supervisor->shown));
        }
        if (supervisor->command_ended) {
            sleep_ms = least(sleep_ms, JOB_POLL_MS);
        }
        if (sleep_ms != INT64_MAX) {
            sleep_ms -= least(sleep_ms, boot_clock_ms() - now_ms); /* reading /proc takes time */
        }
        events_wait(supervisor->events, supervisor->lock, sleep_ms);
    }
}

static struct run_result result_of(const struct supervisor *supervisor)
{
    int status = child_status(&supervisor->child);

    if (supervisor->child.state->exec_errno != 0) {
        return (struct run_result){RUN_NOT_STARTED, status};
    }
    if (supervisor->command_ended) {
        say_event(MESSAGE_ENDED, "the command ended with status %d", status);
    }
    if (supervisor->end == RUN_LOST || !supervisor->command_ended) {
        return (struct run_result){RUN_LOST, EXIT_LOST};
    }
    return (struct run_result){supervisor->end,
                               supervisor->end == RUN_TIMED_OUT ? EXIT_MAX_HOLD : status};
}

struct run_result supervisor_run(struct supervisor *supervisor, struct keeper_options *options,
                                 int *ret_exec_errno)
{
    struct terminal *terminal = supervisor->terminal;
    struct child *child = &supervisor->child;
    ddblock_error error = {0};
    struct run_result result;

    choose_lock(supervisor);
    if (kill_times_action(&supervisor->kill_times, ddblock_lock_remaining_ms(supervisor->lock)) !=
        KILL_ACTION_NOTHING) { /* we were stopped, or standard error has blocked */
        say_event(MESSAGE_LOST, "%s was lost before the command started, so it was not run",
                  supervisor->shown);
        return (struct run_result){RUN_NOT_STARTED, EXIT_LOST};
    }
    supervisor->started_ms = boot_clock_ms();
    supervisor->job_keeps_lock = options->life_fd >= 0;
    if (supervisor->max_hold_ms != 0) {
        options->deadline_ms = supervisor->started_ms + supervisor->max_hold_ms;
        options->grace_ms = supervisor->grace_ms;
    }
    options->terminal_fd = terminal_starts_given(terminal) ? terminal->fd : -1;
    if (child_start(child, options, supervisor->events, overdue_ms(supervisor), &error) !=
        DDBLOCK_OK) {
        return (struct run_result){RUN_NOT_STARTED, fail_with(&error)};
    }
    terminal->given = options->terminal_fd >= 0;
    supervisor->end = RUN_EXITED;
    say_event(MESSAGE_STARTED, "the command runs as process %d", (int)child->pid);
    supervise(supervisor);
    terminal_take_back(terminal, child->pid, true);
    result = result_of(supervisor);
    *ret_exec_errno = child->state->exec_errno;
    child_finish(child);
    return result;
}
