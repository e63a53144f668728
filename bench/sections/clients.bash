# shellcheck shell=bash disable=SC2154,SC2034
# clients.bash - ddblock beside the lock clients for Node.js, Java and Go, on the same work: on the stand-in
# (the section "clients") and on DynamoDB Local ("local").

# beside WHO WORK ARGUMENT…: does a work of bench/node/peer.js, and prints its figures.
beside() {
    local who=$1 work=$2
    shift 2
    case $who-$work in
    ours-cycles) "$PROGRAMS/cycles" "$STANDIN" "$@" ;;
    ours-heartbeats) # its main thread only checks the locks
        "$PROGRAMS/hold_many" "$STANDIN" "$@" | awk '{ print $4, ($4 ? $10 * 1000 / $4 : 0), $13, $16, $2 - $17, $17 }' ;;
    ours-next) "$PROGRAMS/next_holder" "$STANDIN" "${@:1:3}" -1 "${@:4}" ;;
    ours-crash) "$PROGRAMS/next_holder" --crash "$STANDIN" "${@:1:2}" -1 "${@:3}" ;;
    ours-contend) "$PROGRAMS/contend" "$STANDIN" "$1" 1 "$2" "$3" 3000 5 5 ;;
    java-*) java -cp 'build/java/classes:build/java/lib/*' Peer "$STANDIN" "$work" "$@" ;;
    go-*) build/go/peer "$STANDIN" "$work" "$@" ;;
    *) peer "$who" "$STANDIN" "$work" "$@" ;;
    esac
}

# measure WHO WORK[-PART] ARGUMENT…: adds the figures of a work to those of the client. Each work has an empty table.
measure() (
    if [ "$section" = local ]; then
        export BENCH_TABLE=$1-$2-$BASHPID
        "$TOOL" table create --endpoint "$endpoint" "$BENCH_TABLE" >"$scratch/created"
    fi
    figures "$section-$2-$1" beside "$1" "${2%%-*}" "${@:3}"
)

header_of_clients() {
    local who
    printf '| |'
    for who in "${clients[@]}"; do
        printf ' %s |' "$(title "$who")"
    done
    printf '\n| --- |%s\n' "$(printf ' --- |%.0s' "${clients[@]}")"
}

# row_beside WHAT NAME COLUMN DIGITS [UNIT [DIVISOR]]: the medians of that column.
row_beside() {
    local who
    printf '| %s |' "$1"
    for who in "${clients[@]}"; do
        printf ' %s%s |' "$(calculate "$(median "$section-$2-$who" "$3") / ${6:-1}" "$4")" "${5:+ $5}"
    done
    echo
}

# The long works mostly sleep, so they run for all clients at once.
measure_waiting() {
    local who pids=() lease
    lease=$(count 10000 1000)
    for who in "${clients[@]}"; do
        measure "$who" next "$(count 50 2)" "$(count 4 1)" "$lease" 0 "$DATA/$section-samples-next-$who" $((lease / 40))
    done
    for who in "${clients[@]}"; do
        measure "$who" heartbeats-1 1 "$(count 20 4)" 5 &
        pids+=($!)
        measure "$who" next-long "$(count 50 2)" "$(count 4 1)" "$lease" 0 /dev/null "$(count 20000 100)" &
        pids+=($!)
        sleep "$(count 10 0)" # starting them keeps the cores busy
    done
    wait_for "${pids[@]}"
}

# The wait after a crash depends on the time since the last heartbeat, so the kills are spread evenly over one period of
# 3 s. A waiter of the client for Node.js looks once a lease, so its kills are spread over that as well.
measure_crashes() {
    local who pids=() kill apart_ms
    for kill in $(count '5 4 3 2 1 0' 0); do
        for who in "${clients[@]}"; do
            apart_ms=500
            [ "$who" != npm ] || apart_ms=3500
            measure "$who" crash "$(count 20 2)" "$(count 10000 1000)" 0 "$scratch/$section-crash-$who-$kill" \
                $(($(count 20250 2000) + kill * apart_ms)) &
            pids+=($!)
        done
        sleep "$(count 20 0)" # starting them keeps the cores busy
    done
    wait_for "${pids[@]}"
    for who in "${clients[@]}"; do
        awk '{ sum += $1 } END { print sum / NR }' "$scratch/$section-crash-$who"-* >"$DATA/$section-crash-mean-$who"
    done
}

