# run_wrappers.bats - su, script and an editor under "ddblock run" at a terminal, each through a normal end, a
# deploy, a crash and a lost lock. All three stop themselves, and the first two give their child its own session.
# shellcheck disable=SC2016 # the inner shells expand

load ../../cli/helpers
load ../../cli/keeper
load ../../cli/programs
load ../../cli/terminal

NEXT_OPTIONS=()

setup_file() {
    create_table run_wrappers
}

setup() {
    use_shared_directory
    # Not dash: stopped between its vfork and the exec, it does not show as stopped.
    printf '#!/bin/bash\necho works\nwhile [ ! -e end ]; do sleep 0.1; done\n' >worker
    chmod 755 worker
}

teardown() {
    close_terminal
    end_programs
}

# start_program COUNT SIGN WORD…: types "ddblock run" with these words into a shell, and waits until the screen
# shows the sign and the job has that many processes.
start_program() {
    printf '#!/bin/sh\necho $$ >pid\nexec %s\n' "$(printf '%q ' "$DDBLOCK" run "${PLACE[@]}" "${@:3}")" >start
    open_terminal 100 24
    type_line "bash start"
    wait_for "$2"
    pid=$(<pid)
    wait_until list_job "$1"
}

start_su() {
    [ "$EUID" -eq 0 ] || skip "needs root: only root can use su without a password"
    need_capabilities SETUID SETGID
    start_program 3 works "$@" "$LOCK" -- su -s /bin/sh nobody "${SU_OPTION:---command}" './worker; exit'
}

start_script() {
    start_program 2 works "$@" "$LOCK" -- script --quiet --return --command ./worker /dev/null
}

start_nano() {
    command -v nano >/dev/null || skip "no nano to test with"
    start_program 1 "GNU nano" "$@" "$LOCK" -- nano --ignorercfiles note
    type_text written
    wait_for written
}

save_note() {
    press C-s C-x
    wait_until grep -qsx written note
}

end_worker() {
    touch end
}

# ends_with STATUS: the shell is back, and can be typed at.
ends_with() {
    wait_until is_dead "$pid"
    type_line 'echo "status=$?"'
    wait_for "status=\($1\)$"
}

# normal_end FINISH
normal_end() {
    start_next true
    "$1"
    ends_with 0
    next_is_alone
}

# end_by SIGNAL PID STATUS
end_by() {
    start_next true
    kill "-$1" "$2"
    ends_with "$3"
    next_is_alone
}

# The shell must get the terminal when ddblock stops, and the job must continue with fg.
suspend_and_continue() {
    press "$@"
    wait_for Stopped
    wait_until is_stopped "$pid"
    type_line "touch prompt; fg"
    wait_until test -e prompt
    wait_until grep -q '^State:.S' "/proc/$(head -n 1 job)/status"
}

# regain FINISH
regain() {
    freeze
    wait_for Stopped
    type_line fg
    wait_until sh -c '! grep -q "^State:.T" "/proc/$0/status"' "$(tail -n 1 job)"
    normal_end "$1"
}

lose() {
    lose_lock
    wait_until is_dead "$pid"
}

# With --command, su ignores ^Z.
@test "su: a normal end, after ^Z and fg" {
    SU_OPTION=--session-command start_su
    suspend_and_continue C-z
    normal_end end_worker
}

@test "su: a deploy" {
    start_su
    end_by TERM "$pid" 143
}

@test "su: a crash" {
    start_su
    end_by KILL "$(head -n 1 job)" 137
}

# su kills only its shell, and dies two seconds later.
@test "su: ^C ends its worker" {
    start_su
    start_next true
    press C-c
    ends_with 130
    next_is_alone
}

@test "su: a regained lock" {
    start_su --lease 6s
    regain end_worker
}

@test "su: a lost lock" {
    start_su --lease 6s
    lose
}

@test "script: a normal end" {
    start_script
    normal_end end_worker
}

@test "script: a deploy" {
    start_script
    end_by TERM "$pid" '0\|143'
}

@test "script: a crash" {
    start_script
    end_by KILL "$(head -n 1 job)" 137
}

@test "script: a regained lock" {
    start_script --lease 6s
    regain end_worker
}

@test "script: a lost lock" {
    start_script --lease 6s
    lose
}

@test "nano: a normal end, after ^Z and fg" {
    start_nano
    suspend_and_continue C-t C-z
    normal_end save_note
}

@test "nano: a deploy lets it save the text" {
    start_nano
    end_by TERM "$pid" 1
    grep -x written note.save
}

@test "nano: a crash" {
    start_nano
    end_by KILL "$(head -n 1 job)" 137
}

@test "nano: a regained lock" {
    start_nano --lease 6s
    regain save_note
}

@test "nano: a lost lock" {
    start_nano --lease 6s
    lose
    [ ! -e note ]
}

# gVisor is a kernel of its own, whose signalfd, /proc and pidfd differ from those of Linux.
@test "in gVisor, a run ends, and so does its whole job" {
    local gvisor=(timeout -k 2 60 runsc --root="$BATS_TEST_TMPDIR/state" --network=none --ignore-cgroups "do")
    need_release_build
    "${gvisor[@]}" true || skip "no gVisor that works here"
    run -0 "${gvisor[@]}" bash -c '
        cd /dev/shm
        "$0" run --file locks job -- sleep 0.2 || exit
        "$0" run --file locks --max-hold 1s job -- sh -c "setsid sleep infinity & echo \$! >pid; wait"
        [ $? = 124 ] && ! grep -s "^State:.[^Z]" "/proc/$(<pid)/status"' "$DDBLOCK_RELEASE"
}
