/* promises.h - each order is allowed by the options, and each remark is true of the world. */
#ifndef TEST_SUPERVISOR_PROMISES_H
#define TEST_SUPERVISOR_PROMISES_H

#include "world.h"

/* What the checks remember of earlier orders. It starts zeroed. */
struct promises {
    bool was_at_risk; /* the time for SIGTERM has come, and the lock was not regained since */
    bool has_lapsed;  /* the same for SIGKILL */
    bool froze;
    bool told_lapse;
    bool killed;
    int passed_on; /* the signal that was last sent to the command or its group */
};

/* Call it before each order is obeyed. Returns false if the order breaks a promise. */
bool promises_allow(struct promises *promises, const struct world *world, bool keeper,
                    const struct order *order);

#endif
