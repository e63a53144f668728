#!/usr/bin/env bats
# portable.bats - the wheels of dist/ for macOS and Windows. test/release/wine/wine.sh runs the one for Windows.

load ../../support/common
load ../install/portable_wheels

# need_wheel PLATFORM
need_wheel() {
    compgen -G "$ROOT/dist/*-$1.whl" || skip 'scripts/release has not built it'
}

@test "macOS on Apple silicon" {
    need_wheel macosx_11_0_arm64
    is_for_macos "$ROOT/dist" arm64
}

@test "macOS on Intel" {
    need_wheel macosx_11_0_x86_64
    is_for_macos "$ROOT/dist" x86_64
}

@test "Windows" {
    need_wheel win_amd64
    is_for_windows "$ROOT/dist"
}
