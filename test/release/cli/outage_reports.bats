# outage_reports.bats - what the tool reports while requests fail or get no reply, and how long it waits for them.

load ../../cli/helpers
load ../../cli/scenarios
load ../../cli/doubt

setup_file() {
    create_table outage_reports
}

# watch reports nothing about a run that ended before its first poll.
run_is_reported() {
    "$DDBLOCK" run "${PLACE[@]}" "$LOCK" -- true && err_has "released"
}

@test "watch says when the table stops answering, and when it answers again" {
    "$DDBLOCK" watch --lines "${PLACE[@]}" "$LOCK" >"$BATS_TEST_TMPDIR/err" 2>&1 3>&- &
    holder_pid=$!
    wait_until run_is_reported
    proxy on '*' 1+ stall
    wait_until err_has "no answer for"
    proxy clear
    wait_until err_has "the store answers again"
}

@test "run waits for a table that is being created" {
    export AWS_MAX_ATTEMPTS=1
    proxy on '*' 1+ refuse 400
    start_ddblock --quiet "$LOCK" -- true
    wait_until err_has "; still trying$"
    wait_until faults_are 3
    proxy clear
    expect_end 0 "$pid"
    [ "$(wc -l <"$BATS_TEST_TMPDIR/err")" = 1 ]
}

@test "a signal ends the wait for a table that is being created" {
    export AWS_MAX_ATTEMPTS=1
    proxy on '*' 1+ refuse 400
    start_ddblock "$LOCK" -- true
    wait_until err_has "; still trying$"
    kill -TERM "$pid"
    expect_end 143 "$pid"
}

@test "a signal ends the tool at once while a credential_process hangs" {
    local signal before
    cat >"$BATS_TEST_TMPDIR/aws.cfg" <<<$'[default]\ncredential_process = touch "$ASKED"; exec sleep infinity'
    for signal in INT TERM; do
        export ASKED=$BATS_TEST_TMPDIR/asked-$signal
        AWS_CONFIG_FILE=$BATS_TEST_TMPDIR/aws.cfg AWS_ACCESS_KEY_ID='' AWS_SECRET_ACCESS_KEY='' \
            start_ddblock "$LOCK" -- true
        wait_until test -e "$ASKED"
        before=$SECONDS
        kill -"$signal" "$pid"
        expect_end $((128 + $(kill -l "$signal"))) "$pid"
        echo "ended after $((SECONDS - before)) s"
        [ $((SECONDS - before)) -le 20 ] # the process would last for a minute
    done
}

@test "a release without a reply is reported, and the status is the command's" {
    local file=$BATS_TEST_TMPDIR/runs
    # shellcheck disable=SC2016 # for the inner shell
    start_ddblock --lease 5s "$LOCK" -- \
        sh -c 'touch "$1"; while [ -e "$1" ]; do sleep 0.05; done; exit 3' sh "$file"
    wait_until test -e "$file"
    proxy on UpdateItem 1+ swallow-reply
    rm "$file"
    expect_end 3 "$pid"
    [[ $(cat "$BATS_TEST_TMPDIR/err") == *"may stay locked for the rest of its lease"* ]]
}

@test "an outage at the end of a run delays it by seconds only, even with a long lease" {
    local file=$BATS_TEST_TMPDIR/runs before
    # shellcheck disable=SC2016 # for the inner shell
    start_ddblock --lease 60s "$LOCK" -- \
        sh -c 'touch "$1"; while [ -e "$1" ]; do sleep 0.05; done; exit 3' sh "$file"
    wait_until test -e "$file"
    proxy on UpdateItem 1+ reset
    rm "$file"
    before=$SECONDS
    expect_end 3 "$pid"
    echo "ended after $((SECONDS - before)) s"
    [ $((SECONDS - before)) -le 15 ]
    [[ $(cat "$BATS_TEST_TMPDIR/err") == *"may stay locked for the rest of its lease"* ]]
}

@test "a failed heartbeat is reported long before the lock is at risk, and so is its recovery" {
    start_holder --lease 20s --heartbeat 200ms
    proxy on UpdateItem 1+ reset
    wait_until err_has "a heartbeat failed and is retried: "
    run ! err_has "is about to be lost"
    proxy clear
    wait_until err_has "the store answers again"
    kill -TERM "$holder_pid"
    expect_end 143 "$holder_pid"
    [ "$(wc -l <"$BATS_TEST_TMPDIR/err")" = 2 ]
}

@test "a waiter that rides out an outage says so" {
    start_holder
    local holder=$pid
    start_waiter --poll 100ms "$LOCK" -- true
    proxy on GetItem 1+ refuse 500
    wait_until err_has "a read of the lock failed and is retried: "
    proxy clear
    wait_until err_has "the store answers again"
    kill -TERM "$holder"
    expect_end 143 "$holder"
    expect_end 0 "$pid"
}

@test "status reports no loss during a slow release" {
    local option
    for option in --lease=1h --fail-closed; do
        run -0 acquire "$option" "$LOCK $option"
        proxy on '*' 1 delay 1000
        "$DDBLOCK" release --hold-file "$HOLD" 2>"$BATS_TEST_TMPDIR/err" 3>&- &
        pid=$!
        wait_until faults_are 1
        run ! status_is 76
        expect_end 0 "$pid"
        status_is 75
        proxy clear
    done
}

