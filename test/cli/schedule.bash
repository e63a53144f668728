# schedule.bash - what the suites of "run --schedule" share. January 7, 2030 is a Monday.

load "${BASH_SOURCE[0]%/*}/helpers"

WEEKDAYS='0 3 * * 1-5'

setup_file() {
    create_table schedule
}

setup() {
    cd "$BATS_TEST_TMPDIR" || return
    export TZ=UTC
    lock_name
    SCHEDULE=$WEEKDAYS
}

teardown() {
    [ -z "${pid:-}" ] || kill "$pid" 2>/dev/null || true
}

# on_sample STORY: with a table, and in more than one round with a file too. test/sim/properties shows that the stores
# agree on jobs.
on_sample() {
    if [ "${DDBLOCK_TEST_ROUNDS:-1}" -gt 1 ]; then
        on_both "$1"
    else
        use_dynamodb
        "$1"
    fi
}

# on_both STORY: once with a file, and once with a table.
on_both() {
    use_file
    "$1"
    rm -f began go
    SCHEDULE=$WEEKDAYS
    use_dynamodb
    "$1"
}

# at "DAY HH:MM[:SS]" COMMAND…: runs the command at that time of January 2030, or at a whole date, in UTC.
at() {
    local time=$1
    [[ $time == *-* ]] || time=2030-01-$time
    with_wall_clock $(($(date -ud "$time" +%s) - EPOCHSECONDS)) "${@:2}"
}

# start TIME OPTION…: starts a job that prints its scheduled time. $output has all that cron would mail.
# It must exit with $STATUS, which is 0 by default.
start() {
    run "-${STATUS:-0}" at "$1" ddblock run --schedule "$SCHEDULE" "${@:2}" "$LOCK" -- printenv DDBLOCK_SCHEDULED_TIME
}

# runs TIME "DAY HH:MM" OPTION…: a start at the first time runs the job for the second.
runs() {
    start "$1" "${@:3}"
    [ "$output" = "2030-01-${2/ /T}:00+00:00" ]
}

# skips TIME OPTION…: the start is skipped in silence.
skips() {
    start "$@"
    [ -z "$output" ]
}
