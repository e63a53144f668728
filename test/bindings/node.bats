#!/usr/bin/env bats
# node.bats - the package for Node.js, beyond the API of dynamodb-lock-client (drop_in.bats).

load node.bash

setup() {
    node_setup
}

@test "node:test: options, waits, held locks, and the ends of processes" {
    node_test options waiting holding several process credentials
}

@test "node:test: jobs, queues, writers, scopes, warnings and errors" {
    node_test jobs fair exclusive scope warnings errors
}

@test "node:test: stores, inspection, and work without the addon" {
    node_test stores show fallback idle
}

@test "node:test: many tenants, polls through the program's own client, and the options of a fork" {
    node_test tenants polling fork-options
}
