/* reaper.c - runs a test, and fails it if it leaves a process behind: reaper COMMAND…
 *
 * As a subreaper (prctl(2), PR_SET_CHILD_SUBREAPER), it inherits the test's orphans, whatever their
 * session, user or environment. So the test has left nothing exactly when this process has no
 * children. Finally it prints the CPU time of all the test's processes. */
#include <dirent.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

enum {
    GRACE_MS = 10000, /* for a process that is about to end, on a busy machine */
    KILL_MS = 200,
    KILL_ROUNDS_MAX = 50, /* we may not be allowed to kill another user's process */
    POLL_MS = 10,
    STATUS_SKIPPED = 77,
};

/* Reaps orphans meanwhile, as init would. Returns the test's status as a shell reports it. */
static int wait_for_test(pid_t test, const char *name)
{
    int status = 0;

    for (pid_t ended = 0; ended != test;) {
        ended = waitpid(-1, &status, __WALL);
        if (ended < 0) {
            perror("waitpid");
            return EXIT_FAILURE;
        }
    }
    if (WIFSIGNALED(status)) {
        psignal(WTERMSIG(status), name);
        return 128 + WTERMSIG(status);
    }
    return WEXITSTATUS(status);
}

static bool childless_within(int limit_ms)
{
    for (int waited_ms = 0; waited_ms < limit_ms;) {
        pid_t ended = waitpid(-1, NULL, WNOHANG | __WALL);

        if (ended < 0) {
            return true;
        }
        if (ended == 0) {
            (void)usleep(POLL_MS * 1000);
            waited_ms += POLL_MS;
        }
    }
    return false;
}

static void print_process(const char *label, pid_t pid)
{
    char path[64];
    char command[240];
    size_t size = 0;
    FILE *file = NULL;

    (void)snprintf(path, sizeof(path), "/proc/%d/cmdline", pid);
    file = fopen(path, "r");
    if (file != NULL) {
        size = fread(command, 1, sizeof(command), file);
        (void)fclose(file);
    }
    (void)printf("\n%s: %d ", label, pid);
    for (size_t i = 0; i < size; i++) {
        (void)putchar(command[i] == '\0' || command[i] == '\n' ? ' ' : command[i]);
    }
}

/* waitpid returns 0 only for a living child, whose id cannot be reused until we have reaped it. The
 * children of a killed process become ours, and the next round finds them. */
static void kill_children(const char *label)
{
    DIR *processes = opendir("/proc");
    const struct dirent *entry = NULL;

    if (processes == NULL) {
        perror("/proc");
        return;
    }
    while ((entry = readdir(processes)) != NULL) {
        pid_t pid = (pid_t)strtol(entry->d_name, NULL, 10);

        if (pid > 0 && waitpid(pid, NULL, WNOHANG | __WALL) == 0) {
            print_process(label, pid);
            (void)kill(pid, SIGKILL);
        }
    }
    (void)closedir(processes);
}

static void kill_descendants(const char *label)
{
    int rounds = 0;

    do {
        kill_children(label);
    } while (!childless_within(KILL_MS) && ++rounds < KILL_ROUNDS_MAX);
}

static double seconds(struct timeval time)
{
    return (double)time.tv_sec + (double)time.tv_usec / 1e6;
}

int main(int argc, char **argv)
{
    struct rusage used = {0};
    int status = 0;
    pid_t test = 0;

    if (argc < 2) {
        (void)fputs("usage: reaper COMMAND…\n", stderr);
        return EXIT_FAILURE;
    }
    /* QEMU 7.2 refuses this call, and packagers run the offline tests under it. */
    if (prctl(PR_SET_CHILD_SUBREAPER, 1) != 0) {
        perror("reaper: cannot look for leftover processes");
    }
    test = fork();
    if (test < 0) {
        perror("reaper");
        return EXIT_FAILURE;
    }
    if (test == 0) {
        (void)execvp(argv[1], &argv[1]);
        perror(argv[1]);
        _exit(127);
    }
    (void)signal(SIGINT, SIG_IGN); /* after ^C, the test tears down, and then we clean up */
    (void)signal(SIGPIPE, SIG_IGN);
    status = wait_for_test(test, argv[1]);
    if (!childless_within(GRACE_MS)) {
        /* A case that has failed may not have reached its clean-up. That is no second fault. */
        bool failed = status != EXIT_SUCCESS && status != STATUS_SKIPPED;

        kill_descendants(failed ? "Killed after the failure" : "LEFT BEHIND");
        status = EXIT_FAILURE;
    }
    (void)getrusage(RUSAGE_CHILDREN, &used);
    (void)printf("\nCPU seconds: %.1f\n", seconds(used.ru_utime) + seconds(used.ru_stime));
    return status;
}
