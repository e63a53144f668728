#!/usr/bin/env bash
# chaos.sh - real processes contend for locks for some minutes while requests and processes meet
# faults, and a judge checks whether any promise was broken.
#
#     chaos.sh MINUTES [--profile storm|mixed|fleet] [--seed N] [--lease MS] [--servers N]
#     chaos.sh --mutant NAME MINUTES …          the same with a bug of test/sim/mutants.txt in our
#                                               code: the judge should find it
#     chaos.sh --again [--from S] [--for S]     judges and draws the last run again; the picture
#                                               shows S seconds from second S
#
# The profiles run the release build on ministack, or on dynoxide with DDBLOCK_TEST_EMULATOR=dynoxide:
#
#     storm    the default: the tool, a program with the library and the npm client, under every kind of fault. As
#              root, some processes get clocks that are days ahead
#     mixed    the library and the npm client on twenty locks, without faults: no lock may stay idle
#     fleet    twenty servers with the same --schedule, under mild faults: each time must have one success
#
# It ends with a report. That, a picture of the most eventful seconds (timeline.svg) and the whole history are in
# build/chaos. test/faults/README.md lists what is judged.
set -euo pipefail
CDPATH='' cd "$(dirname "$0")/../../.."
. scripts/lib/lib.sh

OUT=build/chaos

mutant=
if [ "${1:-}" = --mutant ]; then
    mutant=${2:-}
    shift 2
fi
case ${1:-} in
--again) exec node test/faults/chaos/chaos.js "$@" --out "$OUT" ;;
[0-9]*) ;;
*) die 'for how many minutes? test/faults/chaos/chaos.sh MINUTES, or --again; see its first lines' ;;
esac
minutes=$1
shift

# build_mutant NAME: builds a copy of the code that has the bug.
build_mutant() {
    local tree=build/chaos-mutant/tree
    rm -rf "$tree"
    mkdir -p "$tree"
    tar -c --exclude=./build --exclude=./.git --exclude=node_modules . | tar -x -C "$tree"
    test/sim/mutate.sh patch test/sim/mutants.txt "$1" . "$tree/$(test/sim/mutate.sh list \
        test/sim/mutants.txt | awk -v name="$1" '$1 == name { print $2 }')"
    cmake -S "$tree" -B build/chaos-mutant/build --preset release-tests
    cmake --build build/chaos-mutant/build --target ddblock_cli chaos_actor
}

# Words that are package names, none with a space in it.
# shellcheck disable=SC2046
install_packages $(missing_for_build; missing_for_tests)
install_emulators
if [ -n "$mutant" ]; then
    step "Building with the bug $mutant" build_mutant "$mutant"
    programs=build/chaos-mutant/build
else
    build release-tests ddblock_cli chaos_actor
    programs=build/release
fi
exec node test/support/emulators.js "$LOGS" \
    node test/faults/chaos/chaos.js --minutes "$minutes" --build "$programs" --out "$OUT" "$@"
