/* heap.h - a min-heap of deadlines. Equal deadlines come out in the order in which they were set.
 *
 * The caller reserves space for all entries in advance (heap_reserve), so that setting and clearing
 * deadlines cannot fail. */
#ifndef BASE_HEAP_H
#define BASE_HEAP_H

#include <stdbool.h>
#include <stddef.h>

#include "base/time.h"

/* An entry is embedded in the object that has the deadline. A zeroed entry is in no heap. */
struct heap_entry {
    struct instant due;
    uint64_t order;
    size_t position; /* counted from 1; 0 if the entry is not in the heap */
};

struct heap {
    struct heap_entry **entries;
    size_t size;
    size_t capacity;
    uint64_t next_order;
};

void heap_finish(struct heap *heap);

/* Makes space for count entries in all. False if there is no memory. */
bool heap_reserve(struct heap *heap, size_t count);

/* Sets or moves the entry's deadline; INSTANT_NEVER removes the entry from the heap. */
void heap_set(struct heap *heap, struct heap_entry *entry, struct instant due);

/* True if the entry is in this heap, and not in another or in none. */
bool heap_has(const struct heap *heap, const struct heap_entry *entry);

/* Returns the entry that is due first, without removing it, or NULL if the heap is empty. */
struct heap_entry *heap_first(const struct heap *heap);

#endif
