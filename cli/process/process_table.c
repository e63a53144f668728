/* process_table.c - the processes of the machine, as /proc shows them. */
#include "process/process_table.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdalign.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

enum {
    CHILDREN_SIZE = 1024,
    STATUS_SIZE = 16384, /* enough for a user with a thousand groups, which are listed first */
    STANDARD_SIGNALS = 31,
    PATH_SIZE = 48,
    FIRST_CAPACITY = 1024,
    /* The directory is read only about thirty entries at a time, so that the listing still includes
     * processes that start while it is being read. */
    NAMES_SIZE = 1024,
};

pid_t process_table_self(void)
{
    char number[PATH_SIZE] = "";

    (void)!readlink("/proc/self", number, sizeof(number) - 1);
    return (pid_t)strtol(number, NULL, 10);
}

/* True if the error means that the process has ended, or that /proc is missing or hides it
 * (proc(5), hidepid). Any other error, such as a lack of descriptors or memory, says nothing about
 * the process. */
static bool means_absent(int error)
{
    return error == ENOENT || error == ESRCH || error == EACCES || error == EPERM;
}

bool process_entry_signal(const struct process_entry *entry, int signal)
{
    struct process_entry now = {0};
    char path[PATH_SIZE];
    bool allowed = true;
    int fd;

    /* Zombies are skipped, because a tree that forks all the time creates zombies faster than we
     * could signal them on a busy machine. A process whose first thread has ended looks like a
     * zombie too, but has more threads. */
    if (process_entry_has_ended(entry) && entry->threads <= 1) {
        return true;
    }
    /* pidfd_send_signal(2) takes an open directory in /proc, which never comes to refer to another
     * process. So the start time is compared after the directory was opened. Linux before 5.1 and
     * some sandboxes lack the call. */
    (void)snprintf(path, sizeof(path), "/proc/%d", (int)entry->pid);
    fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (process_entry_read(entry->pid, &now) && now.start == entry->start &&
        syscall(SYS_pidfd_send_signal, fd, signal, NULL, 0) != 0 && errno != ESRCH) {
        allowed =
            process_table_self() == getpid() && (kill(entry->pid, signal) == 0 || errno == ESRCH);
    }
    if (fd >= 0) {
        (void)close(fd);
    }
    return allowed;
}

/* proc(5), /proc/pid/status: ShdPnd and SigIgn are masks in hexadecimal, whose lowest bit is
 * signal 1. */
static bool read_signals(pid_t pid, const char *label, sigset_t *ret_set)
{
    char path[PATH_SIZE];
    char text[STATUS_SIZE];
    unsigned long long mask;
    const char *line;
    ssize_t size;
    int fd;

    (void)snprintf(path, sizeof(path), "/proc/%d/status", (int)pid);
    fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0) {
        return false;
    }
    size = read(fd, text, sizeof(text) - 1);
    (void)close(fd);
    text[size > 0 ? size : 0] = '\0';
    line = strstr(text, label);
    if (line == NULL) {
        return false;
    }
    mask = strtoull(line + strlen(label), NULL, 16);
    (void)sigemptyset(ret_set);
    for (int signal = 1; signal <= STANDARD_SIGNALS; signal++) {
        if ((mask >> (signal - 1) & 1) != 0) {
            (void)sigaddset(ret_set, signal);
        }
    }
    return true;
}

bool process_pending_signals(pid_t pid, sigset_t *ret_pending)
{
    return read_signals(pid, "\nShdPnd:", ret_pending);
}

bool process_ignores_signal(pid_t pid, int signal)
{
    sigset_t ignored;

    return read_signals(pid, "\nSigIgn:", &ignored) && sigismember(&ignored, signal) == 1;
}

/* Calls visit for each entry of the directory whose name is a number. Returns false, with errno, if
 * the directory cannot be read to its end. */
static bool each_number(const char *path, void (*visit)(void *user, pid_t number), void *user)
{
    alignas(struct dirent64) char names[NAMES_SIZE];
    int fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    ssize_t size;

    if (fd < 0) {
        return false;
    }
    while ((size = getdents64(fd, names, sizeof(names))) > 0) {
        for (ssize_t at = 0; at < size;) {
            const struct dirent64 *name = (const void *)(names + at);
            pid_t number = (pid_t)strtol(name->d_name, NULL, 10);

            if (number > 0) {
                visit(user, number);
            }
            at += name->d_reclen;
        }
    }
    (void)close(fd);
    errno = size < 0 ? EIO : 0;
    return size == 0;
}

