#!/usr/bin/env bats
# bad_night.bats - a year's events in a minute. After each one, log, metrics and exit status alone say what
# has happened. docs/operations/runbook.md says what to do.

load ../../cli/aws/front

setup_file() {
    export TABLE="night_$$_$RANDOM"
    [ -n "${DDBLOCK_TEST_DYNAMODB_ENDPOINT:-}" ] || return 0
    make_table
    # The emulator takes seconds for its first writes.
    as_the_front "$DDBLOCK" run --endpoint "$DDBLOCK_TEST_DYNAMODB_ENDPOINT" --table "$TABLE" first -- true
}

# Heartbeats fail soon, and the lock is safe for long, also on a busy machine.
PATIENT=(--lease 30s --heartbeat 500ms)

# For whom the front asks the emulator.
as_the_front() {
    AWS_ACCESS_KEY_ID=AKIDEXAMPLE AWS_SECRET_ACCESS_KEY=test AWS_REGION=us-east-1 "$@"
}

make_table() {
    as_the_front "$DDBLOCK" table create --endpoint "$DDBLOCK_TEST_DYNAMODB_ENDPOINT" "$TABLE"
}

delete_table() {
    curl --silent --fail --output /dev/null "$DDBLOCK_TEST_DYNAMODB_ENDPOINT" --data "{\"TableName\":\"$TABLE\"}" \
        --header 'Content-Type: application/x-amz-json-1.0' --header 'X-Amz-Target: DynamoDB_20120810.DeleteTable' \
        --header 'X-Amz-Date: 20260101T000000Z' \
        --header 'Authorization: AWS4-HMAC-SHA256 Credential=AKIDEXAMPLE/20260101/us-east-1/dynamodb/aws4_request, SignedHeaders=host, Signature=0'
}

# Every test has a front of the emulator that takes two keys.
setup() {
    need_emulator
    lock_name
    cd "$BATS_TEST_TMPDIR" || exit
    use_home "$BATS_TEST_TMPDIR"
    export AWS_REGION=us-east-1
    unset AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY
    start_front '{"OLD": {"secret": "secret"}, "NEW": {"secret": "secret"}}'
    PLACE=(--endpoint "http://127.0.0.1:$front_port" --table "$TABLE")
    use_key OLD
}

teardown() {
    cat err # shown if the test has failed
    touch ended
    end_holder
    [ -z "${front_pid:-}" ] || kill -CONT "$front_pid"
    stop_front
}

use_key() {
    mkdir -p .aws
    printf '[default]\naws_access_key_id = %s\naws_secret_access_key = secret\n' "$1" >.aws/new
    chmod 600 .aws/new
    mv .aws/new .aws/credentials
}

# start_job OPTION…: a job that ends when the file "ended" is there. Returns once it runs.
start_job() {
    rm -f ended err # the job opens it a moment after this shell continues
    start_ddblock --json-log --metrics-file job.prom "$@" "$LOCK" -- sh -c 'until [ -e ended ]; do sleep 0.1; done'
    holder_pid=$pid
    wait_until says started
}

# says EVENT [PATTERN]: the log has a line of that event that is like this.
says() {
    grep -s "\"event\":\"$1\"" err | grep -qE -e "${2:-}"
}

# shows NAME [LABEL]: the metric is above 0. A thread of its own writes the file, so a test waits for this while
# the job runs; once the job has ended, the file is complete.
shows() {
    grep -E "^$1\{.*${2:-}.*\} " job.prom | grep -qv ' 0$'
}

# ends_with STATUS: the job does, and its metrics say so.
ends_with() {
    touch ended
    expect_end "$1" "$pid"
    grep -q "^ddblock_run_exit_status{.*} $1\$" job.prom
}

# The network is gone: nobody answers, and nobody refuses.
begin_outage() {
    kill -STOP "$front_pid"
}

end_outage() {
    kill -CONT "$front_pid"
}

@test "the holder is killed: the next run names it" {
    start_job --lease 4s
    wait_until shows ddblock_locks_held
    kill -KILL "$pid"
    wait "$pid" || true
    start_job
    says taken-over '\(token [0-9]+\), who had not released it'
    wait_until shows ddblock_acquired_total 'origin="taken_over"'
    ends_with 0
}

@test "the machine shuts down: the lock is free at once" {
    start_job
    kill -TERM "$pid"
    wait_until says ended # by the signal, not by the file
    ends_with 143
    says signal SIGTERM
    says released
    shows ddblock_runs_total failed
}

@test "the machine shuts down in an outage: ddblock ends in time, and says that the lock may stay locked" {
    local before
    start_job --lease 30s
    begin_outage
    before=$SECONDS
    kill -TERM "$pid"
    wait_until says ended # by the signal, not by the file
    ends_with 143
    [ $((SECONDS - before)) -le 20 ] # 8 s, and not the 30 s of its lease
    says in-doubt "for the rest of its lease"
}

@test "an outage that is shorter than the lease is reported while it lasts" {
    start_job "${PATIENT[@]}"
    begin_outage
    wait_until says library "a heartbeat failed.*no reply"
    end_outage
    wait_until says library "the store answers again"
    ends_with 0
    shows ddblock_requests_retried_total
}

