/* world_tree.h - the processes of the model, for world.c. */
#ifndef TEST_SUPERVISOR_WORLD_TREE_H
#define TEST_SUPERVISOR_WORLD_TREE_H

#include "world.h"

/* How long the store takes to answer, and a wrapper to stop itself. */
enum { REQUEST_MS = 50 };

static inline struct instant at_ms(int64_t ms)
{
    return after_ms((struct instant){0}, ms);
}

static inline void trace(struct world *world, bool keeper, const char *verb, const char *object)
{
    buffer_append_format(&world->trace, "%d %s%s%s%s\n", (int)world->now_ms,
                         keeper ? "keeper: " : "", verb, object[0] != '\0' ? " " : "", object);
}

/* True if ddblock and the keeper count the member as part of the tree. */
bool world_is_found(const struct world *world, enum member member);

bool world_tree_is_found(const struct world *world);

/* True if the tree has members left, and all of them belong to another user. */
bool world_is_out_of_reach(const struct world *world);

void world_look_for_daemons(struct world *world);

void world_end_process(struct world *world, enum member member, int signal, int status);

/* Returns true if the signal has changed the process. */
bool world_deliver(struct world *world, enum member member, int signal);

/* Orders that are repeated are traced only if they change something. */
void world_obey_for_tree(struct world *world, bool keeper, const struct order *order);

#endif
