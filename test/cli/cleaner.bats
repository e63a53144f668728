# cleaner.bats - a lock file in a directory that systemd-tmpfiles cleans by age, as it does /tmp.

load helpers

teardown() {
    end_holder
}

@test "systemd-tmpfiles leaves all parts of a lock file that is in use" {
    command -v systemd-tmpfiles >/dev/null || skip "no systemd-tmpfiles to test with"
    cd "$BATS_TEST_TMPDIR"
    mkdir tmp
    PLACE=(--file "$PWD/tmp/locks")
    LOCK=leader
    # The time of the last change of status cannot be set back, so it does not count here.
    echo "d $PWD/tmp - - - am:10d" >clean.conf
    start_holder --heartbeat 200ms
    touch -d '11 days ago' tmp/locks{,-wal,-shm,-life} tmp/unused
    for part in tmp/locks*; do
        wait_until test "$part" -nt tmp/unused
    done
    systemd-tmpfiles --clean "$PWD/clean.conf"
    [ "$(echo tmp/*)" = 'tmp/locks tmp/locks-life tmp/locks-shm tmp/locks-wal' ]
    run -75 ddblock run --no-wait "$LOCK" -- true
}
