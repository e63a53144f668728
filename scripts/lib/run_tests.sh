# shellcheck shell=bash
# run_tests.sh - runs tests beside the emulators, and those that fail again. To be sourced after lib.sh.

# More than these failures are no accident.
AGAIN_MAX=20

# The sanitizers of gcc 12 cannot lay out their memory where the kernel places programs more
# freely than 28 bits (sysctl vm.mmap_rnd_bits, 32 on some systems); such tests run without it.
# Docker's default seccomp profile refuses that request. The tests then run as they are, since the release build has no
# sanitizers.
fixed_layout=() layout_was_refused=''
if [ "$(cat /proc/sys/vm/mmap_rnd_bits 2>/dev/null || echo 0)" -gt 28 ]; then
    fixed_layout=(setarch "$(uname -m)" --addr-no-randomize)
    "${fixed_layout[@]}" true 2>/dev/null || fixed_layout=() layout_was_refused=yes
fi

# Four tests a core, as most of them wait for time to pass. Some count as four: see cmake/tests.cmake.
# All tests share one emulator, so further cores would only make them wait for it.
AT_ONCE_MAX=16
AT_ONCE=$((4 * $(usable_cores)))
((AT_ONCE <= AT_ONCE_MAX)) || AT_ONCE=$AT_ONCE_MAX

choose_temporary_directory suits_tests 'a writable directory on a local file system (not 9P, NFS or FUSE) that allows
    programs to run, is open to other users, and has a plain path of at most 24 characters'
export DDBLOCK_TEST_TMPDIR=$TMPDIR # the runners give each test a TMPDIR of its own below it

# Output that proves a fault, however busy the machine is. test/README.md says how tests report a broken promise.
BROKEN_PROMISE='BROKEN PROMISE|^[^ ]+: two holders'
SANITIZER_REPORT='(ERROR|SUMMARY): [A-Za-z]+Sanitizer:|WARNING: ThreadSanitizer:|:[0-9]+: runtime error: '

# A hang, as test/support, ctest and Node.js report it, or a process that outlives its test. Node's timeouts below 100 s
# are ordinary bounds on a time.
HANG='^(HUNG|LEFT BEHIND): |^ *[0-9]+/[0-9]+ +Test .*\*\*\*Timeout|test timed out after [0-9]{6,}ms'

# What print_verdict says about the steps so far.
verdict=()

# For the tests that draw a new seed for each run, so that a repetition gets the same one.
export DDBLOCK_TEST_SEED=${DDBLOCK_TEST_SEED:-$((RANDOM * 32768 + RANDOM))}

ctest_beside_emulators() {
    require_python
    node test/support/emulators.js "$DDBLOCK_TEST_LOGS" "${fixed_layout[@]}" ctest --no-tests=error --no-label-summary "$@"
}

# with_sanitizer_logs DIR COMMAND…: the sanitizers write to DIR/sanitizer.PID, since a test may discard standard error
# or expect a failure. The options are described in gcc's libsanitizer/sanitizer_common/sanitizer_flags.inc.
with_sanitizer_logs() (
    options=$(realpath "$LOGS")/sanitizer.options # test/support/sanitizer_options.c reads it too
    reports=$(mktemp -d)
    trap 'rm -rf "$options" "$reports"' EXIT
    chmod 1777 "$reports" # some tests act as other users
    # Beside AddressSanitizer, gcc's UndefinedBehaviorSanitizer writes only its summary to the file.
    echo "log_path='$reports/sanitizer' print_summary=1 print_cmdline=1" >"$options"
    # Many tests replace ASAN_OPTIONS, but AddressSanitizer also reads LSAN_OPTIONS.
    for name in LSAN_OPTIONS UBSAN_OPTIONS TSAN_OPTIONS; do
        export "$name=${!name-}:include_if_exists='$options'"
    done
    status=0
    "${@:2}" || status=$?
    cp -R "$reports/." "$1"
    exit "$status"
)

