#!/bin/bash
# work.sh - the work of a recipe that runs a command. ../day.js describes it.

note() {
    echo "$COPY $1" >>../journal
}

trap 'stopping=1' TERM INT
note begins
until [ -e ../finish ]; do
    now_us=${EPOCHREALTIME/./}
    [ -n "${stopping-}" ] || stop_by_us=$((now_us + 1500000))
    ((now_us < stop_by_us)) || exit 143
    [ ! -e fail ] || exit 1
    note works || exit
    sleep 0.25
done
note finishes
