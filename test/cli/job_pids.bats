# job_pids.bats - jobs on a machine whose process ids have wrapped around, so that /proc does not list
# the newest processes last. Each test has its own PID namespace, in which it can set the next id.
# shellcheck disable=SC2016 # the inner shells expand

load helpers

setup_file() {
    create_table job_pids
}

setup() {
    unshare --pid --fork --mount-proc sh -c 'echo 9 >/proc/sys/kernel/ns_last_pid' 2>/dev/null ||
        skip "needs root: no PID namespace to be had"
    use_dynamodb
    lock_name
    cd "$BATS_TEST_TMPDIR"
    export ASAN_OPTIONS=detect_leaks=0 # the check stops a process, and SIGCONT makes it hang
    echo 'echo "$1" >/proc/sys/kernel/ns_last_pid' >next_pid
    echo 'for i in $(seq 500); do sleep infinity & done' >idle
    # Moves to a new process and group every 2 ms. The bound keeps a failure from using up the ids.
    cat >hop <<'END'
$SIG{TERM} = $SIG{HUP} = "IGNORE";
for (1 .. 4000) {
    exit if fork;
    setpgrp;
    syswrite STDOUT, "old\n";
    select undef, undef, undef, 0.002;
}
END
}

teardown() {
    end_holder
}

# start_job SCRIPT: runs it under the lock, below 500 other processes. It writes to the file log.
# Without "exit", bash would exec a final setsid, which forks if it leads a group (setsid(1)).
start_job() {
    unshare --pid --fork --mount-proc --kill-child sh -c '
        sh next_pid 20000; . ./idle; sh next_pid 10000; "$@"; echo $? >status; wait' \
        sh "$DDBLOCK" run "${PLACE[@]}" --lease 5s "$LOCK" -- \
        sh -c "exec >>log; flock 1; $1; exit" 2>err 3>&- &
    holder_pid=$!
    wait_until test -s log
    pid=$(pgrep -P "$(pgrep -P "$holder_pid")" -x ddblock)
}

next_holder_is_alone() {
    ddblock run --quiet --wait 30s --poll 100ms "$LOCK" -- sh -c 'echo new >>log; sleep 0.2'
    kill -CONT "$pid" 2>/dev/null || true
    wait_until test -s status
    assert_promise flock --timeout 20 log true # all of the job is dead
    uniq -c log
    [ "$(tail -n 1 log)" = new ]
}

@test "processes that fork and exit all the time are killed when ddblock is" {
    start_job 'perl hop; perl hop; sleep infinity'
    kill -KILL "$pid"
    next_holder_is_alone
}

@test "processes that fork and exit all the time are stopped when ddblock is, in any session" {
    start_job 'perl hop; setsid sh -c "perl hop; sleep infinity"'
    kill -STOP "$pid"
    next_holder_is_alone
}

# The kernel continues a stopped process group when it loses its last parent in the session.
@test "killing a stopped job does not wake a child whose id is lower than its parent's" {
    cat >writer <<'END'
$SIG{HUP} = "IGNORE";
setpgrp;
select undef, undef, undef, 0.001 while syswrite STDOUT, "old\n";
END
    start_job 'setsid sh -c "sh next_pid 5000; . ./idle; sh next_pid 1000; perl writer; exit"'
    kill -STOP "$pid"
    next_holder_is_alone
}