# start_slow_release: returns once a release has deleted the item of a fail-closed lock, but has no reply yet.
start_slow_release() {
    run -0 acquire --fail-closed "$LOCK"
    proxy on DeleteItem 1 delay-reply 3000
    "$DDBLOCK" release --hold-file "$HOLD" 2>"$BATS_TEST_TMPDIR/err" 3>&- &
    pid=$!
    wait_until eval 'ddblock show "$LOCK" | grep "no item"'
}

@test "status reports no loss while the release of a fail-closed lock waits for its reply" {
    start_slow_release
    run -75 "$DDBLOCK" status --hold-file "$HOLD"
    [[ $output != *lost* ]]
    expect_end 0 "$pid"
}

@test "status does not wait for a release that was killed" {
    start_slow_release
    kill -KILL "$pid"
    run -76 timeout 30 "$DDBLOCK" status --hold-file "$HOLD"
}

@test "--at-most-once: a start with --wait outlasts an outage, but not a denial or the end of its wait" {
    local job=(--slot 1 --at-most-once)
    start_ddblock "${job[@]}" --lease 4s "$LOCK" -- sh -c "until [ -e '$HOLD.end' ]; do sleep 0.05; done"
    holder_pid=$pid
    wait_until eval 'ddblock show "$LOCK" | grep "held, fails open"'
    proxy on GetItem 1+ refuse denied
    run -75 ddblock run "${job[@]}" --wait 1h "$LOCK" -- true
    proxy clear
    proxy on GetItem 1+ reset
    run -75 ddblock run "${job[@]}" --wait 1s "$LOCK" -- true
    [[ $output == *"could not check that its first attempt is still working"* ]]
    start_ddblock "${job[@]}" --wait 1h --verbose "$LOCK" -- false
    wait_until err_has "cannot check its first attempt.*still trying"
    touch "$HOLD.end"
    expect_end 0 "$holder_pid"
    proxy clear
    expect_end 0 "$pid"
}

@test "a job whose release fails keeps its status, and says what follows from that" {
    proxy on UpdateItem 2+ refuse denied
    run -0 ddblock run --once-per 1h --quiet "$LOCK" -- true
    [[ $output == *"the run has succeeded, but may not be marked as done, so the job may run again"* ]]
    proxy clear
    proxy on UpdateItem 2+ refuse denied
    run -0 ddblock run --every 1h "$LOCK, never skipped" -- true
    [[ $output == *"may stay locked"* && $output != *"run again"* ]]
}

@test "status of a fail-closed lock only reads, and only warns if that fails" {
    run -0 acquire --fail-closed "$LOCK"
    proxy on GetItem 1+ reset
    run -0 "$DDBLOCK" status --hold-file "$HOLD"
    [[ $output == *"cannot check whether somebody has broken the lock"* ]]
    proxy clear
    status_is 0
    proxy count '*'
    [ "$answer" -eq 1 ]
    run -0 ddblock break --yes "$LOCK"
    proxy clear
    status_is 76
    proxy count '*'
    [ "$answer" -eq 1 ]
}

@test "a release whose retry finds the next holder does not suggest breaking the lock" {
    local releasing next=$BATS_TEST_TMPDIR/next
    run -0 acquire --fail-closed "$LOCK"
    proxy on DeleteItem 1 drop-reply
    proxy on DeleteItem 2+ reset
    "$DDBLOCK" release --hold-file "$HOLD" 2>"$BATS_TEST_TMPDIR/errors" 3>&- &
    releasing=$!
    HOLD=$next run -0 acquire --fail-closed --owner next "$LOCK"
    proxy clear
    wait "$releasing" || [ $? -eq 69 ]
    run -0 cat "$BATS_TEST_TMPDIR/errors"
    [[ $output == *'was not confirmed'*'taken by next' && $output != *broken* ]]
    run -0 "$DDBLOCK" release --hold-file "$next"
}

@test "a shorter pause whose reply is lost still names the longer one" {
    ddblock pause --create --for 3d --reason incident "$LOCK"
    proxy on UpdateItem 1 swallow-reply match :seen
    run -0 ddblock pause --for 2h --wait 1m --reason repair "$LOCK"
    [[ $output == *'this replaces a longer pause'*': incident'* ]]
    proxy on UpdateItem 1+ swallow-reply match :seen
    run -69 ddblock pause --for 1h --wait 0 "$LOCK"
    [[ $output == *'this may have replaced a longer pause'*': repair'* ]]
}

@test "an extension that only gets errors says that the earlier pause holds" {
    ddblock pause --create --for 1h "$LOCK"
    proxy on UpdateItem 1+ refuse 500
    run -69 ddblock pause --for 2h --wait 0 "$LOCK"
    [[ $output == *'any earlier pause still holds'* ]]
    proxy clear
    run -75 ddblock run -n "$LOCK" -- true
}

@test "a failed take-over is logged as a write" {
    ddblock acquire --heartbeat 0 --lease 3s --hold-file "$BATS_TEST_TMPDIR/hold" "$LOCK"
    proxy on UpdateItem 1 refuse 500 match :seen
    run -0 ddblock run "$LOCK" -- true
    [[ $output == *'a write to the lock failed and is retried: '* ]]
}

@test "a cancelled fail-closed acquisition says that the lock may stay held, even with --quiet" {
    proxy on '*' 1+ stall
    start_ddblock --quiet --fail-closed --owner nightly "$LOCK" -- true
    wait_until faults_are 1
    kill -TERM "$pid"
    expect_end 143 "$pid"
    err_has 'if it stays held by nightly while nothing uses it, free it with "ddblock break"'
}
