/* reply.h - parses the headers of a reply line by line, because libcurl has no
 * curl_easy_header() before 7.83. */
#ifndef NET_CURL_REPLY_H
#define NET_CURL_REPLY_H

#include <stdbool.h>

#include "base/bytes.h"

/* The longest header value that we read is X-Amzn-Errortype. With a namespace and a URL, it has
 * about 130 bytes. */
enum { HTTP_CURL_VALUE_SIZE_MAX = 256 };

/* Initialise this with http_curl_reply_begin(). A field that is parsed as a number is -1 if its
 * header is missing or malformed. */
struct http_curl_reply {
    size_t size; /* the bytes in all header lines, including interim replies and trailers */
    /* The empty line after the headers has arrived. libcurl itself would accept a reply that is cut
     * off before that line. */
    bool ended;
    bool cached; /* there is an Age header, so Date is old (RFC 9111, section 5.1) */
    int64_t date_unix_ms;
    int64_t retry_after_ms;                    /* x-amz-retry-after */
    int64_t crc32;                             /* x-amz-crc32 */
    char error_type[HTTP_CURL_VALUE_SIZE_MAX]; /* X-Amzn-Errortype */
};

void http_curl_reply_begin(struct http_curl_reply *reply);

/* Reads a line as CURLOPT_HEADERFUNCTION gets it. False if the header is too large. */
bool http_curl_reply_read(struct http_curl_reply *reply, struct bytes line);

/* Returns the server's time in milliseconds, or -1 if the reply has no valid Date header or comes
 * from a cache. */
int64_t http_curl_reply_date_ms(const struct http_curl_reply *reply);

#endif
