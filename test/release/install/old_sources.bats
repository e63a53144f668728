#!/usr/bin/env bats
# old_sources.bats - scripts/release stops if it cannot have Debian's newest sources, but goes on when Debian 11 leaves
# the mirrors. The real apt fetches from small archives in the test's directory.

load ../../cli/helpers

setup() {
    command -v apt-get || skip 'no apt'
    HERE=$BATS_TEST_TMPDIR
    export APT_CONFIG=$HERE/apt.conf
    echo 'Acquire::AllowInsecureRepositories "true"; APT::Get::AllowUnauthenticated "true"; Acquire::Retries "0";' >"$APT_CONFIG"
    python3 -u -m http.server --bind 127.0.0.1 --directory "$HERE" 0 >"$HERE/server.log" 2>&1 3>&- &
    server=$!
    wait_until grep -q ' port ' "$HERE/server.log"
    SITE=http://127.0.0.1:$(sed -n 's/.* port \([0-9]*\) .*/\1/p' "$HERE/server.log")
    SECURITY_SITE=$SITE
    export no_proxy=127.0.0.1,127.0.0.2
    cd "$ROOT" || exit
    . scripts/lib/lib.sh
    . scripts/packaging/static_libraries.sh
    RETIRED_DEBIAN_ARCHIVE=$SITE/retired
    mkdir "$HERE/retired"
    offer "$RELEASE" 1.0-1
    offer "$RELEASE-security" 1.0-1+deb13u1
}

teardown() {
    [ -z "${server-}" ] || kill "$server"
}

# Only the question where this system has its packages from gets another answer.
apt-get() {
    if [ "$1" = indextargets ]; then
        printf '%s\n' "$SITE Debian stable" "$SECURITY_SITE Debian stable-security"
    else
        command apt-get "$@"
    fi
}

# offer SUITE VERSION: of curl.
offer() {
    local dsc=curl_$2.dsc
    echo "$2" >"$HERE/$dsc"
    mkdir -p "$HERE/dists/$1/main/source"
    printf 'Package: curl\nBinary: curl\nVersion: %s\nDirectory: .\nChecksums-Sha256:\n %s %s %s\n' "$2" \
        "$(sha256sum <"$HERE/$dsc" | cut -d ' ' -f 1)" "$(wc -c <"$HERE/$dsc")" "$dsc" >"$HERE/dists/$1/main/source/Sources"
}

fetch() {
    WORK_DIR=$HERE/work PACKAGES=(curl)
    fetch_sources >"$HERE/log" 2>&1
    check_sources
    cat "$WORK_DIR/parts"
}

# stops_unless_accepted REASON
stops_unless_accepted() {
    run -1 fetch
    [[ $output == "Old sources: "*"$1"*--accept-old-sources ]]
    accept_old_sources=true run -0 fetch
    [[ $output == "Old sources: "*"$1"*$'\ncurl 1.0-1' ]]
}

@test "the security update is taken" {
    run -0 fetch
    [ "$output" = 'curl 1.0-1+deb13u1' ]
}

@test "its download fails" {
    rm "$HERE/curl_1.0-1+deb13u1.dsc"
    stops_unless_accepted 'curl 1.0-1+deb13u1 cannot be fetched'
}

@test "the security archive cannot be reached" {
    SECURITY_SITE=${SITE/127.0.0.1/127.0.0.2} # where the server does not listen
    stops_unless_accepted "$RELEASE-security"
}

@test "Debian 11 comes from the mirror while it is there, and then from the archive of retired releases" {
    offer bullseye 0.1-1
    HERE=$HERE/retired offer bullseye 0.1-2
    mkdir "$HERE/work"
    cd "$HERE/work"
    apt_apart "$PWD" deb-src bullseye
    [ "$(apt_source curl)" = 0.1-1 ]
    rm -r "$HERE/dists/bullseye"
    apt_apart "$PWD" deb-src bullseye
    [ "$(apt_source curl)" = 0.1-2 ]
    rm -r "$HERE/retired/dists"
    run ! apt_apart "$PWD" deb-src bullseye
}

@test "the sources of a release never come from that archive" {
    mv "$HERE/dists" "$HERE/retired"
    run ! apt_apart "$HERE/work" deb-src "$RELEASE $RELEASE-security"
    run ! grep retired "$HERE/server.log"
}

@test "the workflow does not accept old sources" {
    run ! grep -r accept.old .github
}
