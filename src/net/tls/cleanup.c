/* cleanup.c - keeps OpenSSL from freeing its memory at exit. */
#include "net/tls/cleanup.h"

#include <dlfcn.h>

#include <openssl/crypto.h>

#include "base/late_library.h"

void cleanup_turn_off(void)
{
    (void)OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, NULL);
}

/* The program's OpenSSL need not be the one that a table would use, and only loading the system's
 * tells which that is (late_crypto.c). If that fails, opening a table reports it.
 *
 * With a static link, the priority puts this before the program's own constructors:
 * https://gcc.gnu.org/onlinedocs/gcc/Common-Function-Attributes.html, "constructor". */
__attribute__((constructor(101))) static void turn_off_at_load(void)
{
    if (late_library_is_present(LATE_CRYPTO, "OPENSSL_init_crypto") &&
        late_library_load(LATE_CRYPTO, NULL) == DDBLOCK_OK) {
        cleanup_turn_off();
    }
    (void)dlerror(); /* clear the error, so that the program does not see it */
}
