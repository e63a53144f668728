/* message.h - the tool's messages on standard error: sentences or, with --json-log, JSON
 * objects. */
#ifndef CLI_MESSAGE_H
#define CLI_MESSAGE_H

#include <ddblock/ddblock.h>
#include <stdbool.h>

#include "base/callback.h"

/* The events. Each has a name for --json-log, a severity, and an audience that says when it is
 * printed. ALWAYS: in every case. MOSTLY: except with --quiet. VERBOSELY: only with --verbose or
 * --json-log. PROGRAMS: only with --json-log, since people get the same information from the
 * library's log. */
#define MESSAGE_MAP(X)                                                                             \
    X(ERROR, "error", ERROR, ALWAYS)                                                               \
    X(WARNING, "warning", WARNING, ALWAYS)    /* the program continues */                          \
    X(TROUBLE, "library", WARNING, MOSTLY)    /* a warning from the library */                     \
    X(WAITING, "waiting", INFO, VERBOSELY)    /* a holder was seen */                              \
    X(STILL_WAITING, "waiting", INFO, MOSTLY) /* repeated during a long wait */                    \
    X(LONG_WAIT, "waiting", INFO, ALWAYS)     /* minutes beyond --wait, for a dead holder */       \
    X(ACQUIRED, "acquired", INFO, PROGRAMS)                                                        \
    X(TAKEN_OVER, "taken-over", WARNING, VERBOSELY) /* from a dead holder */                       \
    X(NOT_ACQUIRED, "not-acquired", INFO, MOSTLY)                                                  \
    X(BLOCKED, "not-acquired", INFO, ALWAYS)   /* by a holder that looks dead */                   \
    X(DONE, "done", INFO, MOSTLY)              /* there is nothing to do in this period */         \
    X(SKIPPED, "done", INFO, ALWAYS)           /* as DONE, but printed even with --quiet */        \
    X(CANCELLED, "cancelled", INFO, VERBOSELY) /* the wait was ended, as by a signal */            \
    X(STARTED, "started", INFO, VERBOSELY)     /* the command */                                   \
    X(ENDED, "ended", INFO, VERBOSELY)         /* the command */                                   \
    X(SIGNAL, "signal", INFO, VERBOSELY)       /* a signal was received or passed on */            \
    X(STOPPED, "stopped", WARNING, MOSTLY)                                                         \
    X(STOPPING, "stopping", INFO, MOSTLY)  /* the job is slow to end */                            \
    X(MAX_HOLD, "max-hold", ERROR, ALWAYS) /* the job has run for too long */                      \
    X(AT_RISK, "at-risk", WARNING, ALWAYS) /* the lock is about to be lost */                      \
    X(LAPSED, "lapsed", WARNING, ALWAYS)   /* the lease ended during a suspend */                  \
    X(REGAINED, "regained", INFO, ALWAYS)  /* a lapsed lock is held again */                       \
    X(LOST, "lost", ERROR, ALWAYS)                                                                 \
    X(RELEASED, "released", INFO, PROGRAMS)                                                        \
    X(KEPT, "kept", ERROR, ALWAYS)         /* after a crash, or --keep-on-failure */               \
    X(IN_DOUBT, "in-doubt", ERROR, ALWAYS) /* the lock may still be held */                        \
    X(LIBRARY, "library", INFO, VERBOSELY) /* a line of the library's log */

enum message_event {
#define MESSAGE_ENUM(name, text, level, audience) MESSAGE_##name,
    MESSAGE_MAP(MESSAGE_ENUM)
#undef MESSAGE_ENUM
};

struct message_options {
    bool quiet;
    bool verbose; /* also adds the time to each line */
    bool json;
    const char *lock; /* for JSON events; NULL: not known yet */
    const char *sort;
};

/* Sets the options. Call it before there is a second thread. The strings must stay valid. */
void message_setup(const struct message_options *options);

/* Sets the lock that JSON events name. Any thread may call it. The strings must stay valid. */
void message_set_lock(const char *lock, const char *sort);

/* Sets the token that JSON events show; 0: none. Any thread may call it. */
void message_set_token(uint64_t token);

/* Sets the slot that JSON events show for a lock with a limit; 0: none. Any thread may call it. */
void message_set_slot(uint32_t slot);

/* True if events of that kind are reported. */
bool message_is_told(enum message_event event);

/* Reports an event, in one sentence. */
void say_event(enum message_event event, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* Reports an error, as MESSAGE_ERROR. */
void say(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* From now on a separate thread writes the lines. Commands that acquire or release locks need this,
 * so that a blocked standard error cannot delay a release, a signal or a heartbeat. Call it before
 * there is a second thread. */
void say_in_background(void);

/* Waits up to a second until all lines are written. Call it before the process ends or stops. */
void message_finish(void);

/* Overwrites the terminal's current line, without ending it; "" clears it. The text must fit in 4
 * KiB. */
void say_over(const char *text);

/* Prints a line of the library's log. This is a ddblock_topic_log_function, and ignores user. */
void message_log(void *user, ddblock_log_level level, ddblock_log_topic topic, const char *message);

enum { UTC_TIME_SIZE = sizeof("-2147483648-01-01T00:00:00.000Z") };

/* Writes the time as 2026-11-25T10:00:00.123Z, or "?" if it is out of range. Returns target, which
 * has UTC_TIME_SIZE bytes. */
char *utc_time(char *target, int64_t unix_ms);

#endif
