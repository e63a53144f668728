# shellcheck shell=bash
# select_tests.sh - finds the tests that the paths given to scripts/test name. To be sourced after lib.sh.
#
# A test's name is the path of its file. If a file or directory has several tests, each has a suffix that begins with "@".

# path_in_project DIRECTORY PATH: prints the path, which may be relative to that directory, as it is from the project's root.
path_in_project() {
    (CDPATH='' cd "$1" && realpath --canonicalize-missing --relative-to="$OLDPWD" -- "$2")
}

# list_tests PRESET ARGUMENT…: prints the number and the name of each test that ctest selects.
list_tests() {
    ctest --show-only --preset "$@" 2>/dev/null | sed -n 's/^ *Test *#\([0-9]*\): /\1 /p'
}

# is_within TEST PATH
is_within() {
    [[ $2 == . || $1 == "$2" || $1 == "$2"[/@]* ]]
}

# is_named_by TEST PATH: a test under a directory named "release" needs a path that has that directory too.
is_named_by() {
    is_within "$1" "$2" && [[ $1 != */release[/@]* || $2/ == */release[/@]* ]]
}

is_excepted() {
    local path
    for path in "${excepted[@]}"; do
        ! is_within "$1" "$path" || return 0
    done
    return 1
}

die_without_tests() {
    local here=${1%@*}
    [ -e "$here" ] || die "$1 does not exist. Give the path of a test's file or directory, such as test/cli/list.bats."
    die "$1 has no test for this build. \"scripts/test --list .\" lists the tests, and test/README.md says how their files are named."
}

# select_tests PRESET ARGUMENT…: chooses among the tests that ctest selects, by the arrays "paths" and "excepted". Sets
# "selected_tests" to their names, and "selection" to the arguments with which ctest selects them.
select_tests() {
    local number name path numbers=0,0,0 # no range, only the numbers that follow (ctest(1), --tests-information)
    local -A is_selected=() is_allowed=() was_found=()
    while read -r number name; do
        is_allowed[$name]=yes
    done < <(list_tests "$@")
    selected_tests=()
    while read -r number name; do
        for path in "${paths[@]}"; do
            is_named_by "$name" "$path" || continue
            was_found[$path]=yes
            [[ -n ${is_allowed[$name]-} && -z ${is_selected[$name]-} ]] || continue
            ! is_excepted "$name" || continue
            is_selected[$name]=yes
            numbers+=,$number
            selected_tests+=("$name")
        done
    done < <(list_tests "$1")
    for path in "${paths[@]}"; do
        [ -n "${was_found[$path]-}" ] || die_without_tests "$path"
    done
    [ "${#selected_tests[@]}" -gt 0 ] || die "the options leave out every test of ${paths[*]}"
    selection=(--tests-information "$numbers")
}
