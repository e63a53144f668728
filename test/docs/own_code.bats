#!/usr/bin/env bats
# own_code.bats - programs that need their answer on time: the example of waiting.md, and four recipes that cancel the
# acquisition instead. The manual had those before there was a hard timeout, so users may have copied them.

load helpers

setup() {
    need_release_build
    without_configuration
    install_tool
    use_own_account
    ddblock table create locks
    PYTHON=$ROOT/build/venv/test/bin/python
    export PYTHONPATH=$RELEASE_BUILD/bindings/python
    mkdir node_modules
    ln -s "$RELEASE_BUILD/bindings/node" node_modules/ddblock
    pids=()
}

teardown() {
    kill "${pids[@]}" 2>/dev/null || true
}

# compile COMPILER FILE: makes ./program.
compile() {
    "$@" -Wall -Wextra -Werror -I"$ROOT/include" "$RELEASE_BUILD/src/libddblock.a" -lsqlite3 -pthread -o program
}

is_given_back() {
    [[ $(ddblock show --table locks stuck) == *'free (released)'* ]]
}

# Leaves the lock "free" released, with a dead waiter in its queue.
leave_dead_waiter() {
    ddblock run --table locks free -- true
    "$PYTHON" -c 'import boto3; boto3.client("dynamodb", "us-east-1").update_item(
        TableName="locks", Key={"id": {"S": "free"}},
        UpdateExpression="ADD waiters :n", ExpressionAttributeValues={":n": {"NS": ["1"]}})'
}

# keeps_deadline COMMAND…: the program acquires "free" and prints its token. Then it tries "stuck", whose writes are
# applied but never answered, prints "late" and the whole seconds that this took, and lives on. The usual figure is 1;
# a call that gives the lock back first takes ten or more.
keeps_deadline() {
    local port
    leave_dead_waiter
    coproc node "$ROOT/test/support/fault-proxy.js" "$AWS_ENDPOINT_URL_DYNAMODB" 3>&-
    pids+=($!)
    read -r port <&"${COPROC[0]}"
    echo 'on * 1+ swallow-reply match stuck' >&"${COPROC[1]}"
    read -r <&"${COPROC[0]}"
    AWS_ENDPOINT_URL_DYNAMODB=http://127.0.0.1:$port "$@" >log 3>&- &
    pids+=($!)
    wait_until grep '^late' log
    [[ $(<log) == 'token '[1-9]*$'\nlate '[0-5] ]]
    wait_until is_given_back
}

python_recipe() {
    cat <<'PYTHON'
import asyncio


async def handle(locks, order):
    lock = locks.lock(order, timeout=0.8, fair=True)
    async with asyncio.timeout(1) as deadline, lock as held:  # raises NotAcquired or TimeoutError
        deadline.reschedule(None)  # the deadline is for the wait, not the work
        await ship(order, held.token)
PYTHON
}

# On a busy machine even a free lock can miss the deadline, so each program tries "free" until it has it.

@test "cancelling: Python, whose work may outlast the deadline" {
    cat >program.py <<PYTHON
import contextlib, time, ddblock
$(python_recipe)
async def ship(order, token):
    await asyncio.sleep(1.5)
    print("token", token)
async def main():
    locks = ddblock.dynamodb("locks")
    while True:
        with contextlib.suppress(TimeoutError, ddblock.NotAcquired):
            await handle(locks, "free")
            break
    start = time.monotonic()
    try:
        await handle(locks, "stuck")
    except TimeoutError:
        print("late", int(time.monotonic() - start))
    await asyncio.sleep(600)
asyncio.run(main())
PYTHON
    keeps_deadline "$PYTHON" -u program.py
}

# With this lease, 12 s of work earn a pause of 1.25 s for others, which is longer than the deadline.
@test "cancelling: a lock's only user meets the deadline with a long lease" {
    "$PYTHON" - <<PYTHON
import ddblock
$(python_recipe)
async def ship(order, token):
    await asyncio.sleep(12.5 if token == 1 else 0)
locks = ddblock.memory(lease=40)
for _ in range(2):
    asyncio.run(handle(locks, "a"))
PYTHON
}

