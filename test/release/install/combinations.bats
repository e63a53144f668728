#!/usr/bin/env bats
# combinations.bats - an installed ddblock tells pkg-config and CMake what it needs, with and without lock files.

load projects

setup() {
    use_https_table
    write_programs
    export PKG_CONFIG_PATH=$PWD/prefix/lib/pkgconfig LD_LIBRARY_PATH=$PWD/prefix/lib
}

teardown() {
    stop_front
}

# install_with OPTION…
install_with() {
    cmake -G Ninja -S "$ROOT" -B ddblock -DCMAKE_C_FLAGS=-O0 -DCMAKE_INSTALL_LIBDIR=lib "$@"
    cmake --build ddblock
    cmake --install ddblock --prefix "$PWD/prefix"
    rm -r ddblock
}

# build_programs CMAKE_OPTION…: builds program.c and stores.c in four ways, each in a directory below "ways".
# shellcheck disable=SC2046
build_programs() {
    local name
    mkdir -p archive-only ways/{pkg-config,pkg-config-static}
    cp prefix/lib/libddblock.a archive-only
    printf '%s\n' 'cmake_minimum_required(VERSION 3.22)' 'project(service LANGUAGES C)' \
        'find_package(ddblock REQUIRED)' 'find_package(ddblock REQUIRED)' >CMakeLists.txt
    for name in program stores; do
        cc $name.c -o ways/pkg-config/$name $(pkg-config --cflags --libs ddblock)
        cc $name.c -o ways/pkg-config-static/$name -Larchive-only $(pkg-config --static --cflags --libs ddblock)
        cat >>CMakeLists.txt <<CMAKE
foreach(library ddblock ddblock_static)
    add_executable($name-\${library} $name.c)
    target_link_libraries($name-\${library} PRIVATE ddblock::\${library})
    set_target_properties($name-\${library} PROPERTIES OUTPUT_NAME $name RUNTIME_OUTPUT_DIRECTORY $PWD/ways/\${library})
endforeach()
CMAKE
    done
    cmake -G Ninja -B build -DCMAKE_PREFIX_PATH="$PWD/prefix" "$@"
    cmake --build build
    [[ $(needed ways/pkg-config-static/program; needed ways/ddblock_static/program) != *libddblock* ]]
}

# all_work CHECK: the programs and the tool use the table, and each build of stores.c passes the check.
all_work() {
    local way
    for way in pkg-config pkg-config-static ddblock ddblock_static; do
        locks_and_verifies ways/$way/program
        "$1" ways/$way/stores
    done
    [ "$(prefix/bin/ddblock run --table "$TABLE" tool -- printenv DDBLOCK_FENCING_TOKEN)" = 1 ]
}

requirements() {
    pkg-config --print-requires-private ddblock | cut -d ' ' -f 1 | xargs
}

tool_lacks_lock_files() {
    run -0 prefix/bin/ddblock --version --verbose
    [[ $output == *libcurl*OpenSSL* && $output != *SQLite* ]]
    run ! prefix/bin/ddblock run --file locks tool -- true
    [[ $output == *-DDDBLOCK_LOCK_FILES=ON* ]]
    run -78 prefix/bin/ddblock doctor --file locks
    [[ $output == *-DDDBLOCK_LOCK_FILES=ON* ]]
}

@test "with lock files" {
    install_with -DDDBLOCK_LOCK_FILES=ON
    [ "$(requirements)" = 'libcurl libssl libcrypto sqlite3' ]
    [[ $(needed prefix/lib/libddblock.so) == *libcurl*libcrypto*libsqlite3* ]]
    build_programs
    all_work has_lock_files
}

@test "without lock files" {
    hide_sqlite
    install_with -DDDBLOCK_LOCK_FILES=OFF
    [ "$(requirements)" = 'libcurl libssl libcrypto' ]
    [[ $(needed prefix/lib/libddblock.so) != *sqlite* ]]
    build_programs -DPKG_CONFIG_EXECUTABLE=absent
    all_work lacks_lock_files
    tool_lacks_lock_files

    # The shared library needs no development files of the others.
    sed -i 's/ ddblock_static)/)/' CMakeLists.txt
    cmake -G Ninja -B bare-build -DCMAKE_PREFIX_PATH="$PWD/prefix" -DCMAKE_DISABLE_FIND_PACKAGE_{CURL,OpenSSL}=ON
    cmake --build bare-build
}
