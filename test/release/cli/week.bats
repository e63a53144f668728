# week.bats - a week of eight daily jobs on two servers, with a wall clock that jumps from one night to the next. Each
# morning, "ddblock jobs" alone must tell what has happened.

load ../../cli/helpers
load ../../cli/wall_clock

setup() {
    cd "$BATS_TEST_TMPDIR" || return
    use_file
    declare -gA pids=()
}

teardown() {
    kill "${pids[@]}" 2>/dev/null || true
}

# night JOB COMMAND…: each server's cron starts the job. Further options are in $OPTIONS.
night() {
    local server
    for server in web1 web2; do
        # shellcheck disable=SC2086 # they are words
        at_hour $((day * 24)) ddblock run --once-per 1d --no-wait --owner $server ${OPTIONS:-} "$1" -- "${@:2}" \
            >>mail 2>&1 || true
    done
}

# hang JOB: the job starts on web1, and does not end.
hang() {
    at_hour $((day * 24)) exec "$DDBLOCK" run "${PLACE[@]}" --once-per 1d --owner web1 "$1" -- \
        sh -c "touch $1.began; exec sleep infinity" >>mail 2>&1 3>&- &
    pids[$1]=$!
    wait_until test -e "$1.began"
}

# morning HOUR ROW…: the jobs that are not ok, as "JOB STATE ON EXIT", with " !" if they are overdue. The alarm must
# list exactly those.
morning() {
    local hour=$((day * 24 + $1)) want got status=0
    want=$(printf '%s\n' "${@:2}")
    at_hour $hour ddblock jobs >table
    cat table
    got=$(awk -F '  +' 'NR > 1 && NF > 1 && $2 != "ok" { print $1, $2, $6, $7 ($8 ~ /!$/ ? " !" : "") }' table)
    diff <(echo "$want") <(echo "$got")
    at_hour $hour ddblock jobs --overdue >alarm || status=$?
    diff <(awk '/!$/ { print $1 }' <<<"$want") <(awk '/!$/ { print $1 }' alarm)
    [ "$status" -eq "$([[ $want == *'!'* ]] && echo 1 || echo 0)" ]
}

usual() {
    local job
    for job; do
        night "$job" sh -c "echo $job $day >>runs"
    done
}

has_died() {
    [[ $(ddblock show "$1") == *' died'* ]]
}

is_free() {
    [[ $(ddblock show "$1") == *'free (released)'* ]]
}

@test "ddblock jobs tells the story of a week" {
    day=0
    usual backup invoices reindex export sync legacy cleanup
    night new sh -c 'exit 2'
    morning 5 'new failed web2 2'

    day=1 # a failure, an overrun, and the last run of a job that is retired
    usual backup reindex sync legacy cleanup
    night invoices sh -c 'exit 43'
    OPTIONS='--max-hold 100ms' night export sleep infinity
    night new sh -c 'exit 2'
    morning 5 'export failed web2 timeout' 'invoices failed web2 43' 'new failed web2 2'
    morning 7 'export failed web2 timeout !' 'invoices failed web2 43 !' 'new failed web2 2 !'
    at_hour 32 ddblock run --again invoices -- true
    at_hour 32 ddblock run --again export -- true
    morning 9 'new failed web2 2 !'

    day=2 # a hang; the repetitions have cost no run
    usual backup invoices export sync cleanup new
    hang reindex
    morning 5 'reindex running web1 -'
    morning 7 'legacy overdue web1 0 !' 'reindex running web1 - !'
    ddblock reset --yes legacy

    day=3 # the hang goes on, and web1 dies in the middle of a job
    usual backup invoices reindex export cleanup new
    hang sync
    kill -KILL "${pids[sync]}"
    unset 'pids[sync]'
    wait_until has_died sync
    morning 7 'reindex running web1 - !' 'sync failed web1 died !'
    kill -TERM "${pids[reindex]}"
    unset 'pids[reindex]'
    wait_until is_free reindex

    day=4 # a pause of two nights
    at_hour 95 ddblock pause --for 45h --reason migration cleanup
    usual backup invoices reindex export sync cleanup new
    morning 7 'cleanup paused web1 0'

    day=5 # nobody starts the backup
    usual invoices reindex export sync cleanup new
    morning 7 'backup overdue web1 0 !' 'cleanup paused web1 0'
    at_hour 130 ddblock resume cleanup

    day=6
    usual backup invoices reindex export sync cleanup new
    morning 7
    [ "$(wc -l <table)" -eq 8 ]
    [ -z "$(sort runs | uniq -d)" ]
    [ "$(grep -c '^invoices\|^export' runs)" -eq 12 ]
    [ "$(grep -c ^cleanup runs)" -eq 5 ]
}
