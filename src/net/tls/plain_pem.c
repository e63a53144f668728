/* plain_pem.c - a fast reader for PEM files that contain only certificates, like a system's CA
 * file. */
#include "net/tls/plain_pem.h"

#include <stdbool.h>
#include <string.h>

#include <openssl/evp.h>

/* OpenSSL splits longer lines: LINESIZE in its crypto/pem/pem_lib.c. */
enum { LINE_SIZE = 255 };

#define BEGIN "-----BEGIN CERTIFICATE-----"
#define END   "-----END CERTIFICATE-----"

/* Reads a line without its line feed. False at the end of the file, or if the line is too long or
 * contains a NUL. */
static bool read_line(FILE *file, char line[LINE_SIZE])
{
    char *end = fgets(line, LINE_SIZE, file) != NULL ? strchr(line, '\n') : NULL;

    if (end != NULL) {
        *end = '\0';
    }
    return end != NULL;
}

/* Decodes the base64 lines of one certificate. EVP_DecodeBlock() ignores white space at both ends
 * of a line, and decodes "=" as zero bits wherever it stands (EVP_EncodeInit(3)). So this function
 * checks the decoded length and the position of the padding itself. */
static enum plain_pem_result read_block(FILE *file, uint8_t *der, size_t *ret_size)
{
    char line[LINE_SIZE];
    size_t size = 0;
    size_t padding = 0;

    while (read_line(file, line)) {
        size_t length = strlen(line);
        size_t decoded = length / 4 * 3;

        if (size > 0 && strcmp(line, END) == 0) {
            *ret_size = size;
            return PLAIN_PEM_CERTIFICATE;
        }
        if (padding > 0 || length == 0 || length % 4 != 0 || decoded > PLAIN_PEM_SIZE_MAX - size) {
            break;
        }
        padding = length - strcspn(line, "=");
        if (padding > 2 || (padding > 0 && line[length - 1] != '=') ||
            EVP_DecodeBlock(der + size, (const uint8_t *)line, (int)length) != (int)decoded) {
            break;
        }
        size += decoded - padding;
    }
    return PLAIN_PEM_OTHER;
}

enum plain_pem_result plain_pem_next(FILE *file, uint8_t der[PLAIN_PEM_SIZE_MAX], size_t *ret_size)
{
    char line[LINE_SIZE];

    while (ungetc(getc(file), file) != EOF) {
        if (!read_line(file, line)) {
            return PLAIN_PEM_OTHER;
        }
        if (strstr(line, "-----") != NULL) {
            return strcmp(line, BEGIN) == 0 ? read_block(file, der, ret_size) : PLAIN_PEM_OTHER;
        }
    }
    return ferror(file) ? PLAIN_PEM_OTHER : PLAIN_PEM_END;
}
