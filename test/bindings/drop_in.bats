#!/usr/bin/env bats
# drop_in.bats - that programs, tests and types for the npm package dynamodb-lock-client work with the drop-in
# when nothing but the import is changed.

load node.bash

setup() {
    node_setup
}

@test "node:test: the npm package's cases on both packages, its own tests, and programs of many kinds" {
    node_test replay own-client programs
}

@test "node:test: its internals, and the package loaded more than once" {
    node_test original-internals copies
}

# Checking the declarations themselves, with those of the SDKs, takes several times as long: node_tools.bats does that.
@test "programs that use its types" {
    cd "$ROOT/bindings/node/test"
    node node_modules/typescript/bin/tsc --project tsconfig.json --skipLibCheck
}
