# shellcheck shell=bash
# lib.sh - what the scripts share: steps that are quiet when they go well, building, and all of
# dependencies.sh, machine.sh and tools.sh. To be sourced by bash, with the project's root as the working directory.

LOGS=build/log

# Prints the error and ends the script.
die() {
    printf '%s: %s\n' "${0##*/}" "$*" >&2
    exit 1
}

# Prints the comment at the top of the script, and ends it.
show_usage() {
    cd "$OLDPWD" # where its path begins
    sed -En '1d; /^#/!q; s/^# ?//p' "$0"
    exit
}

for argument; do
    case $argument in
    -h | --help) show_usage ;;
    --enter) break ;; # the rest is a command that test/release/systems/fresh-machine.sh runs
    esac
done

[[ $OSTYPE == linux* ]] || die 'ddblock runs only on Linux: use a container or WSL. See docs/operations/packaging.md.'

# show_progress LOG: prints the log's last line every 15 seconds, until standard input ends.
show_progress() {
    local began=$SECONDS
    while read -r -t 15 || [ $? -gt 128 ]; do
        printf '    %d s: %.100s\n' "$((SECONDS - began))" "$(tail -n 1 "$1")"
    done
}

# step WHAT COMMAND…: runs the command with its output in a log, which is shown if it fails. Not to be
# called in a condition: there the first failure in a function would not end it.
step() {
    local what=$1 log status
    shift
    mkdir -p "$LOGS"
    log=${what//[^A-Za-z0-9]/-}
    log=$LOGS/${log:0:40}.log
    printf '==> %s\n' "$what"
    set +e
    { (set -e; "$@") >"$log" 2>&1 </dev/null; exit; } | show_progress "$log"
    status=${PIPESTATUS[0]}
    set -e
    if [ "$status" -ne 0 ]; then
        tail -n 80 "$log" >&2
        die "$what: failed; the whole of it is in $log"
    fi
}

has_command() {
    command -v "$1" >/dev/null 2>&1
}

# Prints the commit of the last release.
last_release() {
    sed -n 's/^set(last_release \([0-9a-f]*\)).*/\1/p' test/release/previous/CMakeLists.txt
}

# Prints the number in the library's soname, which is also in the name of its Debian package.
soversion() {
    sed -n 's/^set(soversion \([0-9]*\)).*/\1/p' src/CMakeLists.txt
}

# forget_stale_configuration DIR: CMake remembers the place of the sources, and the tools and libraries that it found. If
# the clone has moved, or those tools have changed since the last run, this makes it look again.
forget_stale_configuration() {
    local tools sources=.
    tools=$(type -P cc pkg-config node; printenv CC CXX PKG_CONFIG{,_PATH,_LIBDIR}) || true # some are missing
    [ ! -e "$1/CMakeCache.txt" ] || sources=$(sed -n 's/^CMAKE_HOME_DIRECTORY:INTERNAL=//p' "$1/CMakeCache.txt")
    if [[ ! $sources -ef . || -e $1/tools.txt && $(<"$1/tools.txt") != "$tools" ]]; then
        echo "==> The clone has moved or the tools have changed, so $1 is configured again"
        rm -rf "$1"/{CMakeCache.txt,CMakeFiles}
    fi
    mkdir -p "$1"
    echo "$tools" >"$1/tools.txt"
}

# configure_preset PRESET: unless that is the last one that this script has configured.
configure_preset() {
    [ "${configured-}" != "$1" ] || return 0
    forget_stale_configuration "build/${1%-tests}"
    step "Configuring $1" cmake --preset "$1"
    configured=$1
}

# target_of TEST: prints the name that the test's target has, if there is one: see name_test in cmake/tests.cmake.
target_of() {
    local name=${1#test/}
    [[ $name == *@* ]] || name=${name%.*}
    echo "${name//[^A-Za-z0-9]/_}"
}

# build PRESET [TARGET…]: configures and builds.
build() {
    local preset=$1 targets=()
    shift
    [ $# -eq 0 ] || targets=(--target "$@")
    configure_preset "$preset"
    step "Building $preset" cmake --build --preset "$preset" "${targets[@]}" \
        --parallel "${CMAKE_BUILD_PARALLEL_LEVEL:-$(($(usable_cores) + 1))}"
}

# shellcheck source=scripts/lib/dependencies.sh
. "${BASH_SOURCE[0]%/*}/dependencies.sh"
# shellcheck source=scripts/lib/machine.sh
. "${BASH_SOURCE[0]%/*}/machine.sh"
# shellcheck source=scripts/lib/tools.sh
. "${BASH_SOURCE[0]%/*}/tools.sh"

ignore_language_and_colour
ignore_shell_settings
ignore_installer_settings
put_conda_last
prefer_working_tools
