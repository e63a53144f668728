/* waiters.c - wakes the tasks that wait for a lock in a file, and caps their number.
 *
 * Each waiter has a thread that sleeps on a futex in PATH-life (futex(2)). Blocking on the holder's
 * kernel lock would also detect the holder's death, but only a signal can interrupt that call, and
 * signals belong to the program. So the thread checks that lock from time to time.
 *
 * The futexes are always 0, and only the kernel reads them: if somebody truncates the file, a
 * system call fails where our own access would raise SIGBUS. A wake-up that comes just before the
 * thread sleeps is therefore lost, and the next check makes up for it. */
#include "store/file/waiters.h"

#include <errno.h>
#include <limits.h>
#include <linux/futex.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#include "base/random.h"
#include "base/thread.h"
#include "store/file/wal.h"
#include "store/file/range.h"

enum {
    /* A waiter's thread also wakes by itself, to check for a dead holder or a free place. The delay
     * between checks doubles, up to a maximum that depends on whether the waiter has a place at the
     * front. */
    CHECK_MS_MIN = 4,
    CHECK_FRONT_MS_MAX = 50,
    CHECK_BEHIND_MS_MAX = 1000,
    /* In PATH-life, the futexes follow the entries. Locks that share a futex wake each other's
     * waiters needlessly. */
    FUTEXES = 4096,
    FUTEXES_SIZE = FUTEXES * sizeof(uint32_t),
    /* The number of sets of places at the front. It is so large that two locks hardly ever share a
     * set, which would slow their waiters. */
    PLACE_ROWS = 1 << 27,
    /* A backend that waits behind the front must lock one of ADMISSIONS bytes (see admit). Each
     * attempt makes the kernel walk the list of all these locks, so only ADMISSION_TRIES random
     * bytes are tried. With 3,000 bytes locked, the search fails once in 450 million times; with
     * 3,800, once in 120. */
    ADMISSION_TRIES = 64,
    /* A waiter whose poll period is at least this long is exempt from the limit on waiters (see
     * admit). The first version of ddblock had no limit, and could serve more than ADMISSIONS such
     * waiters. */
    RARE_POLL_MS = 1000,
};

static void futex_wake(const uint32_t *futex, int count, uint32_t bits)
{
    (void)syscall(SYS_futex, futex, FUTEX_WAKE_BITSET, count, NULL, NULL, bits);
}

static struct timespec time_in(clockid_t clock, int ms)
{
    struct timespec time = {0};
    int64_t ns;

    (void)clock_gettime(clock, &time);
    ns = time.tv_nsec + (int64_t)ms * 1000000;
    time.tv_sec += (time_t)(ns / 1000000000);
    time.tv_nsec = (long)(ns % 1000000000);
    return time;
}

/* Sleeps on the futex for up to ms milliseconds. Returns true if a wake-up ended the sleep. */
static bool futex_sleep(const uint32_t *futex, uint32_t bits, int ms)
{
    struct timespec until = time_in(CLOCK_MONOTONIC, ms);

    if (syscall(SYS_futex, futex, FUTEX_WAIT_BITSET, 0, &until, NULL, bits) == 0) {
        return true;
    }
    if (errno != ETIMEDOUT) {
        /* The futex call failed, so sleep without it. A wake-up cannot end this sleep, so it is
         * short. */
        (void)nanosleep(&(struct timespec){.tv_nsec = CHECK_FRONT_MS_MAX * 1000000L}, NULL);
    }
    return false;
}

static bool map_futexes(struct file_waiters *waiters)
{
    void *mapped;

    if (waiters->futexes != NULL) {
        return true;
    }
    waiters->fd = file_life_existing_fd(waiters->life);
    if (waiters->fd < 0) {
        return false;
    }
    mapped = mmap(NULL, FUTEXES_SIZE, PROT_READ, MAP_SHARED, waiters->fd, LIFE_ENTRIES_SIZE);
    if (mapped == MAP_FAILED) {
        return false;
    }
    /* A mapping keeps the file open, so if a child inherited this mapping, our kernel locks could
     * outlive this process. */
    (void)madvise(mapped, FUTEXES_SIZE, MADV_DONTFORK);
    waiters->futexes = mapped;
    return true;
}

/* Extends PATH-life to include the futexes. The new part is a hole, so it takes no disk space. */
static void extend_file(int fd)
{
    struct stat about = {0};

    if (fstat(fd, &about) == 0 && about.st_size < LIFE_ENTRIES_SIZE + FUTEXES_SIZE) {
        (void)!ftruncate(fd, LIFE_ENTRIES_SIZE + FUTEXES_SIZE);
    }
}

static const uint32_t *release_futex(const struct file_waiters *waiters, const struct lock_id *name)
{
    return waiters->futexes + file_life_hash(name, (struct bytes){0}) % (FUTEXES / 2);
}

