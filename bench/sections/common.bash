# shellcheck shell=bash disable=SC2154,SC2034
# common.bash - what the sections of scripts/bench share: counts, figures and their medians, which
# peers are installed, the stand-in. scripts/bench sources it, like the other files here.

# shellcheck disable=SC2329,SC2317
end_jobs() {
    local pid
    for pid in $(jobs -pr); do
        kill "$pid" 2>/dev/null || true
    done
}

# shellcheck disable=SC2329,SC2317
clean_up() {
    end_jobs
    rm -rf "$scratch"
    ! $smoke || rm -rf "$DATA"
}
trap clean_up EXIT

# count FULL SMOKE: how many, how long.
count() {
    if $smoke; then echo "$2"; else echo "$1"; fi
}
ROUNDS=$(count 3 1)

# keep_awake, let_sleep: run loops of idle priority on all cores between the two. Waking a halted virtual core
# costs several times what a client computes, and is charged to the client: without the loops, every client
# seems to need two to three times as much CPU.
awake=()
keep_awake() {
    local core
    for ((core = 0; core < $(count "$(usable_cores)" 0); core++)); do
        chrt --idle 0 bash -c 'while :; do :; done' &
        awake+=("$!")
    done
}
let_sleep() {
    [ ${#awake[@]} -gt 0 ] || return 0
    kill "${awake[@]}"
    wait "${awake[@]}" 2>/dev/null || true
    awake=()
}

# wait_for PID…: fails if any of them does; wait alone reports only the last.
wait_for() {
    local pid
    for pid in "$@"; do
        wait "$pid"
    done
}

skipped() {
    printf '\nSKIPPED %s.\n' "$*"
}

# figures NAME COMMAND…: runs it, and adds the line that it prints to those of NAME.
figures() {
    local name=$1
    shift
    "$@" >>"$DATA/$name"
}

# run_cost TIMES COMMAND…: prints the figures of run_cost.c. A start can take a tenth longer, depending on how the
# program's file entered the page cache. So in the caller's first round, that file is dropped from the cache (dd(1),
# nocache), and the program reads it back by running. The medians leave out that slow run.
run_cost() {
    local program
    if [ "$round" -eq 0 ]; then
        program=$(command -v "$2")
        sync "$program"
        dd if="$program" iflag=nocache count=0 status=none
    fi
    "$RUN_COST" "$@"
}

# median NAME COLUMN: of the lines of NAME.
median() {
    awk -v column="$2" '{ print $column }' "$DATA/$1" | sort -g |
        awk '{ value[NR] = $1 } END { print value[int((NR + 1) / 2)] }'
}
# rounded EXPRESSION: two significant digits, which is all that repeats from run to run.
rounded() {
    awk "BEGIN { x = sprintf(\"%.1e\", $1) + 0; printf \"%.\" (x == 0 || x >= 10 ? 0 : x >= 1 ? 1 : x >= 0.1 ? 2 : 3) \"f\", x }" |
        sed -E ':again; s/([0-9])([0-9]{3})($|,)/\1,\2\3/; t again'
}

# figure NAME COLUMN [UNIT [DIVISOR]]: the rounded median. With the unit "#", a whole number.
figure() {
    if [ "${3:-}" = '#' ]; then
        calculate "$(median "$1" "$2") / ${4:-1}" 0
    else
        printf '%s%s' "$(rounded "$(median "$1" "$2") / ${4:-1}")" "${3:+ $3}"
    fi
}

# row CELL…, header CELL…: of a Markdown table.
row() {
    printf '| %s ' "$@"
    echo '|'
}
header() {
    row "$@"
    printf '| --- %.0s' "$@"
    echo '|'
}

calculate() {
    awk "BEGIN { printf \"%.${2:-2}f\", $1 }"
}

has_npm() {
    has_command node && [ -e test/support/npm/node_modules/dynamodb-lock-client ]
}

# The clients for Java, Go and Rust are downloaded and built by scripts/bench, and only there.
has_java_client() {
    has_java && [ -e build/java/classes/Peer.class ]
}

has_go_client() {
    [ -x build/go/peer ]
}

has_rust_client() {
    [ -x build/rust/release/peer ]
}

title() {
    case $1 in
    ours) echo 'ddblock' ;;
    released) echo 'ddblock, self-contained' ;;
    slow) echo 'ddblock, poll period 1 s' ;;
    npm) echo 'dynamodb-lock-client 0.7.3 for Node.js' ;;
    java) echo 'dynamodb-lock-client 1.4.0 for Java' ;;
    go) echo 'dynamolock 2.1.0 for Go' ;;
    rust) echo 'dynamodb-lease 0.22.1 for Rust' ;;
    esac
}

# standin_open DELAY_MS: starts a stand-in for other processes, at $endpoint.
standin_open() {
    local port
    coproc STANDIN_PROCESS { exec "$STANDIN" "$1"; }
    standin_pid=$STANDIN_PROCESS_PID
    read -r port <&"${STANDIN_PROCESS[0]}"
    endpoint=https://127.0.0.1:$port
}
standin_close() {
    kill "$standin_pid"
    wait "$standin_pid" 2>/dev/null || true
}

processor() {
    echo "$(usable_cores) cores ($(LC_ALL=C lscpu | sed -n 's/^Model name: *//p'))"
}

# The key exchange depends on the version of OpenSSL, and decides much of the cost of a handshake.
conditions() {
    local exchange
    standin_open 0
    exchange=$(openssl s_client -brief -connect "${endpoint#https://}" </dev/null 2>&1 | grep -Eoi -m 1 'X25519\w*|secp\w+|prime256v1')
    standin_close
    printf 'ddblock %s was measured on %s with %s, libcurl %s and OpenSSL %s, whose default key exchange is %s.\n' \
        "$VERSION" "$(processor)" "$(sed -n 's/^PRETTY_NAME="\(.*\)"/\1/p' /etc/os-release)" \
        "$(pkg-config --modversion libcurl)" "$(pkg-config --modversion libssl)" "$exchange"
}
