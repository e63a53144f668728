/* promises.h - what always holds, whatever the story. */
#ifndef TEST_TRACE_PROMISES_H
#define TEST_TRACE_PROMISES_H

#include "unit/trace/world.h"

/* Looks at the world after a step of a machine, and at what the step told its program. */
void promises_check(struct world *world, size_t actor, const struct effects *effects);

#endif
