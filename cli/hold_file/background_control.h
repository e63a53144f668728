/* background_control.h - finds out whether the background process of a hold file lives, and asks it
 * to end. */
#ifndef HOLD_FILE_BACKGROUND_CONTROL_H
#define HOLD_FILE_BACKGROUND_CONTROL_H

#include "hold_file/storage.h"

/* Records in a hold file, before it is written, that it belongs to this process, and takes the
 * flock that shows others that the process lives. */
void background_identify(struct hold_file *file);

/* True if the background process is alive. */
bool background_lives(const struct hold_file *file);

/* True if the process id in the hold file is valid here, that is, in the same PID namespace. */
bool background_is_visible(const struct hold_file *file);

/* True if the background process is stopped, for example by SIGSTOP. */
bool background_is_stopped(const struct hold_file *file);

/* After a suspend the lease may be over, but the background process regains the lock if nobody else
 * has had it. In that situation, waits until the process knows the result, and reads the new state.
 * Otherwise returns at once. */
void background_await_regain(struct hold_file *file);

/* Asks the background process to release the lock, waits until it has ended, and reads the state
 * that it left. Returns false if it does not end. */
bool background_end(struct hold_file *file);

#endif
