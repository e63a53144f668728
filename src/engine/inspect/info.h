/* info.h - converts a lock's item to the public ddblock_info. */
#ifndef ENGINE_INSPECT_INFO_H
#define ENGINE_INSPECT_INFO_H

#include "ddblock/ddblock.h"
#include "store/item_data.h"

/* Programs copy an info by value and do not say when they are done with it. The public header
 * promises that an info's data stay valid until the thread has read seven more infos. */
enum { DATA_RING_SIZE = 8 };

/* Buffers for the data that a ddblock_info points to; they are reused in rotation. Each thread has
 * a ring. Each ddblock_list has its own, so that no other call overwrites the data of the list's
 * current entry. */
struct data_ring {
    struct item_data copies[DATA_RING_SIZE];
    unsigned used;
    /* NULL while a list uses this ring. Afterwards it identifies the thread that closed the
     * list. */
    _Atomic(const void *) returned_by;
    struct data_ring *next;
};

/* Returns a ring for a ddblock_list, or NULL if there is no memory. The program may read the data
 * of the last entries after closing the list. So data_ring_return does not free the ring, but keeps
 * it for the same thread's next list. */
struct data_ring *data_ring_take(void);
void data_ring_return(struct data_ring *ring);

/* Copies data into the ring, and points the info at the copy. Does nothing if data is NULL. */
void info_set_data(ddblock_info *info, const struct item_data *data, struct data_ring *ring);

/* Fills info from the record. data may be NULL. Data that belong to the current holder are copied
 * to this thread's data_ring, and info points to the copy. */
void info_from_record(ddblock_info *info, const struct record *record,
                      const struct item_data *data);

/* Extracts the guid from info->version. Returns false if that field is malformed. */
bool info_version(const ddblock_info *info, struct foreign_guid *ret_guid);

/* Implements ddblock_info_held_since. */
int64_t info_held_since(const ddblock_info *info);

/* Implements ddblock_info_is_stale. */
bool info_is_stale(const ddblock_info *before, const ddblock_info *after, int64_t elapsed_ms);

#endif
