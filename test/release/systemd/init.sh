#!/usr/bin/env bash
# init.sh ROOT - the first process of a machine: prepares its new namespaces, and becomes systemd.
#
# It follows https://systemd.io/CONTAINER_INTERFACE. With /sys and /proc/sys read-only, and without the capabilities
# below, systemd leaves the kernel's settings, devices and clock alone.
set -euo pipefail
[ $$ -eq 1 ] || { echo 'init.sh: this is only for test/release/systemd/systemd.sh' >&2; exit 1; }

cd "$1"
mount -t proc proc proc
mount --bind -o ro proc/sys proc/sys
mount -t sysfs -o ro sysfs sys
mount -t cgroup2 cgroup2 sys/fs/cgroup
mount -t tmpfs -o mode=755 tmpfs dev
cp -a /dev/{full,null,random,tty,urandom,zero} dev

# pivot_root(2), under NOTES: this detaches the old root without a directory for it.
pivot_root . .
umount --lazy --no-canonicalize .
cd /
mount --make-rshared /
exec env -i container=ddblock-test setpriv \
    --bounding-set -audit_control,-audit_read,-audit_write,-sys_boot,-sys_module,-sys_rawio,-sys_time,-syslog \
    /lib/systemd/systemd --unit=multi-user.target
