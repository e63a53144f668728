#!/usr/bin/env bash
# wine.sh - tries the packages with Python and Node.js for Windows, under Wine.
#
#     test/release/wine/wine.sh                  builds the wheel for Windows, and runs both of these:
#     test/release/wine/wine.sh tests [FILE…]    the tests of the Python package, or only these files
#     test/release/wine/wine.sh guides [WORD]    the guides as a new user follows them, or only "Python", "PyInstaller" or "Node"
#
# Runs on Debian 12 for x86-64, and installs what is missing, as root or with sudo. Only micromamba must be there already
# (https://mamba.readthedocs.io). It fetches Python and Node.js from conda-forge into build/wine, which takes 1.1 GB.
# Afterwards, test/release/wine/windows.sh runs any program there. Wine shows nothing about NTFS, consoles or sleep.
set -euo pipefail
CDPATH='' cd "$(dirname "$0")/../../.."
. scripts/lib/lib.sh
. scripts/packaging/packages.sh

WINE=$PWD/build/wine
WHEEL=$PWD/build/windows/ddblock-$VERSION-py3-none-win_amd64.whl
PYTHON_VERSION=3.12
PROGRAMS=("python=$PYTHON_VERSION" nodejs=22)
FOR_WINDOWS=(--platform win_amd64 --python-version "$PYTHON_VERSION" --only-binary :all:)

missing_for_wine() {
    has_command wine || echo wine wine64
    has_working bats || echo bats
    has_node || echo nodejs npm
    missing_for_python
}

install_programs() {
    rm -rf "${WINE:?}"/*
    micromamba create --yes --prefix "$WINE/windows" --platform win-64 --channel conda-forge --override-channels "${PROGRAMS[@]}"
    cd "$WINE/windows"
    rm -r lib # micromamba has put pip there, as on Linux. To Windows, it would be the same directory as Lib.
    cp Library/bin/{ffi,lib,sqlite,zlib}*.dll DLLs # as in python.org's Python, which needs no PATH to find them
    rm DLLs/_wmi.pyd # It crashes Wine 8, and the module platform does without it.
    sed -i 's/if hasattr(_winapi, "CopyFile2"):/if False:/' Lib/shutil.py # Wine 8 lacks that function.
}

set_up_wine() {
    test/release/wine/windows.sh wineboot --init
    test/release/wine/windows.sh winecfg -v win10
    ZIG_GLOBAL_CACHE_DIR=$PWD/build/cache/zig build/venv/wheel/bin/python -m ziglang cc -target x86_64-windows-gnu -shared -O1 -s \
        -nostdlib test/release/wine/process_prng.c -ladvapi32 -o "$WINE/prefix/drive_c/windows/system32/bcryptprimitives.dll"
}

# make_venv NAME: like install_python_packages. Linux's pip does the work, since Wine may not reach the registry.
make_venv() {
    local venv=$WINE/venv/$1
    rm -rf "$venv"
    test/release/wine/windows.sh python -m venv --without-pip "$venv"
    build/venv/backend/bin/pip install "${FOR_WINDOWS[@]}" --no-deps --no-compile --target "$venv/Lib/site-packages" \
        -r "scripts/lib/requirements/$1.txt" -c scripts/lib/requirements/windows.txt colorama
    cat scripts/lib/requirements/{"$1",windows}.txt >"$venv/installed.txt"
}

install_everything() {
    local name
    has_command micromamba || die 'install micromamba first: https://mamba.readthedocs.io'
    # shellcheck disable=SC2046
    install_packages $(missing_for_build; missing_for_wine)
    install_emulators
    install_python_packages backend
    install_python_packages wheel
    mkdir -p "$WINE"
    if [ "$(cat "$WINE/installed.txt" 2>/dev/null)" != "${PROGRAMS[*]}" ]; then
        step 'Installing Python and Node.js for Windows' install_programs
        step 'Setting up Wine' set_up_wine
        echo "${PROGRAMS[*]}" >"$WINE/installed.txt"
    fi
    for name in test ministack; do
        cat scripts/lib/requirements/{$name,windows}.txt | cmp -s - "$WINE/venv/$name/installed.txt" ||
            step "Creating $name for Windows" make_venv $name
    done
}

build_wheel() {
    rm -rf build/windows
    make_sdist "$PWD/build/windows"
    make_portable_wheel win_amd64 "build/windows/ddblock-$VERSION.tar.gz" build/windows
    python3 -m zipfile --extract "$WHEEL" build/windows/package
}

# run_tests [FILE…]: several at a time, since they mostly wait. The emulator is Linux's, which is faster.
# pytest exits with 5 if all the cases of a file need another system.
run_tests() {
    echo '==> Testing the Python package'
    [ $# -gt 0 ] || set -- bindings/python/test/test_*.py
    printf '%s\n' "$@" >build/windows/files
    # shellcheck disable=SC2016 # for the inner shell
    PYTHONPATH=Z:$PWD/build/windows/package node test/support/emulators.js "$LOGS" \
        xargs --arg-file build/windows/files -P "$((2 * $(usable_cores)))" -I{} sh -c \
        'output=$("$@"); status=$?; printf "%s\n" "--> $0" "$output"
         case $status$output in 0* | 5*"LEFT OUT "*) ;; *) exit 1 ;; esac' {} \
        test/release/wine/windows.sh "$WINE/venv/test/Scripts/python.exe" -m pytest -q -ra -o faulthandler_timeout=300 {}
}

# The guides have pip fetch these. It gets the versions of our other tests, from a directory.
download_for_guides() {
    build/venv/backend/bin/pip download "${FOR_WINDOWS[@]}" --dest build/windows/index -c scripts/lib/requirements/frameworks.txt \
        -r scripts/lib/requirements/windows.txt boto3 pytest 'moto[dynamodb]' flask flask-cors pyinstaller
}

run_guides() {
    step 'Downloading what the guides install' download_for_guides
    echo '==> Following the guides'
    bats --print-output-on-failure --filter "${1-.}" test/release/wine
}

[[ ${1-tests} == @(tests|guides) ]] || die 'usage: test/release/wine/wine.sh [tests [FILE…] | guides [WORD]]'
install_everything
step 'Building the wheel for Windows' build_wheel
[ "${1-tests}" != tests ] || run_tests "${@:2}"
[ "${1-guides}" != guides ] || run_guides "${@:2}"
echo '==> Everything that ran under Wine has passed.'
