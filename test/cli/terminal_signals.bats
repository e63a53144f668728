# terminal_signals.bats - at a terminal, "ddblock run" tells ^Z and ^C from the signals of other senders.
# shellcheck disable=SC2016 # the inner shells expand

load helpers
load keeper
load programs
load terminal

setup_file() {
    create_table terminal_signals
}

setup() {
    use_shared_directory
    LOCK=job-$BATS_TEST_NUMBER
    # Adds a line to "ticks" until there is a file "end". It starts no process, so one signal stops all of it.
    cat >worker <<'END'
#!/bin/bash
mkfifo never
echo $$ >worker.pid
until [ -e end ]; do echo >>ticks; read -rt 0.05 <>never || true; done
END
    # "ddblock run" on the table. It writes ddblock's process id to "pid".
    printf '#!/bin/bash\necho $$ >pid\nexec %s "$@"\n' "$(printf '%q ' "$DDBLOCK" run "${PLACE[@]}")" >locked
    chmod +x worker locked
    open_terminal 100 24
}

teardown() {
    close_terminal
    end_programs
}

# start LINE: types the line, and waits until the worker and the witness run.
start() {
    type_line "$1"
    wait_until test -s ticks
    pid=$(<pid) worker=$(<worker.pid)
    wait_until pgrep -P "$pid" -x ddb-witness
    witness=$(pgrep -P "$pid" -x ddb-witness)
}

runs() {
    grep -q '^State:.[RS]' "/proc/$1/status"
}

@test "a command that somebody else stops stays stopped, and its lock is renewed" {
    start "./locked --lease 3s $LOCK -- ./worker"
    kill -STOP "$worker"
    run -75 ddblock run --wait 4s "$LOCK" -- true
    is_stopped "$worker"
    runs "$pid"
    kill -CONT "$worker"
    touch end
    wait_until is_dead "$pid"
}

@test "the same where ddblock is the terminal's first process, as under ssh -t" {
    start "exec ./locked --verbose $LOCK -- ./worker"
    kill -STOP "$worker"
    wait_for "the command was stopped"
    is_stopped "$worker"
}

@test "if somebody continues a command after ^Z, ddblock continues too" {
    start "./locked $LOCK -- ./worker"
    press C-z
    wait_for Stopped
    kill -CONT "$worker"
    wait_until runs "$pid"
}

@test "^Z and fg work through two runs" {
    start "./locked $LOCK -- $(printf %q "$DDBLOCK") run --file inner job -- ./worker"
    press C-z
    wait_for Stopped
    is_stopped "$pid"
    touch end
    type_line 'fg; echo "status=$?"'
    wait_for "status=0$"
}

@test "after ^Z, a takeover and fg, the command does no more work" {
    start "./locked --lease 3s $LOCK -- ./worker"
    press C-z
    wait_for Stopped
    ddblock run --quiet --wait 30s "$LOCK" -- cp ticks before
    type_line 'fg; echo "status=$?"'
    wait_for "status=76$"
    cmp before ticks
}

@test "the witness ends with ddblock, even after SIGKILL" {
    start "./locked $LOCK -- ./worker"
    touch end
    wait_until is_dead "$pid"
    is_dead "$witness"
    rm end ticks never
    start "./locked --on-lost ignore $LOCK -- ./worker"
    kill -KILL "$pid"
    wait_until is_dead "$witness"
}

@test "without a terminal there is no witness" {
    run -0 setsid --wait ./locked "$LOCK" -- sh -c 'sleep 0.2; ps -o comm= --ppid "$(cat pid)"'
    [ "$output" = ddb-keeper ]
}

# start_script WORD…: starts a bash script that runs "./locked WORD…", and then creates the file "next".
start_script() {
    printf '%s\n' "./locked $*" 'echo $? >next' >script
    start 'bash script; echo "script=$?"'
}

# The script has ended without its next step, and the lock is free.
script_was_ended() {
    wait_for 'ready>$'
    [ ! -e next ]
    run -0 ddblock run --no-wait "$LOCK" -- true
}

@test "^C ends the calling script" {
    start_script "$LOCK" -- ./worker
    press C-c
    script_was_ended
}

@test "^C ends the calling script if the command's output goes to a pipe" {
    start_script "$LOCK" -- ./worker '| cat'
    press C-c
    script_was_ended
}

@test "SIGINT to ddblock or to the command alone does not reach the calling script" {
    local target
    for target in pid worker; do
        rm -f ticks never next
        start_script "$LOCK" -- ./worker
        kill -INT "${!target}"
        wait_until grep -qsx 130 next
    done
}

# A shell lets its background commands ignore SIGINT.
@test "the lock waits for the child of a command that catches ^C" {
    start_script "$LOCK" -- sh -c "'trap \"exit 130\" INT; ./worker & wait'"
    press C-c
    wait_for "is kept until the job has ended"
    run -75 ddblock run --no-wait "$LOCK" -- true
    touch end
    wait_until grep -qsx 130 next
}

@test "an exit with 130 after ^C is recorded as stopped, and the calling script goes on" {
    start_script --every 1h "$LOCK" -- sh -c "'trap \"exit 130\" INT; ./worker'"
    press C-c
    wait_until grep -qsx 130 next
    run -0 ddblock jobs --json "$LOCK"
    [[ $output == *'"stopped"'* ]]
}

@test "a recorded run that catches ^C and exits with 0 is stopped too" {
    start_script --every 1h "$LOCK" -- sh -c "'trap \"exit 0\" INT; ./worker'"
    press C-c
    wait_until grep -qsx 130 next
    run -0 ddblock jobs --json "$LOCK"
    [[ $output == *'"stopped"'* ]]
}