@test "cancelling: Node.js" {
    cat >program.mjs <<JS
import { FailOpen } from "ddblock";
import { once } from "node:events";

async function acquireOnTime(client, id) {
    const signal = AbortSignal.timeout(1000);
    const deadline = once(signal, "abort").then(() => signal.throwIfAborted()); // a TimeoutError
    const acquiring = client.acquireLock(id, { waitMs: 800, fair: true, signal });
    try {
        return await Promise.race([acquiring, deadline]);
    } catch (error) {
        acquiring.then(lock => lock.release()).catch(() => {}); // in case it came at the last moment
        throw error;
    }
}
const client = new FailOpen({ dynamodb: {}, lockTable: "locks", partitionKey: "id", leaseDurationMs: 10000, heartbeatPeriodMs: 3000 });
let lock;
while (!lock) {
    lock = await acquireOnTime(client, "free").catch(console.error);
}
console.log("token", lock.fencingToken);
const start = Date.now();
await acquireOnTime(client, "stuck").catch(error =>
    console.log("late", error.name === "TimeoutError" ? Math.floor((Date.now() - start) / 1000) : error));
JS
    keeps_deadline node program.mjs
}

@test "cancelling: C" {
    cat >program.c <<C
#include <ddblock/ddblock.h>

/* Returns DDBLOCK_NOT_ACQUIRED for a busy lock, and DDBLOCK_PENDING at the deadline. */
ddblock_status acquire_on_time(ddblock_client *client, const ddblock_id *id,
                               ddblock_lock **ret_lock, ddblock_error *error)
{
    ddblock_acquire_options options;
    ddblock_lock *lock = NULL;
    ddblock_status status;

    ddblock_acquire_options_init(&options);
    options.wait_ms = 800;
    options.fair = 1;
    status = ddblock_acquire_start(client, id, &options, &lock, error);
    if (status == DDBLOCK_OK) {
        status = ddblock_acquire_wait(lock, 1000, error);
    }
    if (status == DDBLOCK_OK) {
        *ret_lock = lock;
    } else {
        (void)ddblock_release_within(lock, 0, NULL); /* cancels, and does not wait */
    }
    return status;
}
#include <stdio.h>
#include <time.h>
#include <unistd.h>
int main(void)
{
    ddblock_dynamodb_options options;
    ddblock_store *store;
    ddblock_client *client;
    ddblock_lock *lock;
    ddblock_id id = ddblock_id_string("free");

    ddblock_dynamodb_options_init(&options);
    options.lock_table = "locks";
    if (ddblock_store_open_dynamodb(&options, &store, NULL) || ddblock_client_open(store, NULL, &client, NULL)) {
        return 2;
    }
    while (acquire_on_time(client, &id, &lock, NULL) != DDBLOCK_OK) {
    }
    dprintf(1, "token %d\n", (int)ddblock_lock_fencing_token(lock));
    time_t start = time(NULL);
    id = ddblock_id_string("stuck");
    if (acquire_on_time(client, &id, &lock, NULL) == DDBLOCK_PENDING) {
        dprintf(1, "late %d\n", (int)(time(NULL) - start));
    }
    sleep(600);
}
C
    compile cc program.c
    keeps_deadline ./program
}

@test "cancelling: C++" {
    cat >program.cpp <<CPP
#include <ddblock/ddblock.hpp>

ddblock::lock acquire_on_time(ddblock::client &client, const ddblock::id &id)
{
    using namespace std::chrono_literals;
    auto lock = client.acquire_start(id, ddblock::acquire_options().within(800ms).fairly());
    lock.acquire_wait(1s); // throws DDBLOCK_NOT_ACQUIRED, or DDBLOCK_PENDING at the deadline
    return lock;
}
#include <iostream>
#include <unistd.h>
int main()
{
    auto store = ddblock::store::dynamodb("locks");
    ddblock::client client(store);

    for (std::string name = "free";;) {
        time_t start = time(nullptr);
        try {
            auto lock = acquire_on_time(client, name);
            std::cout << "token " << lock.token() << std::endl;
            name = "stuck";
        } catch (const ddblock::error &error) {
            if (name == "stuck" && error.code() == DDBLOCK_PENDING) {
                std::cout << "late " << time(nullptr) - start << std::endl;
                sleep(600);
            }
        }
    }
}
CPP
    compile c++ program.cpp
    keeps_deadline ./program
}

@test "waiting.md: a hard timeout" {
    cat >program.py <<PYTHON
import time, ddblock
$(block docs/waiting.md hard_timeout python)
def ship(order, token):
    print("token", token)
while handle("free") != 200:
    pass
start = time.monotonic()
status = handle("stuck")
print("late", int(time.monotonic() - start) if status == 503 else status)
time.sleep(600)
PYTHON
    keeps_deadline "$PYTHON" -u program.py
}
