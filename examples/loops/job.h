/* job.h - a piece of work under two locks, for a program with an event loop.
 *
 * It is the same in each example and does not depend on the loop. The loop calls job_on_events when
 * the descriptor is readable, job_on_timer every JOB_PERIOD_MS, and job_stop when a signal asks the
 * program to end. None of these blocks. The loop ends when job_is_over returns true. */
#ifndef JOB_H
#define JOB_H

#include <ddblock/ddblock.h>
#include <stdbool.h>

enum {
    JOB_PERIOD_MS = 50, /* The time between two steps. */
    JOB_STEP_MS = 50,   /* The longest that a step takes. It must be well below the lease. */
};

/* One lock, from the start of its acquisition until its handle is freed. */
struct job_lock {
    const char *name;
    ddblock_lock *handle; /* NULL: there is none */
    bool held;
};

struct job {
    ddblock_store *store;
    ddblock_client *client;
    struct job_lock first; /* acquired one after the other. All programs must use the same order, */
    struct job_lock second; /* or two of them could deadlock */
    long step;
    long steps;
    bool stopping;
    bool release_failed;
};

/* Begins the job: PROGRAM FILE [STEPS], by default 3. Prints the reason if it fails. Call job_close
 * in either case. */
bool job_open(struct job *job, int argc, char **argv);

/* Returns the descriptor to watch; it belongs to the client. */
int job_fd(const struct job *job);

void job_on_events(struct job *job);
void job_on_timer(struct job *job);
void job_stop(struct job *job);
bool job_is_over(const struct job *job);

/* Frees everything. Returns the program's exit status: 0 if all steps were done, and both locks
 * were held until their release. */
int job_close(struct job *job);

#endif
