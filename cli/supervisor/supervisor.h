/* supervisor.h - runs the command under the lock. It reports what happens to rules_step
 * (rules/rules.h), and carries out the orders that this returns. */
#ifndef SUPERVISOR_SUPERVISOR_H
#define SUPERVISOR_SUPERVISOR_H

#include <ddblock/ddblock.h>

#include "process/events.h"
#include "supervisor/child.h"
#include "supervisor/rules/rules.h"
#include "supervisor/terminal.h"
#include "supervisor/witness.h"

struct supervised {
    ddblock_lock *lock;
    const char *shown; /* its name, for people */
};

struct supervisor {
    struct events *events;
    struct terminal *terminal;
    const struct supervised *locks;
    size_t lock_count;
    ddblock_client *client; /* the client of all the locks */
    int64_t max_hold_ms;    /* 0: none */

    /* The caller sets the following fields to zero. */
    const struct supervised *weakest; /* the lock that is lost, or will be lost first */
    ddblock_error cause;              /* why that lock is lost or at risk */
    struct lost_pipe *lost_pipe;
    struct child child;
    struct witness witness; /* runs only if there is a terminal, until the command ends */
    struct rules rules;
    struct rules_event event; /* the latest event */
    bool keeps_lock;          /* the run is over, and its locks must stay held */
};

/* Starts the command, unless the lock is about to be lost, and returns when the rules allow the
 * lock to be released. It fills in options->terminal_fd, and max_hold_at, tree_keeps_lock and
 * has_terminal of options->config. *ret_exec_errno is set if the command could not be executed;
 * every other failure has been reported. */
struct run_result supervisor_run(struct supervisor *supervisor, struct keeper_options *options,
                                 int *ret_exec_errno);

#endif
