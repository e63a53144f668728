/* host.h - runs the recipe in C or C++ that follows it, and outlives it. ../day.js describes the
 * work. */
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

static void note(const char *what)
{
    FILE *journal = fopen("../journal", "a");

    if (journal == NULL) {
        exit(1);
    }
    fprintf(journal, "%s %s\n", getenv("COPY"), what);
    fclose(journal);
}

/* Returns false if the work fails. */
static bool work_step(int number)
{
    note(number == 1 ? "begins" : "works");
    usleep(250000);
    return access("fail", F_OK) != 0;
}

static bool work_goes_on(void)
{
    if (access("../finish", F_OK) != 0) {
        return true;
    }
    note("finishes");
    return false;
}

/* Returns true 1.5 s after the last step that began before the work was asked to stop. */
static inline bool work_has_stopped(int step, bool must_stop)
{
    static bool asked;
    static double stop_by;
    struct timespec time;

    clock_gettime(CLOCK_MONOTONIC, &time);
    double now = (double)time.tv_sec + (double)time.tv_nsec / 1e9;

    asked = must_stop || (asked && step > 1);
    if (!asked) {
        stop_by = now + 1.5;
    }
    if (now > stop_by) {
        note("stops");
    }
    return now > stop_by;
}

#ifdef __cplusplus
#include <ddblock/ddblock.hpp>
#include <functional>
#include <stdexcept>

void serve(ddblock::lock &, const std::function<bool()> &must_stop)
{
    for (int step = 1; work_goes_on() && !work_has_stopped(step, must_stop()); step++) {
        if (!work_step(step)) {
            throw std::runtime_error("the work fails");
        }
    }
}
#endif

int recipe(int argc, char **argv);

int main(int argc, char **argv)
{
    note(recipe(argc, argv) == 0 ? "succeeds" : "fails");
    return pause();
}

#define main(...) recipe(int argc, char **argv)
