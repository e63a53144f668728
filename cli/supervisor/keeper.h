/* keeper.h - the process between ddblock and the command.
 *
 * The keeper adopts the tree's orphans, so that tree.h can find them, and tells ddblock when the
 * command stops or ends. If ddblock is killed or stopped, the keeper acts in its place, as
 * rules/keeper.h decides. If the lock is in a file, the keeper keeps it held for as long as the
 * tree lives.
 *
 * It has its own process group, so signals to the group of ddblock or of the command do not reach
 * it. */
#ifndef SUPERVISOR_KEEPER_H
#define SUPERVISOR_KEEPER_H

#include "process/descriptors.h"
#include "process/events.h"
#include "supervisor/lost_pipe.h"
#include "supervisor/rules/rules.h"
#include "supervisor/shared.h"

struct keeper_options {
    char **command;     /* ends with NULL; found as execvp(3) finds it, no shell */
    char **environment; /* ends with NULL */
    const struct descriptors *descriptors;
    struct lost_pipe *lost_pipe;
    int life_fd;       /* the lock is held while any process has this descriptor; -1: none */
    int terminal_fd;   /* the terminal whose foreground the command gets; -1: none */
    const char *shown; /* the lock's name, for people */
    struct rules_config config;
};

/* Turns a child of ddblock into the keeper. events is the struct that the child inherited from
 * ddblock at the fork. */
_Noreturn void keeper_run(const struct keeper_options *options, struct shared *shared,
                          struct events *events, pid_t ddblock);

#endif
