# shellcheck shell=bash
# valgrind.sh - the work of "scripts/test --valgrind". To be sourced after lib.sh.

# LeakSanitizer looks for leaks; valgrind would count what forked children leave behind.
valgrind_each() {
    local test
    for test; do
        printf '%s\n' "$test"
        valgrind --quiet --error-exitcode=99 --child-silent-after-fork=yes "build/valgrind/test/$(target_of "$test")"
    done
}

# run_under_valgrind TEST…
run_under_valgrind() {
    local test tests=()
    for test; do
        case $test in
        */cli/hold_file_test.c) echo "SKIPPED $test: it calls pidfd_open, which valgrind 3.19 does not know" ;;
        */cli/replaced_lock_test.c) echo "SKIPPED $test: it forks some 180 commands, which would take minutes" ;;
        *_test.c | *_test.cpp) tests+=("$test") ;;
        *) echo "SKIPPED $test: valgrind runs only the tests in C and C++" ;;
        esac
    done
    [ "${#tests[@]}" -gt 0 ] || die 'valgrind can run none of these tests'
    # shellcheck disable=SC2046
    install_packages $(missing_for_valgrind)
    step 'Running the tests in C under valgrind' valgrind_each "${tests[@]}"
}
