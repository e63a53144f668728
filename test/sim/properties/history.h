/* history.h - draws the requests of a random history of one lock.
 *
 * Requests drawn blindly would nearly all be refused, and for several reasons at once. So each is
 * made to fit the item, and then at most its guid or its token is changed. */
#ifndef TEST_STORE_HISTORY_H
#define TEST_STORE_HISTORY_H

#include "sim/rng.h"
#include "support/store_contract.h"

enum item_state { ITEM_ABSENT, ITEM_HELD, ITEM_RELEASED, ITEM_FAIL_CLOSED, ITEM_STATES };

enum mismatch { MATCHING, OTHER_GUID, LOWER_TOKEN, HIGHER_TOKEN, MISMATCHES };

struct situation {
    enum request_kind kind;
    enum mismatch mismatch;
    bool is_run;
};

/* The situations that all histories together have met. */
struct situations {
    bool met[ITEM_STATES][REQUEST_KINDS][MISMATCHES][2];
};

struct history {
    struct rng rng;
    int64_t wall_ms;
    struct answer item; /* as the store in memory has it */
    /* Each history favours some options, so that its requests build on each other. */
    uint32_t run_permille;
    uint32_t forget_permille;
    bool has_numbered_runs;
    struct job_schedule schedule;
    int unmerged_runs;       /* how many runs have begun since a write of the whole log */
    bool was_raised;         /* so a table's token may take a longer step */
    int64_t expires_unix_ms; /* when TTL may delete the item; 0: never */
};

/* A request, and what is submitted with it. */
struct step {
    struct situation situation;
    struct request request;
    char owner[32];
    struct item_data data;
    struct job_log job; /* empty unless the request records a run */
};

struct history history_start(uint64_t seed);

struct step history_draw(struct history *history, struct situations *situations);

/* Notes that the step was applied, and has left this item. */
void history_advance(struct history *history, const struct step *step, const struct answer *item);

bool situations_are_all_met(const struct situations *situations);

#endif
