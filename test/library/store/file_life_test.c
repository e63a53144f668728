/* file_life_test.c - locks in a file whose holders are dead, alive or gone elsewhere. */
#include "support/testing.h"

#include <errno.h>
#include <fcntl.h>
#include <semaphore.h>
#include <signal.h>
#include <stdatomic.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/random.h"
#include "store/file/life.h"
#include "store/open.h"
#include "support/child.h"
#include "support/temp_dir.h"

static const struct lock_id id = {.partition = {DDBLOCK_KEY_STRING, {(const uint8_t *)"a", 1}}};

static atomic_bool lock_tests_fail;
static atomic_int failed_lock_tests;

int __real_fcntl(int fd, int command, ...);
int __wrap_fcntl(int fd, int command, void *argument);

/* Stands in for a kernel that cannot say who has a lock. */
int __wrap_fcntl(int fd, int command, void *argument)
{
    if (command == F_OFD_GETLK && lock_tests_fail) {
        failed_lock_tests++;
        errno = ENOLCK;
        return -1;
    }
    return __real_fcntl(fd, command, argument);
}

static struct backend *open_store(const struct temp_dir *dir, ddblock_life life)
{
    struct backend *store = NULL;
    ddblock_file_options options;

    ddblock_file_options_init(&options);
    options.path = dir->file;
    options.life = life;
    return backend_file_open(&options, &store, NULL) == DDBLOCK_OK ? store : NULL;
}

static struct outcome ask(struct backend *store, struct request *request)
{
    const struct submission submission = {
        .tag = 1, .id = &id, .name = &id, .owner = "o", .request = request};
    const struct store_reply *reply;

    request->give_up_at = instant_add(clock_now(), duration_from_ms(60000));
    (void)!random_fill(&request->fresh, sizeof(request->fresh));
    backend_submit(store, &submission);
    while ((reply = backend_take_reply(store)) == NULL) {
        backend_wait(store, INSTANT_NEVER);
    }
    return reply->outcome;
}

static struct guid acquire_as(struct backend *store, enum request_kind kind, bool unattended)
{
    struct request acquire = {.kind = kind, .lease_ms = 600000, .unattended = unattended};

    if (ask(store, &acquire).kind != OUTCOME_APPLIED) {
        abort(); /* in a child, too */
    }
    return acquire.fresh;
}

static struct guid acquire(struct backend *store, enum request_kind kind)
{
    return acquire_as(store, kind, false);
}

static struct record look(struct backend *store)
{
    struct request read = {.kind = REQUEST_READ};

    return ask(store, &read).record;
}

static void renew(struct backend *store, struct guid guid)
{
    struct request renew = {
        .kind = REQUEST_RENEW, .mine = {guid}, .mine_count = 1, .observed_token = 1};

    if (ask(store, &renew).kind != OUTCOME_APPLIED) {
        abort();
    }
}

static void release(struct backend *store, struct guid guid)
{
    struct request release = {.kind = REQUEST_RELEASE, .mine = {guid}, .mine_count = 1};

    assert_int_equal(ask(store, &release).kind, OUTCOME_APPLIED);
}

static void start_waiting(struct backend *store)
{
    struct request read = {.kind = REQUEST_READ, .waiter_limit = 1};

    (void)ask(store, &read);
    backend_subscribe(store, 1, &id, NULL);
}

static struct outcome take_over(struct backend *store)
{
    struct record seen = look(store);
    struct request take_over = {.kind = REQUEST_TAKE_OVER,
                                .lease_ms = 600000,
                                .observed = seen.guid,
                                .observed_token = seen.token};

    return ask(store, &take_over);
}

/* A holder in a separate process, which ends without a release. */
struct holder {
    ddblock_life life;
    enum request_kind kind;
    bool unattended;
    bool renews;
    bool hands_over;
};

