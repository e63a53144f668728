/* promise.h - for checks that no slowness of the machine can make fail. Such a failure is never
 * repeated. */
#ifndef TEST_SUPPORT_PROMISE_H
#define TEST_SUPPORT_PROMISE_H

#include <stdio.h>
#include <stdlib.h>

#define BROKEN_PROMISE "BROKEN PROMISE: " /* scripts/lib/run_tests.sh looks for it */

/* Unlike cmocka's assertions, this works in any thread, and leaves the test's files in place. */
#define assert_promise(condition)                                                                  \
    do {                                                                                           \
        if (!(condition)) {                                                                        \
            (void)fprintf(stderr, BROKEN_PROMISE "%s:%d: %s\n", __FILE__, __LINE__, #condition);   \
            _Exit(1);                                                                              \
        }                                                                                          \
    } while (0)

#endif
