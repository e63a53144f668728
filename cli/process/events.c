/* events.c - waits in one poll(2) for a signalfd(2), a timer and the lock's descriptor. */
#include "process/events.h"

#include <errno.h>
#include <poll.h>
#include <stdint.h>
#include <string.h>
#include <sys/signalfd.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/array.h"
#include "base/clock.h"
#include "output/exit.h"
#include "values/least.h"

static const int ending_signals[] = {SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGUSR1, SIGUSR2};

/* How often a lock that has no descriptor is polled. */
enum { POLL_MS = 50 };

enum { ENDING_SIGNALS = ARRAY_SIZE(ending_signals) };

/* Whether the user has pressed ^C. This is global because signals affect the whole process. */
static enum {
    CTRL_C_NONE,
    CTRL_C_RECEIVED, /* the terminal has sent SIGINT to our group */
    CTRL_C_OWED,     /* the terminal has sent it to the command's group instead */
    CTRL_C_CAUGHT,   /* the same, and the command has exited rather than died of it */
} ctrl_c;

bool signal_ends(int signal)
{
    for (size_t i = 0; i < ENDING_SIGNALS; i++) {
        if (ending_signals[i] == signal) {
            return true;
        }
    }
    return false;
}

/* A signal that is ignored, as under nohup, must stay out of the set. The signals in the set get
 * blocked, and the kernel queues a blocked signal even if it is ignored. */
static void add_unless_ignored(sigset_t *set, int signal)
{
    struct sigaction action = {0};

    if (sigaction(signal, NULL, &action) == 0 && action.sa_handler != SIG_IGN) {
        (void)sigaddset(set, signal);
    }
}

static void set_handler(int signal, void (*handler)(int), struct sigaction *ret_before)
{
    struct sigaction action = {.sa_handler = handler};

    (void)sigemptyset(&action.sa_mask);
    (void)sigaction(signal, &action, ret_before);
}

static bool open_descriptors(struct events *events)
{
    events->signal_fd = signalfd(-1, &events->taken, SFD_CLOEXEC | SFD_NONBLOCK);
    events->timer_fd = timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC | TFD_NONBLOCK);
    return events->signal_fd >= 0 && events->timer_fd >= 0;
}

ddblock_status events_open(struct events *events, ddblock_error *error)
{
    sigset_t taken;
    sigset_t blocked;

    *events = (struct events){.signal_fd = -1, .timer_fd = -1, .other_fd = -1};
    /* If SIGCHLD stayed ignored, the kernel would discard our children's exit statuses. */
    set_handler(SIGCHLD, SIG_DFL, &events->child_before);
    /* Writing to a closed connection or pipe must return an error, not kill the process. */
    set_handler(SIGPIPE, SIG_IGN, &events->pipe_before);

    (void)sigemptyset(&taken);
    for (size_t i = 0; i < ENDING_SIGNALS; i++) {
        add_unless_ignored(&taken, ending_signals[i]);
    }
    add_unless_ignored(&taken, SIGTSTP);
    add_unless_ignored(&taken, SIGWINCH); /* run passes it on, and watch redraws */
    (void)sigaddset(&taken, SIGCONT);
    (void)sigaddset(&taken, SIGCHLD);
    events->taken = blocked = taken;
    /* With SIGTTOU blocked, we can write to the terminal and change its foreground group from the
     * background. */
    (void)sigaddset(&blocked, SIGTTOU);
    (void)sigprocmask(SIG_BLOCK, &blocked, &events->mask_before);

    if (!open_descriptors(events)) {
        return status_set(error, DDBLOCK_INTERNAL,
                          "cannot create a descriptor for signals or timers: %s", strerror(errno));
    }
    return DDBLOCK_OK;
}

/* A forked child needs a new signalfd(2) because of gVisor, where an inherited one still delivers
 * the parent's signals (pkg/sentry/fsimpl/signalfd/signalfd.go). Linux delivers the child's. */
bool events_reopen(struct events *events)
{
    events_close(events);
    events->other_fd = -1;
    return open_descriptors(events);
}

void events_close(struct events *events)
{
    if (events->signal_fd >= 0) {
        (void)close(events->signal_fd);
    }
    if (events->timer_fd >= 0) {
        (void)close(events->timer_fd);
    }
}

static void wait_for(struct events *events, int fd, int64_t timeout_ms)
{
    struct itimerspec timer = {0};
    struct pollfd fds[4] = {
        {.fd = events->signal_fd, .events = POLLIN},
        {.fd = events->timer_fd, .events = POLLIN},
        {.fd = fd, .events = POLLIN}, /* poll ignores a negative descriptor */
        {.fd = events->other_fd, .events = POLLIN},
    };

    if (timeout_ms != INT64_MAX) {
        /* A value of zero would disarm the timer. */
        timer.it_value.tv_sec = (time_t)(timeout_ms / 1000);
        timer.it_value.tv_nsec = (long)(timeout_ms % 1000) * 1000000 + 1;
    }
    /* Setting the timer also clears its last expiry. If it cannot be set, a short timeout keeps us
     * from sleeping through a deadline. */
    (void)poll(fds, 4,
               timerfd_settime(events->timer_fd, 0, &timer, NULL) == 0
                   ? -1
                   : (int)least(timeout_ms, POLL_MS));
}

