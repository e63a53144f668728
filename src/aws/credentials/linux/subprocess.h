/* subprocess.h - runs a command and collects its output. */
#ifndef AWS_CREDENTIALS_LINUX_SUBPROCESS_H
#define AWS_CREDENTIALS_LINUX_SUBPROCESS_H

#include <stdatomic.h>

#include "base/buffer.h"
#include "ddblock/ddblock.h"

/* Runs a command, given as for execv(), and waits until it ends. Its output goes into output, up to
 * its size_max. Its standard input is empty, its standard error is ours, and it has no other
 * descriptors. It is killed when the time is over, the output is too large or *cancelled is true.
 *
 * If this process has the terminal, the command may prompt there, for example for an MFA code.
 * Otherwise it has its own process group, and is killed with everything that it has started.
 *
 * The message of an error is a clause that follows the name of the command; it quotes neither
 * command nor output.
 *
 * Returns DDBLOCK_NO_CREDENTIALS if it cannot be run or fails, DDBLOCK_UNAVAILABLE if its time is
 * over or it was cancelled, DDBLOCK_NO_MEMORY. */
ddblock_status subprocess_run(const char *path, const char *const *arguments, int64_t timeout_ms,
                              const atomic_bool *cancelled, struct buffer *output,
                              ddblock_error *error);

#endif
