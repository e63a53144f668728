/* probe.h - paces the search for a better server while one answers with HTTP 5xx.
 *
 * A probe is a request that opens a new connection although there may be an idle one. A handshake
 * costs both sides far more than a request, so there is one probe at a time, and the pause after it
 * doubles. A different DNS answer ends the pause. */
#ifndef NET_ROUTE_PROBE_H
#define NET_ROUTE_PROBE_H

#include "base/time.h"

/* It starts zeroed. */
struct probes {
    bool wanted;                /* there was a server error since the last good reply */
    struct duration error_time; /* how long the latest one took to arrive */
    int64_t pause_ms;           /* 0: no probe has begun since the last good reply */
    struct instant busy_until;  /* a probe is under way, at most until then */
    struct instant paused_until;
};

/* Records a server error that took this long to arrive. */
void probes_note_error(struct probes *probes, struct duration time);

/* Records a good reply. True if it is the first since a probe began. */
bool probes_note_good_reply(struct probes *probes);

/* True if the request that begins now, and ends by give_up_at, is a probe. */
bool probes_begin(struct probes *probes, struct instant now, struct instant give_up_at);

/* Ends the probe that is under way, and begins the pause. */
void probes_end(struct probes *probes, struct instant now);

void probes_end_pause(struct probes *probes);

#endif
