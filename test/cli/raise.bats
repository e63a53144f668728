# raise.bats - "ddblock raise": fencing tokens that have fallen continue above a number.

load helpers

setup() {
    use_file
}

teardown() {
    end_holder
}

token_of() {
    # shellcheck disable=SC2016 # the inner shell expands
    ddblock run "$1" -- sh -c 'echo $DDBLOCK_FENCING_TOKEN'
}

@test "named locks, whether they exist or not" {
    [ "$(token_of build)" = 1 ]
    run -0 ddblock raise --above 1000 build deploy
    [ "$output" = "2 locks continue above 1000" ]
    [ "$(token_of build)" = 1001 ]
    [ "$(token_of deploy)" = 1001 ]
    run -0 ddblock raise --above 5 build
    [ "$(token_of build)" = 1002 ]
}

@test "all existing locks except held ones, which are named" {
    LOCK=held
    start_holder --owner alice
    [ "$(token_of build)" = 1 ]
    run -75 ddblock raise --above 1000
    [[ $output == *"held: the lock is held by alice (token 1, "*"ddblock break --if-token 1"*"1 lock continues above 1000" ]]
    [ "$(token_of build)" = 1001 ]
    run -64 ddblock raise build
    [[ $output == *"Give --above N" ]]
    run -64 ddblock raise --above 0 build
}

@test "a fail-closed lock has no tokens" {
    LOCK=closed
    start_holder --fail-closed
    run -78 ddblock raise --above 1000 closed
    run -0 ddblock raise --above 1000
    [ "$output" = "0 locks continue above 1000" ]
}

@test "it carries on past each kind of lock that it cannot raise, and the first of them decides the status" {
    LOCK=busy
    start_holder
    ddblock acquire --fail-closed --hold-file "$BATS_TEST_TMPDIR/hold" closed
    ddblock run damaged -- true
    sqlite3 "${PLACE[1]}" "PRAGMA ignore_check_constraints = 1;
        UPDATE locks SET fencing_token = -1 WHERE partition_key = CAST('damaged' AS BLOB)"
    run -75 ddblock raise --above 1000 busy closed damaged last
    [ "$(token_of last)" = 1001 ]
    run -78 ddblock raise --above 2000 closed damaged last
    [ "$(token_of last)" = 2001 ]
    "$DDBLOCK" release --hold-file "$BATS_TEST_TMPDIR/hold"
}

@test "a paused lock is skipped, with the remedy" {
    ddblock run build -- true
    ddblock pause --for 1h build
    run -75 ddblock raise --above 1000
    [[ $output == *'run "ddblock resume", raise its token, and pause it again'* ]]
}

@test "a last option without its value is refused, and raises nothing" {
    [ "$(token_of other)" = 1 ]
    run -64 ddblock raise 4711 --above
    [ "$output" = "ddblock: --above: this option needs a value" ]
    DDBLOCK_FILE=${PLACE[1]} run -64 "$DDBLOCK" raise --above 9000 deploy --region
    [ "$output" = "ddblock: --region: this option needs a value" ]
    [ "$(token_of other)" = 2 ]
    run -0 ddblock raise 4711 --above 9000
    [ "$output" = "1 lock continues above 9000" ]
}
