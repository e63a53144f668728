/* prometheus_test.c - the text in which Prometheus reads what was counted. */
#include "library/engine/still.h"

#include <ctype.h>

static bool is_name(const char *text, size_t size)
{
    for (size_t i = 0; i < size; i++) {
        if (!isalpha((unsigned char)text[i]) && text[i] != '_' &&
            (i == 0 || !isdigit((unsigned char)text[i]))) {
            return false;
        }
    }
    return size > 0;
}

/* The sample names that are allowed after "# TYPE name type". */
static bool belongs_to(const char *sample, size_t size, const char *name, const char *type)
{
    static const char *const endings[] = {"_bucket", "_sum", "_count"};
    size_t length = strlen(name);

    if (strcmp(type, "histogram") != 0) {
        return size == length && memcmp(sample, name, size) == 0;
    }
    for (size_t i = 0; i < 3; i++) {
        if (size == length + strlen(endings[i]) && memcmp(sample, name, length) == 0 &&
            memcmp(sample + length, endings[i], strlen(endings[i])) == 0) {
            return true;
        }
    }
    return false;
}

/* The value behind a sample's name and labels, which must be well-formed: {name="value"}. */
static double sample_value(const char *rest)
{
    char *end = NULL;
    double value;

    if (*rest == '{') {
        const char *label = ++rest;

        rest += strcspn(rest, "=");
        assert_true(is_name(label, (size_t)(rest - label)));
        assert_memory_equal(rest, "=\"", 2);
        rest += 2;
        rest += strcspn(rest, "\"\\\n");
        assert_memory_equal(rest, "\"}", 2);
        rest += 2;
    }
    assert_int_equal(*rest, ' ');
    value = strtod(rest + 1, &end);
    assert_int_equal(*end, '\0');
    assert_true(value >= 0);
    return value;
}

/* Reads the text by the grammar of the format; how many samples there are. Buckets must rise, and
 * the last be the count. */
static unsigned check_text(char *text)
{
    char name[128] = "";
    char type[16] = "";
    char helped[128] = "";
    unsigned samples = 0;
    double bucket = 0;
    char *next = text;

    while (*next != '\0') {
        char *line = next;
        size_t size = strcspn(line, "\n");

        assert_int_equal(line[size], '\n'); /* also the last one */
        line[size] = '\0';
        next = line + size + 1;
        if (sscanf(line, "# HELP %127s", helped) == 1) {
            assert_true(strlen(line) > strlen("# HELP ") + strlen(helped) + 1);
            assert_string_not_equal(helped, name); /* each family once */
        } else if (line[0] == '#') {
            assert_int_equal(sscanf(line, "# TYPE %127s %15s", name, type), 2);
            assert_string_equal(name, helped);
            assert_true(is_name(name, strlen(name)));
            assert_true(strncmp(name, "ddblock_", 8) == 0);
            assert_true(strcmp(type, "counter") != 0 || strstr(name, "_total") != NULL);
            bucket = 0;
        } else {
            size_t length = strcspn(line, "{ ");
            double value = sample_value(line + length);

            assert_true(belongs_to(line, length, name, type));
            if (strstr(line, "_bucket{le=\"") != NULL) {
                assert_true(value >= bucket);
                bucket = value;
            } else if (strcmp(type, "histogram") == 0 && strstr(line, "_count ") != NULL) {
                assert_true(value == bucket);
            }
            samples++;
        }
    }
    return samples;
}

TEST_WITH(prometheus_can_read_it, still_set_up, still_tear_down)
{
    enum { NUMBERS = 43, HISTOGRAMS = 3 };
    struct still *f = *state;
    struct ddblock_lock *lock = acquire(f);
    ddblock_metrics metrics;
    char *text;
    size_t size;

    fake_host_pass_ms(&f->host, 3400);
    carry_out_all(f);
    assert_int_equal(release(f, lock), DDBLOCK_OK);
    assert_int_equal(ddblock_store_metrics((ddblock_store *)&f->engine, &metrics), DDBLOCK_OK);
    metrics.read_half_units = 3;
    size = ddblock_metrics_prometheus(&metrics, NULL, 0);
    text = malloc(size);
    assert_int_equal(ddblock_metrics_prometheus(&metrics, text, size), size);
    assert_int_equal(strlen(text), size - 1);
    assert_contains(text, "# TYPE ddblock_acquired_total counter\n"
                          "ddblock_acquired_total{origin=\"fresh\"} 1\n"
                          "ddblock_acquired_total{origin=\"released\"} 0\n");
    assert_contains(text, "\nddblock_requests_total{kind=\"renew\"} 1\n");
    assert_contains(text, "\nddblock_write_units_total 3\n");
    assert_contains(text, "\nddblock_read_units_total 1.5\n");
    assert_contains(text, "\nddblock_heartbeat_margin_least_seconds 6.590000\n");
    assert_contains(text, "\nddblock_heartbeat_margin_seconds 6.590000\n");
    assert_contains(text, "# TYPE ddblock_locks_held gauge\nddblock_locks_held 0\n");
    assert_contains(text, "\nddblock_request_failures_total{reason=\"denied\"} 0\n");
    assert_contains(text, "\nddblock_hold_seconds_bucket{le=\"2.097152\"} 0\n"
                          "ddblock_hold_seconds_bucket{le=\"4.194304\"} 1\n");
    assert_contains(text, "\nddblock_hold_seconds_bucket{le=\"+Inf\"} 1\n"
                          "ddblock_hold_seconds_sum 3.400000\n"
                          "ddblock_hold_seconds_count 1\n");
    assert_contains(text, "\nddblock_wait_seconds_bucket{le=\"0.000064\"} 1\n");
    assert_int_equal(check_text(text), NUMBERS + HISTOGRAMS * (DDBLOCK_HISTOGRAM_BUCKETS + 2));
    free(text);
}

/* The largest numbers fit, and a buffer that is too small is not overrun. */
TEST(it_is_cut_to_the_buffer)
{
    ddblock_metrics metrics;
    char *whole;
    size_t size;

    memset(&metrics, 0xff, sizeof(metrics));
    size = ddblock_metrics_prometheus(&metrics, NULL, 0);
    whole = malloc(size);
    (void)ddblock_metrics_prometheus(&metrics, whole, size);
    assert_contains(whole, "\nddblock_acquisitions_total 18446744073709551615\n");
    assert_contains(whole, "\nddblock_heartbeat_margin_least_seconds +Inf\n");
    for (size_t small = 1; small < size; small += small < 300 ? 1 : 97) {
        char *text = malloc(small);

        assert_int_equal(ddblock_metrics_prometheus(&metrics, text, small), size);
        assert_int_equal(strlen(text), small - 1);
        assert_memory_equal(text, whole, small - 1);
        free(text);
    }
    free(whole);
}
