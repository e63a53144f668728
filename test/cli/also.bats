# also.bats - "ddblock run --also": a command under several locks.
# shellcheck disable=SC2016 # the inner shells expand

load helpers

setup() {
    use_file
    LOCK=b
}

teardown() {
    end_holder
}

@test "the command has all locks, and knows the token of each" {
    ddblock run c -- true # whose token is ahead
    run -0 ddblock run --also c --also a b -- sh -c '
        echo "$DDBLOCK_LOCK $DDBLOCK_FENCING_TOKEN, $DDBLOCK_LOCK_2 $DDBLOCK_FENCING_TOKEN_2, $DDBLOCK_LOCK_3 $DDBLOCK_FENCING_TOKEN_3"
        "$@"' sh "$DDBLOCK" list "${PLACE[@]}" --held
    echo "$output"
    [ "${lines[0]}" = "b 1, c 2, a 1" ]
    [ "${#lines[@]}" -eq 5 ] # the heading and three locks
    run -0 ddblock list --held
    [[ $output != *[abc]\ *held* ]]
    run -0 env DDBLOCK_LOCK_2=x "$DDBLOCK" run "${PLACE[@]}" b -- sh -c 'echo "${DDBLOCK_LOCK_2-none}"'
    [ "$output" = none ]
}

@test "the command gets the caller's variables whose names only begin like those of --also" {
    export DDBLOCK_LOCK_NAME=site DDBLOCK_LOCK_2ND=next DDBLOCK_FENCING_TOKEN_FILE=path
    run -0 ddblock run b -- printenv DDBLOCK_LOCK_NAME DDBLOCK_LOCK_2ND DDBLOCK_FENCING_TOKEN_FILE
    [ "${lines[*]}" = "site next path" ]
    DDBLOCK_FENCING_TOKEN_12=7 run -1 ddblock run b -- printenv DDBLOCK_FENCING_TOKEN_12
}

@test "a sort value that is not on the command line is not replaced" {
    printf 'sort-key = SK\nsort = LOCK\n' >"$BATS_TEST_TMPDIR/config"
    local -x DDBLOCK_CONFIG=$BATS_TEST_TMPDIR/config
    run -64 ddblock run --quiet --also a b -- echo ran
    [[ $output == *'from the configuration, and take "b" ("a"), not the lock of "run a"'* && ${#lines[@]} -eq 1 ]]
    DDBLOCK_SORT=x run -64 ddblock run --json-log --also a b -- true
    [[ ${lines[0]} == '{'*'"error"'*'from DDBLOCK_SORT'* ]]
    run -0 ddblock run --sort LOCK --also a b -- true
    [[ $output != *--also* ]]
    run -0 ddblock run b -- true
    [[ $output != *--also* ]]
}

@test "each event names its lock" {
    run -0 ddblock run --json-log --also a b -- true
    echo "$output"
    [[ $output == *'"acquired","lock":"a"'*'"acquired","lock":"b"'*'"started","lock":"b"'* ]]
    [[ $output == *'"released","lock":"a"'* && $output == *'"released","lock":"b"'* ]]
}

@test "all or none: locks that could be acquired are released" {
    start_holder # b
    run -75 ddblock run --also a --also c --wait 300ms b -- true
    echo "$output"
    [[ $output == *'"b": '*"held by"* ]]
    run -0 ddblock run --no-wait --also c a -- true
    run -9 ddblock run --conflict-exit-code 9 --no-wait --also b a -- true
}

@test "commands that name the same locks in different orders cannot deadlock" {
    local i
    local -a pids=()
    for i in 1 2 3; do
        ddblock run --also b --also c a -- true 3>&- &
        pids+=($!)
        ddblock run --also b --also a c -- true 3>&- &
        pids+=($!)
    done
    for i in "${pids[@]}"; do
        wait "$i"
    done
}

@test "whichever lock is lost, the command is ended, and the others are released" {
    local lost
    for lost in a b c; do
        LOCK=b
        start_holder --also a --also c --lease 10m
        ddblock break --yes "$lost"
        # A broken lock is noticed at the next heartbeat.
        kill -0 "$holder_pid"
        kill -TERM "$holder_pid"
        wait "$holder_pid" || true
        run -0 ddblock run --no-wait --also b --also c a -- true
    done
    start_holder --also a --also c --lease 3s
    ddblock break --yes c
    expect_end 76 "$holder_pid"
    is_dead "$child"
    grep -q '"c" was lost' "$BATS_TEST_TMPDIR/err"
    run -0 ddblock run --no-wait --also b --also c a -- true
}

@test "a signal ends the wait, and leaves nothing behind" {
    start_holder # b
    start_ddblock --also a --also c b -- touch "$BATS_TEST_TMPDIR/ran"
    wait_until held a
    kill -INT "$pid"
    expect_end 130 "$pid"
    run -0 ddblock run --no-wait --also c a -- true
    [ ! -e "$BATS_TEST_TMPDIR/ran" ]
}

held() {
    [[ $(ddblock list --held) == *"$1 "* ]]
}

@test "errors in the list of locks are named" {
    run -64 ddblock run --also a --also b a -- true
    [[ $output == *'"a" is named twice'* ]]
    run -64 ddblock run --also a --limit 2 b -- true
    [[ $output == *"--also does not go with --limit"* ]]
    run -64 ddblock run --also "" b -- true
}
