/* signals_test.c - traces of the rules for signals to ddblock, and for the end of the command. */
#include "story.h"

TEST(a_command_that_succeeds_leaves_the_rest_alone)
{
    struct world w;

    START(&w, 0);
    world_exit(at(&w, 100), 0);
    EXPECT(&w, "100 release: succeeded, 0\n");

    START(&w, .service = true);
    world_exit(at(&w, 100), 0);
    EXPECT(&w, "100 release: succeeded, 0\n");
}

TEST(a_status_never_ends_the_rest_as_a_signal_does)
{
    struct world w;

    START(&w, .terminal = true);
    world_exit(at(&w, 100), 130);
    world_end_rest(at(&w, 200));
    EXPECT(&w, "200 release: failed, 130\n");

    START(&w, 0);
    world_exit(at(&w, 100), 137);
    world_end_rest(at(&w, 200));
    EXPECT(&w, "200 release: failed, 137\n");
}

TEST(a_service_that_fails_takes_its_workers_along)
{
    struct world w;

    START(&w, .service = true);
    world_exit(at(&w, 100), 137);
    EXPECT(&w, "100 TERM tree\n"
               "1100 say waiting for the rest\n"
               "2600 KILL all\n"
               "2600 release: failed, 137\n");

    START(&w, .service = true);
    world_signal(at(&w, 100), SIGWINCH);
    world_exit(at(&w, 200), 1);
    world_end_rest(at(&w, 300));
    EXPECT(&w, "100 WINCH command\n"
               "200 TERM tree\n"
               "300 release: failed, 1\n");
}

TEST(the_lock_is_kept_until_the_tree_is_gone_however_long_it_takes)
{
    struct world w;

    START(&w, 0);
    world_signal(at(&w, 100), SIGTERM);
    world_exit(at(&w, 200), 0);
    world_end_rest(at(&w, 60000));
    EXPECT(&w, "100 TERM tree\n"
               "1100 say waiting for the rest\n"
               "60000 release: stopped, 0\n");

    START(&w, .service = true);
    world_signal(at(&w, 100), SIGINT);
    world_crash(at(&w, 5000), SIGINT);
    world_end_rest(at(&w, 6000));
    EXPECT(&w, "100 INT command\n"
               "1100 say waiting for the tree\n"
               "6000 release: stopped, 130\n");
}

TEST(sigint_after_sigterm_is_passed_on_and_kills_nothing)
{
    struct world w;

    START(&w, .service = true);
    world_signal(at(&w, 100), SIGTERM);
    world_signal(at(&w, 500), SIGINT);
    world_end_rest(at(&w, 9000));
    world_exit(&w, 0);
    EXPECT(&w, "100 TERM command\n"
               "500 INT command\n"
               "1100 say waiting for the tree\n"
               "9000 release: stopped, 0\n");
}

TEST(a_stopped_tree_is_continued_so_that_it_can_end)
{
    struct world w;

    START(&w, 0);
    world_stop_command(at(&w, 100), SIGSTOP);
    world_signal(at(&w, 200), SIGTERM);
    world_crash(at(&w, 300), SIGTERM);
    world_end_rest(&w);
    EXPECT(&w, "100 say command stopped\n"
               "200 TERM tree\n"
               "200 wake tree\n"
               "300 release: stopped, 143\n");
}

TEST(a_termination_signal_that_reached_the_command_first_was_no_crash)
{
    struct world w;

    START(&w, 0);
    world_crash(at(&w, 100), SIGTERM);
    world_signal(at(&w, 200), SIGTERM);
    world_end_rest(at(&w, 9000));
    EXPECT(&w, "100 TERM tree\n"
               "200 TERM tree\n"
               "1100 say waiting for the rest\n"
               "9000 release: stopped, 143\n");
}

