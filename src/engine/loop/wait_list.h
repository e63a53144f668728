/* wait_list.h - the acquisitions of one client for the same lock, in order.
 *
 * The first task in a list acquires, holds and releases; the others wait behind it and send
 * nothing. So only one task polls, however many wait. The waiters are served in order, and a
 * release passes the lock on at once. The lists are in a hash table, by the scope and name of their
 * tasks. */
#ifndef ENGINE_LOOP_WAIT_LIST_H
#define ENGINE_LOOP_WAIT_LIST_H

#include "engine/loop/task.h"

struct wait_list;

struct wait_lists {
    struct wait_list **buckets;
    size_t bucket_count; /* 0, or a power of two */
    size_t count;
    uint64_t seed;
};

/* seed makes the order of buckets unpredictable. */
void wait_lists_init(struct wait_lists *lists, uint64_t seed);

/* Frees the lists. It does not touch tasks that are still in one, as happens in a forked child. */
void wait_lists_finish(struct wait_lists *lists);

/* Appends the task to its list, and returns the first task of that list, which may be the task
 * itself. Returns NULL if there is no memory; the task is then in no list. */
struct task *wait_lists_join(struct wait_lists *lists, struct task *task);

/* Returns the first task of the list to which this task would belong, or NULL if that list is
 * empty. */
struct task *wait_lists_first(struct wait_lists *lists, const struct task *task);

/* If the task is first in its list, moves the newest task of that list to the second place. Only
 * tasks with a hard timeout are passed, so the first one without counts as the newest. */
void wait_list_advance_newest(struct task *task);

/* A list remembers when one of its tasks last held the lock. Before any has, that is long ago. */
void wait_list_note_held(struct wait_list *list, struct instant now);
struct instant wait_list_held_until(const struct wait_list *list);

/* Removes the task from its wait list, if it is in one. If the task was first, returns the new
 * first task; otherwise returns NULL. */
struct task *wait_lists_leave(struct wait_lists *lists, struct task *task);

#endif
