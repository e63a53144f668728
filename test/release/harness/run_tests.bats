#!/usr/bin/env bats
# run_tests.bats - how scripts/test reports failed tests: ctest on a separate project. The emulators
# are left out.

load ../../support/common

setup() {
    . "$ROOT/scripts/lib/lib.sh"
    . "$ROOT/scripts/lib/run_tests.sh"
    cd "$BATS_TEST_TMPDIR"
    LOGS=.
    unset DDBLOCK_TEST_{JUDGE_SKIPS,HANG_IS_FINAL} LSAN_OPTIONS UBSAN_OPTIONS TSAN_OPTIONS # of the run that this test is part of
    # shellcheck disable=SC2317 # run_tests calls it
    ctest_beside_emulators() {
        "${fixed_layout[@]}" ctest "$@"
    }
}

# with_tests NAME COMMAND…: a project with these tests, and one that passes.
with_tests() {
    printf '%s\n' 'cmake_minimum_required(VERSION 3.22)' 'project(tests NONE)' 'enable_testing()' \
        'add_test(NAME good COMMAND true)' >CMakeLists.txt
    while [ $# -gt 0 ]; do
        printf 'add_test(NAME %s COMMAND sh -c [[%s]])\n' "$1" "$2" >>CMakeLists.txt
        shift 2
    done
    printf '%s' '{"version": 6, "configurePresets": [{"name": "p", "generator": "Ninja", "binaryDir": "${sourceDir}/b"}],
        "testPresets": [{"name": "p", "configurePreset": "p", "output": {"outputOnFailure": true}}]}' >CMakePresets.json
    cmake --preset p
}

ONCE='[ -e ran ] || { touch ran; echo "said at first"; exit 1; }'

to_the_verdict() {
    run_tests p quick
    print_verdict
}

@test "each test is reported as it ends" {
    with_tests
    run -0 to_the_verdict
    [[ $output == *"1/1 Test #1: good"*$'\n==> Passed: 1 of 1 quick tests. Skipped cases: 0' ]]
    [[ $output != *"one at a time"* ]]
}

@test "the tests start where setarch is refused, as in Docker on Ubuntu" {
    with_tests
    # shellcheck disable=SC2317 # run_tests.sh calls them
    {
        cat() { if [[ $1 == */mmap_rnd_bits ]]; then echo 32; else command cat "$@"; fi; }
        setarch() { false; }
    }
    setup
    run -0 run_tests p quick
    [[ $output == *'setarch is refused'* ]]
}

@test "the log is whole with a tee that ends early, as that of uutils 0.8.0 does" {
    with_tests
    # shellcheck disable=SC2317 # run_tests must not call it
    tee() { head -n 1 | command tee "$@"; }
    run -0 to_the_verdict
    [[ $output == *'Passed: 1 of 1'* ]]
}

is_final_only_in_ci() {
    run -0 run_tests p quick
    [[ $output == *FLAKY* ]]
    rmdir b/ran
    DDBLOCK_TEST_HANG_IS_FINAL=1 run -1 run_tests p quick
    [[ $output == *"hangs is never repeated"* && $output != *"one at a time"* ]]
}

@test "a hang is repeated, except in CI" {
    with_tests stuck "! mkdir ran || DDBLOCK_TEST_HANG_S=1 '$ROOT/test/support/keep_files.sh' sleep 987"
    is_final_only_in_ci
}

@test "a process that is left behind counts as a hang" {
    with_tests untidy "! mkdir ran || '$BUILD/test/reaper' sh -c 'sleep 987 &'"
    is_final_only_in_ci
}

@test "a timeout counts as a hang, and another failure does not" {
    with_tests stuck '! mkdir ran || exec sleep 987'
    echo 'set_tests_properties(stuck PROPERTIES TIMEOUT 3)' >>b/CTestTestfile.cmake
    is_final_only_in_ci
    with_tests slow "${ONCE//ran/was}"
    DDBLOCK_TEST_HANG_IS_FINAL=1 run -0 run_tests p quick
}

@test "one that fails once is called flaky, with the reason" {
    with_tests slow "$ONCE"
    run -0 run_tests p quick
    [[ $output == *"said at first"*"three times more, one at a time: slow"*"FLAKY: "*$'\n'"slow" ]]
}

@test "one that fails at times has failed" {
    with_tests racy 'echo >>runs; [ "$(wc -l <runs)" -ne 1 ] && [ "$(wc -l <runs)" -ne 4 ] || { echo "said again"; exit 1; }'
    run -1 run_tests p quick
    [[ $output == *"one at a time: racy"*"said again"*"failed again"* ]]
}

@test "where everything fails nothing runs again" {
    AGAIN_MAX=1
    with_tests bad false worse 'echo "and says why"; false'
    run -1 run_tests p quick
    [[ $output == *"and says why"* && $output != *"one at a time"* ]]
}

@test "a broken promise is not repeated" {
    with_tests racy 'if mkdir ran; then echo "# BROKEN PROMISE: an overlap"; false; fi' slow "${ONCE//ran/was}"
    run -1 run_tests p quick
    [[ $output == *"racy: # BROKEN PROMISE: an overlap"*"never repeated"* && $output != *"one at a time"* ]]
}

