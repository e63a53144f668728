# front.bash - a front of the main emulator that checks signatures, and servers' certificates.

load "${BASH_SOURCE[0]%/*}/../helpers"

# start_front KEYS [PEM]: starts signature-front.js; its port in $front_port. Not beside another.
start_front() {
    mkfifo "$BATS_TEST_TMPDIR/commands" "$BATS_TEST_TMPDIR/answers"
    node "$ROOT/test/support/signature-front.js" "$DDBLOCK_TEST_DYNAMODB_ENDPOINT" "$@" \
        <"$BATS_TEST_TMPDIR/commands" >"$BATS_TEST_TMPDIR/answers" 3>&- &
    front_pid=$!
    exec 7>"$BATS_TEST_TMPDIR/commands" 8<"$BATS_TEST_TMPDIR/answers"
    read -r front_port <&8
}

# tell_front COMMAND…: prints its answer.
tell_front() {
    local answer
    echo "$*" >&7
    read -r answer <&8
    echo "$answer"
}

stop_front() {
    [ -n "${front_pid:-}" ] || return 0
    exec 7>&- 8<&-
    kill "$front_pid" 2>/dev/null || true
    wait "$front_pid" || true
    front_pid=
}

# make_certificate NAME SUBJECT DAYS: NAME.pem (certificate and key) and NAME.crt, for a subject such
# as IP:127.0.0.1. It signs itself.
make_certificate() {
    "$ROOT/test/support/make_certificate.sh" "$BATS_TEST_TMPDIR/$1" "$2" -subj "/CN=ddblock test" -days "$3"
}
