#!/usr/bin/env bats
# layout.bats - what test/README.md says about the layout is true: every test file runs, and its directory decides when.

load ../support/common

setup() {
    cd "$ROOT"
    . scripts/lib/select_tests.sh
}

# In the build directory itself, ctest would replace the log of the run that this test is part of.
tests_of_build() {
    echo "subdirs([[$BUILD]])" >"$BATS_TEST_TMPDIR/CTestTestfile.cmake"
    ctest --test-dir "$BATS_TEST_TMPDIR" --show-only | sed -n 's/^ *Test *#[0-9]*: //p'
}

# selects PATH… [-- EXCEPTED…]: prints which of a few made-up tests scripts/test would run.
# shellcheck disable=SC2317 # select_tests calls these functions
selects() {
    local paths=() excepted=()
    while [ $# -gt 0 ] && [ "$1" != -- ]; do
        paths+=("$1")
        shift
    done
    excepted=("${@:2}")
    die() {
        echo "$*"
        exit 1
    }
    list_tests() {
        printf '%s\n' '1 test/cli/list.bats' '2 test/cli/list.bats@other' '3 test/cli/released_test.js' '4 test/sim@seeds' \
            '5 test/release/cli/crowd.bats' '6 bindings/python/test/release@portable_locks'
    }
    select_tests preset
    echo "${selection[1]#0,0,0,}"
}

# This also finds a file that has another runner's affix. Three directories have scripts of their own.
@test "every test file has a test" {
    find test bindings/*/test -name node_modules -prune -o -type f \( -name '*_test.c' -o -name '*_test.cpp' -o -name '*.bats' \
        -o -name '*[._]test.js' -o -name '*[._]test.[cm]js' -o -name 'test_*.py' -o -name '*_test.py' \) -print |
        grep -vE '^test/release/(dist|systemd|wine)/' | sort >"$BATS_TEST_TMPDIR/files"
    [ "$(wc -l <"$BATS_TEST_TMPDIR/files")" -gt 100 ]
    run -0 comm -23 "$BATS_TEST_TMPDIR/files" <(tests_of_build | sed 's/@.*//' | sort -u)
    echo "No CMakeLists.txt adds these tests: $output"
    [ -z "$output" ]
}

@test "the table of test/README.md has every directory" {
    diff <(printf '%s\n' test/*/) <(sed -nE 's/^\| \[?`(test\/[a-z]+\/)`.*/\1/p' test/README.md | sort)
}

@test "a path selects the tests in and below it, each once" {
    [ "$(selects test/cli)" = 1,2,3 ]
    [ "$(selects test/cli/list.bats test/cli/list.bats@other)" = 1,2 ]
    [ "$(selects test/cli/list.bats@other)" = 2 ]
    [ "$(selects test/sim)" = 4 ]
    [ "$(selects test -- test/cli/list.bats test/sim)" = 3 ]
}

@test "a test under a directory named release runs only if that directory is named" {
    [ "$(selects .)" = 1,2,3,4 ]
    [ "$(selects test/release bindings/python/test/release)" = 5,6 ]
    [ "$(selects test/release/cli/crowd.bats)" = 5 ]
}

@test "a path that selects nothing is refused, even beside one that does" {
    run -1 selects test/cli cli_list
    [[ $output == 'cli_list does not exist.'* ]]
    run -1 selects test/cli/helpers.bash
    [[ $output == 'test/cli/helpers.bash has no test'* ]]
    run -1 selects test/cli -- test
}

@test "a path may be absolute, or relative to the caller's directory" {
    [ "$(path_in_project "$ROOT/test/cli" list.bats)" = test/cli/list.bats ]
    [ "$(path_in_project / "$ROOT/test/cli/")" = test/cli ]
    [ "$(path_in_project "$ROOT/test" ..)" = . ]
}
