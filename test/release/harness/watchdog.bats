#!/usr/bin/env bats
# watchdog.bats - a case that hangs fails by itself, with its output and its processes.

load ../../cli/helpers

setup() {
    cd "$BATS_TEST_TMPDIR"
}

# watched COMMAND…: without what the outer bats has put into the environment. A runner may be slow to start on a busy
# machine, so there is output until the file "hangs" exists.
watched() {
    env -i PATH="${PATH//"$BATS_LIBEXEC:"/}" TMPDIR="$PWD" DDBLOCK_TEST_HANG_S=5 "$ROOT/test/support/keep_files.sh" \
        bash -c '"$@" & until [ -e hangs ] || ! kill -0 $!; do echo; sleep 0.2; done; wait $!' bash "$@" 3>&-
}

# with_case LINE: a suite of bats with that case, and one that passes.
with_case() {
    printf '@test "%s" {\n%s\n}\n' first "echo said before; touch hangs; $1" second true >suite.bats
}

@test "bats: the case's processes are shown and ended, also a stopped orphan, and the next case runs" {
    with_case '(setsid sh -c "echo \$\$ >orphan; kill -STOP \$\$" &); run -0 sh -c "echo from the command; sleep 987"'
    run -1 watched bats --print-output-on-failure suite.bats
    [[ $output == *$'\nHUNG: '*'sleep 987'*'not ok 1 first'*'said before'*'from the command'*$'\nok 2 second'* ]]
    grep -E "^ *$(<orphan) T" <<<"$output"
    is_dead "$(<orphan)"
}

@test "bats: a case that hangs in the shell itself" {
    with_case 'mkfifo fifo; read -r <>fifo'
    run -1 watched bats suite.bats
    [[ $output == *$'\nHUNG: '*'not ok 1 first'*'said before'*$'\nok 2 second'* ]]
}

@test "a process that holds up a finished suite fails it" {
    with_case 'sleep 987 &'
    run -1 watched bats suite.bats
    [[ $output == *$'\nok 2 second'*$'\nHUNG: '*'sleep 987'* ]]
}

@test "Node.js: the next case runs" {
    cat >suite.js <<'END'
const test = require("node:test");
test("first", () => require("util").promisify(require("child_process").exec)("touch hangs; sleep 987"));
test("second", () => {});
END
    run -1 watched node --test-reporter=tap suite.js
    [[ $output == *$'\nHUNG: '*'sleep 987'*'not ok 1 - first'*$'\nok 2 - second'* ]]
}

@test "Python: the stacks are shown too" {
    [ -e "$ROOT/build/venv/test/installed.txt" ] || skip "scripts/test has not installed pytest"
    printf '%s\n' 'import os, threading' 'def test_first(): print(6 * 7); os.mkdir("hangs"); threading.Event().wait()' \
        'def test_second(): pass' >test_suite.py
    echo "exec '$ROOT/build/venv/test/bin/pytest' -c '$ROOT/pyproject.toml' --rootdir . test_suite.py" >suite.sh
    run -1 watched sh suite.sh
    [[ $output == *$'\nHUNG: '*'line 2 in test_first'*'Captured stdout'*$'\n42\n'*'1 failed, 1 passed'* ]]
}

@test "a test that keeps printing may take longer, and keeps its status" {
    run -77 watched sh -c 'sleep 6; exit 77'
    [[ $output != *HUNG* ]]
}
