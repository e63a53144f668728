/* fleet.c - makes a fleet from a seed, and directs its days. */
#include "sim/programs/fleet.h"

#include "base/array.h"
#include "sim/memory.h"

enum { SALT_HOSTS = 50, SALT_THREADS = 70 };

/* The bound on progress. Once faults have stopped and no new program starts, every program ends
 * within SETTLE_MS, plus TURN_MS for each one that was under way. */
enum {
    /* Ghosts arrive for four leases. */
    SETTLE_MS = 4 * FLEET_LEASE_MS_MAX + FLEET_CLEAN_UP_MS,
    /* A dead holder's lease, six dead waiters, a second of polling, and its own work or pause. */
    TURN_MS = FLEET_LEASE_MS_MAX + 6 * 1500 + 1000 + FLEET_HOLD_MS_MAX,
};

enum { TICK_MS = 500 };

/* One seed in so many checks recovery. */
enum { RECOVERY_SEEDS = 5 };

static void sleep_ms(const struct fleet *fleet, int64_t ms)
{
    threads_wait(fleet, fleet->world->now_ns + ms * MS_NS);
}

static void start(struct host *host, void *(*run)(void *host))
{
    host->busy = true;
    threads_start(&host->home, run, host);
}

static void trouble(struct host *host)
{
    struct world *world = host->fleet->world;
    uint32_t command = host->command.number;
    int64_t until_ns = world->now_ns + rng_between(&world->rng, 1, 3 * world->lease_ms) * MS_NS;

    if (command == 0 || host->command.killed || world->now_ns < host->home.stopped_until_ns) {
        return;
    }
    if (world_strikes(world, FAULT_CRASH, host->actor, command, 0)) {
        host_kill(host);
    } else if (world_strikes(world, FAULT_STOP, host->actor, command, until_ns)) {
        host->home.stopped_until_ns = until_ns;
    } else if (world_strikes(world, FAULT_PARTITION, host->actor, command, until_ns)) {
        host->cut_off_until_ns = until_ns;
    }
}

/* Programs come and go under faults. Some storms end with a power cut, which leaves the locks and
 * queues as they happen to be. */
static void storm(struct fleet *fleet)
{
    struct world *world = fleet->world;
    int64_t length_ns = rng_between(&world->rng, 8000, 25000) * MS_NS;
    int64_t end_ns =
        world->now_ns + (world->options.storm_ns > 0 ? world->options.storm_ns : length_ns);
    bool power_cut = rng_chance(&world->rng, 300) && world->faults.enabled[FAULT_CRASH];

    fleet->open = true;
    world->faults.lull = fleet->faultless;
    for (uint32_t i = 0; i < fleet->host_count; i++) {
        start(&fleet->hosts[i], commands_run_many);
    }
    while (world->now_ns < end_ns) {
        sleep_ms(fleet, TICK_MS);
        for (uint32_t i = 0; i < fleet->host_count; i++) {
            trouble(&fleet->hosts[i]);
        }
    }
    for (uint32_t i = 0; i < fleet->host_count && power_cut && !fleet->faultless; i++) {
        host_kill(&fleet->hosts[i]);
    }
    fleet->open = false;
    world->faults.lull = true;
    world_tell(world, (struct history_event){.kind = HISTORY_CALM, .actor = NOBODY});
}

/* Programs that wait in a circle, or behind a queue that does not move, miss the bound. */
static void await_programs(struct fleet *fleet)
{
    struct world *world = fleet->world;
    int64_t scale = 1 + (world->lease_ms - 1) / FLEET_LEASE_MS_MAX; /* for longer leases */
    int64_t end_ns = world->now_ns + scale * SETTLE_MS * MS_NS;

    for (uint32_t i = 0; i < fleet->host_count; i++) {
        end_ns += fleet->hosts[i].busy ? scale * TURN_MS * MS_NS : 0;
    }
    for (uint32_t i = 0; i < fleet->host_count; i++) {
        while (fleet->hosts[i].busy) {
            if (world->now_ns >= end_ns) {
                judge_fail(fleet, 5, fleet->hosts[i].command.number,
                           "a program still waits long after the last fault");
            }
            sleep_ms(fleet, scale * TICK_MS);
        }
    }
}

static void day(struct fleet *fleet)
{
    storm(fleet);
    await_programs(fleet);
    sleep_ms(fleet, SETTLE_MS + TURN_MS + fleet->skew_ms); /* all pauses end */
    start(&fleet->hosts[0], commands_run_last);
    await_programs(fleet);
}

/* With forget_ms, the table deletes the unused locks before a second day. */
static void *direct(void *user)
{
    struct fleet *fleet = user;
    struct world *world = fleet->world;

    day(fleet);
    if (world->forget_ms > 0) {
        sleep_ms(fleet, 2 * world->forget_ms);
        for (uint32_t item = 0; item < TABLES; item++) {
            table_forget(world, item);
        }
        day(fleet);
    }
    agenda_add(&world->agenda, world->now_ns, AGENDA_END, NOBODY, 0);
    return NULL;
}

