/* keeper.c - the process between ddblock and the command.
 *
 * It was forked from a process with threads, so it takes no mutex: no malloc, no messages, and no
 * call of the library (signal-safety(7); execvpe of glibc allocates on the stack). */
#include "job/keeper.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "job/other_process.h"
#include "job/process_table.h"
#include "least.h"
#include "output/exit.h"

/* life_fd gets at least this number. Shells and scripts reuse low descriptors, and would close
 * it. */
enum { LIFE_FD_MIN = 100 };

/* How often to check a job that has outlived ddblock, which may take days. The end of its last
 * process wakes us, but nothing does if that process becomes a daemon. */
enum { OUTLIVE_POLL_MS = 1000 };

/* At --max-hold, ddblock gets this long to act before we do. */
enum { LATE_MS = 250 };

struct keeper {
    const struct keeper_options *options;
    struct keeper_state *state;
    struct events *events;
    pid_t ddblock;
    int64_t lapsed_ms;  /* the overdue_ms that was last acted on */
    int64_t noticed_ms; /* when that began */
    int64_t stop_at_ms; /* when to stop the job, or to try again; INT64_MAX: it is done */
};

static void pass_life(int fd)
{
    if (fd >= 0 && fcntl(fd, F_DUPFD, LIFE_FD_MIN) < 0) {
        (void)fcntl(fd, F_SETFD, 0); /* RLIMIT_NOFILE is too low: keep its number */
    }
}

/* Once ddblock is dead, its pid may belong to another process. */
static void signal_ddblock(const struct keeper *keeper, int signal)
{
    if (getppid() == keeper->ddblock) {
        (void)kill(keeper->ddblock, signal);
    }
}

static _Noreturn void become_command(const struct keeper *keeper, pid_t parent)
{
    const struct keeper_options *options = keeper->options;
    struct keeper_state *state = keeper->state;

    (void)setpgid(0, 0);
    if (options->terminal_fd >= 0) {
        (void)tcsetpgrp(options->terminal_fd, getpid());
    }
    (void)prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (getppid() != parent) {
        _exit(EXIT_FAULT); /* it died before the line above: no signal will come */
    }
    state->tree.command = process_table_self();
    state->tree.group = getpid();
    state->command = getpid();
    (void)kill(keeper->ddblock, SIGCHLD);
    descriptors_close_others(options->descriptors);
    lost_pipe_pass(options->lost_pipe);
    pass_life(options->life_fd);
    events_restore_signals(keeper->events);
    (void)execvpe(options->command[0], options->command, options->environment);
    state->exec_errno = errno;
    _exit(errno == ENOENT ? EXIT_NOT_FOUND : EXIT_CANNOT_EXECUTE);
}

/* vfork(2) saves a second copy of the page tables. The child writes only to the shared state. */
static void start_command(const struct keeper *keeper)
{
    pid_t self = getpid();
    /* NOLINTBEGIN(clang-analyzer-security.insecureAPI.vfork,clang-analyzer-unix.Vfork) */
    pid_t pid = vfork();

    if (pid == 0) {
        become_command(keeper, self);
    }
    /* NOLINTEND(clang-analyzer-security.insecureAPI.vfork,clang-analyzer-unix.Vfork) */
    if (pid < 0) {
        keeper->state->command = -errno;
    }
    if (keeper->state->command <= 0) {
        _exit(EXIT_FAULT);
    }
}

/* Connections, locks on files and the caller's pipes must not outlive ddblock here. */
static void close_descriptors(const struct keeper *keeper)
{
    const int kept[] = {keeper->events->signal_fd, keeper->events->timer_fd,
                        keeper->options->life_fd};
    int first = 0;

    lost_pipe_close(keeper->options->lost_pipe); /* even where there is no close_range */
    for (;;) {
        int next = INT_MAX;

        for (size_t i = 0; i < sizeof(kept) / sizeof(kept[0]); i++) {
            next = kept[i] >= first && kept[i] < next ? kept[i] : next;
        }
        if (next > first) {
            (void)close_range((unsigned)first, (unsigned)next - 1, 0);
        }
        if (next == INT_MAX) {
            return;
        }
        first = next + 1;
    }
}

