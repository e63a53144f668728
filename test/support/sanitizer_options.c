/* sanitizer_options.c - makes the tool read the sanitizers' options that scripts/lib/run_tests.sh
 * writes, even if a test has cleared its environment. Only test builds with sanitizers have it. */

/* The sanitizers call these functions if a program exports them: <sanitizer/lsan_interface.h> and
 * InitializeFlags() in libsanitizer/ubsan/ubsan_flags.cpp. AddressSanitizer calls the first too. */
__attribute__((visibility("default"))) const char *__lsan_default_options(void)
{
    return DDBLOCK_SANITIZER_OPTIONS;
}

__attribute__((visibility("default"))) const char *__ubsan_default_options(void)
{
    return __lsan_default_options();
}
