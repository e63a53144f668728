#!/usr/bin/env bash
# abi.sh - compares the library's binary interface with the record in src/ddblock.abi, and with the last release's.
#
#     test/docs/abi.sh             fails if the library differs from the record, or has the wrong soname
#     test/docs/abi.sh --write     writes the record, unless the library has the wrong soname
#     test/docs/abi.sh --built …   does not build first
#
# The soname must differ from the last release's if a layout has changed since then, and only then. Removing a function
# or changing its type counts as such a change, but adding one does not. In a clone that lacks the last release, only
# the record is compared, and it cannot be written.
#
# It uses abidw and abidiff of libabigail, which read the debugging data of the release build, and so do not see the
# values of macros. The record is the same with every compiler, and is for a 64-bit system. If they cannot compare the
# two, it says so and exits with 77.
set -euo pipefail
CDPATH='' cd "$(dirname "$0")/../.."
. scripts/lib/lib.sh

LIBRARY=build/release/src/libddblock.so
RECORD=src/ddblock.abi

built=false write=false
while [ $# -gt 0 ]; do
    case $1 in
    --built) built=true ;;
    --write) write=true ;;
    *) die "unknown argument: $1" ;;
    esac
    shift
done
if ! $built; then
    # shellcheck disable=SC2046
    install_packages $(missing_for_build; has_command abidw || echo abigail-tools) >&2
    build release ddblock >&2
fi
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT

describe() {
    abidw --short-locs --headers-dir include --drop-private-types --exported-interfaces-only --type-id-style hash \
        --no-architecture --no-corpus-path --no-comp-dir-path --no-show-locs --no-elf-needed \
        --no-parameter-names --no-write-default-sizes "$1"
}

soname() {
    grep -m 1 -o "soname='[^']*'" "$1"
}

cannot_judge() {
    echo "SKIPPED the binary interface, so nothing was compared: $*" >&2
    exit 77
}

format() {
    sed -n "1s/.* version='\([0-9]*\).*/\1/p" "$1"
}

# compare RECORD OPTION…: fails if the library differs. The lowest bit of the status is for abidiff's own errors
# (abidiff(1), "Return values").
compare() {
    local status=0
    [ "$(format "$1")" = "$(format "$dir/now")" ] || cannot_judge "the record needs libabigail $(format "$1")"
    abidiff "${@:2}" "$1" "$dir/now" || status=$?
    ((status % 2 == 0 && status < 16)) || cannot_judge "abidiff failed with status $status"
    return "$status"
}

# check_soname RECORD: ends the script unless the library's soname is right, given that record of a release.
check_soname() {
    local breaks=false
    compare "$1" --no-added-syms --ignore-soname >"$dir/changes" || breaks=true
    if [ "$(soname "$1")" != "$(soname "$dir/now")" ]; then
        $breaks || die 'no layout has changed since the last release, so the library must keep its soname'
    elif $breaks; then
        cat "$dir/changes"
        die 'this breaks programs that were built with the last release: undo it, or raise the soname (.github/EXTENDING.md)'
    fi
}

has_command abidw || cannot_judge 'libabigail is not installed'
describe "$LIBRARY" >"$dir/now"
if git show "$(last_release):$RECORD" >"$dir/released" 2>/dev/null; then
    check_soname "$dir/released"
elif $write; then
    die 'this clone lacks the last release, which decides about the soname: git fetch --unshallow gets it'
fi
if $write; then
    cp "$dir/now" "$RECORD"
else
    compare "$RECORD" || die 'the record is out of date: test/docs/abi.sh --write updates it'
fi
