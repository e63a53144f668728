#!/usr/bin/env bats
# soname.bats - test/docs/abi.sh lets the soname change whenever a layout does, and only then. It judges a tiny library here.

load ../../support/common

# make_library SONAME FIELDS [FUNCTION]: builds a library with one public struct, and ddblock_use or that function.
make_library() {
    local function=${3:-'void ddblock_use(ddblock_options *options) {}'}
    echo "typedef struct ddblock_options { $2 } ddblock_options;" >include/tiny.h
    printf '#include "tiny.h"\n%s\n' "$function" >tiny.c
    cc -g -shared -fPIC -Iinclude tiny.c -Wl,-soname,"libddblock.so.$1" -o build/release/src/libddblock.so
}

# Makes a repository in which a release has the soname 1 and these fields.
setup() {
    FIELDS='long first; long second;'
    [[ $(abidw --version) == 'abidw: 2.'* ]] || skip "it needs libabigail 2"
    cd "$BATS_TEST_TMPDIR" || exit
    mkdir -p src include build/release/src test/release/previous
    cp -r "$ROOT/scripts" .
    install -D "$ROOT/test/docs/abi.sh" test/docs/abi.sh
    make_library 1 "$FIELDS"
    # The options of abidw are the script's.
    (
        eval "$(sed -n '/^describe() {/,/^}/p' test/docs/abi.sh)"
        describe build/release/src/libddblock.so >src/ddblock.abi
    )
    git init -q
    git add src
    git -c user.name=Test -c user.email=test@example.invalid commit -qm Release
    echo "set(last_release $(git rev-parse HEAD))" >test/release/previous/CMakeLists.txt
}

# is_refused REASON: neither the check nor --write accepts the library.
is_refused() {
    run -1 test/docs/abi.sh --built
    [[ $output == *"$1"* ]]
    run -1 test/docs/abi.sh --built --write
    [[ $output == *"$1"* ]]
    git diff --quiet src
}

is_accepted_once_recorded() {
    run -1 test/docs/abi.sh --built
    [[ $output == *'test/docs/abi.sh --write'* ]]
    test/docs/abi.sh --built --write
    test/docs/abi.sh --built
}

@test "a field that is added or moved, and a function that is removed, need another soname" {
    make_library 1 "$FIELDS long third;"
    is_refused 'raise the soname'
    make_library 1 'long second; long first;'
    is_refused 'raise the soname'
    make_library 1 "$FIELDS" 'void ddblock_other(ddblock_options *options) {}'
    is_refused 'raise the soname'
}

@test "a new function is recorded, and must not change the soname" {
    local functions='void ddblock_use(ddblock_options *options) {} void ddblock_new(void) {}'
    make_library 2 "$FIELDS" "$functions"
    is_refused 'keep its soname'
    make_library 1 "$FIELDS" "$functions"
    is_accepted_once_recorded
}

@test "one new soname covers all changes until the next release" {
    make_library 2 "$FIELDS long third;"
    is_accepted_once_recorded
    make_library 2 "$FIELDS long third; long fourth;"
    is_accepted_once_recorded
}

@test "without the last release, the library is compared with its record, which cannot be written" {
    echo 'set(last_release 0123abcd)' >test/release/previous/CMakeLists.txt
    test/docs/abi.sh --built
    make_library 1 "$FIELDS long third;"
    run -1 test/docs/abi.sh --built
    run -1 test/docs/abi.sh --built --write
    [[ $output == *'git fetch --unshallow'* ]]
    git diff --quiet src
}

@test "a record in another format is not called a break" {
    sed -i "1s/version='[0-9]*/version='1/" src/ddblock.abi
    run -77 test/docs/abi.sh --built
    [[ $output == *'nothing was compared'* && $output != *breaks* ]]
}
