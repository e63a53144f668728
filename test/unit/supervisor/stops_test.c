/* stops_test.c - traces of the rules for a command that stops, and for continuing the tree. */
#include "story.h"

TEST(ddblock_stops_with_a_command_that_has_the_terminal)
{
    struct world w;

    START(&w, .terminal = true);
    world_stop_command(at(&w, 100), SIGTSTP);
    at(&w, 500)->event.foreground = FOREGROUND_DDBLOCK;
    world_signal(&w, SIGCONT);
    EXPECT(&w, "100 say ddblock stopped\n"
               "100 TSTP ddblock\n"
               "500 give terminal\n"
               "500 CONT tree\n");

    START(&w, .terminal = true);
    world_suspend(at(&w, 100), SIGSTOP);
    at(&w, 500)->event.foreground = FOREGROUND_DDBLOCK;
    world_signal(&w, SIGCONT);
    world_suspend(at(&w, 600), SIGSTOP);
    EXPECT(&w, "100 say ddblock stopped\n"
               "100 TSTP ddblock\n"
               "500 give terminal\n"
               "500 CONT tree\n"
               "600 say ddblock stopped\n"
               "600 TSTP ddblock\n"
               "10300 keeper: STOP all\n");
}

TEST(a_command_that_somebody_else_stops_stays_stopped_and_keeps_its_lock)
{
    struct world w;

    START(&w, .terminal = true);
    world_stop_command(at(&w, 100), SIGSTOP);
    EXPECT(&w, "100 say command stopped\n");
    assert_true(w.tree[COMMAND].stopped && w.lease_ends_ms > w.now_ms);

    START(&w, .terminal = true);
    w.event.foreground = FOREGROUND_OTHER;
    world_stop_command(at(&w, 100), SIGTSTP);
    EXPECT(&w, "100 say command stopped\n");
}

TEST(ddblock_continues_if_somebody_continues_the_command)
{
    struct world w;

    START(&w, .terminal = true);
    world_suspend(at(&w, 100), SIGTSTP);
    world_continue_command(at(&w, 500));
    EXPECT(&w, "100 say ddblock stopped\n"
               "100 TSTP ddblock\n"
               "500 keeper: CONT ddblock\n"
               "500 CONT tree\n");
}

TEST(behind_a_pipe_only_ctrl_z_stops_ddblock)
{
    struct world w;

    START(&w, .terminal = true);
    w.event.foreground = FOREGROUND_DDBLOCK;
    w.event.terminal_given = false;
    world_signal(at(&w, 50), SIGTSTP);
    world_stop_command(at(&w, 100), SIGSTOP);
    at(&w, 500)->event.foreground = FOREGROUND_DDBLOCK;
    world_signal(&w, SIGCONT);
    EXPECT(&w, "50 TSTP group\n"
               "100 say ddblock stopped\n"
               "100 TSTP ddblock\n"
               "500 CONT tree\n");

    START(&w, .terminal = true);
    w.event.foreground = FOREGROUND_DDBLOCK;
    w.event.terminal_given = false;
    world_stop_command(at(&w, 100), SIGSTOP);
    EXPECT(&w, "100 say command stopped\n");
}

TEST(a_command_that_reads_the_terminal_gets_it_or_stops_ddblock)
{
    struct world w;

    START(&w, .terminal = true);
    w.event.foreground = FOREGROUND_DDBLOCK;
    w.event.terminal_given = false;
    world_stop_command(at(&w, 100), SIGTTIN);
    EXPECT(&w, "100 give terminal\n"
               "100 CONT tree\n");

    START(&w, .terminal = true);
    w.event.foreground = FOREGROUND_OTHER;
    world_stop_command(at(&w, 100), SIGTTIN);
    at(&w, 500)->event.foreground = FOREGROUND_DDBLOCK;
    world_signal(&w, SIGCONT);
    EXPECT(&w, "100 say ddblock stopped\n"
               "100 TTIN ddblock\n"
               "500 give terminal\n"
               "500 CONT tree\n");
}

