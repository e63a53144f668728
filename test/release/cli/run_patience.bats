# run_patience.bats - a scheduled run waits only 30 s for what its failed command has left running.
# That takes real time, so the runs of all cases begin together.
# shellcheck disable=SC2016 # the inner shells expand

load ../../cli/helpers

# begin NAME COMMAND…: runs the command in the background, and writes its status to NAME.status.
begin() {
    local name=$1
    shift
    { "$@" 2>"$name.err" && echo 0 >"$name.status" || echo $? >"$name.status"; } >/dev/null 3>&- &
}

setup_file() {
    local fail=(sh -c '"$@" sleep infinity & echo $! >"$0.pid"; exit 3')
    cd "$BATS_FILE_TMPDIR" || return
    PLACE=(--file locks)
    ddblock run --schedule @yearly again -- true
    begin again ddblock run --again again -- "${fail[@]}" again
    begin plain ddblock run plain -- "${fail[@]}" plain
    wait_until test -s again.pid -a -s plain.pid
    begin schedule ddblock run --quiet --schedule @yearly schedule -- "${fail[@]}" schedule
    begin every ddblock run --quiet --every 1h every -- "${fail[@]}" every
    # Root without CAP_KILL stands in for an ordinary user.
    if has_capability SETUID && has_capability SETPCAP; then
        begin foreign setpriv --bounding-set -kill "$DDBLOCK" run "${PLACE[@]}" --slot 1 foreign -- \
            "${fail[@]}" foreign setpriv --reuid 65534
    fi
}

setup() {
    cd "$BATS_FILE_TMPDIR" || return
    PLACE=(--file locks)
}

teardown_file() {
    local name
    cd "$BATS_FILE_TMPDIR" || return
    for name in again plain schedule every foreign; do
        if [ -s "$name.pid" ] && is_alive "$(<"$name.pid")"; then
            kill "$(<"$name.pid")"
            wait_until test -s "$name.status"
        fi
    done
}

await_failure() {
    WAIT_LIMIT_S=90 wait_until test -s "$1.status"
    [ "$(<"$1.status")" = 3 ]
}

@test "a scheduled run terminates a forgotten helper, and a run by hand does not" {
    local name
    for name in schedule every; do
        await_failure "$name"
        is_dead "$(<"$name.pid")"
        grep -q "terminating.*sleep ($(<"$name.pid")).*setsid -f" "$name.err"
    done
    for name in again plain; do
        is_alive "$(<"$name.pid")"
        run -75 ddblock run --no-wait "$name" -- true
    done
}

@test "a scheduled run stops waiting for a process that it may not signal" {
    need_capabilities SETUID SETPCAP
    await_failure foreign
    grep -q "may not signal.*sleep ($(<foreign.pid))" foreign.err
    run -0 ddblock run --no-wait foreign -- true
}
