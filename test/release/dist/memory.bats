#!/usr/bin/env bats
# memory.bats - the tool as one file does not grow while it holds a lock, although its musl keeps freed blocks mapped
# (scripts/packaging/musl-malloc.patch).

load helpers

DDBLOCK=$ROOT/dist/ddblock-linux-$(uname -m)
ROUNDS=$((30 * ${DDBLOCK_TEST_ROUNDS:-1}))

setup() {
    [ -x "$DDBLOCK" ] || skip 'scripts/release has not built it'
    use_https_table
}

teardown() {
    [ -z "${holder-}" ] || { kill "$holder"; wait "$holder" || true; }
    stop_front
}

has_sent() {
    [ "$(tell_front verified)" -ge "$1" ]
}

# hold_for ROUNDS: in each, the holder reads its CA file again, makes a new connection, and sends ten heartbeats.
hold_for() {
    local round
    for ((round = 0; round < $1; round++)); do
        touch "$BATS_TEST_TMPDIR/good.crt"
        tell_front reset 1 >/dev/null
        wait_until has_sent $(($(tell_front verified) + 10))
    done
}

private_kib() {
    awk '$1 == "RssAnon:" { print $2 }' "/proc/$holder/status"
}

@test "a holder does not grow with its heartbeats, connections and new CA files" {
    local before after
    cat "$("$ROOT/test/support/system_ca_file.sh")" >>"$BATS_TEST_TMPDIR/good.crt"
    "$DDBLOCK" run "${PLACE[@]}" --lease 60s --heartbeat 10ms lock -- sleep infinity 3>&- &
    holder=$!
    hold_for "$ROUNDS"
    before=$(private_kib)
    hold_for $((2 * ROUNDS))
    after=$(private_kib)
    echo "# $before KiB after $ROUNDS rounds, and $after KiB after $((3 * ROUNDS))" >&3
    [ "$after" -le $((before + 100)) ] # it varies by about 30; leaking a certificate in each round adds 370
}
