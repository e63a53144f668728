#!/usr/bin/env bats
# crowd.bats - many processes that wait for one lock in a file.
# shellcheck disable=SC2016 # for the inner shells

load ../../cli/helpers

setup() {
    use_file
    lock_name
    cd "$BATS_TEST_TMPDIR" || exit
    waiters=()
}

teardown() {
    local waiter
    for waiter in "${waiters[@]}"; do
        kill -KILL "$waiter" 2>/dev/null || true
    done
    end_holder
}

# start_waiters COUNT OPTION…: returns once each has been refused.
start_waiters() {
    local i log
    for ((i = 0; i < $1; i++)); do
        log=log${#waiters[@]}
        "$DDBLOCK" run "${PLACE[@]}" --verbose "${@:2}" "$LOCK" -- \
            sh -c 'echo $DDBLOCK_FENCING_TOKEN >>tokens' 2>"$log" 3>&- &
        waiters+=("$!")
        wait_until grep -sq "waiting for" "$log"
    done
}

# expect_ends STATUS FIRST: the waiters from that one on end like this.
expect_ends() {
    local waiter
    for waiter in "${waiters[@]:$2}"; do
        wait_until is_dead "$waiter"
        expect_end "$1" "$waiter"
    done
    waiters=("${waiters[@]:0:$2}")
}

# has_places COUNT: so many bytes are locked beyond the holders' entries.
has_places() {
    [ "$(awk -v inode=":$(stat -c %i "${PLACE[1]}-life")\$" '$6 ~ inode && $7 >= 262144' /proc/locks | wc -l)" -eq "$1" ]
}

@test "each of many waiters gets the lock once" {
    start_holder
    start_waiters 40
    kill -TERM "$holder_pid"
    expect_ends 0 0
    assert_promise sort --check --numeric-sort --unique tokens
    [ "$(cat tokens)" = "$(seq 2 41)" ]
}

@test "a waiter is woken without a poll when those ahead are killed" {
    start_holder
    start_waiters 8
    start_waiters 1 --poll 1h
    kill -KILL "${waiters[@]:0:8}"
    kill -TERM "$holder_pid"
    expect_ends 0 8
}

@test "a waiter gets the lock although all those ahead are stopped" {
    start_holder
    start_waiters 9
    for waiter in "${waiters[@]:0:8}"; do
        kill -STOP "$waiter"
        wait_until is_stopped "$waiter"
    done
    kill -TERM "$holder_pid"
    expect_ends 0 8
    kill -CONT "${waiters[@]}"
    expect_ends 0 0
}

@test "a queue of short jobs needs no poll" {
    start_holder --fail-closed
    start_waiters 30 --fail-closed --acquire-period 1h
    kill -TERM "$holder_pid"
    expect_ends 0 0
}

@test "waiters that keep to their period take no places at the front" {
    start_holder --fail-closed
    start_waiters 8 --fail-closed --acquire-period 1h --retries 1
    start_waiters 1 --fail-closed --acquire-period 1h
    kill -TERM "$holder_pid"
    expect_ends 0 8
}

@test "eight waiters are at the front" {
    start_holder
    start_waiters 12
    wait_until has_places 8
}

@test "a waiter does not judge the holder by an old look" {
    start_holder --lease 2s
    run -75 ddblock run --poll 1h --wait 5s "$LOCK" -- true
    [[ ${lines[0]} == *"for at least "*" ms" ]]
}

@test "a wait behind the front ends at its timeout, and names the holder" {
    start_holder --owner alice
    start_waiters 8
    run -75 ddblock run --wait 1s "$LOCK" -- true
    [[ $output == *"held by alice (token 1, lease 10000 ms)" ]]
}
