#!/usr/bin/env bats
# setups.bats - the scripts cope with a user's machine and settings. Each case works in a copy of the scripts, and builds
# and downloads nothing.

load ../../support/common

setup() {
    mkdir -p "$BATS_TEST_TMPDIR"/{clone,bin}
    BIN=$BATS_TEST_TMPDIR/bin
    cd "$BATS_TEST_TMPDIR/clone"
    cp -r "$ROOT"/{scripts,.ci} .
}

# in_script COMMANDS: runs them as one of the scripts would.
in_script() {
    PATH=$BIN:$PATH bash -c "set -euo pipefail; . scripts/lib/lib.sh; $1" script
}

# program PATH COMMANDS
program() {
    mkdir -p "${1%/*}"
    printf '#!/bin/sh\n%s\n' "$2" >"$1"
    chmod +x "$1"
}

# put PATH LINE…
put() {
    mkdir -p "$(dirname "$1")"
    printf '%s\n' "${@:2}" >"$1"
}

@test "--help prints a script's usage and does nothing else" {
    local script before
    cp -r "$ROOT/man" .
    before=$(find . | sort)
    for script in scripts/* scripts/packaging/* scripts/lib/without-root .ci/*; do
        [[ -f $script && -x $script ]] || continue
        run -0 timeout 20 "$script" --help
        [[ ${lines[0]} == *"${script##*/}"* && ${#lines[@]} -gt 1 && $output != *'set -e'* ]]
    done
    run -0 python3 -B scripts/emulator.py --help
    [[ $output == *'[PORT]'* ]]
    run -0 scripts/test some_test -h
    [[ $output == 'test - '* ]]
    diff <(echo "$before") <(find . | sort)
}

@test "the cores are those of the smallest quota, rounded up" {
    program "$BIN/nproc" 'echo "${OMP_NUM_THREADS-64}"'
    put none/proc/self/cgroup 0::/
    [ "$(OMP_NUM_THREADS=1 in_script 'usable_cores none')" = 64 ]
    put v2/proc/self/cgroup 0::/a/b/c
    put v2/sys/fs/cgroup/a/b/c/cpu.max 'max 100000'
    put v2/sys/fs/cgroup/a/b/cpu.max '150000 100000'
    put v2/sys/fs/cgroup/a/cpu.max '800000 100000'
    [ "$(in_script 'usable_cores v2')" = 2 ]
    put v1/proc/self/cgroup 3:cpuset:/ 2:cpu,cpuacct:/docker/1234 0::/
    put v1/sys/fs/cgroup/cpu/cpu.cfs_period_us 100000
    put v1/sys/fs/cgroup/cpu/cpu.cfs_quota_us 50000
    [ "$(in_script 'usable_cores v1')" = 1 ]
    put v1/sys/fs/cgroup/cpu/cpu.cfs_quota_us -1
    [ "$(in_script 'usable_cores v1')" = 64 ]
}

@test "at most 16 tests run at once" {
    [ "$(in_script 'usable_cores() { echo 64; }; . scripts/lib/run_tests.sh >&2; echo "$AT_ONCE"')" = 16 ]
    [ "$(in_script 'usable_cores() { echo 1; }; . scripts/lib/run_tests.sh >&2; echo "$AT_ONCE"')" = 4 ]
}

old_python() {
    program "$BIN/python3" '[ "$1" = --version ] && echo Python 3.9.25'
}

@test "a newer Python beside an old python3 is found" {
    old_python
    ln -s "$(in_script find_python)" "$BIN/python3.12"
    run -0 in_script "PATH=$BIN:$(dirname "$(type -P ln)"); require_python; python3 -c 'import tomllib'; echo \$python_program"
    [ "$output" -ef "$BIN/python3.12" ]
}

@test "a Python that can make virtual environments is preferred to one that cannot" {
    program "$BIN/python3" 'case $* in *ensurepip*) exit 1 ;; esac; echo "$0"'
    run -0 in_script 'missing_for_python; require_python; echo "$python_program"'
    [[ -x $output && $output != "$BIN/python3" ]]
}

@test "without a newer Python, the advice names a package and leaves python3 alone" {
    old_python
    program "$BIN/dnf" false
    run -1 in_script "PATH=$BIN; install_for_default_tests"
    [[ $output == *'3.11 or later'*'Python 3.9.25'*'beside'*'dnf install python3.11' ]]
}

@test "the scripts ignore the settings for language, the shell and pip, but keep the registry" {
    mkdir -p ../elsewhere/scripts
    run -0 env CDPATH="$PWD/../elsewhere" scripts/test --help
    [[ $output == 'test - '* ]]
    run -0 env LANGUAGE=de LC_ALL=POSIX SHELLOPTS=noclobber POSIXLY_CORRECT=1 PIP_TARGET=theirs PIP_INDEX_URL=kept \
        PIP_USE_FEATURE=truststore FORCE_COLOR=1 bash -ec '. scripts/lib/lib.sh; has_node; : >twice; : >twice; went_on=$(false; true); env'
    [[ $output == *PIP_USE_FEATURE=truststore* ]]
    [[ $output == *PIP_INDEX_URL=kept* && $output != *@(LANGUAGE|LC_ALL|SHELLOPTS|POSIXLY_CORRECT|PIP_TARGET)=* ]]
}

@test "the tests ignore the settings for language, colour and the shell" {
    run -0 env {LANG,LANGUAGE,LC_TIME,NO_COLOR,FORCE_COLOR,CLICOLOR_FORCE,SHELL,CDPATH,ENV,PYTEST_ADDOPTS}=theirs \
        "$ROOT/test/support/environment.sh" env
    [[ $output != *=theirs* ]]
}

