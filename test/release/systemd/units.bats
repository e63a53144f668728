#!/usr/bin/env bats
# units.bats - the units of examples/systemd on two machines, a and b. test/release/systemd/systemd.sh runs this.

load machines

setup() {
    : "${SYSTEMD_TEST_CGROUP:?run test/release/systemd/systemd.sh instead}"
    cd "$BATS_TEST_TMPDIR"
    umask 022
    # The main emulator keeps the tables of different access keys apart.
    export AWS_ACCESS_KEY_ID=SYSTEMD$BATS_TEST_NUMBER AWS_REGION=eu-west-1
    export AWS_ENDPOINT_URL=$DDBLOCK_TEST_DYNAMODB_ENDPOINT
    "$DDBLOCK" table create locks
    create a
    create b
}

teardown() {
    local machine
    [ "$PWD" = "$BATS_TEST_TMPDIR" ] || return 0
    for machine in a b; do
        if [ -e $machine.pid ]; then
            on $machine journalctl --lines 40 || true # bats shows it after a failure
            power_off $machine
        fi
        umount --lazy $machine
    done
}

leader_and_standby() {
    boot a report.service
    wait_until logged a '^started with token 1$'
    boot b report.service
    wait_until logged b waiting
}

# boot_after_a_week MACHINE: its timer has missed several runs.
boot_after_a_week() {
    mkdir -p "$1/var/lib/systemd/timers"
    touch --date '-7 days' "$1/var/lib/systemd/timers/stamp-nightly.timer"
    boot "$1" nightly.timer
}

# boot_with_exporter UNIT: boots a with Debian's node_exporter, and runs the commands in the unit's comment.
boot_with_exporter() {
    echo 'u prometheus' >a/usr/lib/sysusers.d/prometheus.conf
    boot a prometheus-node-exporter.service
    sed -n 's/^#     //p' "a/etc/systemd/system/$1.service" | on a sh -e
}

# exported PATTERN: true if node_exporter serves such a line. Its port is free, since the network is our own.
exported() {
    curl --silent --globoff 'http://127.0.0.1:9100/metrics?collect[]=textfile' | grep -x "$1"
}

@test "a standby finishes its boot, and stops without failing" {
    leader_and_standby
    wait_until on b systemctl is-system-running
    has b report ActiveState=active NRestarts=0
    on b systemctl stop report
    has b report ActiveState=inactive Result=success
    run ! logged b ^started
}

@test "a stop lets the service end, and releases the lock" {
    leader_and_standby
    on a systemctl stop report
    has a report ActiveState=inactive Result=success
    wait_until logged a ^stopped
    run ! logged a Terminated # the shell would say so if its child got the signal too
    wait_until logged b '^started with token 2$'
}

@test "a stop is also clean for HAProxy, which notifies systemd if it can" {
    printf 'frontend web\n timeout client 1s\n bind abns@web\n' >a/etc/haproxy/haproxy.cfg
    printf '#!/bin/sh\nexec haproxy -Ws -f /etc/haproxy/haproxy.cfg\n' >a/usr/local/bin/report
    boot a report.service
    wait_until logged a 'Loading success'
    boot b report.service
    run -0 on a ps -o comm= "$(on a systemctl show --value --property MainPID report)"
    [ "$output" = ddblock ]
    on a systemctl stop report
    has a report ActiveState=inactive Result=success
    wait_until logged a 'All workers exited'
    wait_until logged b '^started with token 2$'
}

@test "a reload reaches the service, and leaves the standby waiting" {
    leader_and_standby
    on b systemctl reload report
    on a systemctl reload report
    wait_until logged a ^reloaded
    has a report ActiveState=active NRestarts=0
    run ! logged b ^started
    on a systemctl stop report
    wait_until logged b '^started with token 2$'
    has b report NRestarts=0
}

@test "a killed ddblock takes its service with it, and is restarted" {
    local service
    boot a report.service
    wait_until logged a ^started
    service=$(on a pgrep --oldest --exact report)
    on a systemctl kill --signal KILL --kill-whom main report
    wait_until has a report NRestarts=1
    run -1 on a ps "$service"
    wait_until logged a '^started with token 2 after a take-over$'
}

@test "the standby takes over from a machine that is killed" {
    leader_and_standby
    power_off a
    wait_until logged b '^started with token 2 after a take-over$'
}

@test "timers catch up after a boot, and only one machine runs the job" {
    boot_after_a_week a
    wait_until logged a ^started
    boot_after_a_week b
    wait_until has b nightly ActiveState=activating
    touch a/finish
    wait_until logged a ^finished
    wait_until has a nightly ActiveState=inactive Result=success
    wait_until has b nightly ActiveState=inactive Result=success
    run ! logged b ^started
}

@test "a job that is stopped is not done, so the other machine runs it" {
    boot_after_a_week a
    wait_until logged a ^started
    boot_after_a_week b
    on a systemctl stop nightly
    has a nightly ActiveState=inactive Result=success
    wait_until logged a ^stopped
    wait_until logged b '^started with token 2$'
}

@test "the service's metrics reach node_exporter, and add up over a restart" {
    boot_with_exporter report
    on a systemctl start report
    wait_until exported 'ddblock_locks_held{.*run="report"} 1'
    on a systemctl restart report
    wait_until exported 'ddblock_acquisitions_total{.*run="report"} 2'
}

@test "the job's metrics reach node_exporter, even if another user wrote the last file" {
    boot_with_exporter nightly
    touch a/finish a/var/lib/prometheus/node-exporter/nightly.prom
    on a systemctl start nightly
    wait_until exported 'ddblock_runs_total{.*outcome="succeeded",run="nightly"} 1'
}

@test "without a directory for metrics, both units work and warn" {
    rm -r a/var/lib/prometheus
    boot a report.service
    on a systemctl start --no-block nightly
    wait_until logged a 'report.prom cannot be written'
    wait_until logged a 'nightly.prom cannot be written'
    touch a/finish
    wait_until has a nightly ActiveState=inactive Result=success
}
