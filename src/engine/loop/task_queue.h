/* task_queue.h - tasks whose requests wait until the backend has capacity, oldest first. */
#ifndef ENGINE_LOOP_TASK_QUEUE_H
#define ENGINE_LOOP_TASK_QUEUE_H

#include <assert.h>

#include "engine/loop/task.h"

struct task_queue {
    struct task *first;
    struct task *last;
};

static inline void task_queue_add(struct task_queue *queue, struct task *task)
{
    assert(task->next_queued == NULL);
    if (queue->last != NULL) {
        queue->last->next_queued = task;
    } else {
        queue->first = task;
    }
    queue->last = task;
}

/* Returns NULL if the queue is empty. */
static inline struct task *task_queue_take(struct task_queue *queue)
{
    struct task *task = queue->first;

    if (task != NULL) {
        queue->first = task->next_queued;
        if (queue->first == NULL) {
            queue->last = NULL;
        }
        task->next_queued = NULL;
    }
    return task;
}

/* Takes out a task that is in the queue. */
static inline void task_queue_remove(struct task_queue *queue, struct task *task)
{
    struct task **link = &queue->first;
    struct task *previous = NULL;

    while (*link != task) {
        previous = *link;
        link = &previous->next_queued;
    }
    *link = task->next_queued;
    if (queue->last == task) {
        queue->last = previous;
    }
    task->next_queued = NULL;
}

#endif
