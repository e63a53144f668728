#!/usr/bin/env bats
# static.bats - the project of docs/c/building.md with its own static libcurl and OpenSSL, and linked with -static. The
# libraries are those of scripts/packaging/static_libraries.sh, whose versions differ from Debian 12's.

load projects

HOST=dynamodb.example.test
GLIBC=$ROOT/build/glibc/$(dpkg --print-architecture)/root
MUSL=$ROOT/build/musl/$(dpkg --print-architecture)/root

# build_project DIRECTORY PREFIX OPTION…: runs the commands of docs/c/building.md, for the static libraries in the prefix.
build_project() {
    documented 'cmake -B build -DCMAKE_PREFIX_PATH' | sed "s#/opt/static#$2 ${*:3}#; s# build# $1#" | CMAKE_GENERATOR=Ninja sh -e
}

# The program also calls both libraries itself, before ddblock does.
setup_file() {
    cd "$BATS_FILE_TMPDIR"
    export PROJECT=$PWD CC=gcc # CMake would prefer the prefix's bin/cc, which is for another glibc
    # shellcheck disable=SC2016 # these are CMake's
    write_project 'if(OWN_CALLS)' 'find_package(OpenSSL REQUIRED)' 'find_package(CURL REQUIRED)' \
        'set(CMAKE_DISABLE_FIND_PACKAGE_OpenSSL ON)' 'set(CMAKE_DISABLE_FIND_PACKAGE_CURL ON)' 'endif()'
    cat >own.c <<'C'
#include <curl/curl.h>
#include <openssl/ssl.h>
#include <stdlib.h>

__attribute__((constructor)) static void call_both(void)
{
    CURL *easy = curl_easy_init();

    curl_easy_setopt(easy, CURLOPT_URL, getenv("AWS_ENDPOINT_URL"));
    curl_easy_setopt(easy, CURLOPT_CAINFO, getenv("AWS_CA_BUNDLE"));
    curl_easy_setopt(easy, CURLOPT_CONNECT_ONLY, 1L);
    printf("%s: %s\n", curl_version(), curl_easy_strerror(curl_easy_perform(easy)));
    curl_easy_cleanup(easy);
    SSL_CTX_free(SSL_CTX_new(TLS_client_method()));
}
C
    cat >>CMakeLists.txt <<'CMAKE'
if(OWN_CALLS)
    add_executable(with_shared program.c)
    target_link_libraries(with_shared PRIVATE ddblock::ddblock)
    foreach(target program with_shared)
        target_sources(${target} PRIVATE own.c)
        target_link_libraries(${target} PRIVATE CURL::libcurl OpenSSL::SSL -rdynamic)
    endforeach()
endif()
CMAKE
    hide_sqlite
    build_project exporting "$GLIBC" -DOWN_CALLS=ON
    export ARCHIVE=$PWD/exporting/vendor/ddblock/src/libddblock.a
}

teardown() {
    stop_front
    [ -z "${name_server-}" ] || kill "$name_server"
}

# link ARGUMENT…: links ./program with these libraries.
link() {
    cc "$PROJECT/program.c" -o program -I"$ROOT/include" "$@" -pthread
}

@test "a program calls and exports a static libcurl and OpenSSL, with either library of ddblock" {
    local program version
    HOST=localhost use_https_table
    version=$(PKG_CONFIG_LIBDIR=$GLIBC/lib/pkgconfig pkg-config --modversion libcurl)
    for program in "$PROJECT"/exporting/{program,with_shared}; do
        [[ ! $(needed "$program") =~ libcurl|libssl|libcrypto ]]
        [ "$(nm -Dj --defined-only "$program" | grep -cxE 'curl_easy_init|SSL_CTX_new')" = 2 ]
        locks_and_verifies "$program"
        run -0 "$program"
        [[ ${lines[0]} == "libcurl/$version OpenSSL/"*': No error' ]]
    done
}

@test "a hidden static OpenSSL of another version works beside the system's libcurl, with either library of ddblock" {
    local own=('-Wl,--undefined=SSL_CTX_new' "$GLIBC"/lib/lib{ssl,crypto}.a '-Wl,--exclude-libs,ALL')
    HOST=localhost use_https_table
    need_release_build
    link "$RELEASE_BUILD/src/libddblock.so" -Wl,-rpath,"$RELEASE_BUILD/src" "${own[@]}"
    locks_and_verifies ./program
    link "$ARCHIVE" -lcurl "${own[@]}"
    locks_and_verifies ./program
}

@test "a shared libcurl that contains OpenSSL works if it exports that" {
    local contents=('-Wl,--whole-archive' "$GLIBC"/lib/lib{curl,ssl,crypto}.a '-Wl,--no-whole-archive')
    HOST=localhost use_https_table
    cc -shared -o libcurl.so "${contents[@]}"
    link "$ARCHIVE" "$PWD/libcurl.so"
    locks_and_verifies ./program
}

# inside: runs the program in the directory "root", where ca-certificates.crt is the only source of trust.
inside() {
    cp "$AWS_CA_BUNDLE" root/etc/ssl/certs/ca-certificates.crt
    env -u AWS_CA_BUNDLE unshare --root=root /program
}

# works_in_empty_root PROGRAM: with the files that docs/c/building.md lists. It finds the host in DNS, and then in
# /etc/hosts. Without a CA file, it says what is missing.
works_in_empty_root() {
    [ -z "$(needed "$1")" ]
    mkdir -p root/etc/ssl/certs
    cp "$1" root/program
    node "$ROOT/test/support/name-server.js" "^$HOST =found" >address 3>&- &
    name_server=$!
    wait_until test -s address
    echo "nameserver $(cat address)" >root/etc/resolv.conf
    locks_and_verifies inside

    make_certificate good DNS:only.in.hosts.test 2
    stop_front
    rm commands answers
    start_front "{\"$AWS_ACCESS_KEY_ID\": {\"secret\": \"$AWS_SECRET_ACCESS_KEY\"}}" good.pem
    AWS_ENDPOINT_URL=https://only.in.hosts.test:$front_port
    echo '127.0.0.1 only.in.hosts.test' >root/etc/hosts
    locks_and_verifies inside

    rm -r root/etc/ssl
    run -1 env -u AWS_CA_BUNDLE unshare --root=root /program
    [[ $output == */etc/ssl/certs/ca-certificates.crt* ]]
}

@test "with -static on glibc, a program works in an empty root" {
    need_capabilities NET_BIND_SERVICE SYS_CHROOT
    (cd "$PROJECT" && build_project glibc "$GLIBC" -DCMAKE_EXE_LINKER_FLAGS=-static)
    use_https_table
    works_in_empty_root "$PROJECT/glibc/program"
}

@test "with -static on musl, a program works in an empty root" {
    need_capabilities NET_BIND_SERVICE SYS_CHROOT
    (cd "$PROJECT" && CC=$MUSL/bin/musl-gcc build_project musl "$MUSL" -DCMAKE_EXE_LINKER_FLAGS=-static)
    use_https_table
    works_in_empty_root "$PROJECT/musl/program"
}
