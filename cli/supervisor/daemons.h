/* daemons.h - decides whether an orphan belongs to the command's tree or is a daemon. It does no
 * I/O, and identifies an orphan by its session.
 *
 * A process becomes an orphan when its parent starts it as a daemon, but also when a signal ends
 * its parent, and that signal may reach the parent before it reaches ddblock. So a process that was
 * an orphan before ddblock got the signal need not be a daemon. These rules decide instead:
 *
 *   - The keeper looks at its orphans regularly. One that it sees at two looks in a row, while the
 *     command lives, is a *known daemon*.
 *   - Every other orphan belongs to the tree, until the tree is *listed* in order to end it.
 *   - The sessions in that list stay in the tree. An orphan in any later session is a daemon, such
 *     as one that the command starts while it handles SIGTERM.
 *   - After SIGHUP, SIGQUIT or ^C, the tree is listed only when the command has ended, because it
 *     may survive them. Orphans that were born after that signal are left out of the list.
 *   - If the command fails without a signal, every orphan in a session of its own is a daemon. */
#ifndef SUPERVISOR_DAEMONS_H
#define SUPERVISOR_DAEMONS_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

/* The keeper checks its orphans for daemons every LOOK_MS, or after SECOND_LOOK_MS if it has just
 * found a new orphan. A program such as systemd signals the command and ddblock one after the
 * other, and SECOND_LOOK_MS must be longer than the gap between those two signals. */
enum { LOOK_MS = 1000, SECOND_LOOK_MS = 250 };

/* Most trees have one session. If a tree has more than this many, they cannot all be recorded, so
 * every orphan except the known daemons is ended with the tree. */
enum { SESSIONS_MAX = 1000 };

struct sessions {
    atomic_uint count; /* may exceed SESSIONS_MAX if an addition has failed */
    _Atomic pid_t ids[SESSIONS_MAX];
};

/* This struct starts zeroed, in memory that ddblock and the keeper share. */
struct daemons {
    atomic_bool listed;
    /* Each of these marks a moment: a process with a greater birth (process_entry_birth) started
     * after it. It is 0 if that moment has not come, and UINT64_MAX if its time is unknown. */
    _Atomic uint64_t passed_on;     /* when ddblock passed a signal on */
    _Atomic uint64_t from_terminal; /* when the terminal sent a signal */
    _Atomic uint64_t spared_after;  /* orphans that started after this are daemons */

    struct sessions remembered; /* orphans in these sessions always belong to the tree */
    struct sessions seen;       /* the orphans that the keeper found at its last check */
    struct sessions known;      /* the known daemons */
    struct sessions inner;      /* the orphans of an inner ddblock, which ends or spares them */
};

/* Adds the session unless it is there already. Returns false if there is no room. */
bool sessions_add(struct sessions *sessions, pid_t session);

bool sessions_have(const struct sessions *sessions, pid_t session);

/* True if an orphan with this session and birth belongs to the tree. */
bool orphan_is_in_tree(const struct daemons *daemons, pid_t session, uint64_t birth);

/* Every orphan was born after this. */
enum { BIRTH_EARLIEST = 1 };

/* Makes daemons of the orphans that started after this. Of several births, the latest counts. */
void daemons_spare_after(struct daemons *daemons, uint64_t birth);

/* Records the sessions of the orphans that the keeper has just found. Returns the milliseconds
 * until it should check again. */
int daemons_look(struct daemons *daemons, const pid_t *orphans, size_t count);

#endif
