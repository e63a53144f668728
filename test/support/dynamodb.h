/* dynamodb.h - a separate lock table for each test, on an emulator that the environment names. */
#ifndef TEST_SUPPORT_DYNAMODB_H
#define TEST_SUPPORT_DYNAMODB_H

#include <ddblock/ddblock.h>

#include "support/fault_proxy.h"
#include "support/testing.h"

/* A test that runs on both emulators, or only on the main emulator. Pass *state to table_open. */
#define TEST_ON_BOTH_EMULATORS(function)                                                           \
    TEST_DECLARE(function)                                                                         \
    TEST_ADD_ON_MAIN_EMULATOR(function)                                                            \
    TEST_ADD(function##_on_dynalite, #function " on dynalite", function, NULL, NULL,               \
             "DDBLOCK_TEST_DYNALITE_ENDPOINT")                                                     \
    TEST_DEFINE(function)

#define TEST_ON_MAIN_EMULATOR(function)                                                            \
    TEST_DECLARE(function)                                                                         \
    TEST_ADD_ON_MAIN_EMULATOR(function)                                                            \
    TEST_DEFINE(function)

#define TEST_ADD_ON_MAIN_EMULATOR(function)                                                        \
    TEST_ADD(function##_on_main_emulator, #function " on the main emulator", function, NULL, NULL, \
             "DDBLOCK_TEST_DYNAMODB_ENDPOINT")

struct table {
    struct fault_proxy proxy;
    char name[64];
    ddblock_store *direct;  /* speaks to the emulator itself */
    ddblock_store *proxied; /* speaks to it through the proxy */
};

/* The options for a table of this name on an emulator. */
ddblock_dynamodb_options emulator_options(const char *name, const char *endpoint);

/* Makes a table on the emulator whose URL is in this environment variable, and a proxy in front of
 * it. Skips the test if the variable is not set. */
void table_open(struct table *table, const char *variable);

void table_close(struct table *table);

/* Opens one more store on the table, through the proxy. */
ddblock_store *table_connect(struct table *table);

/* The current item in the table, read past the proxy. */
ddblock_info table_show(struct table *table, const char *lock);

/* The test fails, with the sentence of the error, unless the status is this one. */
void expect_status(ddblock_status status, ddblock_status expected, const ddblock_error *error);

#endif