/* Reaps what has ended, and tells ddblock. Exits if no child is left. */
static void reap(const struct keeper *keeper)
{
    struct keeper_state *state = keeper->state;
    bool ended = state->ended;
    bool news = false;
    siginfo_t info = {0};
    int status = 0;

    while (waitid(P_ALL, 0, &info, WEXITED | WSTOPPED | WCONTINUED | WNOHANG | WNOWAIT) == 0 &&
           info.si_pid != 0) {
        state->tree.reaped++;
        if (waitpid(info.si_pid, &status, WNOHANG | WUNTRACED | WCONTINUED) == state->command &&
            !ended) {
            ended = WIFEXITED(status) || WIFSIGNALED(status);
            state->wait_status = status;
            if (!ended) {
                state->change = WIFSTOPPED(status) ? WSTOPSIG(status) : SIGCONT;
            }
            news = true;
        }
        news = news || ended;
    }
    /* A process group's id is not reused while we have a child in that group. */
    if (ended && waitid(P_PGID, (id_t)state->command, &info, WEXITED | WNOHANG | WNOWAIT) != 0) {
        state->tree.group = 0;
        state->alone = waitid(P_ALL, 0, &info, WEXITED | WNOHANG | WNOWAIT) != 0;
    }
    state->ended = ended;
    if (state->alone) {
        _exit(EXIT_DONE);
    }
    if (news) {
        signal_ddblock(keeper, SIGCHLD);
    }
}

/* A signal to the command's parent is meant for ddblock. */
static void wait_for_events(const struct keeper *keeper, int64_t timeout_ms)
{
    int signal;

    if (keeper->state->ended && keeper->state->tree.group != 0) {
        timeout_ms = least(timeout_ms, JOB_POLL_MS); /* no signal says that the group is empty */
    }
    events_wait(keeper->events, NULL, timeout_ms);
    while ((signal = events_take(keeper->events)) != 0) {
        if (signal != SIGCHLD && signal != SIGCONT) {
            signal_ddblock(keeper, signal);
        }
    }
    reap(keeper);
}

/* Ends the job like one whose lock is lost, and returns when it is gone. */
static void end_job(const struct keeper *keeper, int64_t grace_ms)
{
    struct tree *tree = &keeper->state->tree;
    int64_t kill_at_ms = 0;

    if (keeper->options->on_lost == ON_LOST_TERMINATE) {
        tree_signal(tree, TREE_ALL, SIGTERM);
        kill_at_ms = boot_clock_ms() + grace_ms;
    }
    do {
        int64_t left_ms = kill_at_ms - boot_clock_ms();

        if (left_ms <= 0) {
            tree_kill(tree);
        }
        wait_for_events(keeper, left_ms > 0 ? left_ms : JOB_POLL_MS);
    } while (tree_lives(tree));
}

bool keeper_claim_timeout(struct keeper_state *state)
{
    int64_t never = 0;

    return atomic_compare_exchange_strong(&state->timed_out_ms, &never, boot_clock_ms());
}

/* Enforces --max-hold if ddblock does not. Returns the time until the next check. There is no
 * SIGCONT, because the job may have been stopped for the lock's sake. */
static int64_t enforce_max_hold(const struct keeper *keeper)
{
    const struct keeper_options *options = keeper->options;
    struct keeper_state *state = keeper->state;
    int64_t timed_out_ms = state->timed_out_ms;
    int64_t due_ms = timed_out_ms != 0 ? timed_out_ms + options->grace_ms : options->deadline_ms;
    int64_t left_ms = due_ms - boot_clock_ms() + LATE_MS;

    if (options->deadline_ms == 0) {
        return INT64_MAX;
    }
    if (left_ms > 0) {
        return left_ms;
    }
    if (timed_out_ms != 0) {
        tree_kill(&state->tree);
        return OUTLIVE_POLL_MS;
    }
    if (state->ended && getppid() == keeper->ddblock) {
        return INT64_MAX; /* the command ended in time; ddblock handles the rest of the job */
    }
    if (keeper_claim_timeout(state)) {
        tree_signal(&state->tree, TREE_ALL, SIGTERM);
    }
    return LATE_MS;
}

