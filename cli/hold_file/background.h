/* background.h - starts the background process of "acquire". */
#ifndef HOLD_FILE_BACKGROUND_H
#define HOLD_FILE_BACKGROUND_H

#include "hold_file/held_lock.h"

/* Forks a background process that acquires the lock on behalf of this one. Until the lock is held,
 * that process reports errors, gets the signals that arrive here, and dies if this process does.
 * Then it becomes a daemon that keeps only its caller's environment and directory.
 *
 * Returns in the parent only. If the lock was acquired, returns EXIT_DONE, with the token in
 * *ret_token and the descriptor for background_confirm in *ret_fd. Otherwise leaves *ret_fd
 * unchanged and returns the exit status of the background process, which has reported the reason.
 * That status may be EXIT_DONE too. If the lock was acquired despite a forwarded signal, it is
 * released, and the status is that of the signal. */
int background_start(struct held_lock *held, int log_fd, uint64_t *ret_token, int *ret_fd);

/* Tells the background process whether to keep its lock. If wanted is false, waits until the lock
 * has been released. The background process also releases the lock if this process dies before the
 * call. */
void background_confirm(int fd, bool wanted);

#endif
