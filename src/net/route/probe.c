/* probe.c - paces the search for a better server while one answers with HTTP 5xx. */
#include "net/route/probe.h"

enum { PAUSE_MS_FIRST = 1000, PAUSE_MS_MAX = 8000 };

void probes_note_error(struct probes *probes, struct duration time)
{
    probes->wanted = true;
    probes->error_time = time;
}

/* The current pause goes on. Otherwise a server that fails every other request would be probed
 * often. */
bool probes_note_good_reply(struct probes *probes)
{
    bool is_first = probes->pause_ms > 0;

    *probes =
        (struct probes){.busy_until = probes->busy_until, .paused_until = probes->paused_until};
    return is_first;
}

bool probes_begin(struct probes *probes, struct instant now, struct instant give_up_at)
{
    if (!probes->wanted || instant_before(now, probes->busy_until) ||
        instant_before(now, probes->paused_until)) {
        return false;
    }
    probes->busy_until = give_up_at;
    if (probes->pause_ms == 0) {
        probes->pause_ms = PAUSE_MS_FIRST;
    } else if (probes->pause_ms < PAUSE_MS_MAX) {
        probes->pause_ms *= 2;
    }
    return true;
}

void probes_end(struct probes *probes, struct instant now)
{
    int64_t pause_ms = probes->pause_ms > 0 ? probes->pause_ms : PAUSE_MS_FIRST;

    probes->busy_until = now;
    probes->paused_until = instant_add(now, duration_from_ms(pause_ms));
}

void probes_end_pause(struct probes *probes)
{
    probes->paused_until = (struct instant){0};
}
