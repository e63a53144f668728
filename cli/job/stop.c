/* stop.c - passing signals on to the job, and what follows when one asks it to end. */
#include "job/stop.h"

#include <signal.h>
#include <string.h>

#include "job/other_process.h"
#include "output/exit.h"
#include "output/message.h"

/* One request to stop often arrives twice: timeout(1) signals its child and then its group, and
 * systemd signals an outer ddblock and an inner one. Signals this close together count as one. */
enum { SAME_REQUEST_MS = 250 };

/* No message is printed about a job that ends within this time. */
enum { MOMENT_MS = 1000 };

/* A command that goes on for this long after SIGHUP or SIGQUIT has survived it. This is far more
 * than service managers allow for a drain, since a mistake would release the lock too early. */
enum { SURVIVED_MS = 10 * 60 * 1000 };

static bool always_stops(int signal)
{
    return signal == SIGTERM || signal == SIGINT;
}

/* To a service, SIGHUP means reload, and SIGWINCH may mean stop, as it does to Apache. */
static bool may_stop(const struct stop *stop, int signal)
{
    return always_stops(signal) || signal == SIGQUIT ||
           signal == (stop->service ? SIGWINCH : SIGHUP);
}

/* True for the second copy of a signal that was sent to both ddblock and the keeper. */
static bool is_copy(struct stop *stop, int signal, bool from_keeper, int64_t now_ms)
{
    struct arrival *last = &stop->arrivals[signal];
    bool copy =
        last->at_ms != 0 && last->from_keeper != from_keeper && now_ms - last->at_ms < MOMENT_MS;

    *last = (struct arrival){copy ? 0 : now_ms, from_keeper};
    return copy;
}

/* If this counted as a stop signal, the rest of the job would get no SIGTERM and no SIGKILL, and
 * would keep the lock without its command. */
static bool is_reload_after_crash(const struct child *child, int signal)
{
    int end_signal = child->state->ended ? child_end_signal(child) : 0;

    return !always_stops(signal) && end_signal != 0 && end_signal != signal;
}

bool stop_pass_signal(struct stop *stop, const struct child *child, int signal, pid_t sender)
{
    int64_t now_ms = boot_clock_ms();
    bool stops = always_stops(signal) || /* resizing a window must never kill the job */
                 (child->state->ended && may_stop(stop, signal) && signal != SIGWINCH);

    if (is_copy(stop, signal, sender != 0 && sender == child->keeper, now_ms)) {
        return false;
    }
    if (stops && stop->since_ms != 0 && now_ms - stop->since_ms >= SAME_REQUEST_MS) {
        return true;
    }
    if (is_reload_after_crash(child, signal)) {
        stops = false;
    }
    if (signal != SIGWINCH) {
        say_event(MESSAGE_SIGNAL, "SIG%s: passed on to the command", sigabbrev_np(signal));
    }
    if (may_stop(stop, signal) && !always_stops(stop->signal)) {
        stop->signal = signal;
        stop->signal_ms = now_ms;
    }
    if (stops) {
        stop->crashed = false; /* the same request has reached the command before us */
    }
    if (stops && !stop->service) {
        tree_signal(child->tree, TREE_OWN, signal);
    } else {
        if (may_stop(stop, signal)) {
            tree_remember(child->tree);
        }
        if (stop->service) {
            child_signal(child, signal);
        } else {
            tree_signal(child->tree, TREE_GROUP, signal);
        }
    }
    if (stops && stop->since_ms == 0) {
        stop->since_ms = boot_clock_ms();
    }
    return false;
}

/* The signal that a terminal has sent to the command's group, to judge by its status; 0: none. */
static int terminal_signal(const struct child *child)
{
    int signal = child_status(child) - EXIT_SIGNAL;

    return signal == SIGINT || signal == SIGQUIT || signal == SIGHUP ? signal : 0;
}

/* The stop signal that the command may have obeyed; 0: none. A service may drain for any time. */
static int obeyed_signal(const struct stop *stop, const struct child *child, bool had_terminal)
{
    if (stop->signal != 0 && (always_stops(stop->signal) || stop->service ||
                              boot_clock_ms() - stop->signal_ms < SURVIVED_MS)) {
        return stop->signal;
    }
    return had_terminal ? terminal_signal(child) : 0;
}

bool stop_follow_command(struct stop *stop, const struct child *child, bool had_terminal)
{
    int to_group = obeyed_signal(stop, child, had_terminal);
    int end_signal = child_end_signal(child);

    if (to_group == 0 && end_signal == 0) {
        return false;
    }
    if (stop->since_ms != 0 || child->state->alone) {
        return true;
    }
    stop->crashed =
        end_signal != 0 && end_signal != to_group && !(had_terminal && terminal_signal(child) != 0);
    if (stop->crashed) {
        tree_signal(child->tree, TREE_OWN, SIGTERM);
    } else if (!stop->service) {
        tree_signal(child->tree, TREE_OTHERS, to_group);
    }
    stop->since_ms = boot_clock_ms();
    return true;
}

int64_t stop_grace_left_ms(const struct stop *stop, int64_t grace_ms)
{
    return stop->crashed ? stop->since_ms + grace_ms - boot_clock_ms() : INT64_MAX;
}

int64_t stop_tell(struct stop *stop, const struct child *child, const char *shown)
{
    int64_t left_ms = stop->since_ms + MOMENT_MS - boot_clock_ms();
    char processes[TREE_TEXT_SIZE];

    if (stop->since_ms == 0 || stop->told) {
        return INT64_MAX;
    }
    if (left_ms > 0) {
        return left_ms;
    }
    stop->told = true;
    say_event(
        MESSAGE_STOPPING,
        "%s is kept until the job has ended: waiting for %s; another SIGTERM or ^C kills them",
        shown, tree_text(child->tree, processes));
    return INT64_MAX;
}
