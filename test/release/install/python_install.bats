#!/usr/bin/env bats
# python_install.bats - pip builds the last commit in a fresh environment, and the documents' examples run there.

load python

# "pip install git+URL" takes the same two steps.
@test "from a clone, as the package's README says" {
    python_setup
    git -C "$ROOT" rev-parse HEAD || skip 'no checkout of git'
    git clone --quiet "$ROOT" clone
    grep -qxF '$ pip install .' "$ROOT/bindings/python/README.md"
    (cd clone && bash -ec "$(sed -n '/^## Install/,/^## /s/^\$ //p' bindings/python/README.md)")
    [ -z "$(git -C clone status --porcelain)" ]
    rm -rf clone/* # leaves .venv
    examples_run clone/.venv/bin
    clone/.venv/bin/pip show --files ddblock >files
    grep -q 'ddblock/py.typed' files
    grep -qx 'Requires: *' files
    run ! grep -E '^  .*(test/|/man/|\.[ha]$)' files
}

# Nothing here can run those systems, so the build backend is only told that it is on one.
@test "on macOS and Windows, pip fetches Zig, and the package declares the licences of its runtimes" {
    local platform
    cd "$ROOT"
    for platform in linux darwin win32; do
        build/venv/backend/bin/python -c "if True:
            import platform, sys, sysconfig, scikit_build_core.build as backend, scikit_build_core.build.wheel
            sysconfig.get_config_vars() # while it can still find them
            sys.platform = '$platform'
            platform.mac_ver = lambda: ('14.0', (), 'arm64')
            print('Build-Requires:', *backend.get_requires_for_build_wheel())
            backend.prepare_metadata_for_build_wheel('$BATS_TEST_TMPDIR/$platform', {'wheel.cmake': 'false'})" \
            >"$BATS_TEST_TMPDIR/$platform.log"
    done
    cd "$BATS_TEST_TMPDIR"
    grep -x 'Build-Requires:' linux.log
    [ "$(grep -cw "$(grep ^ziglang== "$ROOT/scripts/lib/requirements/wheel.txt")" {darwin,win32}.log)" = $'darwin.log:1\nwin32.log:1' ]
    [ "$(licenses_of linux)" = 'MIT LICENSE' ]
    [ "$(licenses_of darwin)" = 'MIT LICENSE zig/LICENSE' ]
    [ "$(licenses_of win32)" = 'MIT AND ZPL-2.1 LICENSE mingw-w64/COPYING zig/LICENSE' ]
    run -1 grep ^Requires-Dist ./*/*/METADATA
}

# licenses_of DIRECTORY
licenses_of() {
    sed -n 's|bindings/python/portable/licenses/||; s/^License-[A-Za-z]*: //p' "$1"/*/METADATA | xargs
}
