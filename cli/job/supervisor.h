/* supervisor.h - supervises the job while the lock is held. */
#ifndef JOB_SUPERVISOR_H
#define JOB_SUPERVISOR_H

#include <ddblock/ddblock.h>
#include <stdbool.h>

#include "job/child.h"
#include "job/events.h"
#include "job/kill_times.h"
#include "job/lost_pipe.h"
#include "job/stop.h"
#include "job/terminal.h"

/* How a run ended. If several apply, the last one counts. */
enum run_end {
    RUN_NOT_STARTED, /* the command was not executed */
    RUN_EXITED,      /* the command ended by itself, with any status */
    RUN_INTERRUPTED, /* a signal ended it, or it ended after a stop signal */
    RUN_TIMED_OUT,   /* the job was ended at --max-hold */
    RUN_LOST,        /* the lock was lost, or about to be */
};

struct run_result {
    enum run_end end;
    int status; /* the exit status of ddblock */
};

struct supervised {
    ddblock_lock *lock;
    const char *shown; /* its name, for people */
};

struct supervisor {
    struct events *events;
    struct terminal *terminal;
    const struct supervised *locks;
    size_t lock_count;
    ddblock_client *client; /* of all locks */
    ddblock_lock *lock;     /* the lock that is lost, or will be lost first */
    const char *shown;
    enum on_lost on_lost;
    struct lost_pipe *lost_pipe;
    struct kill_times kill_times;
    int64_t grace_ms;    /* between SIGTERM and SIGKILL */
    int64_t max_hold_ms; /* 0: none */
    bool regains;        /* the lock may be held again after its lease has ended */
    struct stop stop;

    /* The rest starts as zero. Instants are on boot_clock_ms. */
    struct child child;
    enum run_end end;      /* as far as it is known */
    enum kill_action done; /* what kill_times has asked for so far */
    int64_t started_ms;
    int64_t kill_at_ms;  /* from when on the job gets SIGKILL; 0: never */
    int64_t killed_ms;   /* when it first did */
    bool job_keeps_lock; /* the lock is in a file, and does not expire while the job lives */
    bool timed_out;      /* we have acted on --max-hold */
    bool command_ended;  /* and we have acted on it */
    bool resume_due;     /* continue the job if the lock is still held */
    bool paused;         /* we have stopped the job until that is known */
    bool stopped;        /* somebody else has stopped the command */
    bool told_survivors; /* what SIGKILL did not end has been reported */
};

/* Starts the command, unless the lock is about to be lost, and passes signals on to it. Ends the
 * job before the lock is lost, or stops it if the machine has slept through that time. Returns when
 * the command has ended by itself, or else when the whole job is gone. *ret_exec_errno is set if
 * the command could not be executed; everything else has been reported. */
struct run_result supervisor_run(struct supervisor *supervisor, struct keeper_options *options,
                                 int *ret_exec_errno);

#endif
