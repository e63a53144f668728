#!/usr/bin/env bats
# runbook_sudo.bats - "Stopping a holder" in the runbook, for the job of an ordinary user whose step runs under the
# real sudo. That user may use sudo only in the job's own mount namespace.

load ../../docs/helpers
load runbook

setup() {
    if [ "$EUID" -ne 0 ] || ! command -v sudo || ! unshare --mount true; then
        skip 'needs root: it uses sudo and a mount namespace'
    fi
    without_configuration
    directory=$(mktemp -d -p "${DDBLOCK_TEST_TMPDIR:-/tmp}") # only root can enter that of bats
    cd "$directory" || return
    prepare_jobs
    echo 'nobody ALL=(root) NOPASSWD: ALL' >sudoers
    cat >bin/as-nobody <<'SH'
#!/bin/sh
HOME=$PWD exec unshare --mount sh -ec 'mount --bind sudoers /etc/sudoers
    exec setpriv --reuid nobody --regid nogroup --clear-groups "$@"' sh "$@"
SH
    chmod +x bin/as-nobody
    chown nobody .
    export LAUNCHER=as-nobody WHILE_PID=yes
}

teardown() {
    [ -n "${directory:-}" ] || return 0
    cat ./*.log
    end_jobs && rm -r "$directory"
}

@test "a run that hangs" {
    for WRAPPER in 'sudo -n' 'sudo -n timeout 1h' 'timeout 1h sudo -n setsid -w'; do
        contend run
        end_run
        finish next
    done
}

@test "a run keeps its lock until root kills the step that its log names" {
    local step
    for WRAPPER in 'sudo -n env --ignore-signal=TERM' 'sudo -n setsid -fw'; do
        contend run --grace 100ms
        step=$(pgrep -xf "/bin/sh $PWD/bin/work first" --oldest)
        follow 'kill 4711'
        wait_until grep -q 'is kept until' first.log
        sleep 0.3 # a signal within 250 ms is not a second one
        follow 'kill 4711'
        sleep 2 # beyond the grace, and the time after which an orphan may count as a daemon
        run ! is_done
        grep -w "$step" first.log
        kill -KILL "$step"
        await_done
        finish next
    done
}

@test "a script that uses acquire" {
    for WRAPPER in 'sudo -n' 'sudo -n timeout 1h' 'timeout 1h sudo -n setsid -fw'; do
        contend acquire
        end_script
        break_first token
    done
}

@test "the step of a dead fail-closed holder lives on, and ps shows it" {
    WRAPPER='sudo -n env --ignore-signal=TERM'
    contend run --fail-closed
    kill -KILL "$process"
    wait "$group" || true
    run ! nothing_is_left
    run ! is_done
    touch first.end
    wait_until nothing_is_left
    break_first owner
}
