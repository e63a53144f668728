#!/usr/bin/env bats
# demo.bats - runs both forms of scripts/demo in a copy of the project, whose programs a test can replace.

load ../../docs/helpers

setup() {
    cd "$BATS_TEST_TMPDIR"
    mkdir -p build/release/{cli,examples} test/support tmp
    cp -r "$ROOT"/{scripts,examples} .
    ln -s "$ROOT/test/support/npm" test/support
    ln -s "$DDBLOCK" build/release/cli
    ln -s "$BUILD"/examples/example_{first_lock_in_file,table,holder} build/release/examples
    DEMO=(env "TMPDIR=$PWD/tmp" scripts/demo --built)
    pids=()
}

teardown() {
    kill "${pids[@]}" 2>/dev/null || true
    # shellcheck disable=SC2046 # into words
    kill -KILL $(processes) 2>/dev/null || true
}

# Prints the ids of the processes that the demo has started, which have their home in tmp.
processes() {
    grep -lsazF "HOME=$(realpath "$BATS_TEST_TMPDIR")/tmp/" /proc/[0-9]*/environ | cut -d / -f 3
}

nothing_is_left() {
    [ -z "$(processes)$(ls -A tmp)" ]
}

# replace PROGRAM SCRIPT: the demo runs this script instead. It finds the program in $real.
replace() {
    mv "build/release/$1"{,.real}
    printf '#!/bin/bash\nreal=$0.real\n%s\n' "$2" >"build/release/$1"
    chmod +x "build/release/$1"
}

# fails_with PATTERN OPTION…
fails_with() {
    run -1 "${DEMO[@]}" "${@:2}"
    [[ $output == *'demo: '$1* ]]
    nothing_is_left
}

# Points every setting at a listener on this machine, which creates the file "reached" if anybody connects.
use_hostile_settings() {
    node -e 'net.createServer(socket => { fs.writeFileSync("reached", ""); socket.destroy(); })
        .listen(0, "127.0.0.1", function () { console.log("http://127.0.0.1:" + this.address().port); })' >url 3>&- &
    pids+=($!)
    wait_until test -s url
    mkdir -p home/{.aws,.config/ddblock}
    printf 'endpoint = %s\nfail-closed = yes\n' "$(<url)" >home/.config/ddblock/config
    for profile in default 'profile work'; do
        printf '[%s]\nendpoint_url = %s\ncredential_process = touch %s/reached\n' "$profile" "$(<url)" "$PWD"
    done >home/.aws/config
    export HOME=$PWD/home XDG_CONFIG_HOME=$PWD/home/.config DDBLOCK_CONFIG=$PWD/home/.config/ddblock/config
    export {AWS,DDBLOCK}_PROFILE=work AWS_CONFIG_FILE=$HOME/.aws/config AWS_SDK_LOAD_CONFIG=1 DDBLOCK_TABLE=production
    for name in DDBLOCK_ENDPOINT AWS_{ENDPOINT_URL{,_DYNAMODB},EC2_METADATA_SERVICE_ENDPOINT} {http,https,all}_proxy; do
        export "$name=$(<url)"
    done
    unset no_proxy NO_PROXY
}

# interrupt_at TEXT OPTION…: once the demo has printed the text, sends SIGINT to its process group, as ^C does. With
# SIGNAL, it sends that signal to the script alone.
interrupt_at() {
    local status=0
    setsid env --default-signal=INT,HUP "${DEMO[@]}" "${@:2}" >log 2>&1 3>&- &
    pids+=($!)
    wait_until grep -qs "$1" log
    [ -n "$(processes)" ]
    if [ -n "${SIGNAL-}" ]; then kill "-$SIGNAL" $!; else kill -INT -- "-$!"; fi
    wait_until test ! -e /proc/$!
    wait $! || status=$?
    cat log && rm log
    [ "$status" -eq $((128 + $(kill -l "${SIGNAL-INT}"))) ]
    nothing_is_left
}

@test "the plain demo needs no Node.js, ignores the user's settings, and ends by naming --table" {
    use_hostile_settings
    rm test/support/npm
    mkdir bin
    ln -s "$(type -P false)" bin/node
    PATH=$PWD/bin:$PATH run -0 "${DEMO[@]}"
    [[ $output == *'C | step 3'*'kill -KILL'*'carol | working with token 3'*'scripts/demo --table' ]]
    [ ! -e reached ]
    nothing_is_left
}

@test "--table reaches only its own emulator, whatever the user's settings say" {
    use_hostile_settings
    run -0 "${DEMO[@]}" --table
    [[ $output == *'C | error event'*'npm | holds the lock with token 4'*'alice | write with token 5: refused'* ]]
    [ "$(wc -l <<<"$output")" -le 60 ]
    [ ! -e reached ]
    nothing_is_left
}

@test "^C leaves nothing of the plain demo" {
    interrupt_at 'bob |'
}

@test "^C leaves nothing of --table, not even the suspended holder" {
    interrupt_at 'bob | asks' --table
}

@test "a signal during the wait for a line leaves nothing" {
    replace examples/example_table 'echo acquired the fail-closed lock; exec sleep infinity'
    for SIGNAL in INT TERM HUP; do
        interrupt_at 'C | acquired' --table
    done
}

@test "a program that prints the right lines but fails, fails the demo" {
    replace examples/example_first_lock_in_file '"$real" "$@"; exit 3'
    fails_with 'C should have exited with status 0, not 3'
}

@test "a waiter that does not wait fails the demo" {
    replace cli/ddblock '[[ $* == *--quiet* ]] || exec "$real" "$@"; echo working with token 3'
    fails_with 'carol should have waited'
}

@test "a token that does not increase fails the demo" {
    replace examples/example_table 'exec "$real" "$@" > >(sed -u "s/token 2/token 1/")'
    fails_with 'C should have printed*token 2' --table
}

@test "an emulator that does not start fails the demo before any request" {
    rm test/support/npm
    mkdir -p build/demo/node_modules
    echo 'throw new Error("broken")' >build/demo/node_modules/dynalite.js
    fails_with 'dynalite should have printed*broken' --table
    [[ $output != *'table create'* ]]
}

@test "an unknown option is refused" {
    fails_with usage --tabel
}
