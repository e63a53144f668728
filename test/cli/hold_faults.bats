# hold_faults.bats - signals and errors that come while "ddblock acquire" writes its hold file.

load helpers

setup_file() {
    create_table hold_faults
}

setup() {
    use_file
    lock_name
    HOLD=$BATS_TEST_TMPDIR/hold
    cd "$BATS_TEST_TMPDIR" || return
}

teardown() {
    end_holder
    end_hold
}

# start_acquire FAULT OPTION…: starts "acquire", whose process id is then in $pid. strace injects the fault into the
# call that gives the hold file its name. LeakSanitizer does not work under strace.
start_acquire() {
    : >trace
    env --default-signal=INT ASAN_OPTIONS="${ASAN_OPTIONS-}:detect_leaks=0" \
        strace -D -f -o trace -e trace=renameat2 -e "inject=renameat2:$1" \
        "$DDBLOCK" acquire --hold-file "$HOLD" "${PLACE[@]}" "${@:2}" "$LOCK" >out 2>err 3>&- &
    pid=$!
    holder_pid=$pid
}

# stop_acquire_at_hold_file OPTION…: returns once the process that has written the hold file is stopped.
stop_acquire_at_hold_file() {
    start_acquire signal=STOP "$@"
    wait_until grep -q 'stopped by SIGSTOP' trace
}

has_pending_signal() {
    grep -q '^ShdPnd:.*[1-9a-f]' "/proc/$1/status"
}

# interrupt_acquire SIGNAL: continues the stopped background process once the signal has reached it.
interrupt_acquire() {
    kill -"$1" "$pid"
    wait_until has_pending_signal "$(hold_pid)"
    kill -CONT "$(hold_pid)"
    expect_end $((128 + $(kill -l "$1"))) "$pid"
}

@test "a signal while the background process writes the hold file: acquire releases the lock, and fails" {
    local signal
    need_strace
    for signal in TERM INT; do
        stop_acquire_at_hold_file --lease 1h
        interrupt_acquire "$signal"
        [ ! -s out ]
        [ ! -e "$HOLD" ]
        run -0 ddblock run -n "$LOCK" -- true
    done
}

# A release could fail in an outage, and any status but 0 would then be untrue.
@test "without a background process, such a signal is too late: acquire keeps the lock, and succeeds" {
    need_strace
    stop_acquire_at_hold_file --fail-closed
    kill -TERM "$pid"
    kill -CONT "$pid"
    expect_end 0 "$pid"
    run -75 ddblock run -n --fail-closed "$LOCK" -- true
}

@test "a file system that cannot rename without replacing is named as the cause, and the lock is released" {
    need_strace
    start_acquire error=EINVAL --fail-closed
    expect_end 73 "$pid"
    err_has "the hold file cannot be on this file system; use a local one"
    run ! compgen -G "$HOLD*"
    run -0 ddblock run -n --fail-closed "$LOCK" -- true
}

@test "a limit on file size is named as the cause, and the lock is released" {
    local bytes option
    use_dynamodb # the limit would also apply to a lock file
    for bytes in 0 200; do
        for option in --fail-closed --lease=1h; do
            run -73 env --default-signal=XFSZ prlimit --fsize="$bytes" \
                "$DDBLOCK" acquire --hold-file "$HOLD" "${PLACE[@]}" "$option" "$LOCK $option"
            [[ $output == *"the hold file cannot be written: File too large"* ]]
            run ! compgen -G "$HOLD*"
            run -0 ddblock run -n "$option" "$LOCK $option" -- true
        done
    done
}
