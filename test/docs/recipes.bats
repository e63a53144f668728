#!/usr/bin/env bats
# recipes.bats - every recipe for a job that must not overlap, taken from the texts: its holder is killed in
# the middle of the job, and the next run does the job. Once with the locks in a file and once on DynamoDB
# Local, whatever the recipe says.

bats_require_minimum_version 1.5.0

load helpers

setup() {
    without_configuration
    mkdir -p usr/local/bin var/lib var/backups
    cp "$DDBLOCK" usr/local/bin/ddblock
    # The job of every recipe. It records its ddblock, and takes long unless "quick" exists.
    printf '#!/bin/sh\necho $(ps -o ppid= $PPID) >>"%s/runs"\n[ -e "%s/quick" ] || exec sleep 60\n' "$PWD" "$PWD" >job
    chmod +x job
    for name in usr/local/bin/{report,backup,make,tar} backup.sh report; do
        cp job "$name"
    done
}

# roff FILE PATTERN: the first literal line of a manual page that is like that, without its prompt or
# time.
roff() {
    sed -n "s/^\.Dl //p" "$ROOT/man/$1" | sed 's/^\$ //; s#^\*/10 \* \* \* \* ##' | grep -m 1 -e "$2"
}

# readme PATTERN: the first command of README.md or docs/shell.md that matches, without its prompt or time.
readme() {
    sed -n 's/^\$ //p; s#^\*/10 \* \* \* \* ##p' "$ROOT/README.md" "$ROOT/docs/shell.md" | grep -m 1 -e "$1"
}

unit_of_systemd() {
    sed -n 's/^ExecStart=//p' "$ROOT/examples/systemd/report.service"
}

cron_job() {
    local words
    mapfile -t words < <(sed -n '/command:/,$ s/^ *- //p' "$ROOT/examples/kubernetes/cronjob.yaml")
    echo "DDBLOCK_TABLE=locks exec ${words[*]}"
}

script_that_locks_itself() {
    sed -n '/^self=/,/exec ddblock run/p' "$ROOT/man/ddblock-run.1"
    echo 'exec ./job'
}

# As cron runs a line: a short PATH, hardly a variable, no terminal. The lease is shorter than the default,
# for the test's sake.
as_cron() {
    env -i HOME="$HOME" LOGNAME=root SHELL=/bin/sh PATH="$PWD/usr/local/bin:/usr/bin:/bin" \
        DDBLOCK_CONFIG=/dev/null DDBLOCK_LEASE=3s AWS_EC2_METADATA_DISABLED=true \
        AWS_ENDPOINT_URL_DYNAMODB="${AWS_ENDPOINT_URL_DYNAMODB:-}" AWS_REGION="${AWS_REGION:-}" \
        AWS_ACCESS_KEY_ID="${AWS_ACCESS_KEY_ID:-}" AWS_SECRET_ACCESS_KEY="${AWS_SECRET_ACCESS_KEY:-}" \
        "$@" </dev/null 3>&-
}

runs_are() {
    [ "$(wc -l <runs)" -eq "$1" ]
} 2>/dev/null

# in_time COMMAND…: until it succeeds, half a minute at most.
in_time() {
    local tries
    for ((tries = 0; tries < 600; tries++)); do
        ! "$@" || return 0
        sleep 0.05
    done
    return 1
}

# survives_a_crash LINE: runs the line, kills ddblock, and runs the line once more.
survives_a_crash() {
    local status=0
    [ -n "$1" ]
    printf '%s\n' "$1" | sed -E "s#(^| |=)/(var/|usr/local/)#\1$PWD/\2#g" >line
    chmod +x line
    rm -f runs quick
    echo "# $(cat line)"
    as_cron sh ./line >said 2>&1 &
    in_time runs_are 1
    kill -KILL "$(cat runs)"
    wait $! || true
    touch quick
    sleep 3 # the next time that cron starts it, the lease is over
    as_cron sh ./line >said 2>&1 || status=$?
    if [ "$status" -ne 0 ] || ! runs_are 2; then
        echo "status $status, runs $(wc -l <runs); it said:"
        cat said
        return 1
    fi
}

all_recipes() {
    survives_a_crash "$(in_place "$(readme 'run --no-wait')")"
    survives_a_crash "$(in_place "$(readme 'nightly-build')")"
    survives_a_crash "$(in_place "$(readme '--wait 30s')")"
    survives_a_crash "$(in_place "$(readme 'tar ')")"
    survives_a_crash "$(in_place "$(roff ddblock.1 'run --no-wait')")"
    survives_a_crash "$(in_place "$(roff ddblock.1 'run --file')")"
    survives_a_crash "$(in_place "$(roff ddblock-run.1 'conflict-exit-code 0')")"
    survives_a_crash "$(in_place "$(unit_of_systemd)")"
    survives_a_crash "$(in_place "$(cron_job)")"
    survives_a_crash "$(in_place "$(script_that_locks_itself)")"
}

@test "after a crash the next run does the job: locks in a file" {
    in_place() { sed -E 's#--table locks#--file var/lib/jobs.locks#; s#DDBLOCK_TABLE=locks#DDBLOCK_FILE='"$PWD"'/var/lib/jobs.locks#' <<<"$1"; }
    all_recipes
}

@test "after a crash the next run does the job: locks on DynamoDB" {
    use_dynamodb
    usr/local/bin/ddblock table create locks
    # The first write to a new DynamoDB Local has been seen to take longer than the lease below.
    usr/local/bin/ddblock run --table locks --lease 60s first -- true
    in_place() { sed -E 's#--file [^ ]*locks#--table locks#' <<<"$1"; }
    all_recipes
}
