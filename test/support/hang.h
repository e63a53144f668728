/* hang.h - a test that hangs prints the stacks of all its threads, and fails.
 *
 * Every test program, and each child that it forks, is guarded from its start. The timeout is
 * $DDBLOCK_TEST_HANG_S seconds, or an hour. `kill -TRAP PID` has the same effect at once. */
#ifndef TEST_SUPPORT_HANG_H
#define TEST_SUPPORT_HANG_H

/* Sets a shorter timeout, from now on, for a part of the program; 0 ends it. what names the part,
 * and must stay valid. */
void hang_guard(const char *what, int seconds);

/* Prints what hangs and the stacks, and ends the process. Safe in a signal handler. */
_Noreturn void hang_report(const char *what);

#endif