# time_of EVENT: when its first warning came, in milliseconds.
time_of() {
    unix_ms "$(sed -n "s/^{\"time\":\"\([^\"]*\)\",\"level\":\"warning\",\"event\":\"$1\".*/\1/p" err | head -n 1)"
}

@test "an outage that is longer costs the lock, and the log says so seconds before the command is ended" {
    start_job
    begin_outage
    wait_until says at-risk
    ends_with 76
    echo "# reported $(($(time_of at-risk) - $(time_of library))) ms before" >&3
    [ $(($(time_of at-risk) - $(time_of library))) -ge 1000 ] # usually 2800
    shows ddblock_at_risk_total
    shows ddblock_runs_total lost
    [ "$(grep -c 'may or may not be released' err)" -eq 1 ] # by its event, not by the library as well
}

@test "throttling" {
    start_job "${PATIENT[@]}"
    tell_front throttle 2 10
    wait_until says library "DynamoDB throttled the request"
    ends_with 0
    shows ddblock_request_failures_total throttled
}

@test "a waiter that is throttled until its time is over says so" {
    local waiter
    start_job --lease 10m
    "$DDBLOCK" run "${PLACE[@]}" --verbose --wait 8s "$LOCK" -- true 2>waits 3>&- &
    waiter=$!
    wait_until grep -s "held by" waits
    tell_front throttle 1000 10
    expect_end 75 "$waiter"
    grep "the lock is held by .*the last request failed: DynamoDB throttled the request" waits
}

@test "a key is rotated while a job runs" {
    start_job "${PATIENT[@]}"
    tell_front expire OLD
    wait_until says library 'AWS .* the keys from the profile'
    use_key NEW
    ends_with 0
}

@test "a key is refused for good" {
    start_job --lease 3s
    tell_front expire OLD
    wait_until says at-risk
    ends_with 76
    shows ddblock_request_failures_total denied
    start_ddblock --json-log --metrics-file job.prom "$LOCK" -- true
    ends_with 69
    says error 'the keys from the profile .*default.* have expired'
}

@test "the table is deleted and made again" {
    start_job
    ends_with 0
    start_job --lease 3s
    delete_table
    wait_until says library "there is no table"
    make_table
    ends_with 76
    shows ddblock_request_failures_total no_table
    start_job
    says library 'its fencing tokens have fallen: the last one was [0-9]+, and this one is 1, so its item or its table was deleted'
    ends_with 0
}

@test "the clock jumps by two hours" {
    start_job "${PATIENT[@]}"
    tell_front clock 7200
    wait_until says library "this machine's clock is wrong by minutes"
    ends_with 0
}

# on_small_disk FUNCTION: calls it in a mount namespace, where "disk" is a file system of 6 MiB.
on_small_disk() {
    local namespace=(unshare --mount)
    has_capability SYS_ADMIN || namespace+=(--map-root-user)
    "${namespace[@]}" true || skip "needs root: no user namespace to test with"
    mkdir disk
    "${namespace[@]}" bash -euxc "$(declare -f wait_until poll_until nap fill_disk waits_for_space "$1")
        mount -t tmpfs -o size=6m none disk
        $1" 3>&-
}

fill_disk() {
    ! cat /dev/zero >>disk/rest
}

waits_for_space() {
    local status=0
    fill_disk
    "$DDBLOCK" run --file disk/locks --wait 1s job -- touch ran 2>said || status=$?
    [ "$status" -eq 69 ]
    tail -n 1 said | grep "disk/locks.*the disk is full"
    "$DDBLOCK" run --file disk/locks job -- touch ran 2>waits &
    trap 'rm -f disk/rest' EXIT # which lets that run end
    wait_until grep -s "disk/locks.*the disk is full.*still trying" waits
    sleep 2 # it says so only once
    [ ! -e ran ]
    rm disk/rest
    wait $!
    [ -e ran ]
    [ "$(wc -l <waits)" -eq 1 ]
}

@test "a new lock file waits for space on a full disk" {
    on_small_disk waits_for_space
}

# The first process to open a file truncates its index to 3 bytes (unixLockSharedMemory in SQLite's os_unix.c). Here
# another writer always takes the blocks before the index grows again.
loses_its_index() {
    "$DDBLOCK" run --file disk/locks job -- true
    truncate --no-create --size 3 disk/locks-shm
    waits_for_space
}

@test "an existing lock file waits for space if another writer has taken that of its index" {
    on_small_disk loses_its_index
}

stays_open() {
    "$DDBLOCK" run --file disk/locks first -- bash -ec "$(declare -f fill_disk)"'; fill_disk; "$@"' bash \
        "$DDBLOCK" run --file disk/locks --no-wait --heartbeat 200ms --metrics-file disk/job.prom second -- sleep 1 2>&1 |
        tee said
    [ "${PIPESTATUS[0]}" -eq 0 ]
}

@test "a lock file that is open keeps working on a full disk" {
    on_small_disk stays_open
    grep "disk/job.prom cannot be written: No space left on device" said
}

@test "ddblock is upgraded under a running job" {
    local tool=$DDBLOCK
    install "$tool" ddblock
    DDBLOCK=$PWD/ddblock
    start_job --lease 3s --heartbeat 500ms
    install "$tool" ddblock
    sleep 3 # it renews its lock on
    ends_with 0
    says released
}
