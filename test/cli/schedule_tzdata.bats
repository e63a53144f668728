# schedule_tzdata.bats - the warning of "run --schedule" if servers have different rules for one time zone.

load schedule

# Two servers have one zone, whose rules agreed in the past. Only the new tzdata knows that it is now an hour ahead.
different_tzdata() {
    local warning='ddblock: *: starting the run for 2030-01-07T03:00:00+00:00 (Test/City), but its last run was due at'
    warning+=' 2030-01-07?02:00:00*, which is not a scheduled time here*tzdata*'
    export TZ=Test/City

    TZDIR=$PWD/new start "07 02:00" --at-most-once
    [ "$output" = 2030-01-07T03:00:00+01:00 ]
    TZDIR=$PWD/old start "07 03:00" --at-most-once --quiet
    # shellcheck disable=SC2053 # it is a pattern
    [[ ${lines[0]} == $warning ]]
    [ "${lines[1]}" = 2030-01-07T03:00:00+00:00 ]

    # The warnings end one run after the last server's update.
    TZDIR=$PWD/new start "08 02:00" --at-most-once
    [[ $output == *tzdata*2030-01-08T03:00:00+01:00 ]]
    TZDIR=$PWD/new start "09 02:00" --at-most-once
    [ "$output" = 2030-01-09T03:00:00+01:00 ]
}

@test "if servers disagree about the rules of the zone, the job runs with a warning" {
    PATH=$PATH:/usr/sbin
    zic -d "$PWD/old" - <<<'Zone Test/City 0 - +00'
    zic -d "$PWD/new" - <<<$'Zone Test/City 0 - +00 2029\n 1 - +01'
    on_both different_tzdata
}

runs_in_between() {
    runs "07 03:00" "07 03:00"
    runs "07 12:00" "07 03:00" --again
    runs "08 03:00" "08 03:00"
    at "08 12:00" ddblock run --once-per 1h --again "$LOCK" -- true
    runs "09 03:00" "09 03:00"
    at "09 12:00" ddblock run --once-per 1h "$LOCK" -- true
    runs "10 03:00" "10 03:00"
    at "10 12:00" ddblock run --every 1h "$LOCK" -- true
    runs "11 03:00" "11 03:00"
    at "11 12:00" ddblock run "$LOCK" -- true
    runs "14 03:00" "14 03:00"
}

@test "a run by hand between two scheduled times is not blamed on the zone" {
    on_both runs_in_between
}

@test "a broken run without a schedule is not blamed on the zone" {
    use_dynamodb
    runs "07 03:00" "07 03:00"
    run -76 at "07 12:00:05" ddblock run --once-per 1h "$LOCK" -- "$DDBLOCK" break "${PLACE[@]}" --yes "$LOCK"
    runs "08 03:00" "08 03:00"
}
