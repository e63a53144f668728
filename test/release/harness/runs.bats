#!/usr/bin/env bats
# runs.bats - the workflows name the same parts as .ci/run, so that none is left out unnoticed.

load ../../support/common

# parts_of CHANGE|RELEASE
parts_of() {
    sed -n "s/^$1_PARTS=(\(.*\))$/\1/p" "$ROOT/.ci/run" | grep .
}

# jobs_of WORKFLOW
jobs_of() {
    sed -n "s/.*'\[\(\".*\"\)\]'.*/\1/p" "$ROOT/.github/workflows/$1.yml" | tr -d '",'
}

@test "each part has a job on GitHub" {
    local change release
    change=$(parts_of CHANGE)
    release=$(parts_of RELEASE)
    [ "$(jobs_of ci)" = "$change" ]
    [ "$(jobs_of release-run)" = "$release" ]
}

@test "the workflow for macOS and Windows finds the first program of the guide for Node.js" {
    local command
    command=$(sed -n 's/ >first.mjs$//p' "$ROOT/.github/workflows/portable.yml")
    cd "$ROOT/test/support" # as deep as the workflow's directory
    run -0 bash -c "$command"
    [[ $output == 'import '*createTable*'console.log("token"'*'});' ]]
}

@test "a misspelt part is refused" {
    run -1 "$ROOT/.ci/run" sanitised
    [[ $output == *'The parts are: '*sanitized* ]]
}
