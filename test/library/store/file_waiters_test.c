/* file_waiters_test.c - more waiters than fit the front. Each has its own store, as a process
 * would. */
#include "support/testing.h"

#include <dirent.h>
#include <limits.h>
#include <semaphore.h>
#include <stdio.h>
#include <unistd.h>

#include "base/random.h"
#include "store/file/waiters.h"
#include "store/open.h"
#include "support/temp_dir.h"

enum { HOLDER, LAST = FRONT_PLACES + 1, STORES, TAG = 1 };

static const struct lock_id id = {.partition = {DDBLOCK_KEY_STRING, {(const uint8_t *)"a", 1}}};
static const struct lock_id other = {.partition = {DDBLOCK_KEY_STRING, {(const uint8_t *)"b", 1}}};

static struct backend *stores[STORES];
static sem_t changed[STORES];
static uint8_t limit;
static struct guid held; /* by the last acquisition that succeeded */

static int count_descriptors(void)
{
    DIR *directory = opendir("/proc/self/fd");
    int count = 0;

    while (readdir(directory) != NULL) {
        count++;
    }
    (void)closedir(directory);
    return count;
}

static atomic_bool slow; /* a call takes long enough for its store to be closed meanwhile */
static atomic_int closed_during_call;

static void post(void *user)
{
    int before = atomic_load(&slow) ? count_descriptors() : 0;

    (void)sem_post(user);
    if (before > 0) {
        (void)usleep(200000);
        closed_during_call += before - count_descriptors();
    }
}

static struct outcome ask(size_t who, enum request_kind kind, const struct lock_id *slot,
                          const struct lock_id *name)
{
    struct request request = {.kind = kind,
                              .lease_ms = 600000,
                              .waiter_limit = limit,
                              .give_up_at = INSTANT_NEVER,
                              .mine = {held},
                              .mine_count = 1};
    const struct submission submission = {
        .tag = TAG, .id = slot, .name = name, .owner = "o", .request = &request};
    const struct store_reply *reply;

    assert_true(random_fill(&request.fresh, sizeof(request.fresh)));
    backend_submit(stores[who], &submission);
    while ((reply = backend_take_reply(stores[who])) == NULL) {
        backend_wait(stores[who], INSTANT_NEVER);
    }
    if (reply->outcome.kind == OUTCOME_APPLIED) {
        held = request.fresh;
    }
    return reply->outcome;
}

static bool is_behind(size_t who)
{
    return ask(who, REQUEST_READ, &id, &id).record.will_be_woken;
}

/* All places are taken, and LAST has none. */
static int set_up(void **state)
{
    ddblock_file_options options;

    assert_int_equal(temp_dir_set_up(state), 0);
    limit = 1;
    ddblock_file_options_init(&options);
    options.path = ((struct temp_dir *)*state)->file;
    for (size_t i = 0; i < STORES; i++) {
        assert_int_equal(sem_init(&changed[i], 0, 0), 0);
        assert_int_equal(backend_file_open(&options, &stores[i], NULL), DDBLOCK_OK);
        stores[i]->changed = post;
        stores[i]->changed_user = &changed[i];
        assert_int_equal(ask(i, REQUEST_ACQUIRE, &id, &id).record.will_be_woken, i == LAST);
    }
    return 0;
}

static int tear_down(void **state)
{
    for (size_t i = 0; i < STORES; i++) {
        if (stores[i] != NULL) {
            backend_destroy(stores[i], false);
        }
    }
    return temp_dir_tear_down(state);
}

static void all_ahead_give_up(void)
{
    for (size_t i = 1; i < LAST; i++) {
        backend_drop_tag(stores[i], TAG, &id);
    }
    assert_int_equal(sem_wait(&changed[LAST]), 0);
}

TEST_WITH(a_waiter_is_woken_for_its_place_and_then_watches_the_holder, set_up, tear_down)
{
    assert_true(is_behind(LAST));
    assert_false(is_behind(1));
    backend_subscribe(stores[LAST], TAG, &id, NULL);
    all_ahead_give_up();
    assert_false(is_behind(LAST));
    backend_subscribe(stores[LAST], TAG, &id, NULL);
    assert_int_not_equal(sem_trywait(&changed[LAST]), 0);
    backend_drop_tag(stores[HOLDER], TAG, &id);
    assert_int_equal(sem_wait(&changed[LAST]), 0);
}

