/* store.h - what store.c and transaction.c share. */
#ifndef STORE_FILE_STORE_H
#define STORE_FILE_STORE_H

#include "base/waker.h"
#include "store/file/database.h"
#include "store/file/life.h"
#include "store/file/path.h"
#include "store/file/waiters.h"
#include "store/reply_queue.h"
#include "store/store.h"

struct file_backend {
    struct backend backend;
    struct waker waker;
    struct file_database *database;
    struct file_life *life;
    struct file_waiters waiters;
    char path[PATH_SHOWN_SIZE]; /* escaped, for messages */
    ddblock_error refusal;      /* its message is backend.no_acquire, if that is set */
    struct submission pending[REPLY_QUEUE_CAPACITY];
    size_t pending_count;
    /* The replies to the open transaction's writes. */
    struct store_reply written[REPLY_QUEUE_CAPACITY];
    struct instant retry_at;   /* no request is tried before this time */
    unsigned retries;          /* retries since the queue was last empty */
    struct instant touched_at; /* when the times of the files were last set */
    struct reply_queue replies;
};

/* Carries out writes in one transaction and replies to each. Returns false, having done nothing, if
 * another process has the file busy. */
bool file_write(struct file_backend *file, const struct submission *pending, size_t count);

/* Refuses an acquisition that cannot succeed, without waiting for the process that is writing.
 * Otherwise the losers of a race would keep the winner from renewing and releasing. False if the
 * request needs file_write. */
bool file_refuse(struct file_backend *file, const struct submission *pending);

/* Carries out one read and replies to it. Returns false, having done nothing, if the file is
 * busy. */
bool file_read(struct file_backend *file, const struct submission *pending);

/* Replies that a request failed, or is in doubt. */
void file_reply_error(struct file_backend *file, const struct submission *pending,
                      enum outcome_kind kind, int rc);

#endif
