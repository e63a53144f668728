# terminal_flock.bats - the same keys and signals at a terminal, first with flock(1) and then with "ddblock run". Users
# who come from flock must see the same, except in the last tests, which state each difference.
# shellcheck disable=SC2016 # the inner shells expand

load ../../cli/helpers
load ../../cli/programs
load ../../cli/terminal

setup_file() {
    create_table terminal_flock
}

teardown() {
    close_terminal
    end_programs
}

# with TOOL CASE ARGUMENT…: runs the case in a new directory and terminal. There, "./locked COMMAND…" uses the tool.
with() {
    local tool=$1 words=(flock lock)
    echo "with $tool"
    use_shared_directory
    LOCK=job-$BATS_TEST_NUMBER-$RANDOM
    [ "$tool" = flock ] || words=("$DDBLOCK" run "${PLACE[@]}" --lease 4s "$LOCK" --)
    printf '#!/bin/bash\nexec %s "$@"\n' "$(printf '%q ' "${words[@]}")" >locked
    # worker [TRAP SIGNAL]: works until there is a file "end".
    cat >worker <<'END'
#!/bin/bash
[ $# -eq 0 ] || trap "$1" "$2"
mkfifo never
echo $$ >worker.pid
until [ -e end ]; do echo >>ticks; read -rt 0.05 <>never || true; done
END
    chmod +x locked worker
    open_terminal 100 24
    "${@:2}"
    teardown
}

with_both() {
    with flock "$@"
    with ddblock "$@"
}

start() {
    type_line "$1"
    wait_until test -s ticks
    worker=$(<worker.pid)
}

# status_was PATTERN: the shell reads commands again, and that was the status of its last one.
status_was() {
    type_line 'echo "status=$?"'
    wait_for "status=\($1\)$"
}

works() {
    : >ticks
    wait_until test -s ticks
}

# lock_is_held SECONDS: nobody else gets it for that long.
lock_is_held() {
    run -124 timeout "$1" ./locked true
}

lock_gets_free() {
    timeout 20 ./locked true
}

# interrupt_script SHELL WORDS went-on|ended: presses ^C in the script's first step, "./locked WORDS".
interrupt_script() {
    printf '%s\n' "./locked $2" 'touch went-on' >script
    start "$1 script"
    press C-c
    wait_until is_dead "$worker"
    status_was '[0-9]*'
    [ "$(ls went-on 2>/dev/null || echo ended)" = "$3" ]
    lock_gets_free
}

@test "^C ends a bash script" { with_both interrupt_script bash ./worker ended; }
@test "^C ends an sh script" { with_both interrupt_script sh ./worker ended; }
@test "^C ends a script with a pipeline" { with_both interrupt_script bash './worker | cat' ended; }

interrupt_loop() {
    start 'for host in one two; do ./locked ./worker; touch went-on; done'
    press C-c
    wait_until is_dead "$worker"
    status_was 130
    [ ! -e went-on ]
}

@test "^C ends a loop that was typed at the prompt" { with_both interrupt_loop; }

interrupt_python() {
    start "python3 -c 'import subprocess; subprocess.run([\"./locked\", \"./worker\"])'"
    press C-c
    wait_for KeyboardInterrupt
}

@test "^C raises KeyboardInterrupt in a Python caller" { with_both interrupt_python; }

interrupt_parent_of_worker() {
    start "./locked sh -c 'trap \"exit 1\" INT; ./worker & wait'"
    press C-c
    lock_is_held 2
    touch end
    lock_gets_free
}

@test "the lock is held for the child of a command that catches ^C" { with_both interrupt_parent_of_worker; }

quit() {
    start 'ulimit -c 0; ./locked sh -c "echo \$\$ >worker.pid; echo >ticks; exec sleep infinity"'
    press "C-\\"
    wait_until is_dead "$worker"
    status_was 131
}

@test "the quit key ends the command" { with_both quit; }

# suspend_and fg|bg
suspend_and() {
    start "./locked ./worker"
    press C-z
    wait_for Stopped
    wait_until is_stopped "$worker"
    type_line "$1"
    works
    touch end
    lock_gets_free
}

@test "^Z and fg" { with_both suspend_and fg; }
@test "^Z and bg" { with_both suspend_and bg; }

pause_command() {
    start "./locked ./worker"
    kill -STOP "$worker"
    lock_is_held 6
    is_stopped "$worker"
    run ! screen_has Stopped
    kill -CONT "$worker"
    touch end
    status_was 0
}

@test "a command that somebody pauses keeps the lock and the terminal" { with_both pause_command; }

kill_job() {
    start "./locked ./worker 'echo TERM >>signals' TERM &"
    type_line 'kill %1'
    wait_until test -s signals
    lock_is_held 1
    [ "$(<signals)" = TERM ]
}

@test "kill %1 sends one SIGTERM, and the lock is held while the command goes on" { with_both kill_job; }

read_in_background() {
    type_line "set -b; ./locked sh -c 'read x; echo got=\$x' &"
    wait_for Stopped
    type_line fg
    type_line answer
    wait_for 'got=answer$'
}

@test "a background command that reads the terminal waits for fg" { with_both read_in_background; }

read_without_shell() {
    echo 'until [ -e go ]; do sleep 0.05; done; cat /dev/tty 2>error' >ask
    type_line "sh -c './locked sh ask &'; touch go"
    wait_until grep -qs "Input/output error" error
    lock_gets_free
}

@test "a background command that has lost its shell gets EIO" { with_both read_without_shell; }

hang_up() {
    start "./locked ./worker"
    close_terminal
    wait_until is_dead "$worker"
    lock_gets_free
}

@test "a hangup ends the command" { with_both hang_up; }

# ---- The differences.

@test "a script goes on if its command catches ^C and succeeds, as it would without a lock" {
    with flock interrupt_script bash './worker "exit 0" INT' ended
    with ddblock interrupt_script bash './worker "exit 0" INT' went-on
}

@test "a script goes on if its command catches ^C and exits with 130" {
    with flock interrupt_script bash './worker "exit 130" INT' ended
    with ddblock interrupt_script bash './worker "exit 130" INT' went-on
}

# kill_own_group STATUS: that of the calling script.
kill_own_group() {
    printf '%s\n' "./locked sh -c 'touch ran; kill 0'" 'exit 0' >script
    type_line 'bash script'
    wait_until test -e ran
    status_was "$1"
}

@test "kill 0 in the command spares the calling script" {
    with flock kill_own_group 143
    with ddblock kill_own_group 0
}

# hang_up_on_session lives|ends: what becomes of the command's child in another session.
hang_up_on_session() {
    start "./locked setsid -w ./worker"
    close_terminal
    if [ "$1" = lives ]; then
        lock_is_held 1
        works
    else
        lock_gets_free
        is_dead "$worker"
    fi
}

@test "a hangup also ends a child in another session" {
    with flock hang_up_on_session lives
    with ddblock hang_up_on_session ends
}
