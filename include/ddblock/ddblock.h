/* ddblock.h - distributed locks with fencing tokens on Amazon DynamoDB.
 *
 * Sections: errors and logging, lock ids, stores, clients, acquiring, holding, releasing, events,
 * transferring, inspecting, jobs, administering, metrics.
 *
 * Caveats
 *
 * A lock with a lease is advisory. If the holder is paused, its clock runs wrong or
 * the table is edited by hand, two processes may both act as the holder. The fencing
 * token, a number that rises with every acquisition, protects the resource even then:
 * send it with each write, and let the resource refuse a token lower than one that it
 * has seen.
 *
 * A fail-open lock expires when its holder stops sending heartbeats. A fail-closed
 * lock never expires: if its holder dies, a person must break it (ddblock_break).
 *
 * Global tables without strong consistency, DAX, TTL on the lock items (without
 * forget_ms) and restored backups break these locks; see docs/what-breaks-locks.md.
 *
 * Rules for every function here
 *
 *  1. Strings are UTF-8 and end with NUL; functions copy what they are given.
 *  2. Results go out through ret_ parameters, which stay unchanged on failure.
 *  3. error may be NULL. It is the caller's own struct, filled on failure.
 *  4. Each object may be used from any thread, and by several at once, unless its
 *     comment says otherwise. The call that destroys it must be the last one.
 *  5. A client keeps its store alive and a lock its client: close in any order.
 *  6. After fork() every object is dead in the child: calls return DDBLOCK_FORKED,
 *     no lock is held there, and closing frees memory and touches nothing else. The
 *     descriptors stay open in the child until it ends or calls exec.
 *  7. Durations are in milliseconds, and instants in milliseconds since the Unix
 *     epoch where they say unix_ms.
 *  8. Do not cancel a thread inside a call (pthread_cancel(3)), and do not jump out of a
 *     call from a signal handler: the thread may hold a mutex that the heartbeats need.
 *  9. A call that waits may do the work of the store's thread for about a tenth of a
 *     second, and blocks signals for the calling thread during that time.
 *  10. Functions that a program passes to the library must not throw C++ exceptions. An
 *      exception that leaves a log or credentials function ends the program
 *      (std::terminate). */
#ifndef DDBLOCK_DDBLOCK_H
#define DDBLOCK_DDBLOCK_H

#include <stddef.h>
#include <stdint.h>
#include <string.h>

