/* hang.h - a test that hangs prints the stacks of all its threads, and fails.
 *
 * Every test program, case and forked child is guarded from its start. The usual timeout is
 * $DDBLOCK_TEST_HANG_S seconds, or an hour. `kill -TRAP PID` has the same effect at once. */
#ifndef TEST_SUPPORT_HANG_H
#define TEST_SUPPORT_HANG_H

/* Starts a new timeout for the next part of the program; 0 means the usual one. what names the
 * part, and must stay valid. */
void hang_guard(const char *what, int seconds);

/* Prints what hangs and the stacks, and ends the process. Safe in a signal handler. */
_Noreturn void hang_report(const char *what);

#endif
