#!/usr/bin/env bats
# install.bats - the commands with which docs/operations/packaging.md installs the files of dist/ work as they stand.

load helpers

setup() {
    use_npm_registry
    [ -x "$ROOT/dist/ddblock-linux-$(uname -m)" ] || skip 'scripts/release has built nothing'
    cd "$BATS_TEST_TMPDIR" || exit
    ln -s "$ROOT" ddblock
    mkdir -p own/bin
    cd own || exit
}

teardown() {
    stop_front
}

# follow PART: runs the commands after "scripts/release PART", to the end of their block.
follow() {
    awk -v from="scripts/release $1$" '/^```/ && on { exit } on { print substr($0, 3) } $0 ~ from { on = 1 }' "$ROOT/docs/operations/packaging.md" |
        sed 's#/usr/local/bin#bin#' >commands
    bash -e commands
}

@test "the tool" {
    ln -s "$ROOT/dist" dist
    follow tool
    [ "$(bin/ddblock run --file locks hello -- printenv DDBLOCK_FENCING_TOKEN)" = 1 ]
}

# Also as on a colleague's machine, with the committed files alone.
installs_for_node() {
    echo '{}' >package.json
    export npm_config_audit=false npm_config_cache=$PWD/cache
    CC=false follow npm
    node_takes_a_lock
    rm -r node_modules cache ../ddblock
    CC=false npm ci
    node_takes_a_lock
}

@test "the wheel, with this system's pip and with the newest" {
    CC=false follow wheel
    python_takes_a_lock .venv/bin/python
    .venv/bin/pip install --upgrade pip
    .venv/bin/pip uninstall --yes ddblock
    echo "# $(.venv/bin/pip --version | cut -d ' ' -f 1,2)" >&3
    CC=false follow wheel
    python_takes_a_lock .venv/bin/python
}

@test "the requirements with markers name both wheels, and choose this machine's" {
    ln -s "$ROOT/dist" vendor
    grep '^\./vendor/' "$ROOT/docs/operations/packaging.md" >requirements
    [ "$(grep -cE '2014_(\w+)\.manylinux_2_17_\1\.whl .* platform_machine == "\1"$' requirements)" -eq 2 ]
    python3 -m venv .venv
    CC=false .venv/bin/pip install -r requirements
    python_takes_a_lock .venv/bin/python
}

@test "uv's table names the same wheels, and its lock file works in another directory" {
    mkdir vendor
    cp "$ROOT"/dist/*.whl vendor
    printf '%s\n' '[project]' 'name = "own"' 'version = "1"' 'requires-python = ">=3.9"' 'dependencies = ["ddblock"]' >pyproject.toml
    sed -n '/^\[tool\.uv/,/^]/p' "$ROOT/docs/operations/packaging.md" >>pyproject.toml
    grep -o 'vendor/.*whl' pyproject.toml >wheels
    diff wheels <(grep -oP '^\./\Kvendor/.*whl' "$ROOT/docs/operations/packaging.md")
    xargs ls <wheels || skip 'uv reads every wheel, and scripts/release has built only some'
    python3 -m venv ../uv
    ../uv/bin/pip install uv
    export UV_OFFLINE=1 UV_NO_CACHE=1
    ../uv/bin/uv lock
    mv ../own ../colleague
    cd ../colleague
    ../uv/bin/uv sync --locked
    python_takes_a_lock .venv/bin/python
}

@test "the npm package, with this system's npm" {
    installs_for_node
}

@test "the npm package, with the newest npm and Node.js" {
    use_node latest latest
    installs_for_node
    # As on Alpine, where the addon is compiled: bindings/node/README.md.
    rm -r node_modules/ddblock/bindings/node/prebuilt
    npm pkg set --json "allowScripts[$(node -p 'require("./package.json").dependencies.ddblock')]=true"
    npm rebuild ddblock
    node_takes_a_lock
}