/* Locks one byte. Returns false only if somebody else has locked it: any other error counts as
 * success, so that the waiter goes on. */
static bool take_byte(int fd, off_t offset)
{
    return file_range_lock(fd, F_WRLCK, offset, 1) || errno != EAGAIN;
}

static bool take_place(struct file_waiter *waiter)
{
    for (int place = 0; place < FRONT_PLACES; place++) {
        if (take_byte(waiter->waiters->fd, waiter->first_place + place)) {
            atomic_store(&waiter->place, place);
            return true;
        }
    }
    return false;
}

static void leave_place(struct file_waiter *waiter)
{
    int place = atomic_load(&waiter->place);

    if (place >= 0) {
        (void)file_range_lock(waiter->waiters->fd, F_UNLCK, waiter->first_place + place, 1);
        futex_wake(waiter->place_futex, 1, UINT32_MAX);
    }
}

/* True if a holder that the waiter follows has unlocked its entry. Each holder is reported once. */
static bool has_holder_gone(struct file_waiter *waiter)
{
    bool gone = false;

    for (size_t i = 0; i < HOLDERS_MAX; i++) {
        int entry = atomic_load(&waiter->holders[i]);

        if (entry >= 0 && !file_life_is_locked(waiter->waiters->life, entry)) {
            (void)atomic_compare_exchange_strong(&waiter->holders[i], &entry, -1);
            gone = true;
        }
    }
    return gone;
}

static void *run_waiter(void *argument)
{
    struct file_waiter *waiter = argument;
    const struct backend *backend = waiter->waiters->backend;
    int delay_ms = CHECK_MS_MIN;

    while (!atomic_load(&waiter->stopping)) {
        int place = atomic_load(&waiter->place);
        int most_ms = place >= 0 ? CHECK_FRONT_MS_MAX : CHECK_BEHIND_MS_MAX;
        bool woken = place >= 0 ? futex_sleep(waiter->release_futex, 1U << place, delay_ms)
                                : futex_sleep(waiter->place_futex, 1U << waiter->bit, delay_ms);

        delay_ms = 2 * delay_ms < most_ms ? 2 * delay_ms : most_ms;
        if (!atomic_load(&waiter->stopping) &&
            (place >= 0 ? has_holder_gone(waiter) || woken : take_place(waiter))) {
            delay_ms = CHECK_MS_MIN;
            atomic_store(&waiter->woken, true);
            backend->changed(backend->changed_user);
        }
    }
    leave_place(waiter);
    return NULL;
}

/* Tells the waiter's thread to stop. It does not join the thread, because that would delay a task
 * that has just got its lock. */
static void stop_thread(struct file_waiter *waiter)
{
    int place;

    atomic_store(&waiter->stopping, true);
    place = atomic_load(&waiter->place);
    if (place >= 0) {
        futex_wake(waiter->release_futex, INT_MAX, 1U << place);
    } else {
        futex_wake(waiter->place_futex, INT_MAX, 1U << waiter->bit);
    }
}

static void join_stopped_threads(struct file_waiters *waiters)
{
    for (size_t i = 0; i < WAITERS_MAX; i++) {
        struct file_waiter *waiter = &waiters->all[i];

        while (waiter->task == 0 && waiter->has_thread) {
            struct timespec again_at = time_in(CLOCK_REALTIME, 1);

            waiter->has_thread = pthread_timedjoin_np(waiter->thread, NULL, &again_at) == ETIMEDOUT;
            if (waiter->has_thread) {
                stop_thread(waiter); /* the thread may have missed the last wake-up */
            }
        }
    }
}

static struct file_waiter *find(struct file_waiters *waiters, uint64_t task_plus_1)
{
    for (size_t i = 0; i < WAITERS_MAX; i++) {
        if (waiters->all[i].task == task_plus_1) {
            return &waiters->all[i];
        }
    }
    return NULL;
}

/* Starts a waiter's thread. Returns NULL if the task must poll instead. Waiters with different
 * values of --limit have separate places at the front, since those with a lower limit do not try
 * all slots. A place is a byte of PATH-life, at the same offset in all versions, and takes no disk
 * space: "Bytes past the end of the file may be locked" (fcntl(2)). */
