#!/usr/bin/env bats
# finding.bats - how CMake finds ddblock's dependencies, for its source and for its installed package. The cases only
# configure their projects, so the libraries that they make up are empty.

load projects

# The package file is the real one. The shared library's target is a stand-in.
setup_file() {
    cd "$BATS_FILE_TMPDIR"
    cmake -G Ninja -S "$ROOT" -B ddblock -DCMAKE_CXX_COMPILER=
    export PACKAGE=$PWD/prefix/lib/cmake/ddblock
    mkdir -p "$PACKAGE" prefix/include
    cp ddblock/ddblock-config*.cmake "$PACKAGE"
    touch prefix/lib/libddblock.a
    printf '%s\n' 'if(NOT TARGET ddblock::ddblock)' 'add_library(ddblock::ddblock INTERFACE IMPORTED)' 'endif()' \
        >"$PACKAGE/ddblock-targets.cmake"
}

setup() {
    cd "$BATS_TEST_TMPDIR" || return
}

# write_user TARGET [ARGUMENT]: writes a project that finds the package twice, and links that target.
write_user() {
    echo 'int main(void) { return 0; }' >program.c
    printf '%s\n' 'cmake_minimum_required(VERSION 3.22)' 'project(service LANGUAGES C)' \
        "find_package(ddblock REQUIRED ${2-})"{,} 'add_executable(program program.c)' \
        "target_link_libraries(program PRIVATE ddblock::$1)" >CMakeLists.txt
}

# bare_libcurl VERSION: installs a static libcurl in ./curl, without a CMake package.
bare_libcurl() {
    rm -rf curl
    mkdir -p curl/{include/curl,lib}
    echo "#define LIBCURL_VERSION \"$1\"" | tee curl/include/curl/curl{,ver}.h >curl/lib/libcurl.a
}

# packaged_libcurl VERSION: adds a package that accepts only its own major version, and names a dependency.
packaged_libcurl() {
    local package=curl/lib/cmake/CURL
    bare_libcurl "$1"
    mkdir -p $package
    cat >$package/CURLConfig.cmake <<CMAKE
add_library(CURL::libcurl STATIC IMPORTED)
set_target_properties(CURL::libcurl PROPERTIES IMPORTED_LOCATION "$PWD/curl/lib/libcurl.a"
                                               INTERFACE_LINK_LIBRARIES -lneeded_by_curl)
CMAKE
    cat >version.cmake <<CMAKE
include(CMakePackageConfigHelpers)
write_basic_package_version_file($package/CURLConfigVersion.cmake VERSION $1
                                 COMPATIBILITY SameMajorVersion ARCH_INDEPENDENT)
CMAKE
    cmake -P version.cmake
}

# configure OPTION…: starts afresh, except for what CMake has found out about the compiler.
configure() {
    cmake -G Ninja -B build -U 'CURL_*' -U 'CMAKE_DISABLE_FIND_*' -Dddblock_DIR="$PACKAGE" \
        -DCMAKE_PREFIX_PATH="$PWD/curl" "$@"
}

link_command() {
    ninja -C build -t commands program | tail -n 1
}

# uses_only_a_new_libcurl MESSAGE: for the project in this directory.
uses_only_a_new_libcurl() {
    local version kind
    for version in 8.14.1 7.74.0; do
        packaged_libcurl $version
        configure -DCMAKE_FIND_PACKAGE_PREFER_CONFIG=ON
        [[ $(link_command) == *-lneeded_by_curl* ]]
    done
    for kind in packaged bare; do
        ${kind}_libcurl 7.73.0
        run -1 configure -DCMAKE_FIND_PACKAGE_PREFER_CONFIG=ON
        [[ $(xargs <<<"${output//[\"\']/}") == *"$1"* ]]
    done
}

@test "the source uses a package of libcurl 7.74 or 8, and refuses an older libcurl" {
    write_project
    uses_only_a_new_libcurl 'unsuitable version 7.73.0, but required is at least 7.74'
}

@test "the installed package uses a package of libcurl 7.74 or 8, and refuses an older libcurl" {
    write_user ddblock_static
    uses_only_a_new_libcurl 'did not find: libcurl 7.74 or later'
}

