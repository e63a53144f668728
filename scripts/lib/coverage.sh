# shellcheck shell=bash
# coverage.sh - the work of "scripts/test --coverage". To be sourced after run_tests.sh.

# print_coverage NAME OPTION…: prints a line with the totals.
print_coverage() {
    printf '%-11s ' "$1"
    # The report does not go to /dev/null, which gcovr 5.2 deletes where root runs it.
    gcovr --root . --add-tracefile build/coverage/counts.json "${@:2}" --print-summary --output build/coverage/unwanted.txt |
        tr '\n' ' '
    printf '\n'
}

# run_with_coverage ARGUMENT…: runs what ctest selects, and prints which share of the branches of src/ the tests take, a
# line for each directory. Failed tests are only counted.
run_with_coverage() {
    local directory
    has_command gcovr || install_packages gcovr
    find build/coverage -name '*.gcda' -delete
    DDBLOCK_TEST_LOGS=$LOGS ctest_beside_emulators --preset coverage --parallel "$((2 * $(usable_cores)))" "$@" \
        >"$LOGS/ctest-coverage.log" 2>&1 </dev/null || true
    sed -n '/tests passed/p' "$LOGS/ctest-coverage.log"

    # No test can reach the failure branch of an assertion.
    gcovr --root . --exclude-lines-by-pattern '\s*assert\(' --exclude-branches-by-pattern '\s*switch \(' \
        --exclude-directories '.*CompilerId.*' -j "$(usable_cores)" --filter src/ --json build/coverage/counts.json \
        build/coverage >/dev/null
    mkdir -p build/coverage/pages
    gcovr --root . --add-tracefile build/coverage/counts.json --html-details build/coverage/pages/index.html
    for directory in base conventions core wire net aws store engine; do
        print_coverage "$directory" --filter "src/$directory/"
    done
    print_coverage src
    echo '==> The pages of each file are in build/coverage/pages'
}
