# run_servers.bats - PostgreSQL, nginx and gunicorn under "ddblock run --service", each through a normal end, a
# deploy, a crash and a lost lock. They listen on sockets in the test's directory.

load ../../cli/postgresql
load ../../cli/helpers
load ../../cli/keeper
load ../../cli/programs

TOOLS=$ROOT/build/tools # where scripts/test unpacks servers
NEXT_OPTIONS=(--service)

setup_file() {
    create_table run_servers
    SHARED=$(mktemp -d "${DDBLOCK_TEST_TMPDIR:-/tmp}/ddblock-test-XXXXXX")
    chmod 777 "$SHARED"
    POSTGRES=$(postgresql_programs "$SHARED")
    export SHARED POSTGRES
    cd /
    [ -z "$POSTGRES" ] || "${AS_USER[@]}" "$POSTGRES/initdb" --username=test --auth=trust --no-sync --locale=C \
        --wal-segsize=1 "$SHARED/data" >/dev/null
}

teardown_file() {
    rm -rf "$SHARED"
}

setup() {
    use_shared_directory
}

teardown() {
    local segment
    segment=$(awk 'NR == 7 { print $2 }' data/postmaster.pid 2>/dev/null || true)
    end_programs
    [ -z "$segment" ] || ipcrm -m "$segment" # a killed PostgreSQL leaves it
}

# start_server COUNT OPTION…: runs "${SERVER[@]}" until "${SERVES[@]}" succeeds and it has that many processes.
start_server() {
    start_ddblock --service "${@:2}" "$LOCK" -- "${SERVER[@]}"
    wait_until "${SERVES[@]}"
    wait_until list_job "$1"
    master=$(head -n 1 job)
}

# The next holder has started the same server, which must now serve and end normally.
next_serves() {
    next_is_alone
    wait_until "${SERVES[@]}"
    kill -TERM "$next"
    expect_end 0 "$next"
}

crash() {
    start_next "${SERVER[@]}"
    kill -KILL "$1"
    expect_end 137 "$pid"
    next_serves
}

# A job that is stopped for the lock's sake serves again if the lock is regained, and is killed if it is not.
regain_then_lose() {
    freeze
    kill -CONT "$pid"
    wait_until err_has "is held again"
    wait_until "${SERVES[@]}" || { cat "$BATS_TEST_TMPDIR/err"; false; }
    list_job 1
    lose_lock
    expect_end 76 "$pid"
}

# ------------------------------------------------------------------ PostgreSQL

sql() {
    psql --no-psqlrc --host="$WORK" --username=test --dbname=postgres --quiet --tuples-only --no-align \
        --command="$1" 2>/dev/null 3>&-
}

start_postgres() {
    [ -n "$POSTGRES" ] || skip "no PostgreSQL to test with"
    command -v psql >/dev/null || skip "no psql to test with"
    cp -a "$SHARED/data" data
    SERVER=("${AS_USER[@]}" "$POSTGRES/postgres" -D data -k "$WORK" -F -c listen_addresses= -c jit=off
        -c shared_buffers=1MB -c dynamic_shared_memory_type=mmap)
    SERVES=(sql 'SELECT 1')
    start_server 4 "$@"
}

is_busy() {
    [ "$(sql "SELECT count(*) FROM pg_stat_activity WHERE query LIKE 'DO %'")" = 1 ]
}

# A backend has its own session, and does not notice the death of its parent while it computes.
start_batch() {
    sql 'DO $$ BEGIN WHILE clock_timestamp() < now() + interval $i$1 min$i$ LOOP END LOOP; END $$' &
    wait_until is_busy
    list_job 5
}

was_shut_down() {
    LC_ALL=C "$POSTGRES/pg_controldata" data | grep 'cluster state: *shut down$'
}

@test "PostgreSQL: pg_ctl stop" {
    start_postgres
    start_next true
    "${AS_USER[@]}" "$POSTGRES/pg_ctl" --pgdata=data stop
    expect_end 0 "$pid"
    next_is_alone
    was_shut_down
}

@test "PostgreSQL: a deploy, where SIGTERM waits for a client and SIGINT does not" {
    start_postgres --grace 0
    sql 'DO $$ BEGIN PERFORM pg_sleep(60); END $$' &
    wait_until is_busy
    list_job 5
    start_next "${SERVER[@]}"
    kill -TERM "$pid"
    wait_until err_has "is kept until the job has ended"
    kill -INT "$pid"
    expect_end 0 "$pid"
    next_serves
    grep "database system was shut down" next.log
}

