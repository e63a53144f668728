/* tree.h - the command and its descendants: finding, signalling, stopping and killing them.
 *
 * The *tree* is the command and all that descend from it, except daemons. Orphans become children
 * of the keeper (keeper.h), so every process of the tree descends from the keeper. A daemon is an
 * orphan that shares its session with no process of the tree; its descendants are not part of the
 * tree either.
 *
 * daemons.h says how to distinguish a daemon from a process whose parent a signal has just ended.
 *
 * The manual and the messages call the tree the job, as a shell does.
 *
 * A struct tree is in memory that ddblock and the keeper share, and both call these functions. */
#ifndef SUPERVISOR_TREE_H
#define SUPERVISOR_TREE_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "supervisor/daemons.h"
#include "supervisor/witness.h"

/* What ps(1) calls a keeper. It does not contain "ddblock", so that "pkill ddblock" spares it. */
#define KEEPER_NAME "ddb-keeper"

/* Only this many of the keeper's newest children are checked for daemons. */
enum { TREE_DAEMONS_MAX = 256 };

struct tree {
    _Atomic pid_t group; /* the command's group; 0: it is empty, and its id may be reused */
    atomic_uint reaped;  /* incremented each time before the keeper reaps a process */
    atomic_bool adopts;  /* false: orphans go to init, not to the keeper or ddblock */
    atomic_bool gone;    /* the whole tree has ended, and the keeper exits */
    pid_t messenger;     /* the keeper's child that reports ddblock's death; not in the tree */

    /* The following pids are numbered as in /proc. They differ from those that kill() takes if
     * /proc was mounted for an outer PID namespace. */
    pid_t root; /* the adopter of the orphans: the keeper or, if that was killed, ddblock */
    pid_t keeper;
    pid_t command;
    _Atomic pid_t session; /* ddblock's session, if the keeper has left it; otherwise 0 */
    uint64_t start; /* the keeper's start in ticks since the boot; the tree has no older process */
    struct daemons daemons;
};

enum tree_scope {
    TREE_GROUP,  /* the process group of the command */
    TREE_OTHERS, /* TREE_OWN without the command's process group */
    TREE_STRAYS, /* the orphans outside ddblock's session; none once the command has died */
    TREE_OWN,    /* all but the trees of inner ddblocks, which pass signals on themselves */
    TREE_ALL,
};

/* Makes this process adopt the orphans among its descendants. False: the system refuses. */
bool tree_adopt_orphans(void);

/* Moves the keeper to a new session. That makes the command's group an *orphaned process group* in
 * POSIX's sense: in the background it gets EIO from the terminal, instead of being stopped. */
void tree_leave_session(struct tree *tree);

/* Sets tree->group to 0 if the command's group has no process left, and returns true if it is 0.
 * Only the process that adopts the orphans (tree->root) calls it, after the command has ended. */
bool tree_drop_empty_group(struct tree *tree);

/* Checks which of the keeper's orphans are daemons (see daemons.h), and returns the milliseconds
 * until the next check. If the keeper's only child is the command, this reads just one small
 * file. */
int tree_look_for_daemons(struct tree *tree);

/* Makes the orphans of inner ddblocks count as daemons. An inner ddblock is one that runs inside
 * our tree. It ends its own tree before it exits, so the orphans that our keeper inherits from it
 * are real daemons. */
void tree_spare_inner_orphans(struct tree *tree);

/* Records the tree's current sessions, so that orphans in them never count as daemons, and the
 * birth of its youngest process. Use it instead of tree_list before a signal that the command might
 * survive. */
void tree_remember(struct tree *tree, const struct witness_notes *notes);

/* Records which sessions belong to the tree. Call it when the tree is about to be ended; daemons
 * that the tree starts afterwards are spared. */
void tree_list(struct tree *tree);

/* Sends the signal once to each process in the scope. It first records the tree's sessions, as
 * tree_list does, unless the scope is TREE_GROUP or the signal is SIGCONT. */
void tree_signal(struct tree *tree, enum tree_scope scope, int signal);

/* Sends SIGCONT to the processes that are stopped. The others do not notice anything. */
void tree_wake(const struct tree *tree, enum tree_scope scope);

/* True if SIGSTOP reaches the whole tree. It does not reach a process of another user, such as one
 * under sudo(8). False if in doubt. */
bool tree_can_stop(struct tree *tree);

/* True if the tree has processes left, and we may signal none of them. False if in doubt. */
bool tree_is_out_of_reach(const struct tree *tree);

/* Stops most of the tree at once. Does nothing if /proc hides processes, or if the tree has a
 * process that we may not signal. Call it before tree_can_stop, which reads all of /proc and is
 * slow on a busy machine. */
void tree_stop_quickly(const struct tree *tree);

/* True if a process of a tree that was stopped runs again. It is cheap enough for polling. */
bool tree_was_continued(const struct tree *tree);

/* Stops the whole tree, including processes that it starts during the call. False: some of it has
 * not stopped yet and may still finish a fork, so the call must be repeated. */
bool tree_stop(const struct tree *tree);

/* Sends SIGKILL to the whole tree. Repeat it while tree_lives is true. */
void tree_kill(struct tree *tree);

/* True if a process of the tree is left, or if reading /proc has failed. */
bool tree_lives(struct tree *tree);

enum { TREE_TEXT_SIZE = 1024 };

/* Names the first processes, escaped: "serve (4711), sleep (4712) and 3 more". Returns target,
 * which has TREE_TEXT_SIZE bytes. */
char *tree_text(struct tree *tree, char *target);

#endif