@test "a virtual environment is filled although pip is told to install for the user, and again after a move" {
    echo '# nothing' >scripts/lib/requirements/backend.txt
    put pip.conf '[install]' 'user = true'
    PIP_USER=1 PIP_CONFIG_FILE=$PWD/pip.conf PIP_NO_INDEX=1 in_script 'install_python_packages backend'
    [ -z "$(in_script 'install_python_packages backend')" ]
    mv "$PWD" ../moved
    cd "$BATS_TEST_TMPDIR/moved"
    PIP_NO_INDEX=1 in_script 'install_python_packages backend'
    build/venv/backend/bin/pip --version
}

@test "the programs and flags of an active conda environment give way to the system's" {
    mkdir -p conda/conda-meta
    program conda/bin/curl 'echo conda'
    program conda/bin/only-there 'echo conda'
    CONDA_PREFIX=$PWD/conda PATH=$PWD/conda/bin:$PATH CC=x86_64-conda-linux-gnu-cc CFLAGS="-isystem $PWD/conda/include" \
        LDFLAGS=-s run -0 in_script 'curl --version | head -c 5; only-there; echo "${CC-}${CFLAGS-}$LDFLAGS"'
    [ "$output" = $'curl conda\n-s' ]
    CONDA_PREFIX=$PWD/conda CPATH=/own:$PWD/conda/include:/more LIBRARY_PATH=$PWD/conda/lib \
        run -0 in_script 'printenv CPATH; echo "${LIBRARY_PATH-unset}"'
    [ "$output" = $'/own:/more\nunset' ]
}

@test "a tool that cannot work gives way to a later one in PATH" {
    program "$BIN/pkg-config" false
    program "$BIN/sqlite3" 'echo 3.32.2 2021-07-12'
    program "$BIN/node" 'echo v12.22.9'
    run -0 in_script 'pkg-config --exists libcurl; sqlite3 :memory: "CREATE TABLE t (a INT) STRICT"; has_node'
    [[ $output == *"since $BIN/pkg-config cannot"*"since $BIN/node cannot"*"since $BIN/sqlite3 cannot"* ]]
}

@test "a tool that still hides an installed package is named" {
    local install='can_install() { :; }; step() { :; }; apt_offers() { :; }; has_command() { :; }; install_packages'
    program "$BIN/pkg-config" '[ "$2" != cmocka ]'
    run -1 in_script "$install libcmocka-dev"
    [[ $output == *"$BIN/pkg-config does not find libcmocka-dev"*'first in PATH'* ]]
    run -1 in_script "oldest_version() { echo 99; }; $install sqlite3"
    [[ $output == *'/sqlite3 is too old'* ]]
}

@test "CMake looks again after the clone has moved or a tool has changed, and only then" {
    put CMakeLists.txt 'cmake_minimum_required(VERSION 3.22)' 'project(p NONE)' 'find_program(FOUND pkg-config)'
    cp "$ROOT/CMakePresets.json" .
    in_script 'configure_preset release'
    [[ $(in_script 'configure_preset release-tests') != *again* ]]
    mv "$PWD" ../moved
    cd "$BATS_TEST_TMPDIR/moved"
    in_script 'configure_preset release'
    program "$BIN/pkg-config" true
    in_script 'configure_preset release'
    grep -x "FOUND:FILEPATH=$BIN/pkg-config" build/release/CMakeCache.txt
}

# on_9p PATTERN: a fake stat reports 9P for these directories, as it does in gVisor.
on_9p() {
    program "$BIN/stat" "case \$4 in $1) echo 1021997 ;; *) echo ef53 ;; esac"
}

@test "the demo and the tests avoid a temporary directory on 9P" {
    on_9p '/tmp*'
    TMPDIR=/tmp run -0 in_script '. scripts/lib/demo_processes.sh; open_sandbox ""; echo "$sandbox"'
    [[ ${lines[0]} == *'instead of /tmp'* && ${lines[1]} == /@(var/tmp|dev/shm)/* ]]
    TMPDIR=/tmp run -0 in_script '. scripts/lib/run_tests.sh; printenv TMPDIR DDBLOCK_TEST_TMPDIR'
    [[ ${lines[-1]} == /@(var/tmp|dev/shm) && ${lines[-2]} == "${lines[-1]}" ]]
}

@test "without a suitable temporary directory, the tests stop at once and say how to choose one" {
    on_9p '*'
    PATH=$BIN:$PATH run -1 scripts/test
    [[ $output == 'test: found no place'*'Set TMPDIR'*9P* && ! -e build/log ]]
}

@test "the tests avoid a temporary directory with a long or odd name, or that is closed to others" {
    local directory
    directory=$(mktemp -d "${DDBLOCK_TEST_TMPDIR:-/tmp}/XXX")
    mkdir "$directory"/{a,'a b',abcdefghijklmnopqrstuvwxyz,c,c/d}
    chmod 755 "$directory"{,/*,/c/d} && chmod 700 "$directory/c"
    run -0 in_script "for d in '$directory'{/*,/c/d}; do ! suits_tests \"\$d\" || echo \"\$d\"; done"
    rm -r "$directory"
    [ "$output" = "$directory/a" ]
}

@test "the scripts avoid every file system that ddblock warns about" {
    local number numbers
    numbers=$(sed -n '/ UNRELIABLE\[\] = /,/^}/p' "$ROOT/src/store/file/path.c" | grep -o '0x[0-9A-Fa-f]*')
    for number in $numbers; do
        run -1 in_script "stat() { printf '%x\n' $number; }; suits_lock_files ."
    done
}