static void hold_and_die(const struct temp_dir *dir, struct holder holder)
{
    pid_t child = fork();
    int status = 0;

    assert_true(child >= 0);
    if (child == 0) {
        struct backend *store = open_store(dir, holder.life);
        struct guid guid = acquire_as(store, holder.kind, holder.unattended);

        if (holder.renews) {
            renew(store, guid);
        }
        if (holder.hands_over) {
            (void)backend_set_exported(store, 1, &id);
        }
        child_exit(0);
    }
    assert_int_equal(waitpid(child, &status, 0), child);
    assert_int_equal(status, 0);
}

static bool is_abandoned_after(const struct temp_dir *dir, struct holder holder)
{
    struct backend *store;
    bool abandoned;

    hold_and_die(dir, holder);
    store = open_store(dir, DDBLOCK_LIFE_PROCESS);
    abandoned = look(store).abandoned;
    backend_destroy(store, false);
    return abandoned;
}

TEST_WITH(a_dead_holder_has_abandoned_its_lock, temp_dir_set_up, temp_dir_tear_down)
{
    assert_true(is_abandoned_after(*state, (struct holder){.kind = REQUEST_ACQUIRE}));
}

TEST_WITH(a_dead_holder_has_abandoned_its_renewed_lock, temp_dir_set_up, temp_dir_tear_down)
{
    assert_true(
        is_abandoned_after(*state, (struct holder){.kind = REQUEST_ACQUIRE, .renews = true}));
}

TEST_WITH(a_holder_counts_as_alive_if_the_kernel_cannot_say, temp_dir_set_up, temp_dir_tear_down)
{
    struct backend *holder = open_store(*state, DDBLOCK_LIFE_PROCESS);
    struct backend *waiter = open_store(*state, DDBLOCK_LIFE_PROCESS);

    (void)acquire(holder, REQUEST_ACQUIRE);
    lock_tests_fail = true;
    assert_promise(!look(waiter).abandoned);
    lock_tests_fail = false;
    assert_true(failed_lock_tests > 0);
    backend_destroy(waiter, false);
    backend_destroy(holder, false);
}

TEST_WITH(life_by_lease_keeps_a_dead_holders_lock, temp_dir_set_up, temp_dir_tear_down)
{
    assert_false(is_abandoned_after(
        *state, (struct holder){.kind = REQUEST_ACQUIRE, .life = DDBLOCK_LIFE_LEASE}));
}

TEST_WITH(a_lock_that_was_handed_over_is_not_abandoned, temp_dir_set_up, temp_dir_tear_down)
{
    assert_false(
        is_abandoned_after(*state, (struct holder){.kind = REQUEST_ACQUIRE, .hands_over = true}));
}

TEST_WITH(a_lock_that_fails_closed_is_never_abandoned, temp_dir_set_up, temp_dir_tear_down)
{
    assert_false(is_abandoned_after(*state, (struct holder){.kind = REQUEST_ACQUIRE_CLOSED}));
}

/* Its program may have called exec to do the work. */
TEST_WITH(a_lock_without_heartbeats_is_left_to_its_lease, temp_dir_set_up, temp_dir_tear_down)
{
    struct holder holder = {.kind = REQUEST_ACQUIRE, .unattended = true};

    assert_false(is_abandoned_after(*state, holder));
}

TEST_WITH(a_living_holder_has_its_lease, temp_dir_set_up, temp_dir_tear_down)
{
    struct backend *holder = open_store(*state, DDBLOCK_LIFE_PROCESS);
    struct backend *other = open_store(*state, DDBLOCK_LIFE_PROCESS);
    struct guid guid = acquire(holder, REQUEST_ACQUIRE);

    assert_false(look(other).abandoned);
    assert_false(look(holder).abandoned);
    release(holder, guid);
    (void)acquire(other, REQUEST_ACQUIRE);
    assert_int_equal(take_over(holder).kind, OUTCOME_APPLIED); /* whose lease the caller watched */
    backend_destroy(holder, false);
    backend_destroy(other, false);
}

