# portable_wheels.bash - checks the wheels for macOS and Windows, which cannot run here, with LLVM's tools.

# unpack_wheel DIST PLATFORM: into the case's directory. It has the package and no tool, and requires nothing.
unpack_wheel() {
    cd "$BATS_TEST_TMPDIR" || return
    python3 -m zipfile --extract "$1"/ddblock-*-py3-none-"$2".whl .
    [ "$(echo *)" = "ddblock $(echo ddblock-*.dist-info)" ]
    diff <(cd ddblock && ls -- *.py py.typed) <(cd "$ROOT/bindings/python/ddblock" && ls -- *.py py.typed)
    grep -x "Tag: py3-none-$2" ddblock-*.dist-info/WHEEL
    run ! grep ^Requires-Dist ddblock-*.dist-info/METADATA
}

# has_licenses EXPRESSION TEXT…: the wheel declares that, and has these files of the Zig that built it, and ours.
has_licenses() {
    local zig=("$ROOT"/build/venv/wheel/lib/python3*/site-packages/ziglang)
    local info=(ddblock-*.dist-info)
    grep -x "License-Expression: $1" "${info[0]}/METADATA"
    diff <(sed -n 's/^License-File: //p' "${info[0]}/METADATA" | sort) <(find "${info[0]}/licenses" -type f -printf '%P\n' | sort)
    diff <(find "${info[0]}/licenses" -type f -exec sha256sum {} + | cut -d ' ' -f 1 | sort) \
        <(cd "${zig[0]}" && sha256sum "$ROOT/LICENSE" "${@:2}" | cut -d ' ' -f 1 | sort)
}

# exports_our_names NAME…: standard input has every function that the package loads, and these names of the linker or
# the runtime. All the others are ours.
exports_our_names() {
    sort >exported
    diff <(grep -v ^ddblock_ exported) <(printf '%s\n' "$@" | sort)
    grep -ohP '^ *"\Kddblock_\w+(?=": \()|_Question\(\("\K\w+' ddblock/{_native,_courier}.py | sort -u >loaded
    [ "$(wc -l <loaded)" -gt 60 ]
    diff /dev/null <(comm -23 loaded exported)
}

# is_for_macos DIST ARCHITECTURE
is_for_macos() {
    local library=ddblock/libddblock.so
    unpack_wheel "$1" "macosx_11_0_$2"
    has_licenses MIT LICENSE
    llvm-objdump --macho --private-headers $library >headers
    grep -iE "^MH_MAGIC_64 +$2 .* DYLIB .*NOUNDEFS" headers
    grep -x ' *minos 11.0' headers
    [ "$2" != arm64 ] || grep LC_CODE_SIGNATURE headers # Apple silicon loads nothing without one.
    [ "$(awk '$1 == "name" { print $2 }' headers | xargs)" = '/usr/lib/dyld libddblock.so /usr/lib/libSystem.B.dylib' ]
    # A signature and a longer name need space between the load commands, which follow 32 bytes, and the first section.
    [ "$(awk '/^MH_MAGIC_64/ { end = 32 + $7 } $1 == "offset" { print $2 - end; exit }' headers)" -ge 2048 ]
    # Each import is bound to the system's library, and none is left to be looked up when it is loaded.
    llvm-nm --format=darwin --undefined-only $library >imported
    grep -q '_pthread_create (from libSystem)$' imported
    run -1 grep -v '(from libSystem)$' imported
    run -1 grep -wE '_(socket|connect|getaddrinfo|fork|posix_spawn|dlopen)' imported # Python has the network.
    llvm-nm --extern-only --defined-only --format=just-symbols $library | sed 's/^_//' >names
    exports_our_names __dso_handle _mh_dylib_header <names
}

# is_for_windows DIST
is_for_windows() {
    local library=ddblock/libddblock.pyd
    unpack_wheel "$1" win_amd64
    has_licenses 'MIT AND ZPL-2.1' LICENSE lib/libc/mingw/COPYING
    llvm-readobj --file-headers $library >headers
    [ "$(grep -cE 'MACHINE_AMD64|IMAGE_FILE_DLL|_(DYNAMIC_BASE|NX_COMPAT)' headers)" -eq 4 ]
    # Every Windows 10 has these libraries. The names with "crt" are those of its C library.
    llvm-readobj --coff-imports $library >imported
    diff <(sed -n 's/^ *Name: //p' imported | grep -v '^api-ms-win-crt-' | sort -f) <(printf '%s.dll\n' bcrypt KERNEL32 WS2_32)
    grep -q __stdio_common_vsprintf imported # MinGW's own printf has parts under other licences.
    run -1 grep -wE 'socket|connect|getaddrinfo|CreateProcess[AW]|LoadLibrary[AW]' imported
    llvm-readobj --coff-exports $library | sed -n 's/^ *Name: \(.\)/\1/p' >names
    exports_our_names _CRT_INIT __mingw_module_is_dll atexit pcinit <names
}
