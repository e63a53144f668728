#!/usr/bin/env bats
# python_glibc.bats - the wheel can be built for an old glibc.

load ../../support/common

# scripts/release takes too long for this set, but fails on a function that glibc 2.17 lacks.
@test "every newer function of glibc has a stand-in for the wheel" {
    # These are old, and got new versions when they moved into libc.
    local moved='^(__.*|dl(addr1?|error|open|sym)|[fl]?stat|mknod|pthread_(condattr_setclock|create|detach|join|once|rwlock_.*|sigmask))$'
    local name names
    need_release_build
    names=$(nm --dynamic --undefined-only "$DDBLOCK_RELEASE" | sed -En 's/.* (.*)@GLIBC_2\.(1[89]|[2-9][0-9])$/\1/p')
    [ -n "$names" ]
    for name in $names; do
        echo "$name"
        [[ $name =~ $moved ]] || grep -qw "$name" "$ROOT/src/base/libc.h"
    done
}
