/* child.c - the command that runs under the lock, as ddblock sees it through the keeper. */
#include "supervisor/child.h"

#include <errno.h>
#include <signal.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/status.h"
#include "output/exit.h"
#include "process/process_table.h"

/* Returns the command's pid as soon as it has its process group, or -errno. */
static pid_t wait_for_command(struct child *child)
{
    sigset_t set;

    (void)sigemptyset(&set);
    (void)sigaddset(&set, SIGCHLD);
    while (child->shared->command == 0 && child->keeper != 0) {
        (void)sigwaitinfo(&set, NULL);
        child_reap(child);
    }
    return child->shared->command != 0 ? child->shared->command : -ESRCH;
}

/* Returns the command's pid, or -errno. */
static pid_t start(struct child *child, const struct keeper_options *options, struct events *events)
{
    int64_t uptime_ms = duration_to_ms(instant_until((struct instant){0}, clock_now()));
    pid_t self = getpid();
    pid_t keeper;

    child->adopts = tree_adopt_orphans();
    child->shared->tree.start = (uint64_t)(uptime_ms * sysconf(_SC_CLK_TCK) / 1000);
    keeper = fork();
    if (keeper == 0) {
        keeper_run(options, child->shared, events, self);
    }
    if (keeper < 0) {
        return -errno;
    }
    child->keeper = keeper;
    return wait_for_command(child);
}

ddblock_status child_start(struct child *child, const struct keeper_options *options,
                           struct events *events, struct instant lease_ends, ddblock_error *error)
{
    *child = (struct child){.shared = shared_create(lease_ends)};
    if (child->shared == NULL) {
        return status_set(error, DDBLOCK_NO_MEMORY, "out of memory");
    }
    child->pid = start(child, options, events);
    if (child->pid < 0) {
        (void)status_set(error, DDBLOCK_INTERNAL, "cannot start a process for the command: %s",
                         strerror(-child->pid));
        child_finish(child, false);
        return DDBLOCK_INTERNAL;
    }
    return DDBLOCK_OK;
}

static void replace_keeper(struct child *child)
{
    child->shared->tree.root = process_table_self();
    child->shared->tree.adopts = child->adopts;
}

void child_reap(struct child *child)
{
    struct shared *shared = child->shared;
    int status = 0;

    if (child->keeper != 0 && waitpid(child->keeper, &status, WNOHANG | WUNTRACED) > 0) {
        if (WIFSTOPPED(status)) {
            (void)kill(child->keeper, SIGCONT); /* only the keeper can report the command's end */
        } else {
            child->keeper = 0;
        }
        if (child->keeper == 0) {
            if (!shared->tree.gone) {
                replace_keeper(child);
            }
            /* Report the command as killed, unless it had ended already. On Linux, the wait status
             * of a process that a signal killed is that signal's number. */
            shared->wait_status = shared->ended ? shared->wait_status : SIGKILL;
            shared->ended = true;
        }
    }
    events_reap_orphans(child->keeper);
    if (child->keeper == 0 && !shared->tree.gone) {
        (void)tree_drop_empty_group(&shared->tree); /* at once, before the group's id is reused */
    }
}

void child_plan_kill(const struct child *child, struct instant at)
{
    struct instant before = atomic_exchange(&child->shared->kill_at, at);

    if (instant_before(at, before) && child->keeper != 0) {
        (void)kill(child->keeper, SIGCHLD); /* this only wakes the keeper */
    }
}

bool child_tree_is_gone(const struct child *child)
{
    struct shared *shared = child->shared;
    siginfo_t info = {0};

    if (!shared->ended || shared->tree.gone) {
        return shared->tree.gone;
    }
    if (child->keeper == 0) {
        return tree_drop_empty_group(&shared->tree) && !tree_lives(&shared->tree);
    }
    /* If the keeper has just been killed, its children have a new parent, and a search among its
     * descendants finds nothing. So the answer is false until child_reap has made ddblock the root
     * of the search. */
    return !tree_lives(&shared->tree) &&
           waitid(P_PID, (id_t)child->keeper, &info, WEXITED | WNOHANG | WNOWAIT) == 0 &&
           info.si_pid == 0;
}

int child_end_signal(const struct child *child)
{
    int status = child->shared->wait_status;

    return WIFSIGNALED(status) ? WTERMSIG(status) : 0;
}

int child_status(const struct child *child)
{
    int status = child->shared->wait_status;

    return WIFSIGNALED(status) ? EXIT_SIGNAL + WTERMSIG(status) : WEXITSTATUS(status);
}

void child_finish(struct child *child, bool rest_may_run)
{
    struct shared *shared = child->shared;

    if (child->keeper != 0) {
        (void)kill(child->keeper, SIGKILL);
        (void)waitpid(child->keeper, NULL, 0);
    }
    if (rest_may_run && shared->froze && !shared->tree.gone) {
        replace_keeper(child);
        (void)tree_drop_empty_group(&shared->tree);
        tree_signal(&shared->tree, TREE_OWN, SIGCONT);
    }
    shared_destroy(shared);
    *child = (struct child){0};
}
