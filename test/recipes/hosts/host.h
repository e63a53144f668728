/* host.h - runs the recipe in C or C++ that follows it, and outlives it. ../day.js describes the
 * work. */
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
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

#ifdef __cplusplus
#include <chrono>
#include <cstdint>
#include <functional>
#include <stdexcept>

void serve(std::uint64_t, const std::function<bool()> &must_stop)
{
    std::chrono::steady_clock::time_point stop_by;

    for (int step = 1; work_goes_on(); step++) {
        auto now = std::chrono::steady_clock::now();

        if (!must_stop()) {
            stop_by = now + std::chrono::milliseconds(1500);
        } else if (now > stop_by) {
            return;
        }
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
