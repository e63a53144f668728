# small_stack.bats - TLS fits into the stack that docs/c/building.md asks for. Sanitizers need more, so it uses the release build.

load front

setup() {
    need_release_build
    need_emulator
    cd "$BATS_TEST_TMPDIR" || return
    cc -I"$ROOT/include" "$BATS_TEST_DIRNAME/small_stack.c" -pthread -L"$RELEASE_BUILD/src" -lddblock \
        -Wl,-rpath,"$RELEASE_BUILD/src" -o small_stack
    make_certificate server IP:127.0.0.1 1
    start_front '{"AKIDTLS": {"secret": "s3cret"}}' server.pem
    export AWS_ACCESS_KEY_ID=AKIDTLS AWS_SECRET_ACCESS_KEY=s3cret AWS_REGION=us-east-1
    export AWS_ENDPOINT_URL_DYNAMODB=https://127.0.0.1:$front_port
}

teardown() {
    stop_front
}

@test "a thread with a stack of 32 KiB creates a table, examines it and takes a lock" {
    AWS_CA_BUNDLE=server.crt ./small_stack "stack_$$_$RANDOM"
}

@test "it can do so with a CA file that only OpenSSL's reader accepts" {
    sed 's/$/\r/' server.crt >crlf.crt
    AWS_CA_BUNDLE=crlf.crt ./small_stack "stack_$$_$RANDOM"
}
