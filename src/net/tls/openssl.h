/* openssl.h - finds the functions of the OpenSSL that libcurl uses for TLS, if it uses OpenSSL.
 *
 * This OpenSSL need not be the libcrypto of base/linux/late_crypto.c. If a program exports its own,
 * as Node.js does, the dynamic linker binds libcurl to it, but not a libcrypto that is linked with
 * -Bsymbolic. Objects that libcurl gives us must go back to the library that made them. */
#ifndef NET_TLS_OPENSSL_H
#define NET_TLS_OPENSSL_H

#include <stdbool.h>

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>

#include "ddblock/ddblock.h"

/* clang-format off */
#define OPENSSL_FUNCTIONS(X) \
    X(OPENSSL_version_major) X(OPENSSL_version_minor) X(CRYPTO_clear_free) \
    X(ERR_set_mark) X(ERR_pop_to_mark) X(ERR_peek_last_error) \
    X(BIO_new_file) X(BIO_new_mem_buf) X(BIO_ctrl) X(BIO_free) \
    X(PEM_read_bio) X(ASN1_get_object) \
    X(d2i_X509_NAME) X(X509_NAME_cmp) X(X509_NAME_free) X(X509_NAME_get0_der) \
    X(d2i_X509) X(d2i_X509_AUX) X(X509_free) X(X509_OBJECT_set1_X509) \
    X(X509_LOOKUP_meth_new) X(X509_LOOKUP_meth_set_get_by_subject) X(X509_LOOKUP_get_store) \
    X(X509_LOOKUP_set_method_data) X(X509_LOOKUP_get_method_data) \
    X(X509_STORE_add_lookup) X(X509_STORE_add_cert) X(SSL_CTX_get_cert_store)
/* clang-format on */

struct openssl {
#define OPENSSL_MEMBER(name) __typeof__(name) *(name);
    OPENSSL_FUNCTIONS(OPENSSL_MEMBER)
#undef OPENSSL_MEMBER
};

/* With DDBLOCK_LINK_CURL, returns DDBLOCK_INVALID if libcurl brings another copy of OpenSSL than
 * the one that we are linked with. Call it before curl_global_init(), on the program's thread. */
ddblock_status openssl_check_copy(ddblock_error *error);

/* Finds the functions. Call it after curl_global_init(), on the program's thread
 * (base/late_library.h says why). False if libcurl uses another TLS library, or an OpenSSL of
 * another major version than our headers, or if an older OpenSSL hides it. */
bool openssl_find(struct openssl *ret_openssl);

#endif
