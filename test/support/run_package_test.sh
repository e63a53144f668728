#!/usr/bin/env bash
# run_package_test.sh BUILD FILE [portable]: runs a test file of Node.js or pytest on that build's package, or on Python's
# portable one. Exits with 77 if it is skipped.
set -euo pipefail

root=$(realpath "${0%/*}/../..") build=$1 file=$2 variant=${3-}
. "$root/test/support/environment.sh"
export ASAN_OPTIONS=detect_leaks=0 # both interpreters have leaks of their own

skip() {
    echo "SKIPPED $1"
    exit 77
}

# find_sanitizer LIBRARY: sets $runtime to that of the library's sanitizer, if any. The interpreter must load it first.
find_sanitizer() {
    [ -e "$1" ] || skip "$1 is not built"
    runtime=$(ldd "$1" | awk '/lib[at]san/ { print $3 }')
}

run_node() {
    export DDBLOCK_NODE_PACKAGE=$build/bindings/node
    export TSAN_OPTIONS=${TSAN_OPTIONS-}:ignore_noninstrumented_modules=1 # it cannot see the atomics of V8 and libuv
    find_sanitizer "$DDBLOCK_NODE_PACKAGE/build/ddblock.node"
    "$root/test/support/run_suite.sh" "$file" "LD_PRELOAD=$runtime" # bash itself crashes with ThreadSanitizer's
}

# run_pytest VENV
run_pytest() {
    local venv=$root/build/venv/$1 status=0
    [ -e "$venv/installed.txt" ] || skip "scripts/test has not installed $venv"
    export PYTHONPATH=$build/bindings/python${variant:+/$variant}
    cd "$root"
    find_sanitizer "$PYTHONPATH/ddblock/libddblock.so"
    [[ $runtime != *libasan* ]] || export PYTHONMALLOC=malloc # C writes to futexes and structs in Python's objects
    LD_PRELOAD=$runtime "$venv/bin/pytest" -v -ra -c pyproject.toml --basetemp "${TMPDIR:-/tmp}/pytest.$$" "$file" || status=$?
    [ "$status" -ne 5 ] || echo "$file has no case whose name contains \"${DDBLOCK_TEST_CASE-}\""
    return "$status"
}

[ -n "${DDBLOCK_TEST_DYNAMODB_ENDPOINT-}" ] || skip 'there is no emulator: see test/support/emulators.js'
case $file in
*.js) run_node ;;
*/python/test/release/*) PYTHONPYCACHEPREFIX=$root/build/cache/python run_pytest frameworks ;;
*) run_pytest test ;;
esac </dev/null
