#!/usr/bin/env bats
# metrics.bats - run --metrics-file: what node_exporter reads of a job, while it runs and afterwards.

load helpers

setup() {
    use_file
    lock_name
    DIR=$BATS_TEST_TMPDIR/node-exporter
    FILE=$DIR/job.prom
    mkdir "$DIR"
}

teardown() {
    end_holder
}

# metric NAME [LABEL]: its value in $FILE, less the two labels that all have.
metric() {
    sed -nE "s/^$1\{run=\"[^\"]*\",lock=\"([^\"\\\\]|\\\\.)*\"${2:+,$2}\} //p" "$FILE"
}

metric_is() {
    [ "$(metric "$1" "${3:-}")" = "$2" ]
}

run_job() {
    ddblock run --metrics-file "$FILE" "$@"
}

@test "a run leaves when it succeeded, its status, times and token" {
    local before
    before=$(date +%s)
    run -0 run_job "$LOCK" -- sleep 0.2
    [ -z "$output" ]
    [ "$(ls -A "$DIR")" = job.prom ] # nothing temporary
    metric_is ddblock_run_exit_status 0
    metric_is ddblock_run_fencing_token 1
    metric_is ddblock_runs_total 1 'outcome="succeeded"'
    metric_is ddblock_locks_held 0
    awk -v held="$(metric ddblock_run_hold_seconds)" -v success="$(metric ddblock_run_success_timestamp_seconds)" \
        -v start="$(metric ddblock_run_start_timestamp_seconds)" -v before="$before" \
        'BEGIN { exit !(held >= 0.2 && start >= before && success >= start + 0.2) }'
}

@test "counters continue from run to run, and the last success stays" {
    local success
    run_job "$LOCK" -- true
    success=$(metric ddblock_run_success_timestamp_seconds)
    run -3 run_job "$LOCK" -- sh -c 'exit 3'
    run -75 ddblock run "$LOCK" -- "$DDBLOCK" run "${PLACE[@]}" --metrics-file "$FILE" -nq "$LOCK" -- true
    metric_is ddblock_runs_total 1 'outcome="succeeded"'
    metric_is ddblock_runs_total 1 'outcome="failed"'
    metric_is ddblock_runs_total 1 'outcome="skipped"'
    metric_is ddblock_runs_total 0 'outcome="lost"'
    metric_is ddblock_run_exit_status 3
    metric_is ddblock_run_success_timestamp_seconds "$success"
    metric_is ddblock_run_fencing_token 2
    metric_is ddblock_released_total 2 'outcome="released"'
}

@test "with --also, the token is that of LOCK, and a skipped run has not failed" {
    ddblock run a -- true
    run_job --also z a -- true
    metric_is ddblock_run_fencing_token 2
    run -75 ddblock run z -- "$DDBLOCK" run "${PLACE[@]}" --metrics-file "$FILE" -nq --also z a -- true
    metric_is ddblock_runs_total 1 'outcome="skipped"'
    metric_is ddblock_runs_total 0 'outcome="failed"'
}

@test "a failure is dropped once another machine has succeeded, and the first run's time stays" {
    local first
    run -1 run_job --slot 1 "$LOCK" -- false
    first=$(metric ddblock_run_first_timestamp_seconds)
    ddblock run --slot 1 "$LOCK" -- true
    run_job --slot 1 "$LOCK" -- true
    run ! grep ddblock_run_exit_status "$FILE"
    metric_is ddblock_run_first_timestamp_seconds "$first"
}

@test "a lock that a nested run loses counts as lost" {
    run -76 run_job "$LOCK" -- "$DDBLOCK" run "${PLACE[@]}" inner -- "$DDBLOCK" break "${PLACE[@]}" --yes inner
    metric_is ddblock_runs_total 1 'outcome="lost"'
}

@test "a run that cannot begin is a failure" {
    run -78 env -u AWS_REGION "$DDBLOCK" \
        run --metrics-file "$FILE" --table locks "$LOCK" -- true
    metric_is ddblock_run_exit_status 78
    metric_is ddblock_runs_total 1 'outcome="failed"'
    metric_is ddblock_heartbeat_margin_seconds +Inf
}

@test "jobs that wait, hang or were killed are visible" {
    start_holder
    start_ddblock --metrics-file "$FILE" "$LOCK" -- sleep infinity
    wait_until metric_is ddblock_locks_waiting 1
    kill -KILL "$holder_pid"
    wait_until metric_is ddblock_locks_held 1
    metric_is ddblock_acquired_total 1 'origin="taken_over"'
    holder_pid=$pid
    end_holder
    metric_is ddblock_locks_held 1 # as it was left
    run_job "$LOCK" -- true
    metric_is ddblock_locks_held 0
    metric_is ddblock_runs_total 1 'outcome="succeeded"'
    metric_is ddblock_acquired_total 2 'origin="taken_over"'
}

