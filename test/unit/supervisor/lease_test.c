/* lease_test.c - traces of the rules for time limits, a lost lock, and a killed ddblock. */
#include "story.h"

TEST(max_hold_ends_the_tree)
{
    struct world w;

    START(&w, .max_hold_ms = 1000);
    EXPECT(&w, "1000 TERM all\n"
               "1000 say max-hold\n"
               "3500 KILL all\n"
               "3500 release: timed out, 124\n");

    START(&w, .max_hold_ms = 1000);
    world_stop_command(at(&w, 100), SIGSTOP);
    world_end_rest(at(&w, 1100));
    world_exit(&w, 0);
    EXPECT(&w, "100 say command stopped\n"
               "1000 TERM all\n"
               "1000 say max-hold\n"
               "1000 wake tree\n"
               "1100 release: timed out, 124\n");
}

TEST(the_keeper_enforces_max_hold_for_a_stopped_ddblock)
{
    struct world w;

    START(&w, .max_hold_ms = 1000);
    world_signal(at(&w, 100), SIGSTOP);
    world_signal(at(&w, 5000), SIGCONT);
    EXPECT(&w, "1250 keeper: TERM all\n"
               "4000 keeper: KILL all\n"
               "5000 say max-hold\n"
               "5000 release: timed out, 124\n");
}

TEST(a_command_that_ended_in_time_has_succeeded)
{
    struct world w;

    START(&w, .max_hold_ms = 1000);
    world_signal(at(&w, 100), SIGSTOP);
    world_exit(at(&w, 900), 0);
    world_signal(at(&w, 5000), SIGCONT);
    EXPECT(&w, "5000 release: succeeded, 0\n");
}

TEST(the_keeper_kills_what_ddblock_cannot_find)
{
    struct world w;

    START(&w, .max_hold_ms = 1000, .blind = true);
    EXPECT(&w, "1000 TERM all\n"
               "1000 say max-hold\n"
               "3500 KILL all\n"
               "3750 keeper: KILL all\n"
               "3750 release: timed out, 124\n");
}

TEST(without_heartbeats_the_tree_ends_before_the_lease)
{
    struct world w;

    START(&w, 0);
    at(&w, 0)->store_down = true;
    EXPECT(&w, "7000 TERM all\n"
               "7000 CONT all\n"
               "7000 say at risk\n"
               "9500 KILL all\n"
               "9500 say lost\n"
               "9500 release: lost, 76\n");

    START(&w, .on_lost = ON_LOST_KILL);
    at(&w, 0)->store_down = true;
    EXPECT(&w, "9500 KILL all\n"
               "9500 say lost\n"
               "9500 release: lost, 76\n");

    START(&w, .on_lost = ON_LOST_IGNORE);
    at(&w, 0)->store_down = true;
    at(&w, 12000)->store_down = false;
    world_exit(at(&w, 13000), 0);
    EXPECT(&w, "7000 say at risk\n"
               "9500 say lost\n"
               "12010 say regained\n"
               "13000 release: succeeded, 0\n");
}

TEST(a_tree_that_was_told_to_end_does_not_outlast_its_command)
{
    struct world w;

    START(&w, 0);
    at(&w, 0)->store_down = true;
    at(&w, 8000)->store_down = false;
    world_exit(at(&w, 9000), 0);
    EXPECT(&w, "7000 TERM all\n"
               "7000 CONT all\n"
               "7000 say at risk\n"
               "11500 KILL all\n"
               "11500 release: lost, 76\n");
}

TEST(a_tree_can_clean_up_in_an_outage_if_ddblock_wakes_just_after_sigterm_was_due)
{
    struct world w;

    START(&w, 0);
    at(&w, 0)->store_down = true;
    world_signal(at(&w, 2000), SIGSTOP);
    world_signal(at(&w, 7280), SIGCONT);
    EXPECT(&w, "7280 TERM all\n"
               "7280 CONT all\n"
               "7280 say at risk\n"
               "7280 CONT tree\n"
               "9500 KILL all\n"
               "9500 say lost\n"
               "9500 release: lost, 76\n");
}

TEST(a_tree_can_clean_up_in_an_outage_if_ddblock_runs_for_a_tenth_of_each_second)
{
    struct world w;

    START(&w, 0);
    at(&w, 0)->store_down = true;
    for (int64_t ms = 4200; ms < 8000; ms += 1000) {
        world_signal(at(&w, ms), SIGSTOP);
        world_signal(at(&w, ms + 900), SIGCONT);
    }
    EXPECT(&w, "5100 CONT tree\n"
               "6100 CONT tree\n"
               "7100 TERM all\n"
               "7100 CONT all\n"
               "7100 say at risk\n"
               "7100 CONT tree\n"
               "8100 CONT tree\n"
               "9500 KILL all\n"
               "9500 say lost\n"
               "9500 release: lost, 76\n");
}

