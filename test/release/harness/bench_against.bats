#!/usr/bin/env bats
# bench_against.bats - the pairs, statistics and arguments of scripts/bench --against.

load ../../support/common

# of_ratios COUNT: runs the script on shuffled pairs whose ratios are 1 to COUNT.
of_ratios() {
    seq "$1" | awk '{ print $1 * $1, $1 }' | shuf | "$ROOT/bench/median_ratio.sh"
}

@test "the interval ends at the ranks that the sign test gives" {
    [ "$(of_ratios 6)" = '3.500 1.000 6.000' ]
    [ "$(of_ratios 9)" = '5.000 2.000 8.000' ]
    [ "$(of_ratios 20)" = '10.500 6.000 15.000' ]
    [ "$(of_ratios 100)" = '50.500 40.000 61.000' ]
}

@test "five pairs give only a median" {
    [ "$(of_ratios 5)" = 3.000 ]
}

@test "no pairs are an error" {
    run -1 of_ratios 0
}

@test "the builds take turns, and the first pair does not count" {
    cd "$ROOT"
    # The fake measurement takes 100 ms with the other commit, and 110 ms with this checkout after a slow first run.
    DATA=$BATS_TEST_TMPDIR run -0 bash -ec '
        smoke=false pairs=6 section=fake OTHER_TREE=other
        . bench/sections/common.bash
        . bench/sections/against.bash
        trap - EXIT
        use_build() { build=${1%%/*}; }
        fake() {
            echo "$build" >>"$DATA/order"
            echo "unused $([ "$build" = other ] && echo 100 || echo $((round == 0 ? 900 : 110)))"
        }
        compare "a fake" 2 ms fake'
    [ "$output" = '| a fake | 110 ms | 100 ms | 1.100 | 1.100 to 1.100 |' ]
    [ "$(head -n 6 "$BATS_TEST_TMPDIR/order" | xargs)" = 'build other other build build other' ]
}

@test "wrong arguments are rejected before anything is built" {
    run -1 "$ROOT/scripts/bench" --against handoff
    [[ $output == *'cannot compare handoff'* ]]
    run -1 "$ROOT/scripts/bench" --against --pairs=0
    [[ $output == *'--pairs needs a number'* ]]
    run -1 "$ROOT/scripts/bench" --against=no-such-commit
    [[ $output == *'no commit no-such-commit'* ]]
    run -1 "$ROOT/scripts/bench" --against --write
    [[ $output == *'not for the document'* ]]
    run -1 "$ROOT/scripts/bench" --pairs=9
    [[ $output == *'--pairs needs --against'* ]]
}
