#!/usr/bin/env bats
# node_versions.bats - first_lock.mjs and commit.mjs run in each line of Node.js, with the prebuilt addon and with
# one from source.
#
# Node.js exports its own OpenSSL, and a mix with the system's may work by luck. So the versions are pinned to ones that
# such a mix crashes: 18 and 20 beside the OpenSSL 3.5 of Debian 13, and the others beside the 3.0 of Debian 12.

load helpers

NPM_FOR_ALL=10.9.3 # npm 11 does not support Node.js 18
ADDONS=node_modules/ddblock/bindings/node

setup() {
    PACKAGE=$(echo "$ROOT"/dist/ddblock-*.tgz)
    [ -e "$PACKAGE" ] || skip 'scripts/release has not built it'
    use_npm_registry
    export npm_config_audit=false
    cd "$BATS_TEST_TMPDIR" || exit
    ln -s "$ROOT" ddblock
}

teardown() {
    stop_front
}

# enter_new_project NAME
enter_new_project() {
    mkdir "$BATS_TEST_TMPDIR/$1"
    cd "$BATS_TEST_TMPDIR/$1" || return
    echo '{}' >package.json
}

# try_node VERSION NPM_VERSION
try_node() {
    use_node "$@"

    enter_new_project prebuilt
    CC=false npm install "$PACKAGE"
    node_takes_a_lock

    enter_new_project compiled
    sed -n '/^### From source/,/^## /s/^\$ \(npm .*ddblock.*\)/\1/p' "$ROOT/bindings/node/README.md" >commands
    bash -e commands
    [ -e "$ADDONS/build/ddblock.node" ]
    [ ! -e "$ADDONS/prebuilt" ]
    node_takes_a_lock
}

@test "Node.js 18" { try_node 18.20.8 "$NPM_FOR_ALL"; }
@test "Node.js 20" { try_node 20.19.0 "$NPM_FOR_ALL"; }
@test "Node.js 22" { try_node 22.22.0 "$NPM_FOR_ALL"; }
@test "Node.js 24" { try_node 24.11.1 "$NPM_FOR_ALL"; }
@test "Node.js 26" { try_node 26.10.0 "$NPM_FOR_ALL"; }
@test "the newest Node.js" { try_node latest latest; }
