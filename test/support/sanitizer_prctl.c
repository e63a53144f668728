/* sanitizer_prctl.c - makes the tool's calls of prctl bypass the sanitizers. Only test builds with
 * sanitizers have it.
 *
 * The keeper and the witness are forked from a process with threads, and then name themselves.
 * AddressSanitizer intercepts PR_SET_NAME and locks its list of threads (SetThreadName() in
 * libsanitizer/asan/asan_interceptors.cpp). In gcc 12 it has no fork handler, so the child would
 * wait forever if another thread had held that lock at the fork. */
#include <stdarg.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

/* Each of the tool's calls passes one value. Hidden, so that other libraries do not call this. */
__attribute__((visibility("hidden"))) int prctl(int option, ...)
{
    va_list arguments;
    unsigned long value = 0;

    va_start(arguments, option);
    value = option == PR_SET_NAME ? (unsigned long)va_arg(arguments, const char *)
                                  : (unsigned long)va_arg(arguments, int);
    va_end(arguments);
    return (int)syscall(SYS_prctl, option, value, 0UL, 0UL, 0UL);
}