/* Without the file, with another one in its place, or with a copy of it, nothing is known. */
TEST_WITH(a_file_that_is_not_the_holders_says_nothing, temp_dir_set_up, temp_dir_tear_down)
{
    static const char *const changes[] = {"rm %s-life", "cp %s-life x && mv x %s-life",
                                          ": >%s-life"};
    struct temp_dir *dir = *state;
    char command[400];

    for (size_t i = 0; i < ARRAY_SIZE(changes); i++) {
        struct backend *store;

        hold_and_die(dir, (struct holder){.kind = REQUEST_ACQUIRE});
        (void)snprintf(command, sizeof(command), "cd %s; ", dir->path);
        /* NOLINTNEXTLINE: the formats are those above */
        (void)snprintf(command + strlen(command), sizeof(command) - strlen(command), changes[i],
                       dir->file, dir->file);
        assert_int_equal(system(command), 0);
        store = open_store(dir, DDBLOCK_LIFE_PROCESS);
        assert_false(look(store).abandoned);
        (void)take_over(store);
        backend_destroy(store, false);
        (void)snprintf(command, sizeof(command), "rm %s*", dir->file);
        assert_int_equal(system(command), 0);
    }
}

/* The holder dies, a process that it started lives on. Returns the process. */
static pid_t hold_by_command(const struct temp_dir *dir)
{
    int fds[2];
    pid_t holder;
    pid_t command = 0;

    assert_int_equal(pipe(fds), 0);
    holder = fork();
    assert_true(holder >= 0);
    if (holder == 0) {
        struct backend *store = open_store(dir, DDBLOCK_LIFE_COMMAND);
        int life_fd = store->operations->life_fd(store);

        (void)acquire(store, REQUEST_ACQUIRE);
        command = fork();
        if (command == 0) {
            (void)dup2(life_fd, 100);
            (void)execlp("sleep", "sleep", "60", NULL);
        }
        child_exit(write(fds[1], &command, sizeof(command)) == sizeof(command) ? 0 : 1);
    }
    assert_int_equal(read(fds[0], &command, sizeof(command)), sizeof(command));
    assert_int_equal(waitpid(holder, NULL, 0), holder);
    (void)close(fds[0]);
    (void)close(fds[1]);
    return command;
}

/* A command has no descriptor then, by which it could show that it lives. */
TEST_WITH(without_a_descriptor_for_commands_the_lease_decides, temp_dir_set_up, temp_dir_tear_down)
{
    const struct temp_dir *dir = *state;
    char life[300];
    struct backend *holder;
    struct backend *store;

    (void)snprintf(life, sizeof(life), "%s-life", dir->file);
    assert_int_equal(mkdir(life, 0700), 0);
    holder = open_store(dir, DDBLOCK_LIFE_COMMAND);
    assert_int_equal(holder->operations->life_fd(holder), -1);
    assert_int_equal(rmdir(life), 0);
    (void)acquire(holder, REQUEST_ACQUIRE);
    backend_destroy(holder, false); /* as if it had died */
    store = open_store(dir, DDBLOCK_LIFE_PROCESS);
    assert_false(look(store).abandoned);
    backend_destroy(store, false);
}

/* For example, it was stopped until its lease had ended. */
TEST_WITH(a_holder_that_runs_commands_can_take_over_from_itself, temp_dir_set_up,
          temp_dir_tear_down)
{
    struct backend *holder = open_store(*state, DDBLOCK_LIFE_COMMAND);
    struct backend *other = open_store(*state, DDBLOCK_LIFE_PROCESS);

    (void)acquire(holder, REQUEST_ACQUIRE);
    assert_true(look(other).guarded);
    assert_int_equal(take_over(other).kind, OUTCOME_REFUSED);
    assert_int_equal(take_over(holder).kind, OUTCOME_APPLIED);
    backend_destroy(other, false);
    backend_destroy(holder, false);
}

