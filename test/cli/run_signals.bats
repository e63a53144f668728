# run_signals.bats - signals and --max-hold reach all of a real job, and the lock is kept until it is gone.
# What the rules decide is in test/unit/supervisor/.
# shellcheck disable=SC2016 # the inner shells expand

load helpers
load keeper

TABLE=job-${BATS_ROOT_PID:-$$}

setup() {
    use_file
    LOCK=leader
    cd "$BATS_TEST_TMPDIR"
    # serve NAME: notes its signals in the file log, and drains after SIGTERM until there is a file end.
    cat >serve <<'END'
#!/bin/bash
for signal in TERM HUP USR1 USR2 WINCH; do
    trap "echo $1 $signal >>log; got+=$signal" $signal
done
echo $$ >"$1"
while [ -e serve ] && ! [[ $got == *TERM* && -e end ]]; do
    sleep 0.05
done 2>/dev/null
echo "$1 ends" >>log
END
    printf '#!/bin/sh\n"$@"\nexit\n' >wrap
    chmod +x serve wrap
}

teardown() {
    rm -f "$BATS_TEST_TMPDIR/serve"
    end_holder
}

# start_job ARGUMENT…: a run that has "./serve one" in it.
start_job() {
    start_ddblock "$@"
    holder_pid=$pid
    wait_until test -s one
}

logged() {
    wait_until grep -qx "$1" log
}

one_leader_at_all_times() {
    local standby
    start_job "$LOCK" -- ./wrap ./serve one
    ddblock run --quiet "$LOCK" -- sh -c 'echo two begins >>log' 3>&- &
    standby=$!
    kill -TERM "$pid"
    wait_until grep -q "\"leader\" is kept until the job has ended: waiting for.*serve ($(<one))" err
    touch end
    expect_end 143 "$pid"
    wait "$standby"
    [ "$(<log)" = $'one TERM\none ends\ntwo begins' ]
    [ "$(wc -l <err)" -eq 1 ]
}

@test "a wrapper script's server drains before the standby starts: lock file" {
    one_leader_at_all_times
}

@test "a wrapper script's server drains before the standby starts: table" {
    use_dynamodb
    "$DDBLOCK" table create --endpoint "$DDBLOCK_TEST_DYNAMODB_ENDPOINT" "$TABLE"
    one_leader_at_all_times
}

@test "a stop signal kills what is left after the command" {
    start_job "$LOCK" -- ./wrap setsid ./serve one
    kill -TERM "$pid"
    wait_until grep -q "waiting for" err
    kill -INT "$pid"
    expect_end 143 "$pid"
    is_dead "$(<one)"
    [ "$(<log)" = "one TERM" ]
}

@test "waiting for a child in another session does not read all of /proc again and again" {
    command -v strace >/dev/null || skip "no strace"
    start_job "$LOCK" -- ./wrap setsid ./serve one
    kill -TERM "$pid"
    wait_until grep -q "waiting for" err
    lists_no_processes "$pid"
}

@test "one request that arrives twice does not kill the job" {
    start_job "$LOCK" -- bash -c 'trap "" INT; exec ./serve one'
    kill -TERM "$pid" "$(keeper_of "$pid")" # the keeper passes it to ddblock
    kill -INT "$pid"
    wait_until grep -q "waiting for" err
    touch end
    expect_end 0 "$pid"
    [ "$(<log)" = $'one TERM\none ends' ]
}

@test "a daemon that the job starts while it ends is left alone" {
    start_job "$LOCK" -- bash -c \
        'trap "(sleep 0.3; exec setsid ./serve daemon) & exit 3" TERM; echo $$ >one; while :; do sleep 0.05; done'
    kill -TERM "$pid"
    expect_end 3 "$pid"
    wait_until test -s daemon
    is_alive "$(<daemon)"
}

@test "a daemon that a trap restarts is left alone, whichever signal ran the trap" {
    local signal
    # After SIGHUP, bash runs the trap for EXIT and then dies of the signal.
    for signal in HUP QUIT INT TERM; do
        rm -f one daemon
        start_job "$LOCK" -- bash -c 'ulimit -c 0; trap "exit 3" QUIT INT
            trap "setsid -f ./serve daemon; until [ -s daemon ]; do sleep 0.01; done" EXIT
            echo $$ >one; while :; do sleep 0.05; done'
        kill "-$signal" "$pid"
        wait_until is_dead "$pid"
        is_alive "$(<daemon)"
        [ ! -e log ]
        run -0 ddblock run --no-wait "$LOCK" -- true
    done
}

# The command outlives the signal, and ddblock's copy of it comes only after the child is an orphan.
@test "a child in another session is ended even if its parent gets the signal before ddblock" {
    start_job "$LOCK" -- bash -c \
        'echo $$ >top; trap : TERM; ./wrap setsid ./serve one; kill -TERM $PPID; exec ./serve two'
    kill -TERM -- "-$(<top)"
    logged "one TERM"
}

