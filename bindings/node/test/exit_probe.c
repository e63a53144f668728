/* exit_probe.c - a second addon, with which exit.test.js watches the end of a process. */
#include <node_api.h>
#include <stdio.h>
#include <unistd.h>

#include <openssl/crypto.h>

static void report_cleanup(void)
{
    (void)dprintf(STDOUT_FILENO, "cleaned up\n");
}

/* This runs after OpenSSL's exit handler, and keeps the process until its input ends. */
__attribute__((destructor)) static void linger(void)
{
    (void)dprintf(STDOUT_FILENO, "late\n");
    (void)getchar();
}

NAPI_MODULE_INIT()
{
    if (OPENSSL_atexit(report_cleanup) != 1) {
        (void)napi_throw_error(env, NULL, "OPENSSL_atexit failed");
    }
    return exports;
}
