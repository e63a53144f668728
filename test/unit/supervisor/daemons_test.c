/* daemons_test.c - which orphans are ended with the command, and which are spared as daemons. */
#include "story.h"

TEST(a_daemon_is_known_at_the_second_look_and_does_not_delay_the_release)
{
    struct world w;

    START(&w, 0);
    world_start_daemon(at(&w, 10));
    world_signal(at(&w, 1250), SIGTERM);
    world_crash(at(&w, 1300), SIGTERM);
    world_end_rest(&w);
    EXPECT(&w, "1250 TERM tree\n"
               "1300 release: stopped, 143\n");
    assert_false(w.tree[DAEMON].signalled);
}

TEST(a_younger_daemon_is_ended_unless_the_command_just_exits)
{
    struct world w;

    START(&w, 0);
    world_start_daemon(at(&w, 10));
    world_crash(at(&w, 1240), SIGSEGV);
    world_end_rest(&w);
    EXPECT(&w, "1240 TERM tree\n"
               "2240 say waiting for the rest\n"
               "3740 KILL all\n"
               "3740 release: failed, 139\n");
    assert_false(w.tree[DAEMON].alive);

    START(&w, 0);
    world_start_daemon(at(&w, 10));
    world_exit(at(&w, 20), 0);
    EXPECT(&w, "20 release: succeeded, 0\n");
    assert_false(w.tree[DAEMON].signalled);
}

TEST(a_daemon_that_the_command_starts_after_sigterm_is_spared)
{
    struct world w;

    for (int service = 0; service <= 1; service++) {
        START(&w, .service = service);
        world_signal(at(&w, 100), SIGTERM);
        world_start_daemon(at(&w, 200));
        world_exit(at(&w, 210), 0);
        world_end_rest(&w);
        assert_true(at(&w, 210)->over);
        assert_false(w.tree[DAEMON].signalled);
        world_finish(&w);
    }
}

/* The command's trap starts a daemon. The command then dies of the signal, or exits if that is 0.
 */
static void expect_trap_spared(struct world *w, int signal)
{
    world_start_daemon(at(w, 200));
    if (signal != 0) {
        world_crash(at(w, 210), signal);
    } else {
        world_exit(at(w, 210), w->options.service ? 0 : 1);
    }
    world_end_worker(at(w, 220));
    assert_false(at(w, 500)->over); /* the outsider is older than the signal */
    world_end_rest(w);
    assert_true(at(w, 700)->over);
    assert_false(w->tree[DAEMON].signalled);
    world_finish(w);
}

TEST(a_daemon_is_spared_whichever_signal_ran_the_trap)
{
    static const struct {
        int signal;
        bool service;
    } cases[] = {{SIGHUP, false}, {SIGQUIT, false}, {SIGQUIT, true}, {SIGWINCH, true}};
    struct world w;

    for (int dies = 0; dies <= 1; dies++) {
        for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
            START(&w, .service = cases[i].service);
            world_signal(at(&w, 100), cases[i].signal);
            expect_trap_spared(&w, dies && cases[i].signal != SIGWINCH ? cases[i].signal : 0);
        }
        START(&w, .terminal = true);
        world_interrupt_group(at(&w, 100));
        expect_trap_spared(&w, dies ? SIGINT : 0);
    }
}

TEST(a_crash_after_sighup_spares_no_young_daemon)
{
    struct world w;

    START(&w, 0);
    world_signal(at(&w, 100), SIGHUP);
    world_start_daemon(at(&w, 200));
    world_crash(at(&w, 210), SIGSEGV);
    assert_true(at(&w, 220)->tree[DAEMON].signalled);
    world_finish(&w);
}

/* In these two tests, the young orphan could be a worker that the command has left behind. */
TEST(a_service_that_survives_sigquit_and_then_fails_spares_no_young_orphan)
{
    struct world w;

    START(&w, .service = true);
    world_signal(at(&w, 100), SIGQUIT);
    world_start_daemon(at(&w, 200));
    world_exit(at(&w, 210), 1);
    world_end_rest(at(&w, 220));
    assert_false(at(&w, 700)->over);
    world_finish(&w);
}

TEST(an_orphan_that_is_older_than_ctrl_c_is_not_spared_for_an_earlier_sighup)
{
    struct world w;

    START(&w, .terminal = true);
    world_signal(at(&w, 100), SIGHUP);
    world_start_daemon(at(&w, 200));
    world_interrupt_group(at(&w, 300));
    world_exit(at(&w, 310), 130);
    assert_true(at(&w, 320)->tree[DAEMON].signalled);
    world_finish(&w);
}

TEST(the_young_daemon_of_a_service_gets_the_signal_too)
{
    struct world w;

    START(&w, .service = true);
    world_start_daemon(at(&w, 10));
    world_signal(at(&w, 100), SIGTERM);
    EXPECT(&w, "100 TERM strays\n"
               "100 TERM command\n"
               "1100 say waiting for the tree\n");
    assert_true(w.tree[DAEMON].signalled);
    assert_false(w.tree[OUTSIDER].signalled);
}

TEST(an_orphan_that_sighup_makes_never_becomes_a_daemon)
{
    struct world w;

    START(&w, .deep = true);
    world_signal(at(&w, 100), SIGHUP);
    world_end_worker(at(&w, 110));
    world_exit(at(&w, 5000), 0);
    world_end_rest(at(&w, 5100));
    EXPECT(&w, "100 HUP group\n"
               "5000 HUP others\n"
               "5100 release: stopped, 0\n");
}

TEST(a_young_daemon_that_was_frozen_is_continued)
{
    struct world w;

    START(&w, 0);
    world_signal(at(&w, 0), SIGSTOP);
    world_start_daemon(at(&w, 9500));
    assert_true(at(&w, 15000)->tree[DAEMON].stopped);
    world_signal(&w, SIGCONT);
    assert_false(at(&w, 16000)->tree[DAEMON].stopped);
    world_finish(&w);
}
