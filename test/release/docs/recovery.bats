#!/usr/bin/env bats
# recovery.bats - each example of a short-lived program gets its lock in a table after the last holder has crashed. It
# is started once, and has seen nothing. test/faults/recipes does the same for the README's programs, Lambda, Go and Java.

load ../../docs/helpers

setup() {
    need_release_build
    without_configuration
    use_own_account
    PYTHON=$ROOT/build/venv/test/bin/python
    export PYTHONPATH=$RELEASE_BUILD/bindings/python
    mkdir node_modules
    ln -s "$RELEASE_BUILD/bindings/node" node_modules/ddblock
    ln -s "$ROOT/bindings/node/test/node_modules/@aws-sdk" node_modules/
    pids=()
}

teardown() {
    kill "${pids[@]}" 2>/dev/null || true
}

# compile COMPILER FILE: compiles standard input, with a table in place of its lock file, which would free a lock at once.
compile() {
    sed -E 's/(ddblock_|open_|store::)file/\1dynamodb/; s/\.path =/.lock_table =/' >"$2"
    "$@" -Wall -Wextra -Werror -I"$ROOT/include" "$RELEASE_BUILD/src/libddblock.a" \
        -lcurl -lssl -lcrypto -lsqlite3 -pthread -o "${2%.*}"
}

# recovers LOCK COMMAND…: in the background and in a table of its own, a holder of the lock dies. A lease later, the
# command must acquire and release it. LOCK is a name in Python, and STORE has the arguments of its store.
recovers() {
    AWS_ACCESS_KEY_ID=${AWS_ACCESS_KEY_ID}X${#pids[@]} "$PYTHON" - "${@:2}" 3>&- <<PYTHON &
import os, subprocess, sys, time, ddblock
locks = ddblock.dynamodb(${STORE:-"'locks'"})
if os.fork() == 0:
    locks.create_table()
    locks.lock($1).acquire()
    os._exit(0)
assert os.wait()[1] == 0
time.sleep(11)
subprocess.run(sys.argv[1:], check=True, timeout=120)
shown = locks.show($1)
assert shown.token > 1 and not shown.held, (sys.argv, shown)
PYTHON
    pids+=($!)
}

@test "the examples recover after a crash" {
    local name pid
    compile cc threads.c <"$ROOT/examples/threads.c"
    compile cc table.c <"$ROOT/examples/table.c"
    compile cc first_lock.c <"$ROOT/examples/first_lock.c"
    compile c++ first_lock_cpp.cpp <"$ROOT/examples/first_lock.cpp"
    block docs/c/cpp.md try_acquire cpp | compile c++ once.cpp
    block bindings/node/README.md withLock js >first.mjs
    block bindings/python/README.md invoice python >readme.py
    for name in once_per try_acquire; do
        block docs/python/recipes.md $name python
    done >>readme.py

    recovers '"backup"' ./first_lock
    recovers '"report"' ./threads
    STORE='"my-locks", partition_key="mylocks"' recovers '"my-fail-open-lock"' ./table
    recovers '"a"' ./first_lock_cpp locks a
    recovers '"cleanup"' ./once
    recovers '"report"' node first.mjs
    for name in invoice-42 report-sales cache export cleanup; do
        recovers "'$name'" "$PYTHON" readme.py
    done
    for pid in "${pids[@]}"; do wait "$pid"; done

    "$DDBLOCK" table create locks
    [ "$("$DDBLOCK" run --table locks cleanup -- timeout 60 ./once)" = 'skipped: the lock is busy' ]
}
