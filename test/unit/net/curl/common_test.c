/* common_test.c - libcurl in a thread of the application leaves no error of OpenSSL
 * there. */
#include "net/curl/common.h"

#include <openssl/err.h>

#include "support/testing.h"

TEST(errors_of_openssl_are_not_left)
{
    ERR_raise(ERR_LIB_USER, 1);
    http_curl_clear_errors();
    assert_int_equal(ERR_peek_error(), 0);
}
