#!/usr/bin/env bats
# install.bats - the commands with which docs/install.md installs the downloads work as they stand, on a copy of dist/
# that a web server offers under the addresses of a release.

load ../cli/helpers

PROJECT=$(realpath "$BATS_TEST_DIRNAME/../..")

setup() {
    local tool version
    tool=$PROJECT/dist/ddblock-linux-$(uname -m)
    [ -x "$tool" ] || skip 'scripts/release has built nothing'
    version=$("$tool" --version)
    cd "$BATS_TEST_TMPDIR" || exit
    mkdir -p site/releases/download bin
    ln -s "$PROJECT/dist" "site/releases/download/v${version#* }"
    python3 -u -m http.server --bind 127.0.0.1 --directory site 0 >server.log 2>&1 3>&- &
    server=$!
    wait_until grep -q ' port ' server.log
    URL=http://127.0.0.1:$(sed -n 's/.* port \([0-9]*\) .*/\1/p' server.log)
    export no_proxy=127.0.0.1
}

teardown() {
    [ -z "${server-}" ] || kill "$server"
}

# follow BEGINNING: runs the block that begins so.
follow() {
    awk -v from="$1" '/^```/ && on { exit } index($0, from) == 3 { on = 1 } on { print substr($0, 3) }' "$PROJECT/docs/install.md" |
        sed "s#[^ ]*/releases/download/#$URL/releases/download/#; s#/usr/local/bin#bin#" >commands
    bash -e commands
}

@test "the tool" {
    follow 'curl -fsSL -o'
    [ "$(bin/ddblock run --file locks hello -- printenv DDBLOCK_FENCING_TOKEN)" = 1 ]
}

python_takes_a_lock() {
    .venv/bin/python -c 'import ddblock; ddblock.file("locks").lock("a").acquire().release()'
}

node_takes_a_lock() {
    node -e 'const { FailOpen, fileStore } = require("ddblock");
        new FailOpen({ store: fileStore("locks"), leaseDurationMs: 6e4 }).withLock("a", lock => console.log(`${lock.fencingToken}`))' | grep '^[1-9]'
}

# Also as on a colleague's machine, with the committed files alone.
installs_for_node() {
    echo '{}' >package.json
    export npm_config_audit=false npm_config_cache=$PWD/cache
    CC=false follow 'curl -fsSL --create-dirs'
    node_takes_a_lock
    rm -r node_modules cache
    CC=false npm ci
    node_takes_a_lock
}

# unpack_latest PACKAGE DIRECTORY
unpack_latest() {
    mkdir "$2"
    tar -xzf "$(npm pack --silent "$1@latest")" -C "$2" --strip-components 1
}

@test "the wheel, with this system's pip and with the newest" {
    CC=false follow python3
    python_takes_a_lock
    .venv/bin/pip install --upgrade pip
    .venv/bin/pip uninstall --yes ddblock
    echo "# $(.venv/bin/pip --version | cut -d ' ' -f 1,2)" >&3
    CC=false follow python3
    python_takes_a_lock
}

@test "the requirements with markers name both wheels, and choose this machine's" {
    sed -n "s#^ddblock @ [^ ]*/releases/download/#ddblock @ $URL/releases/download/#p" "$PROJECT/docs/install.md" >requirements
    [ "$(grep -cE '2014_(\w+)\.manylinux_2_17_\1\.whl .* platform_machine == "\1"$' requirements)" -eq 2 ]
    python3 -m venv .venv
    CC=false .venv/bin/pip install -r requirements
    python_takes_a_lock
}

@test "the npm package, with this system's npm" {
    installs_for_node
}

@test "the npm package, with the newest npm and Node.js" {
    unpack_latest npm newest-npm
    unpack_latest "node-linux-$(node -p process.arch)" newest-node
    ln -s "$PWD/newest-npm/bin/npm-cli.js" bin/npm
    PATH=$PWD/bin:$PWD/newest-node/bin:$PATH
    echo "# npm $(npm --version), Node.js $(node --version)" >&3
    installs_for_node
    # As on Alpine, where the addon is compiled: bindings/node/README.md.
    rm -r node_modules/ddblock/bindings/node/prebuilt
    npm install-scripts approve ddblock
    npm rebuild ddblock
    node_takes_a_lock
}
