#!/usr/bin/env bats
# package.bats - npm installs the package in an empty directory, where nothing else of ours is, and the examples of its
# README run as they stand.

load node.bash

setup() {
    node_setup
    cd "$BATS_TEST_TMPDIR"
    use_npm_registry
    npm init --yes >/dev/null
    unset AWS_REGION # The READMEs set none.
    # A separate access key has separate tables.
    export AWS_ACCESS_KEY_ID="PACKAGE$RANDOM$RANDOM" AWS_ENDPOINT_URL_DYNAMODB=$DDBLOCK_TEST_DYNAMODB_ENDPOINT
}

# install_from WHAT: with scripts allowed, whatever the npm of this machine does by itself.
install_from() {
    npm install --no-audit --no-fund --ignore-scripts=false "$1"
    [ -z "$(find node_modules/ddblock -path '*/test/*')" ] # the tests are not the users'
    [ -e node_modules/ddblock/bindings/node/build/ddblock.node ]
    ! ldd node_modules/ddblock/bindings/node/build/ddblock.node | grep libddblock
}

# is_hardened ADDON: gcc records its options for each source file in the debugging information.
is_hardened() {
    local flag flags=(-fstack-protector-strong -fstack-clash-protection)
    [ "$(uname -m)" != x86_64 ] || flags+=(-fcf-protection)
    readelf --wide --program-headers --dynamic --dyn-syms "$1" >elf
    grep -q 'UND __stack_chk_fail' elf
    grep -q 'UND __v\?snprintf_chk' elf
    grep -q 'GNU_STACK.* RW ' elf
    grep -q GNU_RELRO elf
    grep -q BIND_NOW elf
    readelf --string-dump=.debug_str "$1" | grep -e -std=c17 >options
    for flag in "${flags[@]}"; do
        run -1 grep -v -e "$flag" options
    done
}

# flags_with VARIABLE=VALUE…: prints the flags of the addon that depend on the compiler.
flags_with() {
    make --dry-run --always-make -C "$ROOT/bindings/node" build/addon/store.o CFLAGS=-O2 "$@" |
        grep -oE -- ' -(fcf-protection|D_FORTIFY_SOURCE=.)' | tr -d '\n'
}

# block BEGINNING TEXT: the block of that text that begins so.
block() {
    sed -n '/^```js$/,/^```$/p' "$ROOT/$2" |
        awk -v begin="$1" '/^```js$/ { getline; on = index($0, begin) == 1 } /^```$/ { on = 0 } on'
}

# quick_start TEXT BEGINNING: saves that block under the name that the text gives it, beside only those packages of AWS
# that the text installs. They are the tests' pinned copies.
quick_start() {
    local package
    rm -rf node_modules/@aws-sdk first.mjs
    mkdir node_modules/@aws-sdk
    while read -r package; do
        ln -s "$ROOT/bindings/node/test/node_modules/$package" "node_modules/$package"
    done < <(grep -oP 'npm install \K@aws-sdk/[\w-]+' "$ROOT/$1")
    block "$2" "$1" >"$(grep -oP 'Save (this|it) as .\K\w+\.mjs' "$ROOT/$1")"
}

# examples_run: each prints what it should, and leaves the lock released.
examples_run() {
    quick_start bindings/node/README.md 'import { FailOpen }'
    [ "$(node first.mjs)" = 'token 1' ]
    sed 's/require("dynamodb-lock-client")/require("ddblock")/; s/"mylocks"/"id"/; s/"my-locks"/"locks"/' \
        "$ROOT/examples/npm_program.js" >moved.js
    [ "$(NODE_PATH=$ROOT/test/support/npm/node_modules node moved.js)" = 'writing with token 2' ]
    rm -r node_modules/@aws-sdk # this example needs none of it
    cp "$ROOT/examples/first_lock.mjs" first.mjs
    [ "$(node first.mjs)" = 'token 1' ]
    echo 'await commit(lock, [{ Put: { TableName: "reports", Item: { id: { S: "a" } } } }]); console.log("committed");' >commit.txt
    sed -i 's/{ FailOpen }/{ FailOpen, commit }/; /fencingToken/r commit.txt' first.mjs
    [ "$(node first.mjs)" = $'token 2\ncommitted' ]
}

