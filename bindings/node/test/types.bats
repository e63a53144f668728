#!/usr/bin/env bats
# types.bats - TypeScript accepts the programs that use the package for Node.js.

load ../../../test/support/common

# Checking the declarations themselves, with those of the SDKs, takes several times as long: node_tools.bats does that.
@test "programs that use its types" {
    cd "$ROOT/bindings/node/test"
    node node_modules/typescript/bin/tsc --project tsconfig.json --skipLibCheck
}
