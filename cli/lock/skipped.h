/* skipped.h - reports and records a run that is skipped because its period or run number is done.
 */
#ifndef LOCK_SKIPPED_H
#define LOCK_SKIPPED_H

#include "lock/acquisition.h"

/* Reports an acquisition that has ended with DDBLOCK_DONE. The message is a warning if the user
 * probably did not expect the skip. If a wrong run number blocks the job, this then acquires the
 * lock for a moment to record the skip. */
void skipped_conclude(const struct acquisition *acquisition, const ddblock_error *error);

#endif
