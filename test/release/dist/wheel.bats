#!/usr/bin/env bats
# wheel.bats - the wheel that scripts/release builds installs without a compiler, and needs no library but glibc.

load ../install/python

setup() {
    WHEEL=$(echo "$ROOT"/dist/*linux*"$(uname -m)".whl)
    [ -e "$WHEEL" ] || skip 'scripts/release has not built it'
    TOOLS=$ROOT/build/venv/wheel/bin
    python_setup
}

teardown() {
    stop_front
}

# As for a Lambda function.
install_in_directory() {
    "$ROOT/build/venv/backend/bin/pip" install --no-index --target function --platform "manylinux2014_$(uname -m)" \
        --only-binary :all: "$WHEEL"
}

@test "pip installs it, and the examples run" {
    python3 -m venv venv
    venv/bin/pip install --no-index "$WHEEL"
    examples_run venv/bin
}

@test "pipx installs the tool" {
    PIPX_HOME=$PWD/pipx PIPX_BIN_DIR=$PWD/bin PIPX_MAN_DIR=$PWD/man "$TOOLS/pipx" install "$WHEEL"
    [ "$(bin/ddblock run --file ./locks hello -- printenv DDBLOCK_FENCING_TOKEN)" = 1 ]
}

@test "it needs only glibc 2.17, and exports only our names" {
    "$TOOLS/auditwheel" show "$WHEEL" | tr '\n' ' ' | grep -E 'platform +tag: +"manylinux_2_17_'
    install_in_directory
    nm --dynamic --defined-only function/ddblock/libddblock.so | grep ' ddblock_acquire'
    run ! grep -E 'curl|ssl|crypto|sqlite' <(readelf --dynamic function/ddblock/libddblock.so function/bin/ddblock)
    run ! grep -v ' ddblock_' <(nm --dynamic --defined-only function/ddblock/libddblock.so)
}

@test "the wheel of the other architecture says what is wrong" {
    local other
    other=$([ "$(uname -m)" = x86_64 ] && echo aarch64 || echo x86_64)
    [ -e "${WHEEL//$(uname -m)/$other}" ] || skip "scripts/release has not built it"
    unzip -q "${WHEEL//$(uname -m)/$other}" -d function
    PYTHONPATH=function run -1 python3 -c 'import ddblock'
    [[ $output == *"Is this the wheel for $(uname -m)?" ]]
}

@test "it carries and declares the licences of what is linked in" {
    install_in_directory
    function/bin/ddblock --licenses | grep -c 'Zig contributors'
    cd function/ddblock-*.dist-info/licenses
    grep -q 'the ddblock authors' LICENSE
    grep -q 'Apache License' openssl/LICENSE.txt
    grep -q 'Daniel Stenberg' curl/COPYING
    grep -q 'Zig contributors' zig/LICENSE
    [ -s sqlite3/LICENSE.md ]
    [ -s glibc/LICENSES ]
    grep -q 'permission to link' glibc/NOTICE
    grep '^License-Expression: MIT AND Apache-2.0 AND curl ' ../METADATA
    diff <(sed -n 's/^License-File: //p' ../METADATA | sort) <(find . -type f -printf '%P\n' | sort)
}

@test "its OpenSSL and SQLite work beside those of the interpreter" {
    install_in_directory
    make_certificate good IP:127.0.0.1 1
    start_front "{\"$AWS_ACCESS_KEY_ID\": {\"secret\": \"$AWS_SECRET_ACCESS_KEY\"}}" "$BATS_TEST_TMPDIR/good.pem"
    function/bin/ddblock table create --endpoint "https://127.0.0.1:$front_port" --ca-file good.crt "wheel_$$"
    PYTHONPATH=function python3 - "$front_port" "wheel_$$" <<'END'
import socket, sqlite3, ssl, sys
import ddblock

port = int(sys.argv[1])
table = ddblock.dynamodb(sys.argv[2], endpoint=f"https://127.0.0.1:{port}", ca_file="good.crt")
with table.lock("a") as remote, ddblock.file("locks").lock("a") as local:
    context = ssl.create_default_context(cafile="good.crt")
    context.wrap_socket(socket.create_connection(("127.0.0.1", port)), server_hostname="127.0.0.1").close()
    sqlite3.connect("other").execute("CREATE TABLE t (x)")
    assert (remote.token, local.token) == (1, 1)
assert "libcurl" not in open("/proc/self/maps").read()
END
    [ "$(tell_front verified)" -ge 3 ] # the table, the acquisition and the release
}