void events_wait_until(struct events *events, ddblock_lock *lock, struct instant until)
{
    struct duration left = instant_until(clock_now(), until);

    if (instant_is_never(until)) {
        events_wait(events, lock, INT64_MAX);
    } else {
        events_wait(events, lock, duration_to_ms(left) + (left.ns > 0)); /* rounded up */
    }
}

void events_wait_fd(struct events *events, int fd, int64_t timeout_ms)
{
    wait_for(events, fd, fd < 0 && timeout_ms > POLL_MS ? POLL_MS : timeout_ms);
}

void events_wait(struct events *events, ddblock_lock *lock, int64_t timeout_ms)
{
    if (lock != NULL) {
        events_wait_fd(events, ddblock_lock_fd(lock), timeout_ms);
    } else {
        wait_for(events, -1, timeout_ms);
    }
}

bool events_other_is_ready(const struct events *events)
{
    struct pollfd fd = {.fd = events->other_fd, .events = POLLIN};

    return poll(&fd, 1, 0) == 1;
}

int events_take(struct events *events)
{
    struct signalfd_siginfo info;

    while (read(events->signal_fd, &info, sizeof(info)) == (ssize_t)sizeof(info)) {
        int signal = (int)info.ssi_signo;

        if (!events->drops_reloads ||
            (signal != SIGHUP && signal != SIGUSR1 && signal != SIGUSR2)) {
            events->sender = (pid_t)info.ssi_pid;
            if (signal == SIGINT && info.ssi_code == SI_KERNEL) {
                ctrl_c = CTRL_C_RECEIVED;
            }
            return signal;
        }
    }
    return 0;
}

void events_reap_orphans(pid_t spared)
{
    siginfo_t info = {0};

    /* wait(2): __WNOTHREAD leaves out the children of other threads of the process. */
    while (waitid(P_ALL, 0, &info, WEXITED | WNOHANG | WNOWAIT | __WNOTHREAD) == 0 &&
           info.si_pid != 0 && info.si_pid != spared) {
        (void)waitpid(info.si_pid, NULL, WNOHANG);
        info.si_pid = 0;
    }
}

void events_restore_signals(const struct events *events)
{
    (void)sigaction(SIGCHLD, &events->child_before, NULL);
    (void)sigaction(SIGPIPE, &events->pipe_before, NULL);
    (void)sigprocmask(SIG_SETMASK, &events->mask_before, NULL);
}

void events_owe_ctrl_c(bool caught)
{
    if (ctrl_c == CTRL_C_NONE) {
        ctrl_c = caught ? CTRL_C_CAUGHT : CTRL_C_OWED;
    }
}

void events_die_of_ctrl_c(void)
{
    sigset_t set;

    if (ctrl_c == CTRL_C_CAUGHT) {
        (void)signal(SIGINT, SIG_IGN);
        (void)kill(0, SIGINT);
    } else if (ctrl_c != CTRL_C_NONE) {
        (void)kill(ctrl_c == CTRL_C_OWED ? 0 : getpid(), SIGINT);
        (void)sigemptyset(&set);
        (void)sigaddset(&set, SIGINT);
        (void)sigprocmask(SIG_UNBLOCK, &set, NULL);
    }
}

bool events_stop_self(int signal)
{
    sigset_t set;
    sigset_t before;
    sigset_t pending;

    (void)kill(0, signal);
    (void)sigemptyset(&set);
    (void)sigaddset(&set, signal);
    /* Unblock SIGTTIN and SIGTTOU too, so that an earlier one does not stay pending. */
    (void)sigaddset(&set, SIGTTIN);
    (void)sigaddset(&set, SIGTTOU);
    (void)sigprocmask(SIG_UNBLOCK, &set, &before);
    /* The process stops here, unless its group is orphaned (POSIX, signal.h: the default action of
     * SIGTSTP, SIGTTIN and SIGTTOU does not stop such a group). */
    (void)sigfillset(&set);
    (void)sigprocmask(SIG_SETMASK, &set, NULL);
    (void)sigemptyset(&pending);
    (void)sigpending(&pending);
    (void)sigprocmask(SIG_SETMASK, &before, NULL);
    /* If the process did stop, SIGCONT is now pending, unless a later stop signal has replaced it
     * (POSIX, "Signal Concepts"). That happens if bg continues our group, and a pager in the group
     * then uses the terminal. */
    return sigismember(&pending, SIGCONT) == 1 || sigismember(&pending, SIGTSTP) == 1 ||
           sigismember(&pending, SIGTTIN) == 1 || sigismember(&pending, SIGTTOU) == 1;
}
