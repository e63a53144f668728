#!/usr/bin/env bats
# downloads.bats - the lines that scripts/packaging/set-address writes into docs/install.md install the files of dist/ from a
# server on loopback.

load helpers

setup() {
    local tool version
    tool=$ROOT/dist/ddblock-linux-$(uname -m)
    [ -x "$tool" ] || skip 'scripts/release has built nothing'
    version=$("$tool" --version)
    cd "$BATS_TEST_TMPDIR" || exit
    make_certificate server DNS:localhost 1
    node "$BATS_TEST_DIRNAME/file-server.js" server.pem "/owner/name/releases/download/v${version#* }" "$ROOT/dist" >port 3>&- &
    server_pid=$!
    wait_until test -s port
    mkdir -p copy own/bin
    git -C "$ROOT" ls-files -z -- . ':!test' | tar -C "$ROOT" --null --files-from - -c | tar -x -C copy
    copy/scripts/packaging/set-address "https://localhost:$(cat port)/owner/name"
    cd own || exit
}

teardown() {
    stop_front
    [ -z "${server_pid-}" ] || kill "$server_pid"
}

# follow WHAT: runs that row's line, but leaves this system as it is: the tool goes to bin, and apt only says what it
# would do. test/release/systems/fresh-machine.sh installs the Debian packages.
follow() {
    grep "^| $1" ../copy/docs/install.md | cut -d '`' -f 2 |
        sed 's/sudo //g; s#/usr/local/bin#bin#; s/apt-get update/true/; s/apt-get install/& --simulate --reinstall/' >line
    env CC=false {CURL_CA_BUNDLE,REQUESTS_CA_BUNDLE,PIP_CERT}="$BATS_TEST_TMPDIR/server.crt" sh -e line
}

installs_for_node() {
    echo '{}' >package.json
    npm_config_audit=false npm_config_cache=$PWD/cache follow 'the Node.js package'
    node_takes_a_lock
}

@test "the tool" {
    follow 'the tool'
    [ "$(bin/ddblock run --file locks hello -- printenv DDBLOCK_FENCING_TOKEN)" = 1 ]
}

@test "the Debian packages" {
    [ "$(uname -m)" = x86_64 ] || skip 'a release has them only for x86-64'
    run -0 follow 'the Debian packages'
    [ "$(grep -cE "^Inst (ddblock|libddblock$(soversion)|libddblock-dev) " <<<"$output")" -eq 3 ]
}

@test "the wheel" {
    python3 -m venv .venv
    PATH=$PWD/.venv/bin:$PATH PIP_NO_INDEX=1 follow 'the wheel'
    python_takes_a_lock .venv/bin/python
}

@test "the npm package, with this system's npm" {
    installs_for_node
}

@test "the npm package, with the newest npm and Node.js" {
    use_npm_registry
    use_node latest latest
    installs_for_node
}
