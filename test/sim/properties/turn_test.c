/* turn_test.c - processes that come back at once, with a simulated clock: how many turns each
 * gets, and what that costs. */
#include "support/testing.h"

#include "core/features/turn.h"
#include "core/state.h"
#include "store/transition.h"

#define MS INT64_C(1000000)

enum { CONTENDERS_MAX = 8, LATENCY_MS = 1, TIME_MS = 1000 * 1000, TURNS = 400 };

/* A process with one lock: it holds it for a while, releases it, and asks again. */
struct contender {
    struct machine machine;
    struct machine_config config;
    struct duration limit;   /* for how long it waits before it asks again */
    int64_t hard_timeout_ms; /* 0: it has none */
    struct turn turn;
    struct instant wake_at;
    struct instant done_at; /* when it releases; never: it does not hold */
    struct request request; /* under way */
    struct instant arrives_at;
    struct instant answered_at;
    struct outcome outcome;
    unsigned turns;
};

struct contest {
    struct contender contenders[CONTENDERS_MAX];
    size_t count;
    int64_t hold_ms;
    bool polite;
    struct instant now;
    struct record item;
    uint64_t random;
};

struct result {
    unsigned least;
    unsigned most;
    unsigned all;
};

/* Half of the default lease's fortieth part either way, as for any client. */
static const struct machine_config config = {
    .kind = DDBLOCK_FAIL_OPEN,
    .lease_ms = 10000,
    .heartbeat = {3333 * MS},
    .poll = {250 * MS},
    .poll_grows = true,
    .drift_ppm = 500,
};

static uint32_t chance(struct contest *contest)
{
    contest->random = contest->random * UINT64_C(6364136223846793005) + 1442695040888963407;
    return (uint32_t)(contest->random >> 32);
}

static void step(struct contest *contest, struct contender *own, enum event_kind kind);

static void ask_for_it(struct contest *contest, struct contender *own)
{
    struct machine_params params = {.by_time = true, .timeout = own->limit};

    if (own->hard_timeout_ms > 0) {
        params.hard_timeout =
            hard_timeout_from(contest->now, duration_from_ms(own->hard_timeout_ms));
    }
    machine_init(&own->machine, &own->config, &params);
    if (contest->polite) {
        own->machine.acquire.others_turn_until = own->turn.free_until;
    }
    own->done_at = INSTANT_NEVER;
    step(contest, own, EVENT_ACQUIRE);
}

static void step(struct contest *contest, struct contender *own, enum event_kind kind)
{
    struct guid fresh = {{0}};
    struct event event = {
        .kind = kind,
        .now = contest->now,
        .random = chance(contest),
        .touched = {INT64_MIN},
        .fresh = &fresh,
        .writes_take = own->turn.write_took,
        .outcome = kind == EVENT_REPLY ? &own->outcome : NULL,
    };
    uint32_t bits = chance(contest);
    struct effects effects;

    memcpy(fresh.bytes, &bits, sizeof(bits));
    memcpy(fresh.bytes + sizeof(bits), &contest->now, sizeof(contest->now));
    effects = machine_step(&own->machine, &event);
    own->wake_at = effects.wake_at;
    if (effects.request.kind != REQUEST_NONE) {
        own->request = effects.request;
        own->arrives_at = instant_add(contest->now, duration_from_ms(LATENCY_MS));
    }
    if (effects.notice == NOTICE_ACQUIRED) {
        own->turns++;
        own->done_at = instant_add(contest->now, duration_from_ms(contest->hold_ms));
    } else if (effects.notice == NOTICE_RELEASED) {
        turn_end(&own->turn, &own->machine, contest->now);
        ask_for_it(contest, own);
    } else if (effects.notice == NOTICE_NOT_ACQUIRED) {
        ask_for_it(contest, own);
    }
}

static struct instant next_of(const struct contender *own)
{
    return instant_min(instant_min(own->wake_at, own->done_at),
                       instant_min(own->arrives_at, own->answered_at));
}

static void happen(struct contest *contest, struct contender *own)
{
    struct instant now = contest->now;

    if (!instant_before(now, own->arrives_at)) {
        own->arrives_at = INSTANT_NEVER;
        transition_apply(&own->request, "", &contest->item, &own->outcome);
        own->answered_at = instant_add(now, duration_from_ms(LATENCY_MS));
    } else if (!instant_before(now, own->answered_at)) {
        own->answered_at = INSTANT_NEVER;
        step(contest, own, EVENT_REPLY);
    } else if (!instant_before(now, own->done_at)) {
        own->done_at = INSTANT_NEVER;
        step(contest, own, EVENT_RELEASE);
    } else {
        step(contest, own, EVENT_TICK);
    }
}

static struct contest begin(size_t count, int64_t hold_ms, bool polite)
{
    struct contest contest = {
        .count = count,
        .hold_ms = hold_ms,
        .polite = polite,
        .now = {MS},
        .item = {.kind = RECORD_ABSENT},
        .random = 1,
    };