@test "from a clone, as the package's README says" {
    grep -qxF '$ npm pack ../ddblock' "$ROOT/bindings/node/README.md"
    npm pack --silent "$ROOT"
    local tarball
    tarball=$(echo ddblock-*.tgz)
    [ "$(grep -oh 'ddblock-[0-9.]*tgz' "$ROOT/bindings/node/README.md" | sort -u)" = "$tarball" ]
    eval "$(sed -n 's/^\$ \(npm pkg \)/\1/p' "$ROOT/bindings/node/README.md")"
    [ "$(node -p 'JSON.stringify(require("./package.json").allowScripts)')" = "{\"file:$tarball\":true}" ]
    install_from "$(sed -n 's/^\$ npm install \(\.\/ddblock-.*\)/\1/p' "$ROOT/bindings/node/README.md")"
    is_hardened node_modules/ddblock/bindings/node/build/ddblock.node
    examples_run
}

@test "the addon's hardening suits the compiler" {
    local x86='cc -U_FORTIFY_SOURCE -D__x86_64__' other='cc -U_FORTIFY_SOURCE -U__x86_64__'
    [ "$(flags_with CC="$x86")" = ' -fcf-protection -D_FORTIFY_SOURCE=2' ]
    [ "$(flags_with CC="$x86" CFLAGS=-O0)" = ' -fcf-protection' ]
    [ "$(flags_with CC="$other")" = ' -D_FORTIFY_SOURCE=2' ]
    [ "$(flags_with CC="$other -D_FORTIFY_SOURCE=3")" = ' -D_FORTIFY_SOURCE=3' ]
}

@test "from git" {
    git -C "$ROOT" rev-parse HEAD || skip "no checkout of git"
    install_from "git+file://$(git -C "$ROOT" rev-parse --show-toplevel)#$(git -C "$ROOT" rev-parse HEAD)"
    examples_run
}

@test "the directory bindings/node by itself, packed" {
    npm pack --silent "$ROOT/bindings/node"
    tar -tzf ddblock-*.tgz >list
    grep -q '^package/ddblock/src/ddblock_lock.c$' list
    grep -q '^package/ddblock/src/hardening.mk$' list
    grep -q '^package/lib/own-client/poll.js$' list
    [ ! -e "$ROOT/bindings/node/ddblock" ]
}

@test "what is missing is named, with the packages to install" {
    run env PKG_CONFIG=false CC=false node "$ROOT/bindings/node/install.js"
    echo "$output"
    [ "$status" -eq 1 ]
    [[ $output == *"Missing: a C compiler, pkg-config, libcurl 7.74 or later, OpenSSL 3.0 or later, SQLite 3.34 or later."* ]]
    [[ $output == *"apt-get install gcc libc6-dev pkg-config libcurl4-openssl-dev libssl-dev libsqlite3-dev"* ]]
    [[ $output == *"--ignore-scripts"* ]]
    # The same versions as CMake asks for.
    for needed in libcurl libssl sqlite3; do
        version=$(sed -n "s/.*\"$needed >= \([0-9.]*\)\".*/\1/p" "$ROOT/cmake/dependencies.cmake")
        grep -q "\"$needed >= $version\"" "$ROOT/bindings/node/install.js"
    done
}

@test "CC and PKG_CONFIG may have a launcher, as in \"ccache gcc\"" {
    mkdir bin
    ln -s "$(type -P true)" bin/make
    PATH=$PWD/bin:$PATH CC='env cc' PKG_CONFIG='env pkg-config' node "$ROOT/bindings/node/install.js"
    PATH=$PWD/bin:$PATH CC='env no-such-compiler' run -1 node "$ROOT/bindings/node/install.js"
    [[ $output == *'Missing: a C compiler.'* ]]
}

@test "without an addon: mocks work, and the message helps" {
    cp -r "$ROOT/bindings/node/lib" "$ROOT/bindings/node/package.json" .
    run node -e '
        const { FailOpen } = require("./lib");
        const config = { lockTable: "locks", partitionKey: "id", leaseDurationMs: 1e4 };
        const mock = { get: (_, done) => done(null, {}), put: (_, done) => done(), delete() {} };
        new FailOpen({ ...config, dynamodb: mock }).acquireLock("a", (error, lock) => console.log(lock.fencingToken));
        new FailOpen({ ...config, dynamodb: {} });'
    [ "$status" -eq 1 ]
    [[ $output == "1"* ]]
    [[ $output == *"npm rebuild ddblock"* ]]
}
