# keeper.bash - for the suites that look at the keeper of a run.

# keeper_of PID: of that ddblock.
keeper_of() {
    pgrep -P "$1" -x ddb-keeper
}

has_read_more() {
    [ "$(grep rchar "/proc/$1/io")" != "$2" ]
}

# await_known_daemons PID: until the keeper of that ddblock knows the daemons that there are now. That takes
# two looks at /proc, and the first read that we see may belong to a look that had begun before.
await_known_daemons() {
    local keeper
    keeper=$(keeper_of "$1")
    if ! has_capability SYS_PTRACE; then # reading "io" needs it, since ddblock forbids core dumps
        sleep 3
        return
    fi
    for _ in 1 2 3; do
        wait_until has_read_more "$keeper" "$(grep rchar "/proc/$keeper/io")"
        wait_until grep -q '^State:.S' "/proc/$keeper/status"
    done
}

# lists_no_processes PID: for a second, it does not read the directory /proc.
lists_no_processes() {
    timeout 1 strace -p "$1" -e trace=openat 2>trace || true
    grep -q attached trace || skip "needs root: strace cannot attach"
    ! grep -q '"/proc",' trace
}
