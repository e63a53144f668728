# common.bash - the prelude of every suite of bats: its environment, where things are, and how to wait.
# tool.js is its twin.

bats_require_minimum_version 1.5.0

ROOT=$(realpath "${BASH_SOURCE[0]%/*}/../..")

if [ -z "${DDBLOCK_TEST_ISOLATED-}" ]; then
    if [ -n "${DDBLOCK_TEST_CASE-}" ]; then
        echo 'bats itself ignores DDBLOCK_TEST_CASE: use scripts/test, or --filter' >&2
        return 1
    fi
    . "$ROOT/test/support/environment.sh"
fi

# The tool under test, and its build. Python, valgrind and measurements need a build without sanitizers.
export DDBLOCK=${DDBLOCK:-$ROOT/build/dev/cli/ddblock}
export DDBLOCK_RELEASE=${DDBLOCK_RELEASE:-$ROOT/build/release/cli/ddblock}
BUILD=${DDBLOCK%/cli/ddblock}
RELEASE_BUILD=${DDBLOCK_RELEASE%/cli/ddblock}

# How much a long test tries, and which part: see sample.js.
TEST_ROUNDS=${DDBLOCK_TEST_ROUNDS:-1}
TEST_SEED=${DDBLOCK_TEST_SEED:-0}

# The library that sets the wall clock ahead, within a build.
WALL_CLOCK=test/chaos/libchaos_wall_clock.so

# Prints the number in the library's soname.
soversion() {
    sed -n 's/^set(soversion \([0-9]*\)).*/\1/p' "$ROOT/src/CMakeLists.txt"
}

# use_home DIRECTORY: the AWS files and the saved state are in their usual places there.
use_home() {
    export HOME=$1
    unset AWS_CONFIG_FILE AWS_SHARED_CREDENTIALS_FILE XDG_STATE_HOME
}

# For a case in which npm downloads. It gets back the certificates that the developer's network may need.
use_npm_registry() {
    [ -z "${DDBLOCK_TEST_REGISTRY_CA-}" ] || export NODE_EXTRA_CA_CERTS=$DDBLOCK_TEST_REGISTRY_CA
}

need_emulator() {
    [ -n "${DDBLOCK_TEST_DYNAMODB_ENDPOINT:-}" ] || skip 'there is no emulator: see test/support/emulators.js'
}

need_release_build() {
    [ -x "$DDBLOCK_RELEASE" ] || skip 'there is no release build: cmake --preset release-tests'
}

# has_capability NAME: whether this shell has that capability, such as SYS_PTRACE. Being root is not enough, since a
# container takes many of them away. The numbers are those of <linux/capability.h>.
has_capability() {
    local -A numbers=([CHOWN]=0 [SETGID]=6 [SETUID]=7 [SETPCAP]=8 [NET_BIND_SERVICE]=10 [SYS_CHROOT]=18 [SYS_PTRACE]=19
        [SYS_ADMIN]=21 [SETFCAP]=31)
    (("0x$(sed -n 's/^CapEff:\t//p' /proc/self/status)" >> ${numbers[$1]:?} & 1))
}

# need_capabilities NAME…
need_capabilities() {
    local name
    for name; do
        has_capability "$name" || skip "needs root: it needs the capability CAP_$name"
    done
}

# with_wall_clock SECONDS COMMAND…: runs the command with a wall clock that is so far ahead. AddressSanitizer must
# accept that its library is not the first one.
with_wall_clock() {
    CHAOS_WALL_AHEAD_S=$1 LD_PRELOAD=$BUILD/$WALL_CLOCK \
        ASAN_OPTIONS=${ASAN_OPTIONS:+$ASAN_OPTIONS:}verify_asan_link_order=0 "${@:2}"
}

# unix_ms [TIME]: prints the current time, or that one, in milliseconds since 1970. It divides nanoseconds because the
# date of Ubuntu 26.04 (uutils 0.8.0) ignores a width in %N.
unix_ms() {
    echo $(($(date -d "${1-now}" +%s%N) / 1000000))
}

# wait_until COMMAND…: until it succeeds. Fails once it has slept for $WAIT_LIMIT_S seconds, by default 20. The
# command's own time is not counted, so a slow machine gets longer.
wait_until() {
    # bats runs a slow DEBUG trap before each command. Without -T, the functions that we call do not inherit that trap.
    local -
    set +T
    poll_until "$@"
}

poll_until() {
    local tries limit_s=${WAIT_LIMIT_S:-20}
    for ((tries = 0; tries < 20 * limit_s; tries++)); do
        ! "$@" || return 0
        nap 0.05
    done
    echo "not within $limit_s s: $*"
    return 1
}

# nap SECONDS: sleeps without starting a process, by reading from a FIFO to which nobody writes. The FIFO is open only
# during the read, so no program inherits it.
nap() {
    local fifo=$BATS_RUN_TMPDIR/nap
    [ -p "$fifo" ] || mkfifo "$fifo" || [ -p "$fifo" ] # another process may have made it meanwhile
    read -r -t "$1" _ <>"$fifo" || true
}

# assert_promise COMMAND…: for a check that no slowness of the machine can make fail. Its failure is never repeated.
assert_promise() {
    "$@" && return
    echo "BROKEN PROMISE: $*"
    return 1
}
