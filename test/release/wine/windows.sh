#!/usr/bin/env bash
# windows.sh - runs a program for Windows in the Wine that test/release/wine/wine.sh has set up, with Python, Node.js and OpenSSL in its PATH.
#
#     test/release/wine/windows.sh PROGRAM [ARGUMENT…]
#
# Its output, with its errors, comes out with Linux's line ends. WINEPATH goes before that PATH.
set -euo pipefail
directory=$(realpath "${0%/*}/../../../build/wine")

export WINEPREFIX=$directory/prefix WINEARCH=win64 WINEDEBUG=-all AWS_EC2_METADATA_DISABLED=true
export WINEDLLOVERRIDES='mscoree,mshtml=;winemenubuilder.exe,winedbg.exe=d' # no downloads, menus or debugger
programs=Z:${directory//\//\\}\\windows
export WINEPATH="${WINEPATH:+$WINEPATH;}$programs;$programs\\Library\\bin"

# Debian's Wine 8 has no preloader to reserve the fixed addresses of Windows. With a random memory layout, a program now
# and then fails to start ("failed to map the shared user data"). Children inherit this setting (personality(2)).
wine=(setarch "$(uname -m)" --addr-no-randomize wine)

# Under Wine 8, Python cannot write to a file of Linux (WinError 6), and Node.js cannot write to a pipe (EBADF). Wine's
# services would keep a pipe open too, if they started with this program.
if [[ ${1##*/} == python* ]]; then
    "${wine[@]}" cmd /c exit </dev/null >/dev/null 2>&1
    true | "${wine[@]}" "$@" 2>&1 | sed --unbuffered 's/\r$//'
else
    output=$(mktemp)
    trap 'sed "s/\r$//" "$output"; rm "$output"' EXIT
    "${wine[@]}" "$@" </dev/null >"$output" 2>&1
fi
