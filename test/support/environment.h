/* environment.h - the environment that environment.sh gives a test. */
#ifndef SUPPORT_ENVIRONMENT_H
#define SUPPORT_ENVIRONMENT_H

#include <stddef.h>

/* Gives it to this process, unless its parent has done so. tests_run calls this. */
void use_test_environment(void);

/* How much a long test tries, and which part: see sample.js. */
size_t test_rounds(void);
size_t test_seed(void);

#endif
