#!/usr/bin/env bats
# npm.bats - the npm package of scripts/release works without being compiled, beside the OpenSSL of this machine's Node.js.

load helpers

DDBLOCK=$ROOT/dist/ddblock-linux-$(uname -m)
NODE_PART=node_modules/ddblock/bindings/node

setup() {
    PACKAGE=$(echo "$ROOT"/dist/ddblock-*.tgz)
    [ -e "$PACKAGE" ] || skip 'scripts/release has not built it'
    cd "$BATS_TEST_TMPDIR" || exit
    npm init --yes >/dev/null
    npm install --no-audit --no-fund --ignore-scripts "$PACKAGE"
    ADDON=$NODE_PART/prebuilt/linux-$(node -p process.arch).node
}

teardown() {
    stop_front
}

takes_a_lock_in_memory() {
    node -e 'const { FailOpen, memoryStore } = require("ddblock");
        new FailOpen({ store: memoryStore(), leaseDurationMs: 6e4 }).withLock("a", () => {});'
}

@test "the addon needs only glibc 2.17, and neither exports nor imports a name of its libraries" {
    nm --dynamic --defined-only "$ADDON" | grep napi_register_module_v1
    run ! grep -E 'NEEDED.*(curl|ssl|crypto|sqlite)' <(readelf --dynamic "$ADDON")
    run ! grep -E 'GLIBC_2\.(1[89]|[2-9][0-9])' <(nm --dynamic "$ADDON")
    run ! grep -vE ' (napi_register_module_v1|node_api_module_get_api_version_v1)$' <(nm --dynamic --defined-only "$ADDON")
    run ! grep -vE ' (w |U (napi_|node_api_|uv_|.*@GLIBC_))' <(nm --dynamic --undefined-only "$ADDON")
}

@test "it and the layer carry and declare the licences of what is linked in" {
    local package
    unzip -q "$ROOT/dist/ddblock-lambda-node-$(uname -m).zip"
    for package in node_modules/ddblock nodejs/node_modules/ddblock; do
        grep -q 'the ddblock authors' "$package/LICENSE"
        grep -q 'Apache License' "$package/bindings/node/prebuilt/licenses/openssl/LICENSE.txt"
        grep -q 'Daniel Stenberg' "$package/bindings/node/prebuilt/licenses/curl/COPYING"
        grep -F '"license": "(MIT AND Apache-2.0 AND curl ' "$package/package.json"
    done
}

@test "its OpenSSL works while Node.js uses its own" {
    use_https_table
    node - "https://127.0.0.1:$front_port" "$TABLE" <<'END'
const { FailOpen } = require("ddblock");
const [endpoint, lockTable] = process.argv.slice(2);
const ca = require("fs").readFileSync("good.crt");
const client = new FailOpen({ dynamodb: { endpoint, caFile: "good.crt" }, lockTable, partitionKey: "id", leaseDurationMs: 6e4 });
const request = () => new Promise(resolve => require("https").get(endpoint, { ca, agent: false }, reply => resolve(reply.resume())));

for (let i = 0; i < 20; i++)
{
    request();
    client.withLock(`lock ${i}`, request);
}
END
    [ "$(tell_front verified)" -ge 41 ] # the table, and twenty locks
}

@test "the install script compiles only if the addon does not fit" {
    CC=false node "$NODE_PART/install.js"
    takes_a_lock_in_memory
    echo 'for another system' >"$ADDON"
    run -1 takes_a_lock_in_memory
    [[ $output == *"npm rebuild ddblock"* ]]
    node "$NODE_PART/install.js"
    takes_a_lock_in_memory
}
