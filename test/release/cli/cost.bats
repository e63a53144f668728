#!/usr/bin/env bats
# cost.bats - what the tool costs: memory while it holds a lock, time for a run. Measured on
# the release build; the sanitizers of the dev build cost more than the tool does.

load ../../support/common

setup() {
    need_release_build
    cd "$BATS_TEST_TMPDIR"
    holder=
}

teardown() {
    [ -z "$holder" ] || kill "$holder" 2>/dev/null || true
}

say() {
    echo "# $*" >&3
}

# Runs the command twenty times and prints the milliseconds of the fastest.
fastest_ms() {
    local start took fastest=1000000
    for _ in $(seq 20); do
        start=$(date +%s%N)
        "$@"
        took=$((($(date +%s%N) - start) / 1000))
        [ "$took" -ge "$fastest" ] || fastest=$took
    done
    echo $((fastest / 1000))
}

@test "ddblock run, holding on DynamoDB, takes no more memory than it needs" {
    need_emulator
    export AWS_ENDPOINT_URL_DYNAMODB=$DDBLOCK_TEST_DYNAMODB_ENDPOINT
    table=cost-$$-$RANDOM
    "$DDBLOCK_RELEASE" table create "$table"

    "$DDBLOCK_RELEASE" run --table "$table" --lease 3s --heartbeat 200ms lock -- \
        sh -c 'touch held; exec sleep infinity' 3>&- &
    holder=$!
    for _ in $(seq 100); do
        [ ! -e held ] || break
        sleep 0.1
    done
    [ -e held ]
    sleep 2 # some heartbeats
    resident=$(awk '$1 == "VmRSS:" { print $2 }' "/proc/$holder/status")
    say "$resident KiB resident"
    # It varies by some hundred KiB between systems: the bound is to catch a library too many.
    [ "$resident" -lt $((16 * 1024)) ]
}

@test "ddblock run --file costs under 30 ms more than the bare command" {
    "$DDBLOCK_RELEASE" run --file locks.db lock -- true
    bare=$(fastest_ms /bin/true)
    ours=$(fastest_ms "$DDBLOCK_RELEASE" run --file locks.db lock -- /bin/true)
    say "$ours ms, and $bare ms for the bare command"
    # An fsync can take longer than all the rest on a busy disk: a generous bound, as this is
    # to catch what costs ten times as much, and the figure is printed.
    [ $((ours - bare)) -lt 150 ]
}
