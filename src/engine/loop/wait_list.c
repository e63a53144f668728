/* wait_list.c - the acquisitions of one client that wait for the same lock. */
#include "engine/loop/wait_list.h"

#include <assert.h>
#include <stdlib.h>

#include "base/hash.h"

enum { BUCKETS_FIRST = 64 };

struct wait_list {
    uint64_t hash;
    struct list tasks;
    struct wait_list_news *news; /* NULL until a task has had to wait */
    struct list_link in_bucket;
};

static struct task *task_of(struct list_link *link)
{
    assert(link != NULL); /* a wait list is never empty */
    return LIST_ELEMENT(link, struct task, in_wait_list);
}

void wait_lists_init(struct wait_lists *lists, uint64_t seed)
{
    *lists = (struct wait_lists){.seed = seed};
}

void wait_lists_finish(struct wait_lists *lists)
{
    for (size_t i = 0; i < lists->bucket_count; i++) {
        LIST_EACH_SAFE (struct wait_list, list, &lists->buckets[i], in_bucket) {
            free(list->news);
            free(list);
        }
    }
    free(lists->buckets);
    *lists = (struct wait_lists){0};
}

static uint64_t hash_task(const struct wait_lists *lists, const struct task *task)
{
    struct bytes partition = task->name->partition.value;
    struct bytes sort = task->name->sort.value;
    uint64_t hash = hash_mix(lists->seed, &task->scope, sizeof(task->scope));

    hash = hash_mix(hash, partition.data, partition.size);
    return hash_mix(hash, sort.data, sort.size);
}

static bool is_same_lock(const struct task *a, const struct task *b)
{
    return a->scope == b->scope && a->limit == b->limit &&
           lock_key_equal(&a->name->partition, &b->name->partition) &&
           lock_key_equal(&a->name->sort, &b->name->sort);
}

static struct list *bucket_of(struct wait_lists *lists, uint64_t hash)
{
    return &lists->buckets[(hash ^ (hash >> 32)) & (lists->bucket_count - 1)];
}

/* Doubles the number of buckets once there are as many lists as buckets. If memory is short, the
 * old buckets stay in use. */
static bool grow(struct wait_lists *lists)
{
    size_t old_count = lists->bucket_count;
    size_t count = old_count > 0 ? old_count * 2 : BUCKETS_FIRST;
    struct list *old = lists->buckets;
    struct list *buckets;

    if (lists->count < old_count) {
        return true;
    }
    buckets = calloc(count, sizeof(*buckets));
    if (buckets == NULL) {
        return old != NULL;
    }
    lists->buckets = buckets;
    lists->bucket_count = count;
    for (size_t i = 0; i < old_count; i++) {
        LIST_EACH_SAFE (struct wait_list, list, &old[i], in_bucket) {
            list_prepend(bucket_of(lists, list->hash), &list->in_bucket);
        }
    }
    free(old);
    return true;
}

static struct wait_list *find(struct wait_lists *lists, uint64_t hash, const struct task *task)
{
    LIST_EACH (struct wait_list, list, bucket_of(lists, hash), in_bucket) {
        if (list->hash == hash && is_same_lock(task_of(list->tasks.first), task)) {
            return list;
        }
    }
    return NULL;
}

static struct wait_list *create(struct wait_lists *lists, uint64_t hash)
{
    struct wait_list *list = calloc(1, sizeof(*list));

    if (list != NULL) {
        list->hash = hash;
        list_prepend(bucket_of(lists, hash), &list->in_bucket);
        lists->count++;
    }
    return list;
}

struct task *wait_lists_join(struct wait_lists *lists, struct task *task)
{
    uint64_t hash = hash_task(lists, task);
    struct wait_list *list;

    assert(task->wait_list == NULL);
    if (!grow(lists)) {
        return NULL;
    }
    list = find(lists, hash, task);
    if (list == NULL) {
        list = create(lists, hash);
    }
    if (list == NULL) {
        return NULL;
    }
    task->wait_list = list;
    list_append(&list->tasks, &task->in_wait_list);
    return task_of(list->tasks.first);
}

struct task *wait_lists_first(struct wait_lists *lists, const struct task *task)
{
    struct wait_list *list =
        lists->bucket_count > 0 ? find(lists, hash_task(lists, task), task) : NULL;

    return list != NULL ? task_of(list->tasks.first) : NULL;
}

struct wait_list_news *wait_list_keep_news(struct wait_list *list)
{
    assert(list->news == NULL);
    list->news = malloc(sizeof(*list->news));
    if (list->news != NULL) {
        *list->news =
            (struct wait_list_news){.busy_at = INSTANT_LONG_AGO, .asked_at = INSTANT_NEVER};
    }
    return list->news;
}

struct wait_list_news *wait_list_news(const struct wait_list *list)
{
    return list != NULL ? list->news : NULL;
}

/* Moves the task that should go next to the front: see wait_list_news.needed_until. */
static void choose_first(struct wait_list *list)
{
    struct list_link *link = list->tasks.first;

    while (link->next != NULL &&
           instant_before(task_of(link)->hard_timeout_at, list->news->needed_until)) {
        link = link->next;
    }
    list_remove(&list->tasks, link);
    list_prepend(&list->tasks, link);
}

static void destroy(struct wait_lists *lists, struct wait_list *list)
{
    list_remove(bucket_of(lists, list->hash), &list->in_bucket);
    lists->count--;
    free(list->news);
    free(list);
}

struct task *wait_lists_leave(struct wait_lists *lists, struct task *task)
{
    struct wait_list *list = task->wait_list;
    bool was_first;

    if (list == NULL) {
        return NULL;
    }
    was_first = task_of(list->tasks.first) == task;
    list_remove(&list->tasks, &task->in_wait_list);
    task->wait_list = NULL;
    if (list_is_empty(&list->tasks)) {
        destroy(lists, list);
        return NULL;
    }
    if (was_first && list->news != NULL) {
        choose_first(list);
    }
    return was_first ? task_of(list->tasks.first) : NULL;
}