has_held_for_seconds() {
    [[ $(metric ddblock_run_hold_seconds) =~ ^[1-9][0-9] ]]
}

@test "the file is replaced several times a minute while the job runs" {
    start_holder --metrics-file "$FILE"
    WAIT_LIMIT_S=40 wait_until has_held_for_seconds
    # The first periodic write came within 30 s.
    [[ $(metric ddblock_run_hold_seconds) =~ ^[12][0-9](\.|$) ]]
}

@test "a run leaves the file alone while another one writes it" {
    start_holder --metrics-file "$FILE"
    wait_until metric_is ddblock_locks_held 1
    run -75 run_job -n "$LOCK" -- true
    metric_is ddblock_locks_held 1
    metric_is ddblock_runs_total 0 'outcome="skipped"'
    kill -TERM "$holder_pid"
    expect_end 143 "$holder_pid"
    metric_is ddblock_run_exit_status 143
}

@test "the token of a lock with a limit is left out: the next run may have another slot" {
    run_job --limit 2 "$LOCK" -- true
    metric_is ddblock_runs_total 1 'outcome="succeeded"'
    metric_is ddblock_run_fencing_token ''
}

@test "everybody can read the file, whatever the umask" {
    (umask 077 && run_job "$LOCK" -- true)
    [ "$(stat -c %a "$FILE")" = 644 ]
}

@test "names are escaped" {
    local name=$'a "b" \\ {c}\n# d é'
    FILE=$DIR/$'j\xff}.prom' # which is no UTF-8
    run_job "$name" -- true
    grep -qF 'ddblock_runs_total{run="j�}",lock="a \"b\" \\ {c}\n# d é",outcome="succeeded"} 1' "$FILE"
    run_job "$name" -- true
    grep -qF '# d é",outcome="succeeded"} 2' "$FILE"
    [ "$(grep -vcE '^(# (HELP|TYPE) )?ddblock_' "$FILE")" -eq 0 ]
}

@test "a file that cannot be written is reported once, and the job runs on" {
    rm -r "$DIR"
    run -3 run_job "$LOCK" -- sh -c 'echo out; exit 3'
    [ "${#lines[@]}" -eq 2 ]
    [[ $output == *"--metrics-file: $FILE cannot be written: No such file or directory"* ]]
}

@test "a full disk leaves the old file as it was" {
    TABLE=metrics$$X$RANDOM
    use_dynamodb
    "$DDBLOCK" table create "${PLACE[@]:0:2}" "$TABLE"
    run_job "$LOCK" -- true
    cp "$FILE" "$BATS_TEST_TMPDIR/before"
    run -0 bash -c 'ulimit -f 2; "$@"' bash "$DDBLOCK" run "${PLACE[@]}" --metrics-file "$FILE" "$LOCK" -- true
    [[ $output == *"cannot be written: File too large" ]]
    cmp "$FILE" "$BATS_TEST_TMPDIR/before"
    [ "$(ls -A "$DIR")" = job.prom ]
}

@test "a file name that the collector ignores is refused" {
    for name in job job.txt .prom "$DIR/" ''; do
        run -64 ddblock run --metrics-file "$name" "$LOCK" -- true
        [[ $output == *"is not the path of a file NAME.prom"* || $output == *"--metrics-file"* ]]
    done
}

# slow_run DELAY: a run that fails, while each fsync takes that long. LeakSanitizer does not work under strace. With a
# table, no lock file is slowed down.
slow_run() {
    TABLE=metrics$$X$RANDOM
    need_strace
    use_dynamodb
    "$DDBLOCK" table create "${PLACE[@]:0:2}" "$TABLE"
    XDG_STATE_HOME=$BATS_TEST_TMPDIR/state ASAN_OPTIONS="${ASAN_OPTIONS-}:detect_leaks=0" \
        strace -D -f -o /dev/null -e trace=fsync -e "inject=fsync:delay_enter=$1" \
        "$DDBLOCK" run "${PLACE[@]}" --fail-closed --metrics-file "$FILE" "$LOCK" -- sh -c 'exit 3' \
        >"$BATS_TEST_TMPDIR/err" 2>&1 3>&- &
    holder_pid=$!
}

@test "a slow disk does not cost the outcome" {
    slow_run 1100ms
    expect_end 3 "$holder_pid"
    metric_is ddblock_runs_total 1 'outcome="failed"'
    [ "$(ls -A "$DIR")" = job.prom ]
}

@test "a disk that hangs gets a warning, and keeps no temporary file" {
    slow_run 12s
    expect_end 3 "$holder_pid"
    err_has "--metrics-file: .* may lack the outcome of this run (exit status 3)"
    [ -z "$(ls -A "$DIR")" ]
}
