/* world.h - a simulated world: a lock, those who contend for it, and all that goes wrong. */
#ifndef SIM_WORLD_H
#define SIM_WORLD_H

#include "sim/agenda.h"
#include "sim/checker.h"
#include "sim/coverage.h"
#include "sim/network.h"
#include "sim/npm_peer.h"
#include "sim/process.h"
#include "sim/table.h"
#include "sim/trace.h"

enum { PROCESSES_MAX = 5, PEERS_MAX = 2 };

/* The actor number of an operator, who breaks or deletes items by hand. */
#define NOBODY UINT32_MAX

#define MS_NS INT64_C(1000000)

struct world_options {
    uint64_t seed;
    bool programs;    /* a fleet of whole programs: see programs/fleet.h */
    uint32_t clients; /* 0: by the seed, 2 … PROCESSES_MAX */
    int64_t storm_ns; /* 0: by the seed */
    bool enabled[FAULTS];
    const struct fault_mask *mask; /* NULL: every fault that comes up strikes */
    FILE *trace;                   /* NULL: none */
};

struct world {
    struct world_options options;
    int64_t now_ns;
    struct rng rng;
    struct agenda agenda;
    struct faults faults;
    struct network network;
    struct table tables[TABLES]; /* one for each that may hold the lock at once */
    uint32_t item_count;
    bool together;          /* they are different locks, and programs need all at once */
    bool fair;              /* most processes wait in the queue */
    bool has_hard_timeouts; /* most acquisitions have one */
    struct process processes[PROCESSES_MAX]; /* actors 0 … */
    uint32_t process_count;
    struct npm_peer peers[PEERS_MAX]; /* the actors after them */
    uint32_t peer_count;
    struct fleet *fleet; /* NULL, or it takes the place of processes, peers and checker */

    ddblock_kind kind; /* of most clients */
    bool mixed;        /* some are of the other */
    int64_t lease_ms;  /* about that of all */
    uint32_t drift_ppm;
    bool walls_differ;
    struct once_run run; /* the once-per-period run of most acquisitions, by period or by number;
                            zeroed: none */
    int64_t forget_ms;   /* of all clients; 0: unused locks stay */
    int64_t storm_ends_ns;
    int64_t resumes_ns; /* nothing new starts between the end of the storm and this */
    int64_t closes_ns;  /* nothing is acquired from then on */
    bool closing;
    uint32_t acquisitions;
    uint64_t data; /* counts the data values that were set, so that each is unique */

    struct checker checker;
    struct trace trace;
    struct coverage coverage;
};

/* Runs a world to its end, or until a promise is broken. Returns the violation; its promise is 0
 * if there is none. */
struct violation world_run(const struct world_options *options, struct coverage *ret_coverage);

/* Records an event in the history, at the current time. */
void world_tell(struct world *world, struct history_event event);

/* Decides whether a fault strikes an actor. Its effects are over at until_ns; 0: it has none. */
bool world_strikes(struct world *world, enum fault fault, uint32_t actor, uint32_t acquisition,
                   int64_t until_ns);

/* The number of a new acquisition. */
uint32_t world_acquisition(struct world *world);

/* disruptions.c: what happens to processes, and to the item, now and then. */
void disruptions_tick(struct world *world);
void disruptions_lull(struct world *world);
void disruptions_death(struct world *world);

#endif
