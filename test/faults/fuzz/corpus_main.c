/* corpus_main.c - gives a fuzz target every file of a directory, in builds without libFuzzer. */
#include <dirent.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static int run_file(const char *dir, const char *name)
{
    /* On the heap and of the exact size, so that AddressSanitizer sees a byte too far. */
    char path[1024];
    uint8_t *data = NULL;
    FILE *file;
    long size = 0;
    int failed = 1;

    (void)snprintf(path, sizeof(path), "%s/%s", dir, name);
    file = fopen(path, "rb");
    if (file == NULL) {
        return 1;
    }
    if (fseek(file, 0, SEEK_END) == 0 && (size = ftell(file)) >= 0) {
        rewind(file);
        data = malloc((size_t)size + (size == 0));
    }
    if (data != NULL && fread(data, 1, (size_t)size, file) == (size_t)size) {
        (void)LLVMFuzzerTestOneInput(data, (size_t)size);
        failed = 0;
    }
    free(data);
    (void)fclose(file);
    return failed;
}

int main(int argc, char **argv)
{
    DIR *dir = argc == 2 ? opendir(argv[1]) : NULL;
    struct dirent *entry;
    int files = 0;

    if (dir == NULL) {
        (void)fprintf(stderr, "usage: %s CORPUS\n", argv[0]);
        return 64;
    }
    while ((entry = readdir(dir)) != NULL) {
        if (entry->d_name[0] != '.') {
            files++;
            if (run_file(argv[1], entry->d_name) != 0) {
                (void)fprintf(stderr, "cannot read %s\n", entry->d_name);
                return 1;
            }
        }
    }
    (void)closedir(dir);
    return files > 0 ? 0 : 1;
}
