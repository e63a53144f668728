#!/usr/bin/env bats
# cases.bats - selecting the cases of a test, in every runner.

load ../../support/common

PROGRAM=$BUILD/test/unit_base_heap_test

setup() {
    cd "$BATS_TEST_TMPDIR"
}

cases() {
    "$PROGRAM" | sed -n 's/^\[ RUN *\] //p'
}

@test "C: DDBLOCK_TEST_CASE selects a case by a part of its name" {
    local names
    mapfile -t names < <(cases)
    [ "$(DDBLOCK_TEST_CASE=${names[1]:1} cases)" = "${names[1]}" ]
}

@test "C: a name that matches nothing fails, and so does an argument" {
    DDBLOCK_TEST_CASE=misspelt run -1 "$PROGRAM"
    [[ $output == *'no case'*misspelt* ]]
    run -64 "$PROGRAM" empty
    [[ $output == *DDBLOCK_TEST_CASE=empty* ]]
}

# selected WORD COMMAND…: as ctest runs it, without what the outer bats has put into the environment.
selected() {
    env -i PATH="${PATH//"$BATS_LIBEXEC:"/}" TMPDIR="$PWD" \
        DDBLOCK_TEST_DYNAMODB_ENDPOINT=unused DDBLOCK_TEST_CASE="$1" "${@:2}" 3>&-
}

# selects_cases COMMAND… FILE: the file has the case "--a (b)", which passes, and "--a b", which fails.
selects_cases() {
    run -0 selected '--a (b' "$@"
    run -1 selected 'a b' "$@"
    run -5 selected a.b "$@"
    [[ $output == *"${*: -1} has no case whose name contains \"a.b\""* ]]
}

@test "bats: the word is plain text, and must match a case" {
    printf '@test "%s" {\n%s\n}\n' '--a (b)' '[ -z "$DDBLOCK_TEST_CASE" ]' '--a b' false >suite.bats
    selects_cases "$ROOT/test/support/run_suite.sh" suite.bats
}

@test "Node.js: the same, also within a group" {
    cat >suite.js <<'END'
const { describe, it } = require("node:test");
it("--a (b)", () => {});
describe("group", () => it("--a b", () => require("assert").fail()));
END
    selects_cases "$ROOT/test/support/run_suite.sh" suite.js
    selects_cases "$ROOT/test/support/run_package_test.sh" "$RELEASE_BUILD" suite.js
}

@test "pytest: the same" {
    [ -e "$ROOT/build/venv/test/installed.txt" ] || skip "scripts/test has not installed pytest"
    [ -e "$RELEASE_BUILD/bindings/python/ddblock/libddblock.so" ] || skip "no release build"
    printf '%s\n' 'import pytest' '@pytest.mark.parametrize("name", ["--a (b)", "--a b"])' \
        'def test_it(name): assert name == "--a (b)"' >test_suite.py
    selects_cases "$ROOT/test/support/run_package_test.sh" "$RELEASE_BUILD" "$PWD/test_suite.py"
}

@test "bats and Node.js, started by hand, refuse the variable that they would ignore" {
    printf 'load %q\n@test "a" {\n%s\n}\n' "$ROOT/test/support/common" true >suite.bats
    run -1 env -i PATH="${PATH//"$BATS_LIBEXEC:"/}" DDBLOCK_TEST_CASE=a bats suite.bats 3>&-
    [[ $output == *'use scripts/test, or --filter'* ]]
    run -1 env -u DDBLOCK_TEST_ISOLATED DDBLOCK_TEST_CASE=a node "$ROOT/test/support/tool.js"
    [[ $output == *'use scripts/test, or --test-name-pattern'* ]]
}
