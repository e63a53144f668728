/* hang_test.c - what a test prints when it hangs in the library. */
#include <signal.h>
#include <sys/mman.h>
#include <unistd.h>

#include "library/engine/fixture.h"
#include "support/child.h"
#include "support/hang.h"

/* Waits for a lock that it holds itself. */
static void deadlock(void)
{
    void *state = NULL;
    struct fixture *f;

    (void)in_memory(&state);
    f = state;
    f->client = open_client(f->store, DDBLOCK_FAIL_CLOSED, 1000, DDBLOCK_AUTO);
    f->lock = acquire_lock(f->client, &f->id);
    hang_guard("a deadlock", 2);
    (void)ddblock_acquire_wait(start_lock(f->client, &f->id, DDBLOCK_FOREVER), DDBLOCK_FOREVER,
                               NULL);
}

TEST(each_case_is_guarded_under_its_own_name)
{
    char text[256] = "";
    int output = memfd_create("output", MFD_CLOEXEC);
    pid_t child = fork();

    if (child == 0) {
        (void)dup2(output, STDERR_FILENO);
        (void)raise(SIGTRAP);
        child_exit(0);
    }
    assert_int_equal(child_status(child), 1);
    assert_true(pread(output, text, sizeof(text) - 1, 0) > 0);
    (void)close(output);
    assert_contains(text, "\nHUNG: each_case_is_guarded_under_its_own_name\n");
}

/* The store's thread blocks nearly all signals, and must print its stack all the same. */
TEST(a_hang_prints_the_stacks_of_all_threads)
{
    static char text[65536];
    int output = memfd_create("output", MFD_CLOEXEC);
    pid_t child = fork();
    int stacks = 0;

    if (child == 0) {
        (void)dup2(output, STDERR_FILENO);
        deadlock();
        child_exit(0);
    }
    assert_int_equal(child_status(child), 1);
    assert_true(pread(output, text, sizeof(text) - 1, 0) > 0);
    (void)close(output);
    assert_contains(text, "\nHUNG: a deadlock\n");
    for (const char *at = text; (at = strstr(at + 1, "\nthread ")) != NULL;) {
        const char *frames = strchr(at + 1, '\n');

        stacks += frames[1] != '\0' && strncmp(frames, "\nthread ", 8) != 0;
    }
    assert_true(stacks >= 2);
}
