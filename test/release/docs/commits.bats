#!/usr/bin/env bats
# commits.bats - follows the manual from scripts/emulator to a service that commits: the README, and locks.md, commits.md
# and service.md in docs/c. wallet_test.js puts that service through failures.

load ../../docs/helpers

setup_file() {
    install_library
}

setup() {
    need_release_build
    without_configuration
    unset "${!AWS_ENDPOINT@}" AWS_REGION AWS_DEFAULT_REGION
    port='' emulator='' pids=()
}

teardown() {
    kill "${pids[@]}" 2>/dev/null || true
    stop_emulator
}

# compile_program [FLAG…]
compile_program() {
    bash -c "$(block README.md 'cc program.c' | grep -o 'cc .*') -Wall -Wextra -Wpedantic -Werror $*"
}

@test "the README leads to a first lock on scripts/emulator" {
    start_emulator
    block README.md 'int main' c >program.c
    block README.md 'table create' | with_port >shown
    [ "$(head -n 1 shown)" = "\$ $(tail -n 1 emulator.log)" ]
    eval "$(tail -n 1 emulator.log)"
    does_what_it_shows <shown
    ddblock run --region eu-west-1 --table locks trial -- true # as in the crontabs
    diff <(block README.md 'table create' | head -n 4) <(block docs/install.md 'table create')
}

