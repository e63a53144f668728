#!/usr/bin/env bats
# run.bats - two minutes of test/faults/chaos/chaos.sh with the programs of this build.

load helpers

@test "two minutes of chaos break no promise" {
    breaks_no_promise storm --minutes 2
}
