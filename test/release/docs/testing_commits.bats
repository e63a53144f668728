#!/usr/bin/env bats
# testing_commits.bats - the manual's tests of commits in Python and Node.js, on the emulator that docs/install.md starts.
# A program gets only the variables, imports and tables that its page gives it.

load ../../docs/helpers

# The lines of docs/install.md that start the emulator, with a free port.
emulator_lines() {
    block docs/install.md ministack sh | sed "s/\b8001\b/$PORT/"
}

# Runs a test script that begins with the page's lines, and ends once teardown_file has made the file "end".
setup_file() {
    need_emulator # so ministack is installed
    install_library
    cd "$BATS_FILE_TMPDIR" || exit
    PORT=$(free_port)
    "$ROOT/test/support/ministack.sh" "$PORT" . true # It fails where ministack would run scripts.
    ln -s "$ROOT/build/venv/ministack" emulator # in place of the download
    sh -ec "$(emulator_lines | sed '/pip install/d')
            touch ready; until [ -e end ]; do sleep 0.5; done" 3>&- &
    export PORT SCRIPT=$!
    wait_until test -e ready
}

teardown_file() {
    touch "$BATS_FILE_TMPDIR/end"
    [ -z "${SCRIPT-}" ] || wait "$SCRIPT"
}

# The shell has neither keys nor a region, and its endpoint is another emulator, which stands in for AWS.
setup() {
    need_release_build
    without_configuration
    unset AWS_REGION AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY
    export AWS_ENDPOINT_URL_DYNAMODB=$DDBLOCK_TEST_DYNALITE_ENDPOINT
}

# settings: the variables that standard input sets, except those that differ between runs.
settings() {
    grep -oE '[A-Z_]+=\S*' | grep -vE '^(GATEWAY_PORT|TMPDIR)=' | sed 's/^\(LD_LIBRARY_PATH\)=.*/\1/' | sort
}

@test "the lines start our version of ministack, with our settings" {
    grep -qxF "$(emulator_lines | grep -o 'ministack==.*')" "$ROOT/scripts/lib/requirements/ministack.txt"
    diff <(emulator_lines | grep -A 1 'env -i' | settings) <("$ROOT/test/support/ministack.sh" 1 . env | settings)
}

@test "Python's guide can be followed without a clone, whatever the reader's region is" {
    export PYTHONPATH=$RELEASE_BUILD/bindings/python PATH=$ROOT/build/venv/test/bin:$PATH AWS_REGION=eu-west-1
    eval "$(emulator_lines | grep ^export)"
    eval "$(grep -o 'export AWS_REGION=[a-z0-9-]*' "$ROOT/docs/install.md")"
    eval "$(grep -o 'ddblock table create .*' "$ROOT/bindings/python/README.md")"
    block bindings/python/README.md '^# stock.py' python >stock.py
    block bindings/python/README.md 'python3 stock.py' | does_what_it_shows
}

@test "the tests in Python's guide pass, and notice a receipt that is never found" {
    export PYTHONPATH=$RELEASE_BUILD/bindings/python PATH=$ROOT/build/venv/test/bin:$PATH
    block docs/python/testing.md '^# conftest.py, for an emulator' python | sed "s/\b8001\b/$PORT/" >conftest.py
    block bindings/python/README.md '^# stock.py' python >stock.py
    block docs/python/testing.md '^# test_stock.py' python >test_stock.py
    run -0 pytest
    [[ $output == *' 3 passed'* ]]
    sed -i 's/"id": f"order#/"id": f"misspelt#/' stock.py
    run -1 pytest
    [[ $output == *' 1 failed, 2 passed'* ]]
}

# follow_node_guide PART…: installs those parts of the package, saves the guide's programs, and runs the first.
follow_node_guide() {
    local guide=bindings/node/README.md
    modules=$ROOT/bindings/node/test/node_modules
    [ -e "$modules" ] || skip "the npm packages of bindings/node/test are not installed"
    mkdir -p node_modules/ddblock
    ln -s "$modules"/{@aws-sdk,@types,vitest} node_modules/
    cp -R "${@/#/$RELEASE_BUILD/bindings/node/}" "$ROOT/bindings/node/index.d.ts" node_modules/ddblock/
    block $guide createTable js >first.mjs
    block $guide '^// stock.ts' ts >stock.ts
    block docs/node/testing.md '^// stock.test.ts' ts | sed "s/\b8000\b/$PORT/" >stock.test.ts
    (eval "$(emulator_lines | grep ^export)" && node first.mjs)
}

@test "the test in Node.js's guide passes without the addon" {
    follow_node_guide lib package.json
    run -0 "$modules/.bin/vitest" run --testTimeout 60000
    [[ $output == *'3 passed'* && $output == *'cannot load its addon'* ]]
}

@test "the test in Node.js's guide compiles and passes, and notices a receipt that is not read" {
    follow_node_guide build lib package.json
    "$modules/.bin/tsc" --strict --noEmit --skipLibCheck --target es2022 --module preserve --types node stock.test.ts
    run -0 "$modules/.bin/vitest" run --testTimeout 60000
    [[ $output == *'3 passed'* && $output != *DdblockWarning* ]]
    sed -i '/if (receipt)/d' stock.ts
    run -1 "$modules/.bin/vitest" run --testTimeout 60000
    [[ $output == *'1 failed'*'2 passed'* ]]
}
