#!/usr/bin/env bats
# chart.bats - the lengths of the bars that bench/chart.awk draws.

# widths FIGURE…: of the bars and their pieces, for ddblock and three other clients.
widths() {
    printf '| | ddblock | a for A | b for B | c for C |\n| --- |\n| CPU | %s ms | %s ms | %s ms | %s ms |\n' "$@" |
        awk -f "$BATS_TEST_DIRNAME/../../bench/chart.awk" | sed -n 's/^<rect .* width="\([0-9]*\)".*/\1/p' | xargs
}

@test "figures of one magnitude have one scale" {
    [ "$(widths 300 2,100 3,000 1,200)" = '17 116 166 67' ]
}

@test "two small figures can be compared beside large ones, whose bars are cut" {
    [ "$(widths 30 980 4,800 24)" = '83 165 4 3 2 165 4 3 2 67' ]
    [ "$(widths 24 980 4,800 30)" = '67 165 4 3 2 165 4 3 2 83' ]
}
