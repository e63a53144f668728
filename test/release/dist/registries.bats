#!/usr/bin/env bats
# registries.bats - the two commands of scripts/packaging/README.md name the right files, and their programs accept them. Nothing is
# uploaded: the cases take only the commands' arguments.

load helpers

setup() {
    [ -e "$ROOT/build/venv/twine" ] || skip '"scripts/release try" installs twine'
    cd "$BATS_TEST_TMPDIR" || exit
    mkdir build
    ln -s "$ROOT/dist" build/upload
}

# arguments_of COMMAND
arguments_of() {
    sed -n "s/^\$ .*$1 //p" "$ROOT/scripts/packaging/README.md"
}

@test "twine check --strict passes the source distribution and every wheel" {
    local wheels=("$ROOT"/dist/*.whl)
    # shellcheck disable=SC2046 # they include a pattern
    run -0 "$ROOT/build/venv/twine/bin/twine" check --strict $(arguments_of 'twine upload')
    [ "$(grep -c PASSED <<<"$output")" -eq $((${#wheels[@]} + 1)) ]
}

@test "npm would publish the package with its compiled addon" {
    run -0 npm publish --dry-run --offline --cache cache "$(arguments_of 'npm publish')"
    [[ $output == *"prebuilt/linux-$(node -p process.arch).node"* ]]
}
