#!/usr/bin/env bash
# systemd.sh - tests the units of examples/systemd under a real systemd. Run it before a release.
#
#     test/release/systemd/systemd.sh [PATTERN]   the tests in test/release/systemd, or those whose names match
#
# It builds the tool, unless DDBLOCK names one, and unpacks a small Debian into build/systemd. The tests boot copies of
# that in namespaces without a route out. Outside those they have only a cgroup below the caller's, which is removed at
# the end. Needs root, cgroup v2 and overlayfs.
set -euo pipefail
[ -z "${DDBLOCK-}" ] || DDBLOCK=$(realpath -m "$DDBLOCK")
CDPATH='' cd "$(dirname "$0")/../../.."
. scripts/lib/lib.sh

export SYSTEMD_TEST_DIR=$PWD/build/systemd SYSTEMD_TEST_CGROUP DDBLOCK
PACKAGES=(base-files bash coreutils dash haproxy libcurl4 libnss-systemd libsqlite3-0 passwd procps
    prometheus-node-exporter systemd util-linux)
ISOLATED=(unshare --mount --net --pid --kill-child --mount-proc)

missing_for_systemd() {
    has_working bats || echo bats
    has_command curl || echo curl
    has_command ip || echo iproute2
    has_command pgrep || echo procps
    missing_for_python
    has_node || echo nodejs npm
    [ -n "${DDBLOCK-}" ] || missing_for_build
}

# After a signal, the namespaces may still have processes. They all die with unshare.
clean_up() {
    jobs -pr | xargs -r kill -KILL
    while grep -qx 'populated 1' "$SYSTEMD_TEST_CGROUP/cgroup.events"; do sleep 0.1; done
    find "$SYSTEMD_TEST_CGROUP" -type d -delete
}

[ -z "${DDBLOCK-}" ] || [ -x "$DDBLOCK" ] || die "DDBLOCK names no program: $DDBLOCK"
[ "$(id -u)" -eq 0 ] || die 'cannot run: it needs root'
has_command apt-get || die 'cannot run: it needs Debian, whose packages it unpacks'
"${ISOLATED[@]}" --cgroup --ipc --uts true || die 'cannot run: it may not create namespaces here'
hierarchy=$(findmnt --first-only --noheadings --types cgroup2 --output TARGET) ||
    die 'cannot run: cgroup v2 is not mounted'
SYSTEMD_TEST_CGROUP=$(mktemp -d "$hierarchy$(sed -n 's/^0:://p' /proc/self/cgroup)/ddblock-XXXXXX") ||
    die 'cannot run: it may not create a cgroup here'
trap clean_up EXIT

# shellcheck disable=SC2046
install_packages $(missing_for_systemd)
install_emulators
if [ -z "${DDBLOCK-}" ]; then
    build release ddblock_cli
    DDBLOCK=$PWD/build/release/cli/ddblock
fi
step 'Unpacking a Debian with systemd' unpack_debian "$SYSTEMD_TEST_DIR" "$(dpkg --print-architecture)" "${PACKAGES[@]}"

tests=(--filter "${1:-.}" test/release/systemd)
[ "$(bats --count "${tests[@]}")" -gt 0 ] || die "no test matches ${1-}"
mkdir -p "$SYSTEMD_TEST_DIR/tmp"
# This shell stays as the first process, and reaps the orphans.
TMPDIR=$SYSTEMD_TEST_DIR/tmp "${ISOLATED[@]}" sh -ec 'ip link set lo up; mount -t tmpfs tmpfs "$TMPDIR"; "$@"; exit' sh \
    node test/support/emulators.js "$LOGS/systemd" bats --timing --print-output-on-failure "${tests[@]}" &
wait $!
