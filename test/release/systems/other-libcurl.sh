#!/usr/bin/env bash
# other-libcurl.sh - runs the tests of HTTP, credentials and DynamoDB with another libcurl than this system's.
#
#     test/release/systems/other-libcurl.sh newest              with the newest in Debian's archive
#     test/release/systems/other-libcurl.sh oldest              with one older than the oldest that is supported
#     test/release/systems/other-libcurl.sh oldest COMMAND…     runs this command with it instead
#
# Its source comes from Debian unstable or Debian 11, through separate apt lists in build/newest-libcurl or
# build/oldest-libcurl: this system's sources stay as they are. The tests are built with its headers, in the
# same directory. Installs what is missing, as root or with sudo.
set -euo pipefail
CDPATH='' cd "$(dirname "$0")/../../.."
. scripts/lib/lib.sh

TESTS='^test/unit/(net/|store/dynamodb/store|aws/(credentials|provider|service))|^test/library/(dynamodb/|store/dynamodb_)'
TESTS+='|^test/faults/library/(lost_|dynamodb_|exit_)|^test/sim/properties/dynamodb_'
TESTS+='|^test/library/aws/(callback|cold_start|container|imds|process|profile|sso|sts)_|^test/cli/aws/(by_name|ca_bundle|proxy|tls)\.'
WHICH=${1:-}
case $WHICH in
newest)
    RELEASE=sid
    OPTIONS=(-DCURL_USE_LIBPSL=OFF -DCURL_USE_LIBSSH2=OFF -DUSE_NGHTTP2=OFF -DUSE_LIBIDN2=OFF -DCURL_BROTLI=OFF
        -DCURL_ZSTD=OFF -DCURL_LIBCURL_VERSIONED_SYMBOLS=ON -DBUILD_LIBCURL_DOCS=OFF -DBUILD_MISC_DOCS=OFF)
    ;;
oldest) # whose CMake does not look for socketpair()
    RELEASE=bullseye
    OPTIONS=(-DCMAKE_USE_OPENSSL=ON -DCMAKE_USE_LIBSSH2=OFF -DENABLE_MANUAL=OFF -DCMAKE_C_FLAGS=-DHAVE_SOCKETPAIR)
    ;;
*) die 'newest or oldest?' ;;
esac
shift
DIRECTORY=$PWD/build/$WHICH-libcurl

fetch_source() {
    local version
    apt_apart "$DIRECTORY" deb-src "$RELEASE"
    cd "$DIRECTORY"
    version=$(apt_source curl)
    rm -rf source
    mkdir source
    tar -xf "curl_${version%-*}.orig.tar."?z -C source --strip-components=1
}

# HTTP alone, and it trusts what Debian's does.
build_library() {
    cmake -S "$DIRECTORY/source" -B "$DIRECTORY/build" -G Ninja -DCMAKE_BUILD_TYPE=Release -DHTTP_ONLY=ON \
        -DCMAKE_INSTALL_PREFIX="$DIRECTORY/root" -DCMAKE_INSTALL_LIBDIR=lib -DBUILD_CURL_EXE=OFF -DBUILD_TESTING=OFF \
        -DCURL_CA_PATH=/etc/ssl/certs -DCURL_CA_BUNDLE=/etc/ssl/certs/ca-certificates.crt "${OPTIONS[@]}"
    cmake --build "$DIRECTORY/build" --target install
    [ -e "$DIRECTORY/root/lib/libcurl.so.4" ] || ln -s libcurl.so "$DIRECTORY/root/lib/libcurl.so.4"
}

# Tests that are scripts have no target of their own, and need the tool.
build_tests() {
    local targets
    cmake --preset dev -B "$DIRECTORY/tests"
    mapfile -t targets < <(ctest --test-dir "$DIRECTORY/tests" --show-only -R "$TESTS" |
        sed -n 's/^ *Test *#[0-9]*: \(.*\.c\)$/\1/p' | while read -r test; do target_of "$test"; done)
    cmake --build "$DIRECTORY/tests" --target ddblock_cli "${targets[@]}"
}

if [ ! -e "$DIRECTORY/root/lib/libcurl.so.4" ]; then
    install_for_tests >&2
    step "Fetching the $WHICH libcurl" fetch_source >&2
    step "Building the $WHICH libcurl" build_library >&2
fi
export PKG_CONFIG_PATH=$DIRECTORY/root/lib/pkgconfig
if [ $# -eq 0 ]; then
    install_emulators
    step "Building the tests for the $WHICH libcurl" build_tests
fi
export LD_LIBRARY_PATH=$DIRECTORY/root/lib
# If a resolver hangs, libcurl leaves its thread and memory behind, as we asked it to.
export ASAN_OPTIONS=detect_leaks=0${ASAN_OPTIONS:+:$ASAN_OPTIONS}
if [ $# -eq 0 ]; then
    sed -n 's/^#define LIBCURL_VERSION "\(.*\)"/libcurl \1/p' "$DIRECTORY/source/include/curl/curlver.h"
    set -- node test/support/emulators.js "$LOGS" \
        ctest --test-dir "$DIRECTORY/tests" --output-on-failure --no-tests=error --parallel 3 -R "$TESTS"
fi
exec "$@"
