/* descriptors.h - keeps descriptors from reaching processes that should not have them. */
#ifndef PROCESS_DESCRIPTORS_H
#define PROCESS_DESCRIPTORS_H

#include <ddblock/ddblock.h>
#include <stddef.h>

/* The descriptors that were open when the tool started, in ascending order. Only those reach the
 * command. */
struct descriptors {
    int *inherited;
    size_t size;
    int unknown; /* not 0: /proc is missing, so the descriptors are unknown */
};

/* Opens 0, 1 and 2 if they are closed. Otherwise one of our files could get such a number, and
 * receive our output or messages. */
void descriptors_fill_standard(void);

/* Remembers which descriptors are open. Call it before anything else is opened. */
ddblock_status descriptors_remember(struct descriptors *descriptors, ddblock_error *error);

void descriptors_finish(struct descriptors *descriptors);

/* Sets close-on-exec on every descriptor that ddblock did not inherit. It is safe to call between
 * fork and exec. */
void descriptors_close_others(const struct descriptors *descriptors);

/* The usual RLIMIT_NOFILE. */
enum { DESCRIPTORS_USUAL_END = 1024 };

/* Closes the descriptors from first upwards, except those in kept. Without close_range (Linux
 * before 5.9), it closes only those below fallback_end. It is safe to call after fork. */
void descriptors_close_all_but(int first, const int *kept, size_t count, int fallback_end);

/* Returns the lowest descriptor above 2 that ddblock did not inherit; -1 if that is unknown. */
int descriptors_lowest_free(const struct descriptors *descriptors);

#endif
