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
@test "on macOS and Windows, the build fails with one sentence" {
    cd "$BATS_TEST_TMPDIR"
    python3 -m venv venv
    venv/bin/pip install scikit-build-core
    cd "$ROOT"
    for platform in darwin win32; do
        run "$BATS_TEST_TMPDIR/venv/bin/python" -c "if True:
            import sys, scikit_build_core.build.wheel
            sys.platform = '$platform'
            scikit_build_core.build.prepare_metadata_for_build_wheel('$BATS_TEST_TMPDIR')"
        [ "$status" -ne 0 ]
        [[ $output == 'ddblock runs only on Linux: '*'; sys_platform == "linux"' ]]
    done
}
