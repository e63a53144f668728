# helpers.bash - what the suites of a release's files share.

load "${BASH_SOURCE[0]%/*}/../../cli/aws/front"

# use_https_table: creates $TABLE behind a front with the certificate good.crt. The emulator has separate tables for
# the front, so every request must go through it.
use_https_table() {
    TABLE=release_$$_$RANDOM
    use_dynamodb
    make_certificate good IP:127.0.0.1 1
    start_front '{"test": {"secret": "test"}}' "$BATS_TEST_TMPDIR/good.pem"
    PLACE=(--endpoint "https://127.0.0.1:$front_port" --ca-file "$BATS_TEST_TMPDIR/good.crt" --table "$TABLE")
    "$DDBLOCK" table create "${PLACE[@]:0:4}" "$TABLE"
}

# example_runs FILE INTERPRETER: that program of examples/ prints its token over HTTPS, and refuses
# a certificate from another CA or for another host. A lock file would not do, since it makes no use of TLS.
example_runs() {
    [ -n "${front_pid-}" ] || use_https_table
    make_certificate other IP:127.0.0.1 1
    sed "s/\"locks\"/\"$TABLE\"/" "$ROOT/examples/$1" >"$1"
    run -0 trusting good 127.0.0.1 "$2" "$1"
    [[ $output == 'token '[1-9] ]]
    sed -Ei 's/(waitMs: |timeout=)[0-9]+/\10/' "$1" # it would try again until its wait ends
    run -1 trusting other 127.0.0.1 "$2" "$1"
    [[ $output == *certificate* ]]
    run -1 trusting good localhost "$2" "$1"
    [[ $output == *certificate* ]]
}

# trusting CERTIFICATE HOST COMMAND…: runs a command that reaches the front by this name.
trusting() {
    AWS_CA_BUNDLE=$BATS_TEST_TMPDIR/$1.crt AWS_ENDPOINT_URL=https://$2:$front_port "${@:3}"
}

# commits_over_https FILE INTERPRETER: runs a copy of that program of test/release/dist, beside the installed package.
commits_over_https() {
    cp "$ROOT/test/release/dist/$1" .
    run -0 trusting good 127.0.0.1 "$2" "$1" "$TABLE" "receipt-$RANDOM-$RANDOM"
    [ "$output" = $'applied\nConditionalCheckFailed 00ff\nlost' ]
}

# python_takes_a_lock INTERPRETER: in a file, and on a table, where it also commits.
python_takes_a_lock() {
    "$1" -c 'import ddblock; ddblock.file("locks").lock("a").acquire().release()'
    example_runs first_lock.py "$1"
    commits_over_https commit.py "$1"
}

node_takes_a_lock() {
    node -e 'const { FailOpen, fileStore } = require("ddblock");
        new FailOpen({ store: fileStore("locks"), leaseDurationMs: 6e4 }).withLock("a", lock => console.log(`${lock.fencingToken}`))' | grep '^[1-9]'
    example_runs first_lock.mjs node
    commits_over_https commit.mjs node
}

# unpack_npm_package PACKAGE@VERSION DIRECTORY
unpack_npm_package() {
    local archive
    archive=$(npm pack --silent "$1")
    mkdir "$2"
    tar -xzf "$archive" -C "$2" --strip-components 1
    rm "$archive"
}

# use_node VERSION NPM_VERSION: puts that build from nodejs.org first in PATH, with that npm.
use_node() {
    local directory=$BATS_TEST_TMPDIR/node
    unpack_npm_package "node-linux-$(node -p process.arch)@$1" "$directory"
    unpack_npm_package "npm@$2" "$directory/npm"
    ln -s ../npm/bin/npm-cli.js "$directory/bin/npm"
    PATH=$directory/bin:$PATH
    echo "# npm $(npm --version), Node.js $(node --version) with OpenSSL $(node -p process.versions.openssl)" >&3
}
