#!/usr/bin/env bats
# python_versions.bats - first_lock.py and commit.py run in the oldest and the newest Python, with the release's
# wheel and with a build from source. Each interpreter loads its own OpenSSL first. "scripts/release try" unpacks them.

load helpers

LIBRARIES=usr/lib/$(uname -m)-linux-gnu

# The package uses ctypes, so one build serves every Python.
setup_file() {
    local pip=$ROOT/build/venv/backend/bin/pip
    [ -d "$ROOT/build/pythons" ] || skip '"scripts/release try" has unpacked no other Python'
    "$pip" install --no-index --target "$BATS_FILE_TMPDIR/prebuilt" "$ROOT"/dist/*linux*"$(uname -m)".whl
    "$pip" install --no-index --no-build-isolation --target "$BATS_FILE_TMPDIR/compiled" "$ROOT"/dist/ddblock-*[0-9].tar.gz
}

setup() {
    cd "$BATS_TEST_TMPDIR" || exit
}

teardown() {
    stop_front
}

# Runs the Python in $PYTHON_ROOT with the dynamic linker of $SYSTEM_ROOT, whose libraries come first: ld.so(8).
other_python() {
    env PYTHONHOME="$PYTHON_ROOT/usr" "$SYSTEM_ROOT/$LIBRARIES"/ld-linux-*.so.? \
        --library-path "$SYSTEM_ROOT/$LIBRARIES:$PYTHON_ROOT/$LIBRARIES" "$PYTHON_ROOT"/usr/bin/python3.*[0-9] "$@"
}

try_python() {
    local package
    other_python -c 'import ssl, sys; print("# Python", sys.version.split()[0], "with", ssl.OPENSSL_VERSION)' >&3
    echo 'import ssl; ssl.create_default_context()' >sitecustomize.py
    for package in prebuilt compiled; do
        PYTHONPATH=$PWD:$BATS_FILE_TMPDIR/$package python_takes_a_lock other_python
    done
}

@test "the oldest Python, whose OpenSSL 1.1 runs beside this system's libraries" {
    PYTHON_ROOT=$ROOT/build/pythons/oldest/root SYSTEM_ROOT=
    [ -x "$PYTHON_ROOT/usr/bin/python$(sed -n 's/^requires-python = ">=\(.*\)"/\1/p' "$ROOT/pyproject.toml")" ]
    try_python
}

@test "the newest Python, with the libraries of Debian unstable" {
    PYTHON_ROOT=$ROOT/build/pythons/newest/root
    SYSTEM_ROOT=$PYTHON_ROOT
    try_python
}
