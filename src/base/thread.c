/* thread.c - starts the library's threads, and blocks the program's signals while the library is
 * working. */
#include "base/thread.h"

#include "base/array.h"

void thread_hold_signals(sigset_t *ret_before)
{
    static const int faults[] = {SIGBUS, SIGFPE, SIGILL, SIGSEGV, SIGSYS, SIGTRAP};
    sigset_t signals;

    (void)sigfillset(&signals);
    for (size_t i = 0; i < ARRAY_SIZE(faults); i++) {
        (void)sigdelset(&signals, faults[i]);
    }
    (void)pthread_sigmask(SIG_BLOCK, &signals, ret_before);
}

void thread_restore_signals(const sigset_t *before)
{
    (void)pthread_sigmask(SIG_SETMASK, before, NULL);
}

int thread_start(pthread_t *ret_thread, void *(*run)(void *argument), void *argument)
{
    sigset_t before;
    int rc;

    thread_hold_signals(&before);
    rc = pthread_create(ret_thread, NULL, run, argument);
    thread_restore_signals(&before);
    return rc;
}

void thread_condition_init(pthread_cond_t *condition)
{
    pthread_condattr_t attributes;

    (void)pthread_condattr_init(&attributes);
    (void)pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC);
    (void)pthread_cond_init(condition, &attributes);
    (void)pthread_condattr_destroy(&attributes);
}

struct timespec thread_deadline_after(int64_t ms)
{
    struct timespec time = {0};

    (void)clock_gettime(CLOCK_MONOTONIC, &time);
    time.tv_sec += (time_t)(ms / 1000);
    time.tv_nsec += (long)(ms % 1000) * 1000000;
    if (time.tv_nsec >= 1000000000) {
        time.tv_nsec -= 1000000000;
        time.tv_sec++;
    }
    return time;
}
