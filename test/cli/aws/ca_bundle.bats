# ca_bundle.bats - which certificates of a CA file are trusted, in the forms in which people save one.

load front

# issue NAME SUBJECT [OPTION…]: NAME.crt and NAME.key; a CA, for 127.0.0.1.
issue() {
    "$ROOT/test/support/make_certificate.sh" "$1" IP:127.0.0.1 -subj "/CN=$2" "${@:3}"
}

setup_file() {
    cd "$BATS_FILE_TMPDIR" || return
    issue root root
    issue namesake root
    issue middle middle -CA root.crt -CAkey root.key
    issue server server -CA middle.crt -CAkey middle.key
    cat server.crt middle.crt server.key >server.pem
}

setup() {
    need_emulator
    export AWS_ACCESS_KEY_ID=AKIDTLS AWS_SECRET_ACCESS_KEY=s3cret AWS_REGION=us-east-1
    use_home "$BATS_TEST_TMPDIR"
    SYSTEM=$("$ROOT/test/support/system_ca_file.sh")
    cd "$BATS_FILE_TMPDIR" || return
    start_front '{"AKIDTLS": {"secret": "s3cret"}}' "$PWD/server.pem"
}

teardown() {
    stop_front
}

# ask CA_FILE: asks for a table that does not exist.
ask() {
    run "$DDBLOCK" show --ca-file "$1" --endpoint "https://127.0.0.1:$front_port" --table no_such_table lock
    echo "$output"
}

# These two read the CA file from their input.
is_trusted() {
    local before
    before=$(tell_front verified)
    cat >bundle.pem
    ask bundle.pem
    [ "$(tell_front verified)" -gt "$before" ]
}

is_refused() {
    local before
    before=$(tell_front verified)
    cat >bundle.pem
    ask bundle.pem
    [[ $output == *"$1"* ]] && [ "$(tell_front verified)" = "$before" ]
}

@test "a private root at the end of a large bundle" {
    cat "$SYSTEM" root.crt | is_trusted
    is_refused 'certificate problem' <"$SYSTEM"
}

@test "comments, CRLF, a byte order mark, a key, and no last line break" {
    { printf '\xEF\xBB\xBF'; cat root.crt; } | sed 's/$/\r/' | is_trusted
    { printf '# Our root\n\n'; cat namesake.key; openssl x509 -text -in root.crt; echo '# The end'; } | is_trusted
    printf '%s' "$(cat root.crt)" | is_trusted
}

@test "long lines, and a bundle that is plain only at first" {
    { printf '#%.0s' {1..300}; echo; cat root.crt; } | is_trusted
    { head -n 1 root.crt; sed '1d;$d' root.crt | tr -d '\n'; echo; tail -n 1 root.crt; } | is_trusted
    { cat namesake.crt; sed 's/$/\r/' root.crt; } | is_trusted
    { cat root.crt; sed 's/$/\r/' namesake.crt; } | is_trusted
}

@test "several roots with one subject" {
    cat namesake.crt root.crt root.crt | is_trusted
    cat root.crt namesake.crt | is_trusted
    is_refused 'certificate problem' <namesake.crt
}

# respell CA SUBJECT TYPES: prints a root with the key of that CA. Its subject has one of these types of string
# (string_mask in openssl-req(1)).
respell() {
    openssl req -x509 -utf8 -key "$1.key" -subj "/CN=$2" -addext basicConstraints=critical,CA:true \
        -config <(printf '[req]\nstring_mask = %s\ndistinguished_name = none\n[none]\n' "$3")
}

PRINTABLE=MASK:0x2 BMP=MASK:0x800

@test "a root counts whatever the case, spacing and type of string of its subject" {
    respell root ' ROOT  ' "$PRINTABLE" | is_trusted
    respell root Root "$BMP" | is_trusted
    respell root 'ro ot' "$PRINTABLE" | is_refused 'certificate problem'
}

@test "an issuer counts whatever its type of string" {
    respell root Root "$BMP" >wide.crt
    issue under-wide server -CA wide.crt -CAkey root.key
    stop_front
    rm "$BATS_TEST_TMPDIR"/{commands,answers}
    start_front '{"AKIDTLS": {"secret": "s3cret"}}' "$PWD/under-wide.pem"
    cat "$SYSTEM" root.crt | is_trusted
    is_refused 'certificate problem' <namesake.crt
}

@test "an intermediate or the server's own certificate is enough" {
    is_trusted <middle.crt
    is_trusted <server.crt
}

@test "a TRUSTED CERTIFICATE counts only for what it is trusted for" {
    openssl x509 -in root.crt -addtrust serverAuth | is_trusted
    openssl x509 -in root.crt -addreject serverAuth | is_refused 'certificate problem'
    openssl x509 -in root.crt -addtrust emailProtection | is_refused 'certificate problem'
}

@test "a damaged bundle is refused" {
    { cat root.crt; head -n 4 namesake.crt; } | is_refused 'there are no CA certificates in'
    { cat root.crt; sed 2d namesake.crt; } | is_refused 'there are no CA certificates in'
    { cat root.crt; sed '3s/./!/' namesake.crt; cat root.crt; } | is_refused 'there are no CA certificates in'
}

@test "a bundle is refused for a damaged subject that no chain needs" {
    {
        cat root.crt
        head -n 1 server.crt
        openssl x509 -in server.crt -outform DER | LC_ALL=C sed 's/server/serve\xFF/' | base64 --wrap 64
        tail -n 1 server.crt
    } | is_refused 'there are no CA certificates in'
}

@test "nothing but the CA file is trusted" {
    mkdir hashed
    cp root.crt hashed/
    openssl rehash hashed
    SSL_CERT_FILE=$PWD/root.crt SSL_CERT_DIR=$PWD/hashed is_refused 'certificate problem' <namesake.crt
}
