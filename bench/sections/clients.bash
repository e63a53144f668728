# shellcheck shell=bash disable=SC2154,SC2016
# clients.bash - ddblock beside the lock clients for Node.js, Java, Go and Rust, on the same work.

find_clients() {
    clients=(ours)
    released=() # for the sections in which the libraries that are linked in make a difference
    [ ! -x "$RELEASED_BUILD/bench/cycles" ] || released=(released)
    if has_npm; then clients+=(npm); else skipped 'the client for Node.js, which is not installed'; fi
    # Only a real benchmark downloads the other clients, so the smoke test may skip them.
    if has_java_client; then
        clients+=(java)
        make_java_trust_store
    else
        skipped 'optional: the client for Java, which needs Java 17 and Maven'
    fi
    if has_go_client; then clients+=(go); else skipped 'optional: the client for Go, which needs Go 1.25'; fi
    rust=() # its program does only the work of start, cycle and burst
    if has_rust_client; then rust=(rust); else skipped 'optional: the client for Rust, which needs Rust 1.94.1'; fi
}

# find_peer WHO: sets the array "peer" to the command that starts that client.
find_peer() {
    case $1 in
    npm) peer=(node bench/node/peer.js) ;;
    java) peer=(java "-Djavax.net.ssl.trustStore=$scratch/cacerts" -cp 'build/java/classes:build/java/lib/*' Peer) ;;
    go) peer=(build/go/peer) ;;
    rust) peer=(build/rust/release/peer) ;;
    esac
}

# work WHO WORK ARGUMENT…: does a work of bench/node/peer.js, and prints its figures. "slow" is ddblock with the
# poll period of the clients for Java and Go.
work() {
    local who=$1 work=$2 poll=-1 peer
    shift 2
    [ "$who" != slow ] || who=ours poll=1000
    case $who-$work in
    ours-cycles) "$PROGRAMS/cycles" "$STANDIN" "$@" ;;
    ours-writes) "$PROGRAMS/writes" "$STANDIN" "$@" ;;
    ours-burst) "$PROGRAMS/burst" "$STANDIN" "$2" "$1" ;;
    released-cycles) "$RELEASED_BUILD/bench/cycles" "$STANDIN" "$@" ;;
    released-burst) "$RELEASED_BUILD/bench/burst" "$STANDIN" "$2" "$1" ;;
    ours-heartbeats) "$PROGRAMS/hold_many" "$STANDIN" "$@" ;;
    ours-next) "$PROGRAMS/next_holder" "$STANDIN" "${@:1:3}" "$poll" "${@:4}" ;;
    ours-crash) "$PROGRAMS/next_holder" --crash "$STANDIN" "${@:1:2}" "$poll" "${@:3}" ;;
    ours-contend) "$PROGRAMS/contend" "$STANDIN" "$1" 1 "$2" "$3" 3000 5 5 "$poll" ;;
    *)
        find_peer "$who"
        "${peer[@]}" "$STANDIN" "$work" "$@"
        ;;
    esac
}

# measure WHO WORK[-PART] ARGUMENT…: adds the figures of a work to those of the client.
measure() {
    figures "$section-$2-$1" work "$1" "${2%%-*}" "${@:3}"
}

header_of_clients() {
    local who titles=()
    for who in "${clients[@]}"; do
        titles+=("$(title "$who")")
    done
    header '' "${titles[@]}"
}

# row_of_clients TITLE NAME COLUMN [UNIT [DIVISOR]]
row_of_clients() {
    local who cells=()
    for who in "${clients[@]}"; do
        cells+=("$(figure "$2-$who" "${@:3}")")
    done
    row "$1" "${cells[@]}"
}

# row_of_cpu NAME COLUMN UNIT: the CPU times, and each as a multiple of the lowest among the other projects' clients.
row_of_cpu() {
    local who least cells=()
    row_of_clients CPU "$@"
    least=$(for who in "${clients[@]}"; do
        [[ $who == @(ours|released) ]] || median "$1-$who" "$2"
    done | sort -g | sed -n 1p)
    [ -n "$least" ] || return 0
    for who in "${clients[@]}"; do
        cells+=("$(figure "$1-$who" "$2" '' "$least")")
    done
    row '… ÷ the best other client' "${cells[@]}"
}

# start_cost WHO: whole processes that acquire a lock, run `true` and release the lock.
start_cost() {
    local peer
    case $1 in
    ours) run_cost "$(count 15 1)" "$TOOL" run --endpoint "$endpoint" --table locks lock -- true ;;
    released) run_cost "$(count 15 1)" "$RELEASED_TOOL" run --endpoint "$endpoint" --table locks lock -- true ;;
    *)
        find_peer "$1"
        run_cost "$([[ $1 == @(go|rust) ]] && count 15 1 || echo 1)" "${peer[@]}" "$endpoint" run true
        ;;
    esac
}

