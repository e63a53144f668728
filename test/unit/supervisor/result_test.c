/* result_test.c - when a fail-closed lock is kept, and the status of a run that was asked to end.
 */
#include "story.h"

static bool is_kept_after(bool fail_closed, int signal, bool as_status)
{
    struct world w;
    bool kept;

    START(&w, .fail_closed = fail_closed);
    if (as_status) {
        world_exit(at(&w, 100), 128 + signal);
    } else {
        world_crash(at(&w, 100), signal);
    }
    world_end_rest(&w);
    assert_true(at(&w, 200)->over);
    kept = world_keeps_lock(&w);
    world_finish(&w);
    return kept;
}

TEST(only_a_crash_keeps_a_fail_closed_lock)
{
    for (int signal = 1; signal < RULES_SIGNALS; signal++) {
        bool crash = signal == SIGKILL || signal == SIGSEGV || signal == SIGABRT ||
                     signal == SIGBUS || signal == SIGILL || signal == SIGFPE ||
                     signal == SIGTRAP || signal == SIGSYS;

        assert_int_equal(is_kept_after(true, signal, false), crash);
        assert_int_equal(is_kept_after(true, signal, true), crash);
        assert_false(is_kept_after(false, signal, false));
    }
}

TEST(a_crash_ends_the_rest_although_the_lock_is_kept)
{
    struct world w;

    START(&w, .fail_closed = true);
    world_crash(at(&w, 100), SIGSEGV);
    EXPECT(&w, "100 TERM tree\n"
               "1100 say waiting for the rest\n"
               "2600 KILL all\n"
               "2600 keep: failed, 139\n");
}

TEST(the_sigkill_of_ddblock_is_no_crash_but_an_earlier_one_is)
{
    struct world w;

    for (int killed_earlier = 0; killed_earlier <= 1; killed_earlier++) {
        START(&w, .fail_closed = true);
        world_signal(at(&w, 100), SIGTERM);
        world_signal(at(&w, 500), SIGTERM);
        if (killed_earlier) {
            world_crash(at(&w, 1000), SIGKILL);
        }
        assert_true(at(&w, 3000)->over);
        assert_int_equal(world_keeps_lock(&w), killed_earlier);
        world_finish(&w);
    }
}

TEST(the_sigkill_of_the_keeper_is_no_crash)
{
    struct world w;

    START(&w, .fail_closed = true, .max_hold_ms = 1000);
    world_signal(at(&w, 100), SIGSTOP);
    world_signal(at(&w, 9000), SIGCONT);
    assert_false(w.tree[COMMAND].alive);
    assert_true(at(&w, 9100)->over);
    assert_false(world_keeps_lock(&w));
    world_finish(&w);
}

TEST(a_broken_fail_closed_lock_ends_the_job_and_that_is_no_crash)
{
    struct world w;

    START(&w, .fail_closed = true);
    world_lose_lock(at(&w, 100));
    EXPECT(&w, "100 TERM all\n"
               "100 say lost\n"
               "350 KILL all\n"
               "350 release: lost, 76\n");
}

TEST(a_recorded_run_that_was_asked_to_end_does_not_exit_with_0)
{
    static const struct {
        struct world_options options;
        int signal;
        const char *outcome;
    } cases[] = {
        {{.scheduled = true}, SIGTERM, "stopped, 143"},
        {{.scheduled = true}, SIGINT, "stopped, 130"},
        {{.scheduled = true}, SIGHUP, "stopped, 129"},
        {{.scheduled = true}, SIGUSR1, "succeeded, 0"},
        {{.again = true}, SIGTERM, "stopped, 143"},
        {{.scheduled = true, .service = true}, SIGQUIT, "stopped, 131"},
        {{.scheduled = true, .service = true}, SIGHUP, "succeeded, 0"},
        {{.scheduled = true, .service = true}, SIGWINCH, "succeeded, 0"},
        {{.service = true}, SIGTERM, "stopped, 0"},
    };
    struct world w;

    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        world_start(&w, cases[i].options);
        world_signal(at(&w, 100), cases[i].signal);
        world_exit(at(&w, 200), 0);
        world_end_rest(&w);
        assert_true(at(&w, 300)->over);
        assert_string_equal(world_outcome(&w), cases[i].outcome);
        world_finish(&w);
    }
}

TEST(a_recorded_run_that_catches_ctrl_c_is_stopped_with_its_whole_job)
{
    struct world w;

    START(&w, .scheduled = true, .terminal = true);
    world_interrupt_group(at(&w, 100));
    world_exit(at(&w, 200), 0);
    world_end_rest(at(&w, 300));
    EXPECT(&w, "200 TERM others\n"
               "300 release: stopped, 130\n");
}

TEST(a_run_that_keeps_its_lock_does_not_exit_with_0)
{
    struct world w;

    START(&w, .fail_closed = true, .keep_on_failure = true);
    world_signal(at(&w, 100), SIGTERM);
    world_exit(at(&w, 200), 0);
    world_end_rest(&w);
    assert_true(at(&w, 300)->over && world_keeps_lock(&w));
    assert_string_equal(world_outcome(&w), "stopped, 143");
    world_finish(&w);

    START(&w, .fail_closed = true, .keep_on_failure = true, .terminal = true);
    world_interrupt_group(at(&w, 100));
    world_exit(at(&w, 200), 0);
    world_end_rest(at(&w, 300));
    EXPECT(&w, "200 TERM others\n"
               "300 keep: stopped, 130\n");
}
