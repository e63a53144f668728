/* events.h - what the tool waits for: signals, its lock, and time. */
#ifndef PROCESS_EVENTS_H
#define PROCESS_EVENTS_H

#include <ddblock/ddblock.h>
#include <signal.h>
#include <stdbool.h>
#include <sys/types.h>

#include "base/time.h"

struct events {
    int signal_fd;      /* signalfd(2) */
    int timer_fd;       /* on CLOCK_BOOTTIME, which counts suspend as the lease does */
    int other_fd;       /* another descriptor to wait for, owned by the caller; -1: none */
    bool drops_reloads; /* events_take drops SIGHUP, SIGUSR1 and SIGUSR2 */
    pid_t sender;       /* who sent the signal that was taken last; 0: unknown */
    sigset_t taken;
    sigset_t mask_before;
    struct sigaction child_before;
    struct sigaction pipe_before;
};

/* Blocks the signals that events_take returns, in this thread and in those that it starts later.
 * Signals that the caller of the tool had ignored (nohup) stay ignored. */
ddblock_status events_open(struct events *events, ddblock_error *error);

/* Gives a forked child its own descriptors. Returns false, with errno set, on failure. */
bool events_reopen(struct events *events);

void events_close(struct events *events);

/* Waits until a signal arrives, the lock's state may have changed, events->other_fd is readable, or
 * the timeout has passed. lock may be NULL, and a timeout of INT64_MAX means forever. May return
 * early. */
void events_wait(struct events *events, ddblock_lock *lock, int64_t timeout_ms);

/* As events_wait, but for a descriptor of the library instead of a lock. If the descriptor is -1,
 * it returns after a short time. */
void events_wait_fd(struct events *events, int fd, int64_t timeout_ms);

/* As events_wait, until an instant. */
void events_wait_until(struct events *events, ddblock_lock *lock, struct instant until);

/* True if events->other_fd is readable now. */
bool events_other_is_ready(const struct events *events);

/* Takes and returns the next pending signal; 0 if there is none. */
int events_take(struct events *events);

/* Reaps the orphans that we have adopted, as the first process of a container or as a subreaper.
 * spared is a child that the caller reaps itself; 0: none. Children of other threads, such as a
 * credential process, are left to those threads. */
void events_reap_orphans(pid_t spared);

/* True if the signal asks the tool to end, or would end it by default. While its command runs,
 * ddblock run passes such a signal on instead. */
bool signal_ends(int signal);

/* Restores the signal mask and dispositions. It is safe to call between fork and exec. */
void events_restore_signals(const struct events *events);

/* Records that ^C reached only the command's group. events_die_of_ctrl_c then sends SIGINT to
 * ddblock's own group, which includes the calling script. If the command has caught the signal,
 * ddblock survives it too, so that the caller decides whether to go on, as without a lock. */
void events_owe_ctrl_c(bool caught);

/* If the user has pressed ^C, kills this process with SIGINT. After events_owe_ctrl_c, the signal
 * goes to our whole group, because bash aborts a script only if bash itself got SIGINT and its
 * command died of SIGINT too (bash(1), SIGNALS). The function returns if there was no ^C, if SIGINT
 * is ignored, or in the first process of a container. */
void events_die_of_ctrl_c(void);

/* Stops this process's group as if the signal had come from the terminal, and returns when it is
 * continued. Returns false if the system did not stop it, because nobody could continue it. */
bool events_stop_self(int signal);

#endif
