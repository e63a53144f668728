# shellcheck shell=bash disable=SC2154,SC2034
# growth.bash - whether time and memory grow in proportion to locks, items and waiters.

# row_of_locks TITLE PLACE LOCKS: with a lease of a minute, until the second heartbeats are over. In a file they
# come in a burst, which would count as time to release.
row_of_locks() {
    "$PROGRAMS/hold_many" "$2" "$3" "$(count 45 1)" 5 0 60000 "$(count 20000 200)" | awk -v title="$1" '{
        printf "| %s | %s | %.0f s | %s µs | %s µs | %.0f µs | %s | %.0f MiB |\n", title, $1, $9 / 1000, $14, $15, $5, $6, $13 }'
}

section_growth() {
    local locks sizes
    sizes=$(count '1000 10000 100000' 10)
    echo '| in | locks | least time left | time to acquire, a lock | to release | CPU of a heartbeat | bytes a lock | resident |'
    echo '| --- | --- | --- | --- | --- | --- | --- | --- |'
    keep_awake
    for locks in $sizes; do
        row_of_locks 'a table' "$STANDIN" "$locks"
    done
    for locks in $sizes; do
        row_of_locks 'a file' "file:$scratch/held-$locks" "$locks"
    done
    let_sleep
    load
}

# cell_of_cost TIMES SCRIPT ARGUMENT…: the time and the memory that a script of bash takes, in which $0 is the tool.
cell_of_cost() {
    "$PROGRAMS/run_cost" "$1" bash -o pipefail -c "$2" "$TOOL" "${@:3}" |
        awk '{ printf " %.2f s, %.0f MiB |", $1 / 1000, $3 / 1024 }'
}

# row_of_items TITLE ITEMS PLACE…: one of the items is a held lock, which watch reports when it has read all.
row_of_items() {
    local items=$2 place=("${@:3}")
    local watch='read -r line < <(exec "$0" watch "$@" 2>&1); kill $! 2>/dev/null; wait $!
                 [[ $line == *"is held by"* || $line == *"too many"* ]]'
    printf '| %s | %s |' "$1" "$items"
    cell_of_cost "$ROUNDS" '"$0" run "$@" lock-2 -- true' "${place[@]}"
    cell_of_cost "$ROUNDS" '"$0" doctor "$@" >/dev/null' "${place[@]}"
    cell_of_cost 1 'listed=$("$0" list --json "${@:2}" | wc -l) && ((listed >= $1))' "$items" "${place[@]}"
    cell_of_cost 1 "$watch" "${place[@]}"
    echo
}

# fill_file FIRST LAST, fill_table FIRST LAST: adds released locks.
fill_file() {
    sqlite3 "$scratch/items" "WITH RECURSIVE n(i) AS (SELECT $1 UNION ALL SELECT i + 1 FROM n WHERE i < $2)
        INSERT INTO locks SELECT 'S', CAST('lock-' || i AS BLOB), '', x'', randomblob(64), 1, 1, NULL, 'bench' FROM n"
}
fill_table() {
    node bench/node/fill.js "$endpoint" "$1" "$2"
}

# rows_of_items file|table PLACE…
rows_of_items() {
    local items filled=1
    "$TOOL" acquire --fail-closed --hold-file "$scratch/hold-$1" "${@:2}" lock-1 >/dev/null
    for items in $(count '1000 10000 100000 1000000' 10); do
        "fill_$1" $((filled + 1)) "$items"
        filled=$items
        row_of_items "a $1" "$items" "${@:2}"
    done
    "$TOOL" release --hold-file "$scratch/hold-$1"
}

section_items() {
    echo '| in | items | `run` | `doctor` | `list --json` | `watch`, until it shows all or refuses |'
    echo '| --- | --- | --- | --- | --- | --- |'
    ! has_command sqlite3 || rows_of_items file --file "$scratch/items"
    if has_engine; then
        engine_open
        rows_of_items table --table locks --endpoint "$endpoint"
        engine_close
    fi
    load
    has_command sqlite3 || skipped 'a file, which needs the command sqlite3'
    has_engine || skipped 'a table, since DynamoDB Local needs Node.js 18, Java 17 and a run without --smoke'
}

# row_of_crowd TITLE PROCESSES THREADS
row_of_crowd() {
    "$PROGRAMS/contend" "$STANDIN" "$2" "$3" "$(count 10 1)" 4 10000 50 200 |
        awk -v title="$1" '{ printf "| %s | %.0f | %s | %.1f | %.1f ms |\n", title, $1 * $2 / 1000, $1, $8, $9 }'
}

section_crowd() {
    local many sizes
    sizes=$(count '10 100 1000' 2)
    echo '| contenders | waiting, on average | turns a second | capacity units a turn | CPU a turn |'
    echo '| --- | --- | --- | --- | --- |'
    for many in $sizes; do
        row_of_crowd "$many threads of one process" 1 "$many"
    done
    for many in $sizes; do
        row_of_crowd "$many processes" "$many" 1
    done
    load
}