static struct file_waiter *start_waiter(struct file_waiters *waiters,
                                        const struct submission *submission)
{
    struct file_waiter *waiter = find(waiters, 0);
    uint32_t hash =
        file_life_hash(submission->name, bytes_from(&submission->request->waiter_limit, 1));
    uint8_t random = 0;

    if (waiter == NULL || !map_futexes(waiters)) {
        return NULL;
    }
    join_stopped_threads(waiters);
    extend_file(waiters->fd);
    /* On failure the number stays 0, which only causes needless wake-ups. */
    (void)random_fill(&random, sizeof(random));
    *waiter = (struct file_waiter){
        .waiters = waiters,
        .task = submission->tag + 1,
        .first_place = LIFE_ENTRIES_SIZE + (off_t)(hash % PLACE_ROWS) * FRONT_PLACES,
        .release_futex = release_futex(waiters, submission->name),
        .place_futex = waiters->futexes + FUTEXES / 2 + hash % (FUTEXES / 2),
        .bit = random % 32U,
        .place = -1,
    };
    for (size_t i = 0; i < HOLDERS_MAX; i++) {
        atomic_init(&waiter->holders[i], -1);
    }
    (void)take_place(waiter);
    waiter->has_thread = thread_start(&waiter->thread, run_waiter, waiter) == 0;
    if (!waiter->has_thread) {
        leave_place(waiter);
        waiter->task = 0;
        return NULL;
    }
    return waiter;
}

/* Limits the number of waiting processes. A backend with a waiter that has no place at the front
 * needs one of ADMISSIONS "admissions", each a kernel lock on one byte of the log. A lock on the
 * log slows nothing else down, since SQLite locks only the database and the index (os_unix.c,
 * unixOpen). Returns false only if nearly all admissions are taken: after an error the backend goes
 * on without one. */
static bool admit(struct file_waiters *waiters)
{
    uint16_t picks[ADMISSION_TRIES];

    if (waiters->admitted || !random_fill(picks, sizeof(picks))) {
        return true;
    }
    waiters->admission_fd = file_wal_open(waiters->path);
    if (waiters->admission_fd < 0) {
        return true;
    }
    for (size_t i = 0; i < ADMISSION_TRIES && !waiters->admitted; i++) {
        waiters->admitted = take_byte(waiters->admission_fd, picks[i] % ADMISSIONS);
    }
    if (!waiters->admitted) {
        (void)close(waiters->admission_fd);
    }
    return waiters->admitted;
}

void file_waiters_add(struct file_waiters *waiters, const struct submission *submission,
                      struct record *record)
{
    struct file_waiter *waiter = find(waiters, submission->tag + 1);

    if (waiter == NULL) {
        waiter = start_waiter(waiters, submission);
    }
    record->will_be_woken = waiter != NULL && atomic_load(&waiter->place) < 0;
    record->turned_away =
        record->will_be_woken && submission->request->poll_ms < RARE_POLL_MS && !admit(waiters);
}

void file_waiters_remove(struct file_waiters *waiters, uint64_t task)
{
    struct file_waiter *waiter = find(waiters, task + 1);
    bool others = false;

    if (waiter == NULL) {
        return;
    }
    stop_thread(waiter);
    waiter->task = 0;
    for (size_t i = 0; i < WAITERS_MAX; i++) {
        others = others || waiters->all[i].task != 0;
    }
    if (waiters->admitted && !others) {
        file_range_close(waiters->admission_fd);
        waiters->admitted = false;
    }
}

void file_waiters_finish(struct file_waiters *waiters)
{
    for (size_t i = 0; i < WAITERS_MAX; i++) {
        if (waiters->all[i].task != 0) {
            file_waiters_remove(waiters, waiters->all[i].task - 1);
        }
    }
    join_stopped_threads(waiters);
    if (waiters->futexes != NULL) {
        (void)munmap(waiters->futexes, FUTEXES_SIZE);
    }
}

bool file_waiters_pause(struct file_waiters *waiters, uint64_t task)
{
    struct file_waiter *waiter = find(waiters, task + 1);

    if (waiter == NULL) {
        return false;
    }
    waiter->paused = true;
    if (atomic_exchange(&waiter->woken, false)) {
        waiters->backend->changed(waiters->backend->changed_user);
    }
    return atomic_load(&waiter->place) < 0;
}

void file_waiters_resume(struct file_waiters *waiters, uint64_t task)
{
    struct file_waiter *waiter = find(waiters, task + 1);

    if (waiter != NULL && waiter->paused) {
        waiter->paused = false;
        atomic_store(&waiter->woken, false);
    }
}

void file_waiters_add_holder(struct file_waiters *waiters, uint64_t task, int entry)
{
    struct file_waiter *waiter = find(waiters, task + 1);

    if (waiter == NULL) {
        return;
    }
    for (size_t i = 0; i < HOLDERS_MAX; i++) {
        if (atomic_load(&waiter->holders[i]) == entry) {
            return;
        }
    }
    atomic_store(&waiter->holders[waiter->holders_seen++ % HOLDERS_MAX], entry);
}

void file_waiters_wake(struct file_waiters *waiters, const struct lock_id *name)
{
    if (map_futexes(waiters)) {
        futex_wake(release_futex(waiters, name), INT_MAX, UINT32_MAX);
    }
}
