#!/usr/bin/env bats
# last_release.bats - test/release/previous/suite.py, in a small repository whose only commit is the last release. Its
# "product" is a number, which was 1 then and is 2 in the build.

load ../../support/common

setup() {
    cd "$BATS_TEST_TMPDIR"
    mkdir -p docs examples include man templates test/{docs,release/previous,support} bindings/{node,python}/test \
        build/release/{cli,src,bindings/{node,python}}
    ln -s "$ROOT/build/venv" build/
    cp -r "$ROOT"/test/release/previous/{suite.py,examples} test/release/previous/
    cp "$ROOT"/test/support/{environment,run_suite}.sh test/support/
    touch {.,docs,man,templates,bindings/python}/README.md pyproject.toml test/release/previous/may_fail
    printf '%s\n' '## [1] - today' '### Upgrade notes' '- It is 1 from now on.' >CHANGELOG.md
    write_suites
    echo 'the old page' >docs/README.md
    echo 'NUMBER = 1' >bindings/python/ddblock.py
    echo '#define NUMBER 1' >include/number.h
    git init -q
    commit
    write_new_version
}

write_suites() {
    cat >test/release/previous/suites.toml <<'END'
tool = { file = "test/docs/a.bats" }
some = { file = "test/docs/a.bats", cases = ["same", "skipped"] }
others = { file = "test/docs/a.bats", without = ["changed"] }
node = { file = "bindings/node/test/a.test.js" }
python = { file = "bindings/python/test/test_a.py" }
example = { file = "test/docs/example.bats", examples = ["number"] }
END
    printf '@test "%s" {\n%s\n}\n' test_changed 'grep 1 "$DDBLOCK"' \
        test_same '[ ! -e bindings/python/ddblock.py ] && grep old docs/README.md' test_skipped skip >test/docs/a.bats
    cat >bindings/node/test/a.test.js <<'END'
const test = require("node:test");
test("outer", t => t.test("test_changed", () => require("assert").equal(require(process.env.DDBLOCK_NODE_PACKAGE), 1)));
test("test_same", () => process.env.CRASH && process.kill(process.pid, "SIGKILL"));
END
    printf '%s\n' 'import ddblock' 'def test_changed(): assert ddblock.NUMBER == 1' 'def test_same(): pass' \
        >bindings/python/test/test_a.py
    printf '%s\n' 'add_executable(example_number number.c)' 'target_link_libraries(example_number ddblock_static)' \
        >examples/CMakeLists.txt
    printf '%s\n' '#include <number.h>' 'int main(void) { return NUMBER; }' >examples/number.c
    printf '@test "%s" {\n%s\n}\n' 'its status' 'run "$EXAMPLE"; [ "$status" -eq 2 ]' >test/docs/example.bats
}

write_new_version() {
    echo 'the new page' >docs/README.md
    echo 'the new example' >examples/number.c
    echo '#define NUMBER 2' >include/number.h
    echo 'NUMBER = 2' >build/release/bindings/python/ddblock.py
    echo 'module.exports = 2' >build/release/bindings/node/index.js
    echo 2 >build/release/cli/ddblock
    ar rc build/release/src/libddblock.a
    sed -i '1i ## [2] - Unreleased\n### Upgrade notes\n#### All\n- The number is\n  2 now.\n### Added\n- There is a page.' CHANGELOG.md
}

# commit [PATH…]
commit() {
    git add -- "${@:-.}" ':!build'
    git -c user.name=test -c user.email=test@example.com -c commit.gpgsign=false commit -qm release
}

# suite NAME [VARIABLE=VALUE…]: without what the outer bats has put into the environment.
suite() {
    env -i PATH="${PATH//"$BATS_LIBEXEC:"/}" TMPDIR="$PWD" CRASH="${CRASH-}" "${@:2}" \
        python3 test/release/previous/suite.py HEAD build/release "$1" 3>&-
}

# list SUITE CASE [WORDS]
list() {
    printf '%s: %s\n    upgrade note: %s\n' "$1" "$2" "${3:-number is 2 now}" >>test/release/previous/may_fail
}

only_listed_cases_fail() {
    run -1 suite "$1"
    [[ $output == *"Failed, and is not in "*"$1: test_changed"* ]]
    list "$1" test_changed
    run -0 suite "$1"
    list "$1" test_same
    run -1 suite "$1"
    [[ $output == *"did not fail:"?"$1: test_same"* ]]
}

@test "the tool: exactly the listed cases must fail, unless they are skipped" {
    list tool test_skipped
    only_listed_cases_fail tool
}

@test "Node.js: exactly the listed cases must fail" {
    only_listed_cases_fail node
}

@test "Python: exactly the listed cases must fail" {
    [ -e build/venv/test/installed.txt ] || skip "scripts/test has not installed pytest"
    only_listed_cases_fail python
}

@test "the old examples are compiled against the new headers" {
    run -0 suite example
    echo '#define RENAMED 2' >include/number.h
    run -1 suite example
    [[ $output == *"Failed, and is not in "*"example: the examples compile"* ]]
}

@test "a suite runs only its cases, and fails if a word selects none" {
    run -0 suite others
    run -0 suite some
    [[ $output == *test_same*test_skipped* ]]
    sed -i 's/"skipped"/"misspelt"/' test/release/previous/suites.toml
    run -1 suite some
}

@test "DDBLOCK_TEST_CASE selects cases, and a listed one that it leaves out need not fail" {
    list tool test_changed
    run -0 suite tool DDBLOCK_TEST_CASE=same
    [[ $output == *'1..1'* ]]
}

@test "a suite has neither the developer's settings nor their home" {
    printf '@test "a" {\n%s\n}\n' '[[ -z $DDBLOCK_FILE$AWS_CONFIG_FILE && -d $HOME && $AWS_EC2_METADATA_DISABLED == true ]]' \
        >test/docs/a.bats
    commit test/docs
    run -0 suite tool DDBLOCK_FILE=theirs AWS_CONFIG_FILE=theirs HOME="$PWD/theirs"
}

@test "a listed failure does not hide a crash" {
    list node test_changed
    CRASH=1 run -1 suite node
    [[ $output == *"did not run to its end"* ]]
}

@test "a suite whose cases are all skipped does not count as passed" {
    run -77 suite tool DDBLOCK_TEST_CASE=skipped
}

@test "an entry must quote an upgrade note that is newer than the release" {
    local words
    for words in 'It is 3 now' 'It is 1 from now on' 'There is a page' 'number is'; do
        : >test/release/previous/may_fail
        list tool test_changed "$words"
        run -1 suite tool
        [[ $output == *may_fail:*note*"upgrade note: $words" ]]
    done
}

@test "once the release's section is in the archive, an entry can quote only the changelog" {
    sed -i -e '/^## \[1\]/,$ { w CHANGELOG-ARCHIVE.md' -e 'd }' CHANGELOG.md
    list tool test_changed
    run -0 suite tool
    list tool test_skipped 'It is 1 from now on'
    run -1 suite tool
    [[ $output == *'no new upgrade note'*'It is 1 from now on' ]]
}

@test "without git history, it says that it was skipped" {
    rm -rf .git
    git init -q
    run -77 suite tool
    [[ $output == *"SKIPPED the last release's tests: no git history"* ]]
}

@test "the project's own entries have their upgrade notes" {
    cd "$ROOT"
    run python3 test/release/previous/suite.py "$(. scripts/lib/lib.sh && last_release)"
    [ "$status" -ne 77 ] || skip 'there is no git history'
    [ "$status" -eq 0 ]
}
