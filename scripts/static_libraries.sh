# shellcheck shell=bash
# static_libraries.sh - builds OpenSSL, SQLite and libcurl as static libraries, for scripts/portable and
# scripts/wheel. The sources are Debian's, with its security updates. To be sourced after lib.sh, with these set:
#
#     WORK_DIR        where to work
#     ARCHITECTURE    amd64 or arm64
#     PACKAGES        Debian's source packages, in the order in which to build them, each with a function build_PACKAGE
#
# The libraries are installed in $ROOT, and compiled with $ROOT/bin/cc, which the caller provides.

RELEASE=trixie # with the OpenSSL that is maintained longest, and a musl that asks again by TCP
case $ARCHITECTURE in
amd64) MACHINE=x86_64 ;;
arm64) MACHINE=aarch64 ;;
*) die "$ARCHITECTURE: only amd64 and arm64 are supported" ;;
esac
TRIPLET=$MACHINE-linux-gnu
ROOT=$WORK_DIR/$ARCHITECTURE/root
BUILD=$WORK_DIR/$ARCHITECTURE/build
export AR=$TRIPLET-ar RANLIB=$TRIPLET-ranlib

missing_for_static_libraries() {
    has_command "$AR" || echo "binutils-${TRIPLET/_/-}"
    has_command dpkg-source || echo dpkg-dev
    has_command make || echo make
    has_command perl || echo perl # for OpenSSL
    has_command tclsh || echo tcl # for SQLite
}

# Writes "curl 8.14.1-2, musl 1.2.5-3, …" into the file parts.
fetch_sources() {
    local package parts=
    apt_apart "$WORK_DIR" deb-src "$RELEASE $RELEASE-security" >&2
    cd "$WORK_DIR"
    for package in $(printf '%s\n' "${PACKAGES[@]}" | sort); do
        parts+="${parts:+, }$package $(apt_source "$package")"
    done
    echo "$parts" >parts
}

# unpack PACKAGE: with Debian's patches.
unpack() {
    local version
    version=$(tr , '\n' <"$WORK_DIR/parts" | sed -n "s/^ *$1 //p")
    rm -rf "${BUILD:?}/$1"
    mkdir -p "$BUILD"
    dpkg-source --no-check -x "$WORK_DIR/$1_${version#*:}.dsc" "$BUILD/$1" # apt has checked it
    cd "$BUILD/$1"
}

# For TLS 1.2 and 1.3 as a client; its INSTALL.md explains each option. It reads no openssl.cnf, which could
# name parts that are not in it.
build_openssl() {
    unpack openssl
    CC=$ROOT/bin/cc ./Configure "linux-$MACHINE" --prefix="$ROOT" --libdir=lib \
        --openssldir=/etc/ssl no-autoload-config \
        no-shared no-module no-dso no-engine no-legacy no-apps no-docs no-tests no-ui-console \
        no-quic no-dtls no-tls1 no-tls1_1 no-srp no-srtp no-psk no-comp no-cmp no-cms no-ts no-ct no-rfc3779 \
        no-aria no-bf no-camellia no-cast no-des no-idea no-md4 no-mdc2 no-ocb no-rc2 no-rc4 no-rmd160 \
        no-scrypt no-seed no-siphash no-sm2 no-sm3 no-sm4 no-whirlpool no-gost no-ec2m no-slh-dsa no-ml-dsa
    make -j2 build_libs
    make install_dev
}

build_sqlite3() {
    unpack sqlite3
    ./configure --prefix="$ROOT" --disable-tcl --disable-readline
    make sqlite3.c
    "$ROOT/bin/cc" -O2 -fPIC -DSQLITE_OMIT_LOAD_EXTENSION -DSQLITE_DQS=0 -c sqlite3.c
    "$AR" rcs "$ROOT/lib/libsqlite3.a" sqlite3.o
    cp sqlite3.h "$ROOT/include/"
    grep -v '^Libs.private' sqlite3.pc >"$ROOT/lib/pkgconfig/sqlite3.pc" # those of this system
}

# with_root COMMAND…: runs a command in which CMake compiles for ROOT, and finds libraries there alone.
with_root() {
    cat >"$ROOT/toolchain.cmake" <<END
set(CMAKE_SYSTEM_NAME Linux)
set(CMAKE_SYSTEM_PROCESSOR $MACHINE)
set(CMAKE_C_COMPILER "$ROOT/bin/cc")
set(CMAKE_CXX_COMPILER "" CACHE FILEPATH "")
set(CMAKE_AR "$(command -v "$AR")" CACHE FILEPATH "")
set(CMAKE_RANLIB "$(command -v "$RANLIB")" CACHE FILEPATH "")
set(CMAKE_STRIP "$(command -v "$TRIPLET-strip")" CACHE FILEPATH "")
set(CMAKE_PREFIX_PATH "$ROOT")
set(CMAKE_FIND_ROOT_PATH "$ROOT")
set(CMAKE_FIND_ROOT_PATH_MODE_PROGRAM NEVER)
set(CMAKE_FIND_ROOT_PATH_MODE_LIBRARY ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_INCLUDE ONLY)
set(PKG_CONFIG_ARGN --static CACHE STRING "")
END
    PKG_CONFIG_LIBDIR=$ROOT/lib/pkgconfig CMAKE_TOOLCHAIN_FILE=$ROOT/toolchain.cmake CMAKE_GENERATOR=Ninja "$@"
}

# HTTP alone. It trusts no certificates of its own accord, as each system has them elsewhere: see
# src/net/http_curl_common.c.
build_curl() {
    unpack curl
    with_root cmake -B build -DCMAKE_BUILD_TYPE=Release -DCMAKE_INSTALL_PREFIX="$ROOT" -DCMAKE_INSTALL_LIBDIR=lib \
        -DCMAKE_POSITION_INDEPENDENT_CODE=ON \
        -DHTTP_ONLY=ON -DBUILD_SHARED_LIBS=OFF -DBUILD_CURL_EXE=OFF -DBUILD_TESTING=OFF -DBUILD_LIBCURL_DOCS=OFF \
        -DBUILD_MISC_DOCS=OFF -DENABLE_CURL_MANUAL=OFF -DCURL_CA_BUNDLE=none -DCURL_CA_PATH=none \
        -DCURL_DISABLE_OPENSSL_AUTO_LOAD_CONFIG=ON -DCURL_USE_LIBPSL=OFF -DCURL_USE_LIBSSH2=OFF \
        -DPICKY_COMPILER=OFF -DCURL_DISABLE_NTLM=ON -DCURL_DISABLE_WEBSOCKETS=ON -DCURL_DISABLE_COOKIES=ON \
        -DCURL_DISABLE_ALTSVC=ON -DCURL_DISABLE_HSTS=ON -DCURL_DISABLE_DOH=ON -DUSE_NGHTTP2=OFF \
        -DUSE_LIBIDN2=OFF -DCURL_BROTLI=OFF -DCURL_ZLIB=OFF -DCURL_ZSTD=OFF
    cmake --build build --target install -j2
}

# Builds the libraries, unless they are there in the versions that Debian has now.
build_static_libraries() {
    local package
    step 'Fetching the sources of the libraries' fetch_sources
    ! cmp -s "$WORK_DIR/parts" "$ROOT/parts" || return 0
    rm -rf "${ROOT:?}"/{lib,include,parts}
    for package in "${PACKAGES[@]}"; do
        step "Building $package for $ARCHITECTURE" "build_$package"
    done
    cp "$WORK_DIR/parts" "$ROOT/parts"
}