TEST(the_same_signal_again_kills_after_the_grace)
{
    struct world w;

    START(&w, 0);
    world_signal(at(&w, 100), SIGTERM);
    world_signal(at(&w, 350), SIGTERM);
    EXPECT(&w, "100 TERM tree\n"
               "350 TERM tree\n"
               "350 say killed after the grace\n"
               "2850 KILL all\n"
               "2850 release: failed, 137\n");

    START(&w, .service = true);
    world_signal(at(&w, 100), SIGINT);
    world_signal(at(&w, 400), SIGINT);
    world_end_rest(at(&w, 500));
    world_exit(&w, 0);
    EXPECT(&w, "100 INT command\n"
               "400 INT command\n"
               "400 say killed after the grace\n"
               "500 release: stopped, 0\n");
}

TEST(one_signal_that_arrives_twice_kills_nothing)
{
    struct world w;

    START(&w, 0);
    world_signal(at(&w, 100), SIGTERM);
    world_signal(at(&w, 340), SIGTERM);
    EXPECT(&w, "100 TERM tree\n"
               "340 TERM tree\n"
               "1100 say waiting for the tree\n");

    START(&w, 0);
    world_signal(at(&w, 100), SIGTERM);
    world_signal_keeper(at(&w, 900), SIGTERM);
    EXPECT(&w, "100 TERM tree\n"
               "1100 say waiting for the tree\n");
}

TEST(a_termination_signal_kills_the_rest)
{
    struct world w;

    START(&w, 0);
    world_signal(at(&w, 100), SIGTERM);
    world_crash(at(&w, 200), SIGTERM);
    world_signal(at(&w, 500), SIGINT);
    EXPECT(&w, "100 TERM tree\n"
               "500 KILL all\n"
               "500 say killed now\n"
               "500 release: stopped, 143\n");

    START(&w, 0);
    world_crash(at(&w, 100), SIGSEGV);
    world_signal(at(&w, 500), SIGHUP);
    EXPECT(&w, "100 TERM tree\n"
               "500 KILL all\n"
               "500 say killed now\n"
               "500 release: failed, 139\n");
}

TEST(the_copy_of_a_termination_signal_that_ended_the_command_kills_nothing)
{
    struct world w;

    START(&w, 0);
    world_signal(at(&w, 100), SIGTERM);
    world_signal(at(&w, 500), SIGINT);
    world_exit(at(&w, 510), 0);
    world_signal(at(&w, 520), SIGINT);
    EXPECT(&w, "100 TERM tree\n"
               "500 INT tree\n"
               "520 INT tree\n"
               "1100 say waiting for the rest\n");
}

TEST(other_signals_are_passed_on_and_kill_nothing)
{
    struct world w;

    START(&w, 0);
    world_signal(at(&w, 100), SIGHUP);
    world_signal(at(&w, 500), SIGHUP);
    world_signal(at(&w, 600), SIGQUIT);
    world_signal(at(&w, 700), SIGUSR1);
    world_signal(at(&w, 800), SIGUSR2);
    world_signal(at(&w, 900), SIGWINCH);
    EXPECT(&w, "100 HUP group\n"
               "500 HUP group\n"
               "600 QUIT group\n"
               "700 USR1 group\n"
               "800 USR2 group\n"
               "900 WINCH group\n");

    START(&w, .service = true);
    world_signal(at(&w, 100), SIGHUP);
    world_signal(at(&w, 200), SIGUSR1);
    world_exit(at(&w, 300), 0);
    EXPECT(&w, "100 HUP command\n"
               "200 USR1 command\n"
               "300 release: succeeded, 0\n");
}

TEST(a_signal_that_ends_the_command_was_a_termination_signal)
{
    struct world w;

    START(&w, 0);
    world_signal(at(&w, 100), SIGHUP);
    world_crash(at(&w, 200), SIGHUP);
    world_end_rest(at(&w, 300));
    EXPECT(&w, "100 HUP group\n"
               "200 HUP others\n"
               "300 release: stopped, 129\n");

    START(&w, .service = true);
    world_signal(at(&w, 100), SIGQUIT);
    world_signal(at(&w, 200), SIGWINCH);
    world_exit(at(&w, 300), 0);
    world_end_rest(at(&w, 9000));
    EXPECT(&w, "100 QUIT command\n"
               "200 WINCH command\n"
               "1300 say waiting for the rest\n"
               "9000 release: stopped, 0\n");
}