#ifdef __cplusplus
extern "C" {
#endif

#define DDBLOCK_API __attribute__((visibility("default")))

/* The version of the library, as "MAJOR.MINOR.PATCH". */
#define DDBLOCK_VERSION "0.3.0"

/* Returns the version of the running library; compare it to DDBLOCK_VERSION. */
DDBLOCK_API const char *ddblock_version(void);

/* ------------------------------------------------------------------ errors and logging */

/* What a caller can do about a status. */
typedef enum ddblock_class {
    DDBLOCK_CLASS_OK,    /* success */
    DDBLOCK_CLASS_RETRY, /* a later attempt may succeed */
    DDBLOCK_CLASS_STOP,  /* the lock is not held: stop the work that it guards */
    DDBLOCK_CLASS_FIX,   /* arguments, configuration or table must change first */
    DDBLOCK_CLASS_BUG,   /* the caller or the library is wrong */
} ddblock_class;

/* Every status: name, number, class, what it means. Numbers are never reused. */
#define DDBLOCK_STATUS_MAP(X)                                                                      \
    X(OK, 0, OK, "success")                                                                        \
    X(NOT_ACQUIRED, 1, RETRY, "another holder has the lock")                                       \
    X(PENDING, 2, RETRY, "the lock is still being waited for")                                     \
    X(CANCELLED, 3, STOP, "the acquisition was cancelled")                                         \
    X(LOST, 4, STOP, "the lock was lost")                                                          \
    X(IN_DOUBT, 5, STOP, "no reply tells whether the request was carried out")                     \
    X(UNAVAILABLE, 6, RETRY, "the store cannot be reached or answered with a fault")               \
    X(THROTTLED, 7, RETRY, "the store asks for fewer requests")                                    \
    X(NO_MEMORY, 8, RETRY, "out of memory")                                                        \
    X(INVALID, 9, FIX, "an argument or option is wrong")                                           \
    X(NO_CREDENTIALS, 10, FIX, "no usable credentials")                                            \
    X(DENIED, 11, FIX, "the store refuses these credentials")                                      \
    X(NO_TABLE, 12, FIX, "the lock table does not exist")                                          \
    X(WRONG_SCHEMA, 13, FIX, "the keys of the table are not those of the options")                 \
    X(WRONG_KIND, 14, FIX, "the item is a lock of the other kind")                                 \
    X(BAD_ITEM, 15, FIX, "the item is not a well-formed lock")                                     \
    X(FORKED, 16, BUG, "the object belongs to the parent process")                                 \
    X(INTERNAL, 17, BUG, "a fault of ddblock itself")                                              \
    X(DONE, 18, STOP, "this run is already done")                                                  \
    X(CROWDED, 19, RETRY, "too many processes are waiting in the lock file")

typedef enum ddblock_status {
#define DDBLOCK_STATUS_ENUM(name, number, class_, text) DDBLOCK_##name = number,
    DDBLOCK_STATUS_MAP(DDBLOCK_STATUS_ENUM)
#undef DDBLOCK_STATUS_ENUM
} ddblock_status;

/* Returns "OK", "NOT_ACQUIRED", …, or "UNKNOWN". */
DDBLOCK_API const char *ddblock_status_name(ddblock_status status);

/* Returns the meaning as text, without a full stop. */
DDBLOCK_API const char *ddblock_status_text(ddblock_status status);

/* Returns the class; DDBLOCK_CLASS_BUG for an unknown number. */
DDBLOCK_API ddblock_class ddblock_status_class(ddblock_status status);

/* An error: a status for programs, and a message for people that says what is wrong
 * and, if known, what would be right. It never contains a secret, and text from the
 * table is escaped. */
typedef struct ddblock_error {
    ddblock_status status;
    char message[508];
} ddblock_error;

typedef enum ddblock_log_level {
    DDBLOCK_LOG_ERROR = 0,
    DDBLOCK_LOG_WARNING = 1,
    DDBLOCK_LOG_INFO = 2,
    DDBLOCK_LOG_DEBUG = 3,
} ddblock_log_level;

/* Receives log lines, on threads of the store or of the caller. Several threads may call
 * it at once. It must return soon and call no function of this header. It may run inside
 * a call that waits, so it must not take a mutex that the program holds during such a
 * call. */
typedef void (*ddblock_log_function)(void *user, ddblock_log_level level, const char *message);

/* What messages call an option or a function in another language. Both have up to 63 bytes. */
typedef struct ddblock_word {
    const char *name;  /* a field of an options struct, such as "partition_key", or one of the
                          functions "ddblock_lock_touch", "ddblock_raise_token" and
                          "ddblock_table_create" */
    const char *shown; /* such as "partitionKey". Numbers in messages keep their units. An empty one
                          for take_over_wait_ms removes the advice to use that option */
} ddblock_word;

/* For bindings: makes errors and log lines use up to 256 names of the binding's language. They
 * apply to the whole process, and only the first successful call has an effect.
 *
 * Returns DDBLOCK_OK, DDBLOCK_INVALID or DDBLOCK_NO_MEMORY. */
DDBLOCK_API ddblock_status ddblock_set_wording(const ddblock_word *words, size_t count);

/* ------------------------------------------------------------------ lock ids */

typedef enum ddblock_key_type {
    DDBLOCK_KEY_NONE = 0,
    DDBLOCK_KEY_STRING = 'S',
    DDBLOCK_KEY_NUMBER = 'N',
    DDBLOCK_KEY_BINARY = 'B',
} ddblock_key_type;

/* One part of a lock's id, with the type of the table's key. A number is decimal text
 * such as "-1.5e3", so that none of DynamoDB's 38 digits are lost. */
typedef struct ddblock_key {
    ddblock_key_type type;
    const void *data;
    size_t size;
} ddblock_key;

/* A lock's id. sort.type is DDBLOCK_KEY_NONE where the table has no sort key. */
typedef struct ddblock_id {
    ddblock_key partition;
    ddblock_key sort;
} ddblock_id;

static inline ddblock_key ddblock_key_string(const char *text)
{
    ddblock_key key;
    key.type = DDBLOCK_KEY_STRING;
    key.data = text;
    key.size = strlen(text);
    return key;
}

static inline ddblock_key ddblock_key_number(const char *decimal)
{
    ddblock_key key;
    key.type = DDBLOCK_KEY_NUMBER;
    key.data = decimal;
    key.size = strlen(decimal);
    return key;
}

static inline ddblock_key ddblock_key_binary(const void *data, size_t size)
{
    ddblock_key key;
    key.type = DDBLOCK_KEY_BINARY;
    key.data = data;
    key.size = size;
    return key;
}

/* The id of a lock in a table without a sort key, by its name. */
static inline ddblock_id ddblock_id_string(const char *name)
{
    ddblock_id id;
    memset(&id, 0, sizeof(id));
    id.partition = ddblock_key_string(name);
    return id;
}

/* Returns less than 0, 0 or more than 0 if a comes before b, is the same lock, or comes after it.
 * This order never changes. A program that acquires several locks by ddblock_acquire_start must do
 * it in this order. */
DDBLOCK_API int ddblock_id_compare(const ddblock_id *a, const ddblock_id *b);

/* ------------------------------------------------------------------ stores */

/* Where the locks are: a DynamoDB table, or a file on this machine. A store owns a thread
 * that sends the heartbeats, whatever the program is doing. */
typedef struct ddblock_store ddblock_store;

/* AWS credentials that the program provides. */
typedef struct ddblock_credentials {
    size_t size; /* set by the library: fields beyond it do not exist */
    const char *access_key_id;
    const char *secret_access_key;
    const char *session_token; /* NULL: none */
    const char *account_id;    /* NULL: unknown */
    int64_t expires_unix_ms;   /* preset to -1: never */
} ddblock_credentials;

/* Provides credentials. The library calls it when a store is opened, and again before the
 * credentials expire or when AWS refuses them. It runs on a thread of the library, never on the one
 * that sends heartbeats, and never twice at once for one store. It may wait for the
 * network, but ddblock_store_close may then wait for it.
 *
 * The strings in ret_credentials still belong to the program and must stay unchanged until the next
 * call or until the store is closed. The library copies them, and wipes its copies. On failure the
 * function returns DDBLOCK_NO_CREDENTIALS, or DDBLOCK_UNAVAILABLE if a later call may succeed, and
 * writes a sentence without secrets into error->message. It must not open or close a store. */
typedef ddblock_status (*ddblock_credentials_function)(void *user,
                                                       ddblock_credentials *ret_credentials,
                                                       ddblock_error *error);

/* A DynamoDB table and how to reach it. NULL and 0 mean the default. */
typedef struct ddblock_dynamodb_options {
    size_t size;               /* set by ddblock_dynamodb_options_init */
    const char *lock_table;    /* required: the table's name or ARN */
    const char *partition_key; /* name of its partition key; default "id" */
    const char *sort_key;      /* name of its sort key; default: it has none */
    const char *region;        /* default: AWS_REGION, …; see docs/aws.md */
    const char *endpoint;      /* URL; default: AWS_ENDPOINT_URL_DYNAMODB, …, or the region's */
    const char *access_key_id; /* default: the sources in docs/credentials.md */
    const char *secret_access_key; /* required with access_key_id */
    const char *session_token;     /* optional with access_key_id */
    const char *ca_file;           /* PEM; default AWS_CA_BUNDLE, then ca_bundle of the
                                  profile, then the system's */
    uint32_t max_connections;      /* requests in flight at once, 1 … 1024; default 128 */
    ddblock_log_function log;      /* default: nothing is logged */
    void *log_user;                /* passed to log */
    const char *profile;           /* of AWS's shared files; default AWS_PROFILE, then
                                      "default". If given, credentials in the environment
                                      are ignored */
    ddblock_credentials_function credentials; /* default: none */
    void *credentials_user;                   /* passed to credentials */
} ddblock_dynamodb_options;

static inline void ddblock_dynamodb_options_init(ddblock_dynamodb_options *options)
{
    memset(options, 0, sizeof(*options));
    options->size = sizeof(*options);
}

/* Opens a DynamoDB table as a store. It sends no request, so the first lock reports a missing
 * table or refused credentials.
 *
 * Returns DDBLOCK_OK; DDBLOCK_INVALID; DDBLOCK_NO_CREDENTIALS if only the key id or only the secret
 * is set (the first lock reports missing credentials); DDBLOCK_UNAVAILABLE if there is no thread,
 * descriptor or random number; DDBLOCK_NO_MEMORY. */
DDBLOCK_API ddblock_status ddblock_store_open_dynamodb(const ddblock_dynamodb_options *options,
                                                       ddblock_store **ret_store,
                                                       ddblock_error *error);

/* What frees a lock in a file that nobody releases. */
typedef enum ddblock_life {
    DDBLOCK_LIFE_PROCESS = 0, /* the death of this process, at once, unless heartbeat_period_ms is
                                 0; or the end of the lease */
    DDBLOCK_LIFE_COMMAND = 1, /* the death of all processes that have ddblock_store_life_fd, at
                                 once, and nothing before that: for a program that runs others */
    DDBLOCK_LIFE_LEASE = 2, /* the end of the lease alone: for a process that holds it for others */
} ddblock_life;

/* A file of locks, for the processes of one machine. */
typedef struct ddblock_file_options {
    size_t size;              /* set by ddblock_file_options_init */
    const char *path;         /* required; created with mode 0600 if missing */
    ddblock_log_function log; /* default: nothing is logged */
    void *log_user;           /* passed to log */
    int64_t life;             /* a ddblock_life; default DDBLOCK_LIFE_PROCESS */
} ddblock_file_options;

static inline void ddblock_file_options_init(ddblock_file_options *options)
{
    memset(options, 0, sizeof(*options));
    options->size = sizeof(*options);
}

/* Opens a file as a store. It must be on a local file system, since SQLite's locks do not work over
 * NFS (https://www.sqlite.org/wal.html). It must have a single name: create no hard links, and
 * mount its directory into containers, not the file. Do not move, replace or delete it while it is
 * open: its locks would be lost (DDBLOCK_NO_TABLE) and could be given to others. Do not open it
 * or PATH-shm yourself meanwhile: closing them leaves a write that is under way unprotected. See
 * docs/lock-files.md.
 *
 * Returns DDBLOCK_OK; DDBLOCK_INVALID (no path, not a lock file, or a file system on which locks do
 * not work), DDBLOCK_DENIED, DDBLOCK_UNAVAILABLE, DDBLOCK_NO_MEMORY; DDBLOCK_FORKED in a process
 * that was forked while this file was open, which SQLite's locks do not survive. */
DDBLOCK_API ddblock_status ddblock_store_open_file(const ddblock_file_options *options,
                                                   ddblock_store **ret_store, ddblock_error *error);

/* Returns the descriptor that keeps the store's locks alive (DDBLOCK_LIFE_COMMAND): they stay held
 * while any process has it open. Let the child inherit it, without FD_CLOEXEC and under any number.
 * It belongs to the store and is closed with it. A release frees the lock in any case.
 *
 * Returns -1 if there is none: for a table, without DDBLOCK_LIFE_COMMAND, or if the file PATH-life
 * cannot be created. Call it after acquiring: it is also -1 if a lock could not be noted in that
 * file before the first call. After -1, only their leases keep the store's locks. */
DDBLOCK_API int ddblock_store_life_fd(const ddblock_store *store);

/* Opens a new store in the memory of this process, for the tests of programs that use
 * locks.
 *
 * Returns DDBLOCK_OK, DDBLOCK_UNAVAILABLE or DDBLOCK_NO_MEMORY. */
DDBLOCK_API ddblock_status ddblock_store_open_memory(ddblock_store **ret_store,
                                                     ddblock_error *error);

/* Closes a store. NULL is fine. The store ends with its last client. The last call waits up to five
 * seconds for locks that are still being released (but see ddblock_release_within), and for a
 * credentials function that is running. */
DDBLOCK_API void ddblock_store_close(ddblock_store *store);

/* ------------------------------------------------------------------ clients */

/* A store, together with the options that its locks share. */
typedef struct ddblock_client ddblock_client;

typedef enum ddblock_kind {
    DDBLOCK_FAIL_OPEN = 0,   /* the lock of a dead holder expires; fencing tokens */
    DDBLOCK_FAIL_CLOSED = 1, /* it stays held until somebody breaks it; no tokens */
} ddblock_kind;

#define DDBLOCK_AUTO    ((int64_t)-1)
#define DDBLOCK_FOREVER INT64_MAX

/* Options that the npm package dynamodb-lock-client also has keep their names. */
typedef struct ddblock_client_options {
    size_t size;                 /* set by ddblock_client_options_init */
    ddblock_kind kind;           /* default DDBLOCK_FAIL_OPEN */
    int trust_local_time;        /* not 0: a waiter takes a dead holder's lock when the
                                    two wall clocks say that the lease is over. Unsafe
                                    if wall clocks differ */
    const char *owner;           /* for people, 1 … 255 bytes; default
                                    "ddblock@VERSION_USER@HOST[PID]". The prefix
                                    "ddblock-pause:" is reserved: see docs/protocol.md */
    int64_t lease_duration_ms;   /* fail-open, 2 … 2^31-1; default 10000 */
    int64_t heartbeat_period_ms; /* fail-open, 0 (none) … half the lease; default
                                    DDBLOCK_AUTO: a third of the lease */
    int64_t retry_count;         /* attempts after the first, 0 … 10^6; default 1.
                                    Ignored if wait_ms is set */
    int64_t acquire_period_ms;   /* fail-closed, between attempts, 1 … 2^31-1; default
                                    1000 */
    int64_t poll_period_ms;      /* fail-open, how often a waiter polls the lock,
                                    1 … 2^31-1; default DDBLOCK_AUTO: a fortieth of
                                    the lease, and up to three times that while the same
                                    holder keeps the lock, but 20 … 5000. A wait begins
                                    with shorter periods, from an eighth of this one. In a
                                    file, waiters behind eight others are woken for their
                                    turn, and by default poll less often */
    int64_t drift_ppm;           /* how inaccurate the rate of a clock may be, 0 …
                                    100000; default 500. The holder gives the lock up
                                    twice this share of the lease (at least 1 ms) early */
    int64_t max_hold_ms;         /* fail-open: no heartbeats after this time, so that a worker
                                    that hangs loses the lock; default 0: no maximum */
    int64_t watchdog_ms;         /* fail-open: heartbeats are sent only while the program calls
                                    ddblock_lock_touch at least this often; default 0: off */
    int64_t settle_ms;           /* fail-open: how long a lock that was taken over is held before
                                    the program gets it, so that whatever the dead holder sent
                                    has arrived; without heartbeats less than the lease;
                                    default 0 */
    int64_t regain_ms;           /* fail-open, with heartbeats: how long after the end of its
                                    lease a lock can still be renewed, if nobody else has had
                                    it; default 0: not at all. See DDBLOCK_STATE_LAPSED */
    int64_t forget_ms;           /* fail-open: how long after its release an unused lock may be
                                    deleted, 1 day … 10 years; default 0: never. Its first token is
                                    then the time in milliseconds, so tokens rise all the same. All
                                    clients of the lock need it. See docs/protocol.md */
} ddblock_client_options;

static inline void ddblock_client_options_init(ddblock_client_options *options)
{
    memset(options, 0, sizeof(*options));
    options->size = sizeof(*options);
    options->lease_duration_ms = 10000;
    options->heartbeat_period_ms = DDBLOCK_AUTO;
    options->retry_count = 1;
    options->acquire_period_ms = 1000;
    options->poll_period_ms = DDBLOCK_AUTO;
    options->drift_ppm = 500;
}

/* Opens a client of a store. options may be NULL, for the defaults.
 *
 * Returns DDBLOCK_OK; DDBLOCK_INVALID with a sentence that names the option and its
 * bounds; DDBLOCK_FORKED, DDBLOCK_NO_MEMORY. */
DDBLOCK_API ddblock_status ddblock_client_open(ddblock_store *store,
                                               const ddblock_client_options *options,
                                               ddblock_client **ret_client, ddblock_error *error);

/* Closes a client. NULL is fine. Locks that are still open stay as they are, and keep the
 * client until they are released. */
DDBLOCK_API void ddblock_client_close(ddblock_client *client);

/* ------------------------------------------------------------------ acquiring */

/* One acquisition of one lock, from its start to its release. */
typedef struct ddblock_lock ddblock_lock;

/* The maximum size of a lock's data. */
#define DDBLOCK_DATA_SIZE 512

/* The highest limit. A waiter reads every slot in each poll period, one after another, and fifty
 * reads of 5 ms fill the default period. */
#define DDBLOCK_LIMIT_MAX 50

/* The most locks that can be acquired together. The first is held unused until the last is there,
 * and fifty round trips of 5 ms take a quarter of a second. */
#define DDBLOCK_GROUP_MAX 50

/* How long a job, the tool and the bindings wait for the lease of a holder that looks dead. */
#define DDBLOCK_TAKE_OVER_WAIT_MS 60000

typedef struct ddblock_acquire_options {
    size_t size;               /* set by ddblock_acquire_options_init */
    int64_t wait_ms;           /* how long to wait for the lock; 0: do not wait for a holder;
                                  DDBLOCK_FOREVER; default DDBLOCK_AUTO: use the client's
                                  retry_count instead. If the store never answers, the
                                  acquisition fails after a few tries; see keep_trying. Retries and
                                  outstanding replies can delay the return by 5 s each, and
                                  releasing what may have been acquired by 10 s */
    void *user;                /* for ddblock_lock_user; default NULL */
    int64_t take_over_wait_ms; /* how much longer to wait if the holder looks dead, to take the lock
                                  over; default DDBLOCK_AUTO: DDBLOCK_TAKE_OVER_WAIT_MS for a job,
                                  otherwise 0. See "Dead holders" */
    const void *data;          /* fail-open: what others can read of the holder while it holds the
                                  lock, such as its address; see ddblock_info. Any bytes; default
                                  NULL: none */
    size_t data_size;          /* 0 … DDBLOCK_DATA_SIZE */
    int64_t once_per_ms; /* the work under the lock is needed once in this period; default 0: off.
                            See "Once per period" */
    int64_t once_slot;   /* or once for this run number, 1 … 2^53-1; default 0: off */
    int64_t once_at_unix_ms; /* when the run was due, if that was not now; default 0: now */
    int64_t at_most_once;    /* not 0: the run is not repeated if it fails or its process dies */
    int64_t limit;           /* how many may hold the lock at once, 1 … 50; default 1. See
                                ddblock_lock_slot */
    const ddblock_id *next;  /* the locks that the program will acquire after this one; default
                                NULL. See "Dead holders" */
    size_t next_count;       /* 0 … 49 */
    int64_t every_ms; /* the work is a job that should succeed once in this period; default 0, which
                         means once_per_ms. It never skips a run. See ddblock_job */
    int64_t again;    /* not 0: a run of a job outside its schedule. It is recorded, but is never
                         DDBLOCK_DONE and does not mark a period or run number as done */
    int64_t fair;     /* not 0: wait in the lock's queue. See "First come, first served" */
    int64_t exclusive;   /* not 0: acquire all slots of the limit. See "Readers and a writer" */
    int64_t keep_trying; /* not 0: until wait_ms is over, keep trying a store that has never
                            answered, for example while the network starts. The log and
                            ddblock_lock_state report the cause */
    /* For a job with fixed times: the gaps from once_at_unix_ms to the previous and the next one.
     * Give both or neither. They only decide when the job is overdue; see ddblock_job. */
    int64_t gap_before_ms;
    int64_t gap_after_ms;
} ddblock_acquire_options;

static inline void ddblock_acquire_options_init(ddblock_acquire_options *options)
{
    memset(options, 0, sizeof(*options));
    options->size = sizeof(*options);
    options->wait_ms = DDBLOCK_AUTO;
    options->take_over_wait_ms = DDBLOCK_AUTO;
    options->limit = 1;
}

/* Acquires a lock, and waits for it as the options say (NULL: the defaults). The caller must pass
 * the handle to ddblock_release.
 *
 * Returns DDBLOCK_OK; DDBLOCK_NOT_ACQUIRED (the message names the holder); DDBLOCK_DONE (only with
 * once_per_ms or once_slot); DDBLOCK_CROWDED (about 4,000 processes are already waiting in the
 * lock file, and the poll period is under a second); DDBLOCK_INVALID, DDBLOCK_UNAVAILABLE,
 * DDBLOCK_THROTTLED, DDBLOCK_DENIED, DDBLOCK_NO_CREDENTIALS, DDBLOCK_NO_TABLE,
 * DDBLOCK_WRONG_SCHEMA, DDBLOCK_WRONG_KIND, DDBLOCK_BAD_ITEM, DDBLOCK_FORKED, DDBLOCK_NO_MEMORY,
 * DDBLOCK_INTERNAL; DDBLOCK_LOST (only with exclusive). After any of them nothing is held and there
 * is no handle. */
DDBLOCK_API ddblock_status ddblock_acquire(ddblock_client *client, const ddblock_id *id,
                                           const ddblock_acquire_options *options,
                                           ddblock_lock **ret_lock, ddblock_error *error);

/* Acquires several locks, or none of them: 1 … 50 different ones. The options apply to each lock,
 * but wait_ms to all together. Those of a job (once_per_ms, once_slot, every_ms, again) are
 * refused. ret_locks[i] is the lock of ids[i]. Release each of them; to let go of all at the same
 * time, call ddblock_release_start for each first.
 *
 * Locks are acquired one after another in the order of ddblock_id_compare, so callers never wait
 * for each other in a circle. That holds for one call on one store: do not call this while you hold
 * other locks that its users need.
 *
 * Returns what ddblock_acquire does, with the lock's name in the message; DDBLOCK_LOST if a lock
 * was lost before the last one was acquired. After any error nothing is held. */
DDBLOCK_API ddblock_status ddblock_acquire_all(ddblock_client *client, const ddblock_id *ids,
                                               size_t count, const ddblock_acquire_options *options,
                                               ddblock_lock **ret_locks, ddblock_error *error);

/* ddblock_acquire_all in steps, for a program that must not block, or wants to cancel or show the
 * wait. A group is for one thread at a time. Its locks cause no events until it is closed. */
typedef struct ddblock_group ddblock_group;

/* Starts to acquire the locks, and returns at once. The options of a job need a count of 1.
 *
 * Returns what ddblock_acquire_start does. */
DDBLOCK_API ddblock_status ddblock_group_start(ddblock_client *client, const ddblock_id *ids,
                                               size_t count, const ddblock_acquire_options *options,
                                               ddblock_group **ret_group, ddblock_error *error);

/* Waits up to timeout_ms for all locks. The store's thread acquires them one after another, and
 * touches those that are held for the watchdog meanwhile, with or without this call. With 0,
 * ddblock_group_current moves on by at most one lock, so that a program can report each: call it
 * again when ddblock_group_fd is readable.
 *
 * Returns DDBLOCK_OK once all were acquired; DDBLOCK_PENDING; otherwise what ddblock_acquire_all
 * does, without the lock's name. After DDBLOCK_UNAVAILABLE or DDBLOCK_THROTTLED, another call tries
 * that lock again. What was acquired stays held until the group is closed. */
DDBLOCK_API ddblock_status ddblock_group_wait(ddblock_group *group, int64_t timeout_ms,
                                              ddblock_error *error);

/* Returns a descriptor that becomes readable when ddblock_group_wait, or the holder that the group
 * waits for, may have changed; -1 if there is none. ddblock_group_wait makes it unreadable again.
 * It belongs to the group: poll it, never read or close it. */
DDBLOCK_API int ddblock_group_fd(ddblock_group *group);

/* Returns the lock that is waited for or, after a failure, the one that failed or was lost.
 * *ret_index receives its index in ids, unless ret_index is NULL. The
 * handle belongs to the group: use it for ddblock_lock_fd, ddblock_lock_holder and the like. If its
 * acquisition has failed, the next ddblock_group_wait may free it. */
DDBLOCK_API ddblock_lock *ddblock_group_current(const ddblock_group *group, size_t *ret_index);

/* Frees a group at any time. NULL is fine. If ret_locks is NULL, this cancels the acquisition,
 * releases what is held, and waits for that. Otherwise ret_locks[i] receives the handle of ids[i],
 * or NULL if that was never started, and the program must release each. If the program has not got
 * all locks, the log warns of each one that was taken over. */
DDBLOCK_API void ddblock_group_close(ddblock_group *group, ddblock_lock **ret_locks);

/* Starts to acquire a lock and returns at once. The outcome comes from ddblock_acquire_wait, or as
 * the event DDBLOCK_EVENT_ACQUIRED or NOT_ACQUIRED. Pass the handle to ddblock_release in any case;
 * this cancels an acquisition that is still waiting.
 *
 * Acquisitions of one lock by one client are served in order, and only the first of them talks to
 * the store. With retry_count, the others wait as long as their attempts would have taken. A store
 * that has held a lock for some time lets waiters of other processes go first, so its next
 * acquisition may start up to one and a quarter poll periods later, or up to four if it was held
 * for long.
 *
 * Returns DDBLOCK_OK, DDBLOCK_INVALID, DDBLOCK_FORKED or DDBLOCK_NO_MEMORY. */
DDBLOCK_API ddblock_status ddblock_acquire_start(ddblock_client *client, const ddblock_id *id,
                                                 const ddblock_acquire_options *options,
                                                 ddblock_lock **ret_lock, ddblock_error *error);

/* Waits up to timeout_ms for an acquisition that was started (0: does not wait;
 * DDBLOCK_FOREVER).
 *
 * Returns DDBLOCK_OK once the lock was acquired, even if it is lost by now;
 * DDBLOCK_PENDING when the time is over; DDBLOCK_CANCELLED; otherwise what
 * ddblock_acquire returns. */
DDBLOCK_API ddblock_status ddblock_acquire_wait(ddblock_lock *lock, int64_t timeout_ms,
                                                ddblock_error *error);

/* Cancels an acquisition that is still waiting; otherwise it does nothing. Returns at once.
 * ddblock_acquire_wait returns once the outstanding request has been answered and anything that it
 * acquired has been released. */
DDBLOCK_API void ddblock_acquire_cancel(ddblock_lock *lock);

/* Returns what was given as ddblock_acquire_options.user. */
DDBLOCK_API void *ddblock_lock_user(const ddblock_lock *lock);

/* Once per period
 *
 * Several machines may start the same work, such as a nightly report, that only one of them must do
 * in each period. Each asks for the same lock with once_per_ms, the period of its schedule. Whoever
 * gets it does the work and calls ddblock_release_done. From then on the acquisitions of this
 * period end with DDBLOCK_DONE, also those that are waiting. After an ordinary release, or if the
 * holder dies, the next one gets the lock and does the work.
 *
 * Starts that are less than three quarters of a period apart belong to the same one, so clocks need
 * not agree. Where the schedule numbers its runs, give the number as once_slot: that run, and those
 * before it, are then done.
 *
 * The work is done at least once: if its holder loses the connection before it can say that it has
 * succeeded, somebody else does it again. With at_most_once nobody does it again once it has begun.
 *
 * Fail-open locks only. The npm package removes the marks when it acquires the same lock. */

/* First come, first served
 *
 * By default, the waiter that polls first after a release gets the lock. With fair, waiters get it
 * in the order of their arrival. They note that in the lock's item, in the attribute "waiters",
 * which an IAM policy must allow. A waiter that dies or is stopped delays the next one by 1.5 s.
 *
 * All users of the lock need the option: the others ignore the queue. The order is exact for up to
 * DDBLOCK_QUEUE_LENGTH waiters; behind them it follows the wall clocks, roughly. Acquisitions of
 * one client join the queue one after another, so clients take turns. With DDBLOCK_AUTO, wait_ms is
 * retry_count + 1 leases, and take_over_wait_ms at least 10.5 s. It needs a fail-open lock, and a
 * limit of 1 or exclusive. */
#define DDBLOCK_QUEUE_LENGTH 24

/* Returns how many waiters are ahead of a fair acquisition, not counting the holder;
 * DDBLOCK_QUEUE_LENGTH means that many or more. -1: it does not wait in a queue. A change makes
 * ddblock_lock_fd readable. */
DDBLOCK_API int ddblock_lock_ahead(ddblock_lock *lock);

/* Readers and a writer
 *
 * Readers acquire a lock with a limit of N, and get one slot each. A writer gives the same limit
 * and exclusive, and gets all N slots in one handle. An acquisition with neither option takes slot
 * 1: it counts as one reader.
 *
 * A writer takes slot 1 first, then all others at once, and keeps those that it has. So readers
 * cannot starve it, but a reader that asks for a second slot may wait for ever. With fair, writers
 * get slot 1 in the order of their arrival. If a slot is not acquired within wait_ms, or is lost
 * before the last one is acquired (DDBLOCK_LOST), all are released first. While the store is
 * unreachable, that can take a lease, but at most 30 s.
 *
 * The handle has the worst state and the shortest remaining time of its slots: the loss of one is
 * the loss of the lock. Its origin is DDBLOCK_ORIGIN_TAKEN_OVER if any slot was taken over. Its
 * token, fence, guid and data are those of slot 1, so the token orders writers; see also
 * ddblock_lock_slot_token. It cannot be transferred. The metrics and the log show each slot as a
 * lock.
 */

/* Dead holders
 *
 * A holder that dies leaves its lock held. Others may take a fail-open lock over once its item has
 * not changed for a whole lease, by their own clocks. A store remembers what it has seen, so a
 * program that keeps asking gets the lock one lease after its first attempt, even if it never
 * waits.
 *
 * take_over_wait_ms is for a program that asks once. If the wait is over and the wall clocks
 * suggest that the lease has ended, the acquisition waits for the rest of a lease,
 * provided that this takes no longer than take_over_wait_ms. It ends with DDBLOCK_NOT_ACQUIRED as
 * soon as the holder gives a sign of life. If the holder looks alive, the answer comes at once.
 * A job waits like this by default. If the option is too small, the error's message says so.
 *
 * A holder may die with several locks. ddblock_acquire_all gets all of them within about one and a
 * half leases, however many there are: when the first has not been renewed for half a lease, the
 * store reads the others once, so that the waits for their leases overlap. A program that
 * acquires locks one after another itself names those that follow in next. With a limit above 1,
 * next has no effect, and each lock takes a lease.
 *
 * A program that asks once in each process, such as a cron job, keeps what it has seen with
 * ddblock_sighting_export. */

/* Returns in how many milliseconds the lock can be taken over from the holder that was last seen,
 * if that gives no sign of life until then; -1: there is no holder whose lease could end. Also for
 * an acquisition that has ended with DDBLOCK_NOT_ACQUIRED. */
DDBLOCK_API int64_t ddblock_lock_take_over_ms(ddblock_lock *lock);

/* ------------------------------------------------------------------ holding */

typedef enum ddblock_state {
    DDBLOCK_STATE_WAITING = 0,   /* being acquired */
    DDBLOCK_STATE_HELD = 1,      /* held */
    DDBLOCK_STATE_AT_RISK = 2,   /* held, but under a third of the lease is left */
    DDBLOCK_STATE_LOST = 3,      /* no longer held; nothing revives it */
    DDBLOCK_STATE_RELEASED = 4,  /* never acquired, or released */
    DDBLOCK_STATE_RELEASING = 5, /* being released: no longer held, no outcome yet */
    DDBLOCK_STATE_LAPSED = 6,    /* with regain_ms: the lease has ended, for example because the
                                    machine was suspended. The lock is not held, and others may
                                    take it at any time: pause the guarded work. HELD follows, with
                                    the same fencing token, if nobody has had the lock; else LOST */
} ddblock_state;

/* Returns the current state. If it is AT_RISK, LAPSED or LOST, error (if not NULL) receives the
 * cause: who has the lock, or why heartbeats do not get through. While it is WAITING with
 * keep_trying, error receives the cause if the acquisition would otherwise have failed. */
DDBLOCK_API ddblock_state ddblock_lock_state(ddblock_lock *lock, ddblock_error *error);

/* Returns a descriptor that becomes readable when the state, or the holder that the acquisition
 * waits for, may have changed; -1 if there is none. It belongs to the handle: poll it, and call
 * ddblock_lock_fd_clear before you check the state; never read or close it. */
DDBLOCK_API int ddblock_lock_fd(ddblock_lock *lock);

/* Makes the descriptor of ddblock_lock_fd unreadable until the next change. */
DDBLOCK_API void ddblock_lock_fd_clear(ddblock_lock *lock);

/* Returns the fencing token, 1 … 2^53-1; 0 before the acquisition and for a
 * fail-closed lock. It stays the same for the life of the handle. Takes no mutex. */
DDBLOCK_API uint64_t ddblock_lock_fencing_token(const ddblock_lock *lock);

/* Returns which slot of the lock was acquired, 1 … limit; 0 before the acquisition. No two holders
 * have the same slot, so it can serve as the number of a worker.
 *
 * A lock with a limit of N consists of N locks, its slots. Slot 1 is the lock itself, and
 * slot 2 has the same id with "/2" at its end (at the end of the sort key, if the table has one),
 * as ddblock_id_slot returns it. So whoever acquires the lock without a limit counts as one of the
 * N. Fencing tokens rise within a slot: a resource must compare them only with others of the same
 * slot.
 *
 * A limit above 1 needs a fail-open lock whose last key is a string. It is stored
 * nowhere: while clients differ, the highest limit applies, and when it is lowered, the holders
 * above it stay until they release. */
DDBLOCK_API uint32_t ddblock_lock_slot(ddblock_lock *lock);

/* The buffer size for ddblock_id_slot, including the NUL. */
#define DDBLOCK_SLOT_NAME_SIZE 2052

/* Returns the id of a slot, 1 … DDBLOCK_LIMIT_MAX, for ddblock_show, ddblock_break and
 * ddblock_lock_adopt. Slot 1 has the lock's own id. For the others, the last key of *ret_id points
 * to ret_name, which ends with NUL, and any other key to that of id.
 *
 * Returns DDBLOCK_OK; DDBLOCK_INVALID if there is no such slot, or the last key is too long or not
 * a string. */
DDBLOCK_API ddblock_status ddblock_id_slot(const ddblock_id *id, uint32_t slot,
                                           char ret_name[DDBLOCK_SLOT_NAME_SIZE],
                                           ddblock_id *ret_id, ddblock_error *error);

/* Returns the fencing token with which a slot was acquired; 0 if the handle did not acquire that
 * slot. An exclusive lock has one for each slot. A resource that keeps the highest token of each
 * slot can then refuse a reader whose slot a writer has taken over, and the other way round. */
DDBLOCK_API uint64_t ddblock_lock_slot_token(ddblock_lock *lock, uint32_t slot);

/* Returns how long the lock is certainly held even if no further heartbeat gets through; 0: it is
 * not held; INT64_MAX for a fail-closed lock. Time spent suspended counts. Takes no mutex: call it
 * before each step of the guarded work. */
DDBLOCK_API int64_t ddblock_lock_remaining_ms(const ddblock_lock *lock);

/* Makes sure that the lock is held for at least another ms milliseconds, and sends a heartbeat if
 * less is left. Call it before a step of that length, or, with heartbeat_period_ms 0, to send
 * heartbeats yourself. A fail-closed lock always has enough.
 *
 * Returns DDBLOCK_OK; DDBLOCK_LOST; DDBLOCK_INVALID if ms is more than a lease can give;
 * DDBLOCK_UNAVAILABLE, DDBLOCK_THROTTLED, … if the heartbeat failed: the lock is still held
 * for ddblock_lock_remaining_ms, and heartbeats continue; DDBLOCK_NOT_ACQUIRED if max_hold_ms or
 * the watchdog forbids one; DDBLOCK_PENDING before it was acquired; DDBLOCK_FORKED. */
DDBLOCK_API ddblock_status ddblock_lock_ensure(ddblock_lock *lock, int64_t ms,
                                               ddblock_error *error);

/* Changes the data of a lock that is held or waited for; size 0 removes them. Returns at once: a
 * heartbeat writes the data, and is sent now if the lock is held. Until then others see the old
 * ones. The data end with the lock.
 *
 * Returns DDBLOCK_OK; DDBLOCK_LOST if the lock is neither held nor waited for; DDBLOCK_INVALID if
 * the data are too long, or the lock can have none; DDBLOCK_FORKED, DDBLOCK_NO_MEMORY. */
DDBLOCK_API ddblock_status ddblock_lock_set_data(ddblock_lock *lock, const void *data, size_t size,
                                                 ddblock_error *error);

/* Tells the watchdog that the program is alive and makes progress. Takes no mutex. */
DDBLOCK_API void ddblock_lock_touch(ddblock_lock *lock);

/* The size of a lock's guid. */
#define DDBLOCK_GUID_SIZE 64

/* Reads the guid that the item of a held lock has in the table, for programs that look it up there.
 * Each heartbeat writes a new one. It is the right to release the lock: keep it from others.
 *
 * Returns DDBLOCK_OK; DDBLOCK_LOST if the lock is not held; DDBLOCK_FORKED. */
DDBLOCK_API ddblock_status ddblock_lock_guid(ddblock_lock *lock,
                                             unsigned char ret_guid[DDBLOCK_GUID_SIZE]);

/* A fence. A DynamoDB transaction that contains it commits only while this very acquisition holds
 * the lock, whatever any clock says. docs/fencing.md has examples, also for resources outside
 * DynamoDB. */
typedef struct ddblock_fence {
    const char *element; /* an element of TransactItems in TransactWriteItems, as JSON:
                            {"ConditionCheck": {…}}. Its parts, for SDKs: */
    const char *table_name;
    const char *key; /* JSON, like the names and values below */
    const char *condition_expression;
    const char *expression_attribute_names;
    const char *expression_attribute_values;
} ddblock_fence;

/* Creates the fence of an acquisition, even if the lock was lost: the transaction decides. The
 * fence does not change and may outlive the handle. Free it with ddblock_fence_free. So that
 * fenced code can be tested, a lock in memory has one too: for the table "ddblock-memory", with the
 * keys "id" and, if the lock has a sort key, "sort".
 *
 * Returns DDBLOCK_OK; DDBLOCK_INVALID: the lock is in a file, not acquired yet, or fails
 * closed; DDBLOCK_FORKED, DDBLOCK_NO_MEMORY. */
DDBLOCK_API ddblock_status ddblock_lock_fence(const ddblock_lock *lock, ddblock_fence **ret_fence,
                                              ddblock_error *error);

/* Frees a fence. NULL is fine. */
DDBLOCK_API void ddblock_fence_free(ddblock_fence *fence);

/* ------------------------------------------------------------------ releasing */

/* Releases a lock, or cancels its acquisition, waits for the outcome, and frees the handle,
 * whatever is returned. NULL is fine.
 *
 * Returns DDBLOCK_OK: released, or never held. DDBLOCK_LOST: the lock was lost before the
 * release; the message says why and to whom. DDBLOCK_IN_DOUBT: there was no reply. The
 * caller holds nothing any more, but a fail-open lock may stay busy for the rest of its
 * lease, and a fail-closed one for ever (see ddblock_break). DDBLOCK_DENIED and the like:
 * the store refused the release, with the same consequences. DDBLOCK_FORKED. */
DDBLOCK_API ddblock_status ddblock_release(ddblock_lock *lock, ddblock_error *error);

/* Like ddblock_release, but waits at most timeout_ms for the outcome; 0, for event loops, does not
 * wait. The handle is freed in any case, and the store's thread continues with the release. After a
 * timeout above 0 has passed, here or in ddblock_client_release_all, ddblock_store_close does not
 * wait for that release either.
 *
 * Returns what ddblock_release does, or DDBLOCK_PENDING when the time is over. */
DDBLOCK_API ddblock_status ddblock_release_within(ddblock_lock *lock, int64_t timeout_ms,
                                                  ddblock_error *error);

/* Starts to release a lock, or cancels its acquisition, and returns at once. The lock is not held
 * from now on. ddblock_release must follow; after the event DDBLOCK_EVENT_RELEASED or NOT_ACQUIRED
 * it does not wait. NULL is fine. */
DDBLOCK_API void ddblock_release_start(ddblock_lock *lock);

/* The same as ddblock_release, and marks the work as done: for the period or run number of the
 * acquisition, if it had one. If this returns another status than DDBLOCK_OK, the work may be done
 * again. */
DDBLOCK_API ddblock_status ddblock_release_done(ddblock_lock *lock, ddblock_error *error);

/* The same as ddblock_release_start, and marks the work as done. */
DDBLOCK_API void ddblock_release_done_start(ddblock_lock *lock);

/* Releases every lock of the client, as ddblock_release_start does, and waits up to timeout_ms for
 * the outcomes. The caller must still free each handle with ddblock_release, which returns the
 * outcome again and may take longer than this timeout, or with ddblock_release_within.
 *
 * Returns DDBLOCK_OK if all were released; otherwise the worst outcome, in this order:
 * DDBLOCK_PENDING (the time is over), DDBLOCK_IN_DOUBT and the like, DDBLOCK_LOST. The message says
 * how many were not released, and why for one of them. DDBLOCK_FORKED. */
DDBLOCK_API ddblock_status ddblock_client_release_all(ddblock_client *client, int64_t timeout_ms,
                                                      ddblock_error *error);

/* ------------------------------------------------------------------ events
 *
 * For programs with an event loop. The program takes events; the library never calls back. A client
 * has the events of all its locks. Those of one lock come in the order of their numbers, and only
 * the latest of AT_RISK, LAPSED and RENEWED. No event is lost, however late it is taken, but there
 * are none for a handle after ddblock_release. Results of blocking calls (ddblock_acquire,
 * ddblock_lock_adopt, ddblock_release) cause no events.
 *
 * If one thread takes events and another starts acquisitions, an event may arrive before
 * ddblock_acquire_start has returned: use the handle in the event. Free handles on the thread that
 * takes the events, or an event may have a handle that is already freed. */

typedef enum ddblock_event_kind {
    DDBLOCK_EVENT_ACQUIRED = 1,
    DDBLOCK_EVENT_NOT_ACQUIRED = 2, /* ddblock_acquire_wait gives the message */
    DDBLOCK_EVENT_AT_RISK = 3,      /* ddblock_lock_state gives the cause */
    DDBLOCK_EVENT_RENEWED = 4,      /* no longer at risk, or held again */
    DDBLOCK_EVENT_LOST = 5,         /* ddblock_lock_state gives the cause */
    DDBLOCK_EVENT_RELEASED = 6,     /* ddblock_release gives the message */
    DDBLOCK_EVENT_LAPSED = 7,       /* not held for now: RENEWED or LOST follows */
} ddblock_event_kind;

typedef struct ddblock_event {
    ddblock_event_kind kind;
    ddblock_status status; /* of NOT_ACQUIRED and RELEASED; else OK, or LOST */
    ddblock_lock *lock;
    void *user; /* ddblock_lock_user(lock) */
} ddblock_event;

/* Returns a descriptor that is readable while there are events; -1 if there is none. It belongs to
 * the client: poll it, never read or close it. */
DDBLOCK_API int ddblock_client_event_fd(ddblock_client *client);

/* Takes the next event. Only one thread at a time should do this.
 *
 * Returns DDBLOCK_OK; DDBLOCK_PENDING if there is none; DDBLOCK_FORKED. */
DDBLOCK_API ddblock_status ddblock_client_next_event(ddblock_client *client,
                                                     ddblock_event *ret_event);

/* ------------------------------------------------------------------ transferring */

/* The buffer size for ddblock_lock_export, including the NUL. */
#define DDBLOCK_EXPORT_SIZE 1024

/* Transfers a held lock without releasing it: writes a text for ddblock_lock_adopt, which another
 * process on this machine can call, or this one later, and frees the handle. Nobody sends
 * heartbeats in between, so a fail-open lock is lost if its lease ends first. size must be at least
 * DDBLOCK_EXPORT_SIZE.
 *
 * Anyone who reads the text can release the lock. Keep it from others, and wipe it after use
 * (explicit_bzero). It may be adopted once.
 *
 * Returns DDBLOCK_OK; otherwise the handle stays: DDBLOCK_LOST (or not acquired at all),
 * DDBLOCK_INVALID (also for an exclusive lock), DDBLOCK_UNAVAILABLE (the system does not tell which
 * boot this is), DDBLOCK_FORKED. */
DDBLOCK_API ddblock_status ddblock_lock_export(ddblock_lock *lock, char *ret_text, size_t size,
                                               ddblock_error *error);

/* Stops the heartbeats without a release, and frees the handle: for a program that ends while the
 * guarded work may still be running. A fail-open lock stays busy until its lease ends, and a
 * fail-closed one until it is broken.
 *
 * Returns DDBLOCK_OK; otherwise the handle stays: DDBLOCK_LOST (or not acquired at all),
 * DDBLOCK_INVALID, DDBLOCK_FORKED. */
DDBLOCK_API ddblock_status ddblock_lock_let_expire(ddblock_lock *lock, ddblock_error *error);

/* Continues to hold a lock that was exported with ddblock_lock_export, with the same token and the
 * rest of its lease. It sends no request: if somebody broke the lock in between, the first
 * heartbeat or the release reports it. The client must have the same kind and lease, and the store
 * that has the lock.
 *
 * Returns DDBLOCK_OK; DDBLOCK_LOST if a fail-open lock's lease is over, as it is after a reboot
 * or in another time namespace (one that fails closed is never lost); DDBLOCK_INVALID if the text
 * is damaged or the client differs from that of the export; DDBLOCK_FORKED, DDBLOCK_NO_MEMORY. */
DDBLOCK_API ddblock_status ddblock_lock_adopt(ddblock_client *client, const ddblock_id *id,
                                              const char *text, ddblock_lock **ret_lock,
                                              ddblock_error *error);

/* A process that tries a lock once and exits, such as a cron job, can pass what it has seen of the
 * holder (a "sighting") to the next process through a file:
 *
 *     ddblock_sighting_import(store, &id, text, NULL);   before acquiring, if there is a text
 *     ddblock_sighting_export(store, &id, text, …);      after DDBLOCK_NOT_ACQUIRED, or a release
 *
 * The next process can then take over from a dead holder without waiting for a whole lease. After a
 * release, the text says how long this program had the lock, so that the next process lets other
 * waiters go first. */

/* The buffer size for ddblock_sighting_export, including the NUL. */
#define DDBLOCK_SIGHTING_SIZE 320

/* Writes what this store remembers of a lock, as a line of text: the holder that its last failed
 * acquisition has seen, and how long the store itself has held the lock. size must be at least
 * DDBLOCK_SIGHTING_SIZE. Keep the text from others: it names the version of the item, and whoever
 * can write to the table could release the lock with it.
 *
 * Returns DDBLOCK_OK; DDBLOCK_PENDING if it remembers nothing; DDBLOCK_UNAVAILABLE if the system
 * does not tell which boot this is; DDBLOCK_INVALID, DDBLOCK_FORKED, DDBLOCK_NO_MEMORY. */
DDBLOCK_API ddblock_status ddblock_sighting_export(ddblock_store *store, const ddblock_id *id,
                                                   char *ret_text, size_t size,
                                                   ddblock_error *error);

/* Reads what another process on this machine remembers of the same lock. Whatever it returns, the
 * next acquisition is safe: a text that is rejected is ignored.
 *
 * Returns DDBLOCK_OK; DDBLOCK_LOST if the text is from before a reboot, from another machine or
 * from another time namespace; DDBLOCK_INVALID if it is damaged; DDBLOCK_FORKED, DDBLOCK_NO_MEMORY.
 */
DDBLOCK_API ddblock_status ddblock_sighting_import(ddblock_store *store, const ddblock_id *id,
                                                   const char *text, ddblock_error *error);

/* ------------------------------------------------------------------ inspecting */

typedef enum ddblock_item_kind {
    DDBLOCK_ITEM_ABSENT = 0,      /* no item: free */
    DDBLOCK_ITEM_RELEASED = 1,    /* fail-open, released: free */
    DDBLOCK_ITEM_FAIL_OPEN = 2,   /* fail-open, held, or its holder is dead */
    DDBLOCK_ITEM_FAIL_CLOSED = 3, /* fail-closed: held, or its holder is dead */
    DDBLOCK_ITEM_BAD = 4,         /* not a well-formed lock, or another program's record */
} ddblock_item_kind;

/* What the table says of a lock. Everything in it was written by other processes: owner is
 * not escaped. */
typedef struct ddblock_info {
    ddblock_item_kind kind;
    uint64_t fencing_token;        /* 0: none */
    int64_t lease_duration_ms;     /* 0: none */
    int64_t acquired_time_unix_ms; /* last written, by its writer's wall clock; -1: unknown */
    char owner[256];               /* "" if unknown; cut at 255 bytes */
    unsigned char version[144];    /* which version of the item this is, for ddblock_break */
    const char *defect; /* why the item is DDBLOCK_ITEM_BAD, such as "its leaseDurationMs is …";
                           otherwise NULL. A static string */
    const void *data;   /* of the present holder; NULL if data_size and reason_size are 0. Copy
                           them to keep them: this thread reuses the memory after reading seven more
                           infos with data, from whichever function, and frees it when it ends */
    size_t data_size;   /* 0: it has none. A pause has none; see reason_size */
    int64_t guarded; /* not 0: a lock in a file that stays held while its holder's processes live,
                        even beyond its lease */
    int64_t done_unix_ms; /* when the last run that succeeded was due (ddblock_release_done), by the
                             wall clock of its machine; 0: none has */
    int64_t begun_unix_ms; /* when the last run that began was due; 0: none has */
    int64_t done_slot;     /* the last once_slot that is done; 0: none is */
    int32_t stopped_pid; /* not 0: this process has the lock, which is in a file, and a signal or a
                            debugger has stopped it. Only ddblock_show sets it */
    uint16_t waiters; /* how many fair acquisitions wait, including dead ones that nobody has passed
                         yet. From DDBLOCK_QUEUE_LENGTH on, there may be more */
    uint16_t reason_size; /* not 0: the item is a pause, and data points to its reason */
} ddblock_info;

/* Reads what the table says of a lock, strongly consistent.
 *
 * Returns DDBLOCK_OK (an absent or bad item too: see the kind), or what ddblock_acquire
 * returns, except DDBLOCK_NOT_ACQUIRED. */
DDBLOCK_API ddblock_status ddblock_show(ddblock_store *store, const ddblock_id *id,
                                        ddblock_info *ret_info, ddblock_error *error);

/* Tells a dead holder from a live one without comparing clocks. before and after are the results of
 * reading the lock twice; elapsed_ms is the time from the end of the first call to the start of the
 * second, on a clock that counts suspend. The second read must be strongly consistent.
 *
 * Returns 1 if a held fail-open lock did not change for its whole lease: its holder is dead or
 * sends no heartbeats, and a waiter may take the lock. Returns 0 if the lock was renewed, released
 * or acquired again, if too little time has passed, and for guarded and fail-closed locks. */
DDBLOCK_API int ddblock_info_is_stale(const ddblock_info *before, const ddblock_info *after,
                                      int64_t elapsed_ms);

/* A list of the locks of a store, read page by page, in no particular order. Locks that are created
 * or deleted during the listing may be missing. A list keeps its store alive. For one thread at a
 * time. */
typedef struct ddblock_list ddblock_list;

typedef struct ddblock_list_options {
    size_t size;                  /* set by ddblock_list_options_init */
    const ddblock_key *partition; /* only locks of this partition key, without reading the rest of
                                     the table; default: all */
    const ddblock_key *prefix;    /* string or binary; only locks whose partition key begins with
                                     it, or, where partition is given, whose sort key does;
                                     default: all */
    uint32_t page_size;           /* locks per request, 1 … 1000; default 250. About as many are
                                     kept in memory, at 0.5 to 4 KiB each */
    int may_be_stale;             /* not 0: half the price, but some locks may be listed as they
                                     were a moment ago */
} ddblock_list_options;

static inline void ddblock_list_options_init(ddblock_list_options *options)
{
    memset(options, 0, sizeof(*options));
    options->size = sizeof(*options);
    options->page_size = 250;
}

/* One item of the table, a well-formed lock or not. */
typedef struct ddblock_list_entry {
    ddblock_id id; /* not escaped: any client can write it */
    ddblock_info info;
    const char *defect; /* the same as info.defect */
} ddblock_list_entry;

/* Starts a list; options may be NULL. It sends no request yet. Listing needs the permission
 * dynamodb:Query with a partition, otherwise dynamodb:Scan.
 *
 * Returns DDBLOCK_OK; DDBLOCK_INVALID with a sentence that names the option and its bounds;
 * DDBLOCK_FORKED, DDBLOCK_NO_MEMORY. */
DDBLOCK_API ddblock_status ddblock_list_open(ddblock_store *store,
                                             const ddblock_list_options *options,
                                             ddblock_list **ret_list, ddblock_error *error);

/* Returns the next lock, or NULL after the last. The entry and everything that it points to is
 * valid until the next call. Waits for the next page if necessary.
 *
 * Returns DDBLOCK_OK, or what ddblock_show returns. After DDBLOCK_THROTTLED, DDBLOCK_UNAVAILABLE or
 * DDBLOCK_NO_MEMORY, another call continues where this one failed. */
DDBLOCK_API ddblock_status ddblock_list_next(ddblock_list *list,
                                             const ddblock_list_entry **ret_entry,
                                             ddblock_error *error);

/* Closes a list at any time. NULL is fine. */
DDBLOCK_API void ddblock_list_close(ddblock_list *list);

/* Copies the last known holder: the one that an acquisition waits for, the one that has the lock
 * after it was lost, or, after DDBLOCK_DONE, the last one.
 *
 * Returns DDBLOCK_OK; DDBLOCK_PENDING if no holder was seen; DDBLOCK_FORKED. */
DDBLOCK_API ddblock_status ddblock_lock_holder(ddblock_lock *lock, ddblock_info *ret_info);

/* Returns how long ago that holder was last seen; -1 if none was. It may have renewed or released
 * since. */
DDBLOCK_API int64_t ddblock_lock_holder_age_ms(ddblock_lock *lock);

typedef enum ddblock_origin {
    DDBLOCK_ORIGIN_NONE = 0,       /* not acquired */
    DDBLOCK_ORIGIN_FRESH = 1,      /* there was no item */
    DDBLOCK_ORIGIN_RELEASED = 2,   /* its last holder had released it */
    DDBLOCK_ORIGIN_TAKEN_OVER = 3, /* its last holder's lease ran out: what it guards may need
                                      repair */
} ddblock_origin;

/* Returns how the lock was acquired. If it was taken over, *ret_previous receives the item as it
 * was, with the dead holder's owner and token; otherwise it stays unchanged. ret_previous may be
 * NULL. */
DDBLOCK_API ddblock_origin ddblock_lock_origin(ddblock_lock *lock, ddblock_info *ret_previous);

/* ------------------------------------------------------------------ jobs
 *
 * An acquisition with once_per_ms, once_slot, every_ms or again is a run of a job. The lock's item
 * records when and where it started and how it ended, without additional requests. A run has
 * succeeded if it ends with ddblock_release_done, and has failed after any other release.
 *
 * Outcomes are information only: no lock depends on them. Times come from the wall clocks of the
 * machines that ran the job. A run that was exported is recorded as starting when it was due. The
 * npm package removes all outcomes when it acquires the lock. */

typedef enum ddblock_result {
    DDBLOCK_RESULT_RUNNING = 0,
    DDBLOCK_RESULT_SUCCEEDED = 1,
    DDBLOCK_RESULT_FAILED = 2,
    DDBLOCK_RESULT_TIMED_OUT = 3, /* it ran out of time, such as at max_hold_ms */
    DDBLOCK_RESULT_STOPPED = 4,   /* it was interrupted on request */
    DDBLOCK_RESULT_LOST = 5,      /* it lost its lock, for example to ddblock_break */
    DDBLOCK_RESULT_DIED = 6,      /* its heartbeats stopped, and it never released the lock */
    DDBLOCK_RESULT_SKIPPED = 7,   /* it could not run, because a wrong run number blocks the job */
} ddblock_result;

/* Returns "running", "succeeded", "failed", "timeout", "stopped", "lost", "died", "skipped" or
 * "unknown". */
DDBLOCK_API const char *ddblock_result_name(ddblock_result result);

typedef struct ddblock_run {
    ddblock_result result;
    int32_t exit_status; /* -1: none was recorded */
    int64_t started_unix_ms;
    int64_t due_unix_ms; /* when it asked for the lock, or its once_at_unix_ms */
    int64_t took_ms;     /* until its end, or its last heartbeat if it died; -1: unknown */
    int64_t again;       /* not 0: it was outside the schedule */
    char host[64];       /* the host name, or the client's owner if one was given. Not escaped */
} ddblock_run;

#define DDBLOCK_JOB_RUNS 6

typedef struct ddblock_job {
    int64_t period_ms;       /* or the last gap_after_ms; 0: none was recorded */
    int64_t success_unix_ms; /* when the last successful run ended; 0: none has */
    int64_t first_unix_ms;   /* when the oldest of runs started */
    int64_t overdue_unix_ms; /* the job is overdue from then on: a period and a quarter after its
                                last success or else its first start, or once a run was skipped;
                                never before the end of a pause. With gap_after_ms: the first
                                due time after the last success, plus the longest success and a
                                quarter of the gap before that time. 0: it has no period, and
                                no run was skipped */
    size_t run_count; /* 0: the lock is not a job's; or, if overdue_unix_ms is set, its item is
                         damaged, so that the job cannot run or its runs cannot be read */
    ddblock_run runs[DDBLOCK_JOB_RUNS]; /* newest first. If the first five include no success, the
                                           sixth is the last success, or else the first run */
} ddblock_job;

/* Sets what the release of a run records: FAILED, TIMED_OUT, STOPPED, LOST or SKIPPED, and an exit
 * status (-1: none). ddblock_release_done records SUCCEEDED, with this exit status. Does nothing
 * for a lock that is not a job's.
 *
 * Returns DDBLOCK_OK, DDBLOCK_INVALID or DDBLOCK_FORKED. */
DDBLOCK_API ddblock_status ddblock_lock_set_result(ddblock_lock *lock, ddblock_result result,
                                                   int exit_status, ddblock_error *error);

/* Copies the job as a run last saw it: while it waited, when it was refused, or when it started.
 *
 * Returns DDBLOCK_OK; DDBLOCK_PENDING if it has seen nothing, or is not a run; DDBLOCK_FORKED. */
DDBLOCK_API ddblock_status ddblock_lock_job(ddblock_lock *lock, ddblock_job *ret_job);

/* The same as ddblock_show, and also reads the lock's job, with the same request. */
DDBLOCK_API ddblock_status ddblock_show_job(ddblock_store *store, const ddblock_id *id,
                                            ddblock_info *ret_info, ddblock_job *ret_job,
                                            ddblock_error *error);

/* Returns the job of the entry that ddblock_list_next has just returned. It is valid as long as
 * the entry. */
DDBLOCK_API const ddblock_job *ddblock_list_job(const ddblock_list *list);

/* Forgets a job: its outcomes, and which periods and run numbers are done. Tokens and the holder
 * stay as they are. This succeeds only if nobody has acquired the lock since it was shown.
 *
 * Returns DDBLOCK_OK; DDBLOCK_NOT_ACQUIRED: read the lock again; DDBLOCK_INVALID: shown is not a
 * fail-open lock; DDBLOCK_IN_DOUBT; or what ddblock_show returns. */
DDBLOCK_API ddblock_status ddblock_reset_job(ddblock_store *store, const ddblock_id *id,
                                             const ddblock_info *shown, ddblock_error *error);

/* ------------------------------------------------------------------ administering */

/* Ends a lock whose holder is dead or must stop. A fail-open lock is released, and its tokens keep
 * rising; a fail-closed one is deleted. This succeeds only if the item is still the one in shown,
 * so a heartbeat in between prevents it. A live holder learns of the loss at its next heartbeat,
 * or, if fail-closed, at its release; until then two may believe that they hold the lock.
 *
 * Returns DDBLOCK_OK; DDBLOCK_NOT_ACQUIRED: the item has changed, read it again;
 * DDBLOCK_INVALID: shown is not a held lock; DDBLOCK_IN_DOUBT; or what ddblock_show
 * returns. */
DDBLOCK_API ddblock_status ddblock_break(ddblock_store *store, const ddblock_id *id,
                                         const ddblock_info *shown, ddblock_error *error);

/* Lets the fencing tokens of a free lock continue above a number, 1 … 2^53 - 2. Use it after a
 * table or an item was deleted or restored from a backup: the tokens have fallen, and resources
 * that remember higher ones refuse every holder. The item then looks like a lock that was released
 * with that token, so the npm package continues from it, too. Not for fail-closed locks, which any
 * item would block. A lock whose pause has ended is free.
 *
 * Returns DDBLOCK_OK, also if the tokens are as high already; DDBLOCK_NOT_ACQUIRED: the lock is
 * held, and its holder would write the old token back; DDBLOCK_WRONG_KIND: it is a fail-closed
 * lock; DDBLOCK_BAD_ITEM; DDBLOCK_IN_DOUBT; or what ddblock_show returns. */
DDBLOCK_API ddblock_status ddblock_raise_token(ddblock_store *store, const ddblock_id *id,
                                               uint64_t above, ddblock_error *error);

typedef struct ddblock_tag {
    const char *key;
    const char *value;
} ddblock_tag;

/* How a lock table is created. */
typedef struct ddblock_table_options {
    size_t size;                     /* set by ddblock_table_options_init */
    ddblock_key_type partition_type; /* default DDBLOCK_KEY_STRING */
    ddblock_key_type sort_type; /* needed if the options of the store name a sort key, otherwise
                                   forbidden; default DDBLOCK_KEY_NONE */
    int64_t timeout_ms;         /* how long to wait until it is active; default 5 minutes */
    int deletion_protection;    /* not 0: the table cannot be deleted until this is switched off */
    int point_in_time_recovery; /* not 0: continuous backups. But never restore locks from a
                                   backup: tokens would be given out twice */
    const ddblock_tag *tags;    /* for cost allocation, for example */
    size_t tag_count;           /* 0 … 50 */
    void (*progress)(void *user, int64_t waited_ms); /* called from time to time while the call
                                                        waits, on the caller's thread */
    void *progress_user;                             /* passed to progress */
    int64_t if_not_exists; /* not 0: accept an existing table with these keys. Its tags and deletion
                              protection stay as they are */
    int64_t forget;        /* not 0: DynamoDB deletes the locks that forget_ms lets go (TTL) */
} ddblock_table_options;

static inline void ddblock_table_options_init(ddblock_table_options *options)
{
    memset(options, 0, sizeof(*options));
    options->size = sizeof(*options);
    options->partition_type = DDBLOCK_KEY_STRING;
    options->timeout_ms = 300000;
}

/* Creates the lock table of the options, with on-demand billing, and waits until it is active;
 * table may be NULL.
 *
 * Returns DDBLOCK_OK; DDBLOCK_INVALID (also if the table is there already, without if_not_exists);
 * DDBLOCK_WRONG_SCHEMA if it is there and has other keys;
 * DDBLOCK_PENDING when the time is over and it is still being made, or point-in-time recovery not
 * yet on; or what ddblock_show returns. */
DDBLOCK_API ddblock_status ddblock_table_create(const ddblock_dynamodb_options *options,
                                                const ddblock_table_options *table,
                                                ddblock_error *error);

/* Deletes the item of a released lock from the table of the options. The lock's fencing tokens then
 * start again, so use this only for a lock that is never needed again. That goes for locks with
 * forget_ms too: only a day without use makes the errors of clocks harmless. It opens a connection
 * of its own, and needs the permission dynamodb:DeleteItem.
 *
 * Returns DDBLOCK_OK, also if there is no item; DDBLOCK_NOT_ACQUIRED if the lock is held, or the
 * item is not a lock; or what ddblock_show returns. After DDBLOCK_UNAVAILABLE the item may or may
 * not be gone. */
DDBLOCK_API ddblock_status ddblock_table_delete_lock(const ddblock_dynamodb_options *options,
                                                     const ddblock_id *id, ddblock_error *error);

typedef enum ddblock_mark {
    DDBLOCK_MARK_GOOD = 0,
    DDBLOCK_MARK_NOTE = 1, /* worth knowing, or could not be checked; locks work */
    DDBLOCK_MARK_BAD = 2,  /* locks do not work, or not reliably */
} ddblock_mark;

/* The result of one check. The strings are valid during the call. */
typedef struct ddblock_finding {
    ddblock_mark mark;
    ddblock_status status; /* the kind of failure for DDBLOCK_MARK_BAD; otherwise DDBLOCK_OK */
    const char *topic;     /* one word: "credentials", "clock", "keys", … */
    const char *message;   /* what was found, and what to do if it is not good. It contains
                              no secrets; text from outside is escaped */
} ddblock_finding;

/* Receives findings one after the other, on the caller's thread. */
typedef void (*ddblock_finding_function)(void *user, const ddblock_finding *finding);

/* Examines everything that locks in a DynamoDB table depend on: credentials, endpoint, clock, the
 * table's keys, billing, TTL and replicas, and the permissions. It writes nothing, and tries each
 * permission with a request that cannot change anything. It stops when a failure makes the
 * remaining checks impossible.
 *
 * Returns DDBLOCK_OK if nothing is bad, otherwise the status and message of the first bad finding.
 */
DDBLOCK_API ddblock_status ddblock_table_examine(const ddblock_dynamodb_options *options,
                                                 ddblock_finding_function found, void *user,
                                                 ddblock_error *error);

/* Examines a lock file without creating it. Returns the same as ddblock_table_examine. */
DDBLOCK_API ddblock_status ddblock_file_examine(const ddblock_file_options *options,
                                                ddblock_finding_function found, void *user,
                                                ddblock_error *error);

/* ------------------------------------------------------------------ metrics
 *
 * Counts what happened in a store and all its clients since it was opened, and what is true now.
 * Each number is consistent by itself, but two numbers may be read at slightly different times. */

/* How long something took. buckets[0] counts durations up to DDBLOCK_HISTOGRAM_FIRST_US
 * microseconds. The bound of each further bucket is twice that of the one before, and the last
 * bucket counts everything longer. */
#define DDBLOCK_HISTOGRAM_BUCKETS  32
#define DDBLOCK_HISTOGRAM_FIRST_US ((uint64_t)64)

typedef struct ddblock_histogram {
    uint64_t buckets[DDBLOCK_HISTOGRAM_BUCKETS];
    uint64_t sum_us; /* the sum of all durations */
} ddblock_histogram;

typedef struct ddblock_metrics {
    uint64_t acquisitions; /* started; each ends in one of the next six, or in acquisitions_done */
    uint64_t acquired_fresh;
    uint64_t acquired_released;
    uint64_t acquired_taken_over;
    uint64_t not_acquired; /* another holder has the lock */
    uint64_t acquisitions_cancelled;
    uint64_t acquisitions_failed;

    uint64_t at_risk;
    uint64_t lost_lease_ended; /* not renewed in time */
    uint64_t lost_taken;       /* somebody else had it */
    uint64_t lost_broken;      /* somebody had broken it */
    uint64_t lost_gone;        /* its item had been deleted */
    uint64_t released;         /* those that were not lost */
    uint64_t releases_in_doubt;
    uint64_t releases_failed;
    uint64_t heartbeats_withheld; /* by max_hold_ms, or at each failed check of the watchdog */

    uint64_t requests_acquire; /* given to the store; also those that join a queue */
    uint64_t requests_take_over;
    uint64_t requests_renew;
    uint64_t requests_release; /* also those that leave a queue */
    uint64_t requests_read;
    uint64_t requests_read_latest; /* strongly consistent */
    uint64_t requests_break;
    uint64_t requests_list;      /* pages of lists */
    uint64_t requests_refused;   /* whose condition did not hold */
    uint64_t requests_in_doubt;  /* without a reply */
    uint64_t requests_failed;    /* that the store did not carry out */
    uint64_t requests_throttled; /* failed because the store throttled them */
    uint64_t requests_retried;   /* sent because the previous one got no answer */
    uint64_t requests_unsent;    /* there was no connection or no memory */
    uint64_t write_units;        /* an estimate of the capacity that DynamoDB counts, for items up
                                    to 1 KB: a unit for each write, also one that was refused */
    uint64_t read_half_units;    /* half a unit for each read, a whole one if strongly consistent;
                                    lists are not counted */

    uint64_t heartbeat_margin_min_us; /* the least that was left of a lease when a heartbeat was
                                         answered; UINT64_MAX: none was yet */
    ddblock_histogram wait;           /* until the lock was acquired */
    ddblock_histogram hold;           /* until it was released or lost */
    ddblock_histogram heartbeat;      /* until it was answered, with the wait for a connection */

    /* Current values. The fields above only grow, except the margin. */
    uint64_t locks_held;
    uint64_t locks_waiting; /* acquisitions without an outcome */
    /* The least that was left of a lease when a heartbeat was answered in this minute, and in the
     * one before; UINT64_MAX: none was. Unlike heartbeat_margin_min_us, these recover. */
    uint64_t heartbeat_margin_us;
    uint64_t heartbeat_margin_before_us;
    uint64_t heartbeat_minute; /* the number of this minute, on the library's clock */

    /* Why requests_failed were not carried out, besides requests_throttled. */
    uint64_t requests_failed_unavailable;    /* the store was unreachable or failed */
    uint64_t requests_failed_no_credentials; /* no credentials were available */
    uint64_t requests_failed_denied;         /* credentials refused */
    uint64_t requests_failed_no_table;       /* missing, or with other keys */
    uint64_t requests_failed_other;

    uint64_t acquisitions_done; /* ended with DDBLOCK_DONE */
    uint64_t reserved[20];
} ddblock_metrics;

/* Copies the metrics of a store. Takes no mutex and allocates nothing.
 *
 * Returns DDBLOCK_OK, DDBLOCK_INVALID, or DDBLOCK_FORKED. */
DDBLOCK_API ddblock_status ddblock_store_metrics(ddblock_store *store,
                                                 ddblock_metrics *ret_metrics);

/* Writes metrics in Prometheus' text format (text/plain; version=0.0.4), with durations in seconds
 * and names that begin with ddblock_. The text ends with NUL, and is cut off if the buffer is too
 * small. buffer may be NULL if size is 0.
 *
 * Returns the size that the whole text needs, including the NUL. */
DDBLOCK_API size_t ddblock_metrics_prometheus(const ddblock_metrics *metrics, char *buffer,
                                              size_t size);

#ifdef __cplusplus
}
#endif

#endif
