#!/usr/bin/env bats
# python_systems.bats - scripts/release builds the last commit's wheels for macOS and Windows, without a warning.

load ../../support/common
load portable_wheels

setup_file() {
    git -C "$ROOT" rev-parse HEAD || skip 'no checkout of git'
    git clone --quiet "$ROOT" "$BATS_FILE_TMPDIR/clone"
    cd "$BATS_FILE_TMPDIR/clone" || exit
    mkdir -p build "$ROOT/build/cache/zig"
    ln -s "$ROOT"/build/{venv,cache} build
    scripts/release portable
    export DIST=$PWD/dist
}

@test "the compiler has no warnings" {
    local logs=("$DIST"/../build/log/Building-the-wheel-for-*.log)
    [ ${#logs[@]} -eq 3 ]
    run -1 grep -i 'warning:' "${logs[@]}"
}

@test "macOS on Apple silicon" {
    is_for_macos "$DIST" arm64
}

@test "macOS on Intel" {
    is_for_macos "$DIST" x86_64
}

# The real backend names the wheel while Python claims to be on macOS 26. Nothing is compiled.
@test "a wheel that is built on a new Mac is named for macOS 11" {
    cd "$DIST/.."
    build/venv/backend/bin/python - "$BATS_TEST_TMPDIR" <<'END'
import platform, sys, sysconfig
import scikit_build_core.build.wheel

sysconfig.get_config_vars()  # It could not load them for another system.
sys.platform, platform.system = "darwin", lambda: "Darwin"
platform.machine, platform.mac_ver = lambda: machine, lambda: ("26.2", ("", "", ""), machine)
for machine in "arm64", "x86_64":
    name = scikit_build_core.build.build_wheel(sys.argv[1], {"wheel.cmake": "false", "wheel.platlib": "true"})
    assert name.endswith(f"-macosx_11_0_{machine}.whl"), name
END
}

@test "Windows" {
    is_for_windows "$DIST"
}
