#!/usr/bin/env bats
# reaper.bats - reaper.c, which fails a test that leaves a process behind.

load ../../support/common

setup() {
    cd "$BATS_TEST_TMPDIR"
}

reaper() {
    "$BUILD/test/reaper" sh -c "$1" 3>&-
}

@test "a test keeps its status, even if a process ends a little after it" {
    run -0 reaper 'sleep 0.3 &'
    run -77 reaper 'exit 77'
    run -143 reaper 'kill $$'
}

@test "a stopped process, a daemon and its child are named and ended" {
    run -1 reaper 'sleep 986 & echo $! >stopped; kill -STOP $!
        env -i setsid sh -c "sleep 987 & echo \$! >child; wait" & echo $! >daemon'
    for name in stopped daemon child; do
        [[ $output == *"LEFT BEHIND: $(<"$name") "* ]]
        [ ! -e "/proc/$(<"$name")" ]
    done
    [[ $output == *"$(<child) sleep 987"* ]]
}

@test "what a failed test leaves is ended too, but is not reported as a second fault" {
    run -1 reaper 'sleep 987 & echo $! >left; false'
    [[ $output == *"Killed after the failure: $(<left) sleep 987"* && $output != *'LEFT BEHIND'* ]]
    [ ! -e "/proc/$(<left)" ]
}

@test "without a subreaper, as under QEMU, a test runs with a warning and keeps its status" {
    echo 'int prctl(int option, ...) { return -1; }' >refuse.c
    cc -D_GNU_SOURCE "$ROOT/test/support/reaper.c" refuse.c -o emulated
    run -0 ./emulated echo tested
    [[ $output == 'reaper: cannot look for leftover processes'*tested* ]]
    run -3 ./emulated sh -c 'exit 3'
}

@test "no test is added without the reaper" {
    cd "$ROOT"
    run -1 grep -r --include=CMakeLists.txt --exclude-dir=node_modules 'add_test(' test examples bench
}
