#!/usr/bin/env bats
# guides.bats - follows the guides for Python and Node.js in cmd.exe, with the emulator on Windows too. test/release/wine/wine.sh runs it.

load ../../docs/helpers

WINDOWS=$ROOT/test/release/wine/windows.sh
PYTHON_GUIDE=bindings/python/README.md
NODE_GUIDE=bindings/node/README.md

# Each case has its own emulator, in a process group, since Wine does not keep a child below its parent.
setup() {
    unset "${!AWS_@}"
    mkdir "$BATS_TEST_TMPDIR/my project"
    cd "$BATS_TEST_TMPDIR/my project" || exit
    port=$(free_port)
    setsid "$WINDOWS" "$ROOT/build/wine/venv/ministack/Scripts/python.exe" "$ROOT/scripts/emulator.py" "$port" \
        >../emulator.log 2>&1 3>&- &
    emulator=$!
    wait_until grep -q '^set ' ../emulator.log || { tail --verbose --lines 50 ../emulator.log && false; }
    terminal=('@echo off' "$(grep '^set ' ../emulator.log)")
}

teardown() {
    kill -KILL -- "-$emulator"
    wait "$emulator" 2>/dev/null || true
}

# types LINE: prints what that line prints in the terminal, and returns its status.
types() {
    local status=0
    printf '%s\r\n' "${terminal[@]}" "$1" >../line.cmd
    printf '%s\r\n' '@call ..\line.cmd >..\line.log 2>&1' >../terminal.cmd
    "$WINDOWS" cmd /c '..\terminal.cmd' || status=$?
    sed 's/\r$//' ../line.log
    return "$status"
}

# quoted DOCUMENT START: the first command in its text that begins like that.
quoted() {
    grep -m 1 -oP "\`\\K\\Q$2\\E[^\`]*" "$ROOT/$1" | head -n 1 | grep .
}

# passes COUNT: pytest passes so many cases.
passes() {
    run -0 types pytest
    [[ $output == *" $1 passed"* ]]
}

# Follows the guide for Python until it has a table and first.py.
begin_with_python() {
    export PIP_CONFIG_FILE=nul PIP_NO_INDEX=1 PIP_NO_COMPILE=1 PIP_FIND_LINKS=Z:$ROOT/build/windows/index
    cp "$ROOT"/build/windows/*.whl .
    types 'python -m venv .venv'
    terminal+=("call $(quoted $PYTHON_GUIDE .venv)")
    types "pip install $(echo ./*.whl)"
    types "$(quoted $PYTHON_GUIDE 'python -c')"
    block $PYTHON_GUIDE invoice python >first.py
}

@test "Python, from the wheel to its test on the emulator, on moto and in memory" {
    begin_with_python
    run -0 types 'python first.py'
    [ "$output" = 'token 1' ]

    types "$(quoted $PYTHON_GUIDE 'pip install "boto3')"
    block $PYTHON_GUIDE '^# stock.py' python >stock.py
    block $PYTHON_GUIDE 'python3 stock.py' | sed s/python3/python/ >shown
    diff <(grep -v '^\$' shown) <(sed -n 's/^\$ //p' shown | while read -r line; do types "$line"; done)

    types 'pip install pytest'
    block docs/python/testing.md '^# test_stock.py' python >test_stock.py
    block docs/python/testing.md '^# conftest.py, for an emulator' python | sed "s/\b800[01]\b/$port/" >conftest.py
    passes 3

    unset 'terminal[1]' # The other set-ups need no variables.
    types "$(quoted docs/python/testing.md 'pip install "moto')"
    block docs/python/testing.md '^# conftest.py, for moto' python >conftest.py
    passes 3

    rm test_stock.py
    block docs/python/testing.md '^# app.py' python >app.py
    block docs/python/testing.md '^# conftest.py, which' python >conftest.py
    block docs/python/testing.md '^# test_app.py' python >test_app.py
    passes 1
}

@test "PyInstaller makes a program that takes a lock without the package" {
    begin_with_python
    types 'pip install pyinstaller'
    types 'pyinstaller first.py'
    rm -r .venv
    unset 'terminal[2]'
    run -0 types 'dist\first\first.exe'
    [ "$output" = 'token 1' ]
}

# Wine may not reach the registry, so Linux installs the other packages, in their versions for Windows.
install_for_windows() {
    use_npm_registry
    # shellcheck disable=SC2086 # the words of a command
    node "$ROOT/build/wine/windows/node_modules/npm/bin/npm-cli.js" ${1#npm } --os=win32 --cpu=x64 --ignore-scripts --no-bin-links
}

@test "Node.js, from a clone to its test and its bundle" {
    local line
    export npm_config_{audit,fund,update_notifier}=false npm_config_loglevel=warn
    mkdir ../ddblock
    git -C "$ROOT" ls-files -z | tar -C "$ROOT" --null --files-from - -c | tar -x -C ../ddblock
    echo '{}' >package.json
    # ddblock goes first, because Wine's npm would ask the registry about packages that are already installed.
    { block $NODE_GUIDE 'npm pack' && block $NODE_GUIDE 'npm install @aws-sdk'; } | sed 's/^\$ //' >shown
    while read -r line; do
        if [[ $line == *ddblock* ]]; then types "$line"; else install_for_windows "$line"; fi </dev/null
    done <shown
    grep -F '"file:ddblock-' package.json | grep true
    types 'npm rebuild --ignore-scripts' # It writes the commands that npx runs.
    sed -i 's/^endLocal & goto #_undefined_# .* & "%_prog%"/node/' node_modules/.bin/*.cmd # In Wine 8, that trick ends the file.

    block $NODE_GUIDE createTable js >first.mjs
    run -0 types 'node first.mjs'
    grep -x 'token 1' <<<"$output"

    block $NODE_GUIDE '^// stock.ts' ts >stock.ts
    block docs/node/testing.md '^// stock.test.ts' ts | with_port >stock.test.ts
    run -0 types "$(quoted docs/node/testing.md 'npx vitest') --no-color --testTimeout 60000"
    [[ $output == *'3 passed'* ]]

    block $NODE_GUIDE 'npx esbuild' | sed -n 's/^\$ //p' >shown
    types "$(grep ^npx shown)"
    types "$(quoted $NODE_GUIDE xcopy)"
    rm -r node_modules/ddblock
    run -0 types "$(grep ^node shown)"
    grep -x reserved <<<"$output"
}
