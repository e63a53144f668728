# helpers.bash - what the tests of the documents share: no configuration but what a test sets.

load "${BASH_SOURCE[0]%/*}/../support/common"

WAIT_LIMIT_S=60 # the manual has real leases

without_configuration() {
    use_home "$BATS_TEST_TMPDIR"
    cd "$BATS_TEST_TMPDIR" || exit
}

# Tables of the test's own on the main emulator: it keeps them apart by access key. These are the README's three
# variables. A test adds a region only where its page does.
use_own_account() {
    need_emulator
    unset AWS_REGION
    export AWS_ENDPOINT_URL_DYNAMODB=$DDBLOCK_TEST_DYNAMODB_ENDPOINT
    export AWS_ACCESS_KEY_ID="DOCS${BATS_TEST_NUMBER}X$$X$RANDOM" AWS_SECRET_ACCESS_KEY=made-up
}

free_port() {
    node -e 'net.createServer().listen(0, "127.0.0.1", function () { console.log(String(this.address().port)); this.close(); })'
}

# Starts the manual's emulator on a free $port, with its process id in $emulator. The teardown must call stop_emulator.
start_emulator() {
    need_emulator # so it is installed
    port=$(free_port)
    env --default-signal=INT "$ROOT/scripts/emulator" "$port" >emulator.log 3>&- &
    emulator=$!
    wait_until grep -q '^export' emulator.log
}

stop_emulator() {
    ! kill "${emulator-}" 2>/dev/null || wait "$emulator"
}

# Replaces the manual's port with $port.
with_port() {
    sed "s/\b8000\b/$port/"
}

# Installs the library for a whole suite, with the build that exists. Naming the component keeps CMake from replacing
# the user's install_manifest.txt.
install_library() {
    [ -e "$DDBLOCK_RELEASE" ] || return 0
    export HOME=$BATS_FILE_TMPDIR
    cd "$ROOT" || exit
    eval "$(block docs/install.md 'export PKG_CONFIG_PATH' | sed 's/^\$ //; s/--prefix/--component Unspecified &/')" >/dev/null
}

# The tool, in PATH.
install_tool() {
    mkdir -p bin
    cp "$DDBLOCK" bin/ddblock
    PATH=$PWD/bin:$PATH
}

# block FILE PATTERN [LANGUAGE]: the first fenced block of that language in which a line is like that.
block() {
    awk -v fence="\`\`\`${3:-}" -v pattern="$2" '
        !inside && $0 == fence { inside = 1; text = ""; found = 0; next }
        !inside && /^```/ { inside = 2; next }
        /^```$/ { if (inside == 1 && found) { printf "%s", text; exit } inside = 0; next }
        inside == 1 { text = text $0 "\n"; if ($0 ~ pattern) found = 1 }' "$ROOT/$1"
}

# sessions FILE: its blocks without a language, which show commands and what they print.
sessions() {
    awk '/^```/ { shown = !inside && $0 == "```"; inside = !inside; next } shown' "$ROOT/$1"
}

# Replaces what differs from one run to the next: times, owners, and the slot that a command gets.
alike() {
    sed -E 's/[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9:.]+Z/TIME/; s/[0-9]+ m?s\b/DURATION/g
            s/ddblock@[0-9.]+_[^]]*]/OWNER/; s/by [^ @]+@[^ ]+]/by SHORT_OWNER/
            s/^worker [123]$/worker N/; s/ 36[56]d / YEAR /; s/  +/ /g'
}

# session: what the terminal would show after typing the lines of standard input that begin with "$ ". It leaves out
# what the tool reports only because the machine is busy and the emulator slow. A command that fails adds a line
# that no page may show.
session() {
    local line
    while IFS= read -r line; do
        [ "${line:0:2}" = '$ ' ] || continue
        printf '%s\n' "$line"
        bash -c "${line:2}" 2>&1 </dev/null || echo "(the command failed with status $?)"
    done | sed -E '/^ddblock: waiting for .*: no answer for /d
                   s/^note: connection: a request takes .*/table tenant-locks is as it should be/'
}

# does_what_it_shows: types the session on standard input, and compares.
does_what_it_shows() {
    local text
    text=$(cat)
    [ -n "$text" ]
    diff <(alike <<<"$text") <(session <<<"$text" | alike)
}
