/* thread_test.c - signals for a thread of the application that does the library's work. */
#include "base/thread.h"

#include "support/testing.h"

static volatile sig_atomic_t came;

static void count(int number)
{
    (void)number;
    came++;
}

TEST(a_signal_for_the_program_waits)
{
    sigset_t signals;
    struct sigaction action = {.sa_handler = count};
    struct sigaction before;

    came = 0;
    assert_int_equal(sigaction(SIGUSR1, &action, &before), 0);
    thread_hold_signals(&signals);
    assert_int_equal(pthread_kill(pthread_self(), SIGUSR1), 0);
    assert_int_equal(came, 0);
    thread_restore_signals(&signals);
    assert_int_equal(came, 1);
    assert_int_equal(sigaction(SIGUSR1, &before, NULL), 0);
}
