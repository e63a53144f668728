#!/usr/bin/env bash
# write.sh - lets a released version write the files that released_test.js opens. README.md says how to use it.
#
#     write.sh DIRECTORY TOOL INCLUDE-DIRECTORY STATIC-LIBRARY
#
# It runs in namespaces of its own, so that the files have no name, path or boot id of the real machine, and no process
# is left. A version leaves out what it does not have yet.
set -euo pipefail
[ $$ -eq 1 ] || exec unshare --map-root-user --mount --uts --pid --fork --mount-proc "$0" "$@"

HERE=$(realpath "${0%/*}")
OUT=$(realpath -m "$1") TOOL=$(realpath "$2") INCLUDE=$(realpath "$3") LIBRARY=$(realpath "$4")
ENDPOINT=${DDBLOCK_TEST_DYNAMODB_ENDPOINT:?start this with test/support/emulators.js}
FILE=/var/lib/jobs.locks

disguise_machine() {
    hostname server
    mount -t tmpfs none /var/lib
    cd /var/lib
    echo 00000000-1111-4222-8333-444444444444 >boot_id
    mount --bind boot_id /proc/sys/kernel/random/boot_id
    cc -shared -fPIC "$HERE/../../faults/chaos/wall_clock.c" -o wall_clock.so
    unset XDG_STATE_HOME AWS_CONFIG_FILE AWS_SHARED_CREDENTIALS_FILE
    export HOME=/var/lib USER=alice LOGNAME=alice TZ=UTC DDBLOCK_OWNER_NAME=alice
    export AWS_ACCESS_KEY_ID=RELEASED$RANDOM$RANDOM
}

# on DAY: sets the wall clock of the following commands to 03:00 on that day of January 2030.
on() {
    AHEAD_S=$(($(date -d "2030-01-$1 03:00" +%s) - $(date +%s)))
}

with_clock() {
    CHAOS_WALL_AHEAD_S=$AHEAD_S LD_PRELOAD=/var/lib/wall_clock.so "$@"
}

ddblock() {
    with_clock "$TOOL" "$1" "${PLACE[@]}" "${@:2}"
}

has() {
    [[ $("$TOOL" run --help) == *" $1 "* ]]
}

# is_at_least VERSION
is_at_least() {
    printf '%s\n' "ddblock $1" "$("$TOOL" --version)" | sort --version-sort --check=quiet
}

# hold NAME OPTION…: the hold file is named for the lock's first word.
hold() {
    ddblock acquire --hold-file "$HOLDS/${1%%;*}.hold" "${@:2}" "$1" >/dev/null
}

# job NAME OPTION…: it fails on January 10, and succeeds a day later.
job() {
    on 10
    ddblock run "${@:2}" "$1" -- sh -c 'exit 3' || [ $? -eq 3 ]
    on 11
    ddblock run "${@:2}" "$1" -- true
}

write_holds() {
    hold 'closed; #1' --fail-closed
    hold leased --lease 1h --heartbeat 0
    hold renewed --lease 1h
    is_at_least 0.20.0 || hold watched --fail-closed --while-pid $$ # later versions refuse that
    hold broken --lease 3s
    ddblock break --yes broken >/dev/null
    while "$TOOL" status --hold-file "$HOLDS/broken.hold" >/dev/null 2>&1; do sleep 0.1; done
    ! has --data || hold published --lease 1h --heartbeat 0 --data 10.0.0.7:8080 --forget 30d
}

# Leaves a holder, and the entry of a waiter that was killed.
write_queue() {
    ddblock acquire --hold-file "queued-$HOLDS" --lease 1h --heartbeat 0 --fair queued >/dev/null
    (CHAOS_WALL_AHEAD_S=$AHEAD_S LD_PRELOAD=/var/lib/wall_clock.so exec "$TOOL" run "${PLACE[@]}" --quiet --fair queued -- true) &
    until [[ $(ddblock show --json queued) == *'"waiters"'* ]]; do sleep 0.1; done
    kill -KILL $!
    wait $! 2>/dev/null || true
}

# A group takes "abandoned" over, finds "leased" busy, and gives the takeover back.
write_given_back() {
    ddblock acquire --hold-file "abandoned-$HOLDS" --lease 2s --heartbeat 0 abandoned >/dev/null
    AHEAD_S=$((AHEAD_S + 10)) ddblock run --quiet --no-wait --trust-local-time --owner quitter --also leased abandoned -- true ||
        [ $? -eq 75 ]
}

write_locks() {
    local overdue=()
    mkdir "$HOLDS"
    ! has --overdue-after || overdue=(--overdue-after 2h)
    ! has --once-per || job daily --once-per 1d
    ! has --schedule || job report --schedule 'CRON_TZ=Europe/Berlin 0 4 * * *' "${overdue[@]}"
    on 11
    ! has --slot || ddblock run --slot 7 numbered -- true
    for _ in 1 2 3; do ddblock run counted -- true; done
    write_holds
    ! has --fair || write_queue
    ! is_at_least 0.20.0 || write_given_back
    ! has --every || ddblock pause --create --for 20d --reason 'the move' paused >/dev/null
}

# write_export NAME OPTION
write_export() {
    cc -DOPTION="$2" -I"$INCLUDE" "$HERE/export.c" "$LIBRARY" -lcurl -lssl -lcrypto -lsqlite3 -lm -pthread -o export
    with_clock ./export $FILE "$1" >>"$OUT/exports"
}

dump_file() {
    local pragma
    for pragma in application_id user_version journal_mode; do
        echo "PRAGMA $pragma = $(sqlite3 $FILE "PRAGMA $pragma");"
    done
    echo 'PRAGMA ignore_check_constraints = ON;'
    sqlite3 $FILE .dump
}

# Prints one item on each line. The emulator takes the access key from the header, and checks no signature.
dump_table() {
    curl --silent --fail "$ENDPOINT" --data '{"TableName": "locks"}' --header 'X-Amz-Target: DynamoDB_20120810.Scan' \
        --header 'Content-Type: application/x-amz-json-1.0' \
        --header "Authorization: AWS4-HMAC-SHA256 Credential=$AWS_ACCESS_KEY_ID/20300111/$AWS_REGION/dynamodb/aws4_request" |
        node -p 'JSON.parse(fs.readFileSync(0)).Items.map(item => JSON.stringify(item)).sort().join("\n")'
}

disguise_machine
mkdir "$OUT"

PLACE=(--file "$FILE") HOLDS=file
write_locks
(unset DDBLOCK_OWNER_NAME && DDBLOCK_CONFIG=$HERE/config ddblock run 42 -- true)
write_export plain wait_ms=0
! has --slot || write_export slot-run once_slot=7
! has --once-per || write_export daily-run once_per_ms=86400000
! has --every || write_export unmarked-run every_ms=3600000
dump_file >"$OUT/locks.sql"
cp file/*.hold "$OUT"

"$TOOL" table create --endpoint "$ENDPOINT" locks >/dev/null
PLACE=(--endpoint "$ENDPOINT" --table locks) HOLDS=table
write_locks
dump_table >"$OUT/items.jsonl"
cp table/closed.hold "$OUT/table.hold"