/* No release got through, while the program that ran the command lives on. */
TEST_WITH(a_lock_that_its_holder_has_done_with_is_abandoned, temp_dir_set_up, temp_dir_tear_down)
{
    struct backend *holder = open_store(*state, DDBLOCK_LIFE_COMMAND);
    struct backend *other = open_store(*state, DDBLOCK_LIFE_PROCESS);

    (void)acquire(holder, REQUEST_ACQUIRE);
    backend_drop_tag(holder, 1, &id);
    assert_true(look(other).abandoned);
    assert_int_equal(take_over(other).kind, OUTCOME_APPLIED);
    backend_destroy(other, false);
    backend_destroy(holder, false);
}

/* While they fail, nothing may be printed: the output may be a file. */
static void let_writes_fail(bool fail)
{
    struct rlimit limit = {0};

    (void)signal(SIGXFSZ, SIG_IGN);
    (void)getrlimit(RLIMIT_FSIZE, &limit);
    limit.rlim_cur = fail ? 0 : limit.rlim_max;
    (void)setrlimit(RLIMIT_FSIZE, &limit);
}

TEST_WITH(a_holder_that_cannot_write_does_not_look_dead, temp_dir_set_up, temp_dir_tear_down)
{
    struct backend *holder = open_store(*state, DDBLOCK_LIFE_PROCESS);
    struct backend *other = open_store(*state, DDBLOCK_LIFE_PROCESS);
    struct request renew = {.kind = REQUEST_RENEW, .mine_count = 1, .observed_token = 1};
    struct outcome outcome;

    renew.mine[0] = acquire(holder, REQUEST_ACQUIRE);
    let_writes_fail(true);
    outcome = ask(holder, &renew);
    let_writes_fail(false);
    assert_int_equal(outcome.kind, OUTCOME_IN_DOUBT);
    assert_false(look(other).abandoned);
    backend_destroy(other, false);
    backend_destroy(holder, false);
}

TEST_WITH(a_failed_entry_leaves_no_command_unguarded, temp_dir_set_up, temp_dir_tear_down)
{
    const struct temp_dir *dir = *state;
    const struct record first = {.kind = RECORD_FAIL_OPEN, .guid = {.size = 16, .bytes = {1}}};
    const struct record second = {.kind = RECORD_FAIL_OPEN, .guid = {.size = 16, .bytes = {2}}};
    struct file_life *other = file_life_open(dir->file, DDBLOCK_LIFE_PROCESS, true);

    backend_destroy(open_store(dir, DDBLOCK_LIFE_PROCESS), false); /* creates the lock file */
    for (int handed_out = 0; handed_out < 2; handed_out++) {
        struct file_life *life = file_life_open(dir->file, DDBLOCK_LIFE_COMMAND, true);
        bool may_write;

        file_life_offer_fd(life);
        assert_true(file_life_hold(life, 1, &id, NULL, &first, false));
        assert_true(!handed_out || file_life_command_fd(life) >= 0);
        let_writes_fail(true);
        may_write = file_life_hold(life, 1, &id, &first, &second, false);
        let_writes_fail(false);
        assert_int_equal(may_write, !handed_out);
        assert_int_equal(file_life_command_fd(life) >= 0, handed_out);
        assert_true(file_life_hold(life, 1, &id, &first, &second, false));
        assert_int_equal(file_life_of(other, 1, &id, &second),
                         handed_out ? LIFE_GUARDED : LIFE_UNKNOWN);
        assert_true(file_life_clear(life, 1, &id));
        file_life_close(life, false);
    }
    file_life_close(other, false);
}