# logged_ctest DIR ARGUMENT…: prints a line for each test as it ends. All logs go to the directory: ctest.log has
# what ctest printed, and output.log what every test printed, with the test's name before each line.
# It uses sed because the tee of uutils 0.8.0 ends after its first short read (src/uu/tee/src/tee.rs, copy).
logged_ctest() {
    local dir=$1 status build
    shift
    mkdir -p "$dir"
    DDBLOCK_TEST_LOGS=$(realpath "$dir") with_sanitizer_logs "$dir" ctest_beside_emulators "$@" 2>&1 </dev/null |
        sed --unbuffered -En -e "w $dir/ctest.log" -e '\|^ *([0-9]+/[0-9]+)? +Test +#|p'
    status=${PIPESTATUS[0]}
    build=$(sed -n '/^Test project /{s///p;q}' "$dir/ctest.log")
    awk '/^[0-9]+\/[0-9]+ Test: / { name = $3 } !/^Command: / { print name ": " $0 } END { exit name == "" }' \
        "$build/Testing/Temporary/LastTest.log" >"$dir/output.log" ||
        { status=1; echo "The tests' output is missing from $build/Testing. Has another ctest run there?" >&2; }
    [ "$status" -eq 0 ] || grep -avE '^ *[0-9]+/[0-9]+ Test .* Passed |^ +Start +[0-9]+: ' "$dir/ctest.log" >&2
    die_of_proven_faults "$dir"
    return "$status"
}

# die_of_proven_faults DIR: also if the test that met the fault has passed.
die_of_proven_faults() {
    local proof
    proof=$(
        grep -lsZE "$SANITIZER_REPORT" "$1"/sanitizer.* | xargs -0r head -v -n 60
        grep -aE "$BROKEN_PROMISE|$SANITIZER_REPORT" "$1/output.log"
    )
    [ -n "$proof" ] || return 0
    printf '%s\n' "$proof" >&2
    die "a broken promise or a sanitizer's report is never repeated; the logs are in $1"
}

# noted_cases DIR…: prints the cases that were skipped or repeated within a test. The patterns are those of bats and
# Node.js, of cmocka, and of pytest and our own helpers. What DDBLOCK_TEST_CASE leaves out does not count. After
# skip_because has printed a case with its reason, cmocka names it again without one, and that line is dropped.
noted_cases() {
    sed -En -e '/test name does not match/d' \
        -e 's/^([^ ]+:) [# ]*ok [0-9]+ (- )?(.*) # (skip|SKIP)(.*)/SKIPPED \1 \3:\5/p' \
        -e 's/^([^ ]+:) \[  SKIPPED \] ([^:]*)$/SKIPPED \1 \2/p' \
        -e 's/^([^ ]+:) [# ]*(SKIPPED|REPEATED) /\2 \1 /p' \
        -e 's/^[\t ]*[0-9]+ - ([^ ]+) \(Skipped\).*/SKIPPED \1/p' "${@/%//output.log}" "$1/ctest.log" |
        awk -F ': ' 'NF > 2 { explained[$1 FS $2] } { lines[$0] }
            END { for (line in lines) if (!(line in explained)) print line }' | sort
}

# die_of_unlisted_skips WHAT: only in CI, since what can run depends on the machine. A case may be skipped if its reason
# begins with "optional:", or with "needs root:" in a run without root.
die_of_unlisted_skips() {
    local allowed=optional others
    [ -n "${DDBLOCK_TEST_JUDGE_SKIPS-}" ] || return 0
    [ "$(id -u)" -eq 0 ] || allowed+='|needs root'
    others=$(sed -E "/: ($allowed): /d" "$LOGS/$1/skipped.txt")
    [ -z "$others" ] ||
        die $'CI allows only skips that say "optional:", or "needs root:" without root. These did not run:\n'"$others"
}

# count_tests DIR [RESULT]: prints how many tests ctest has reported, or how many with that result.
count_tests() {
    grep -acE "^ *[0-9]+/[0-9]+ +Test +#.*${2-}" "$1/ctest.log" || true
}

failed_tests() {
    sed -n '/^The following tests FAILED:/,$ s/^[\t ]*[0-9]* - \([^ ]*\) .*/\1/p' "$1/ctest.log"
}

