#!/usr/bin/env bats
# examples.bats - late_commit.c and late_write.c on the main emulator, and how the examples that use a table report failures.

load ../../docs/helpers

setup() {
    without_configuration
    use_own_account
    unset AWS_REGION AWS_DEFAULT_REGION
    PATH=$BUILD/examples:$PATH
}

@test "late_commit: a write is sent again after a conflict, and the late one is refused" {
    "$DDBLOCK" table create locks
    "$DDBLOCK" table create data
    run -0 node "$ROOT/test/docs/with_conflicts.js" 2 example_late_commit locks data
    [ "$output" = 'first, token 1: committed
the lock is taken away, and the first holder does not notice
second, token 2: committed
first, token 1: refused by the table (TransactionCanceledException)
5 transactions' ]
}

@test "late_commit: endless conflicts and a missing table of data are failures" {
    "$DDBLOCK" table create locks
    run -1 node "$ROOT/test/docs/with_conflicts.js" 99999 example_late_commit locks data
    [[ $output == 'write: '*TransactionConflict* ]]
    run -1 node "$ROOT/test/docs/with_conflicts.js" 0 example_late_commit locks data
    [[ $output == 'write: '*ResourceNotFound* && ${lines[-1]} == '1 transactions' ]]
}

@test "late_write: the item accepts each new token, and then refuses the old one" {
    "$DDBLOCK" table create locks
    "$DDBLOCK" table create reports
    run -0 example_late_write
    [ "$output" = $'token 1: accepted\ntoken 2: accepted\ntoken 1: refused' ]
}

# shellcheck disable=SC2086 # into words
@test "a missing table of locks, and a store that does not open, are reported" {
    local command
    for command in first_lock late_write stock 'late_commit locks data' holder 'leader locks here' table 'shards locks data 8 2000'; do
        run -1 example_$command <<<'1 tea 1'
        [[ $output == *'there is no table'* ]]
        AWS_ENDPOINT_URL_DYNAMODB=ftp://127.0.0.1 run -1 example_$command <<<'1 tea 1'
        [[ $output == *http* ]]
    done
}

# shellcheck disable=SC2086 # into words
@test "wrong arguments are reported" {
    local command
    for command in late_commit 'late_commit locks' leader 'table 10s' 'table 1 2'; do
        run -64 example_$command
        [[ $output == usage:* ]]
    done
}
