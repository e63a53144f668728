#!/usr/bin/env bats
# lambda.bats - the manual's functions for AWS Lambda as they stand. A new process stands in for each cold start.

load ../install/node.bash

# block FOLDER: the block under "AWS Lambda" in the recipes of that folder.
block() {
    awk '/^## / { is_lambda = /Lambda/ } /^```/ { inside = !inside; next } is_lambda && inside' "$ROOT/docs/$1/recipes.md"
}

setup() {
    node_setup
    cd "$BATS_TEST_TMPDIR"
    export AWS_REGION=us-east-1 # as Lambda does
    # A separate access key has separate tables.
    export AWS_ACCESS_KEY_ID="LAMBDA$RANDOM$RANDOM" AWS_ENDPOINT_URL_DYNAMODB=$DDBLOCK_TEST_DYNAMODB_ENDPOINT
    "$DDBLOCK" table create locks
    mkdir modules # There is no SDK, so the function cannot load one.
    ln -s "$DDBLOCK_NODE_PACKAGE" modules/ddblock
    block node >handler.js
    block python >handler.py
    # The work returns its token, or is killed in the middle.
    echo 'exports.ship = (order, token) => process.env.DIE ? process.kill(process.pid, "SIGKILL") : token;' >orders.js
    printf '%s\n' 'import os' 'def ship(order, token): return os.kill(os.getpid(), 9) if "DIE" in os.environ else token' >orders.py
}

# invoked FILE: the result of the Node.js function in that file.
invoked() {
    node -e 'require(process.argv[1]).handler({ order: "1" }).then(token => console.log(`${token}`))' "$PWD/$1"
}

in_node() {
    NODE_PATH=modules with_addon invoked handler.js
}

in_python() {
    PYTHONPATH=$BUILD/bindings/python with_addon \
        python3 -c 'import handler; print(handler.handler({"order": "1"}, None))'
}

# recovers INVOKE: after a kill, the first cold start may find that the holder still looks alive. The second may not.
recovers() {
    local token
    DIE=1 run -137 "$1"
    token=$("$1" || "$1")
    [ "$token" = 2 ]
    [ "$("$1")" = 3 ]
}

@test "Node.js: a cold start gets the lock of a killed invocation" {
    recovers in_node
}

@test "Python: a cold start gets the lock of a killed invocation" {
    recovers in_python
}

# packed_and_started DATE: gives the function's files that date, as a packer might, and prints where each module's code comes from.
packed_and_started() {
    find function -exec touch --date "$1" {} +
    with_addon env -C function python3 -B -v -c 'import handler' 2>&1 | grep '^# code object from .*/function/'
}

@test "Python: after the page's command, a cold start compiles nothing, whatever the files' dates" {
    unset PYTHONPYCACHEPREFIX
    mkdir function
    cp -rL "$BUILD/bindings/python/ddblock" handler.py orders.py function/
    python3 -m compileall -f -q --invalidation-mode timestamp function # as pip does
    packed_and_started 1980-01-01 | grep '/ddblock/__init__\.py$'
    python3 -m compileall -q --invalidation-mode timestamp function
    eval "$(grep -o 'python -m compileall[^`]*' "$ROOT/docs/python/recipes.md" | sed 's/^python/python3/; s/DIRECTORY/function/')"
    packed_and_started 1981-01-01 >loaded
    run -1 grep '\.py$' loaded
}

@test "a bundle that includes ddblock needs the SDK's client, and then locks and commits" {
    local token=1
    PATH=$ROOT/bindings/node/test/node_modules/.bin:$PATH
    esbuild handler.js --bundle --platform=node --external:ddblock --outfile=dist/handler.js --log-level=error
    [ "$(NODE_PATH=modules with_addon invoked dist/handler.js)" = 1 ]
    NODE_PATH=modules esbuild handler.js --bundle --platform=node --outfile=whole/no-sdk.js --log-level=warning
    run -1 invoked whole/no-sdk.js
    [[ $output == *"--external:ddblock"* ]]

    mkdir node_modules
    ln -s "$ROOT/bindings/node/test/node_modules/@aws-sdk" node_modules/
    sed -i 's|dynamodb: {}|dynamodb: new (require("@aws-sdk/client-dynamodb").DynamoDBClient)({})|; s/lock.fencingToken/lock/' handler.js
    cat >orders.js <<'JS'
exports.ship = async (order, lock) => {
    await require("ddblock").commit(lock, [{ Put: { TableName: "locks", Item: { id: { S: `shipped-${order}` } } } }]);
    return lock.fencingToken;
};
JS
    NODE_PATH=modules esbuild handler.js --bundle --platform=node --outfile=whole/esbuild.js --log-level=warning
    cat >webpack.config.js <<JS
const webpack = require("$ROOT/bindings/node/test/node_modules/webpack");
webpack({ mode: "none", target: "node", entry: "$PWD/handler.js",
    externals: ["@aws-sdk/client-dynamodb"], resolve: { modules: ["$PWD/modules"] },
    output: { path: "$PWD/whole", filename: "webpack.js", libraryTarget: "commonjs2" } },
    (error, stats) => {
        console.log(error ?? stats.toString("errors-warnings"));
        process.exitCode = stats?.hasErrors() || stats?.hasWarnings() ? 1 : 0;
    });
JS
    node webpack.config.js
    for bundler in esbuild webpack; do
        run -0 invoked "whole/$bundler.js"
        [[ $output == *"DdblockWarning"*"--external:ddblock"* ]]
        [ "${lines[-1]}" = $((++token)) ]
    done
}