@test "PostgreSQL: no backend outlives a postmaster that is killed" {
    start_postgres
    start_batch
    crash "$master"
}

# As root, it has changed its user, so the kernel does not kill it with the keeper.
@test "PostgreSQL: the keeper is killed" {
    start_postgres --grace 1s
    start_batch
    crash "$(keeper_of "$pid")"
}

@test "PostgreSQL: a lost lock" {
    start_postgres --lease 6s
    regain_then_lose
}

# ------------------------------------------------------------------ nginx and gunicorn

get() {
    curl --silent --fail --max-time 30 --unix-socket socket "http://localhost/$1" 3>&-
}

start_nginx() {
    NGINX=$(PATH=$TOOLS/usr/sbin:$PATH:/usr/sbin command -v nginx) || skip "no nginx to test with"
    cat >nginx.conf <<END
daemon off;
pid nginx.pid;
worker_processes 2;
events {}
http {
    access_log off;
    $(printf '%s_temp_path temp; ' client_body proxy fastcgi uwsgi scgi)
    server {
        listen unix:socket;
        root .;
        location = / { return 200; }
        location = /slow { limit_rate 10k; }
    }
}
END
    head -c 40k /dev/zero >slow
    chmod 644 slow
    # A killed nginx leaves its socket, and the next one would refuse it.
    SERVER=(sh -c 'rm -f socket; exec "$@"' sh "$NGINX" -p "$WORK" -c nginx.conf -e stderr)
    SERVES=(get '')
    start_server 3 "$@"
}

@test "nginx: nginx -s quit" {
    start_nginx
    start_next true
    "$NGINX" -p "$WORK" -c nginx.conf -e stderr -s quit
    expect_end 0 "$pid"
    next_is_alone
}

@test "nginx: a reload, then a deploy that lets a download finish" {
    start_nginx
    start_next "${SERVER[@]}"
    kill -HUP "$pid" "$next"
    wait_until is_dead "$(tail -n 1 job)"
    wait_until list_job 3
    curl --silent --fail --no-buffer --unix-socket socket --output got http://localhost/slow 3>&- &
    wait_until test -s got
    kill -QUIT "$pid"
    wait $!
    cmp got slow
    expect_end 0 "$pid"
    next_serves
}

@test "nginx: no worker outlives a master that is killed" {
    start_nginx
    crash "$master"
}

@test "nginx: the same below a start script without exec" {
    start_nginx
    kill -TERM "$pid"
    expect_end 0 "$pid"
    start_ddblock --service "$LOCK" -- sh -c '"$@"; exit' sh "${SERVER[@]}"
    wait_until get ''
    wait_until list_job 4
    crash "$(<nginx.pid)"
}

@test "nginx: a lost lock" {
    start_nginx --lease 6s
    regain_then_lose
}

start_gunicorn() {
    command -v gunicorn >/dev/null || skip "no gunicorn to test with"
    cat >app.py <<'END'
import os, time
def app(environ, respond):
    if environ["PATH_INFO"] == "/slow":
        open("began", "w").close()
        while not os.path.exists("end"):
            time.sleep(0.05)
    respond("200 OK", [])
    return [b"done"]
END
    SERVER=(gunicorn --workers 2 --bind unix:socket app:app)
    SERVES=(get '')
    start_server 3 "$@"
}

start_request() {
    get slow >got &
    request=$!
    wait_until test -e began
}

finish_request() {
    touch end
    wait "$request"
    [ "$(<got)" = "done" ]
}

@test "gunicorn: SIGTERM to its master" {
    start_gunicorn
    start_next true
    kill -TERM "$master"
    expect_end 0 "$pid"
    next_is_alone
}

@test "gunicorn: a deploy that lets a request finish" {
    start_gunicorn
    start_next "${SERVER[@]}"
    start_request
    kill -TERM "$pid"
    wait_until err_has "is kept until the job has ended"
    finish_request
    expect_end 0 "$pid"
    next_serves
}

@test "gunicorn: no busy worker outlives a master that is killed" {
    start_gunicorn --grace 500ms
    start_request
    crash "$master"
}

@test "gunicorn: a request finishes within the grace when ddblock is killed" {
    start_gunicorn --lease 1m --grace 20s
    start_request
    kill -KILL "$pid"
    wait_until err_has "ddblock was killed"
    sleep 1
    finish_request
    wait_until ./if_alone true
}

@test "gunicorn: a lost lock" {
    start_gunicorn --lease 6s
    regain_then_lose
}
