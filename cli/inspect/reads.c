/* reads.c - reads several locks together, and returns them in order. */
#include "inspect/reads.h"

#include <assert.h>
#include <stdlib.h>

#include "base/status.h"
#include "ddblock_private.h"

/* How many reads are in flight at most. Each needs a connection with its own TLS handshake. */
enum { WINDOW = 16 };

struct started_read {
    ddblock_call *call; /* NULL once the read has its result */
    ddblock_error result;
    struct stored_lock lock;
};

void reads_init(struct reads *reads, ddblock_store *store, const struct listed *locks, size_t count)
{
    *reads = (struct reads){.store = store, .locks = locks, .count = count};
}

void reads_init_slots(struct reads *reads, ddblock_store *store, const struct location *location,
                      uint32_t first, uint32_t last)
{
    *reads = (struct reads){
        .store = store, .location = location, .first_slot = first, .count = last + 1 - first};
}

/* Returns the id for the next read to start. It may point into *slot. */
static ddblock_id take_id(struct reads *reads, struct location *slot)
{
    size_t index = reads->started++;

    if (reads->locks != NULL) {
        return reads->locks[index].id;
    }
    location_of_slot(reads->location, reads->first_slot + (uint32_t)index, slot);
    return location_id(slot);
}

static ddblock_status read_alone(struct reads *reads, struct stored_lock *ret_lock,
                                 ddblock_error *error)
{
    struct location slot;
    ddblock_id id = take_id(reads, &slot);

    return show_with_schedule(reads->store, &id, &ret_lock->info, &ret_lock->job,
                              &ret_lock->schedule, error);
}

static ddblock_status open_window(struct reads *reads, ddblock_error *error)
{
    ddblock_client_options options;

    reads->window = calloc(WINDOW, sizeof(*reads->window));
    if (reads->window == NULL) {
        return status_set(error, DDBLOCK_NO_MEMORY, "out of memory");
    }
    /* This client acquires nothing, so any valid owner and lease will do. */
    ddblock_client_options_init(&options);
    options.owner = "reader";
    options.lease_duration_ms = 60000;
    return ddblock_client_open(reads->store, &options, &reads->client, error);
}

static void start_read(struct reads *reads)
{
    struct started_read *read = &reads->window[reads->started % WINDOW];
    struct location slot;
    ddblock_id id = take_id(reads, &slot);

    read->result.status =
        show_start_with_schedule(reads->client, &id, &read->lock.info, &read->lock.job,
                                 &read->lock.schedule, read, &read->call, &read->result);
}

/* Finishes the reads in the order in which they end, until the wanted one has its result. */
static void await_read(ddblock_client *client, const struct started_read *wanted)
{
    while (wanted->call != NULL) {
        const ddblock_event *event = ddblock_client_next_event(client);

        if (event != NULL) {
            struct started_read *read = event->user;

            read->result.status = ddblock_call_finish(read->call, NULL, &read->result);
            read->call = NULL;
        } else {
            (void)client_await_event(client);
        }
    }
}

static void cancel_window(struct reads *reads)
{
    for (size_t i = 0; reads->window != NULL && i < WINDOW; i++) {
        (void)ddblock_call_finish(reads->window[i].call, NULL, NULL);
        reads->window[i].call = NULL;
    }
}

ddblock_status reads_next(struct reads *reads, struct stored_lock *ret_lock, ddblock_error *error)
{
    size_t index = reads->returned++;
    const struct started_read *read;
    ddblock_status status;

    assert(index < reads->count);
    if (index == 0 || reads->one_at_a_time) {
        return read_alone(reads, ret_lock, error);
    }
    status = index == 1 ? open_window(reads, error) : DDBLOCK_OK;
    if (status != DDBLOCK_OK) {
        return status;
    }
    while (reads->started < reads->count && reads->started < index + WINDOW) {
        start_read(reads);
    }
    read = &reads->window[index % WINDOW];
    await_read(reads->client, read);
    if (status_is_retryable(read->result.status)) {
        cancel_window(reads);
        reads->one_at_a_time = true;
        reads->started = index;
        return read_alone(reads, ret_lock, error);
    }
    if (read->result.status == DDBLOCK_OK) {
        *ret_lock = read->lock;
    } else if (error != NULL) {
        *error = read->result;
    }
    return read->result.status;
}

void reads_finish(struct reads *reads)
{
    cancel_window(reads);
    ddblock_client_close(reads->client);
    free(reads->window);
    *reads = (struct reads){0};
}