TEST(only_a_service_may_take_more_than_ten_minutes)
{
    struct world w;

    START(&w, 0);
    world_signal(at(&w, 0), SIGQUIT);
    world_exit(at(&w, 599000), 0);
    world_end_rest(at(&w, 599100));
    EXPECT(&w, "0 QUIT group\n"
               "599000 QUIT others\n"
               "599100 release: stopped, 0\n");

    START(&w, 0);
    world_signal(at(&w, 0), SIGQUIT);
    world_exit(at(&w, 600000), 0);
    EXPECT(&w, "0 QUIT group\n"
               "600000 release: succeeded, 0\n");

    START(&w, .service = true);
    world_signal(at(&w, 0), SIGQUIT);
    world_exit(at(&w, 700000), 0);
    world_end_rest(at(&w, 700100));
    EXPECT(&w, "0 QUIT command\n"
               "700100 release: stopped, 0\n");
}

TEST(a_resized_window_neither_spoils_a_success_nor_kills)
{
    struct world w;

    START(&w, .service = true);
    world_signal(at(&w, 100), SIGWINCH);
    world_exit(at(&w, 200), 0);
    world_signal(at(&w, 2000), SIGWINCH);
    world_end_rest(at(&w, 9000));
    EXPECT(&w, "100 WINCH command\n"
               "1200 say waiting for the rest\n"
               "2000 WINCH command\n"
               "9000 release: succeeded, 0\n");

    START(&w, 0);
    world_signal(at(&w, 100), SIGWINCH);
    world_exit(at(&w, 200), 0);
    EXPECT(&w, "100 WINCH group\n"
               "200 release: succeeded, 0\n");
}

TEST(a_crash_ends_all_descendants)
{
    struct world w;

    START(&w, 0);
    world_crash(at(&w, 100), SIGKILL);
    EXPECT(&w, "100 TERM tree\n"
               "1100 say waiting for the rest\n"
               "2600 KILL all\n"
               "2600 release: failed, 137\n");

    START(&w, .service = true);
    world_crash(at(&w, 100), SIGINT);
    EXPECT(&w, "100 TERM tree\n"
               "1100 say waiting for the rest\n"
               "2600 KILL all\n"
               "2600 release: stopped, 130\n");

    START(&w, .terminal = true);
    world_crash(at(&w, 100), SIGTERM);
    EXPECT(&w, "100 TERM tree\n"
               "1100 say waiting for the rest\n"
               "2600 KILL all\n"
               "2600 release: stopped, 143\n");
}

TEST(a_signal_does_not_hide_a_crash)
{
    struct world w;

    START(&w, 0);
    world_signal(at(&w, 50), SIGHUP);
    world_crash(at(&w, 100), SIGKILL);
    EXPECT(&w, "50 HUP group\n"
               "100 TERM tree\n"
               "1100 say waiting for the rest\n"
               "2600 KILL all\n"
               "2600 release: failed, 137\n");

    START(&w, 0);
    world_signal(at(&w, 100), SIGHUP);
    world_crash(&w, SIGKILL);
    EXPECT(&w, "100 TERM tree\n"
               "1100 say waiting for the rest\n"
               "2600 KILL all\n"
               "2600 release: failed, 137\n");

    START(&w, .service = true);
    world_signal(at(&w, 100), SIGTERM);
    world_crash(&w, SIGKILL);
    EXPECT(&w, "100 TERM tree\n"
               "1100 say waiting for the rest\n"
               "2600 KILL all\n"
               "2600 release: failed, 137\n");
}

