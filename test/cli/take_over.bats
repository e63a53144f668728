# take_over.bats - what commands that do not wait make of a holder that has died.

load helpers

setup_file() {
    create_table take_over
}

setup() {
    lock_name
}

teardown() {
    end_holder
}

# kill_holder [OPTION…]: leaves $LOCK with a dead holder.
kill_holder() {
    start_holder --lease 2s "$@"
    kill -KILL "$holder_pid"
    wait "$holder_pid" || true
}

@test "in a table, a pause that does not wait takes all slots over from a dead writer" {
    use_dynamodb
    kill_holder --limit 2 --exclusive
    run -0 with_wall_clock 10 ddblock pause --for 1h --wait 0 --limit 2 "$LOCK"
    [[ $output == *'its last holder died'* ]]
}
