# loops.bats - runs the job of the examples in one loop, the program $EXAMPLE.

load ../cli/helpers

setup() {
    use_file
    LOCK=first
    FILE=$BATS_TEST_TMPDIR/locks
    OUT=$BATS_TEST_TMPDIR/job
}

teardown() {
    end_holder
}

# start_job [STEPS]: in the background, its process id in $job.
start_job() {
    "$EXAMPLE" "$FILE" "$@" >"$OUT" 2>&1 3>&- &
    job=$!
}

# expect_job STATUS: waits for it, and checks its exit status.
expect_job() {
    local status=0
    wait "$job" || status=$?
    cat "$OUT"
    [ "$status" -eq "$1" ]
}

# The job handles SIGTERM by now, with a handler or a descriptor.
handles_term() {
    local name mask
    while read -r name mask; do
        case $name in
        SigBlk: | SigCgt:) [ $((0x$mask & 0x4000)) -eq 0 ] || return 0 ;;
        esac
    done <"/proc/$job/status"
    return 1
}

expect_free() {
    [[ $(ddblock show "$1") == *free* ]]
}

@test "it works under both locks and gives them back" {
    run -0 "$EXAMPLE" "$FILE"
    [[ $output == *"step 3, tokens 1 and 1"* ]]
    run -0 "$EXAMPLE" "$FILE" 1
    [[ $output == *"step 1, tokens 2 and 2"* ]]
}

@test "a wait is cancelled by a signal" {
    start_holder
    start_job
    wait_until grep -q "waiting for first" "$OUT"
    wait_until handles_term
    kill -TERM "$job"
    expect_job 1
    grep -q "first: the acquisition was cancelled" "$OUT"
    run -1 grep step "$OUT"
}

@test "a wait for the second lock is cancelled, and the first is given back" {
    # shellcheck disable=SC2034 # for start_holder
    LOCK=second
    start_holder
    start_job
    wait_until grep -q "waiting for second" "$OUT"
    kill -TERM "$job"
    expect_job 1
    grep -q "second: the acquisition was cancelled" "$OUT"
    expect_free first
}

@test "a signal ends the work, and both locks are given back" {
    start_job 100000
    wait_until grep -q "step 2" "$OUT"
    kill -TERM "$job"
    expect_job 1
    grep -q "the work is unfinished" "$OUT"
    expect_free first
    expect_free second
}

@test "the loss of a lock ends the work, and the other is given back" {
    start_job 100000
    wait_until grep -q "step 2" "$OUT"
    ddblock break --yes second
    expect_job 1
    grep -q "lost second: " "$OUT"
    expect_free first
}

@test "a loss that only the release notices is a failure" {
    start_job 50 # These steps end before the first heartbeat.
    wait_until grep -q "step 1" "$OUT"
    kill -STOP "$job"
    run ddblock break --yes second
    kill -CONT "$job"
    expect_job 1
    grep -Eq "somebody else|lost " "$OUT"
}

@test "wrong arguments and a file that does not open are reported" {
    local steps
    for steps in 0 many 3x; do
        run ! timeout 20 "$EXAMPLE" "$FILE" "$steps"
        [[ $output == usage:* ]]
    done
    run -1 "$EXAMPLE" "$BATS_TEST_TMPDIR/missing/locks"
    [[ $output == *missing* ]]
}
