# fail_closed.bats - the commands and options with a fail-closed lock, where their own suites use a fail-open one.
# shellcheck disable=SC2016 # the inner shells expand

load helpers

setup() {
    use_file
    LOCK=build
    HOLD=$BATS_TEST_TMPDIR/hold
    export DDBLOCK_FAIL_CLOSED=yes
    cd "$BATS_TEST_TMPDIR" || return
}

teardown() {
    end_holder
    end_hold
    [ -z "${other:-}" ] || kill "$other" 2>/dev/null || true
}

# expect_free [LOCK]
expect_free() {
    run -0 ddblock show "${1:-$LOCK}"
    [[ $output == *"free (no item)"* ]]
}

@test "run releases the lock unless the command crashes" {
    run -3 ddblock run --shell "$LOCK" -- 'exit 3'
    expect_free
    run -127 ddblock run "$LOCK" -- ./missing
    expect_free
    start_holder
    kill -TERM "$pid"
    expect_end 143 "$pid"
    expect_free
}

@test "a crash keeps the lock, also below a wrapper script" {
    local line
    for line in 'kill -KILL $$' 'sh -c "kill -KILL \$\$"; exit'; do
        run -137 ddblock run --quiet --shell "$LOCK" -- "$line"
        [[ $output == *'"build" was not released, because the command crashed. Stop any processes'* ]]
        run -75 ddblock run --no-wait "$LOCK" -- true
        run -0 ddblock break --yes "$LOCK"
    done
}

@test "a job that ddblock has to kill has not crashed" {
    start_ddblock --max-hold 1h --grace 100ms --shell "$LOCK" -- 'trap "" TERM; touch began; exec sleep infinity'
    holder_pid=$pid
    wait_until test -e began
    kill -TERM "$pid"
    wait_until err_has "another SIGTERM kills"
    kill -TERM "$pid"
    expect_end 137 "$pid"
    expect_free
}

@test "a job whose lock is broken is killed, and its other locks are released" {
    start_ddblock --also other --shell "$LOCK" -- 'trap "" TERM; touch began; exec sleep infinity'
    holder_pid=$pid
    wait_until test -e began
    ddblock break --yes "$LOCK"
    expect_end 76 "$pid"
    expect_free other
}

@test "a crash does not keep a lock that was broken" {
    run -76 ddblock run --shell "$LOCK" -- '"$@"; kill -KILL $$' "$DDBLOCK" break "${PLACE[@]}" --yes "$LOCK"
    [[ $output == *'"build" was lost'* && $output != *"was not released"* ]]
}

@test "--wait, --retries and --no-wait give up on a held lock, with the status of --conflict-exit-code" {
    acquire --owner alice "$LOCK"
    run -75 ddblock run --wait 200ms "$LOCK" -- true
    [[ $output == *alice* ]]
    run -75 ddblock run --retries 2 --acquire-period 50ms "$LOCK" -- true
    run -9 ddblock run --no-wait --quiet --conflict-exit-code 9 "$LOCK" -- true
    [ -z "$output" ]
    HOLD=$HOLD.2 run -75 acquire --wait 200ms "$LOCK"
    [ ! -e "$HOLD.2" ]
}

@test "a signal ends a wait and leaves the holder alone, and the next waiter gets the lock" {
    acquire "$LOCK"
    start_waiter "$LOCK" -- touch ran
    kill -TERM "$pid"
    expect_end 143 "$pid"
    start_waiter --wait 1m "$LOCK" -- touch ran
    [ ! -e ran ]
    run -0 "$DDBLOCK" release --hold-file "$HOLD"
    expect_end 0 "$pid"
    [ -e ran ]
}

@test "release cancels an acquire that is waiting" {
    start_holder
    "$DDBLOCK" acquire "${PLACE[@]}" --hold-file "$HOLD" --verbose "$LOCK" 2>log 3>&- &
    other=$!
    wait_until grep -q "waiting for" log
    run -75 "$DDBLOCK" release --hold-file "$HOLD"
    expect_end 75 "$other"
    [ ! -e "$HOLD" ]
}

@test "--also takes all locks or none, and a broken one is reported" {
    run -0 ddblock run --also z a -- "$DDBLOCK" list "${PLACE[@]}" --held --names
    [ "$output" = $'a\nz' ]
    run -76 ddblock run --also z a -- "$DDBLOCK" break "${PLACE[@]}" --yes z
    [[ $output == *'"z" was lost'* ]]
    acquire z
    run -75 ddblock run --no-wait --also z a -- true
    expect_free a
}

@test "a run inside a run for the same lock is reported at once" {
    run -75 ddblock run "$LOCK" -- "$DDBLOCK" run "${PLACE[@]}" --wait 100ms "$LOCK" -- true
    [[ $output == *"this command already runs under this lock"* ]]
}

