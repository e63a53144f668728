#!/usr/bin/env bats
# dns.bats - the tool as one file finds the hosts that glibc finds (scripts/packaging/musl-resolver.patch). The DNS servers are on
# loopback, and each command has its own /etc/resolv.conf, in a mount namespace. The tests use HTTPS, since
# only then does ddblock look names up itself.

load ../../cli/aws/front

HOST=dynamodb.example.test
FOUND="^$HOST =found"
POD=('search svc.cluster.test corp.test cluster.test' 'options ndots:5')

setup() {
    TOOL=$(realpath -m "$ROOT/dist/ddblock-linux-$(uname -m)")
    [ -x "$TOOL" ] || skip 'scripts/release has not built it'
    need_capabilities NET_BIND_SERVICE SYS_ADMIN # for port 53, and a mount namespace
    need_emulator
    export AWS_ACCESS_KEY_ID=test AWS_SECRET_ACCESS_KEY=test AWS_REGION=us-east-1
    cd "$BATS_TEST_TMPDIR" || exit
    servers=()
    make_certificate good "DNS:$HOST,DNS:dynamodb.example,DNS:dynamodb,DNS:table" 1
    start_front '{"test": {"secret": "test"}}' "$PWD/good.pem"
}

teardown() {
    stop_front
    [ -z "${servers[*]}" ] || kill "${servers[@]}"
}

# serve RULE…: adds a server to resolv.conf. name-server.js explains the rules.
serve() {
    local address_file
    address_file=$(mktemp address.XXXX)
    node "$ROOT/test/support/name-server.js" "$@" >"$address_file" 3>&- &
    servers+=($!)
    wait_until test -s "$address_file"
    echo "nameserver $(cat "$address_file")" >>resolv.conf
}

configure() {
    printf '%s\n' "$@" >>resolv.conf
}

inside() {
    unshare --mount sh -c 'mount --bind resolv.conf /etc/resolv.conf && exec "$@"' sh "$@"
}

create_table() {
    inside "$TOOL" table create --endpoint "https://$1:$front_port" --ca-file good.crt "dns_$$_$RANDOM"
}

# both_find [HOST]: the system, and the tool.
both_find() {
    inside getent ahosts "${1-$HOST}"
    create_table "${1-$HOST}"
}

@test "a search domain has no data" {
    serve '\.corp\.test =nodata' "$FOUND"
    configure "${POD[@]}"
    both_find
    inside "$TOOL" table create --endpoint "http://$HOST:${DDBLOCK_TEST_DYNAMODB_ENDPOINT##*:}" "dns_$$_$RANDOM"
}

# glibc gives up here.
@test "the search goes on after an alias without an address" {
    serve '\.svc\.cluster\.test =alias' '^table\.corp\.test =found'
    configure "${POD[@]}"
    create_table table
}

@test "a search domain fails, or is refused" {
    serve '\.svc\.cluster\.test =servfail' '\.corp\.test =refused' "$FOUND"
    configure "${POD[@]}"
    both_find
}

@test "the second server is faster, and does not know the name" {
    serve "$FOUND,200"
    serve
    both_find
}

@test "the first server refuses, and the second knows the name" {
    serve '.=refused'
    serve "$FOUND,100"
    both_find
}

@test "a silent server delays nothing" {
    serve '.=silent'
    serve "$FOUND"
    configure "${POD[@]}"
    create_table "$HOST"
}

@test "the query for IPv6 fails" {
    local error
    for error in servfail nxdomain notimp refused; do
        rm -f resolv.conf
        serve " AAAA=$error" "$FOUND"
        both_find
    done
}

@test "a name with a dot is searched for too, after it was tried as it is" {
    serve "$FOUND"
    configure 'search test'
    both_find dynamodb.example
    both_find
}

@test "the search list is long" {
    serve "$FOUND"
    configure "search $(printf 'a-namespace-with-a-long-name-%s.svc.cluster.test ' {1..8})example.test"
    both_find dynamodb
}

@test "if it finds nothing, it names the search list and another download" {
    serve
    configure "${POD[@]}"
    run ! create_table "$HOST"
    [[ $output == *"$HOST"*'search list'*/etc/resolv.conf*wheel* ]]
}

# musl ignores no-aaaa, and waits for an answer that never comes. The tool would outlast the default timeout of 5 s.
@test "it names another download after a timeout too" {
    serve ' AAAA=silent' "$FOUND"
    configure 'options no-aaaa timeout:30'
    run ! create_table "$HOST"
    [[ $output == *'timed out'*'search list'*wheel* ]]
}
