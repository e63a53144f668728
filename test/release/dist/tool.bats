#!/usr/bin/env bats
# tool.bats - the tool as one file holds locks where there is nothing else: in a root directory with that file alone,
# and what a test adds. bare.bats tries HTTPS and the other architecture, and dns.bats DNS.

load ../../cli/helpers

setup() {
    local built
    built=$ROOT/dist/ddblock-linux-$(uname -m)
    [ -x "$built" ] || skip "scripts/release has not built it"
    NEW_ROOT=$BATS_TEST_TMPDIR/root
    mkdir "$NEW_ROOT"
    cp "$built" "$NEW_ROOT/ddblock"
    as_root=()
    has_capability SYS_ADMIN || as_root=(--map-root-user)
    unshare "${as_root[@]}" --root="$NEW_ROOT" /ddblock --version || skip "no other root directory is allowed here"
}

# alone ARGUMENT…: runs the tool there.
alone() {
    env --unset={HOME,DDBLOCK_CONFIG,XDG_STATE_HOME} \
        unshare "${as_root[@]}" --root="$NEW_ROOT" --wd=/ /ddblock "$@"
}

# hold_twice PLACE…: holds a lock there, twice, for a command that prints the tool's version.
hold_twice() {
    local token
    for token in 1 2; do
        [[ $(alone run "$@" nightly -- /ddblock --version) == "ddblock "* ]]
        alone show "$@" nightly | grep -x "token  *$token"
    done
}

# use_emulator NAME: the main emulator, by this name.
use_emulator() {
    need_emulator
    export AWS_ACCESS_KEY_ID=test AWS_SECRET_ACCESS_KEY=test AWS_REGION=us-east-1
    PLACE=(--endpoint "http://$1:${DDBLOCK_TEST_DYNAMODB_ENDPOINT##*:}" --table "tool_$$_$RANDOM")
}

hold_in_table() {
    alone table create "${PLACE[@]:0:2}" "${PLACE[3]}"
    hold_twice "${PLACE[@]}"
}

@test "it names its libraries, and loads none" {
    run -0 alone --version --verbose
    [ "${#lines[@]}" -eq 5 ]
    [[ $output == *$'\nlibcurl '*$'\nOpenSSL '*$'\nSQLite '*$'\nbuilt in: curl '*', musl '*', openssl '*', sqlite3 '* ]]
    run ! grep -E 'INTERP|NEEDED' <(readelf --program-headers --dynamic "$NEW_ROOT/ddblock")
}

@test "a lock in a file, by a user without a name" {
    hold_twice --file /locks
    alone show --file /locks nightly | grep "last owner  *ddblock@[0-9.]*_0@"
}

@test "a lock in a table, at localhost" {
    use_emulator localhost
    hold_in_table
}

@test "a lock in a table, by a name in /etc/hosts" {
    use_emulator emulator.test
    mkdir "$NEW_ROOT/etc"
    echo '127.0.0.1 emulator.test' >"$NEW_ROOT/etc/hosts"
    hold_in_table
}

@test "it prints the licences of what is linked in" {
    run -0 alone --licenses
    [[ $output == *'the ddblock authors'*'Daniel Stenberg'*'Rich Felker'*'Apache License'*'sqlite3/LICENSE.md'* ]]
}

# musl takes the first three for rules, and ignores TZDIR.
@test "it reads a schedule in the zone that date(1) uses" {
    local zone
    cd "$BATS_TEST_TMPDIR"
    install -D /usr/share/zoneinfo/Asia/Tokyo zones/Own
    for zone in EST5EDT W-SU NZ-CHAT Europe/Berlin ':<+03>-3' Own; do
        [ "$zone" != Own ] || export TZDIR=$PWD/zones
        TZ=$zone run -0 "$NEW_ROOT/ddblock" run --file locks --schedule @yearly "$zone" -- printenv DDBLOCK_SCHEDULED_TIME
        [ "$output" = "$(TZ=$zone date --iso-8601=seconds --date "${output%%T*}")" ]
        [[ $output == *-01-01T00:00:00* ]]
    done
}
