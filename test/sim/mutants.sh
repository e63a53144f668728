#!/usr/bin/env bash
# mutants.sh - plants each bug of test/sim/mutants.txt and checks that the simulator finds it.
#
#     test/sim/mutants.sh             builds and runs them all, and prints how each was found
#     test/sim/mutants.sh NAME…       only these
#     test/sim/mutants.sh --built     does not build first
#
# Fails if one of them is not found in 30,000 seeds.
set -euo pipefail
CDPATH='' cd "$(dirname "$0")/../.."
. scripts/lib/lib.sh

LIST=test/sim/mutants.txt
SEEDS=30000

built=false names=()
for argument in "$@"; do
    case $argument in
    --built) built=true ;;
    -*) die "unknown option: $argument" ;;
    *) names+=("$argument") ;;
    esac
done
[ ${#names[@]} -gt 0 ] || mapfile -t names < <(test/sim/mutate.sh list "$LIST" | cut -d' ' -f1)
$built || build release-tests sim_mutants

# row NAME: runs it, and prints its row of the table.
row() {
    local name=$1 what options seed found
    IFS='|' read -r _ _ _ what options < <(test/sim/mutate.sh table "$LIST" | grep "^$name|")
    # shellcheck disable=SC2086 # no option has a space
    found=$(build/release/mutants/"$name" $options --seeds "$SEEDS" --quiet 2>&1) && found=''
    # "seed 12: promise 2, one believer, is broken: two clients believe that they hold the lock (acquisition 3)"
    seed=$(printf '%s\n' "$found" | sed -n 's/^seed \([0-9]*\): .*/\1/p')
    found=$(printf '%s\n' "$found" | sed -n 's/^seed [0-9]*: \(.*\)$/\1/p' |
        sed 's/ (acquisition [0-9]*)$//; s/, [a-z ,]* is broken: /: /; s/^the code contradicted itself: .*/one of its own assertions/')
    printf '| %s | %s | %s | %s |\n' "$name" "$what" "${seed:-none}" "${found:-NOT FOUND}"
}

table=$(
    printf '| mutant | what is planted | seed | found by |\n| --- | --- | --- | --- |\n'
    for name in "${names[@]}"; do
        row "$name"
    done
)
printf '%s\n' "$table"
! grep -q 'NOT FOUND' <<<"$table"
