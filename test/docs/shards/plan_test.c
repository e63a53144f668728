/* plan_test.c - the promises of examples/shards/plan.h, for fleets that are drawn from seeds. */
#include "plan.h"

#include "sim/rng.h"
#include "support/testing.h"

enum { SEEDS = 1000 };

struct fleet {
    uint64_t seed;
    struct rng rng;
    int shard_count;
    int member_count;
    struct member members[WORKERS_MAX];
    struct share shares[WORKERS_MAX];
};

#define CHECK(fleet, condition)                                                                    \
    do {                                                                                           \
        if (!(condition)) {                                                                        \
            fail_msg("seed %d: not %s", (int)(fleet)->seed, #condition);                           \
        }                                                                                          \
    } while (0)

static int draw(struct fleet *fleet, int low, int high)
{
    return (int)rng_between(&fleet->rng, low, high);
}

static bool is_member(const struct fleet *fleet, int index)
{
    return fleet->members[index].shard_count == fleet->shard_count;
}

static int size_of(const struct share *share)
{
    int size = 0;

    for (int shard = 0; shard < SHARDS_MAX; shard++) {
        size += share->has[shard];
    }
    return size;
}

/* Draws members and their claims, and makes the plan. Each shard has up to `claims_max` claims, all
 * from a range of the slots. Half of the fleets have about as many members as shards. */
static void fleet_init(struct fleet *fleet, uint64_t seed, int claims_max)
{
    *fleet = (struct fleet){.seed = seed, .rng = rng_stream(seed, 0)};
    fleet->shard_count = draw(fleet, 1, seed % 2 == 0 ? SHARDS_MAX : 2 * WORKERS_MAX);
    for (int joins = draw(fleet, 1, 3 * WORKERS_MAX); joins > 0; joins--) {
        fleet->members[draw(fleet, 0, WORKERS_MAX - 1)].shard_count = fleet->shard_count;
    }
    int last_claimant = draw(fleet, 0, WORKERS_MAX - 1);
    int first_claimant = draw(fleet, 0, last_claimant);

    for (int claim = 0; claim < claims_max * fleet->shard_count; claim++) {
        int index = draw(fleet, first_claimant, last_claimant);

        fleet->members[index].claims.has[claim % fleet->shard_count] = is_member(fleet, index);
    }
    for (int index = 0; index < WORKERS_MAX; index++) {
        fleet->member_count += is_member(fleet, index);
        fleet->shares[index] = plan_share(fleet->members, index);
    }
}

TEST(every_shard_is_given_once_even_if_claims_conflict)
{
    struct fleet fleet;

    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        fleet_init(&fleet, seed, (int)(seed % 3) + 1);
        for (int shard = 0; shard < SHARDS_MAX; shard++) {
            int owners = 0;

            for (int index = 0; index < WORKERS_MAX; index++) {
                owners += fleet.shares[index].has[shard];
            }
            CHECK(&fleet, owners == (shard < fleet.shard_count));
        }
    }
}

TEST(shares_differ_by_at_most_one_even_if_claims_conflict)
{
    struct fleet fleet;

    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        fleet_init(&fleet, seed, (int)(seed % 3) + 1);
        int least = fleet.shard_count / fleet.member_count;

        for (int index = 0; index < WORKERS_MAX; index++) {
            int size = size_of(&fleet.shares[index]);

            CHECK(&fleet,
                  is_member(&fleet, index) ? size == least || size == least + 1 : size == 0);
        }
    }
}

/* No even plan can leave a member more than `least` of its claims, except for one more each to as
 * many members as the division leaves over. */
static int most_that_can_stay(const struct fleet *fleet)
{
    int least = fleet->shard_count / fleet->member_count;
    int left_over = fleet->shard_count % fleet->member_count;
    int staying = 0;
    int with_more = 0;

    for (int index = 0; index < WORKERS_MAX; index++) {
        int claimed = size_of(&fleet->members[index].claims);

        staying += claimed < least ? claimed : least;
        with_more += claimed > least;
    }
    return staying + (with_more < left_over ? with_more : left_over);
}

TEST(a_shard_moves_only_if_evenness_needs_it)
{
    struct fleet fleet;

    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        int staying = 0;

        fleet_init(&fleet, seed, 1);
        for (int index = 0; index < WORKERS_MAX; index++) {
            for (int shard = 0; shard < fleet.shard_count; shard++) {
                staying += fleet.members[index].claims.has[shard] && fleet.shares[index].has[shard];
            }
        }
        CHECK(&fleet, staying == most_that_can_stay(&fleet));
    }
}

TEST(the_plan_stays_the_same_while_members_claim_their_shares_in_any_order)
{
    struct fleet fleet;

    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        fleet_init(&fleet, seed, 1);
        for (int step = 0; step < 2 * WORKERS_MAX; step++) {
            int index = draw(&fleet, 0, WORKERS_MAX - 1);
            struct share share = plan_share(fleet.members, index);

            CHECK(&fleet, memcmp(&share, &fleet.shares[index], sizeof(share)) == 0);
            fleet.members[index].claims = share;
        }
    }
}

static int share_size(const struct member members[WORKERS_MAX], int me)
{
    struct share share = plan_share(members, me);

    return size_of(&share);
}

TEST(a_newcomer_with_another_number_of_shards_gets_none_in_any_slot)
{
    struct member members[WORKERS_MAX] = {
        [0] = {.shard_count = 6}, [3] = {.shard_count = 8}, [9] = {.shard_count = 6}};

    members[3].claims.has[7] = true;
    assert_int_equal(plan_shard_count(members), 8);
    assert_int_equal(share_size(members, 0), 0);
    assert_int_equal(share_size(members, 3), 8);
    assert_int_equal(share_size(members, 9), 0);
}

TEST(without_claims_the_first_member_sets_the_number_of_shards)
{
    struct member members[WORKERS_MAX] = {[2] = {.shard_count = 6}, [3] = {.shard_count = 8}};

    assert_int_equal(share_size(members, 2), 6);
    assert_int_equal(share_size(members, 3), 0);
}

TEST(a_worker_without_a_slot_gets_nothing)
{
    struct member members[WORKERS_MAX] = {0};

    assert_int_equal(share_size(members, 0), 0);
    members[1].shard_count = 4;
    assert_int_equal(share_size(members, 0), 0);
    assert_int_equal(share_size(members, NOBODY), 0);
}
