#!/usr/bin/env bats
# runbook.bats - two operators follow the procedures of the runbook, with the page's own commands. They act at
# the same time, and once more after the next job has started. No two jobs may overlap, and tokens must rise.

load ../../docs/helpers
load runbook

setup() {
    without_configuration
    prepare_jobs
}

teardown() {
    end_jobs
}

@test "a run that hangs, with a step under timeout or setsid" {
    for WRAPPER in 'timeout 1h' setsid; do
        contend run
        end_run
        finish next
    done
}

@test "a fail-closed run whose step ignores SIGTERM" {
    WRAPPER='timeout 1h env --ignore-signal=TERM'
    contend run --fail-closed --max-hold 1h --grace 100ms
    follow 'kill 4711'
    wait_until grep -q 'is kept until' first.log
    run ! is_done
    sleep 0.3 # a signal within 250 ms is not a second one
    end_run
    finish next
}

@test "a run that is stopped" {
    contend run --fail-closed
    kill -STOP "$process"
    both follow 'kill 4711'
    run ! is_done
    follow 'ps -f' | grep ' T'
    both follow 'kill -CONT'
    await_done
    finish next
}

@test "a script whose death frees the lock, with a step under timeout or setsid" {
    export WHILE_PID=yes
    for WRAPPER in 'timeout 1h' setsid 'setsid -fw timeout 1h'; do
        contend acquire
        end_script
        break_first token
    done
}

@test "a script with a fail-closed lock, whose owner's process is gone" {
    WRAPPER='timeout 1h'
    contend acquire --fail-closed
    run ! follow 'ps -f'
    end_script
    break_first owner
}

@test "a script with a waiting copy, which alone has ddblock below it" {
    contend acquire
    end_script
    break_first token
}

@test "a reader who cannot tell the copies of a script apart ends them all" {
    contend acquire --fail-closed
    group=$(<next.group) end_copy
    end_copy
    follow 'ddblock break --yes --if-owner'
    await_done
    short_job --fail-closed --no-wait
}

@test "a script that runs itself under ddblock run, with a waiting copy" {
    WRAPPER='timeout 1h'
    contend itself
    end_run
    finish next
}

@test "without a waiter, the reader is done when the lock is free" {
    hang run
    end_run
    hang acquire
    end_script
    token=999 run -75 follow 'ddblock break --yes --if-token'
    run ! is_done
    follow 'ddblock break --yes --if-token'
    is_done
}

@test "a dead fail-closed holder" {
    WRAPPER='setsid timeout 1h'
    contend run --fail-closed
    run ! nothing_is_left
    kill -KILL "$process"
    wait_until nothing_is_left
    run ! is_done
    break_first owner
}

# Runs break on a terminal, and confirms only if it shows the time that was noted.
break_if_same_time() {
    local line since
    line=$(command_of 'ddblock break --yes --if-owner')
    since=$(grep -o '^held since[^,]*' noted)
    : >screen
    # shellcheck disable=SC2094 # the answer depends on the screen
    {
        wait_until grep -q 'Break it?' screen
        if grep -qF "$since" screen; then echo y; else echo n; fi
    } | script --quiet --return --command "${line/--yes/}" /dev/null >screen
}

@test "freeing a fail-closed lock with a fixed owner" {
    contend acquire --fail-closed --owner ci
    end_script
    break_if_same_time
    wait_until test -e next.runs
    is_done
    run -75 break_if_same_time
    finish next
}

@test "a pause waits for the job, and a late resume leaves the next job alone" {
    local pausing
    start acquire first
    wait_until test -e first.runs
    both follow 'ddblock pause --for' 3>&- &
    pausing=$!
    finish first
    wait "$pausing"
    run -75 with-run next --no-wait
    start run next
    both ddblock resume backup
    wait_until test -e next.runs
    ddblock resume backup
    finish next
}

# request ACTION MEMBERS: sends a request about the table to the emulator.
request() {
    curl -fsS --noproxy '*' --aws-sigv4 aws:amz:us-east-1:dynamodb -u "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" \
        -H "X-Amz-Target: DynamoDB_20120810.$1" -H 'Content-Type: application/x-amz-json-1.0' \
        -d "{\"TableName\":\"locks\",$2}" "$AWS_ENDPOINT_URL_DYNAMODB/"
}

# The emulator has no backups, so these two copy the lock's item.
back_up() {
    request GetItem '"Key":{"id":{"S":"backup"}},"ConsistentRead":true' | sed 's/^{//; s/}$//' >item
}

restore() {
    new_table
    request PutItem "$(<item)"
}

short_job() {
    touch short.end
    with-run short "$@"
}

# restore_held run|acquire OPTION…: restores a backup that was made during a job, and before another.
restore_held() {
    start "$1" first "${@:2}"
    wait_until test -e first.runs
    back_up
    finish first
    short_job "${@:2}"
    restore
}

break_stale() {
    local listed
    listed=$(follow 'ddblock list --stale --table' --json)
    token=$(grep -oP '"token":\K\d+' <<<"$listed") || return 0
    follow 'ddblock break --yes --if-token'
}

@test "a restored table with a fail-open holder" {
    restore_held run --lease 5s
    run -75 follow 'ddblock raise'
    both break_stale
    both follow 'ddblock raise'
    start acquire next
    wait_until test -e next.runs
    break_stale
    finish next
    [ "$(wc -l <tokens)" -eq 3 ]
    [ "$(ddblock run report -- printenv DDBLOCK_FENCING_TOKEN)" -gt 1700000000 ]
}

@test "a restored table with a fail-closed holder" {
    restore_held acquire --fail-closed
    note_holder
    start run next --fail-closed
    break_first owner
}

@test "a restored table with a pause" {
    short_job
    follow 'ddblock pause --for'
    back_up
    ddblock resume backup
    short_job
    restore
    run -75 follow 'ddblock raise'
    both ddblock resume backup
    both follow 'ddblock raise'
    short_job
}

@test "a new table, in which a pause keeps a finished run from repeating" {
    short_job --once-per 365d --at-most-once
    new_table
    both break_stale
    both follow 'ddblock raise'
    both follow 'ddblock pause --for'
    run -75 short_job --once-per 365d --at-most-once --no-wait
    ddblock resume backup
    short_job --once-per 365d --at-most-once
    [ "$(wc -l <tokens)" -eq 2 ]
}
