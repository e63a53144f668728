/* scenario_run.c - a scenario with something going wrong in it. */
#include "support/hang.h"
#include "faults/torture/scenarios.h"

enum { HANG_S = 120 };

static char watched[256];

void scenario_guard(const char *what, size_t k, const char *name, const char *where)
{
    snprintf(watched, sizeof(watched), "%s %zu of \"%s\" in %s", what, k, name, where);
    hang_guard(watched, HANG_S);
}

const char *scenario_guarded(void)
{
    return watched;
}

size_t scenario_run(const struct scenario *scenario, enum where where, size_t k, size_t count)
{
    struct world world;

    world_open(&world, where, count == TROUBLE_ONCE);
    trouble_arm(k, count);
    if (world_open_store(&world)) {
        scenario->run(&world);
    }
    world_close(&world); /* which disarms it */
    hang_guard(watched, 0);
    return trouble_count();
}
