#!/usr/bin/env bats
# run.bats - chaos.sh with the programs of this build, for half a minute a round.

load helpers

@test "a storm breaks no promise" {
    breaks_no_promise storm --minutes "$((TEST_ROUNDS / 2)).$((TEST_ROUNDS % 2 * 5))"
}
