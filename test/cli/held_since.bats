# held_since.bats - the time of the acquisition in "show", "list" and "break".

load helpers

setup() {
    use_empty_file
    LOCK=build
}

teardown() {
    end_holder
}

# member NAME: that number in the lock's JSON, or nothing.
member() {
    ddblock show --json "$LOCK" | sed -n "s/.*\"$1\":\([0-9]*\).*/\1/p"
}

is_written_after() {
    (($(member written_unix_ms) > $1))
}

expect_times() {
    local option before after since line
    for option in --heartbeat=200ms --fail-closed; do
        LOCK=lock$option
        before=$(date +%s%3N)
        start_holder "$option"
        after=$(date +%s%3N)
        [ "$option" = --fail-closed ] || wait_until is_written_after "$after"
        since=$(member held_since_unix_ms)
        ((before <= since && since <= after))
        [[ $(ddblock list --json) == *"\"held_since_unix_ms\":$since"* ]]
        line="held since    $(date -u -d "@${since%???}.${since: -3}" +%FT%T.%3NZ), about "
        [[ $(ddblock show "$LOCK") == *"$line"* ]]
        run -64 ddblock break "$LOCK" </dev/null
        [[ $output == *"$line"* ]]
        kill -TERM "$holder_pid"
        expect_end 143 "$holder_pid"
        [ -z "$(member held_since_unix_ms)" ]
    done
}

@test "in a file, both kinds of lock have the time until they are released" {
    expect_times
}

@test "in a table, both kinds of lock have the time until they are released" {
    use_dynamodb "since-$$"
    "$DDBLOCK" table create --endpoint "$DDBLOCK_TEST_DYNAMODB_ENDPOINT" "since-$$"
    expect_times
}

@test "a pause has no time, and neither has a holder with a wholly random guid" {
    ddblock pause --create --for 1h paused
    run -0 ddblock show paused
    [[ $output != *since* ]]
    start_holder --fail-closed
    sqlite3 "${PLACE[1]}" "UPDATE locks SET guid = randomblob(64)"
    run -0 ddblock show "$LOCK"
    [[ $output == *'held, fails closed'* && $output != *since* ]]
}
