# machines.bash - machines that have the example units, each with its own systemd. They share the network of
# test/release/systemd/systemd.sh, and so its table. A machine's files are in the directory of its name.

load "${BASH_SOURCE[0]%/*}/../../support/common"

WAIT_LIMIT_S=90 # the longest wait is for a lease of 20 s

# create MACHINE
create() {
    mkdir "$1" "$1.upper" "$1.work"
    mount -t overlay -o "lowerdir=$SYSTEMD_TEST_DIR/root,upperdir=$1.upper,workdir=$1.work" overlay "$1"
    echo "$1" >"$1/etc/hostname"
    tr -d - </proc/sys/kernel/random/uuid >"$1/etc/machine-id" # a first boot would enable all units
    printf '%s: files systemd\n' passwd group >"$1/etc/nsswitch.conf"
    chroot "$1" systemd-sysusers 2>/dev/null
    ln -s /dev/null "$1/etc/systemd/system/getty.target" # there is no console

    install -D "$DDBLOCK" "$1/usr/local/bin/ddblock"
    install "$BATS_TEST_DIRNAME/report.sh" "$1/usr/local/bin/report"
    cp "$ROOT"/examples/systemd/* "$1/etc/systemd/system"
    env | grep ^AWS_ >"$1/etc/default/report"
}

# on MACHINE COMMAND…
on() {
    local init
    init=$(pgrep --parent "$(cat "$1.pid")") || return
    timeout 90 nsenter --target "$init" --mount --pid --cgroup --ipc --uts env -i PATH=/usr/sbin:/usr/bin:/sbin "${@:2}"
}

# boot MACHINE UNIT: enables the unit, and waits until the boot has reached multi-user.target.
boot() {
    local cgroup
    chroot "$1" systemctl --quiet --root=/ enable "$2"
    cgroup=$(mktemp -d "$SYSTEMD_TEST_CGROUP/XXXXXX")
    chmod 755 "$cgroup"
    (
        echo "$BASHPID" >"$cgroup/cgroup.procs"
        exec unshare --mount --pid --cgroup --ipc --uts --kill-child setsid "$BATS_TEST_DIRNAME/init.sh" "$1"
    ) </dev/null 3>&- &
    echo $! >"$1.pid"
    # Until systemd runs, "on" would still see the files of the host, and so talk to the host's systemd.
    wait_until pgrep --parent $! --exact systemd || { power_off "$1"; return 1; }
    wait_until on "$1" systemctl is-active multi-user.target
}

# power_off MACHINE: kills all its processes at once.
power_off() {
    local pid
    pid=$(cat "$1.pid")
    rm "$1.pid"
    kill -KILL "$pid"
    wait "$pid" 2>/dev/null || true
}

# logged MACHINE PATTERN: true if a unit has printed such a line.
logged() {
    on "$1" journalctl --sync
    on "$1" journalctl --output cat _TRANSPORT=stdout | grep -E "$2"
}

# has MACHINE UNIT PROPERTY=VALUE…
has() {
    local wanted found
    for wanted in "${@:3}"; do
        found=$(on "$1" systemctl show --property "${wanted%%=*}" "$2")
        [ "$found" = "$wanted" ] || { echo "$2 on $1 has $found"; return 1; }
    done
}
