#!/usr/bin/env bats
# celery.bats - the recipe of docs/python/recipes.md on real Celery. Each server has a beat, a worker and a broker of its own.

load ../../docs/helpers

setup() {
    [ -e "$RELEASE_BUILD/bindings/python/ddblock/libddblock.so" ] || skip "no release build"
    [ -e "$ROOT/build/venv/frameworks/installed.txt" ] || skip "scripts/test has not installed the frameworks"
    without_configuration
    use_own_account
    "$DDBLOCK" table create locks
    block docs/python/recipes.md Celery python | sed 's/lease=60/lease=10/' >tasks.py
    cat >>tasks.py <<'END'

import os, time

def write_report():
    with open("../runs", "a") as runs:
        print(os.path.basename(os.getcwd()), file=runs)
    while os.path.exists("../slow"):
        time.sleep(0.05)

app.conf.broker_url = "filesystem://"
app.conf.broker_transport_options = dict.fromkeys(["data_folder_in", "data_folder_out", "control_folder"], "broker")
# As with an old schedule file, beat sends the task as soon as it starts.
app.conf.beat_schedule["report"]["last_run_at"] = datetime.now(timezone.utc) - timedelta(days=2)
END
    TODAY=$(date -u +%F)
}

teardown() {
    local file
    for file in "$BATS_TEST_TMPDIR"/*/groups; do
        [ ! -e "$file" ] || kill_server "${file%/*}"
    done
    tail "$BATS_TEST_TMPDIR"/*/log || true
}

ahead_s() {
    echo $(($(date -ud "$TODAY $1" +%s) - $(date +%s)))
}

# celery SERVER TIME ARGUMENT…: starts it in a process group of its own, with the clock at that time.
celery() {
    setsid env -C "$1" PYTHONPATH="$PWD:$RELEASE_BUILD/bindings/python" PYTHONPYCACHEPREFIX="$ROOT/build/cache/python" \
        PYTHONDONTWRITEBYTECODE= CHAOS_WALL_AHEAD_S="$(ahead_s "$2")" LD_PRELOAD="$RELEASE_BUILD/$WALL_CLOCK" \
        "$ROOT/build/venv/frameworks/bin/python" -m celery --app tasks "${@:3}" --loglevel info >>"$1/log" 2>&1 3>&- &
    echo "-$!" >>"$1/groups"
    disown
}

# start_server SERVER TIME: the worker starts second, since this broker lets it read a message that is half written.
start_server() {
    mkdir -p "$1/broker"
    celery "$@" beat
    wait_until grep -rq '"task": "report"' "$1/broker"
    celery "$@" worker --concurrency 1 --without-mingle --without-gossip --without-heartbeat
    wait_until grep -q 'Task report.* received' "$1/log"
}

kill_server() {
    xargs kill -KILL -- <"$1/groups"
    rm "$1/groups"
}

# finishes SERVER RUNS: its task returns, and by then these servers have started the work.
finishes() {
    wait_until grep -q 'Task report.* succeeded' "$1/log"
    kill_server "$1"
    [ "$(xargs <runs)" = "$2" ]
}

@test "a second server steps in for a killed one, a late beat repeats nothing, and the next day has its run" {
    touch slow
    start_server a 03:00
    wait_until test -s runs
    start_server b 03:00
    [ "$(cat runs)" = a ]
    kill_server a
    rm slow
    finishes b 'a b'
    CHAOS_WALL_AHEAD_S=$(ahead_s 04:00) LD_PRELOAD=$RELEASE_BUILD/$WALL_CLOCK "$DDBLOCK_RELEASE" jobs --table locks |
        grep '^report  *ok '
    start_server late '02:00 tomorrow'
    finishes late 'a b'
    start_server next '03:00 tomorrow'
    finishes next 'a b next'
}
