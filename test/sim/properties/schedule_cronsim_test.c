/* schedule_cronsim_test.c - our scheduled times are those of cronsim, an independent implementation
 * of Debian cron's rules. */
#include "support/testing.h"

#include <inttypes.h>
#include <unistd.h>

#include "schedule/schedule.h"

#define PYTHON DDBLOCK_SOURCE_DIR "/build/venv/test/bin/python"
#define CASES  DDBLOCK_SOURCE_DIR "/test/sim/properties/cronsim_cases.py"

/* The seed, and the number of expressions for each of twelve zones. */
#define ARGUMENTS "1 200"

static bool agrees(const char *expression, int64_t now_unix_ms, const struct scheduled_run *wanted)
{
    struct scheduled_run run = {.due_text = "-"};

    (void)schedule_find_run("--schedule", expression, now_unix_ms, &run, NULL);
    if (run.previous_unix_ms == wanted->previous_unix_ms &&
        run.due_unix_ms == wanted->due_unix_ms && run.next_unix_ms == wanted->next_unix_ms &&
        strcmp(run.due_text, wanted->due_text) == 0) {
        return true;
    }
    print_message("%s: %s (%+" PRId64 " s, %+" PRId64 " s), but cronsim has %s (%+" PRId64
                  " s, %+" PRId64 " s)\n",
                  expression, run.due_text, (run.previous_unix_ms - run.due_unix_ms) / 1000,
                  (run.next_unix_ms - run.due_unix_ms) / 1000, wanted->due_text,
                  (wanted->previous_unix_ms - wanted->due_unix_ms) / 1000,
                  (wanted->next_unix_ms - wanted->due_unix_ms) / 1000);
    return false;
}

static int64_t early_ms(int64_t gap_ms)
{
    return gap_ms / 4 < SCHEDULE_EARLY_MS ? gap_ms / 4 : SCHEDULE_EARLY_MS;
}

/* Tries the first and the last moment that belong to the run. */
static bool agrees_with_line(const char *line)
{
    struct scheduled_run wanted = {0};
    char expression[256];

    assert_int_equal(sscanf(line, "%" SCNd64 " %" SCNd64 " %" SCNd64 " %31s %255[^\n]",
                            &wanted.previous_unix_ms, &wanted.due_unix_ms, &wanted.next_unix_ms,
                            wanted.due_text, expression),
                     5);
    if (wanted.due_unix_ms == 0) {
        return agrees(expression, INT64_C(1800000000000), &wanted);
    }
    wanted.previous_unix_ms *= 1000;
    wanted.due_unix_ms *= 1000;
    wanted.next_unix_ms *= 1000;
    return agrees(expression,
                  wanted.due_unix_ms - early_ms(wanted.due_unix_ms - wanted.previous_unix_ms),
                  &wanted) &&
           agrees(expression,
                  wanted.next_unix_ms - early_ms(wanted.next_unix_ms - wanted.due_unix_ms) - 1,
                  &wanted);
}

TEST(thousands_of_expressions_have_the_times_of_cronsim)
{
    char line[512];
    size_t count = 0;
    size_t wrong = 0;
    FILE *cases;

    if (access(PYTHON, X_OK) != 0) {
        skip(); /* scripts/test installs it */
    }
    cases = popen("'" PYTHON "' '" CASES "' " ARGUMENTS, "re"); /* NOLINT(cert-env33-c) */
    assert_non_null(cases);
    for (; fgets(line, sizeof(line), cases) != NULL; count++) {
        wrong += agrees_with_line(line) ? 0 : 1;
    }
    assert_int_equal(pclose(cases), 0);
    print_message("%zu times compared\n", count);
    assert_true(count > 10000);
    assert_int_equal(wrong, 0);
}
