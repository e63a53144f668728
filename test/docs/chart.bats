#!/usr/bin/env bats
# chart.bats - the bars and names that bench/chart.awk draws.

# chart FIGURE…: for ddblock and three other clients.
chart() {
    printf '| | ddblock | a for A | b for B | c for C |\n| --- |\n| CPU | %s ms | %s ms | %s ms | %s ms |\n\n' "$@" |
        awk -f "$BATS_TEST_DIRNAME/../../bench/chart.awk"
}

@test "bars are proportional to their figures, however far apart those are" {
    [ "$(chart 10 410 5,300 17 | sed -n 's/^<rect .* width="\([0-9]*\)".*/\1/p' | xargs)" = '1 41 530 2' ]
}

@test "the other clients have the names of their packages" {
    [[ $(chart 1 2 3 4) == *'>a for A<'*'>b for B<'*'>c for C<'* ]]
}

@test "the README's chart has the figures of performance.md, and their conditions" {
    local docs=$BATS_TEST_DIRNAME/../../docs figures figure
    mapfile -t figures < <(sed -n 's/.*class="figure">\(.*\)<.*/\1/p' "$docs/figures.svg")
    [ "${#figures[@]}" -ge 20 ]
    for figure in "${figures[@]}"; do
        grep -F "| $figure |" "$docs/performance.md"
    done
    grep -q 'from source' "$docs/figures.svg"
    grep -q 'not DynamoDB' "$docs/figures.svg"
}
