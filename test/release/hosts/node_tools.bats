#!/usr/bin/env bats
# node_tools.bats - the package for Node.js under the tools that its users have.

load ../install/node.bash

setup() {
    node_setup
}

@test "TypeScript: its declarations, and the npm package's" {
    cd "$ROOT/bindings/node/test"
    for project in tsconfig.json tsconfig.original.json; do
        node node_modules/typescript/bin/tsc --project "$project"
    done
}

# program_with_sdk: a program that locks through a DynamoDBClient, which has no methods for the requests, and its table.
program_with_sdk() {
    cd "$BATS_TEST_TMPDIR"
    export AWS_ACCESS_KEY_ID="TOOLS$RANDOM$RANDOM" AWS_ENDPOINT_URL_DYNAMODB=$DDBLOCK_TEST_DYNAMODB_ENDPOINT
    "$DDBLOCK" table create locks
    mkdir node_modules
    cp -r "$DDBLOCK_NODE_PACKAGE" node_modules/ddblock
    ln -s "$ROOT/bindings/node/test/node_modules/@aws-sdk" node_modules/
    cat >program.js <<'JS'
const { DynamoDBClient } = require("@aws-sdk/client-dynamodb");
const { FailOpen } = require("ddblock");

new FailOpen({ dynamodb: new DynamoDBClient({}), lockTable: "locks", partitionKey: "id", leaseDurationMs: 60000 })
    .withLock("a", lock => console.log(`token ${lock.fencingToken}`));
JS
}

# commits_and_ends RUNTIME…: the lock has no heartbeats, so only the commit keeps the process alive after its conflict. A timer
# that the commit left behind would do so for 150 seconds.
commits_and_ends() {
    cat >commit.js <<'JS'
const { DynamoDBClient } = require("@aws-sdk/client-dynamodb");
const { FailOpen, commit } = require("ddblock");

new FailOpen({ dynamodb: new DynamoDBClient({}), lockTable: "locks", partitionKey: "id", leaseDurationMs: 60000 })
    .withLock("a", lock => commit(lock, [{ Put: { TableName: "locks", Item: { id: { S: "order" } } } }], { timeoutMs: 300000 }))
    .then(() => console.log("committed"));
JS
    run -0 node "$ROOT/test/docs/with_conflicts.js" 1 timeout 100 "$@" commit.js
    [[ $output == *$'committed\n2 transactions' ]]
}

@test "esbuild: a bundle with the SDK in it works without the addon" {
    local esbuild=("$ROOT/bindings/node/test/node_modules/.bin/esbuild" program.js --bundle --platform=node --log-level=warning)
    program_with_sdk
    "${esbuild[@]}" --outfile=dist/program.js
    "${esbuild[@]}" --outfile=dist/program.mjs --format=esm \
        --banner:js='import { createRequire } from "module"; const require = createRequire(import.meta.url);'
    rm -r node_modules
    run -0 node dist/program.js
    [[ $output == *"DdblockWarning"*"--external:ddblock"*"token 1"* ]]
    run -0 node dist/program.mjs
    [[ $output == *"token 2"* ]]
}

@test "Bun: a lock and a commit through the SDK, and otherwise an exception" {
    [ "$(uname -m)" = x86_64 ] || skip "the pinned Bun is for x86-64"
    program_with_sdk
    use_npm_registry
    npm install --prefix bun --no-audit --no-fund --ignore-scripts @oven/bun-linux-x64-baseline@1.4.5
    local bun=(env DO_NOT_TRACK=1 bun/node_modules/@oven/bun-linux-x64-baseline/bin/bun --no-install)
    run -0 "${bun[@]}" program.js
    [[ $output == *"addon needs Node.js"*"token 1"* ]]
    run -0 "${bun[@]}" -e 'try { require("ddblock").memoryStore(); } catch (error) { console.log(error.code); }'
    [ "$output" = ERR_DLOPEN_FAILED ]
    commits_and_ends "${bun[@]}"
}

@test "Deno: a lock through the SDK, and a commit that must pause" {
    [ "$(uname -m)" = x86_64 ] || skip "the pinned Deno is for x86-64"
    program_with_sdk
    use_npm_registry
    npm install --prefix deno --no-audit --no-fund --ignore-scripts @deno/linux-x64-glibc@2.9.6
    chmod +x deno/node_modules/@deno/linux-x64-glibc/deno
    echo '{"type": "commonjs"}' >package.json
    export DENO_NO_UPDATE_CHECK=1 DENO_DIR=$PWD/deno/cache
    local deno=(deno/node_modules/@deno/linux-x64-glibc/deno run --allow-all --cached-only)
    run -0 "${deno[@]}" program.js
    [[ $output == *"addon needs Node.js"*"token 1"* ]]
    commits_and_ends "${deno[@]}"
}