@test "scripts/emulator listens only on 127.0.0.1, reports a port in use, and leaves nothing after ^C" {
    mkdir tmp
    BIND_HOST=0.0.0.0 TMPDIR=$PWD/tmp start_emulator
    grep "0100007F:$(printf %04X "$port") 00000000:0000 0A" /proc/net/tcp
    run -1 "$ROOT/scripts/emulator" "$port"
    [[ $output == *"port $port is already in use"* ]]
    run -1 "$ROOT/scripts/emulator" 65536
    [[ $output == *usage:* ]]
    run -0 pgrep -P "$emulator"
    diff <(tr '\0' '\n' <"/proc/$output/environ") <("$ROOT/test/support/ministack.sh" "$port" "$PWD"/tmp/* LOG_LEVEL=WARNING env)
    kill -INT "$emulator"
    wait "$emulator"
    run ! kill -0 "$output"
    rmdir tmp
}

# save PAGE FILE: joins the page's blocks that begin with the name of that file, as a reader would.
save() {
    awk -v name="/* $2" '/^```/ { first = $0 == "```c"; inside = 0; next }
        first { first = 0; if ((inside = index($0, name) == 1) && count++) print ""; next }
        inside' "$ROOT/docs/c/$1" >"$2"
    [ -s "$2" ]
}

@test "the C pages lead from the installation to a service" {
    diff <(block docs/c/locks.md apt-get) <(block README.md 'sudo cmake')
    diff <(block docs/c/locks.md 'table create' | head -n 1) <(block README.md 'table create' | head -n 1)
    use_own_account
    save locks.md first.c
    sessions docs/c/locks.md | sed -E '/^\$ (sudo|cmake|export) /d' | does_what_it_shows
    [[ $(./first) == *'token 2' ]]

    save commits.md wallet.h
    save commits.md pay.c
    save commits.md fault.c
    sessions docs/c/commits.md | does_what_it_shows
    run -1 ./pay alice/1/7
    [ "$output" = 'pay: another payment has this id' ]

    pkg-config --exists libmicrohttpd || skip 'the service needs libmicrohttpd'
    save service.md service.c
    sed -i 's/= 900;/= 60000;/; s/= 600;/= 30000;/' service.c # for a busy machine
    block docs/c/service.md 'cc -Wall' | does_what_it_shows
    ./service 0 2>log 3>&- &
    pids+=($!)
    wait_until grep -q listening log
    block docs/c/service.md curl | sed "s/8080/$(grep -oP 'port \K\d+' log)/" | does_what_it_shows
}

@test "service.md: the commands for AWS work on the emulator" {
    use_own_account
    export AWS_REGION=eu-west-1
    sh -ec "$(block docs/c/service.md doctor sh)"
    run -0 ddblock table check wallets
}

@test "commits.md: its test notices a payment that counts twice" {
    use_own_account
    ddblock table create locks
    ddblock table create wallets
    cp "$ROOT"/examples/wallet/* .
    sed -i 's|"/Responses/1/Item"|"/Responses/1/item"|; s/attribute_not_exists(id)/attribute_not_exists(di)/' wallet.h
    block docs/c/commits.md 'cc -Wall pay.c' | head -n 1 | does_what_it_shows
    run -0 session < <(block docs/c/commits.md faulty)
    [ "${lines[*]: -2}" = 'accepted declined' ]
}

@test "the pages quote the examples as they are" {
    local quote shown
    for quote in commits.md:{wallet.h,pay.c,fault.c} service.md:service.c; do
        save "${quote%:*}" "${quote#*:}"
        diff "${quote#*:}" <(sed '0,/\*\/$/d' "$ROOT/examples/wallet/${quote#*:}")
    done
    shown=$(grep -o 'attribute_not_exists(lastToken)[^`'\'']*' "$ROOT/docs/fencing.md" | sort -u)
    grep -F "'$shown'" "$ROOT/examples/late_write.c"
}

# start_worker NAME: starts the program with its output in NAME.log, and waits until it has asked for its lock.
start_worker() {
    ./program 2>"$1.log" 3>&- &
    pids+=($!)
    wait_until grep -q waiting "$1.log"
}

@test "locks.md: SIGTERM ends a worker that waits or works, and a lost lock ends it with 1" {
    local status=0
    use_own_account
    ddblock table create locks
    block docs/c/locks.md ddblock_acquire_wait c >program.c
    compile_program -std=c17
    start_worker first
    wait_until grep -q working first.log
    start_worker second
    kill "${pids[1]}"
    wait "${pids[1]}"
    [ "$(<second.log)" = 'program: waiting' ]
    kill "${pids[0]}"
    wait "${pids[0]}"
    [[ $(ddblock show --table locks worker) == *free* ]]
    start_worker third
    wait_until grep -q working third.log
    ddblock break --yes --table locks worker
    wait "${pids[2]}" || status=$?
    [[ $status == 1 && $(<third.log) == *'released by somebody else'* ]]
}

@test "orders.c commits each order once, and lists them in order over several pages" {
    local name='"}],\%s'\''é' many
    use_own_account
    ddblock table create locks
    bash -c "$(grep -o 'ddblock table create.*' "$ROOT/examples/orders.c")"
    sed 's/PAGE_ITEMS = 100/PAGE_ITEMS = 2/' "$ROOT/examples/orders.c" >program.c
    grep 'PAGE_ITEMS = 2' program.c
    compile_program
    mapfile -t many < <(seq 1000)
    ./program "$name" 10 "${many[@]}"
    ./program "$name" 9 "$name" 105 tea 200
    ./program "$name" 100 tea 1
    ./program "$name" 2 tea 0
    ./program other 3 tea 1
    run -1 ./program "$name" 9 tea 1
    [[ $output == *'already has an order 9' ]]
    run -64 ./program "$name" 11 tea 1 milk 1.05
    run -64 ./program "$name" 11 tea 1 milk
    run -1 ./program "$name" 11 tea 1 $'caf\xe9' 1
    [[ $output == *'piece 4: '*UTF-8 ]]
    run -0 ./program "$name"
    [ "$output" = "$(printf 'order#%06d: %d cents\n' 2 0 9 305 10 250500 100 1)" ]
    run -0 ./program nobody
    [ -z "$output" ]
    run -1 sh -c './program other >/dev/full'
}

@test "a transaction that is built in pieces commits 99 items" {
    use_own_account
    ddblock table create locks
    cat >program.c <<'C'
#include <assert.h>
#include <ddblock/ddblock.h>
#include <stdio.h>
#include <stdlib.h>
int main(void)
{
    char *json, text[9];
    ddblock_json_builder *builder = ddblock_json_begin();
    ddblock_client *client;
    ddblock_lock *lock;
    ddblock_reply *reply;

    ddblock_json_append(builder, "{'TransactItems': [");
    for (int i = 0; i < 99; i++) {
        ddblock_json_append(builder, "{'Put': {'TableName': 'locks', 'Item': {'id': {'S': '%s%d'}, 'n': {'N': '%s'}}}}",
                            "\"", i, "1.05");
    }
    ddblock_json_append(builder, "]}");
    assert(ddblock_json_end(builder, &json, NULL) == DDBLOCK_OK);
    assert(ddblock_client_open_dynamodb("locks", 60000, &client, NULL) == DDBLOCK_OK);
    assert(ddblock_acquire_named(client, "lock", 60000, &lock, NULL) == DDBLOCK_OK);
    assert(ddblock_lock_commit(lock, json, 60000, NULL, NULL) == DDBLOCK_OK);
    assert(ddblock_json_format(&json, NULL, "{'TableName': 'locks', 'Key': {'id': {'S': '\"98'}}}") == DDBLOCK_OK);
    assert(ddblock_client_request(client, "GetItem", json, 60000, &reply, NULL) == DDBLOCK_OK);
    assert(ddblock_reply_text(reply, "/Item/n/N", text, sizeof(text), NULL) == DDBLOCK_OK);
    puts(text);
}
C
    compile_program
    [ "$(./program)" = 1.05 ]
}

@test "the compiler checks the arguments of a format" {
    local call
    for call in 'format(NULL, NULL' 'append(NULL'; do
        echo "#include <ddblock/ddblock.h>
              int main(void) { ddblock_json_$call, \"[%s]\", 1); }" >program.c
        run -1 compile_program
        [[ $output == *format* ]]
        sed -i 's/%s/%d/' program.c
        compile_program
    done
}

@test "a commit checks only the locks that it is given" {
    use_own_account
    ddblock table create locks
    cat >program.c <<C
#include <assert.h>
#include <ddblock/ddblock.h>
#include <stdlib.h>
#define COMMIT_ALL ddblock_commit_all(locks, count, json, DDBLOCK_AUTO, &reply, &error)
int main(void)
{
    const char *json = "{\"TransactItems\": [{\"Put\": {\"TableName\": \"locks\", \"Item\": {\"id\": {\"S\": \"alice\"}}}}]}";
    ddblock_id ids[] = {ddblock_id_string("lock#alice"), ddblock_id_string("lock#bob")};
    size_t count = 2;
    ddblock_client *client;
    ddblock_lock *locks[2];
    ddblock_reply *reply;
    ddblock_error error;

    assert(ddblock_client_open_dynamodb("locks", 60000, &client, NULL) == DDBLOCK_OK);
    assert(ddblock_acquire_all(client, ids, count, NULL, locks, NULL) == DDBLOCK_OK);
    assert(COMMIT_ALL == DDBLOCK_OK);
    assert(system("ddblock break --yes --table locks lock#bob") == 0);
    assert(ddblock_lock_commit(locks[0], json, DDBLOCK_AUTO, NULL, NULL) == DDBLOCK_OK);
    assert(COMMIT_ALL == DDBLOCK_LOST);
}
C
    compile_program
    ./program
}
