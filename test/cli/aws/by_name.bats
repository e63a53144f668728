# by_name.bats - locks over HTTPS at a host name, as on AWS. hosts.c stands in for DNS.

load front

setup_file() {
    cc -shared -fPIC -D_GNU_SOURCE "$BATS_TEST_DIRNAME/hosts.c" -o "$BATS_FILE_TMPDIR/hosts.so"
}

setup() {
    need_emulator
    export AWS_ACCESS_KEY_ID=AKIDTLS AWS_SECRET_ACCESS_KEY=s3cret AWS_REGION=us-east-1
    use_home "$BATS_TEST_TMPDIR"
    export AWS_CA_BUNDLE=server.crt
    export https_proxy='' HTTPS_PROXY='' all_proxy='' ALL_PROXY='' # as Compose files leave them
    cd "$BATS_TEST_TMPDIR" || return
    make_certificate server DNS:table.test 1
    start_front '{"AKIDTLS": {"secret": "s3cret"}}' server.pem
    export LD_PRELOAD=$BATS_FILE_TMPDIR/hosts.so ASAN_OPTIONS=${ASAN_OPTIONS:-}:verify_asan_link_order=0
    touch table.test
    TABLE="name_$$_$RANDOM"
    PLACE=(--endpoint "https://table.test:$front_port" --table "$TABLE")
    "$DDBLOCK" table create --endpoint "https://table.test:$front_port" "$TABLE"
}

teardown() {
    stop_front
}

@test "a lock is taken, keeps another run out, and is released" {
    local outside
    mapfile -d '' outside < <(env -0) # so that the second run does not know of the first
    run -75 ddblock run lock -- env -i "${outside[@]}" "$DDBLOCK" run "${PLACE[@]}" --no-wait lock -- true
    run -0 ddblock show lock
    [[ $output == *"free (released)"* ]]
    [ "$(tell_front refused)" = 0 ]
}

# The job ends the name. After two failures, the release finds that its answer has expired.
@test "a holder reconnects although the name is gone, and a new process cannot" {
    printf '%s\n' 7.87 "$(pkg-config --modversion libcurl)" | sort -CV || skip "libcurl is too old for the address book"
    ddblock run --lease 1m lock -- sh -c 'sleep 1 && rm table.test && echo reset 2 >commands && read -r _ <answers'
    run -69 ddblock show lock
    [[ $output == *"cannot reach table.test:$front_port: Could not resolve"* ]]
    touch table.test
    run -0 ddblock show lock
    [[ $output == *"free (released)"* ]]
}
