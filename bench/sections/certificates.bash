# shellcheck shell=bash disable=SC2154
# certificates.bash - the stand-in's certificates, and how each client is told to trust them.

# issue NAME ISSUER EXTENSION…: a certificate with an RSA key of 2,048 bits. ISSUER may be NAME itself.
issue() {
    local name=$1 issuer=$2 options=() extension
    [ "$issuer" = "$name" ] || options=(-CA "$scratch/$issuer.crt" -CAkey "$scratch/$issuer.key")
    for extension in "${@:3}"; do
        options+=(-addext "$extension")
    done
    openssl req -config /dev/null -x509 -newkey rsa:2048 -noenc -days 2 -subj "/CN=ddblock bench $name" "${options[@]}" \
        -keyout "$scratch/$name.key" -out "$scratch/$name.crt" 2>"$scratch/openssl.log" || die "$(cat "$scratch/openssl.log")"
}

# A root, an intermediate and a server. Every client trusts its usual roots, and ours as the last one.
make_certificates() {
    local authority=('basicConstraints=critical,CA:TRUE' 'keyUsage=keyCertSign')
    issue root root "${authority[@]}"
    issue intermediate root "${authority[@]}"
    issue server intermediate subjectAltName=IP:127.0.0.1
    cat "$scratch"/{server.crt,intermediate.crt,server.key} >"$scratch/server.pem"
    cat "$(test/support/system_ca_file.sh)" "$scratch/root.crt" >"$scratch/bundle.pem"
    export BENCH_CERTIFICATE=$scratch/server.pem AWS_CA_BUNDLE=$scratch/bundle.pem
    export NODE_EXTRA_CA_CERTS=$scratch/root.crt
    export SSL_CERT_FILE=$scratch/bundle.pem SSL_CERT_DIR=$scratch/none # Go would read the same roots twice
}

# Java's roots are in a key store, whose well-known password is in keytool(1).
make_java_trust_store() {
    cat "$(dirname "$(readlink -f "$(command -v java)")")/../lib/security/cacerts" >"$scratch/cacerts"
    keytool -importcert -noprompt -keystore "$scratch/cacerts" -storepass changeit -alias bench \
        -file "$scratch/root.crt" 2>"$scratch/keytool.log" || die "$(cat "$scratch/keytool.log")"
}
