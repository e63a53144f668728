#!/usr/bin/env bats
# runbook.bats - two operators follow the procedures of docs/operations.md, with the page's own commands. They act at
# the same time, and once more after the next job has started. No two jobs may overlap, and tokens must rise.

bats_require_minimum_version 1.5.0

load helpers

setup() {
    without_configuration
    install_tool
    new_table
    export DDBLOCK_TABLE=locks
    touch tokens
    # work NAME hangs until NAME.end exists. The kernel's lock on a file shows whether other work is running.
    cat >bin/work <<'SH'
#!/bin/sh
exec 9>>resource
flock --nonblock 9 || touch overlap
[ "${DDBLOCK_FENCING_TOKEN:-0}" = 0 ] || echo "$DDBLOCK_FENCING_TOKEN" >>tokens
touch "$1.runs"
until [ -e "$1.end" ]; do sleep 0.1 9>&-; done
SH
    cat >bin/with-run <<'SH'
#!/bin/bash
exec ddblock run "${@:2}" backup -- work "$1"
SH
    cat >bin/with-acquire <<'SH'
#!/bin/bash -e
trap 'ddblock release --hold-file "$1.hold"' EXIT
token=$(ddblock acquire --hold-file "$1.hold" "${@:2}" backup)
DDBLOCK_FENCING_TOKEN=$token work "$1"
SH
    chmod +x bin/*
}

teardown() {
    local name
    for name in first next; do
        [ -e "$name.group" ] || continue
        kill -KILL -- "-$(<"$name.group")" 2>/dev/null || true
        [ ! -e "$name.hold" ] || ddblock release --hold-file "$name.hold" || true
    done
    if [ -e overlap ] || ! sort --check --numeric-sort --unique tokens; then
        echo "BROKEN PROMISE: two jobs overlapped, or a token did not rise: $(xargs <tokens)"
        return 1
    fi
}

# Each call of use_dynamodb gives an account without tables.
new_table() {
    use_dynamodb
    both follow 'ddblock table create'
}

# start run|acquire NAME OPTION…: starts a job in a process group of its own.
start() {
    setsid "with-$1" "${@:2}" --verbose 2>"$2.log" 3>&- &
    echo $! >"$2.group"
}

# finish NAME: lets the job end. It must have kept its lock.
finish() {
    in_time test -e "$1.runs"
    touch "$1.end"
    wait "$(<"$1.group")"
    rm "$1.group"
}

# contend run|acquire OPTION…: one job hangs, the next one waits, and the operators note what show prints.
contend() {
    start "$1" first "${@:2}"
    in_time test -e first.runs
    start "$1" next "${@:2}"
    in_time grep -q 'waiting for' next.log
    group=$(<first.group)
    note_holder
}

note_holder() {
    ddblock show backup >noted
    owner=$(sed -n 's/^owner  *//p' noted)
    token=$(sed -n 's/^token  *//p' noted)
    process=$(sed -n 's/^owner.*\[\([0-9]*\)]$/\1/p' noted)
}

# command_of START: the page's first command that begins so, with the noted values in place of the example's.
command_of() {
    local line
    line=$(grep -m 1 -oP "(\\$ |\`)\\K$1[^\`]*" "$ROOT/docs/operations.md") || return
    sed "s/ 1207 / ${token:-} /; s/ 4711$/ ${process:-}/; s/GROUP/${group:-}/; s/'ddblock@.*'/'${owner:-}'/" <<<"$line"
}

# follow START OPTION…: runs that command.
follow() {
    local line
    line=$(command_of "$1") && bash -c "$line ${*:2}"
}

# both COMMAND…: runs it twice at once. The slower operator may find nothing left to do.
both() {
    local other status=0
    "$@" 3>&- &
    other=$!
    "$@" || status=$?
    wait "$other" || [ "$status" -eq 0 ]
}

# end_first run|acquire: step 2 of "Freeing a lock".
end_first() {
    if [ "$1" = run ]; then
        both follow 'kill 4711'
    else
        both follow 'kill -KILL'
    fi
    wait "$group" || true
    [ "$1" = run ] || flock --wait 60 resource true
}

# break_first token|owner: step 3.
break_first() {
    both follow "ddblock break --yes --if-$1" || ! ddblock show backup | grep -F "$owner"
    in_time test -e next.runs
    run -75 follow "ddblock break --yes --if-$1"
    finish next
}

@test "freeing the fail-open lock of a run" {
    contend run
    end_first run
    break_first token
}

@test "freeing the fail-closed lock of a run" {
    contend run --fail-closed
    end_first run
    break_first owner
}

@test "freeing the fail-open lock of an acquire" {
    contend acquire
    end_first acquire
    break_first token
}

@test "freeing the fail-closed lock of an acquire" {
    contend acquire --fail-closed
    end_first acquire
    break_first owner
}

@test "freeing the lock of a run that is stopped" {
    contend run --fail-closed
    kill -STOP "$process"
    both follow 'kill 4711'
    both follow 'kill -CONT'
    wait "$group" || true
    break_first owner
}

@test "freeing the fail-closed lock of a run that has died" {
    contend run --fail-closed
    kill -KILL "$process"
    flock --wait 60 resource true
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
        in_time grep -q 'Break it?' screen
        if grep -qF "$since" screen; then echo y; else echo n; fi
    } | script --quiet --return --command "${line/--yes/}" /dev/null >screen
}

@test "freeing a fail-closed lock with a fixed owner" {
    contend acquire --fail-closed --owner ci
    end_first acquire
    break_if_same_time
    in_time test -e next.runs
    run -75 break_if_same_time
    finish next
}

@test "a pause waits for the job, and a late resume leaves the next job alone" {
    local pausing
    start acquire first
    in_time test -e first.runs
    both follow 'ddblock pause --for' 3>&- &
    pausing=$!
    finish first
    wait "$pausing"
    run -75 with-run next --no-wait
    start run next
    both ddblock resume backup
    in_time test -e next.runs
    ddblock resume backup
    finish next
}

# request ACTION MEMBERS: sends a request about the table to the emulator.
request() {
    curl -fsS --noproxy '*' --aws-sigv4 "aws:amz:$AWS_REGION:dynamodb" -u "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" \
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
    in_time test -e first.runs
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
    in_time test -e next.runs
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
