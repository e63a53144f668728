/* metrics_test.c - run --metrics-file: a disk that hangs, and the names of the metrics. */
#include "support/testing.h"

#include <ctype.h>
#include <pthread.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/clock.h"
#include "output/metrics_file.h"
#include "output/metrics_text.h"
#include "report/job_metrics.h"
#include "support/temp_dir.h"

static pthread_mutex_t disk = PTHREAD_MUTEX_INITIALIZER;

int __wrap_fsync(int fd);

/* Stands in for a disk that hangs. */
int __wrap_fsync(int fd)
{
    (void)fd;
    (void)pthread_mutex_lock(&disk);
    (void)pthread_mutex_unlock(&disk);
    return 0;
}

TEST(a_disk_that_hangs_delays_the_end_for_a_moment_only)
{
    static char path[256]; /* the thread may outlive the test */
    struct temp_dir dir;
    struct instant before;
    int64_t took_ms;

    temp_dir_make(&dir);
    temp_dir_put(&dir, "job.prom", "", path);
    (void)pthread_mutex_lock(&disk);
    metrics_file_start(path, "lock", false);
    before = clock_now();
    metrics_file_acquired(1);
    metrics_file_end(0, 75);
    took_ms = duration_to_ms(instant_until(before, clock_now()));
    (void)pthread_mutex_unlock(&disk);
    print_message("%d ms\n", (int)took_ms);
    assert_in_range(took_ms, 0, 20000); /* one second on a machine that is not busy */
    metrics_file_end(0, 75);            /* waits for the disk, which is well again */
    temp_dir_remove(&dir);
}

TEST(the_largest_token_keeps_all_its_digits)
{
    static const struct run_metrics run = {.token = 9007199254740991, .outcome = METRICS_SUCCEEDED};
    struct buffer text;

    buffer_init(&text, METRICS_TEXT_SIZE_MAX);
    metrics_text_write(&text, "job", "lock", &run, NULL);
    assert_contains(buffer_string(&text), "} 9007199254740991\n");
    buffer_finish(&text);
}

/* All metrics of a run and of a program. To be freed. */
static char *exported(void)
{
    static const struct run_metrics run = {.token = 7, .outcome = METRICS_SUCCEEDED};
    static const struct run_metrics failed = {.outcome = METRICS_FAILED};
    char *text = NULL;
    size_t size = 0;
    FILE *stream = open_memstream(&text, &size);
    size_t program_size = ddblock_metrics_prometheus(&run.store, NULL, 0);
    char *program = malloc(program_size);
    struct buffer runs;

    assert_non_null(stream);
    assert_non_null(program);
    buffer_init(&runs, METRICS_TEXT_SIZE_MAX);
    metrics_text_write(&runs, "job", "lock", &run, NULL);
    (void)ddblock_metrics_prometheus(&run.store, program, program_size);
    metrics_text_write(&runs, "run", "lock", &failed, NULL);
    (void)fputs(buffer_string(&runs), stream);
    buffer_finish(&runs);
    assert_true(job_metrics_print(stream, &(struct listing){0}, 0));
    (void)fputs(program, stream);
    (void)fclose(stream);
    free(program);
    return text;
}

/* A file of the project. To be freed. */
static char *read_source(const char *name)
{
    char path[512];
    char *text = calloc(1, 256 * 1024);
    FILE *stream;

    (void)snprintf(path, sizeof(path), "%s/%s", DDBLOCK_SOURCE_DIR, name);
    stream = fopen(path, "r");
    assert_non_null(stream);
    assert_non_null(text);
    assert_in_range(fread(text, 1, 256 * 1024 - 1, stream), 1, 256 * 1024 - 2);
    (void)fclose(stream);
    return text;
}

static size_t name_size(const char *text)
{
    size_t size = 0;

    while (isalnum((unsigned char)text[size]) || text[size] == '_') {
        size++;
    }
    return size;
}

/* True if the text contains the name as a whole word. */
static bool has_name(const char *text, const char *name, size_t size)
{
    for (const char *at = strstr(text, "ddblock_"); at != NULL; at = strstr(at + 1, "ddblock_")) {
        if (name_size(at) == size && strncmp(at, name, size) == 0) {
            return true;
        }
    }
    return false;
}

TEST(what_is_named_is_exported)
{
    static const char *const files[] = {
        "templates/alarms.yml",
        "templates/grafana-dashboard.json",
        "test/release/docs/alarms_test.yml",
        "man/ddblock-run.1",
        "docs/operations/monitoring.md",
        "man/ddblock-monitoring.7",
    };
    char *metrics = exported();
    char *header = read_source("include/ddblock/metrics.h"); /* documents name functions, too */

    assert_false(has_name(metrics, "ddblock_lost", 12)); /* it does look */
    for (size_t i = 0; i < ARRAY_SIZE(files); i++) {
        char *text = read_source(files[i]);
        int names = 0;

        for (const char *at = strstr(text, "ddblock_"); at != NULL;
             at = strstr(at + 1, "ddblock_")) {
            size_t size = name_size(at);

            names++;
            if (!has_name(metrics, at, size) && !has_name(header, at, size)) {
                fail_msg("%s names %.*s", files[i], (int)size, at);
            }
        }
        assert_true(names > 0);
        free(text);
    }
    free(header);
    free(metrics);
}
