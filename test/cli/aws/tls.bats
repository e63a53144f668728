# tls.bats - what the tool says of certificates, good and bad.

load front

setup() {
    need_emulator
    export AWS_ACCESS_KEY_ID=AKIDTLS AWS_SECRET_ACCESS_KEY=s3cret AWS_REGION=us-east-1
    use_home "$BATS_TEST_TMPDIR"
    TABLE="tls_$$_$RANDOM"
}

teardown() {
    stop_front
}

# use_certificate NAME: a front with it.
use_certificate() {
    start_front '{"AKIDTLS": {"secret": "s3cret"}}' "$BATS_TEST_TMPDIR/$1.pem"
    PLACE=(--endpoint "https://127.0.0.1:$front_port" --table "$TABLE")
}

@test "a certificate that is trusted" {
    make_certificate good IP:127.0.0.1 1
    use_certificate good
    export AWS_CA_BUNDLE=$BATS_TEST_TMPDIR/good.crt
    "$DDBLOCK" table create --endpoint "https://127.0.0.1:$front_port" "$TABLE"
    ddblock run lock -- true
    [ "$(tell_front refused)" = 0 ]
    run -0 ddblock doctor
    [[ $output == *"trusted are the certificates in $BATS_TEST_TMPDIR/good.crt"* ]]
}

@test "a certificate of an unknown authority" {
    make_certificate good IP:127.0.0.1 1
    make_certificate other IP:127.0.0.1 1
    use_certificate good
    run -69 ddblock run --wait 10s lock -- true # reading all that the system trusts takes time
    [[ $output == *"certificate problem (checked against the CAs in /"*"self-signed certificate"*"name its CA in AWS_CA_BUNDLE"* ]]
    AWS_CA_BUNDLE=$BATS_TEST_TMPDIR/other.crt run -69 ddblock run -n lock -- true
    [[ $output == *"certificate problem (checked against the CAs in $BATS_TEST_TMPDIR/other.crt"*"add its CA to that file"* ]]
    [ "$(tell_front verified)" = 0 ]
    cat "$BATS_TEST_TMPDIR/good.crt" >>"$BATS_TEST_TMPDIR/other.crt"
    AWS_CA_BUNDLE=$BATS_TEST_TMPDIR/other.crt "$DDBLOCK" table create --endpoint "https://127.0.0.1:$front_port" "$TABLE"
}

@test "a certificate for another host" {
    make_certificate elsewhere DNS:elsewhere.test 1
    use_certificate elsewhere
    AWS_CA_BUNDLE=$BATS_TEST_TMPDIR/elsewhere.crt run -69 ddblock run -n lock -- true
    [[ $output == *"certificate problem"*"127.0.0.1"* ]]
    run -69 env AWS_CA_BUNDLE="$BATS_TEST_TMPDIR/elsewhere.crt" "$DDBLOCK" doctor "${PLACE[@]}"
    [[ $output == *"connection: cannot reach 127.0.0.1:$front_port: certificate problem"* ]]
}

@test "a missing CA file" {
    run -78 env AWS_CA_BUNDLE=/nonexistent.pem "$DDBLOCK" run \
        --endpoint https://127.0.0.1:1 --table "$TABLE" lock -- true
    [[ $output == *"the file of CA certificates /nonexistent.pem cannot be read"* ]]
}
