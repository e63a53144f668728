# shellcheck shell=bash
# static_libraries.sh - builds OpenSSL, SQLite and libcurl as static libraries, for scripts/release and
# test/release/install/static.bats. The sources are Debian's, with its security updates. To be sourced after lib.sh.
#
# They are built for one of two C libraries:
#
#   musl     for the tool as one file. A static glibc would still load the system's own libnss_* to resolve names and
#            find users, and needs "at runtime the shared libraries from the glibc version used for linking" (its
#            linker's warning). musl reads /etc/hosts, /etc/resolv.conf and /etc/passwd itself:
#            src/network/lookup_name.c, src/passwd/getpw_a.c. We patch its resolver and its malloc: musl-*.patch.
#   glibc    for what Python and Node.js load. The compiler is Zig's, which can link for glibc 2.17.

MUSL_PATCHES=("$PWD"/scripts/packaging/musl-{resolver,malloc}.patch)
RELEASE=trixie # with the OpenSSL that is maintained longest, and a musl that asks again by TCP

# The protection that CMakeLists.txt gives our own code, for the libraries too: they parse what comes from the network.
HARDENING=(-D_FORTIFY_SOURCE=2 -fstack-protector-strong -fstack-clash-protection)

# use_target LIBC ARCHITECTURE: sets the variables with which the other functions work. The libraries are installed in
# $ROOT, and compiled with $ROOT/bin/cc.
use_target() {
    LIBC=$1
    ARCHITECTURE=$2
    case $ARCHITECTURE in
    amd64) MACHINE=x86_64 ;;
    arm64) MACHINE=aarch64 ;;
    *) die "$ARCHITECTURE: only amd64 and arm64 are supported" ;;
    esac
    PACKAGES=(openssl sqlite3 curl) # Debian's source packages, each with a function build_PACKAGE
    [ "$LIBC" != musl ] || PACKAGES=(musl "${PACKAGES[@]}")
    TRIPLET=$MACHINE-linux-gnu
    WORK_DIR=$PWD/build/$LIBC
    ROOT=$WORK_DIR/$ARCHITECTURE/root
    BUILD=$WORK_DIR/$ARCHITECTURE/build
    AR=$TRIPLET-ar
    RANLIB=$TRIPLET-ranlib
}

missing_for_static_libraries() {
    has_command "$AR" || echo "binutils-${TRIPLET/_/-}"
    has_command dpkg-source || echo dpkg-dev
    has_command make || echo make
    has_command perl || echo perl # for OpenSSL
    has_command tclsh || echo tcl # for SQLite
    [ "$LIBC" != glibc ] || missing_for_python # for Zig
    [ "$LIBC" = musl ] && [ "$ARCHITECTURE" != "$(dpkg --print-architecture)" ] || return 0 # missing_for_build has that gcc
    has_command "$TRIPLET-gcc" || echo "gcc-${TRIPLET/_/-}" "libc6-dev-$ARCHITECTURE-cross"
}

# Writes "curl 8.14.1-2, musl 1.2.5-3, …" into the file parts, and into the file outdated a line for each reason why
# these may not be the newest. By default, apt only warns of an archive that it cannot reach: apt-get(8), --error-on.
fetch_sources() {
    local package version newest parts=
    mkdir -p "$WORK_DIR"
    cd "$WORK_DIR"
    : >outdated
    apt_apart "$WORK_DIR" deb-src "$RELEASE $RELEASE-security" -o APT::Update::Error-Mode=any ||
        echo "the current lists of $RELEASE and $RELEASE-security cannot both be fetched" >>outdated
    for package in $(printf '%s\n' "${PACKAGES[@]}" | sort); do
        version=$(apt_source "$package")
        newest=$(apt_source_versions "$package" | sed -n 1p)
        [ "$version" = "$newest" ] || echo "$package $newest cannot be fetched, only $version" >>outdated
        parts+="${parts:+, }$package $version"
    done
    echo "$parts" >parts
}