# failed_cases DIR: prints the cases that failed in those tests, each after its test's name.
failed_cases() {
    sed -En -e 's/^([^ ]+:) [# ]*not ok [0-9]+ (- )?/\1 /p' -e 's/^([^ ]+:) FAILED /\1 /p' \
        -e 's/^([^ ]+:) \[  FAILED  \] ([^:]*)$/\1 \2/p' "$1/output.log" |
        awk -v failed=":$(failed_tests "$1" | tr '\n' :)" 'index(failed, ":" $1) && !seen[$0]++'
}

# conclude WHAT DIR…: lists the skips, the cases that need another build (bindings/python/test/needs.py) and the costs
# of a step that has passed, and adds it to the verdict.
conclude() {
    local list=$2/skipped.txt left_out=$2/left_out.txt flaky line
    noted_cases "${@:2}" | sed -n '/^REPEATED /p'
    noted_cases "${@:2}" | sed -n 's/^SKIPPED //p' >"$list"
    die_of_unlisted_skips "$1"
    flaky=$(failed_tests "$2" | wc -l)
    line="Passed: $(($(count_tests "$2" ' Passed ') + flaky)) of $(count_tests "$2") $1 tests"
    [ "$flaky" -eq 0 ] || line+=", $flaky of them only when repeated"
    line+=". Skipped cases: $(wc -l <"$list")"
    [ ! -s "$list" ] || line+=", listed in $list"
    sed -En 's/^([^ ]+:) LEFT OUT /\1 /p' "$2/output.log" | sort -u >"$left_out"
    [ ! -s "$left_out" ] || line+=". Cases for another build or system: $(wc -l <"$left_out"), listed in $left_out"
    verdict+=("$line")
    sed -En 's/^([^ ]+): CPU seconds: (.*)/\2 \1/p' "$2/output.log" | sort -nr >"$2/cpu_seconds.txt"
}

print_verdict() {
    [ "${#verdict[@]}" -eq 0 ] || printf '==> %s\n' "${verdict[@]}"
}

# run_tests PRESET WHAT ARGUMENT…: runs what ctest selects. Unless a fault is proven, or a test hangs in CI, tests that
# fail run three times more, one at a time. If one of them fails again, the tests have failed. Otherwise they are
# called flaky.
run_tests() {
    local preset=$1 first=$LOGS/$2 again=$LOGS/$2/again what=$2 failed
    shift 2
    rm -rf "$first"
    printf '==> Running the %s tests, up to %s at once, with DDBLOCK_TEST_SEED=%s DDBLOCK_TEST_EMULATOR=%s\n' \
        "$what" "$AT_ONCE" "$DDBLOCK_TEST_SEED" "${DDBLOCK_TEST_EMULATOR:-ministack}"
    [[ -z $layout_was_refused || $preset == release-tests ]] ||
        echo "==> setarch is refused here, so programs with the sanitizers of gcc 12 may crash as they start."
    if logged_ctest "$first" --preset "$preset" --parallel "$AT_ONCE" "$@"; then
        conclude "$what" "$first"
        return
    fi
    failed=$(failed_tests "$first")
    if [ -z "$failed" ] || [ "$(wc -l <<<"$failed")" -gt "$AGAIN_MAX" ]; then
        die "tests failed; the logs are in $first"
    fi
    if [ -n "${DDBLOCK_TEST_HANG_IS_FINAL-}" ] && grep -aE "$HANG" "$first/ctest.log" >&2; then
        die "in CI, a test that leaves a process behind or hangs is never repeated; the logs are in $first"
    fi
    printf '==> Testing three times more, one at a time: %s\n' "${failed//$'\n'/ }"
    logged_ctest "$again" --preset "$preset" --tests-regex "^(${failed//$'\n'/|})$" --repeat until-fail:3 ||
        die "$(failed_tests "$again" | wc -l) of $(count_tests "$first") $what tests failed again; the logs are in $first"
    printf 'FLAKY: these failed, and then passed three times. Find the cause in %s:\n%s\n' "$first" "$failed"
    failed_cases "$first" | sed 's/^/REPEATED /'
    conclude "$what" "$first" "$again"
}
