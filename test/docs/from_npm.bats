#!/usr/bin/env bats
# from_npm.bats - follows docs/node/migrating.md on the README's emulator.

load helpers
load ../release/install/node.bash

PAGE=docs/node/migrating.md

setup() {
    need_release_build
    node_setup "$RELEASE_BUILD"
    without_configuration
    install_tool
    unset AWS_REGION AWS_DEFAULT_REGION
    export AWS_SDK_JS_SUPPRESS_MAINTENANCE_MODE_MESSAGE=1
    mkdir node_modules
    ln -s "$DDBLOCK_NODE_PACKAGE" node_modules/ddblock
    ln -s "$ROOT"/test/support/npm/node_modules/{aws-sdk,dynamodb-lock-client} node_modules/
}

teardown() {
    stop_emulator
}

@test "the old package, the tool and the new package take one lock in turn" {
    start_emulator
    cp "$ROOT/examples/npm_program.js" .
    grep -q 'endpoint: process.env.AWS_ENDPOINT_URL_DYNAMODB' npm_program.js # or it would reach AWS
    sessions "$PAGE" | with_port >shown
    eval "$(grep -o 'export .*' shown)"
    grep -qF "=$AWS_ENDPOINT_URL_DYNAMODB " emulator.log
    does_what_it_shows <shown
    run ! grep -F 'require("dynamodb-lock-client")' npm_program.js
    sh -c "$(grep -o 'ddblock doctor [^`]*' "$ROOT/$PAGE")"
}