# Ends the script if the sources may lack security fixes, unless accept_old_sources is true.
check_sources() {
    [ -s "$WORK_DIR/outdated" ] || return 0
    sed 's/^/Old sources: /' "$WORK_DIR/outdated" >&2
    ${accept_old_sources:-false} ||
        die 'the libraries may lack security fixes. Try again later, or pass --accept-old-sources'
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

# Its wrapper for gcc finds nothing of this system; the kernel's headers are the same for every C library.
build_musl() {
    local name place
    unpack musl
    cat "${MUSL_PATCHES[@]}" | patch --strip 1 --fuzz 0
    AR=$AR RANLIB=$RANLIB CC=$TRIPLET-gcc CFLAGS="${HARDENING[*]}" ./configure --prefix="$ROOT" --disable-shared \
        --enable-wrapper=gcc
    make -j2 install
    ln -sf musl-gcc "$ROOT/bin/cc"
    for name in linux asm asm-generic; do
        for place in "/usr/$TRIPLET/include" "/usr/include/$TRIPLET" /usr/include; do
            [ ! -d "$place/$name" ] || { ln -sfn "$place/$name" "$ROOT/include/$name"; break; }
        done
    done
}

zig_directory() {
    build/venv/wheel/bin/python -c 'import ziglang; print(ziglang.__path__[0])'
}

write_zig_compiler() {
    install_python_packages wheel
    mkdir -p "$ROOT/bin"
    printf '#!/bin/sh\nZIG_GLOBAL_CACHE_DIR="%s" exec "%s" cc -target %s "$@"\n' \
        "$WORK_DIR/cache/zig" "$(zig_directory)/zig" "$TRIPLET.2.17" >"$ROOT/bin/cc"
    chmod +x "$ROOT/bin/cc"
}

# For TLS 1.2 and 1.3 as a client; its INSTALL.md explains each option. It reads no openssl.cnf, which could
# name parts that are not in it.
build_openssl() {
    unpack openssl
    AR=$AR RANLIB=$RANLIB CC=$ROOT/bin/cc ./Configure "linux-$MACHINE" --prefix="$ROOT" --libdir=lib \
        --openssldir=/etc/ssl "${HARDENING[@]}" no-autoload-config \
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
    "$ROOT/bin/cc" -O2 -fPIC "${HARDENING[@]}" -DSQLITE_OMIT_LOAD_EXTENSION -DSQLITE_DQS=0 -c sqlite3.c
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
set(CMAKE_OBJCOPY "$(command -v "$TRIPLET-objcopy")" CACHE FILEPATH "")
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
# src/net/curl/trust.c.
build_curl() {
    unpack curl
    with_root cmake -B build -DCMAKE_BUILD_TYPE=Release -DCMAKE_INSTALL_PREFIX="$ROOT" -DCMAKE_INSTALL_LIBDIR=lib \
        -DCMAKE_POSITION_INDEPENDENT_CODE=ON -DCMAKE_C_FLAGS="${HARDENING[*]}" \
        -DHTTP_ONLY=ON -DBUILD_SHARED_LIBS=OFF -DBUILD_CURL_EXE=OFF -DBUILD_TESTING=OFF -DBUILD_LIBCURL_DOCS=OFF \
        -DBUILD_MISC_DOCS=OFF -DENABLE_CURL_MANUAL=OFF -DCURL_CA_BUNDLE=none -DCURL_CA_PATH=none \
        -DCURL_DISABLE_OPENSSL_AUTO_LOAD_CONFIG=ON -DCURL_USE_LIBPSL=OFF -DCURL_USE_LIBSSH2=OFF \
        -DPICKY_COMPILER=OFF -DCURL_DISABLE_NTLM=ON -DCURL_DISABLE_WEBSOCKETS=ON -DCURL_DISABLE_COOKIES=ON \
        -DCURL_DISABLE_ALTSVC=ON -DCURL_DISABLE_HSTS=ON -DCURL_DISABLE_DOH=ON -DUSE_NGHTTP2=OFF \
        -DUSE_LIBIDN2=OFF -DCURL_BROTLI=OFF -DCURL_ZLIB=OFF -DCURL_ZSTD=OFF
    cmake --build build --target install -j2
}

# Fills $ROOT/licenses with the licences of all that gets linked in. Debian's list of copyrights adds those of single
# files. Zig links in its compiler-rt, and glibc's start-up code, whose exception for linking is stated only in its
# sources. LINKED_LICENSE in packages.sh must name the same licences.
collect_licenses() {
    local package
    local -A file=([musl]=COPYRIGHT [openssl]=LICENSE.txt [sqlite3]=LICENSE.md [curl]=COPYING)
    for package in "${PACKAGES[@]}"; do
        install -CDm644 -t "$ROOT/licenses/$package" "$BUILD/$package/"{"${file[$package]}",debian/copyright}
    done
    [ "$LIBC" = glibc ] || return 0
    install -CDm644 -t "$ROOT/licenses/zig" "$(zig_directory)/LICENSE"
    install -CDm644 -t "$ROOT/licenses/glibc" "$(zig_directory)/lib/libc/glibc/LICENSES" \
        /usr/share/common-licenses/LGPL-2.1
    sed '/\*\//q' "$(zig_directory)/lib/libc/glibc/stdlib/atexit.c" >"$ROOT/licenses/glibc/NOTICE"
}

# recipe PACKAGE…: prints the way in which they are built.
recipe() {
    echo "${HARDENING[@]}"
    declare -f "${@/#/build_}"
    [ "$1" != musl ] || cat "${MUSL_PATCHES[@]}"
}

# build_if_changed PACKAGE…: builds them all, unless their recipe is that of the last build.
build_if_changed() {
    local package record=$ROOT/recipes/$1 wanted
    wanted=$(recipe "$@")
    [ "$wanted" != "$(cat "$record" 2>/dev/null)" ] || return 0
    rm -f "$record"
    for package in "$@"; do
        step "Building $package for $ARCHITECTURE with $LIBC" "build_$package"
    done
    echo "$wanted" >"$record"
}

# build_static_libraries LIBC ARCHITECTURE: builds them, unless they are up to date.
build_static_libraries() {
    use_target "$@"
    # shellcheck disable=SC2046
    install_packages $(missing_for_build; missing_for_static_libraries)
    step "Fetching the sources of the libraries for $LIBC" fetch_sources
    check_sources
    if ! cmp -s "$WORK_DIR/parts" "$ROOT/recipes/parts"; then
        rm -rf "$ROOT"
        install -Dm644 -t "$ROOT/recipes" "$WORK_DIR/parts"
    fi
    case $LIBC in
    glibc) write_zig_compiler ;;
    musl) build_if_changed musl ;;
    esac
    build_if_changed openssl sqlite3 curl
    collect_licenses
}
