# shellcheck shell=bash disable=SC2154,SC2034
# common.bash - what the sections of scripts/bench share: counts, figures and their medians, which
# peers are installed, the stand-in. scripts/bench sources it, like the other files here.

# shellcheck disable=SC2329,SC2317
clean_up() {
    local pid
    for pid in "${started[@]}"; do
        kill "$pid" 2>/dev/null || true
    done
    rm -rf "$scratch"
    ! $smoke || rm -rf "$DATA"
}
trap clean_up EXIT

# count FULL SMOKE: how many, how long.
count() {
    if $smoke; then echo "$2"; else echo "$1"; fi
}
ROUNDS=$(count 5 1)

# keep_awake, let_sleep: loops of idle priority on all cores between the two. To wake a virtual core that
# was halted costs several times what a client computes, and is charged to whom it wakes for: without them
# all clients cost two to three times as much, most of it the hypervisor's.
awake=()
keep_awake() {
    local core
    for ((core = 0; core < $(nproc); core++)); do
        chrt --idle 0 bash -c 'while :; do :; done' &
        awake+=("$!")
    done
    started+=("${awake[@]}")
}
let_sleep() {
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

# load: the load of the last minute, to judge a table by.
load() {
    printf '\nLoad of the machine: %s at the end.\n' "$(cut -d' ' -f1 /proc/loadavg)"
}

skipped() {
    printf '\nNot measured: %s.\n' "$*"
}

# figures NAME COMMAND…: runs it, and adds the line that it prints to those of NAME.
figures() {
    local name=$1
    shift
    "$@" >>"$DATA/$name"
}

# forget PATTERN…: so that the lines of an earlier run do not count.
forget() {
    local pattern
    for pattern in "$@"; do
        # shellcheck disable=SC2086
        rm -f "$DATA"/$pattern
    done
}

# median NAME COLUMN, spread NAME COLUMN (least–most): of the lines of NAME.
median() {
    awk -v column="$2" '{ print $column }' "$DATA/$1" | sort -g |
        awk '{ value[NR] = $1 } END { print value[int((NR + 1) / 2)] }'
}
spread() {
    awk -v column="$2" '{ print $column }' "$DATA/$1" | sort -g | awk 'NR == 1 { least = $1 } { most = $1 }
        END { print (least == most) ? least : least "–" most }'
}

# ratio A B COLUMN: the median of A's figure over the figure of B that was measured next to it. The
# one with fewer turns stands next to several of the other.
ratio() {
    awk -v column="$3" '
        FNR == NR { a[a_count++] = $column; next }
        { b[b_count++] = $column }
        END { count = a_count > b_count ? a_count : b_count
              for (i = 0; i < count; i++)
                  printf "%.2f\n", a[int(i * a_count / count)] / b[int(i * b_count / count)] }
    ' "$DATA/$1" "$DATA/$2" | sort -g |
        awk '{ value[NR] = $1 } END { print value[int((NR + 1) / 2)] }'
}

calculate() {
    awk "BEGIN { printf \"%.${2:-2}f\", $1 }"
}

peer() {
    node bench/node/peer.js "$@"
}

has_npm() {
    has_command node && [ -e test/npm/node_modules/dynamodb-lock-client ]
}

# The drop-in is built in place, against the library of this build.
has_drop_in() {
    local release=$PWD/build/release/src
    has_npm && { [ -e bindings/node/build/ddblock.node ] || { has_node_headers && make -C bindings/node \
        DDBLOCK_CFLAGS="-I$PWD/include" DDBLOCK_LIBS="-L$release -lddblock -Wl,-rpath,$release" >/dev/null 2>&1; }; }
}

# The clients for Java and Go are downloaded and built by scripts/bench, and only there.
has_java_client() {
    has_java && [ -e build/java/classes/Peer.class ]
}

has_go_client() {
    [ -x build/go/peer ]
}

title() {
    case $1 in
    ours) echo 'ddblock' ;;
    npm) echo 'dynamodb-lock-client 0.7.3 for Node.js' ;;
    drop-in) echo 'the drop-in for Node' ;;
    java) echo 'dynamodb-lock-client 1.4.0 for Java' ;;
    go) echo 'dynamolock 2.1.0 for Go' ;;
    floor_curl) echo 'bare libcurl, the same bytes' ;;
    floor_signed) echo '… signed by libcurl' ;;
    floor_socket) echo 'a bare socket, the same bytes' ;;
    esac
}

# use_endpoint URL: sends the tool there, with made-up credentials.
use_endpoint() {
    endpoint=$1
    export AWS_ENDPOINT_URL_DYNAMODB=$endpoint AWS_REGION=us-east-1
    export AWS_ACCESS_KEY_ID=AKIDEXAMPLE AWS_SECRET_ACCESS_KEY=secret
}

# DynamoDB Local takes too long to start for --smoke.
has_engine() {
    ! $smoke && has_npm && has_java
}

# engine_open: DynamoDB Local with an empty table "locks", in the environment.
engine_open() {
    local url
    coproc ENGINE { exec node test/support/engines.js "$scratch" sh -c 'echo "$DDBLOCK_TEST_DYNAMODB_ENDPOINT"; exec cat'; }
    engine_pid=$ENGINE_PID
    started+=("$engine_pid")
    read -r url <&"${ENGINE[0]}"
    use_endpoint "$url"
    "$TOOL" table create --endpoint "$endpoint" locks >"$scratch/created"
}
engine_close() {
    kill "$engine_pid"
    wait "$engine_pid" 2>/dev/null || true
}

# standin_open: a stand-in for the tool, in the environment; standin_count prints
# "requests write_units half_read_units" since the last time.
standin_open() {
    coproc STANDIN_PROCESS { exec "$STANDIN"; }
    standin_pid=$STANDIN_PROCESS_PID
    started+=("$standin_pid")
    read -r port <&"${STANDIN_PROCESS[0]}"
    use_endpoint "http://127.0.0.1:$port"
    standin_before='0 0 0'
}
standin_count() {
    local now
    kill -USR1 "$standin_pid"
    read -r now <&"${STANDIN_PROCESS[0]}"
    # shellcheck disable=SC2086
    printf '%s\n' "$now" $standin_before | tr '\n' ' ' | awk '{ print $1 - $4, $2 - $5, $3 - $6 }'
    standin_before=$now
}
standin_close() {
    kill "$standin_pid"
    wait "$standin_pid" 2>/dev/null || true
}