measure_clients() {
    local round who many
    forget "$section-*"
    keep_awake
    for ((round = 0; round < $(count 3 1); round++)); do
        for who in "${clients[@]}"; do
            many=1000
            [ "$who" != java ] || many=5000 # its virtual machine takes longer to compile what runs often
            measure "$who" cycles "$(count "$many" 5)" 0
        done
    done
    for who in "${clients[@]}"; do
        for many in $(count '8 64' 2); do
            measure "$who" "contend-$many" "$many" "$(count 10 1)" 0
        done
    done
    measure_waiting
    measure_crashes
    for many in $(count '1000 10000' 2); do # last, since they may overload an engine
        for who in "${clients[@]}"; do
            measure "$who" "heartbeats-$many" "$many" "$(count 15 4)" 5
            [ "$section" != local ] || sleep $((many / 500)) # the engine works off its backlog
        done
    done
    let_sleep
}

# What the README has of it.
headlines() {
    header_of_clients
    row_beside 'CPU to acquire and release a free lock' cycles 1 0 µs
    row_beside 'from a release to the next holder, after a short wait' next 2 2 s 1000
    row_beside '… after a long wait' next-long 2 2 s 1000
    row_beside 'memory with one lock' heartbeats-1 3 0 MiB
    row_beside "$1 locks: memory" "heartbeats-$1" 3 0 MiB
    row_beside '… not acquired' "heartbeats-$1" 6 0
    row_beside '… lost within 15 s' "heartbeats-$1" 5 0
}

find_clients() {
    clients=(ours)
    ! has_npm || clients+=(npm)
    ! has_java_client || clients+=(java)
    ! has_go_client || clients+=(go)
}

table_of_clients() {
    local many
    header_of_clients
    row_beside 'acquire and release a free lock: requests' cycles 3 1
    row_beside '… write units' cycles 4 1
    row_beside '… read units' cycles 5 1 '' 2
    row_beside '… CPU' cycles 1 0 µs
    row_beside '… time to acquire' cycles 6 2 ms
    row_beside '… time to release' cycles 7 2 ms
    row_beside 'from a release to the next holder, after a short wait: median' next 2 0 ms
    row_beside '… 99th percentile' next 3 0 ms
    row_beside '… after a long wait: median' next-long 2 0 ms
    row_beside '… 99th percentile' next-long 3 0 ms
    row_beside 'from `kill -9` to the next holder: mean' crash-mean 1 1 s 1000
    row_beside 'read units a second of a long wait' crash 5 2
    for many in $(count '8 64' 2); do
        row_beside "$many contenders: turns a second" "contend-$many" 1 1
        row_beside '… longest wait' "contend-$many" 3 0 ms
        row_beside '… requests a turn' "contend-$many" 6 1
    done
    for many in $(count '1 1000 10000' '1 2'); do
        row_beside "locks wanted: $many; not acquired" "heartbeats-$many" 6 0
        row_beside '… acquired and then lost' "heartbeats-$many" 5 0
        row_beside '… CPU of a heartbeat' "heartbeats-$many" 2 0 µs
        row_beside '… resident memory' "heartbeats-$many" 3 1 MiB
        row_beside '… of it not shared with other processes' "heartbeats-$many" 4 1 MiB
    done
    load
    has_npm || skipped 'the client for Node.js, which is not installed'
    has_java_client || skipped 'the client for Java, which needs Java 17 and Maven, and its packages'
    has_go_client || skipped 'the client for Go, which needs Go 1.25, and its modules'
}

section_clients() {
    find_clients
    measure_clients
    headlines "$(count 10000 2)" >"$DATA/headlines.md"
    table_of_clients
}

section_local() {
    local who
    if ! has_engine; then
        skipped 'anything, since DynamoDB Local needs Node.js 18, Java 17 and a run without --smoke'
        return
    fi
    find_clients
    engine_open
    local -x BENCH_ENGINE_PORT=${endpoint##*:}
    for who in "${clients[@]}"; do
        measure "$who" cycles-warm 3000 0 # until Java has compiled the engine
    done
    measure_clients
    engine_close
    table_of_clients
}
