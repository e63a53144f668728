/* plain_pem_fuzz.c - any bytes as a CA file. Each certificate that our reader finds is the next one
 * that OpenSSL's finds, and where ours finds the end, so does OpenSSL's. */
#include "fuzz.h"

#include <openssl/err.h>
#include <openssl/pem.h>

#include "base/late_library.h"
#include "net/tls/plain_pem.h"

static void assert_is_next(BIO *file, const uint8_t *ours, size_t our_size)
{
    char *label = NULL;
    char *header = NULL;
    unsigned char *der = NULL;
    long size = 0;

    assert(PEM_read_bio(file, &label, &header, &der, &size) == 1);
    assert(strcmp(label, PEM_STRING_X509) == 0 && header[0] == '\0');
    assert((size_t)size == our_size && memcmp(der, ours, our_size) == 0);
    OPENSSL_free(label);
    OPENSSL_free(header);
    OPENSSL_free(der);
}

static void assert_is_at_end(BIO *file)
{
    char *label = NULL;
    char *header = NULL;
    unsigned char *der = NULL;
    long size = 0;

    assert(PEM_read_bio(file, &label, &header, &der, &size) == 0);
    assert(ERR_GET_REASON(ERR_peek_last_error()) == PEM_R_NO_START_LINE);
    ERR_clear_error();
}

/* OpenSSL reads a FILE too, since it treats a NUL in memory differently. */
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char *text = fuzz_string(bytes_from(data, size));
    uint8_t der[PLAIN_PEM_SIZE_MAX];
    size_t der_size = 0;
    FILE *ours = fmemopen(text, size, "r");
    BIO *theirs = BIO_new_fp(fmemopen(text, size, "r"), BIO_CLOSE);
    enum plain_pem_result result;

    assert(late_library_load(LATE_CRYPTO, NULL) == DDBLOCK_OK);
    assert(ours != NULL && theirs != NULL);
    while ((result = plain_pem_next(ours, der, &der_size)) == PLAIN_PEM_CERTIFICATE) {
        assert_is_next(theirs, der, der_size);
    }
    if (result == PLAIN_PEM_END) {
        assert_is_at_end(theirs);
    }
    (void)BIO_free(theirs);
    (void)fclose(ours);
    free(text);
    return 0;
}