TEST_WITH(a_place_that_came_after_the_last_reply_is_reported_again, set_up, tear_down)
{
    all_ahead_give_up();
    backend_subscribe(stores[LAST], TAG, &id, NULL);
    assert_int_equal(sem_trywait(&changed[LAST]), 0);
}

/* None of them follows the holder's entry, so only the futex can have woken them. */
TEST_WITH(a_release_wakes_the_whole_front_and_nobody_else, set_up, tear_down)
{
    for (size_t i = 1; i < LAST; i++) {
        while (sem_trywait(&changed[i]) != 0) { /* its thread may not have been asleep yet */
            assert_int_equal(ask(HOLDER, REQUEST_RELEASE, &id, &id).kind, OUTCOME_APPLIED);
            assert_int_equal(ask(HOLDER, REQUEST_ACQUIRE, &id, &id).kind, OUTCOME_APPLIED);
        }
    }
    assert_int_not_equal(sem_trywait(&changed[LAST]), 0);
}

TEST_WITH(whichever_place_is_free_is_taken, set_up, tear_down)
{
    for (size_t i = LAST - 1; i > HOLDER; i--) {
        backend_drop_tag(stores[i], TAG, &id);
        assert_int_equal(sem_wait(&changed[i + 1]), 0);
        assert_false(is_behind(i + 1));
        assert_true(is_behind(i));
    }
}

TEST_WITH(waiters_survive_the_truncation_of_their_futexes, set_up, tear_down)
{
    char life[300];

    (void)snprintf(life, sizeof(life), "%s-life", ((struct temp_dir *)*state)->file);
    assert_int_equal(truncate(life, 0), 0);
    assert_int_equal(ask(HOLDER, REQUEST_RELEASE, &id, &id).kind, OUTCOME_APPLIED);
    all_ahead_give_up();
}

/* The engine's changed() writes to one of them. */
TEST_WITH(a_store_closes_no_descriptor_while_it_calls_changed, set_up, tear_down)
{
    backend_drop_tag(stores[LAST], TAG, &id);
    backend_subscribe(stores[1], TAG, &id, NULL);
    atomic_store(&slow, true);
    backend_drop_tag(stores[HOLDER], TAG, &id);
    assert_int_equal(sem_wait(&changed[1]), 0);
    backend_destroy(stores[1], false);
    stores[1] = NULL;
    atomic_store(&slow, false);
    assert_int_equal(closed_during_call, 0);
}

TEST_WITH(a_new_holder_leaves_its_place, set_up, tear_down)
{
    assert_int_equal(ask(1, REQUEST_ACQUIRE, &other, &id).kind, OUTCOME_APPLIED);
    assert_int_equal(sem_wait(&changed[LAST]), 0);
    assert_false(is_behind(LAST));
}

TEST_WITH(a_store_that_is_closed_leaves_its_place, set_up, tear_down)
{
    backend_destroy(stores[1], false);
    stores[1] = NULL;
    assert_int_equal(sem_wait(&changed[LAST]), 0);
    assert_false(is_behind(LAST));
}

static int count_mappings(const char *name)
{
    FILE *maps = fopen("/proc/self/maps", "re");
    char line[PATH_MAX];
    int count = 0;

    assert_non_null(maps);
    while (fgets(line, sizeof(line), maps) != NULL) {
        count += strstr(line, name) != NULL;
    }
    (void)fclose(maps);
    return count;
}

TEST_WITH(closed_stores_leave_nothing_mapped, set_up, tear_down)
{
    assert_true(count_mappings("-life\n") > 0);
    for (size_t i = 0; i < STORES; i++) {
        backend_destroy(stores[i], false);
        stores[i] = NULL;
    }
    assert_int_equal(count_mappings("-life\n"), 0);
}

TEST_WITH(places_belong_to_a_name_with_all_its_slots, set_up, tear_down)
{
    backend_drop_tag(stores[LAST], TAG, &id);
    assert_true(ask(LAST, REQUEST_READ, &other, &id).record.will_be_woken);
    backend_drop_tag(stores[LAST], TAG, &id);
    assert_false(ask(LAST, REQUEST_READ, &other, &other).record.will_be_woken);
}

TEST_WITH(waiters_with_another_limit_have_their_own_places, set_up, tear_down)
{
    backend_drop_tag(stores[LAST], TAG, &id);
    limit = 2;
    assert_false(is_behind(LAST));
}