TEST(a_background_command_without_a_shell_is_denied_the_terminal)
{
    struct world w;

    START(&w, .terminal = true, .no_shell = true);
    w.event.foreground = FOREGROUND_OTHER;
    world_stop_command(at(&w, 100), SIGTTIN);
    world_stop_command(at(&w, 2000), SIGTTIN); /* the keeper is late */
    EXPECT(&w, "100 say ddblock stopped\n"
               "100 deny terminal\n"
               "100 say no shell\n"
               "100 wake tree\n"
               "2100 wake tree\n");
}

TEST(a_sigcont_that_was_discarded_does_not_mean_that_the_shell_is_gone)
{
    struct world w;

    START(&w, .terminal = true);
    w.event.foreground = FOREGROUND_OTHER;
    world_stop_command(at(&w, 100), SIGTTIN);
    world_signal(at(&w, 200), SIGCONT);
    w.pending[SIGCONT] = false;
    EXPECT(&w, "100 say ddblock stopped\n"
               "100 TTIN ddblock\n"
               "200 CONT tree\n");
}

TEST(the_rest_of_the_group_counts_once_the_command_has_ended)
{
    struct world w;

    START(&w, .terminal = true);
    world_signal(at(&w, 100), SIGTERM);
    world_exit(at(&w, 200), 0);
    at(&w, 2000)->event.foreground = FOREGROUND_DDBLOCK;
    world_stop_command(&w, SIGTTIN);
    at(&w, 2100)->change = SIGTTIN; /* another process reports the same stop */
    world_stop_command(at(&w, 3000), SIGTSTP);
    world_signal(at(&w, 3500), SIGCONT);
    EXPECT(&w, "100 TERM tree\n"
               "1100 say waiting for the rest\n"
               "2000 give terminal\n"
               "2000 CONT tree\n"
               "3000 say ddblock stopped\n"
               "3000 TSTP ddblock\n"
               "3500 CONT tree\n");
}

TEST(whatever_stops_again_after_a_freeze_is_continued)
{
    struct world w;

    START(&w, .wrapper = true, .terminal = true);
    world_signal(at(&w, 0), SIGSTOP);
    world_signal(at(&w, 20000), SIGCONT);
    EXPECT(&w, "9750 keeper: STOP all\n"
               "20000 say frozen\n"
               "20050 say regained\n"
               "20050 CONT tree\n"
               "20150 wake tree\n");
}

/* The keeper has not heard of the heartbeat at 3 s, so it freezes the tree 3 s early. */
TEST(a_frozen_tree_is_not_continued_just_before_sigterm_is_due)
{
    struct world w;

    START(&w, 0);
    world_signal(at(&w, 3100), SIGSTOP);
    world_signal(at(&w, 9990), SIGCONT);
    EXPECT(&w, "9750 keeper: STOP all\n"
               "9990 say frozen\n"
               "10040 say regained\n"
               "10040 CONT tree\n");
}

TEST(a_later_stop_is_left_alone)
{
    struct world w;

    START(&w, 0);
    world_signal(at(&w, 0), SIGSTOP);
    world_signal(at(&w, 20000), SIGCONT);
    world_stop_command(at(&w, 21100), SIGSTOP);
    EXPECT(&w, "9750 keeper: STOP all\n"
               "20000 say frozen\n"
               "20050 say regained\n"
               "20050 CONT tree\n"
               "21100 say command stopped\n");
}

TEST(a_termination_signal_waits_for_the_lock)
{
    struct world w;

    START(&w, 0);
    world_signal(at(&w, 0), SIGSTOP);
    w.store_down = true;
    world_signal(at(&w, 20000), SIGTERM);
    world_signal(&w, SIGCONT);
    at(&w, 20500)->store_down = false;
    world_end_rest(at(&w, 20600));
    world_exit(&w, 0);
    EXPECT(&w, "9750 keeper: STOP all\n"
               "20000 say frozen\n"
               "20000 TERM tree\n"
               "20510 say regained\n"
               "20510 CONT tree\n"
               "20600 release: stopped, 0\n");
}