@test "--service: a daemon that is too young to be known gets the signal, and does not keep the lock" {
    run -0 ddblock run --service --max-hold 20s "$LOCK" -- bash -c \
        'trap "exit 0" TERM; (setsid sleep infinity & echo $! >daemon)
        until grep -qx sleep "/proc/$(<daemon)/comm"; do sleep 0.01; done
        kill -TERM $PPID; while :; do sleep 0.05; done'
    is_dead "$(<daemon)"
}

@test "the daemon of an inner ddblock survives a SIGHUP that ends both runs" {
    start_job outer -- "$DDBLOCK" run "${PLACE[@]}" "$LOCK" -- \
        sh -c '(setsid ./serve daemon &); echo $PPID >keeper; echo $$ >one; exec sleep infinity'
    wait_until test -s daemon
    await_known_daemons "$(ps -o ppid= "$(<keeper)" | tr -d ' ')"
    kill -HUP "$pid"
    wait_until is_dead "$pid"
    expect_end 129 "$pid"
    [ ! -e log ]
    is_alive "$(<daemon)"
}

@test "a process from before ddblock's exec is no part of the job" {
    run -124 bash -c './serve before >/dev/null 2>&1 3>&- & until [ -s before ]; do sleep 0.05; done; exec "$@"' \
        bash "$DDBLOCK" run "${PLACE[@]}" --max-hold 100ms "$LOCK" -- sleep infinity
    [ ! -e log ]
}

@test "a signal to the command's parent reaches ddblock" {
    run -143 ddblock run "$LOCK" -- sh -c 'kill -TERM $PPID; sleep infinity'
}

@test "an inner ddblock passes a stop signal on in its own way" {
    start_job outer -- ./wrap "$DDBLOCK" run "${PLACE[@]}" --service "$LOCK" -- \
        sh -c './serve worker & until [ -s worker ]; do sleep 0.05; done; exec ./serve one'
    kill -TERM "$pid"
    wait_until grep -q '"outer" is kept' err
    [ "$(<log)" = "one TERM" ]
    rm serve
    expect_end 143 "$pid"
}

@test "--max-hold: SIGTERM, the grace, SIGKILL, status 124, and no success" {
    run -124 ddblock run --max-hold 1s --grace 1s --once-per 1h "$LOCK" -- \
        sh -c 'trap "exit 0" TERM; setsid ./serve one & wait'
    [ "$output" = 'ddblock: "leader" reached --max-hold (1 s); terminating the job' ]
    [ "$(<log)" = "one TERM" ]
    is_dead "$(<one)"
    run -5 ddblock run --no-wait --once-per 1h --max-hold 1h "$LOCK" -- sh -c 'exit 5'
    run -124 ddblock run --fail-closed --max-hold 100ms --grace 1s closed -- sleep infinity
    run -0 ddblock run --fail-closed --no-wait closed -- true
}

@test "--max-hold and --service come from the command line only" {
    echo 'max-hold = 1ms' >config
    run -0 env DDBLOCK_CONFIG=config DDBLOCK_MAX_HOLD=1ms DDBLOCK_SERVICE=web \
        "$DDBLOCK" run "${PLACE[@]}" "$LOCK" -- sleep 0.2
    [ "$output" = "ddblock: DDBLOCK_SERVICE is ignored: --service is for command lines only" ]
}

@test "--service: signals go to the command alone, and a reload spares the standby" {
    local signal standby
    start_job --service "$LOCK" -- sh -c './serve worker & exec ./serve one'
    wait_until test -s worker
    "$DDBLOCK" run "${PLACE[@]}" --service --verbose "$LOCK" -- touch two 2>standby 3>&- &
    standby=$!
    wait_until grep -q "waiting for" standby
    for signal in HUP USR1 USR2 WINCH; do
        kill "-$signal" "$pid" "$standby"
        logged "one $signal"
    done
    touch end
    kill -TERM "$pid"
    wait_until grep -q "waiting for.*serve ($(<worker))" err
    run ! grep worker log
    [ ! -e two ]
    rm serve
    expect_end 0 "$pid"
    wait "$standby"
    [ -e two ]
}

@test "a stop signal also ends a job that is stopped" {
    touch end
    start_job "$LOCK" -- ./wrap setsid ./serve one
    kill -STOP "$(<one)"
    wait_until is_stopped "$(<one)"
    kill -TERM "$pid"
    wait_until is_dead "$pid"
    [ "$(<log)" = $'one TERM\none ends' ]
}

@test "a crash ends the command's child in another session, but not a known daemon" {
    start_job --grace 500ms "$LOCK" -- sh -c 'echo $$ >master; (setsid ./serve daemon &); setsid ./serve one; exit'
    wait_until test -s daemon
    await_known_daemons "$pid"
    kill -KILL "$(<master)"
    expect_end 137 "$pid"
    is_dead "$(<one)"
    [ "$(<log)" = "one TERM" ]
    is_alive "$(<daemon)"
}

