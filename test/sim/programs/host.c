/* host.c - the store of a host's process, whose network and table are those of the world. */
#include <stdarg.h>
#include <string.h>

#include "base/text.h"
#include "engine/loop/engine.h"
#include "sim/memory.h"
#include "sim/programs/fleet.h"

static int64_t now_ns(const struct host *host)
{
    return host->fleet->world->now_ns;
}

static void reply(struct host *host, uint64_t tag, struct outcome outcome)
{
    struct host_store *store = &host->store;

    assert(store->reply_count < HOST_CALLS_MAX);
    store->replies[store->reply_count++] = (struct store_reply){.tag = tag, .outcome = outcome};
    threads_notify(store);
}

static void send_call(struct host *host, size_t index)
{
    struct message *message = &host->store.messages[index];

    host->store.parked[index] = false;
    message->sent_ns = now_ns(host);
    judge_request(host, message);
    if (now_ns(host) >= host->cut_off_until_ns) {
        network_send(host->fleet->world, message);
    }
}

static void submit(struct backend *base, const struct submission *submission)
{
    struct host *host = (struct host *)base;
    size_t index = 0;
    struct message message = {
        .actor = host->actor,
        .serial = host->store.next_serial++,
        .acquisition = host->command.number,
        .write = write_of(submission->request->kind),
        .item = item_of(submission->id),
        .request = *submission->request,
        .give_up_ns = clock_world_ns(&host->home.clock, submission->request->give_up_at),
    };

    if (host->command.killed) { /* nothing leaves it any more, and it is told so at once */
        reply(host, submission->tag,
              (struct outcome){.kind = OUTCOME_FAILED, .status = DDBLOCK_DENIED});
        return;
    }
    while (host->store.calls[index].open) {
        index++;
    }
    text_copy(message.owner, sizeof(message.owner), bytes_from_string(submission->owner));
    host->store.calls[index] =
        (struct call){true, message.serial, submission->tag, message.give_up_ns};
    host->store.messages[index] = message;
    host->store.parked[index] = true;
    if (now_ns(host) >= host->command.credentials_ns) {
        send_call(host, index);
    }
}

void host_deliver(struct host *host, const struct message *message)
{
    for (size_t i = 0; i < HOST_CALLS_MAX && now_ns(host) >= host->cut_off_until_ns; i++) {
        struct call *call = &host->store.calls[i];

        if (call->open && call->serial == message->serial) {
            call->open = false;
            reply(host, call->tag, message->outcome);
        }
    }
}

/* Sends a request that waits for credentials, or fails it, as the store for DynamoDB does. Returns
 * when it must be looked at again. */
static int64_t settle_parked(struct host *host, size_t index)
{
    struct call *call = &host->store.calls[index];
    int64_t end_ns = clock_world_ns(&host->home.clock,
                                    request_parked_until(&host->store.messages[index].request));

    if (end_ns <= now_ns(host) || host->command.killed) {
        call->open = false;
        reply(host, call->tag,
              (struct outcome){.kind = OUTCOME_FAILED, .status = DDBLOCK_UNAVAILABLE});
        return NEVER_NS;
    }
    if (host->command.credentials_ns <= now_ns(host)) {
        send_call(host, index);
        return call->give_up_ns;
    }
    return end_ns < host->command.credentials_ns ? end_ns : host->command.credentials_ns;
}

/* Gives up the requests whose time is over. Returns when the next one's is. */
static int64_t time_out(struct host *host)
{
    int64_t next_ns = NEVER_NS;

    for (size_t i = 0; i < HOST_CALLS_MAX; i++) {
        struct call *call = &host->store.calls[i];

        if (call->open && host->store.parked[i]) {
            int64_t due_ns = settle_parked(host, i);

            next_ns = due_ns < next_ns ? due_ns : next_ns;
        } else if (call->open && call->give_up_ns <= now_ns(host)) {
            call->open = false;
            reply(host, call->tag,
                  (struct outcome){.kind = OUTCOME_IN_DOUBT, .status = DDBLOCK_UNAVAILABLE});
        } else if (call->open && call->give_up_ns < next_ns) {
            next_ns = call->give_up_ns;
        }
    }
    return next_ns;
}

static void wait_for_reply(struct backend *base, struct instant until)
{
    struct host *host = (struct host *)base;
    int64_t until_ns = clock_world_ns(&host->home.clock, until);
    int64_t next_ns = time_out(host);

    if (!host->store.woken && host->store.reply_count == 0) {
        threads_wait(&host->store, next_ns < until_ns ? next_ns : until_ns);
        (void)time_out(host);
    }
    host->store.woken = false;
}

static const struct store_reply *take_reply(struct backend *base)
{
    struct host_store *store = (struct host_store *)base;

    if (store->reply_count == 0) {
        return NULL;
    }
    store->taken = store->replies[0];
    store->reply_count--;
    memmove(store->replies, store->replies + 1, store->reply_count * sizeof(struct store_reply));
    return &store->taken;
}

static void wake(struct backend *base)
{
    ((struct host_store *)base)->woken = true;
    threads_notify(base);
}

static void destroy(struct backend *base, bool forked)
{
    struct host_store *store = (struct host_store *)base;

    (void)forked;
    for (size_t i = 0; i < HOST_CALLS_MAX; i++) {
        if (store->calls[i].open && store->messages[i].write != WRITE_NONE) {
            judge_unfinished_write((struct host *)base);
        }
    }
    memset(store->calls, 0, sizeof(store->calls));
    store->reply_count = 0;
}

/* An acquisition that takes a lock over and is then given up reports the death in the log. */
static void read_log(void *user, ddblock_log_level level, const char *line)
{
    for (uint32_t item = 0; item < TABLES && level == DDBLOCK_LOG_WARNING; item++) {
        size_t size = strlen(item_names[item]);

        if (strncmp(line, item_names[item], size) == 0 && line[size] == ' ' &&
            strstr(line, " taken over from ") != NULL) {
            judge_death_found(user, item, strstr(line, " may have been ") == NULL);
        }
    }
}

ddblock_store *host_open_store(struct host *host)
{
    static const struct backend_operations operations = {.submit = submit,
                                                         .wait = wait_for_reply,
                                                         .take_reply = take_reply,
                                                         .wake = wake,
                                                         .destroy = destroy};
    struct engine *engine = NULL;

    host->store.store = (struct backend){.operations = &operations, .capacity = HOST_CALLS_MAX};
    (void)engine_open(&host->store.store, (struct log_target){read_log, NULL, host}, &engine, NULL);
    return memory_got(engine);
}

void host_kill(struct host *host)
{
    if (host->command.number != 0 && !host->command.killed) {
        host_note(host, "dies");
        host->command.killed = true;
        threads_notify(&host->command);
    }
}

void host_sleep(struct host *host, int64_t ms)
{
    if (!host->command.killed) {
        threads_wait(&host->command, now_ns(host) + ms * MS_NS);
    }
}

void host_note(const struct host *host, const char *format, ...)
{
    char note[256] = "";
    va_list arguments;

    if (host->command.killed) {
        return;
    }
    va_start(arguments, format);
    if (host->fleet->world->trace.file != NULL) {
        (void)vsnprintf(note, sizeof(note), format, arguments);
    }
    va_end(arguments);
    world_tell(host->fleet->world, (struct history_event){.kind = HISTORY_NOTE,
                                                          .actor = host->actor,
                                                          .acquisition = host->command.number,
                                                          .note = note});
}
