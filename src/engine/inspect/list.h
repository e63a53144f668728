/* list.h - reads the locks of a store page by page. */
#ifndef ENGINE_INSPECT_LIST_H
#define ENGINE_INSPECT_LIST_H

#include "engine/loop/engine.h"

/* A list holds a reference to its engine. */
struct ddblock_list {
    struct engine *engine;
    struct lock_id *choice; /* owns the bytes of page.partition and page.prefix; NULL: no filter */
    struct page page;
    int64_t timeout_ms; /* of each list_next */
    struct instant end; /* see list_end_within; never by default */
    size_t next;        /* index of the page's next entry */
    ddblock_list_entry entry;
    ddblock_job job;              /* the job of the current entry */
    struct job_schedule schedule; /* the schedule of that job */
};

/* These implement ddblock_list_open, ddblock_list_next and ddblock_list_close. */
ddblock_status list_open(struct engine *engine, const ddblock_list_options *options,
                         struct ddblock_list **ret_list, ddblock_error *error);
ddblock_status list_next(struct ddblock_list *list, const ddblock_list_entry **ret_entry,
                         ddblock_error *error);
void list_close(struct ddblock_list *list);

#endif
