/* witness.c - an idle process in the command's group, which shows what that group was sent. */
#include "supervisor/witness.h"

#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include "output/exit.h"
#include "process/descriptors.h"
#include "process/process_table.h"

/* Even on a busy machine, ddblock reads the shell's SIGHUP within this time of the hangup. A later
 * one is a new signal to a command that has survived the hangup. */
enum { SAME_HANGUP_MS = 10 * 1000 };

/* This is long enough for the witness to get a processor, and bounds the wait if it is stopped. */
enum { NOTE_MS_MAX = 200, NOTE_POLL_MS = 5 };

/* Notes the signal's time as the birth of a process that starts now. The clock would not do,
 * because /proc gives start times in ticks of 10 ms, and a trap can start a daemon within one. */
static void note(struct witness_notes *notes, const struct signalfd_siginfo *info)
{
    struct process_entry entry = {0};
    pid_t pid = fork();

    if (pid == 0) {
        _exit(EXIT_DONE);
    }
    if (pid < 0) {
        return;
    }
    if (process_entry_read(pid, &entry)) {
        notes->births[info->ssi_signo] = process_entry_birth(&entry);
        /* A hangup's SIGHUP comes from the kernel, when the session's leader exits (exit(3)). */
        if (info->ssi_signo == SIGHUP && info->ssi_code == SI_KERNEL) {
            notes->hangup = process_entry_birth(&entry);
            notes->hangup_at = clock_now();
        }
    }
    (void)waitpid(pid, NULL, 0); /* last, because the child may have to wait for a processor */
}

/* Each signal has its own descriptor, so that it can be noted while it is still pending. ddblock
 * therefore finds it at every moment, in /proc or in the notes. If a descriptor cannot be opened,
 * its signal just stays pending. */
static void take_notes(struct witness_notes *notes)
{
    struct pollfd fds[SIGQUIT + 1] = {{.fd = -1}};

    for (int signal = SIGHUP; signal <= SIGQUIT; signal++) {
        sigset_t only;

        (void)sigemptyset(&only);
        (void)sigaddset(&only, signal);
        fds[signal] = (struct pollfd){.fd = signalfd(-1, &only, 0), .events = POLLIN};
    }
    while (poll(fds, SIGQUIT + 1, -1) > 0) {
        for (int signal = SIGHUP; signal <= SIGQUIT; signal++) {
            struct signalfd_siginfo info;

            if (fds[signal].revents != 0) {
                notes->births[signal] = UINT64_MAX;
                if (read(fds[signal].fd, &info, sizeof(info)) < 0) {
                    return;
                }
                if (signal == SIGINT && info.ssi_code == SI_KERNEL) {
                    notes->ctrl_c = true;
                }
                note(notes, &info);
            }
        }
    }
}

/* The witness is forked from a process with threads, so it makes only system calls. */
static _Noreturn void become_witness(pid_t ddblock, struct witness_notes *notes)
{
    descriptors_close_all_but(0, NULL, 0, DESCRIPTORS_USUAL_END);
    (void)prctl(PR_SET_NAME, WITNESS_NAME);
    if (prctl(PR_SET_PDEATHSIG, SIGKILL) == 0 && getppid() == ddblock) {
        take_notes(notes);
        (void)pause();
    }
    _exit(EXIT_DONE);
}

void witness_start(struct witness *witness, pid_t group, struct witness_notes *notes)
{
    pid_t self = getpid();
    sigset_t all;
    sigset_t before;
    pid_t pid;

    if (process_table_self() != self) {
        return; /* /proc is missing, or would show the witness under another pid */
    }
    (void)sigfillset(&all);
    (void)sigprocmask(SIG_SETMASK, &all, &before);
    pid = fork();
    if (pid == 0) {
        become_witness(self, notes);
    }
    (void)sigprocmask(SIG_SETMASK, &before, NULL);
    witness->pid = pid > 0 ? pid : 0;
    witness->notes = notes;
    if (pid > 0 && setpgid(pid, group) != 0) {
        witness_end(witness); /* the command has ended already */
    }
}

/* If somebody has killed the witness, events_reap_orphans may have reaped it, and its pid may
 * belong to another process. */
static bool lives(const struct witness *witness)
{
    return witness->pid > 0 && waitpid(witness->pid, NULL, WNOHANG) == 0;
}

/* SIGSTOP shows as pending only until the witness is scheduled; after that, the witness shows as
 * stopped. Reading the pending signals before the state catches it in either case. */
bool witness_saw_stop(const struct witness *witness)
{
    sigset_t pending;

    return !lives(witness) || !process_pending_signals(witness->pid, &pending) ||
           sigismember(&pending, SIGTSTP) == 1 || sigismember(&pending, SIGSTOP) == 1 ||
           process_is_stopped(witness->pid);
}

uint64_t witness_last_saw(const struct witness *witness, int signal)
{
    sigset_t pending;

    if (signal > SIGQUIT || !lives(witness) || !process_pending_signals(witness->pid, &pending)) {
        return 0;
    }
    return sigismember(&pending, signal) == 1 ? UINT64_MAX : witness->notes->births[signal];
}

void witness_await_note(const struct witness *witness, int signal)
{
    for (int ms = 0; ms < NOTE_MS_MAX && witness_last_saw(witness, signal) == UINT64_MAX;
         ms += NOTE_POLL_MS) {
        (void)poll(NULL, 0, NOTE_POLL_MS);
    }
}

uint64_t witness_recent_hangup(const struct witness_notes *notes)
{
    struct instant until = instant_add(notes->hangup_at, duration_from_ms(SAME_HANGUP_MS));
    uint64_t birth = notes->hangup;

    return birth != 0 && instant_before(clock_now(), until) ? birth : UINT64_MAX;
}

/* SIGCONT discards pending stop signals, even if it is blocked (POSIX, "Signal Concepts"). */
void witness_continue(const struct witness *witness)
{
    if (lives(witness)) {
        (void)kill(witness->pid, SIGCONT);
    }
}

void witness_end(struct witness *witness)
{
    if (lives(witness)) {
        (void)kill(witness->pid, SIGKILL);
        (void)waitpid(witness->pid, NULL, 0);
    }
    witness->pid = 0;
}