static int open_children(pid_t pid, pid_t thread)
{
    char path[PATH_SIZE];

    (void)snprintf(path, sizeof(path), "/proc/%d/task/%d/children", (int)pid, (int)thread);
    return open(path, O_RDONLY | O_CLOEXEC);
}

bool process_table_lists_children(void)
{
    pid_t self = process_table_self();
    int fd = open_children(self, self);

    return fd >= 0 && close(fd) == 0;
}

struct children {
    pid_t parent;
    size_t listed;
    /* The last children read, in a circular buffer. The kernel lists the newest child last. */
    pid_t last[NEWEST_CHILDREN_MAX];
};

static void add_children(void *user, pid_t thread)
{
    struct children *children = user;
    char text[CHILDREN_SIZE];
    pid_t child = 0;
    ssize_t size;
    int fd = open_children(children->parent, thread);

    if (fd < 0) {
        return;
    }
    while ((size = read(fd, text, sizeof(text))) > 0) {
        for (ssize_t at = 0; at < size; at++) {
            if (text[at] != ' ') {
                child = 10 * child + (text[at] - '0');
            } else {
                children->last[children->listed++ % NEWEST_CHILDREN_MAX] = child;
                child = 0;
            }
        }
    }
    (void)close(fd);
}

size_t process_newest_children(const struct process_entry *parent, pid_t *ret_children,
                               size_t count_max)
{
    struct children children = {.parent = parent->pid};
    char path[PATH_SIZE];
    size_t count = 0;

    if (parent->threads > 1) {
        (void)snprintf(path, sizeof(path), "/proc/%d/task", (int)parent->pid);
        (void)each_number(path, add_children, &children);
    } else {
        add_children(&children, parent->pid);
    }
    while (children.listed > 0 && count < count_max && count < NEWEST_CHILDREN_MAX) {
        ret_children[count++] = children.last[--children.listed % NEWEST_CHILDREN_MAX];
    }
    return count;
}

/* Makes space for one more entry. False: there is no memory. */
static bool reserve(struct process_table *table)
{
    const size_t size = sizeof(*table->entries);
    size_t capacity = table->capacity > 0 ? 2 * table->capacity : FIRST_CAPACITY;
    void *entries;

    if (table->count < table->capacity) {
        return true;
    }
    entries = table->capacity > 0
                  ? mremap(table->entries, table->capacity * size, capacity * size, MREMAP_MAYMOVE)
                  : mmap(NULL, capacity * size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS,
                         -1, 0);
    if (entries == MAP_FAILED) {
        return false;
    }
    table->entries = entries;
    table->capacity = capacity;
    return true;
}

/* If process 1 is hidden, others may be too: proc(5), hidepid. */
bool process_table_shows_all(void)
{
    struct process_entry first = {0};

    return process_entry_read(1, &first);
}

static void add(void *user, pid_t pid)
{
    struct process_table *table = user;

    if (!reserve(table)) {
        table->failed = true;
    } else if (process_entry_read(pid, &table->entries[table->count])) {
        table->count++;
    } else {
        table->failed = table->failed || !means_absent(errno);
    }
}

void process_table_read(struct process_table *table)
{
    *table = (struct process_table){0};
    if (!each_number("/proc", add, table) && !means_absent(errno)) {
        table->failed = true;
    }
    table->complete = !table->failed && process_table_find(table, 1) != NULL;
}

/* An insertion sort, because qsort may allocate. The entries are sorted by pid, which is nearly the
 * order of age already. Processes that started in the same clock tick keep that order. */
void process_table_keep_members(struct process_table *table)
{
    struct process_entry *entries = table->entries;
    size_t kept = 0;

    for (size_t i = 0; i < table->count; i++) {
        struct process_entry entry = entries[i];

        if (entry.membership != 0) {
            size_t at = kept++;

            for (; at > 0 && entries[at - 1].start > entry.start; at--) {
                entries[at] = entries[at - 1];
            }
            entries[at] = entry;
        }
    }
    table->count = kept;
}

void process_table_finish(struct process_table *table)
{
    if (table->capacity > 0) {
        (void)munmap(table->entries, table->capacity * sizeof(*table->entries));
    }
    *table = (struct process_table){0};
}

static int compare(const void *pid, const void *entry)
{
    return *(const pid_t *)pid - ((const struct process_entry *)entry)->pid;
}

const struct process_entry *process_table_find(const struct process_table *table, pid_t pid)
{
    return table->count > 0
               ? bsearch(&pid, table->entries, table->count, sizeof(*table->entries), compare)
               : NULL;
}
