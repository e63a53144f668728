/* ca_runtime.c - combines the CA certificates of a language's runtime with the system's. */
#include "net/tls/ca_runtime.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

/* A pipe is assumed to have certificates, because it can be read only once. */
static bool has_certificates(const char *path)
{
    struct stat about = {0};
    char line[256];
    bool found = false;
    FILE *file;

    if (stat(path, &about) != 0 || !S_ISREG(about.st_mode)) {
        return S_ISFIFO(about.st_mode);
    }
    file = fopen(path, "re");
    if (file == NULL) {
        return errno != EACCES; /* A lack of descriptors must not change what is trusted. */
    }
    while (!found && fgets(line, sizeof(line), file) != NULL) {
        found = strstr(line, "-----BEGIN ") != NULL;
    }
    (void)fclose(file);
    return found;
}

static void append_file(struct buffer *text, const char *path)
{
    FILE *file = fopen(path, "re");
    char block[4096];

    if (file == NULL) {
        text->failed = true;
        return;
    }
    while (buffer_ok(text) && !feof(file)) {
        buffer_append(text, bytes_from(block, fread(block, 1, sizeof(block), file)));
        text->failed |= ferror(file) != 0;
    }
    (void)fclose(file);
}

static void append_pem(struct buffer *text, const char *pem)
{
    if (pem != NULL && pem[0] != '\0') {
        buffer_append_strings(text, pem, "\n");
    }
}

void ca_runtime_combine(struct ca_runtime runtime, const char **path, bool with_file,
                        struct buffer *ret_text)
{
    buffer_init(ret_text, 2 * ((size_t)CA_RUNTIME_SIZE_MAX + 1));
    if (runtime.extra == NULL && runtime.fallback == NULL) {
        return;
    }
    append_pem(ret_text, runtime.extra);
    if (!has_certificates(*path)) {
        append_pem(ret_text, runtime.fallback);
        *path = ret_text->size > 0 ? NULL : *path;
    } else if (with_file && ret_text->size > 0) {
        append_file(ret_text, *path);
    }
}
