# node.bash - what the suites that use the package for Node.js share.

load "${BASH_SOURCE[0]%/*}/../../support/common"

# node_setup [BUILD]: skips where there is nothing to test with. By default, the package is that of the tool's build.
node_setup() {
    need_emulator
    [ -e "$ROOT/bindings/node/test/node_modules/.package-lock.json" ] ||
        skip "the npm packages of bindings/node/test are not installed"
    DDBLOCK_NODE_PACKAGE=$(realpath -m "${1:-$BUILD}/bindings/node")
    export DDBLOCK_NODE_PACKAGE
}

# with_addon COMMAND…: runs a command that loads the addon. In a build with AddressSanitizer, its library has to be
# loaded first. Leaks are not looked for, since Node.js has its own.
with_addon() {
    LD_PRELOAD=$(ldd "$DDBLOCK_NODE_PACKAGE/build/ddblock.node" | awk '/libasan/ { print $3 }') \
        ASAN_OPTIONS=detect_leaks=0 "$@"
}