/* All hosts but the first start the job under faults, and in the end most of them die. */
static void wreck_job(struct fleet *fleet)
{
    struct world *world = fleet->world;

    for (uint32_t i = 1; i < fleet->host_count; i++) {
        start(&fleet->hosts[i], commands_run_job);
    }
    for (int64_t ticks = rng_between(&world->rng, 1, 24); ticks > 0; ticks--) {
        sleep_ms(fleet, world->lease_ms / 8);
        for (uint32_t i = 1; i < fleet->host_count; i++) {
            trouble(&fleet->hosts[i]);
        }
    }
    for (uint32_t i = 1; i < fleet->host_count; i++) {
        fleet->hosts[i].cut_off_until_ns = 0;
        if (rng_chance(&world->rng, 900) && world->faults.enabled[FAULT_CRASH]) {
            host_kill(&fleet->hosts[i]);
        }
    }
    world->faults.lull = true;
    world_tell(world, (struct history_event){.kind = HISTORY_CALM, .actor = NOBODY});
}

static void *direct_recovery(void *user)
{
    struct fleet *fleet = user;
    struct world *world = fleet->world;
    struct recovery *recovery = &fleet->recovery;

    recovery->job = commands_choose_job(&fleet->hosts[0]);
    recovery->interval_ms = rng_between(&world->rng, world->lease_ms / 8, 2 * world->lease_ms);
    recovery->by_all_hosts = rng_chance(&world->rng, 500);
    wreck_job(fleet);
    recovery->first_command = world->acquisitions + 1;
    recovery->calm_ns = world->now_ns;
    start(&fleet->hosts[0], commands_run_job);
    while (!recovery->has_run) {
        judge_recovery(fleet);
        sleep_ms(fleet, world->lease_ms / 8);
    }
    await_programs(fleet);
    agenda_add(&world->agenda, world->now_ns, AGENDA_END, NOBODY, 0);
    return NULL;
}

/* Each feature is absent from a third of the worlds, and rare or common in the others. */
static uint32_t share(struct rng *rng, uint32_t most)
{
    return rng_chance(rng, 333) ? 0 : (uint32_t)rng_between(rng, most / 4, most);
}

static void choose(struct fleet *fleet, bool recovery)
{
    static const int64_t leases_s[] = {1, 10, 55, 61, 120, 600, 3600};
    struct world *world = fleet->world;
    struct rng *rng = &world->rng;

    world->lease_ms = FLEET_LEASE_MS_MAX >> rng_between(rng, 0, 1);
    world->network.latency_ns = rng_between(rng, 1, 10) * MS_NS;
    world->forget_ms = rng_chance(rng, 200) ? FLEET_DAY_MS : 0;
    fleet->host_count = (uint32_t)rng_between(rng, 3, PROCESSES_MAX);
    if (world->options.clients > 0) {
        fleet->host_count = world->options.clients;
    }
    fleet->limit = (uint32_t)rng_between(rng, 1, ITEMS_MAX);
    fleet->faultless = rng_chance(rng, 250);
    if (recovery) {
        world->lease_ms = 1000 * leases_s[rng_between(rng, 0, ARRAY_SIZE(leases_s) - 1)];
        fleet->faultless = false;
    }
    fleet->skew_ms = fault_rules(&world->faults, FAULT_WALL) ? 2 * world->lease_ms : 0;
    fleet->kinds[COMMAND_PAUSE] = 50 + share(rng, 400);
    fleet->kinds[COMMAND_RESUME] = share(rng, 150);
    fleet->kinds[COMMAND_RAISE] = share(rng, 150);
    fleet->fair = share(rng, 1000);
    fleet->groups = share(rng, 500);
    fleet->writers = share(rng, 700);
    fleet->jobs = share(rng, 600);
    fleet->patient = (uint32_t)rng_between(rng, 300, 1000);
    fleet->hard_timeouts = rng_chance(rng, 500) ? share(rng, 1000) : 0;
}

static void set_up(struct fleet *fleet, uint32_t actor)
{
    struct world *world = fleet->world;
    struct host *host = &fleet->hosts[actor];
    struct host_clock *clock = &host->home.clock;
    ddblock_client_options defaults;

    ddblock_client_options_init(&defaults);
    host->fleet = fleet;
    host->actor = actor;
    host->rng = rng_stream(world->options.seed, SALT_HOSTS + actor);
    host->home = fleet->director;
    host->home.rng = rng_stream(world->options.seed, SALT_THREADS + actor);
    clock->offset_ns = rng_between(&host->rng, 1, 1000000) * MS_NS;
    clock->wall_offset_ns =
        rng_between(&host->rng, -fleet->skew_ms / 2, fleet->skew_ms / 2) * MS_NS;
    if (fault_rules(&world->faults, FAULT_DRIFT)) {
        clock->rate_ppm = (int32_t)(rng_between(&host->rng, -1, 1) * defaults.drift_ppm);
    }
}

void fleet_begin(struct world *world)
{
    struct fleet *fleet = memory_got(calloc(1, sizeof(*fleet)));
    bool recovery = world->options.seed % RECOVERY_SEEDS == RECOVERY_SEEDS - 1;

    world->fleet = fleet;
    fleet->world = world;
    fleet->director.agenda = &world->agenda;
    fleet->director.clock.world_ns = &world->now_ns;
    choose(fleet, recovery);
    for (uint32_t i = 0; i < fleet->host_count; i++) {
        set_up(fleet, i);
    }
    threads_reset();
    threads_start(&fleet->director, recovery ? direct_recovery : direct, fleet);
}
