#!/usr/bin/env bats
# own_code.bats - the request handler of docs/python/recipes.md, which needs its answer on time.

load ../../docs/helpers

setup() {
    need_release_build
    without_configuration
    install_tool
    use_own_account
    ddblock table create locks
    PYTHON=$ROOT/build/venv/test/bin/python
    export PYTHONPATH=$RELEASE_BUILD/bindings/python
    pids=()
}

teardown() {
    kill "${pids[@]}" 2>/dev/null || true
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

# keeps_deadline COMMAND…: the program acquires "free" and prints "working". Then it tries "stuck", whose writes are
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
    [[ $(<log) == working*$'\nlate '[0-5] ]]
    wait_until is_given_back
}

# On a busy machine even a free lock can miss the deadline, so the program tries "free" until it has it.
write_orders_py() {
    local config
    config=$(grep -o 'config=botocore[^`]*' "$ROOT/docs/python/recipes.md")
    ddblock table create reports
    cat >orders.py <<PYTHON
import boto3, botocore.config
db = boto3.client("dynamodb", "us-east-1", $config)
def prepare(order):
    print("working")
    if "Item" in db.get_item(TableName="reports", Key={"id": {"S": order}}):
        return []
    return [{"Put": {"TableName": "reports", "Item": {"id": order}}}]
PYTHON
}

@test "Python's asynchronous handler keeps its hard timeout, and its lifespan waits for the releases" {
    write_orders_py
    cat >program.py <<PYTHON
$(block docs/python/recipes.md '^# async_handler.py' python)
async def main():
    async with lifespan(None):
        while await handle("free") != 200:
            pass
        tasks = list(releases)
    assert tasks and all(task.done() for task in tasks), "the release must have ended"
    assert prepare("free") == [], "the commit must have been applied"
    start = time.monotonic()
    status = await handle("stuck")
    print("late", int(time.monotonic() - start) if status == 503 else status)
    await asyncio.sleep(600)
asyncio.run(main())
PYTHON
    keeps_deadline "$PYTHON" -u program.py
}

@test "Python's handler keeps its hard timeout" {
    write_orders_py
    cat >program.py <<PYTHON
$(block docs/python/recipes.md '^# handler.py' python)
while handle("free") != 200:
    pass
assert prepare("free") == [], "the commit must have been applied"
start = time.monotonic()
status = handle("stuck")
print("late", int(time.monotonic() - start) if status == 503 else status)
time.sleep(600)
PYTHON
    keeps_deadline "$PYTHON" -u program.py
}
