#!/usr/bin/env bats
# names.bats - Windows and macOS can store every file of the project. Git for Windows checks out nothing if it cannot.

load ../../support/common

# Reads paths that end in NUL, and prints those that cannot be stored.
#
# Windows has reserved characters and names, and drops a full stop or space at the end
# (https://learn.microsoft.com/en-us/windows/win32/fileio/naming-a-file, and is_valid_win32_path() in git's
# compat/mingw.c). Both systems ignore case, also that of directories. macOS also ignores how an accent is encoded, so
# we keep to ASCII.
unstorable() {
    LC_ALL=C tr '\n\0' '?\n' | LC_ALL=C awk -F / '{
        path = ""
        for (i = 1; i <= NF; i++) {
            path = path "/" $i
            key = tolower(path)
            if (!(key in spelling)) spelling[key] = path
            if (spelling[key] != path || $i ~ /[^ -~]|[<>:"\\|?*]|[. ]$/ ||
                tolower($i) ~ /^(aux|con|conin\$|conout\$|nul|prn|com[0-9]|lpt[0-9]) *(\.|$)/) {
                print
                next
            }
        }
    }'
}

check() {
    printf '%s\0' "$@" | unstorable
}

@test "Windows and macOS can store every file" {
    git -C "$ROOT" ls-files --error-unmatch test/release/harness/names.bats >/dev/null || skip 'this is not a clone'
    run -0 unstorable < <(git -C "$ROOT" ls-files -z)
    echo "Rename these files: $output"
    [ -z "$output" ]
}

@test "reserved names and characters are found" {
    local name
    for name in nul a/NUL aux.c con/a 'prn .txt' com1.tar.gz LPT9 'conin$' 'conout$' a. 'a /b' \
        'a<' 'a>' a:b 'a"' 'a\b' 'a|' 'a?' 'a*' $'a\t' $'a\nb' é; do
        run -0 check good "$name"
        [ "$output" = "${name/$'\n'/?}" ]
    done
    run -0 check nul-byte null.c a.nul auxiliary/com10 .ci/run 'a b'
    [ -z "$output" ]
}

@test "files and directories that differ only in case are found" {
    run -0 check README.md docs/a docs/b other/A readme.md Docs/c OTHER
    [ "$output" = $'readme.md\nDocs/c\nOTHER' ]
}
