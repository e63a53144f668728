#!/usr/bin/env bats
# scope.bats - in_scope of scripts/lib.sh gives each check either to CI or to ".ci/run rest".

load ../support/common

setup() {
    . "$ROOT/scripts/lib.sh"
    cd "$BATS_TEST_TMPDIR"
    mkdir -p test/last_release
    touch same edited removed
    git init -q
    commit
    echo "set(last_release $(git rev-parse --short HEAD))" >test/last_release/CMakeLists.txt
    echo more | tee edited added
    rm removed
    commit
    touch untracked
}

commit() {
    git add --all
    git -c user.name=test -c user.email=test@example.com -c commit.gpgsign=false commit -qm change
}

# is_only_in SCOPE PATH…: and in a run without a scope.
is_only_in() {
    local scope found=''
    for scope in changed unchanged; do
        ! DDBLOCK_TEST_SCOPE=$scope in_scope "${@:2}" || found+=$scope
    done
    [ "$found" = "$1" ] && DDBLOCK_TEST_SCOPE='' in_scope "${@:2}"
}

@test "CI leaves a check out only if all of its files are as in the last release" {
    is_only_in unchanged same
    is_only_in changed
    for file in edited removed added untracked; do
        is_only_in changed same "$file"
    done
}

@test "without the last release's commit, CI runs everything" {
    echo 'set(last_release 0123abcd)' >test/last_release/CMakeLists.txt
    is_only_in changed same
    rm -rf .git
    is_only_in changed same
}
