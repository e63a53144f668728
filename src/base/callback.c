/* callback.c - calls functions that the program gave us.
 *
 * This file is compiled without unwind tables (src/CMakeLists.txt). When C++ searches for an
 * exception handler, a frame without a table counts as the end of the stack. The program then
 * terminates before anything has been unwound (Itanium C++ ABI: Exception Handling, 1.3 and 2.4.2,
 * https://itanium-cxx-abi.github.io/cxx-abi/abi-eh.html). */
#include "base/callback.h"

void callback_log(struct log_target log, ddblock_log_level level, ddblock_log_topic topic,
                  const char *message)
{
    if (log.with_topic != NULL) {
        log.with_topic(log.user, level, topic, message);
    } else if (log.plain != NULL) {
        log.plain(log.user, level, message);
    }
}

ddblock_status callback_credentials(ddblock_credentials_function credentials, void *user,
                                    ddblock_credentials *ret_credentials, ddblock_error *error)
{
    return credentials(user, ret_credentials, error);
}

bool callback_wants_heartbeats(int (*wants_heartbeats)(void *user), void *user)
{
    return wants_heartbeats(user) != 0;
}