TEST(a_tree_survives_if_ddblock_runs_briefly_before_sigterm_is_due_and_stops_again)
{
    struct world w;

    START(&w, 0);
    world_signal(at(&w, 2400), SIGSTOP);
    world_signal(at(&w, 6900), SIGCONT);
    world_signal(at(&w, 6940), SIGSTOP);
    world_signal(at(&w, 7560), SIGCONT);
    world_exit(at(&w, 15000), 0);
    EXPECT(&w, "6900 CONT tree\n"
               "7560 CONT tree\n"
               "15000 release: succeeded, 0\n");
}

TEST(a_lock_that_is_lost_leaves_a_quarter_of_a_second_and_wakes_nothing)
{
    struct world w;

    START(&w, .service = true);
    world_stop_command(at(&w, 50), SIGSTOP);
    world_lose_lock(at(&w, 100));
    world_signal(at(&w, 200), SIGCONT);
    EXPECT(&w, "50 say command stopped\n"
               "100 TERM all\n"
               "100 say lost\n"
               "350 KILL all\n"
               "350 release: lost, 76\n");
}

TEST(what_sigkill_does_not_end_is_waited_for_while_the_lock_is_held)
{
    struct world w;

    START(&w, .max_hold_ms = 1000);
    w.tree[WORKER].unkillable = true;
    world_lose_lock(at(&w, 30000));
    EXPECT(&w, "1000 TERM all\n"
               "1000 say max-hold\n"
               "3500 KILL all\n"
               "4500 say survivors\n"
               "30000 TERM all\n"
               "30000 say lost\n"
               "30000 release: lost, 76\n");
}

TEST(a_tree_that_is_killed_while_frozen_has_no_survivors)
{
    struct world w;

    START(&w, .max_hold_ms = 11000);
    world_signal(at(&w, 0), SIGSTOP);
    w.store_down = true;
    world_signal(at(&w, 10500), SIGCONT);
    at(&w, 20000)->store_down = false;
    EXPECT(&w, "9750 keeper: STOP all\n"
               "10500 say frozen\n"
               "11250 keeper: TERM all\n"
               "11300 say max-hold\n"
               "13750 KILL all\n"
               "20010 say regained\n"
               "20010 release: timed out, 124\n");
}

TEST(a_frozen_tree_is_killed_if_the_lock_had_another_holder)
{
    struct world w;

    START(&w, 0);
    world_signal(at(&w, 0), SIGSTOP);
    world_signal(at(&w, 20000), SIGCONT);
    world_lose_lock(at(&w, 20010));
    EXPECT(&w, "9750 keeper: STOP all\n"
               "20000 say frozen\n"
               "20010 KILL all\n"
               "20010 say lost\n"
               "20010 release: lost, 76\n");

    START(&w, .no_regain = true);
    world_signal(at(&w, 0), SIGSTOP);
    world_signal(at(&w, 20000), SIGCONT);
    EXPECT(&w, "9750 keeper: STOP all\n"
               "20000 KILL all\n"
               "20000 say lost while stopped\n"
               "20000 release: lost, 76\n");
}

TEST(the_keeper_freezes_again_what_somebody_continues)
{
    struct world w;

    START(&w, 0);
    world_signal(at(&w, 0), SIGSTOP);
    world_continue_command(at(&w, 15000));
    at(&w, 16000)->tree[OUTSIDER].stopped = false;
    EXPECT(&w, "9750 keeper: STOP all\n"
               "15000 keeper: STOP all\n"
               "16100 keeper: STOP all\n");
}

TEST(a_tree_that_cannot_be_frozen_is_ended)
{
    struct world w;

    START(&w, .cannot_freeze = true);
    world_signal(at(&w, 0), SIGSTOP);
    world_signal(at(&w, 20000), SIGCONT);
    EXPECT(&w, "9750 keeper: TERM all\n"
               "10000 keeper: KILL all\n"
               "20000 TERM all\n"
               "20000 say lost while stopped\n"
               "20000 release: lost, 76\n");
}

TEST(an_end_during_a_lapse_counts_only_if_the_lock_is_held_again)
{
    struct world w;

    START(&w, .file = true);
    world_signal(at(&w, 0), SIGSTOP);
    world_exit(at(&w, 15000), 0);
    world_signal(at(&w, 20000), SIGCONT);
    EXPECT(&w, "20000 STOP all\n"
               "20000 say frozen\n"
               "20050 say regained\n"
               "20050 release: succeeded, 0\n");
}

