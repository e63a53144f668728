# shellcheck shell=bash disable=SC2154,SC2034
# waiting.bash - from one holder to the next, and contention.

section_next() {
    local poll lease
    lease=$(count 10000 1000)
    forget 'next-*'
    echo '| poll period | samples | release to next holder, median | 99th percentile | longest | read units a second of waiting | write units of a waited acquisition |'
    echo '| --- | --- | --- | --- | --- | --- | --- |'
    for poll in -1 50 100 500 1000; do
        figures "next-ours$poll" "$PROGRAMS/next_holder" "$STANDIN" "$(count 50 2)" "$(count 10 1)" "$lease" "$poll" 0
        awk -v poll="$( ((poll < 0)) && echo "default, $((lease / 40)) ms" || echo "$poll ms")" 'END {
            printf "| %s | %s | %s ms | %s ms | %s ms | %s | %s |\n", poll, $1, $2, $3, $4, $5, $6 }' "$DATA/next-ours$poll"
    done
    load
}

row_of_contention() {
    awk -v who="$1" 'END { printf "| %s | %s | %s ms | %s ms | %.1f | %s–%s | %s |\n", who, $1, $2, $3, $3 / $2, $4, $5, $6 }' "$DATA/$2"
}

section_contend() {
    local contenders seconds
    seconds=$(count 10 1)
    forget 'contend-*'
    echo '| contenders | turns a second | mean wait | longest wait | longest ÷ mean | turns of one, least–most | requests a turn |'
    echo '| --- | --- | --- | --- | --- | --- | --- |'
    for contenders in $(count '2 8 64' 2); do
        figures "contend-threads-$contenders" "$PROGRAMS/contend" "$STANDIN" 1 "$contenders" "$seconds" 0 3000 5 5
        row_of_contention "$contenders threads of one process" "contend-threads-$contenders"
    done
    for contenders in $(count '2 8 64' 2); do
        figures "contend-processes-$contenders" "$PROGRAMS/contend" "$STANDIN" "$contenders" 1 "$seconds" 0 3000 5 5
        row_of_contention "$contenders processes" "contend-processes-$contenders"
    done
    for contenders in $(count '8 64' 2); do
        figures "contend-slow-$contenders" "$PROGRAMS/contend" "$STANDIN" "$contenders" 1 "$seconds" 0 3000 5 5 1000
        row_of_contention "$contenders processes, poll period 1 s" "contend-slow-$contenders"
    done
    load
}

# row_of_short TITLE REST_MS COMMAND…
row_of_short() {
    "${@:3}" "$(count 30 1)" 4 10000 50 "$2" |
        awk -v title="$1" '{ printf "| %s | %s | %s ms | %s ms | %s ms | %s |\n", title, $1, $7, $2, $3, $8 }'
}

# Many critical sections last milliseconds: far less than a poll period.
section_short() {
    local rest
    echo '| pause between two acquisitions, on average | turns a second | median wait | mean wait | longest wait | capacity units a turn |'
    echo '| --- | --- | --- | --- | --- | --- |'
    for rest in $(count '5 200 1000' 5); do
        row_of_short "$rest ms" "$rest" "$PROGRAMS/contend" "$STANDIN" 8 1
    done
    if has_drop_in; then
        row_of_short '200 ms, eight clients of the drop-in for Node.js' 200 peer drop-in "$STANDIN" contend 8
    else
        skipped 'the drop-in for Node.js, which needs Node.js 18 and its headers'
    fi
    load
}

