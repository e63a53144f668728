/* story.h - the macros with which the traces of the rules are written. */
#ifndef TEST_SUPERVISOR_STORY_H
#define TEST_SUPERVISOR_STORY_H

#include "support/testing.h"
#include "world.h"

/* The lease is 10 s, with a heartbeat every 3 s. The grace is 2.5 s, the margin 500 ms. */
#define START(world, ...) world_start(world, (struct world_options){__VA_ARGS__})

/* Lets time pass until then, and returns the world for what happens next. */
static inline struct world *at(struct world *world, int64_t ms)
{
    world_run(world, ms);
    return world;
}

/* Compares the trace after another 20 s, and ends the story. */
#define EXPECT(world, text)                                                                        \
    do {                                                                                           \
        world_run(world, (world)->now_ms + 20000);                                                 \
        assert_string_equal(buffer_string(&(world)->trace), text);                                 \
        world_finish(world);                                                                       \
    } while (0)

#endif
