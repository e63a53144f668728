# shellcheck shell=bash disable=SC2154
# python.bash - the CPU time of the Python package beside python_dynamodb_lock.

PYTHON_PROGRAM=(build/venv/bench/bin/python bench/python.py)

# python_cycles CLIENT, python_start CLIENT
python_cycles() {
    "${PYTHON_PROGRAM[@]}" "$endpoint" "$1" "$(count 300 5)"
}
python_start() {
    run_cost 1 "${PYTHON_PROGRAM[@]}" "$endpoint" "$1"
}

# row_of_python TITLE NAME COLUMN UNIT [BUILD]
row_of_python() {
    local ours=python-$2-${5-ddblock} theirs=python-$2-python_dynamodb_lock
    row "$1" "$(figure "$ours" "$3" "$4")" "$(figure "$theirs" "$3" "$4")" "$(figure "$ours" "$3" '' "$(median "$theirs" "$3")")"
}

section_python() {
    local round who
    if [ ! -e build/venv/bench/installed.txt ] || [ ! -d "$PORTABLE_PACKAGE/ddblock" ]; then
        skipped 'optional: python_dynamodb_lock or the portable build is not installed'
        return
    fi
    keep_awake
    standin_open 0
    for ((round = 0; round < $(count 5 1); round++)); do
        for who in ddblock python_dynamodb_lock; do # The cycles come first, and leave the bytecode for the starts.
            figures "python-cycle-$who" python_cycles "$who"
            figures "python-start-$who" python_start "$who"
        done
        PYTHONPATH=$PORTABLE_PACKAGE figures python-cycle-portable python_cycles ddblock
    done
    standin_close
    let_sleep
    header 'CPU time' ddblock 'python_dynamodb_lock 0.9.1' ratio
    row_of_python 'to acquire and release' cycle 1 µs
    row_of_python 'the same with the portable build' cycle 1 µs portable
    row_of_python 'of a new process that does so once' start 2 ms
}