@test "--json-log and --metrics-file report a run without a token" {
    run -0 ddblock run --json-log --metrics-file job.prom "$LOCK" -- true
    [[ $output == *'"event":"acquired"'*'"event":"released"'* ]]
    [[ $output != *'"token":'* ]]
    grep -q '^ddblock_runs_total{.*"succeeded"} 1$' job.prom
    run ! grep '^ddblock_run_fencing_token' job.prom
}

@test "--pass-fd reaches end-of-file when ddblock dies" {
    start_ddblock --pass-fd --on-lost ignore "$LOCK" -- bash -c '
        { touch began; cat <&"$DDBLOCK_LOST_FD"; touch warned; } & # in a child, since the command itself is killed
        wait'
    holder_pid=$pid
    wait_until test -e began
    [ ! -e warned ]
    end_holder
    wait_until test -e warned
}

@test "a sort key names the lock for acquire, show and release" {
    PLACE+=(--sort-key part:N --sort 7)
    acquire "$LOCK"
    run -75 ddblock run --no-wait "$LOCK" -- true
    run -0 ddblock run --no-wait --sort 8 "$LOCK" -- true
    run -0 "$DDBLOCK" release --hold-file "$HOLD"
    expect_free
}

@test "acquire refuses the options that would need a background process, from any source" {
    run -64 acquire --while-pid $$ "$LOCK"
    [[ $output == *'--while-pid would free a fail-closed lock'*'"ddblock run"'* && $output != *trap* ]]
    run -64 acquire --max-hold 1h "$LOCK"
    DDBLOCK_MAX_HOLD=1h run -78 acquire --fail-closed "$LOCK"
    [[ $output == 'ddblock: DDBLOCK_MAX_HOLD: --max-hold would free'* ]]
    echo 'max-hold = 1h' >config
    DDBLOCK_CONFIG=config run -78 acquire --fail-closed "$LOCK"
    [[ $output == *'config, line 1: --max-hold would free'* ]]
    run -0 acquire --no-wait "$LOCK"
    [ "$(hold_pid)" = 0 ]
}

@test "removing the hold file leaves the lock held" {
    acquire "$LOCK"
    rm "$HOLD"
    run -75 "$DDBLOCK" release --hold-file "$HOLD"
    run -75 ddblock run --no-wait "$LOCK" -- true
}

@test "status reports a missing lock file as a loss, and creates none" {
    acquire "$LOCK"
    mv locks aside
    run -76 "$DDBLOCK" status --json --hold-file "$HOLD"
    [[ $output == *'"state":"lost"'*'"cause":"its lock file is gone"'* ]]
    [ ! -e locks ]
    mv aside locks
    status_is 0
}

@test "status and release report a broken lock as lost, and leave its next holder alone" {
    acquire --owner same "$LOCK"
    ddblock break --yes "$LOCK"
    status_is 76
    HOLD=$HOLD.2 acquire --owner same "$LOCK"
    run -76 --separate-stderr "$DDBLOCK" status --hold-file "$HOLD"
    # shellcheck disable=SC2154 # bats sets it
    [[ ${#stderr_lines[@]} -eq 1 && $stderr == *'"build" was lost: '*same* && $output == *'state         lost'* ]]
    run -0 --separate-stderr "$DDBLOCK" status --hold-file "$HOLD.2"
    [ -z "$stderr" ]
    run -76 "$DDBLOCK" release --hold-file "$HOLD"
    [ ! -e "$HOLD" ]
    run -0 "$DDBLOCK" release --hold-file "$HOLD.2"
}

@test "show and list report the lock as JSON, without a token or a lease" {
    local command
    acquire --owner alice "$LOCK"
    for command in "show --json $LOCK" "list --json --held"; do
        # shellcheck disable=SC2086 # into words
        run -0 ddblock $command
        [[ $output == *'"state":"fail-closed"'*'"owner":"alice"'* ]]
        [[ $output != *'"token"'* && $output != *'"lease_ms"'* ]]
    done
}

@test "break with an expected holder breaks only that one" {
    acquire --owner alice "$LOCK"
    run -75 ddblock break --yes --if-owner bob "$LOCK"
    run -75 ddblock break --yes --if-token 1 "$LOCK"
    run -0 ddblock break --yes --if-owner alice "$LOCK"
    expect_free
}

@test "resume, reset and jobs leave the lock alone" {
    acquire "$LOCK"
    run -0 ddblock resume "$LOCK"
    [[ $output == *"is not paused" ]]
    run -0 ddblock reset --yes "$LOCK"
    [[ $output == *"there is nothing to reset"* ]]
    run -0 ddblock jobs
    [ -z "$output" ]
    run -0 "$DDBLOCK" release --hold-file "$HOLD"
}
