/* hang.c - a test that hangs prints the stacks of all its threads, and fails.
 *
 * It uses a timer and no thread, since some tests count threads. The signal is SIGTRAP: the
 * library's threads block all signals but those of faults, and cmocka catches the other ones. */
#include "support/hang.h"

#include <dirent.h>
#include <execinfo.h>
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>

enum { DEFAULT_S = 3600, FRAMES_MAX = 64, STACK_MS_MAX = 10000 };

/* The sanitizers' own function, which also prints files and lines. */
__attribute__((weak)) void sanitizer_print_stack(void) __asm__("__sanitizer_print_stack_trace");
__attribute__((weak)) void sanitizer_log_to(const char *) __asm__("__sanitizer_set_report_path");

static timer_t timer;
static time_t limit_s;
static const char *_Atomic guarded = "the program";
static atomic_bool reporting;
static atomic_int printed; /* the thread that last printed its stack */

static void say(const char *text)
{
    (void)!write(STDERR_FILENO, text, strlen(text));
}

static void print_stack(void)
{
    void *frames[FRAMES_MAX];

    if (sanitizer_print_stack != NULL) {
        sanitizer_print_stack();
    } else {
        backtrace_symbols_fd(frames, backtrace(frames, FRAMES_MAX), STDERR_FILENO);
    }
    printed = gettid();
}

static void print_thread(const char *number)
{
    pid_t thread = (pid_t)strtol(number, NULL, 10);

    say("thread ");
    say(number);
    say(":\n");
    if (thread == gettid()) {
        print_stack();
    } else if (tgkill(getpid(), thread, SIGTRAP) == 0) {
        for (int ms = 0; ms < STACK_MS_MAX && printed != thread; ms++) {
            (void)nanosleep(&(struct timespec){.tv_nsec = 1000000}, NULL);
        }
    }
}

void hang_report(const char *what)
{
    _Alignas(struct dirent64) char entries[4096];
    struct rlimit files = {0};
    ssize_t size;
    int fd;

    reporting = true;
    if (sanitizer_log_to != NULL) {
        sanitizer_log_to("stderr"); /* scripts/lib/run_tests.sh would send the stacks to a file */
    }
    (void)getrlimit(RLIMIT_NOFILE, &files); /* the test may have used up its descriptors */
    files.rlim_cur = files.rlim_max;
    (void)setrlimit(RLIMIT_NOFILE, &files);
    say("\nHUNG: ");
    say(what);
    say("\n");
    fd = open("/proc/self/task", O_RDONLY | O_DIRECTORY | O_CLOEXEC); /* opendir() allocates */
    while ((size = getdents64(fd, entries, sizeof(entries))) > 0) {
        for (ssize_t at = 0; at < size;) {
            const struct dirent64 *entry = (const void *)&entries[at];

            if (entry->d_name[0] != '.') {
                print_thread(entry->d_name);
            }
            at += entry->d_reclen;
        }
    }
    _exit(1);
}

static void on_trap(int number)
{
    (void)number;
    if (!atomic_exchange(&reporting, true)) {
        hang_report(guarded);
    }
    print_stack();
    for (;;) {
        (void)pause(); /* an interrupted call must not go on while the others print */
    }
}

void hang_guard(const char *what, int seconds)
{
    struct itimerspec when = {.it_value.tv_sec = seconds > 0 ? seconds : limit_s};

    guarded = what;
    (void)timer_settime(timer, 0, &when, NULL);
}

/* A forked child inherits no timer (fork(2)). */
static void create_timer(void)
{
    struct sigevent event = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGTRAP};

    if (timer_create(CLOCK_MONOTONIC, &event, &timer) == 0) {
        hang_guard(guarded, 0);
    }
}

__attribute__((constructor)) static void guard_program(void)
{
    const char *seconds = getenv("DDBLOCK_TEST_HANG_S");
    void *frame;

    (void)backtrace(&frame, 1); /* the first call loads libgcc, which a handler must not do */
    (void)sigaction(SIGTRAP, &(struct sigaction){.sa_handler = on_trap}, NULL);
    limit_s = seconds != NULL ? strtol(seconds, NULL, 10) : DEFAULT_S;
    create_timer();
    (void)pthread_atfork(NULL, NULL, create_timer);
}
