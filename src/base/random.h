/* random.h - random bytes from the system. */
#ifndef BASE_RANDOM_H
#define BASE_RANDOM_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Fills data with size unpredictable bytes, and waits if the system's generator is not ready yet.
 * Returns false if that generator fails; there is no fallback to a weaker source. */
bool random_fill(void *data, size_t size);

/* Returns a random number with which to spread delays, or 0 if the generator fails, which is
 * harmless there. It is inline, so that a test that wraps random_fill() controls it too. */
static inline uint32_t random_jitter(void)
{
    uint32_t random = 0;

    (void)random_fill(&random, sizeof(random));
    return random;
}

#endif
