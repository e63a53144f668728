/* background.c - starts the background process of "acquire", and detaches it from its caller. */
#include "hold_file/background.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/array.h"
#include "output/exit.h"
#include "output/message.h"
#include "output/writer.h"
#include "process/descriptors.h"

/* Kernels before 5.9 have no close_range. There, the descriptors below this number are closed one
 * by one. */
enum { DESCRIPTORS_MAX = 65536 };

/* Redirects standard descriptors to fd. */
static void replace_standard(int fd, bool input_and_output, bool error_output)
{
    if (input_and_output) {
        (void)dup2(fd, STDIN_FILENO);
        (void)dup2(fd, STDOUT_FILENO);
    }
    if (error_output) {
        (void)dup2(fd, STDERR_FILENO);
    }
}

/* Starts handling SIGTERM, which "release" sends to end this process. If the caller had ignored
 * that signal (trap '' TERM), it has stayed ignored during the wait for the lock. All threads block
 * it, so it arrives only at the signalfd. */
static void heed_sigterm(const struct events *events)
{
    struct sigaction before = {0};
    sigset_t blocked;

    (void)sigaction(SIGTERM, NULL, &before);
    if (before.sa_handler == SIG_IGN) {
        /* Setting SIG_IGN discards a pending SIGTERM, even while it is blocked (POSIX, 2.4.3). */
        (void)signal(SIGTERM, SIG_IGN);
        (void)sigprocmask(SIG_BLOCK, NULL, &blocked);
        (void)signalfd(events->signal_fd, &blocked, 0);
        (void)signal(SIGTERM, SIG_DFL);
    }
}

/* Leaves the caller's session and standard error, and no longer dies with the caller. The working
 * directory stays, because AWS's settings may name relative files that are read again later. */
static void leave_caller(int null_fd, int log_fd)
{
    (void)prctl(PR_SET_PDEATHSIG, 0);
    (void)setsid(); /* cannot fail: a forked process leads no group */
    replace_standard(log_fd >= 0 ? log_fd : null_fd, false, true);
}

/* Sends the token to the parent. Returns true if the parent confirms that it has printed the token
 * and wants the lock kept. */
static bool is_wanted(int fd, uint64_t token)
{
    char answer = 0;

    return write(fd, &token, sizeof(token)) == (ssize_t)sizeof(token) && read(fd, &answer, 1) == 1;
}

static int hold(struct held_lock *held, int fd, int log_fd, int null_fd)
{
    ddblock_error error = {0};
    sigset_t sigterm;
    int status;

    (void)sigemptyset(&sigterm);
    (void)sigaddset(&sigterm, SIGTERM);
    (void)sigprocmask(SIG_BLOCK, &sigterm, NULL); /* even if it is ignored: see heed_sigterm */
    if (events_open(&held->session.events, &error) != DDBLOCK_OK) {
        return fail_with(&error);
    }
    held->session.events.other_fd = held->while_fd;
    if (!held_lock_start(held, process_of(getpid()), &status)) {
        return status;
    }
    leave_caller(null_fd, log_fd);
    writer_follow(held->log_file);
    heed_sigterm(&held->session.events);
    if (!is_wanted(fd, held->file.token)) {
        return held_lock_release(held);
    }
    (void)close(fd);
    return held_lock_run(held);
}

/* The main function of the background process. */
static _Noreturn void be_holder(struct held_lock *held, pid_t parent, int fd, int log_fd)
{
    int null_fd = open("/dev/null", O_RDWR | O_CLOEXEC);
    const int kept[] = {fd, log_fd, null_fd, held->while_fd};
    int status = EXIT_FAULT;

    writer_forked();
    (void)prctl(PR_SET_PDEATHSIG, SIGTERM);
    if (getppid() == parent && null_fd >= 0) {
        /* If the caller's pipes stayed open here, their readers would never see end-of-file. */
        descriptors_close_all_but(STDERR_FILENO + 1, kept, ARRAY_SIZE(kept), DESCRIPTORS_MAX);
        replace_standard(null_fd, true, false);
        status = hold(held, fd, log_fd, null_fd);
    }
    lock_session_finish(&held->session);
    hold_file_finish(&held->file);
    message_finish();
    _exit(status);
}

/* Waits until the background process sends the token, and forwards signals to it meanwhile. Returns
 * false if the process ends without sending a token. Each forwarded signal is also stored in
 * *forwarded. */
static bool wait_for_word(struct events *events, pid_t pid, int fd, uint64_t *ret_token,
                          int *forwarded)
{
    struct pollfd fds[2] = {
        {.fd = fd, .events = POLLIN},
        {.fd = events->signal_fd, .events = POLLIN},
    };

    for (;;) {
        int signal;

        (void)poll(fds, 2, -1);
        if (fds[0].revents != 0) {
            return read(fd, ret_token, sizeof(*ret_token)) == (ssize_t)sizeof(*ret_token);
        }
        while ((signal = events_take(events)) != 0) {
            if (signal == SIGTSTP) {
                (void)events_stop_self(SIGTSTP);
            } else if (signal_ends(signal)) {
                (void)kill(pid, signal);
                *forwarded = signal;
            }
        }
    }
}

int background_start(struct held_lock *held, int log_fd, uint64_t *ret_token, int *ret_fd)
{
    struct events events = {.signal_fd = -1, .timer_fd = -1};
    ddblock_error error = {0};
    pid_t parent = getpid();
    int fds[2] = {-1, -1};
    int status = 0;
    int forwarded = 0;
    bool reaped;
    pid_t pid;

    if (events_open(&events, &error) != DDBLOCK_OK) {
        return fail_with(&error);
    }
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, fds) != 0 || (pid = fork()) < 0) {
        (void)status_set(&error, DDBLOCK_INTERNAL, "cannot start a process to hold the lock: %s",
                         strerror(errno));
        return fail_with(&error);
    }
    if (pid == 0) {
        be_holder(held, parent, fds[1], log_fd);
    }
    (void)close(fds[1]);
    if (wait_for_word(&events, pid, fds[0], ret_token, &forwarded)) {
        if (forwarded != 0) {
            /* The signal came too late to end the wait. It is still pending in the background
             * process, and would end the hold as soon as we had reported a success. */
            background_confirm(fds[0], false);
            (void)waitpid(pid, NULL, 0);
            events_close(&events);
            return EXIT_SIGNAL + forwarded;
        }
        events_restore_signals(&events); /* so that a signal can end us if our output stalls */
        events_close(&events);
        *ret_fd = fds[0];
        return EXIT_DONE;
    }
    (void)close(fds[0]);
    reaped = waitpid(pid, &status, 0) == pid;
    while (events_take(&events) != 0) {
        /* ^C may have ended the background process before this one saw it. Taking the signal lets
         * events_die_of_ctrl_c know of it. */
    }
    events_close(&events);
    if (!reaped) {
        return EXIT_FAULT;
    }
    return WIFSIGNALED(status) ? EXIT_SIGNAL + WTERMSIG(status) : WEXITSTATUS(status);
}

void background_confirm(int fd, bool wanted)
{
    char answer = 1;

    if (wanted) {
        (void)send(fd, &answer, 1, MSG_NOSIGNAL);
    } else {
        /* The background process closes its end when it has released the lock. */
        (void)shutdown(fd, SHUT_WR);
        (void)!read(fd, &answer, 1);
    }
    (void)close(fd);
}
