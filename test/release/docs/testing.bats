#!/usr/bin/env bats
# testing.bats - the examples of the pages on testing that need no emulator. The one here stands in for the real table,
# which they must leave alone. testing_commits.bats has the rest.

load ../../docs/helpers

setup() {
    need_release_build
    without_configuration
    install_tool
    use_own_account
    PYTHON=$ROOT/build/venv/test/bin/python
    export PYTHONPATH=$RELEASE_BUILD/bindings/python
    mkdir node_modules
    ln -s "$RELEASE_BUILD/bindings/node" node_modules/ddblock
}

@test "Python's test leaves the table alone, and fails if the work does not stop" {
    local name
    ddblock table create locks
    for name in app conftest test_app; do
        block docs/python/testing.md "^# $name.py" python >"$name.py"
    done
    "$PYTHON" -m pytest -q
    [[ $(ddblock show --table locks report-sales) == *'no item'* ]]
    sed -i '/check()/d' app.py
    run -1 "$PYTHON" -m pytest -q
}

@test "Python's stores are shared by table, and keep the program's lease" {
    block docs/python/testing.md '^# conftest.py' python >conftest.py
    "$PYTHON" - <<'PYTHON'
import conftest, ddblock

with ddblock.dynamodb("locks", lease=600, region="eu-north-1", session=None).lock("a") as held:
    assert held.remaining > 300
    assert ddblock.dynamodb(table="locks").lock("a").try_acquire() is None
    assert ddblock.dynamodb("others").lock("a").try_acquire() is not None
PYTHON
}

@test "Node.js" {
    block docs/node/testing.md node:test js >report.test.mjs
    node --test
    sed -i '/throwIfAborted/d' report.test.mjs
    run -1 node --test
}

@test "Jest's test passes only because it replaces commit" {
    local jest=("$ROOT/bindings/node/test/node_modules/.bin/jest" --config '{"transform": {}, "testTimeout": 60000}')
    block docs/node/testing.md '^// save.test.js' js >save.test.js
    "${jest[@]}"
    sed -i '/^jest.mock/d' save.test.js
    run -1 "${jest[@]}"
    [[ $output == *'commit needs a lock in a table'* ]]
}
