#!/usr/bin/env bash
# fuzz.sh - runs every fuzz target for some time, and reports how far each got.
#
#     test/faults/fuzz/fuzz.sh SECONDS           each target for this long, one on each core
#     test/faults/fuzz/fuzz.sh SECONDS NAME…     only those whose names match one of these
#
# Builds them with clang (preset fuzz; on Debian it installs what is missing). Inputs that reach new code
# stay in build/fuzz/test/faults/fuzz/found for later runs. An input that fails is named, and kept in
# build/fuzz/test/faults/fuzz/failed: add it to test/faults/fuzz/corpus once the bug is fixed.
set -euo pipefail
CDPATH='' cd "$(dirname "$0")/../../.."
. scripts/lib/lib.sh

case ${1-} in
'' | *[!0-9]*) die "for how many seconds? test/faults/fuzz/fuzz.sh SECONDS [NAME…]" ;;
esac
seconds=$1
shift
pattern=$(IFS='|'; echo "$*")
dir=build/fuzz/test/faults/fuzz

# Words that are package names, none with a space in it.
# shellcheck disable=SC2046
install_packages $(missing_for_build; missing_for_fuzzing)
build fuzz fuzz_targets

# fuzz NAME: runs one target. Prints a line of figures, or the end of its log if it fails.
fuzz() {
    local name=$1 log=$LOGS/fuzz-$1.log
    mkdir -p "$dir/found/${name}_fuzz" "$dir/failed"
    if ! "$dir/${name}_fuzz" -max_total_time="$seconds" -max_len=8192 -timeout=10 \
        -print_final_stats=1 -verbosity=1 -artifact_prefix="$dir/failed/$name-" \
        "$dir/found/${name}_fuzz" "test/faults/fuzz/corpus/$name" >"$log" 2>&1 </dev/null; then
        tail -n 60 "$log" >&2
        printf '%s: failed; the whole of it is in %s\n' "$name" "$log" >&2
        return 1
    fi
    awk -v name="$name" '
        / cov: [0-9]+ / { for (i = 1; i < NF; i++) { if ($i == "cov:") edges = $(i + 1)
                                                     if ($i == "corp:") inputs = $(i + 1) } }
        /^stat::number_of_executed_units/ { runs = $2 }
        END { sub("/.*", "", inputs)
              printf "%-18s %12d runs  %6d edges  %5d inputs\n", name, runs, edges, inputs }' "$log"
}

failed=0
running=0
for source in test/faults/fuzz/*_fuzz.c; do
    name=${source##*/}
    name=${name%_fuzz.c}
    [[ $name =~ $pattern ]] || continue
    if [ "$running" -ge "$(usable_cores)" ]; then
        wait -n || failed=1
        running=$((running - 1))
    fi
    fuzz "$name" &
    running=$((running + 1))
done
while [ "$running" -gt 0 ]; do
    wait -n || failed=1
    running=$((running - 1))
done
exit "$failed"