@test "^C through two runs ends the script, and spares the inner run's daemon" {
    start_script "$LOCK" -- "$(printf %q "$DDBLOCK")" run --file inner job -- \
        sh -c "'(setsid sleep infinity & echo \$! >daemon); exec ./worker'"
    await_known_daemons "$(pgrep -P "$(keeper_of "$pid")")"
    press C-c
    script_was_ended
    runs "$(<daemon)"
}

# The witness has no signal pending but SIGCHLD and perhaps SIGCONT, and sleeps without a child.
witness_has_noted() {
    grep -q '^ShdPnd:.0*[13]0000$' "/proc/$witness/status" && grep -q '^State:.S' "/proc/$witness/status" &&
        ! pgrep -P "$witness"
}

# trap_restarts_daemon COMMAND…: COMMAND signals the job's group, but not ddblock. The job's script
# then runs its trap and dies of the signal, which orphans the worker in its other session.
trap_restarts_daemon() {
    cat >maintain <<'END'
restart() {
    until [ -e go ]; do sleep 0.05; done
    setsid -f sh -c 'echo $$ >daemon; exec sleep infinity'
    until [ -s daemon ]; do sleep 0.01; done
}
trap restart EXIT
setsid ./worker &
wait
END
    start "./locked $LOCK -- bash maintain"
    "$@"
    wait_until witness_has_noted
    touch go
    wait_until is_dead "$pid"
    is_dead "$worker"
    runs "$(<daemon)"
}

hang_up_on_group() {
    kill -HUP -- "-$(ps -o pgid= "$witness" | tr -d ' ')"
}

@test "a daemon that a trap restarts after ^C is left alone, but an older orphan is ended" {
    trap_restarts_daemon press C-c
}

@test "the same after a hangup that reaches only the command's group" {
    trap_restarts_daemon hang_up_on_group
}

# At a hangup, the shell signals ddblock, and then its exit makes the kernel signal the command's group. A busy ddblock
# may read its signal much later. Here the shell is killed, so that the test can choose when ddblock gets SIGHUP.
hang_up_before_ddblock_knows() {
    cat >maintain <<'END'
restart() {
    trap '' HUP
    until [ -e go ]; do sleep 0.05; done
    setsid -f sh -c 'echo $$ >daemon; exec sleep infinity'
    until [ -e finish ]; do sleep 0.05; done
    exit 1
}
trap restart HUP
echo $$ >command.pid
setsid ./worker &
wait
END
    start "./locked --verbose $LOCK -- bash maintain 2>said"
    kill -KILL "$(ps -o ppid= "$pid" | tr -d ' ')"
    wait_until witness_has_noted
    touch go
    wait_until test -s daemon
}

@test "a daemon is left alone if the trap has started it before the hangup reaches ddblock" {
    hang_up_before_ddblock_knows
    kill -HUP "$pid"
    wait_until grep -q "SIGHUP: passed on" said
    touch finish
    wait_until is_dead "$pid"
    is_dead "$worker"
    runs "$(<daemon)"
}

@test "the same if the command has ended before the hangup reaches ddblock" {
    hang_up_before_ddblock_knows
    kill -STOP "$pid"
    wait_until is_stopped "$pid"
    touch finish
    wait_until test ! -e "/proc/$(<command.pid)"
    kill -HUP "$pid"
    kill -CONT "$pid"
    wait_until is_dead "$pid"
    is_dead "$worker"
    runs "$(<daemon)"
}

@test "a SIGHUP that the command has survived does not make its later children daemons" {
    cat >survive <<'END'
trap : HUP
./worker
until [ -e go ]; do sleep 0.05; done
exec setsid -w sh -c 'echo $$ >child; exec sleep infinity'
END
    start "./locked $LOCK -- bash survive"
    kill -HUP "$pid"
    wait_until witness_has_noted
    touch go
    wait_until test -s child
    kill -HUP "$pid"
    wait_until is_dead "$pid"
    is_dead "$(<child)"
}

@test "a ^C that the command has survived does not make its later children daemons" {
    cat >survive <<'END'
trap : INT
./worker
until [ -e go ]; do sleep 0.05; done
exec setsid -w sh -c 'echo $$ >child; exec sleep infinity'
END
    start "./locked $LOCK -- bash survive"
    press C-c
    wait_until witness_has_noted
    touch go
    wait_until test -s child
    press C-c
    wait_until is_dead "$pid"
    is_dead "$(<child)"
}

# In "ddblock run … | less &", bg continues both, and the terminal answers less with SIGTTOU to their group. That
# discards a SIGCONT that ddblock has not read yet.
@test "a stop signal just after bg does not take the terminal from a command that still has its shell" {
    type_line "set -b; ./locked $LOCK -- sh -c 'read x; echo got=\$x' &"
    wait_for Stopped
    for _ in {1..10}; do
        bash -c 'kill -CONT "$0"; kill -TTOU "$0"' "$(<pid)"
        wait_until is_stopped "$(<pid)"
    done
    type_line fg
    type_line answer
    wait_for 'got=answer$'
}

@test "a background command that has lost its shell gets an error from the terminal, and its child is still ended" {
    cat >ask <<'END'
until [ -e go ]; do sleep 0.05; done
cat /dev/tty 2>error
setsid ./worker
END
    type_line "sh -c './locked $LOCK -- sh ask &'; touch go"
    wait_until test -s ticks
    grep "Input/output error" error
    wait_for "no shell is left"
    kill -KILL "$(<pid)" # now the keeper, in its new session, must find the job
    wait_until is_dead "$(<worker.pid)"
}
