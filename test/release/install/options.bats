#!/usr/bin/env bats
# options.bats - a project includes ddblock with DDBLOCK_LOCK_FILES=OFF, as docs/c/building.md says, and uses the system's
# libraries. It is built once; the other cases only link its libddblock.a in other ways.

load projects

setup_file() {
    cd "$BATS_FILE_TMPDIR"
    write_project 'set(CMAKE_LINK_LIBRARIES_ONLY_TARGETS ON)'
    printf '%s\n' 'add_executable(stores stores.c)' 'target_link_libraries(stores PRIVATE ddblock::ddblock)' >>CMakeLists.txt
    hide_sqlite
    cmake -G Ninja -B build -DPKG_CONFIG_EXECUTABLE=absent
    cmake --build build
    export PROJECT=$PWD ARCHIVE=$PWD/build/vendor/ddblock/src/libddblock.a
}

teardown() {
    stop_front
}

# link ARGUMENT…: links ./program with these libraries.
link() {
    cc "$PROJECT/program.c" -o program -I"$ROOT/include" "$ARCHIVE" "$@" -pthread
}

@test "the program names libcurl and OpenSSL but not SQLite, and takes a lock over HTTPS" {
    use_https_table
    [[ $(needed "$PROJECT/build/program") == *libcurl.so*libssl.so*libcrypto.so* ]]
    [[ $(needed "$PROJECT/build/program") != *sqlite* ]]
    locks_and_verifies "$PROJECT/build/program"
}

@test "every public function remains, and those for files name the option" {
    cd "$BATS_TEST_TMPDIR"
    diff <(nm -gj --defined-only "$ARCHIVE" | sort) \
        <(sed -n "s/.*<elf-symbol name='\([^']*\)'.*/\1/p" "$ROOT/src/ddblock.abi" | sort)
    lacks_lock_files "$PROJECT/build/stores"
}

# Debian's static OpenSSL has the version of its shared one.
@test "a static OpenSSL works beside a shared libcurl of its version, whether the program exports it or not" {
    use_https_table
    for flag in -pie -no-pie -rdynamic -Wl,--exclude-libs,ALL; do
        link $flag -lcurl -l:libssl.a -l:libcrypto.a
        locks_and_verifies ./program
    done
}

@test "a libcurl with GnuTLS verifies the server itself" {
    local gnutls
    gnutls=$(PATH=$PATH:/sbin ldconfig -p | awk '$1 == "libcurl-gnutls.so.4" { print $NF; exit }')
    [ -n "$gnutls" ] || skip 'no libcurl with GnuTLS'
    use_https_table
    link "$gnutls" -lssl -lcrypto
    locks_and_verifies ./program
}
