/* witness.h - an idle process in the command's group, which shows what that group was sent.
 *
 * The terminal sends ^Z and ^C to its whole foreground group, and ddblock is not in that group. It
 * only learns that the command has stopped or ended, which kill(1) or cpulimit(1) can cause too.
 * The witness blocks all signals, so those that the group gets stay pending, and /proc shows them.
 *
 * It does take SIGHUP, SIGINT and SIGQUIT, and notes when they came. That distinguishes two kinds
 * of orphan: a daemon started by the command's trap, and a child whose parent the signal killed
 * (daemons.h). */
#ifndef SUPERVISOR_WITNESS_H
#define SUPERVISOR_WITNESS_H

#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#include "base/clock.h"

/* What ps(1) calls a witness. */
#define WITNESS_NAME "ddb-witness"

/* This struct starts zeroed, in memory that ddblock and the witness share. */
struct witness_notes {
    _Atomic uint64_t births[SIGQUIT + 1]; /* by signal: see witness_last_saw */
    _Atomic uint64_t hangup;              /* the same for the terminal's hangup */
    _Atomic struct instant hangup_at;
    _Atomic bool ctrl_c; /* a SIGINT came from the terminal */
};

struct witness {
    pid_t pid; /* 0: there is none */
    const struct witness_notes *notes;
};

/* Starts a witness in the group, if the system allows it. The witness dies with the calling thread.
 */
void witness_start(struct witness *witness, pid_t group, struct witness_notes *notes);

/* True if the group has had SIGTSTP or SIGSTOP, and has not been continued since. Without a witness
 * it is true too, because a ^Z that ddblock missed would leave the user without a prompt. */
bool witness_saw_stop(const struct witness *witness);

/* Says when the group last had the signal, which is SIGHUP, SIGINT or SIGQUIT: a process with a
 * greater birth (process_entry_birth) started after it. Returns UINT64_MAX if the time is unknown,
 * and 0 if the signal has not come, is another one, or there is no witness. */
uint64_t witness_last_saw(const struct witness *witness, int signal);

/* If the group has just had the signal, gives the witness a moment to note it. */
void witness_await_note(const struct witness *witness, int signal);

/* Like witness_last_saw for the terminal's hangup, but returns UINT64_MAX unless it is recent. */
uint64_t witness_recent_hangup(const struct witness_notes *notes);

/* Clears the witness's record of earlier stops. */
void witness_continue(const struct witness *witness);

/* Ends the witness and waits for it. It may be called again. */
void witness_end(struct witness *witness);

#endif