@test "the job of a killed ddblock gets its grace, and one line says why it ends" {
    create_table killed
    use_dynamodb
    start_job --json-log --lease 1m --grace 30s "$LOCK" -- ./wrap ./serve one
    kill -KILL "$pid"
    logged "one TERM"
    wait_until err_has '"event":"lost".*ddblock was killed while it held ..leader.*gets SIGTERM'
    sleep 0.5 # twice the last grace
    touch end
    logged "one ends"
    [ "$(grep -c "was killed" err)" -eq 1 ]
}

@test "a killed ddblock with --fail-closed says that its lock must be broken" {
    local store
    create_table killed
    touch end
    for store in use_file use_dynamodb; do
        "$store"
        rm -f one
        start_job --fail-closed "$LOCK" -- ./serve one
        kill -KILL "$pid"
        wait_until err_has 'ddblock was killed.*until "ddblock break" frees it'
        run ! err_has 'lease ends\|is kept'
        wait_until is_dead "$(<one)"
        run -75 ddblock run --fail-closed --no-wait "$LOCK" -- true
    done
}

@test "a full standard error does not keep the keeper from killing the job" {
    create_table killed
    use_dynamodb
    mkfifo full
    exec 7<>full
    "$DDBLOCK" run "${PLACE[@]}" --grace 300ms "$LOCK" -- \
        sh -c 'timeout 0.3 cat /dev/zero >&2; exec ./serve one' 2>full 3>&- &
    holder_pid=$!
    wait_until test -s one
    kill -KILL "$holder_pid"
    wait_until is_dead "$(<one)"
}

@test "--max-hold ends the job of a stopped ddblock" {
    start_job --max-hold 2s --grace 500ms "$LOCK" -- sh -c 'trap "exit 0" TERM; ./serve one & wait'
    kill -STOP "$pid"
    wait_until is_dead "$(<one)"
    kill -CONT "$pid"
    expect_end 124 "$pid"
    [ "$(<log)" = "one TERM" ]
    grep -q "reached --max-hold" err
}

@test "a killed ddblock's lock in a file is kept for a job that has closed its descriptors" {
    start_job "$LOCK" -- bash -c 'exec 100>&- ./wrap setsid ./serve one'
    kill -KILL "$pid"
    run -75 ddblock run --wait 1s "$LOCK" -- true
    rm serve
    run -0 ddblock run --wait 20s "$LOCK" -- grep -x "one ends" log
}

@test "all of the job is stopped while ddblock is, and continues if nobody had the lock" {
    use_dynamodb "$TABLE-stopped"
    "$DDBLOCK" table create --endpoint "$DDBLOCK_TEST_DYNAMODB_ENDPOINT" "$TABLE-stopped"
    start_job --lease 3s "$LOCK" -- ./wrap setsid ./serve one
    kill -STOP "$pid"
    wait_until is_stopped "$(<one)"
    sleep 1.5 # until the lease is over
    kill -CONT "$pid"
    rm serve
    expect_end 0 "$pid"
    [ "$(<log)" = "one ends" ]
}

@test "as the first process of a container, with its own /proc, another one, a hiding one or none" {
    unshare --pid --fork --mount-proc true 2>/dev/null || skip "needs root: no PID namespace to be had"
    local mount place tool
    for mount in "mount -t proc proc /proc" true "mount -t proc -o hidepid=2,gid=1 proc /proc" \
        "mount -t tmpfs none /proc"; do
        place=setsid tool=$DDBLOCK
        if [[ $mount == *tmpfs* ]]; then # there is only the group, and sanitizers do not work
            [ -x "$DDBLOCK_RELEASE" ] || continue
            place='' tool=$DDBLOCK_RELEASE
        fi
        rm -f one end log
        # shellcheck disable=SC2086 # no word if it is empty
        ASAN_OPTIONS=detect_leaks=0 unshare --pid --fork --mount sh -c "$mount"' && exec "$@"' sh \
            setpriv --bounding-set -sys_ptrace "$tool" run "${PLACE[@]}" "$LOCK" -- \
            ./wrap $place ./serve one 2>err 3>&- &
        pid=$!
        wait_until test -s one
        kill -TERM "$(pgrep -P "$pid")"
        logged "one TERM"
        touch end
        expect_end 143 "$pid"
        grep -qx "one ends" log
    done
}

@test "the lock is kept for a process that ddblock may not kill" {
    need_capabilities SETUID SETPCAP
    mkfifo hold
    setpriv --bounding-set -kill "$DDBLOCK" run "${PLACE[@]}" --max-hold 1s --grace 0 "$LOCK" -- \
        ./wrap setpriv --reuid 65534 cat <hold 2>err 3>&- &
    holder_pid=$!
    exec 7>hold
    wait_until grep -q "SIGKILL does not end cat" err
    run -75 ddblock run --no-wait "$LOCK" -- true
    exec 7>&-
    expect_end 124 "$holder_pid"
}
