#!/usr/bin/env bats
# run.bats - two minutes of scripts/chaos with the programs of this build, and its judge on planted
# bad histories.

load helpers

@test "the judge finds every broken rule, and accepts a good log" {
    run node --test "$BATS_TEST_DIRNAME/judge-test.js"
    echo "$output"
    [ "$status" -eq 0 ]
    [[ $output == *"# pass 25"* ]]
}

@test "two minutes of chaos break no promise" {
    breaks_no_promise storm --minutes 2
}