@test "a broken promise counts if its test passes, also in a repetition" {
    with_tests racy "$ONCE; ! mkdir second || echo BROKEN PROMISE"
    run -1 run_tests p quick
    [[ $output == *"one at a time: racy"*"never repeated"* ]]
}

# compile_faulty OPTION…: a program with three faults, of which the number of its arguments chooses one.
compile_faulty() {
    cat >faulty.c <<'END'
#include <stdlib.h>
int main(int argc, char **argv)
{
    char *block = malloc(1);
    for (int i = 0; i < 100; i++) block = malloc(1);
    return argc == 1 ? block[1] : argc == 2 ? argc + 2147483647 : 0;
}
END
    gcc -fsanitize=address,undefined -fno-sanitize-recover=all -o faulty faulty.c "$@"
}

# is_reported ENV_ARGUMENT: each fault fails the run, although the test ignores both output and status.
is_reported() {
    with_tests careless "for a in '' 1 '1 2'; do env $1 ../faulty \$a 2>/dev/null; done; true"
    run -1 run_tests p quick
    [[ $output == *heap-buffer-overflow* && $output == *undefined-behavior* && $output == *"memory leaks"* ]]
    [ ! -e sanitizer.options ]
}

@test "a sanitizer's report counts if the test swallows it and sets its own options" {
    compile_faulty
    is_reported ASAN_OPTIONS=verify_asan_link_order=0
}

@test "a sanitizer's report counts if the test clears the tool's environment" {
    compile_faulty "$ROOT/test/support/sanitizer_options.c" \
        -DDDBLOCK_SANITIZER_OPTIONS="\"include_if_exists=$PWD/sanitizer.options\""
    is_reported -i
}

@test "a repetition has the same seed, and the first failure's files are kept" {
    echo 'echo "$DDBLOCK_TEST_SEED" >>../seeds; wc -l <../seeds | tee "$TMPDIR/run" >"$DDBLOCK_TEST_LOGS/run";' "$ONCE" >slow
    with_tests slow "'$ROOT/test/support/keep_files.sh' sh ../slow"
    TMPDIR=$PWD run -0 run_tests p quick
    [[ $(uniq -c seeds) =~ ^\ *4\ [0-9]+$ ]]
    [ "$(cat quick/run t.*/run)" = $'1\n1' ]
}

@test "repeated cases are named, and skipped ones are counted and listed in a file" {
    printf '%s\n' 'ok 1 in bats # skip no root' '    ok 2 - in node # SKIP' '[  SKIPPED ] in_cmocka' \
        'SKIPPED in_cmocka_too: no mount' '[  SKIPPED ] in_cmocka_too' \
        '[  SKIPPED ] 1 test(s), listed below:' 'SKIPPED [1] a.py:3: too old' '    # REPEATED a row' 'not ok 3 listed' >said
    with_tests many 'cat ../said' slow 'if mkdir ran; then echo not ok 1 a late one; false; fi'
    run -0 to_the_verdict
    [ "${lines[-1]}" = '==> Passed: 3 of 3 quick tests, 1 of them only when repeated. Skipped cases: 5, listed in ./quick/skipped.txt' ]
    [ "$(grep '^SKIPPED\|^REPEATED' <<<"$output")" = $'REPEATED slow: a late one\nREPEATED many: a row' ]
    diff <(LC_ALL=C sort quick/skipped.txt) - <<'END'
many: [1] a.py:3: too old
many: in bats: no root
many: in node:
many: in_cmocka
many: in_cmocka_too: no mount
END
}

@test "the verdict counts the cases that need another build, and CI allows them" {
    DDBLOCK_TEST_JUDGE_SKIPS=1
    with_tests some 'echo "LEFT OUT a.py::b needs posix: fork"'
    run -0 to_the_verdict
    [[ ${lines[-1]} == *'Skipped cases: 0. Cases for another build or system: 1, listed in ./quick/left_out.txt' ]]
    [ "$(<quick/left_out.txt)" = 'some: a.py::b needs posix: fork' ]
}

@test "in CI, a skip fails unless it is optional, or needs root in a run without root" {
    DDBLOCK_TEST_JUDGE_SKIPS=1
    # shellcheck disable=SC2317 # run_tests calls it
    id() { echo "$user"; }
    printf '%s\n' 'ok 1 a mount # skip needs root: no namespace' 'ok 2 - a fence # SKIP optional: no server' \
        'SKIPPED in_cmocka: optional: too old' '[  SKIPPED ] in_cmocka' 'SKIPPED [1] a.py:3: optional: too new' >said
    with_tests some 'cat ../said' slow "$ONCE"
    user=0
    run -1 run_tests p quick
    [[ $output == *FLAKY*$'did not run:\nsome: a mount: needs root: no namespace' ]]
    user=1000
    run -0 run_tests p quick
    printf '%s\n' 'ok 3 a lock # skip not optional: no tool' '[  SKIPPED ] without_a_reason' >>said
    run -1 run_tests p quick
    [[ $output == *$'did not run:\nsome: a lock: not optional: no tool\nsome: without_a_reason' ]]
}

@test "a run fails if the tests' output is lost, since it could hide a broken promise" {
    with_tests replacing 'ctest --show-only'
    run -1 run_tests p quick
    [[ $output == *"output is missing"* ]]
}
