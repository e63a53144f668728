#!/usr/bin/env bats
# publishing.bats - the steps before a release, in a copy of the project: the repository's address, the packages'
# metadata and pages, and the release's notes.

load ../../cli/helpers

EXAMPLE=https://example.org/some-one/ddblock

setup() {
    git -C "$ROOT" rev-parse HEAD || skip 'no checkout of git'
    cd "$BATS_TEST_TMPDIR" || exit
    git -C "$ROOT" ls-files -z -- . ':!test' | tar -C "$ROOT" --null --files-from - -c | tar -x
    sed -i 's/<[^>]*@[^>]*>/<some.one@example.org>/' debian/{control,changelog}
    git init --quiet
    git add --all
    scripts/packaging/set-address "$EXAMPLE.git"
    . scripts/lib/lib.sh
    . scripts/packaging/packages.sh
}

# has_only_full_links FILE: and each link into the repository names a file that is there.
has_only_full_links() {
    local paths path
    run ! grep -E '\]\([^#):][^): ]*\)' "$1"
    paths=$(grep -o "]($EXAMPLE/\(blob\|raw\)/v$VERSION/[^)#]*" "$1" | sed "s,.*/v$VERSION/,,")
    [ -n "$paths" ]
    for path in $paths; do
        ls -d "$ROOT/$path"
    done
}

# The real texts come with the libraries' sources, and test/release/dist looks for them.
make_fake_licenses() {
    mkdir -p texts/{curl,openssl}
    touch texts/{curl/COPYING,openssl/LICENSE.txt}
}

# test/release/dist/downloads.bats runs the lines.
@test "the README and install.md lead to the released files, and the address can be changed again" {
    local page
    for page in README.md docs/install.md; do
        run ! grep -F 'published yet' "$page"
        [ "$(grep -cF "$EXAMPLE/releases/download/v$VERSION/" "$page")" -eq 4 ]
    done
    git add --all
    scripts/packaging/set-address https://example.net/moved/
    run ! git grep -F "$EXAMPLE"
    scripts/packaging/set-address "$EXAMPLE"
    git diff --exit-code
}

