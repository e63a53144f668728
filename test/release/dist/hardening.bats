#!/usr/bin/env bats
# hardening.bats - the released programs have the usual protection, also in the libraries that are linked in.

load ../../cli/helpers

@test "each tool is position-independent, and asks for read-only relocations and a stack that cannot be executed" {
    local wheel tool
    cd "$BATS_TEST_TMPDIR"
    for wheel in "$ROOT"/dist/*linux*.whl; do
        unzip -q "$wheel" '*/scripts/ddblock' -d "${wheel##*/}"
    done
    for tool in "$ROOT"/dist/ddblock-linux-* ./*/*/scripts/ddblock; do
        run -0 readelf --wide --program-headers --dynamic "$tool"
        [[ $output == *'file type is DYN'*GNU_RELRO*NOW* ]]
        grep 'GNU_STACK.* RW ' <<<"$output"
    done
}

# has_read_only_relocations TOOL [QEMU]: the first and the last whole page of GNU_RELRO are read-only while the tool
# holds a lock. The tool forbids ptrace, so reading its maps needs CAP_SYS_PTRACE. QEMU protects its pages as the
# program asks.
has_read_only_relocations() {
    local as_root=() start size base address range mode modes=
    has_capability SYS_PTRACE || as_root=(unshare --map-root-user)
    cd "$BATS_TEST_TMPDIR"
    "${as_root[@]}" "${@:2}" "$1" run --file locks lock -- sh -c 'cat /proc/$PPID/maps' | grep -F "${1##*/}" | tee maps
    read -r start size < <(readelf --wide --program-headers "$1" | awk '$1 == "GNU_RELRO" { print $3, $6 }')
    IFS=- read -r base _ <maps
    for address in $((0x$base + start)) $((0x$base + start + size - $(getconf PAGESIZE))); do
        while read -r range mode _; do
            ((address < 0x${range%-*} || address >= 0x${range#*-})) || modes+=" $mode"
        done <maps
    done
    [ "$modes" = ' r--p r--p' ]
}

# try_single_file ARCHITECTURE MACHINE
try_single_file() {
    local qemu=()
    [ "$2" = "$(uname -m)" ] || qemu=("$ROOT/build/roots/$1/qemu/usr/bin/qemu-$2-static")
    [ -x "$ROOT/dist/ddblock-linux-$2" ] || skip 'scripts/release has not built it'
    [ ${#qemu[@]} -eq 0 ] || [ -x "${qemu[0]}" ] || skip "scripts/release --try has not unpacked QEMU for $1"
    has_read_only_relocations "$ROOT/dist/ddblock-linux-$2" "${qemu[@]}"
}

@test "the single file for amd64 runs with read-only relocations" {
    try_single_file amd64 x86_64
}

@test "the single file for arm64 runs with read-only relocations" {
    try_single_file arm64 aarch64
}

@test "each static library has the stack protector" {
    local library
    for library in "$ROOT"/build/{musl,glibc}/*/root/lib/lib{ssl,crypto,curl,sqlite3}.a; do
        readelf --wide --symbols "$library" | grep -q 'UND __stack_chk_fail'
    done
}