# passes_over_an_old_package: for the project in this directory, with a package elsewhere on the system.
passes_over_an_old_package() {
    packaged_libcurl 7.68.0
    mv curl system
    bare_libcurl 8.14.1
    configure -DCMAKE_PREFIX_PATH="$PWD/curl;$PWD/system"
    [[ $(link_command) == *curl/lib/libcurl.a* && $(link_command) != *-lneeded_by_curl* ]]
}

@test "the source passes over an old package of libcurl, and ignores the project's CURL_VERSION" {
    write_project 'set(CURL_VERSION curl-8_14_1 CACHE STRING "The tag to download")'
    passes_over_an_old_package
}

@test "the installed package passes over an old package of libcurl" {
    write_user ddblock_static
    passes_over_an_old_package
}

# prefers_a_named_library: for the project in this directory.
prefers_a_named_library() {
    local variable
    bare_libcurl 7.88.1
    mv curl named
    packaged_libcurl 8.14.1
    for variable in CURL_LIBRARY{,_RELEASE}; do
        configure -D"$variable=$PWD/named/lib/libcurl.a" -DCURL_INCLUDE_DIR="$PWD/named/include"
        [[ $(link_command) == *named/lib/libcurl.a* ]]
    done
}

@test "the source prefers CURL_LIBRARY to a package of libcurl 8" {
    write_project
    prefers_a_named_library
}

@test "the installed package prefers CURL_LIBRARY to a package of libcurl 8" {
    write_user ddblock_static
    prefers_a_named_library
}

@test "CURL_DIR chooses a package of either major version, although the other one is on the path" {
    local versions
    write_user ddblock_static
    for versions in '7.88.1 8.14.1' '8.14.1 7.88.1'; do
        packaged_libcurl "${versions% *}"
        rm -rf chosen && mv curl chosen
        sed -i s/needed_by_curl/chosen/ chosen/lib/cmake/CURL/CURLConfig.cmake
        packaged_libcurl "${versions#* }"
        configure -DCURL_DIR="$PWD/chosen/lib/cmake/CURL"
        [[ $(link_command) == *-lchosen* ]]
    done
}

@test "the installed package says what the static library lacks" {
    local reason='ddblock::ddblock_static is not, because CMake did not find:'
    write_user ddblock_static
    PKG_CONFIG_PATH='' PKG_CONFIG_LIBDIR=$PWD run -1 configure
    [[ $output == *"$reason SQLite 3.34 or later"$'\n'* ]]
    run -1 configure -DCMAKE_DISABLE_FIND_PACKAGE_{CURL,OpenSSL,PkgConfig}=ON
    [[ $output == *"$reason libcurl 7.74 or later, OpenSSL 3.0 or later, pkg-config (to find SQLite)"* ]]
    run -0 configure
    [[ $output != *"$reason"* ]]
}

@test "a user of the shared library gets no warning, and with QUIET no message" {
    write_user ddblock
    run -0 --separate-stderr configure -DCMAKE_DISABLE_FIND_PACKAGE_{CURL,OpenSSL,PkgConfig}=ON
    [ -z "$stderr" ]
    write_user ddblock QUIET
    run -0 configure -DCMAKE_DISABLE_FIND_PACKAGE_{CURL,OpenSSL,PkgConfig}=ON
    [[ $output != *ddblock_static* ]]
}

@test "the command of building.md links the dependencies of a static libcurl from ./configure" {
    write_project
    bare_libcurl 8.14.1
    mkdir curl/lib/pkgconfig
    printf '%s\n' 'Name: libcurl' 'Description: static' 'Version: 8.14.1' "Libs: -L$PWD/curl/lib -lcurl" \
        'Libs.private: -lneeded_by_curl' >curl/lib/pkgconfig/libcurl.pc
    CMAKE_GENERATOR=Ninja bash -ec "$(documented 'export PKG_CONFIG_PATH=.opt' | sed "s#/opt/static#$PWD/curl#")"
    [[ $(link_command) == *curl/lib/libcurl.a*-lneeded_by_curl* ]]
}
