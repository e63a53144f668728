# shellcheck shell=bash
# tools.sh - keeps the user's settings from changing what the scripts do, and chooses among the programs in PATH. Sourced by
# lib.sh. test/support/environment.sh removes more settings for the tests.

# The scripts read the messages of other programs. In a container, which has no locale, bash would also not expand the
# tests' Unicode escapes, such as $'\u00A0'.
ignore_language_and_colour() {
    unset LANGUAGE "${!LC_@}" FORCE_COLOR CLICOLOR_FORCE
    export LANG=C.UTF-8
}

# An exported SHELLOPTS or BASHOPTS gives the user's options to this shell, and would give ours to every script that it starts.
ignore_shell_settings() {
    unset BASH_ENV CDPATH POSIXLY_CORRECT TMOUT
    set +o noclobber +o noglob +o posix
    shopt -u inherit_errexit dotglob failglob nullglob nocasematch # POSIXLY_CORRECT has turned on the first
    export -n SHELLOPTS BASHOPTS
}

# The settings that say how to reach a registry stay. A variable overrides pip.conf
# (https://pip.pypa.io/en/stable/topics/configuration/#precedence-override-order).
ignore_installer_settings() {
    local name
    for name in "${!PIP_@}"; do
        case ${name#PIP_} in
        *INDEX* | FIND_LINKS | *CERT | PROXY | TRUSTED_HOST | KEYRING_PROVIDER | *TIMEOUT | RETRIES | *CACHE_DIR | CONFIG_FILE) ;;
        USE_FEATURE | USE_DEPRECATED) ;; # these can choose the trusted certificates
        *) unset "$name" ;;
        esac
    done
    export PIP_USER=0 PIP_REQUIRE_HASHES=0 PIP_REQUIRE_VIRTUALENV=0 PIP_DISABLE_PIP_VERSION_CHECK=1
    unset PYTHON{HOME,PATH} NODE_ENV # with NODE_ENV=production, npm leaves out the devDependencies
}

is_from_conda() {
    [ -d "${1%/*}/../conda-meta" ]
}

# remove_conda_from NAME: keeps the user's other directories in that variable's list.
remove_conda_from() {
    local directories directory kept=''
    IFS=: read -ra directories <<<"${!1}"
    for directory in "${directories[@]}"; do
        [[ $directory == "$CONDA_PREFIX"* ]] || kept+=:$directory
    done
    if [ -n "$kept" ]; then export "$1=${kept#:}"; else unset "$1"; fi
}

# A conda environment has its own compilers, libraries and tools, which do not mix with the system's. Its programs move to
# the end of PATH, where they still stand in for those that the system lacks.
put_conda_last() {
    local directories directory name first='' last=''
    IFS=: read -ra directories <<<"$PATH"
    for directory in "${directories[@]}"; do
        if is_from_conda "$directory/"; then last+=:$directory; else first+=:$directory; fi
    done
    PATH=${first#:}$last
    [ -n "${CONDA_PREFIX-}" ] || return 0
    for name in CC CXX CPP AR AS LD NM OBJCOPY RANLIB STRIP {C,CXX,CPP,LD}FLAGS CMAKE_ARGS PKG_CONFIG; do
        [[ ${!name-} != *@("$CONDA_PREFIX"|-conda-)* ]] || unset "$name"
    done
    for name in CMAKE_PREFIX_PATH PKG_CONFIG_PATH CPATH {,LD_}LIBRARY_PATH; do
        [[ ${!name-} != *"$CONDA_PREFIX"* ]] || remove_conda_from "$name"
    done
}

# oldest_version NAME: prints the oldest version of that program with which the scripts work.
oldest_version() {
    case $1 in
    bats) echo 1.7 ;;     # for bats_require_minimum_version (its docs/CHANGELOG.md)
    cargo) echo 1.88 ;;   # for dynoxide (rust-version in its Cargo.toml)
    cmake) echo 3.22 ;;   # as CMakeLists.txt says
    node) echo 18 ;;      # for the emulators
    sqlite3) echo 3.37 ;; # for the STRICT tables of a lock file
    esac
}

# can_work PROGRAM: whether it is new enough or, for pkg-config, finds the libraries.
can_work() {
    local version
    if [ "${1##*/}" = pkg-config ]; then
        "$1" --exists libcurl libcrypto sqlite3
    else
        version=$("$1" --version 2>/dev/null </dev/null) && [[ $version =~ [0-9]+\.[0-9.]+ ]] &&
            printf '%s\n' "$(oldest_version "${1##*/}")" "${BASH_REMATCH[0]}" | sort --check=quiet --version-sort
    fi
}

# put_first NAME PROGRAM: from now on, that name in PATH is this program. No other program changes its place.
put_first() {
    local directory=$PWD/build/path/$1
    [ ! "$(type -P "$1")" -ef "$2" ] || return 0
    mkdir -p "$directory"
    ln -sfn "$2" "$directory/$1"
    PATH=$directory:$PATH
}

# prefer_working NAME [COMPANION]: if the first such program in PATH cannot work, uses a later one that can, together with
# the companion that is installed beside it.
prefer_working() {
    local candidates program
    mapfile -t candidates < <(type -aP "$1")
    [[ ${#candidates[@]} -gt 1 && ! ${candidates[0]} -ef ${candidates[-1]} ]] && ! can_work "${candidates[0]}" || return 0
    for program in "${candidates[@]:1}"; do
        if can_work "$program"; then
            echo "==> Using $program, since ${candidates[0]} cannot work for this project" >&2
            put_first "$1" "$program"
            [[ -z ${2-} || ! -x ${program%/*}/$2 ]] || put_first "$2" "${program%/*}/$2"
            return
        fi
    done
}

prefer_working_tools() {
    prefer_working pkg-config
    prefer_working cmake ctest
    prefer_working node npm
    prefer_working bats
    prefer_working sqlite3
}

# first_python MODULE: prints the path of the first Python in PATH that has this module and version 3.11 or later, which the
# pinned packages need. This is the interpreter itself, since a version manager's python3 takes several times as long to start.
first_python() {
    local directories directory program
    IFS=: read -ra directories <<<"$PATH"
    for directory in "${directories[@]}"; do
        for program in "$directory"/python3{,.[1-9][0-9]}; do
            [ -x "$program" ] || continue
            "$program" -Ic "import $1"'; import os, sys
sys.exit(1) if sys.version_info < (3, 11) else print(os.path.realpath(sys.executable))' 2>/dev/null && return
        done
    done
    return 1
}

# Prints the path of the Python to use. Debian's lacks ensurepip until root installs it, so another one is preferred then.
find_python() {
    first_python ensurepip || first_python sys
}

# Sets python_program to that path, and makes it the python3 of this script. The system's python3 must stay as it is,
# because dnf and apt depend on it (https://docs.aws.amazon.com/linux/al2023/ug/python.html).
require_python() {
    local advice='get it from https://www.python.org/downloads/'
    if [ -n "${python_program-}" ] || python_program=$(find_python); then
        put_first python3 "$python_program"
        return
    fi
    if has_command dnf; then
        advice='dnf install python3.11'
    elif has_command apt-get && apt_offers python3.11-venv 3.11; then
        advice='apt-get install python3.11-venv'
    fi
    die "the scripts need Python 3.11 or later, but found only $(python3 --version 2>&1).
Install it beside that one, and the scripts will find it in PATH by a name such as python3.11:
    $advice"
}
