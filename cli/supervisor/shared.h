/* shared.h - the memory that ddblock and the keeper share, and the orders that both carry out. */
#ifndef SUPERVISOR_SHARED_H
#define SUPERVISOR_SHARED_H

#include <stdatomic.h>
#include <stdbool.h>

#include "supervisor/rules/orders.h"
#include "supervisor/tree.h"
#include "supervisor/witness.h"

struct shared {
    /* ddblock writes these three, which mean the same as in struct keeper_event. lease_ends never
     * moves back. */
    _Atomic struct instant lease_ends;
    _Atomic struct instant kill_at;
    atomic_bool self_stopped;

    /* ddblock sets this for ORDER_DENY_TERMINAL, and the keeper resets it. */
    atomic_bool leave_session;

    /* The process that is first to carry out ORDER_TIME_OUT writes this. */
    _Atomic struct instant timed_out_at;

    /* The process that carries out ORDER_KILL sets this, unless the command has ended. */
    atomic_bool killed;

    /* The keeper writes these, and then sends ddblock SIGCHLD. */
    _Atomic pid_t command; /* 0: not started yet; negative: -errno */
    atomic_int exec_errno;
    atomic_int change; /* as in struct rules_event; ddblock resets it */
    atomic_int lapse;  /* an enum keeper_lapse; ddblock resets it */
    atomic_int wait_status;
    atomic_int ignored; /* as in struct rules_event */
    atomic_bool ended;  /* the command has ended, and wait_status is valid */
    atomic_bool froze;  /* the keeper has begun to freeze the tree at least once */

    struct witness_notes witness_notes;
    struct tree tree;
};

/* Returns memory that a forked child shares, or NULL if it cannot be allocated. */
struct shared *shared_create(struct instant lease_ends);

void shared_destroy(struct shared *shared);

/* Carries out an order for the tree, and ignores others. Returns false only after an ORDER_FREEZE
 * that must be repeated. It takes no mutex. */
bool shared_obey(struct shared *shared, const struct order *order);

#endif
