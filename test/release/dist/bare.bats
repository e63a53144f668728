#!/usr/bin/env bats
# bare.bats - each file installs in a root directory without a compiler, libcurl or SQLite, and takes a lock over HTTPS,
# wherever the system keeps its CA certificates. The other architecture runs under QEMU. "scripts/release --try" makes
# the root directories.

load helpers

DIST=$ROOT/dist
DDBLOCK=$DIST/ddblock-linux-$(uname -m)

# Those of Debian, of Red Hat and Amazon Linux, and of Alpine.
BUNDLES=(etc/ssl/certs/ca-certificates.crt etc/pki/tls/certs/ca-bundle.crt etc/ssl/cert.pem)

setup() {
    [ -x "$DDBLOCK" ] || skip 'scripts/release has built nothing'
    use_https_table
}

teardown() {
    stop_front
}

# use_root ARCHITECTURE [python|node]: a copy of that root directory, or an empty one, in $NEW_ROOT.
use_root() {
    local roots=$ROOT/build/roots/$1
    [ -e "$roots/done" ] || skip "scripts/release --try has made no root directories for $1"
    MACHINE=$([ "$1" = amd64 ] && echo x86_64 || echo aarch64)
    NEW_ROOT=$BATS_TEST_TMPDIR/root
    [ -z "${2-}" ] || cp -a "$roots/$2/root" "$NEW_ROOT"
    mkdir -p "$NEW_ROOT"/{dev,tmp,home}
    : >"$NEW_ROOT/dev/null" # for npm's children. Only root could make the device
    rm -rf "$NEW_ROOT"/etc/ssl
    [ -z "$(find "$NEW_ROOT" -name cc1 -o -name 'libcurl*' -o -name 'libsqlite3.*')" ]
    EMULATOR=()
    if [ "$MACHINE" != "$(uname -m)" ]; then
        cp "$roots/qemu/usr/bin/qemu-$MACHINE-static" "$NEW_ROOT/qemu"
        EMULATOR=(/qemu)
    fi
    VARIABLES=()
}

# inside COMMAND…
inside() {
    local as_root=()
    has_capability SYS_ADMIN || as_root=(--map-root-user)
    env -i PATH="$PATH:/usr/bin" HOME=/home AWS_ACCESS_KEY_ID=test AWS_SECRET_ACCESS_KEY=test AWS_REGION=us-east-1 \
        AWS_ENDPOINT_URL="https://127.0.0.1:$front_port" TABLE="$TABLE" "${VARIABLES[@]}" \
        unshare "${as_root[@]}" --root="$NEW_ROOT" --wd=/home "${EMULATOR[@]}" "$@"
}

# installs COMMAND…: and says how long that took.
installs() {
    local began=$SECONDS
    inside "$@"
    echo "# installed in $((SECONDS - began)) s" >&3
}

# takes_locks COMMAND…: which acquires and releases the lock "bare", and does not wait.
takes_locks() {
    local bundle
    run ! inside "$@"
    if [ "$1" = /usr/bin/node ]; then # it has its own roots, which have not signed our certificate
        [[ $output == *"checked against the CAs in the runtime's list"*NODE_EXTRA_CA_CERTS* ]]
    else
        [[ $output == *"there are no CA certificates in /etc/ssl/certs/ca-certificates.crt"*SSL_CERT_FILE* ]]
    fi
    for bundle in "${BUNDLES[@]}" own.pem; do
        [ "$bundle" != own.pem ] || VARIABLES+=(SSL_CERT_FILE=/own.pem)
        install -D "$BATS_TEST_TMPDIR/good.crt" "$NEW_ROOT/$bundle"
        inside "$@"
        rm "$NEW_ROOT/$bundle"
    done
    "$DDBLOCK" show "${PLACE[@]}" --json bare | grep '"state":"free".*"token":4,'
}

# The command is a program of this machine, which QEMU leaves to the kernel.
try_tool() {
    use_root "$1"
    cp "$DIST/ddblock-linux-$MACHINE" "$NEW_ROOT/ddblock"
    cp "$DDBLOCK" "$NEW_ROOT/command"
    takes_locks /ddblock run --table "$TABLE" --no-wait bare -- /command --version
}

try_wheel() {
    local pip wheel
    use_root "$1" python
    cp "$DIST"/*linux*"$MACHINE".whl "$NEW_ROOT/tmp"
    pip=$(cd "$NEW_ROOT" && echo usr/share/python-wheels/pip-*.whl)
    wheel=$(cd "$NEW_ROOT" && echo tmp/*.whl)
    installs /usr/bin/python3 "/$pip/pip" install --no-index --target /home "/$wheel"
    takes_locks /usr/bin/python3 -c '
import ddblock, os
with ddblock.file("locks").lock("a"), ddblock.dynamodb(os.environ["TABLE"]).lock("bare", timeout=0):
    pass'
}

node_takes_locks() {
    takes_locks /usr/bin/node -e '
        const { FailOpen, fileStore } = require("ddblock");
        const table = new FailOpen({ dynamodb: {}, lockTable: process.env.TABLE, partitionKey: "id", leaseDurationMs: 6e4 });
        const file = new FailOpen({ store: fileStore("locks"), leaseDurationMs: 6e4 });
        file.withLock("a", () => table.withLock("bare", { waitMs: 0 }, () => {}));'
}

# Under QEMU, npm cannot start the shell that runs install scripts.
try_npm() {
    use_root "$1" node
    cp "$DIST"/ddblock-*.tgz "$NEW_ROOT/tmp/ddblock.tgz"
    installs /usr/bin/node /npm/bin/npm-cli.js install --offline --no-audit --no-fund ${EMULATOR:+--ignore-scripts} /tmp/ddblock.tgz
    node_takes_locks
}

try_layer() {
    use_root "$1" node
    unzip -q "$DIST/ddblock-lambda-node-$MACHINE.zip" -d "$NEW_ROOT/opt"
    VARIABLES=(NODE_PATH=/opt/nodejs/node_modules)
    node_takes_locks
}

@test "the tool on x86-64" { try_tool amd64; }
@test "the tool on arm64" { try_tool arm64; }
@test "the wheel on x86-64" { try_wheel amd64; }
@test "the wheel on arm64" { try_wheel arm64; }
@test "the npm package on x86-64" { try_npm amd64; }
@test "the npm package on arm64" { try_npm arm64; }
@test "the layer on x86-64" { try_layer amd64; }
@test "the layer on arm64" { try_layer arm64; }

@test "SHA256SUMS has every file" {
    cd "$DIST"
    sha256sum --check SHA256SUMS
    [ "$(wc -l <SHA256SUMS)" -eq "$(find . -type f ! -name SHA256SUMS | wc -l)" ]
}
