/* ca_subject_fuzz.c - any bytes as a certificate of a CA file. Where our walk through the DER and
 * OpenSSL's parser both find a subject, it is the same one. The same bytes as a name have a digest
 * only if OpenSSL accepts them. */
#include "fuzz.h"

#include <openssl/err.h>
#include <openssl/x509.h>

#include "net/tls/ca_bundle.h"
#include "net/tls/name_digest.h"
#include "net/curl/common.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const uint8_t *at = data;
    X509_NAME *subject;
    X509 *certificate;

    http_curl_init();
    assert(ca_bundle_is_supported());
    subject = ca_bundle_subject(data, (long)size);
    certificate = d2i_X509(NULL, &at, (long)size);
    if (subject != NULL && certificate != NULL) {
        assert(X509_NAME_cmp(subject, X509_get_subject_name(certificate)) == 0);
    }
    X509_free(certificate);
    X509_NAME_free(subject);
    at = data;
    subject = d2i_X509_NAME(NULL, &at, (long)size);
    assert(subject != NULL || name_digest(bytes_from(data, size)) == NAME_DIGEST_NONE);
    X509_NAME_free(subject);
    ERR_clear_error();
    return 0;
}
