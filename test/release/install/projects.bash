# projects.bash - users' projects that choose their libcurl or set DDBLOCK_LOCK_FILES, and a table for their programs.
# The projects have no build type, so they compile quickly.

load "${BASH_SOURCE[0]%/*}/../../cli/aws/front"

# The name of the table's host. A suite with its own name service may change it.
HOST=localhost

# documented BEGINNING: prints the code block of docs/c/building.md that begins so, without its prompts.
documented() {
    sed -n "/^\(\$ \)\?$1/,/^\`/{/^\`/d;s/^\$ //;p}" "$ROOT/docs/c/building.md" | grep ''
}

# write_programs: program.c takes a lock in the table $TABLE, and does not wait. stores.c tries the other stores.
write_programs() {
    sed -e '1i #include <stdlib.h>' -e 's/("locks",/(getenv("TABLE"),/; s/, WAIT_MS,/, 0,/' \
        "$ROOT/examples/first_lock.c" >program.c
    cat >stores.c <<'C'
#include <ddblock/ddblock.h>
#include <stdio.h>

static ddblock_error error;

static void show(const char *what, ddblock_status status)
{
    printf("%s: %s\n", what, status == DDBLOCK_OK ? "ok" : status == DDBLOCK_INVALID ? error.message : "other status");
}

int main(void)
{
    ddblock_file_options file;
    ddblock_client_options options;
    ddblock_store *store;
    ddblock_client *client;
    ddblock_lock *lock;

    ddblock_file_options_init(&file);
    ddblock_client_options_init(&options);
    file.path = "locks";
    options.lease_duration_ms = 60000;
    show("store", ddblock_store_open_file(&file, &store, &error));
    show("client", ddblock_client_open_file(file.path, 60000, &client, &error));
    show("examine", ddblock_file_examine(&file, NULL, NULL, &error));
    if (ddblock_store_open_memory(&store, &error) == DDBLOCK_OK &&
        ddblock_client_open(store, &options, &client, &error) == DDBLOCK_OK) {
        show("memory", ddblock_acquire_named(client, "one", 0, &lock, &error));
    }
}
C
}

# write_project [LINE…]: writes the project of docs/c/building.md into this directory, with these lines before its own.
write_project() {
    write_programs
    mkdir vendor
    ln -s "$ROOT" vendor/ddblock
    printf '%s\n' 'cmake_minimum_required(VERSION 3.22)' 'project(service LANGUAGES C)' "$@" >CMakeLists.txt
    documented 'set(DDBLOCK_LOCK_FILES' >>CMakeLists.txt
}

# hide_sqlite: from now on, including SQLite's header is an error.
hide_sqlite() {
    mkdir no-sqlite
    echo '#error this build must not need SQLite' >no-sqlite/sqlite3.h
    export CPATH=$PWD/no-sqlite
}

# lacks_lock_files PROGRAM: runs a build of stores.c.
lacks_lock_files() {
    local refusal='this ddblock was built without lock files: use a table, or build it with -DDDBLOCK_LOCK_FILES=ON'
    diff <("$1") <(printf '%s\n' {store,client,examine:\ file}": $refusal" 'memory: ok')
    [ ! -e locks ]
}

has_lock_files() {
    diff <("$1") <(printf '%s: ok\n' store client examine memory)
}

# needed FILE: prints the shared libraries that it names, on one line.
needed() {
    readelf --dynamic "$1" | sed -n 's/.*(NEEDED).*\[\(.*\)]/\1/p' | xargs
}

# use_https_table: creates $TABLE behind a front whose certificate, good.crt, is for $HOST and localhost. other.crt has
# the same subject and names, but another key.
use_https_table() {
    need_emulator
    cd "$BATS_TEST_TMPDIR" || return
    make_certificate good "DNS:$HOST,DNS:localhost" 2
    make_certificate other "DNS:$HOST,DNS:localhost" 2
    start_front "{\"$AWS_ACCESS_KEY_ID\": {\"secret\": \"$AWS_SECRET_ACCESS_KEY\"}}" good.pem
    export TABLE=project_$$_$RANDOM AWS_ENDPOINT_URL=https://$HOST:$front_port AWS_CA_BUNDLE=$PWD/good.crt
    "$DDBLOCK" table create --endpoint "https://localhost:$front_port" "$TABLE"
}

# locks_and_verifies COMMAND…: a build of program.c takes its lock, but sends no request if the server's certificate
# is from another CA or for another host.
locks_and_verifies() {
    local requests
    run -0 "$@"
    [[ $output == *'step 3, token '* ]]
    requests=$(tell_front verified)
    AWS_CA_BUNDLE=other.crt run -1 "$@"
    [[ $output == *'certificate problem'* ]]
    AWS_ENDPOINT_URL=https://127.0.0.1:$front_port run -1 "$@"
    [[ $output == *'certificate problem'*127.0.0.1* ]]
    [ "$(tell_front verified)" = "$requests" ]
}