@test "the pages recommend the registries after the upload, until the next release is prepared" {
    local page
    git add --all
    run -1 grep -E '`(pip|npm) install ddblock`' README.md docs/install.md bindings/*/README.md
    [ "$(grep -lF '[the downloads]' bindings/*/README.md | wc -l)" -eq 2 ]
    scripts/packaging/set-address --registries
    scripts/packaging/set-address --registries
    run -1 grep -F '[the downloads]' bindings/*/README.md
    for page in README.md docs/install.md bindings/python/README.md; do
        [ "$(grep -cF '`pip install ddblock`' "$page")" -eq 1 ]
    done
    for page in README.md docs/install.md bindings/node/README.md; do
        [ "$(grep -cF '`npm install ddblock`' "$page")" -eq 1 ]
    done
    scripts/packaging/set-address "$EXAMPLE"
    git diff --exit-code
    sed -i '/^Homepage: /d' debian/control
    run -1 scripts/packaging/set-address --registries
    [[ $output == *'set the address first'* ]]
}

@test "a maintainer at .invalid is refused, except in older entries of the changelog" {
    local file
    echo "## [$VERSION] - 2030-01-02" >CHANGELOG.md
    sed -i '$s/example.org>/example.invalid>/' debian/changelog
    git add --all
    scripts/packaging/release-notes "v$VERSION" "$EXAMPLE"
    for file in debian/{control,changelog}; do
        sed -i 's/example.org>/example.invalid>/' "$file"
        run -1 scripts/packaging/release-notes "v$VERSION" "$EXAMPLE"
        [[ $output == *'name the maintainer'* ]]
        git checkout "$file"
    done
}

@test "packaging.md lists the licences that the self-contained packages declare" {
    diff <(sed -n '/^### Licences/,/^## /s/^|.*| `\(.*\)` |$/\1/p' docs/operations/packaging.md) - <<<"${LINKED_LICENSE// AND /$'\n'}"
}

@test "a page without a place for the downloads is an error, and stays as it is" {
    sed -i '/downloads end/d' README.md
    git add --all
    run -1 scripts/packaging/set-address "$EXAMPLE"
    [[ $output == *'README.md has no place for the downloads' ]]
    git diff --exit-code
}

@test "a new version is not released with the links of the last one" {
    sed -i "s/\"$VERSION\"/\"99.0.0\"/" include/ddblock/ddblock.h
    echo '## [99.0.0] - 2030-01-02' >CHANGELOG.md
    run -1 scripts/packaging/release-notes v99.0.0 "$EXAMPLE"
    [[ $output == *'another release'* ]]
    scripts/packaging/set-address "$EXAMPLE"
    scripts/packaging/release-notes v99.0.0 "$EXAMPLE"
}

@test "without an address, a package's page does not recommend its registry" {
    diff bindings/node/README.md <(ADDRESS='' registry_page bindings/node/README.md 'npm install ddblock')
}

@test "what is not a plain https address is refused" {
    local address
    git add --all
    for address in '' git@example.org:a/b.git http://example.org/a 'https://example.org/a,b' 'https://example.org/a"&'; do
        run -1 scripts/packaging/set-address "$address"
    done
    git diff --exit-code
}

@test "the npm package has the address, a page that suits the registry, and the licences of what it contains" {
    mkdir build
    copy_npm_sources build/package
    [ "$(node -p 'require("./build/package/package.json").repository.url')" = "git+$EXAMPLE.git" ]
    [ "$(node -p 'require("./bindings/node/package.json").homepage')" = "$EXAMPLE" ]
    has_only_full_links build/package/README.md
    # Its commands install all that its examples import.
    local imports name
    imports=$(grep -oP '^import .* from "\K(?!node:|\.)[^"]+' build/package/README.md)
    for name in $imports; do
        grep -E "^\\$ npm install( .*)? $name( |$)" build/package/README.md
    done
    run ! grep -F 'not on npm' build/package/README.md

    local licenses='["", "bindings/node/"].map(path => require(`./build/package/${path}package.json`).license).join()'
    [ "$(node -p "$licenses")" = MIT,MIT ]
    make_fake_licenses
    mkdir build/package/bindings/node/prebuilt
    add_npm_licenses build/package texts
    [ "$(node -p "$licenses")" = "($LINKED_LICENSE),($LINKED_LICENSE)" ]
    diff -r texts build/package/bindings/node/prebuilt/licenses
}

@test "so have Python's source distribution and wheel" {
    [ -e "$ROOT/build/venv/backend" ] || skip 'scripts/test installs the build backend'
    mkdir build
    ln -s "$ROOT/build/venv" build/venv
    make_sdist "$PWD/build"
    tar -xzf "build/ddblock-$VERSION.tar.gz"
    grep -x "Project-URL: Source, $EXAMPLE" "ddblock-$VERSION/PKG-INFO"
    has_only_full_links "ddblock-$VERSION/PKG-INFO"
    grep -xF '$ pip install ddblock' "ddblock-$VERSION/PKG-INFO"
    run ! grep -F 'not on PyPI' "ddblock-$VERSION/PKG-INFO"

    diff <(grep '^License-' "ddblock-$VERSION/PKG-INFO") <(printf 'License-%s\n' 'Expression: MIT' 'File: LICENSE')
    make_fake_licenses
    add_wheel_licenses "ddblock-$VERSION" texts
    cd "ddblock-$VERSION"
    # The backend validates the expression. Without CMake, it compiles nothing.
    "$ROOT/build/venv/backend/bin/python" -c 'import scikit_build_core.build as b, zipfile
zipfile.ZipFile(b.build_wheel(".", {"wheel.cmake": "false"})).extractall("wheel")'
    diff <(grep '^License-' wheel/*.dist-info/METADATA) \
        <(printf 'License-%s\n' "Expression: $LINKED_LICENSE" 'File: '{LICENSE,curl/COPYING,openssl/LICENSE.txt})
    ls wheel/*.dist-info/licenses/{LICENSE,curl/COPYING,openssl/LICENSE.txt}
}

@test "the notes are the changelog's section, and need the tag, the address and a date" {
    printf '%s\n' '# Changelog' "## [$VERSION] - unreleased" '' '### Added' '' '- A [page](docs/install.md)' '  on two lines.' \
        '- More.' '| a |' '| table |' '' '## [0.0.1] - 2020-01-01' '- Old.' >CHANGELOG.md
    run -1 scripts/packaging/release-notes "v$VERSION" "$EXAMPLE"
    [[ $output == *YYYY-MM-DD* ]]
    sed -i 's/unreleased/2030-01-02/' CHANGELOG.md
    run -1 scripts/packaging/release-notes v0.0.1 "$EXAMPLE"
    [[ $output == *'the tag is v0.0.1'* ]]
    run -1 scripts/packaging/release-notes "v$VERSION" https://example.net/fork
    [[ $output == *'scripts/packaging/set-address https://example.net/fork' ]]
    run -0 scripts/packaging/release-notes "v$VERSION" "$EXAMPLE"
    [ "$output" = $'\n### Added\n\n'"- A [page]($EXAMPLE/blob/v$VERSION/docs/install.md) on two lines."$'\n- More.\n| a |\n| table |' ]
}
