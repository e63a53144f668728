/* scenarios.h - what programs do with locks, each to be done with something going wrong. */
#ifndef TEST_TORTURE_SCENARIOS_H
#define TEST_TORTURE_SCENARIOS_H

#include "faults/torture/world.h"

struct scenario {
    const char *name;
    void (*run)(struct world *world); /* with a store open */
    unsigned where;                   /* bits 1 << enum where */
};

/* The last one has no name. */
extern const struct scenario scenarios[];

/* Opens a world, runs the scenario in it with the armed fault, and closes it. Fails the test if
 * a process believes something untrue. Returns how many things could have gone wrong. */
size_t scenario_run(const struct scenario *scenario, enum where where, size_t k, size_t count);

/* Names the next run, in which the k-th call of what goes wrong. If it takes two minutes, the
 * process prints that name and the stacks of its threads, and ends. */
void scenario_guard(const char *what, size_t k, const char *name, const char *where);

/* Which one it was last. */
const char *scenario_guarded(void);

#endif
