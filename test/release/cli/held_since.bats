# held_since.bats - the time of the acquisition in "show", "list", "break", "watch" and a waiter's line.

load ../../cli/helpers
load ../../cli/terminal
load ../../cli/wall_clock

setup() {
    use_empty_file
    LOCK=build
}

teardown() {
    end_holder
    close_terminal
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
        before=$(unix_ms)
        start_holder "$option"
        after=$(unix_ms)
        [ "$option" = --fail-closed ] || wait_until is_written_after "$after"
        since=$(member held_since_unix_ms)
        ((before <= since && since <= after))
        [[ $(ddblock list --json) == *"\"held_since_unix_ms\":$since"* ]]
        line="held since    $(date -u -d "@${since%???}" +%FT%T).${since: -3}Z, about "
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

# screens_say HOURS HELD WAITER OPTION…: with a clock that is so many hours ahead, on 80 columns, watch shows the time
# HELD, and a waiter's line ends with WAITER.
screens_say() {
    local tool
    tool=$(at_hour "$1" env | grep -E '^(CHAOS_WALL|LD_PRELOAD|ASAN_OPTIONS)' | xargs -d '\n' printf '%q ')$DDBLOCK
    open_terminal 80 24
    type_line "env $tool watch ${PLACE[*]}; env $tool run ${PLACE[*]} ${*:4} $LOCK -- true"
    wait_for "^$LOCK .* $2  "
    press q
    wait_for "^waiting for \"$LOCK\": held by $3\$"
}

@test "watch and a waiter agree with show, and a long owner displaces the token" {
    start_holder --lease 1d --owner 'ddblock@1.0.0_ann@ip-172-31-22-133.ec2.internal[4711]'
    at_hour 2 ddblock show "$LOCK" | grep '^held since.* about 2 h 0 min ago'
    screens_say 2 '2 h' 'ann@ip-172-31-22-133.ec2.internal for 2 h 0 min'
}

@test "a user and host that do not fit are named once above the line, which keeps the time" {
    local who=ec2-user@ip-172-31-22-133.eu-west-1.compute.internal
    LOCK=job
    start_holder --lease 1d --owner "ddblock@1.0.0_${who}[4711]"
    open_terminal 80 24
    type_line "$DDBLOCK run ${PLACE[*]} $LOCK -- true"
    wait_for '^waiting for "job": held for [0-9]*[4-9] s$'
    [ "$(screen_text | grep -c "^ddblock: \"job\" is held by $who\$")" = 1 ]
}

@test "they also agree about a fail-closed lock in a table" {
    use_dynamodb "screens-$$"
    "$DDBLOCK" table create --endpoint "$DDBLOCK_TEST_DYNAMODB_ENDPOINT" "screens-$$"
    start_holder --fail-closed --owner 'ddblock@1.0.0_ann@web1[4711]'
    screens_say 2 '2 h' 'ann@web1\[4711] (fail-closed) for 2 h 0 min' --fail-closed
}

@test "they show what they have seen if the holder's time is in the future" {
    at_hour 2 start_holder --fail-closed --owner ann
    screens_say 0 '[0-9]* s+' 'ann (fail-closed) for at least [0-9]* m\?s' --fail-closed
}