TEST(ctrl_c_ends_the_other_groups_and_a_second_one_kills)
{
    struct world w;

    START(&w, .terminal = true);
    world_crash(at(&w, 100), SIGINT);
    world_signal(at(&w, 9000), SIGINT);
    EXPECT(&w, "100 TERM others\n"
               "1100 say waiting for the rest\n"
               "9000 KILL all\n"
               "9000 say killed now\n"
               "9000 release: stopped, 130\n");
}

TEST(the_caller_gets_a_ctrl_c_that_has_ended_the_command)
{
    struct world w;

    START(&w, .terminal = true);
    world_interrupt_group(at(&w, 100));
    world_crash(&w, SIGINT);
    world_end_rest(at(&w, 200));
    EXPECT(&w, "100 TERM others\n"
               "200 release: stopped, 130\n"
               "200 INT caller\n");

    START(&w, .terminal = true);
    world_signal(at(&w, 100), SIGINT);
    world_crash(at(&w, 110), SIGINT);
    world_end_rest(at(&w, 200));
    EXPECT(&w, "100 INT tree\n"
               "200 release: stopped, 130\n");
}

/* True if the caller gets the SIGINT after which such a command has exited with 130. */
static bool caller_gets_sigint(int ignored, bool from_terminal)
{
    struct world w;
    bool gets;

    START(&w, .terminal = true);
    world_interrupt_group(at(&w, 100));
    w.event.ignored = ignored;
    w.event.sigint_from_terminal = from_terminal && rules_need_sigint_sender(&w.event);
    world_exit(&w, 130);
    gets = at(&w, 200)->rules.owes_ctrl_c;
    world_finish(&w);
    return gets;
}

TEST(an_interactive_shell_keeps_its_ctrl_c)
{
    int stops = IGNORED_TTOU | IGNORED_TSTP;

    assert_false(caller_gets_sigint(stops | IGNORED_TERM, true));
    assert_false(caller_gets_sigint(stops | IGNORED_QUIT, true));
    assert_true(caller_gets_sigint(stops, true));
    assert_true(caller_gets_sigint(IGNORED_TTOU | IGNORED_TERM, true));
    assert_true(caller_gets_sigint(IGNORED_TSTP | IGNORED_TERM, true));
}

TEST(a_bash_script_in_a_command_substitution_is_not_an_interactive_shell)
{
    int script = IGNORED_TTOU | IGNORED_TSTP | IGNORED_TSTP_AT_START | IGNORED_QUIT;

    assert_true(caller_gets_sigint(script, true));
    assert_false(caller_gets_sigint(script | IGNORED_TERM, true));
}

TEST(timeout_keeps_its_own_sigint_but_not_a_ctrl_c)
{
    assert_false(caller_gets_sigint(IGNORED_TTOU, false));
    assert_true(caller_gets_sigint(IGNORED_TTOU, true));
}

TEST(the_lock_waits_for_the_group_of_a_command_that_catches_ctrl_c_and_fails)
{
    struct world w;

    START(&w, .terminal = true);
    world_interrupt_group(at(&w, 100));
    world_exit(at(&w, 200), 130);
    world_end_rest(at(&w, 300));
    EXPECT(&w, "200 TERM others\n"
               "300 release: stopped, 130\n"
               "300 INT caller\n");

    START(&w, .terminal = true);
    world_interrupt_group(at(&w, 100));
    world_exit(at(&w, 200), 1);
    world_end_rest(at(&w, 300));
    EXPECT(&w, "200 TERM others\n"
               "300 release: failed, 1\n");
}

TEST(a_command_that_succeeds_or_leaves_its_group_empty_has_dealt_with_ctrl_c)
{
    struct world w;

    START(&w, .terminal = true);
    world_interrupt_group(at(&w, 100));
    world_exit(at(&w, 200), 0);
    EXPECT(&w, "200 release: succeeded, 0\n");

    START(&w, .terminal = true);
    world_interrupt_group(at(&w, 100));
    world_end_worker(&w);
    world_exit(at(&w, 200), 130);
    EXPECT(&w, "200 release: stopped, 130\n"
               "200 INT caller\n");
}