    for (size_t i = 0; i < count; i++) {
        contest.contenders[i].config = config;
        contest.contenders[i].limit = DURATION_FOREVER;
        contest.contenders[i].arrives_at = INSTANT_NEVER;
        contest.contenders[i].answered_at = INSTANT_NEVER;
    }
    return contest;
}

static struct result run(struct contest *contest)
{
    struct instant end =
        instant_add(contest->now, duration_from_ms(TIME_MS + TURNS * contest->hold_ms));
    struct result result = {.least = UINT32_MAX};

    for (size_t i = 0; i < contest->count; i++) {
        ask_for_it(contest, &contest->contenders[i]);
    }
    while (instant_before(contest->now, end)) {
        struct contender *next = &contest->contenders[0];

        for (size_t i = 1; i < contest->count; i++) {
            if (instant_before(next_of(&contest->contenders[i]), next_of(next))) {
                next = &contest->contenders[i];
            }
        }
        contest->now = next_of(next);
        happen(contest, next);
    }
    for (size_t i = 0; i < contest->count; i++) {
        unsigned turns = contest->contenders[i].turns;

        result.least = turns < result.least ? turns : result.least;
        result.most = turns > result.most ? turns : result.most;
        result.all += turns;
    }
    return result;
}

static struct result contend(size_t count, int64_t hold_ms, bool polite)
{
    struct contest contest = begin(count, hold_ms, polite);

    return run(&contest);
}

static const int64_t holds_ms[] = {10, 50, 400, 3000, 30000};

/* Turns within a factor of three, for a tenth of the throughput at most. */
TEST(eight_that_come_back_at_once_take_turns)
{
    for (size_t i = 0; i < ARRAY_SIZE(holds_ms); i++) {
        struct result greedy = contend(8, holds_ms[i], false);
        struct result polite = contend(8, holds_ms[i], true);

        print_message("holds of %lld ms: %u to %u turns, %u in all; else %u to %u, %u in all\n",
                      (long long)holds_ms[i], polite.least, polite.most, polite.all, greedy.least,
                      greedy.most, greedy.all);
        assert_true(polite.most <= 3 * polite.least);
        assert_true(polite.all * 10 >= greedy.all * 9);
    }
}

TEST(two_take_turns_as_well)
{
    for (size_t i = 0; i < ARRAY_SIZE(holds_ms); i++) {
        struct result greedy = contend(2, holds_ms[i], false);
        struct result polite = contend(2, holds_ms[i], true);

        print_message("holds of %lld ms: %u and %u turns; else %u and %u\n", (long long)holds_ms[i],
                      polite.least, polite.most, greedy.least, greedy.most);
        assert_true(polite.most <= 3 * polite.least);
        assert_true(polite.all * 10 >= greedy.all * 9);
    }
}

/* A process that is alone pays next to nothing. */
TEST(one_alone_is_hardly_held_up)
{
    for (size_t i = 0; i < ARRAY_SIZE(holds_ms); i++) {
        assert_true(contend(1, holds_ms[i], true).all * 100 >=
                    contend(1, holds_ms[i], false).all * 97);
    }
}

/* Its limit is shorter than the time after which the other one looks. */
TEST(turns_are_fair_if_one_contender_waits_only_briefly)
{
    struct contest contest = begin(2, 30000, true);
    struct result result;

    contest.contenders[0].limit = duration_from_ms(1000);
    result = run(&contest);
    print_message("%u and %u turns\n", contest.contenders[0].turns, contest.contenders[1].turns);
    assert_true(result.most <= 3 * result.least);
}

TEST(turns_are_fair_if_one_contender_polls_more_often)
{
    struct contest contest = begin(2, 30000, true);
    struct result result;

    contest.contenders[0].config.poll_grows = false;
    result = run(&contest);
    print_message("%u and %u turns\n", contest.contenders[0].turns, contest.contenders[1].turns);
    assert_true(result.most <= 3 * result.least);
}

/* Returns how many turns a patient process gets beside one that waits only so long. */
static unsigned turns_beside(struct duration limit, int64_t hard_timeout_ms)
{
    struct contest contest = begin(2, 200, true);

    contest.contenders[0].limit = limit;
    contest.contenders[0].hard_timeout_ms = hard_timeout_ms;
    (void)run(&contest);
    return contest.contenders[1].turns;
}

/* The waits take nine tenths of a hard timeout. */
TEST(a_short_hard_timeout_leaves_others_as_many_turns_as_an_ordinary_one)
{
    static const int64_t timeouts_ms[] = {100, 200, 500};

    for (size_t i = 0; i < ARRAY_SIZE(timeouts_ms); i++) {
        unsigned ordinary = turns_beside(duration_from_ms(timeouts_ms[i] * 9 / 10), 0);
        unsigned hard = turns_beside(DURATION_FOREVER, timeouts_ms[i]);

        print_message("%lld ms: %u turns beside a hard timeout, else %u\n",
                      (long long)timeouts_ms[i], hard, ordinary);
        assert_true(ordinary > 0);
        assert_true(hard * 10 >= ordinary * 9);
    }
}
