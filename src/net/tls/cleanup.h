/* cleanup.h - keeps OpenSSL from freeing its memory at exit.
 *
 * Our threads may still be sending requests then, and an exit handler or a global's destructor may
 * release a lock. Only the first use of OpenSSL in a process can turn its cleanup off:
 * OPENSSL_INIT_NO_ATEXIT in OPENSSL_init_crypto(3), and register_atexit in crypto/init.c. So this
 * happens as soon as ddblock is loaded, if the program has an OpenSSL by then. */
#ifndef NET_TLS_CLEANUP_H
#define NET_TLS_CLEANUP_H

/* Call it before the first use of an OpenSSL that was loaded after ddblock. */
void cleanup_turn_off(void);

#endif
