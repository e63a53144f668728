#!/usr/bin/env bash
# check.sh - runs the models in model/ with the model checker Spin.
#
#     model/check.sh            all but the largest runs: a few minutes on two cores, 1 GiB for each
#     model/check.sh --sample   what CI runs: most of those that must hold, or all if DDBLOCK_TEST_ROUNDS is above 1
#     model/check.sh --full     larger bounds as well: hours, up to 16 GiB
#     model/check.sh NAME…      only these runs, of those in model/runs
#     model/check.sh --moves    only compares the model's moves with those of src/core
#     model/check.sh --story NAME
#                               shows the shortest error that is easily found in a run of the
#                               protocol that must fail, step by step
#
# A run that must hold has to search all of its states and find no error. A run that must fail has
# to violate the property that it is there for. Finally, every move of the model must have been made
# in some run that holds. Spin's output is in build/model. model/README.md explains the runs, and
# has their measurements.
set -euo pipefail
CDPATH='' cd "$(dirname "$0")/.."
. scripts/lib/lib.sh

WORK_DIR=build/model
TIMEFORMAT=%U # of the processor, since other work may be going on

# Prints the moves that the model may make, as lines "FROM TO".
model_moves() {
    sed -e ':more' -e '/\\$/N; s/\\\n//; t more' model/moves.pml |
        awk '/^#define INTO_/ {
            to = substr($2, 6)
            while (match($0, /FROM\([A-Z_]+\)/)) {
                print substr($0, RSTART + 5, RLENGTH - 6), to
                $0 = substr($0, RSTART + RLENGTH)
            }
        }' | sort
}

# … those that the code may make. With an argument, only those whose reason contains it.
code_moves() {
    sed -n "s/^ *{STATE_\([A-Z_]*\), STATE_\([A-Z_]*\), .*${1-}.*/\1 \2/p" src/core/states.c | sort
}

# … those that the runs have made, without runs that must fail.
made_moves() {
    awk 'FNR == NR { if ($1 == "#define" && $3 ~ /^[0-9]+$/) { name[$3] = $2 } next }
         $1 == "taken" { print name[$2], name[$3] }' model/moves.pml "$WORK_DIR"/holds-*/pan.log | sort -u
}

# compare_moves ONE OTHER WORDS: two files of moves; ends with the words if they differ.
compare_moves() {
    diff --changed-group-format='%<%>' --unchanged-group-format='' "$1" "$2" || die "$3"
}

compare_with_code() {
    mkdir -p "$WORK_DIR"
    model_moves >"$WORK_DIR/moves.model"
    code_moves >"$WORK_DIR/moves.code"
    [ -s "$WORK_DIR/moves.code" ] || die 'no moves are found in src/core/states.c'
    compare_moves "$WORK_DIR/moves.model" "$WORK_DIR/moves.code" \
        'only one of model/moves.pml and src/core/states.c has these moves'
    printf 'The %d moves of the model are those of src/core/states.c.\n' \
        "$(wc -l <"$WORK_DIR/moves.model")"
}

