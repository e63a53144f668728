/* liveness.c - judges by the wall clocks whether a holder is dead. */
#include "conventions/liveness.h"

enum liveness liveness_reached(int64_t written_unix_ms, int64_t lease_ms, int64_t now_unix_ms)
{
    if (written_unix_ms < 0 || now_unix_ms - written_unix_ms < lease_ms) {
        return LIVENESS_ALIVE;
    }
    return now_unix_ms - written_unix_ms - lease_ms < lease_ms ? LIVENESS_SUSPECT : LIVENESS_DEAD;
}
