# proxy.bats - the tool uses the proxy of its environment. dynamodb/connections_test.c has the rules for proxies.

load front

setup() {
    need_emulator
    export AWS_ACCESS_KEY_ID=AKIDTLS AWS_SECRET_ACCESS_KEY=s3cret AWS_REGION=us-east-1
    use_home "$BATS_TEST_TMPDIR"
    unset no_proxy NO_PROXY
    cd "$BATS_TEST_TMPDIR" || return
    TABLE="proxy_$$_$RANDOM"
    make_certificate server IP:127.0.0.1 1
    start_front '{"AKIDTLS": {"secret": "s3cret"}}' "$PWD/server.pem"
    PLACE=(--endpoint "https://127.0.0.1:$front_port" --table "$TABLE")
}

teardown() {
    [ -z "${proxy_pid:-}" ] || kill "$proxy_pid"
    stop_front
}

# use_proxy: the file "tunnels" gets its port, and then a line for each tunnel.
use_proxy() {
    node "$ROOT/test/support/tunnel.js" >tunnels 3>&- 7>&- 8<&- &
    proxy_pid=$!
    until [ -s tunnels ]; do
        kill -0 "$proxy_pid"
        sleep 0.05
    done
    https_proxy=http://127.0.0.1:$(head -n 1 tunnels)
    export https_proxy
}

@test "a lock through a proxy" {
    use_proxy
    export AWS_CA_BUNDLE=server.crt
    "$DDBLOCK" table create --endpoint "https://127.0.0.1:$front_port" "$TABLE"
    ddblock run lock -- true
    grep -qx "127.0.0.1:$front_port" tunnels
}