section_start() {
    local round who clients=("${released[@]}" "${clients[@]}" "${rust[@]}")
    keep_awake
    for ((round = 0; round < $(count 15 1); round++)); do
        for who in "${clients[@]}"; do
            standin_open 0 # the clients cannot read each other's items
            figures "start-$who" start_cost "$who"
            standin_close
        done
    done
    let_sleep
    header_of_clients
    row_of_cpu start 2 ms
    row_of_clients time start 1 ms
    row_of_clients 'peak memory' start 3 MiB 1024
}

section_cycle() {
    local round who many clients=("${released[@]}" "${clients[@]}" "${rust[@]}")
    keep_awake
    for ((round = 0; round < ROUNDS; round++)); do
        for who in "${clients[@]}"; do
            many=1000
            [ "$who" != java ] || many=3000 # its virtual machine takes longer to compile what runs often
            measure "$who" cycles "$(count "$many" 5)" 0
        done
    done
    let_sleep
    header_of_clients
    row_of_clients requests cycle-cycles 3 '#'
    row_of_clients 'write units' cycle-cycles 4 '#'
    row_of_clients 'read units' cycle-cycles 5 '#' 2
    row_of_cpu cycle-cycles 1 µs
}

section_burst() {
    local round who clients=("${released[@]}" "${clients[@]}" "${rust[@]}")
    keep_awake
    for ((round = 0; round < ROUNDS; round++)); do
        for who in "${clients[@]}"; do
            measure "$who" burst "$(count 500 5)" 5
        done
    done
    let_sleep
    header_of_clients
    row_of_cpu burst-burst 1 ms
    row_of_clients 'time until all are held' burst-burst 2 ms
    row_of_clients 'connections opened' burst-burst 3 '#'
}

# The wait after a crash depends on the time since the last heartbeat, so the kills are spread evenly over one
# period of 3 s. A waiter of the client for Node.js polls once a lease, so its kills are spread over that as well.
measure_crashes() {
    local who=$1 kill apart_ms=1000 pids=()
    [ "$who" != npm ] || apart_ms=4000
    for kill in $(count '0 1 2' 0); do
        measure "$who" crash "$(count 20 2)" "$(count 10000 1000)" 0 "$scratch/crash-$who-$kill" \
            $(($(count 12500 1000) + kill * apart_ms)) &
        pids+=($!)
    done
    wait_for "${pids[@]}"
    awk '{ sum += $1 } END { print sum / NR }' "$scratch/crash-$who"-* >"$DATA/handoff-mean-$who"
}

# The short and the long waits of one client overlap, since they mostly sleep.
measure_releases() {
    local who=$1 pids=()
    measure "$who" next "$(count 50 2)" "$(count 4 1)" "$(count 10000 1000)" 0 /dev/null "$(count 1000 50)" &
    pids+=($!)
    $smoke || measure "$who" next-long 100 1 10000 0 /dev/null 13000 &
    pids+=($!)
    wait_for "${pids[@]}"
    ! $smoke || cp "$DATA/handoff-next-$who" "$DATA/handoff-next-long-$who"
}

# The clients take turns. Together they can keep two cores so busy that their waiters and heartbeats are late.
section_handoff() {
    local who clients=(ours slow "${clients[@]:1}")
    for who in "${clients[@]}"; do
        measure_releases "$who"
        measure_crashes "$who"
    done
    header_of_clients
    row_of_clients 'after a wait of 1 to 3 s: median' handoff-next 2 s 1000
    row_of_clients '… 99th percentile' handoff-next 3 s 1000
    row_of_clients '… read units a second' handoff-next 5
    row_of_clients 'after a wait of 13 to 39 s: median' handoff-next-long 2 s 1000
    row_of_clients '… read units a second' handoff-next-long 5
    row_of_clients 'after `kill -9`: mean' handoff-mean 1 s 1000
}

section_contend() {
    local who clients=(ours slow "${clients[@]:1}")
    for who in "${clients[@]}"; do
        measure "$who" contend "$(count 8 1)" "$(count 8 1)" 0
    done
    header_of_clients
    row_of_clients 'turns a second' contend-contend 1
    row_of_clients 'longest wait' contend-contend 3 s 1000
    row_of_clients 'requests a turn' contend-contend 6
}

section_held() {
    local who many
    many=$(count 1000 2)
    keep_awake
    for who in "${clients[@]}"; do
        measure "$who" heartbeats "$many" "$(count 12 4)" 5
    done
    measure ours heartbeats-more $((many * 10)) "$(count 12 4)" 5
    let_sleep
    header_of_clients
    row_of_clients 'CPU of a heartbeat' held-heartbeats 2 µs
    row_of_clients 'resident memory' held-heartbeats 3 MiB
    row_of_clients 'locks not acquired' held-heartbeats 6 '#'
    row_of_clients 'locks lost' held-heartbeats 5 '#'
    printf '\nWith ten times as many locks, ddblock needs %s a heartbeat and %s. Locks not acquired: %s; lost: %s.\n' \
        "$(figure held-heartbeats-more-ours 2 µs)" "$(figure held-heartbeats-more-ours 3 MiB)" \
        "$(figure held-heartbeats-more-ours 6 '#')" "$(figure held-heartbeats-more-ours 5 '#')"
}
