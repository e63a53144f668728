/* orders.h - the result of a step of ddblock's or the keeper's rules: the things to do, and the
 * time of the next step. */
#ifndef SUPERVISOR_RULES_ORDERS_H
#define SUPERVISOR_RULES_ORDERS_H

#include <stdbool.h>
#include <stddef.h>

#include "base/time.h"
#include "supervisor/tree.h"

enum order_kind {
    /* These act on the tree. shared_obey carries them out, in ddblock or the keeper. */
    ORDER_SIGNAL,         /* send the signal to the scope */
    ORDER_SIGNAL_COMMAND, /* send the signal to the command alone */
    ORDER_WAKE,           /* SIGCONT to the stopped processes in the scope */
    ORDER_FREEZE,         /* SIGSTOP to the whole tree */
    ORDER_KILL,           /* SIGKILL to the whole tree */
    ORDER_REMEMBER,       /* record the tree's current sessions: see tree_remember */
    ORDER_LIST,           /* decide which processes are to be ended: see tree_list */
    ORDER_TIME_OUT,       /* SIGTERM for --max-hold, unless it has been sent already */
    /* Orphans count as daemons if they were born after the last ORDER_REMEMBER, or after the
     * terminal's signal. */
    ORDER_SPARE_SINCE_PASSED_ON,
    ORDER_SPARE_SINCE_TERMINAL,
    ORDER_SPARE_ALL, /* orphans count as daemons, whenever they were born */

    /* These do not act on the tree. supervisor.c or keeper.c carries them out itself. */
    ORDER_SAY,             /* print the remark, which may name the signal */
    ORDER_CLOSE_LOST_PIPE, /* close the pipe of --pass-fd */
    ORDER_GIVE_TERMINAL,   /* give the command the foreground */
    /* As ORDER_GIVE_TERMINAL, if ddblock's group has the foreground and does not need it (see
     * terminal_starts_given). */
    ORDER_OFFER_TERMINAL,
    ORDER_TAKE_TERMINAL,    /* take the foreground back from the command */
    ORDER_DENY_TERMINAL,    /* let the command get EIO from the terminal */
    ORDER_CONTINUE_DDBLOCK, /* the keeper sends ddblock SIGCONT */
    ORDER_STOP_SELF,        /* stop ddblock's group with the signal */
};

/* What ORDER_SAY tells the user. */
enum remark {
    REMARK_AT_RISK,
    REMARK_LOST,
    REMARK_LOST_WHILE_STOPPED,
    REMARK_FROZEN,
    REMARK_REGAINED,
    REMARK_MAX_HOLD,
    REMARK_PASSED_ON,
    REMARK_KILLED_AFTER_GRACE,
    REMARK_KILLED_NOW,
    REMARK_WAITING_FOR_TREE,
    REMARK_WAITING_FOR_REST,
    REMARK_WAITING_AFTER_FAILURE,
    REMARK_OUT_OF_PATIENCE,
    REMARK_OUT_OF_REACH,
    REMARK_SURVIVORS,
    REMARK_COMMAND_STOPPED,
    REMARK_SELF_STOPPED,
    REMARK_NO_SHELL,
    REMARK_DDBLOCK_KILLED, /* the only remark of the keeper */
};

struct order {
    enum order_kind kind;
    enum tree_scope scope;
    int signal;
    enum remark remark;
};

/* No step gives this many orders, even if every rule applies. */
enum { ORDERS_MAX = 32 };

struct orders {
    struct order list[ORDERS_MAX]; /* to be carried out in this order */
    size_t count;
    struct instant wake_at; /* the next step is due then, even if nothing happens */
    bool awaits_tree;       /* find out whether the tree is gone, before sleeping */
    bool over;              /* there is no next step */
};

void orders_init(struct orders *orders);

void orders_add(struct orders *orders, struct order order);

void orders_do(struct orders *orders, enum order_kind kind);

void orders_signal(struct orders *orders, enum tree_scope scope, int signal);

void orders_say(struct orders *orders, enum remark remark, int signal);

/* Makes the next step due at the given time, unless it is due earlier. */
void orders_wake_at(struct orders *orders, struct instant at);

/* True if the time "at" has come. Otherwise makes the next step due no later than "at". */
bool orders_is_due(struct orders *orders, struct instant now, struct instant at);

struct killing {
    int count; /* how often SIGKILL was ordered; it starts at 0 */
    struct instant next_at;
};

/* Orders SIGKILL at the first call, and again whenever it is time to repeat it. Returns true after
 * so many repetitions that any survivor must belong to another user, or hang in the kernel. */
bool orders_kill(struct orders *orders, struct instant now, struct killing *killing);

static inline struct instant after_ms(struct instant instant, int64_t ms)
{
    return instant_add(instant, duration_from_ms(ms));
}

#endif