TEST(the_tree_of_a_killed_ddblock_gets_its_grace)
{
    struct world w;

    START(&w, 0);
    world_signal(at(&w, 100), SIGKILL);
    EXPECT(&w, "100 keeper: TERM all\n"
               "100 keeper: say ddblock was killed\n"
               "2600 keeper: KILL all\n"
               "2600 keeper: exit\n");

    START(&w, .fail_closed = true);
    world_signal(at(&w, 100), SIGKILL);
    world_end_rest(at(&w, 2000));
    world_exit(&w, 0);
    EXPECT(&w, "100 keeper: TERM all\n"
               "100 keeper: say ddblock was killed\n"
               "2000 keeper: exit\n");
}

TEST(the_grace_ends_before_the_lease)
{
    struct world w;

    START(&w, 0);
    world_signal(at(&w, 0), SIGSTOP);
    world_signal(at(&w, 9000), SIGKILL);
    EXPECT(&w, "9000 keeper: TERM all\n"
               "9000 keeper: say ddblock was killed\n"
               "9500 keeper: KILL all\n"
               "9500 keeper: exit\n");

    START(&w, 0);
    world_signal(at(&w, 0), SIGSTOP);
    world_signal(at(&w, 20000), SIGKILL);
    EXPECT(&w, "9750 keeper: STOP all\n"
               "20000 keeper: TERM all\n"
               "20000 keeper: KILL all\n"
               "20000 keeper: say ddblock was killed\n"
               "20000 keeper: exit\n");
}

TEST(a_lock_that_is_lost_gives_no_new_grace)
{
    struct world w;

    START(&w, 0);
    world_stop_command(at(&w, 0), SIGSTOP);
    world_lose_lock(at(&w, 50));
    world_signal(at(&w, 100), SIGKILL);
    EXPECT(&w, "0 say command stopped\n"
               "50 TERM all\n"
               "50 say lost\n"
               "100 keeper: TERM all\n"
               "100 keeper: say ddblock was killed\n"
               "300 keeper: KILL all\n"
               "300 keeper: exit\n");
}

TEST(a_stopped_tree_is_continued_for_its_grace)
{
    struct world w;

    START(&w, 0);
    world_stop_command(at(&w, 0), SIGSTOP);
    world_signal(at(&w, 100), SIGKILL);
    world_end_rest(at(&w, 200));
    world_exit(&w, 0);
    EXPECT(&w, "0 say command stopped\n"
               "100 keeper: TERM all\n"
               "100 keeper: wake tree\n"
               "100 keeper: say ddblock was killed\n"
               "200 keeper: exit\n");
}

TEST(the_keeper_follows_on_lost)
{
    struct world w;

    START(&w, .on_lost = ON_LOST_KILL);
    world_signal(at(&w, 100), SIGKILL);
    EXPECT(&w, "100 keeper: KILL all\n"
               "100 keeper: say ddblock was killed\n"
               "100 keeper: exit\n");

    START(&w, .on_lost = ON_LOST_IGNORE);
    world_signal(at(&w, 100), SIGKILL);
    EXPECT(&w, "100 keeper: KILL command\n"
               "100 keeper: say ddblock was killed\n"
               "100 keeper: exit\n");
}

TEST(a_lock_in_a_file_is_kept_for_the_rest_until_max_hold)
{
    struct world w;

    START(&w, .file = true);
    world_signal(at(&w, 100), SIGKILL);
    world_end_rest(at(&w, 60000));
    EXPECT(&w, "100 keeper: KILL command\n"
               "100 keeper: say ddblock was killed\n"
               "60000 keeper: exit\n");

    START(&w, .file = true, .max_hold_ms = 1000);
    world_signal(at(&w, 100), SIGKILL);
    EXPECT(&w, "100 keeper: KILL command\n"
               "100 keeper: say ddblock was killed\n"
               "1250 keeper: TERM all\n"
               "3750 keeper: KILL all\n"
               "3750 keeper: exit\n");
}

TEST(the_keeper_continues_its_tree_after_an_outer_freeze)
{
    struct world w;

    START(&w, .file = true);
    world_signal(at(&w, 100), SIGKILL);
    at(&w, 500)->tree[WORKER].stopped = true;
    world_signal_keeper(at(&w, 900), SIGCONT);
    EXPECT(&w, "100 keeper: KILL command\n"
               "100 keeper: say ddblock was killed\n"
               "900 keeper: wake tree\n");
}