/* Its entry would say that the process that adopts it is dead. */
TEST_WITH(a_lock_whose_entry_cannot_be_cleared_is_not_exported, temp_dir_set_up, temp_dir_tear_down)
{
    ddblock_id name = ddblock_id_string("a");
    char text[DDBLOCK_EXPORT_SIZE];
    ddblock_file_options options;
    ddblock_store *store = NULL;
    ddblock_client *client = NULL;
    ddblock_lock *lock = NULL;
    ddblock_status status;

    ddblock_file_options_init(&options);
    options.path = ((struct temp_dir *)*state)->file;
    assert_int_equal(ddblock_store_open_file(&options, &store, NULL), DDBLOCK_OK);
    assert_int_equal(ddblock_client_open(store, NULL, &client, NULL), DDBLOCK_OK);
    assert_int_equal(ddblock_acquire(client, &name, NULL, &lock, NULL), DDBLOCK_OK);
    let_writes_fail(true);
    status = ddblock_lock_export(lock, text, sizeof(text), NULL);
    let_writes_fail(false);
    assert_int_equal(status, DDBLOCK_LOST);
    assert_int_equal(ddblock_release(lock, NULL), DDBLOCK_UNAVAILABLE);
    ddblock_client_close(client);
    ddblock_store_close(store);
}

static void post(void *semaphore)
{
    (void)sem_post(semaphore);
}

TEST_WITH(a_command_keeps_the_lock_of_its_dead_holder, temp_dir_set_up, temp_dir_tear_down)
{
    pid_t command = hold_by_command(*state);
    struct backend *store = open_store(*state, DDBLOCK_LIFE_PROCESS);
    sem_t changed;

    assert_int_equal(sem_init(&changed, 0, 0), 0);
    store->changed = post;
    store->changed_user = &changed;
    assert_false(look(store).abandoned);
    assert_int_equal(take_over(store).kind, OUTCOME_REFUSED); /* though its lease may be over */
    start_waiting(store);
    backend_subscribe(store, 1, &id, NULL);
    assert_int_not_equal(sem_trywait(&changed), 0);

    assert_int_equal(kill(command, SIGKILL), 0);
    assert_int_equal(sem_wait(&changed), 0);
    assert_true(look(store).abandoned);
    assert_int_equal(take_over(store).kind, OUTCOME_APPLIED);
    backend_destroy(store, false);
}

TEST_WITH(a_release_between_the_reply_and_the_watch_is_reported, temp_dir_set_up,
          temp_dir_tear_down)
{
    struct backend *holder = open_store(*state, DDBLOCK_LIFE_PROCESS);
    struct backend *store = open_store(*state, DDBLOCK_LIFE_PROCESS);
    struct guid guid = acquire(holder, REQUEST_ACQUIRE);
    struct record seen = look(store);
    sem_t changed;

    assert_int_equal(sem_init(&changed, 0, 0), 0);
    store->changed = post;
    store->changed_user = &changed;
    assert_true(backend_set_exported(holder, 1, &id)); /* no entry, but nothing has changed */
    backend_subscribe(store, 1, &id, &seen);
    assert_int_not_equal(sem_trywait(&changed), 0);
    release(holder, guid);
    backend_subscribe(store, 1, &id, &seen);
    assert_int_equal(sem_trywait(&changed), 0);
    seen = look(store);
    backend_subscribe(store, 1, &id, &seen);
    assert_int_not_equal(sem_trywait(&changed), 0);
    backend_destroy(holder, false);
    backend_destroy(store, false);
}

TEST_WITH(a_release_is_told, temp_dir_set_up, temp_dir_tear_down)
{
    struct backend *holder = open_store(*state, DDBLOCK_LIFE_PROCESS);
    struct backend *store = open_store(*state, DDBLOCK_LIFE_PROCESS);
    struct guid guid = acquire(holder, REQUEST_ACQUIRE);
    sem_t changed;

    assert_int_equal(sem_init(&changed, 0, 0), 0);
    store->changed = post;
    store->changed_user = &changed;
    start_waiting(store);
    release(holder, guid);
    assert_int_equal(sem_wait(&changed), 0);
    (void)acquire(store, REQUEST_ACQUIRE);
    start_waiting(holder); /* given up with the store */
    backend_destroy(holder, false);
    backend_destroy(store, false);
}
