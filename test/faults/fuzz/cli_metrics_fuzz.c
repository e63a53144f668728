/* cli_metrics_fuzz.c - any bytes as the file that --metrics-file finds. What is written then has
 * only comments and samples, and no counter is negative or not a number. */
#include "fuzz.h"

#include <math.h>

#include "output/metrics_text.h"

static void check_sample(const char *line)
{
    const char *value = strstr(line, "} ");
    char *end = NULL;
    double number;

    assert(strncmp(line, "ddblock_", 8) == 0 && value != NULL);
    number = strtod(value + 2, &end);
    assert(end > value + 2 && *end == '\0' && !isnan(number));
    assert(strstr(line, "_total{") == NULL || (isfinite(number) && number >= 0));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const struct run_metrics run = {.outcome = METRICS_SKIPPED};
    char *before = fuzz_string(bytes_from(data, size));
    struct buffer text;
    char *rest = NULL;

    buffer_init(&text, METRICS_TEXT_SIZE_MAX);
    metrics_text_write(&text, "r", "l", &run, before);
    assert(buffer_ok(&text));
    for (char *line = strtok_r((char *)text.data, "\n", &rest); line != NULL;
         line = strtok_r(NULL, "\n", &rest)) {
        if (line[0] != '#') {
            check_sample(line);
        }
    }
    buffer_finish(&text);
    free(before);
    return 0;
}