# compile OPTIONS FLAGS: makes the verifier, pan, in the directory of the run.
compile() {
    local model=lock.pml options=$1
    [[ $options != *.pml* ]] || { model=${options%% *} options=${options#*.pml}; }
    # Words that are options, none with a space in it.
    # shellcheck disable=SC2086
    spin $options -a "$ROOT/model/$model" >spin.log 2>&1 &&
        gcc -w $2 -DSAFETY -DNOREDUCE -DSFH -o pan pan.c >gcc.log 2>&1
}

# check WHEN VERDICT NAME OPTIONS: makes and runs pan, and leaves in the directory of the run a line
# VERDICT|STATES|SECONDS|MIB|ERROR in the file result. Small searches are not worth optimizing.
check() (
    local flags=-O2 limits='-m3000000 -w24' dir=$WORK_DIR/$2-$3
    rm -rf "$dir"
    mkdir -p "$dir"
    cd "$dir"
    [ "$2" = holds ] || { flags=-O0 limits='-m1000000 -w22'; }
    [ "$1" != full ] || limits='-m40000000 -w28'
    [[ $4 != *hash-compact* ]] || flags+=' -DHC4'
    compile "${4%hash-compact}" "$flags" || { echo 'does not compile||||' >result; exit; }
    [ "$1" = full ] || ulimit -v $((4 * 1024 * 1024))
    # shellcheck disable=SC2086
    { time ./pan $limits >pan.log 2>&1; } 2>seconds || true
    awk -v "seconds=$(tail -n 1 seconds)" '
        /^pan:1:/ { error = $0; sub(/^pan:1: /, "", error); sub(/ \(at depth.*/, "", error) }
        /too small|out of memory|truncated|not completed/ { cut = 1 }
        /errors:/ { errors = $NF; seen = 1 }
        /states, stored/ { states = $1 }
        /total actual memory/ { memory = $1 }
        END {
            verdict = !seen ? "broke off" : errors > 0 ? "fails" : cut ? "was cut" : "holds"
            printf "%s|%d|%.0f|%d|%s\n", verdict, states, seconds, memory, error
        }' pan.log >result
)

# Prints the lines of model/runs that match the expression.
wanted_runs() {
    grep -E "$1" model/runs
}

# check_all RUNS WIDTH: WIDTH of them at a time.
check_all() {
    local when verdict name options rest width=$2
    while IFS='|' read -r when verdict name options rest; do
        while [ "$(jobs -rp | wc -l)" -ge "$width" ]; do
            wait -n || true
        done
        check "$when" "$verdict" "$name" "$options" </dev/null &
    done < <(wanted_runs "$1")
    wait
}

# report RUNS: prints the table, and fails if a run did not do what it had to.
report() {
    local when verdict name options error what got states seconds mib found wrong=0
    printf '%-24s %-6s %12s %6s %6s  %s\n' run verdict states 'cpu s' MiB 'what it shows'
    while IFS='|' read -r when verdict name options error what; do
        IFS='|' read -r got states seconds mib found <"$WORK_DIR/$verdict-$name/result"
        printf '%-24s %-6s %12s %6s %6s  %s\n' "$name" "$got" "$states" "$seconds" "$mib" "$what"
        if [ "$got" != "$verdict" ] || [[ $found != *"$error"* ]]; then
            printf '    wrong: it %s %s\n' "$got" "$found"
            wrong=$((wrong + 1))
        fi
    done < <(wanted_runs "$1")
    [ "$wrong" -eq 0 ] || die "$wrong runs did not do what they have to"
}

# Every move must have been made where the protocol holds, or nothing is said of it. The model has no fair
# queue, so no run makes the moves that join one.
compare_with_runs() {
    { made_moves; code_moves 'joins the queue'; } | sort -u >"$WORK_DIR/moves.made"
    compare_moves "$WORK_DIR/moves.model" "$WORK_DIR/moves.made" 'no run makes these moves'
    printf 'Each of them was made in a run that holds.\n'
}

check_sample() {
    check_all '^ci\|' "$(usable_cores)"
    report '^ci\|'
}

check_usual_runs() {
    compare_with_code
    rm -rf "$WORK_DIR"/holds-* "$WORK_DIR"/fails-*
    check_all '^(ci|release)\|' "$(usable_cores)"
    report '^(ci|release)\|'
    compare_with_runs
}

# story NAME: an error of a run that has to fail, by ever deeper searches.
story() {
    local options depth
    options=$(wanted_runs '^[a-z]+\|fails\|[^|]*\|-D' | awk -F'|' -v "name=$1" '$3 == name { print $4 }')
    [ -n "$options" ] || die "no such run: $1"
    rm -rf "$WORK_DIR/story"
    mkdir -p "$WORK_DIR/story"
    cd "$WORK_DIR/story"
    compile "$options -DTRACE" -O1 || die "$1 does not compile"
    for depth in 20 30 40 50 60 70 80 100 150 300 1000 1000000; do
        ./pan "-m$depth" -w22 >pan.log 2>&1 || true
        if [ -e lock.pml.trail ]; then
            sed -n 's/^pan:1: //p' pan.log
            ./pan -r lock.pml.trail 2>/dev/null | sed -n 's/^| //p'
            return
        fi
    done
    die "$1 has no error"
}

ROOT=$PWD
has_command spin || [ "${1:-}" = --moves ] || { echo 'SKIPPED the model: spin is not installed' >&2; exit 77; }
case "${1:-}" in
--moves) compare_with_code ;;
--story) story "${2:?--story NAME}" ;;
--sample) if [ "${DDBLOCK_TEST_ROUNDS:-1}" -gt 1 ]; then check_usual_runs; else check_sample; fi ;;
'') check_usual_runs ;;
--full) # one at a time, for their memory
    check_all '^(ci|release|full)\|' 1
    report '^(ci|release|full)\|'
    ;;
-*) die 'usage: model/check.sh [--sample | --full | --moves | --story NAME | NAME…]' ;;
*)
    runs="^[a-z]+\|[a-z]+\|($(IFS='|'; echo "$*"))\|"
    check_all "$runs" 1
    report "$runs"
    ;;
esac
