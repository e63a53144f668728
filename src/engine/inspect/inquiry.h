/* inquiry.h - runs an inspection (core/inspection.h) in the loop, and waits for its result. */
#ifndef ENGINE_INSPECT_INQUIRY_H
#define ENGINE_INSPECT_INQUIRY_H

#include "core/inspection.h"
#include "engine/loop/engine.h"

/* The caller sets up the inspection, and zeroes the rest. */
struct inquiry {
    struct inspection inspection;
    struct item_data data; /* the data in the last reply */
    struct job_log job;    /* the outcomes of the job's runs in the last reply */
    bool basic; /* IAM denied the last request, so it was repeated without job outcomes */
};

/* Returns the deadline of a read that begins now. Fails if timeout_ms is 0 or less. */
ddblock_status inquiry_deadline(int64_t timeout_ms, struct instant *ret_deadline,
                                ddblock_error *error);

/* Runs the inquiry, and fills in its results. Takes ownership of the id. */
ddblock_status inquiry_about_lock(struct engine *engine, struct lock_id *id,
                                  struct inquiry *inquiry, ddblock_error *error);

/* Replaces the page's entries with those that follow them. After a failure the page is empty, and
 * has kept its position. Returns the same statuses as ddblock_list_next. */
ddblock_status inquiry_about_page(struct engine *engine, struct page *page, struct instant deadline,
                                  ddblock_error *error);

#endif