/* Kills the command, and keeps life_fd open for the rest of the job, which may have closed it. */
static void outlive_job(const struct keeper *keeper)
{
    struct keeper_state *state = keeper->state;

    tree_remember(&state->tree);
    if (!state->ended) {
        (void)kill(state->command, SIGKILL);
    }
    while (tree_lives(&state->tree)) {
        wait_for_events(keeper, least(enforce_max_hold(keeper), OUTLIVE_POLL_MS));
    }
}

/* Stops the job if ddblock has not acted in time. Returns the time until the next check. If life_fd
 * keeps the lock, nobody else can get it, and the job may continue. */
static int64_t guard(struct keeper *keeper)
{
    struct keeper_state *state = keeper->state;
    int64_t overdue_ms = state->overdue_ms;
    int64_t now_ms = boot_clock_ms();

    if (overdue_ms == INT64_MAX || keeper->options->life_fd >= 0 ||
        keeper->options->on_lost == ON_LOST_IGNORE) {
        return INT64_MAX;
    }
    if (now_ms < overdue_ms) {
        return overdue_ms - now_ms;
    }
    if (overdue_ms != keeper->lapsed_ms) {
        keeper->lapsed_ms = overdue_ms;
        keeper->noticed_ms = keeper->stop_at_ms = now_ms;
    }
    if (now_ms >= keeper->stop_at_ms) {
        keeper->stop_at_ms = INT64_MAX;
        tree_stop_quickly(&state->tree);
        if (tree_can_stop(&state->tree)) {
            /* The intervals double, because some processes never stop: the parent of a vfork(2)
             * whose child is stopped, for example. */
            if (!tree_stop(&state->tree)) {
                keeper->stop_at_ms = now_ms + (now_ms - keeper->noticed_ms);
            }
            state->lapse = KEEPER_STOPPED_JOB;
        } else {
            state->lapse = KEEPER_ENDED_JOB;
            end_job(keeper, LAST_GRACE_MS);
        }
        signal_ddblock(keeper, SIGCHLD);
    }
    return JOB_POLL_MS; /* until the lock is held again */
}

_Noreturn void keeper_run(const struct keeper_options *options, struct keeper_state *state,
                          struct events *events, pid_t ddblock)
{
    struct keeper keeper = {options, state, events, ddblock, 0, 0, 0};
    sigset_t all;

    (void)sigfillset(&all);
    (void)sigprocmask(SIG_SETMASK, &all, NULL);
    (void)setpgid(0, 0);
    (void)prctl(PR_SET_NAME, KEEPER_NAME);
    (void)prctl(PR_SET_CHILD_SUBREAPER, 1);
    (void)prctl(PR_SET_PDEATHSIG, SIGCONT); /* which wakes us even if we are stopped */
    if (getppid() != ddblock) {
        _exit(EXIT_FAULT);
    }
    state->tree.root = state->tree.keeper = process_table_self();
    start_command(&keeper);
    close_descriptors(&keeper);
    while (getppid() == ddblock) {
        int64_t sleep_ms = enforce_max_hold(&keeper);

        wait_for_events(&keeper, least(guard(&keeper), sleep_ms));
    }
    if (options->life_fd >= 0) {
        outlive_job(&keeper);
    } else if (options->on_lost != ON_LOST_IGNORE) {
        end_job(&keeper, least(LAST_GRACE_MS, state->overdue_ms - boot_clock_ms()));
    }
    _exit(EXIT_DONE);
}