# cpu_ns PID…: what all threads of these processes have used, as far as they still run.
cpu_ns() {
    local pid files=()
    for pid in "$@"; do
        [ ! -e "/proc/$pid" ] || files+=(/proc/"$pid"/task/*/schedstat)
    done
    awk '{ sum += $1 } END { print sum }' "${files[@]}"
}

# wait_in_file COUNT: so many processes wait for one lock in a file and hand it over ten times. Prints
# "refused cores_in_use median_ms longest_ms".
wait_in_file() {
    local pids=() i before began cores
    local turn='echo "$EPOCHREALTIME" >>"$0/turns"; read -r _ <>"$0/end"; echo "$EPOCHREALTIME" >>"$0/turns"'
    : >"$scratch/turns"
    : >"$scratch/messages"
    for ((i = 0; i <= $1; i++)); do
        "$TOOL" run --quiet --wait 1h --file "$scratch/many" lock -- bash -c "$turn" "$scratch" 2>>"$scratch/messages" &
        pids+=("$!")
        ((i % 4)) || sleep 0.05
    done
    started+=("${pids[@]}")
    sleep "$(count 20 1)" # until they look less often
    before=$(cpu_ns "${pids[@]}") began=$EPOCHREALTIME
    sleep "$(count 5 1)"
    cores=$(calculate "($(cpu_ns "${pids[@]}") - $before) / 1e9 / ($EPOCHREALTIME - $began)")
    for ((i = 1; i <= 10; i++)); do
        echo >"$scratch/end"
        until [ "$(wc -l <"$scratch/turns")" -gt $((2 * i)) ]; do sleep 0.01; done
        sleep "$(count 1 0)"
    done
    kill "${pids[@]}" 2>/dev/null || true
    wait "${pids[@]}" || true
    awk '/too many processes/ { refused++ } END { printf "%d ", refused }' "$scratch/messages"
    awk 'NR % 2 == 0 { released = $1 } NR % 2 == 1 && NR > 1 { print ($1 - released) * 1000 }' "$scratch/turns" | head -n 10 |
        sort -g | awk -v cores="$cores" '{ ms[NR] = $1 } END { printf "%s %.0f %.0f\n", cores, ms[5], ms[NR] }'
}

section_waiters() {
    local many line
    mkfifo "$scratch/end"
    echo '| processes | refused | cores that the others use | from a release to the next command, median | longest |'
    echo '| --- | --- | --- | --- | --- |'
    for many in $(count '100 1000 3000 5000' '11 12'); do
        read -r -a line <<<"$(wait_in_file "$many")"
        printf '| %s | %s | %s | %s ms | %s ms |\n' "$many" "${line[@]}"
    done
    load
}

# row_of_jobs COUNT LIMIT SECONDS: so many runs start at the same moment, when their pipe is closed.
row_of_jobs() {
    local pids=() i pid began gate opener failed=0
    # shellcheck disable=SC2094 # the two ends of a pipe
    exec {opener}<>"$scratch/gate" {gate}<"$scratch/gate"
    for ((i = 0; i < $1; i++)); do
        {
            exec {opener}>&-
            read -r -u "$gate" || true
            exec "$TOOL" run --quiet --wait 5m --limit "$2" --file "$scratch/jobs" lock -- sleep "$3"
        } &
        pids+=("$!")
    done
    began=$EPOCHREALTIME
    exec {opener}>&- {gate}<&-
    for pid in "${pids[@]}"; do
        wait "$pid" || failed=$((failed + 1))
    done
    printf '| %s | %s | %s s | %s s | %s |\n' "$@" "$(calculate "$EPOCHREALTIME - $began" 1)" "$failed"
}

section_jobs() {
    local many
    mkfifo "$scratch/gate"
    echo '| jobs | `--limit` | each sleeps for | all are done after | failed |'
    echo '| --- | --- | --- | --- | --- |'
    for many in $(count '100 1000' 20); do
        row_of_jobs "$many" 1 0
        row_of_jobs "$many" 16 0.1
    done
    load
}

# turns DELAY_MS TURNS: sixty-four threads that take turns with one lock, as a row.
turns() {
    local line
    read -r -a line <<<"$("$PROGRAMS/hand_over" "$STANDIN" "$(count 64 4)" "$2" "$1")"
    printf '| %s ms | %s | %s | %s | %s ms | %s µs |\n' "$1" "${line[0]}" "${line[3]}" "${line[1]}" "${line[2]}" "${line[4]}"
}
section_turns() {
    echo '| replies after | turns | out of order | requests a turn | time a turn | CPU a turn |'
    echo '| --- | --- | --- | --- | --- | --- |'
    turns 0 "$(count 200 5)"
    turns 20 "$(count 10 1)"
    load
}
