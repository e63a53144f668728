/* pace.h - the retry rules of pace.c, for requests that are sent without a machine. */
#ifndef CORE_PACE_H
#define CORE_PACE_H

#include "core/machine.h"

struct duration pace_retry(uint32_t failures, ddblock_status last_failure,
                           const struct event *event);
bool pace_may_retry(uint32_t failures, uint32_t tries, const struct event *event);

/* The same two for a sender that has neither events nor a retry quota. */
struct duration pace_retry_after(uint32_t failures, ddblock_status last_failure,
                                 struct duration asked, uint32_t random);
bool pace_has_tries_left(uint32_t failures, uint32_t tries);

/* The delay before a write that collided with a transaction is repeated. */
struct duration pace_conflict(uint32_t random);

#endif
