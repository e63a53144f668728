# shellcheck shell=bash
# packages.sh - the metadata and the sources of the packages for Python and Node.js. To be sourced after lib.sh.

VERSION=$(sed -n 's/^#define DDBLOCK_VERSION "\(.*\)"$/\1/p' include/ddblock/ddblock.h)
ADDRESS=$(sed -n 's/^Homepage: //p' debian/control) # empty until scripts/packaging/set-address has run

# The SPDX expression of a self-contained package: for ddblock and Zig's compiler-rt, OpenSSL, libcurl, SQLite, and
# glibc's start-up code (https://github.com/spdx/license-list-XML/issues/2128). The libraries' files that have other
# licences are either not compiled, like curl's inet_pton.c and krb5.c, or are also offered under the main one.
LINKED_LICENSE='MIT AND Apache-2.0 AND curl AND blessing AND LGPL-2.1-or-later WITH GCC-exception-2.0-note'

# Fails if the Debian packages, or their newest changelog entry, have an address that belongs to nobody (RFC 2606).
has_real_maintainer() {
    local addresses
    addresses=$(grep '^Maintainer: ' debian/control && grep -m 1 '^ -- ' debian/changelog) &&
        [[ ${addresses,,} != *'.invalid>'* ]]
}

# with_full_links FILE: prints this Markdown file for a page outside the repository, such as a registry's. Its relative
# links lead to the files of this version's tag.
with_full_links() {
    awk -v address="$ADDRESS" -v tag="v$VERSION" -v directory="$(dirname "$1")" '
        /^ *```/ { in_code = !in_code }
        {
            done = ""
            while (address != "" && !in_code && match($0, /\]\([^#):][^): ]*\)/)) {
                path = (directory == "." ? "" : directory "/") substr($0, RSTART + 2, RLENGTH - 3)
                while (sub(/[^\/.][^\/]*\/\.\.\//, "", path));
                done = done substr($0, 1, RSTART + 1) address (path ~ /\.svg$/ ? "/raw/" : "/blob/") tag "/" path ")"
                $0 = substr($0, RSTART + RLENGTH)
            }
            print done $0
        }' "$1"
}

# registry_page README COMMAND: prints a package's page for its registry, where this command installs it. A package
# without the address is not for publishing, so its page does not mention the command.
registry_page() {
    with_full_links "$1" | awk -v address="$ADDRESS" -v command="$2" '
        { print }
        address != "" && $0 == "## Install" {
            printf "\n```\n$ %s\n```\n\n", command
            print "This needs no compiler on Linux with glibc, for x86-64 or arm64, nor on macOS or Windows."
        }'
}

# make_sdist DIRECTORY: writes Python's source distribution there. pyproject.toml says which files it has.
make_sdist() {
    local copy=build/sdist python=$PWD/build/venv/backend/bin/python
    rm -rf "$copy"
    mkdir -p "$copy"
    git ls-files -z | tar --null --files-from - -c | tar -x -C "$copy"
    registry_page bindings/python/README.md 'pip install ddblock' >"$copy/bindings/python/README.md"
    (cd "$copy" && "$python" -c 'import sys, scikit_build_core.build as b; b.build_sdist(sys.argv[1])' "$1")
}

# make_portable_wheel PLATFORM SDIST DIRECTORY: writes the wheel for macOS or Windows there. PLATFORM is the end of its name.
# It needs the virtual environments "backend", and "wheel" for Zig.
make_portable_wheel() {
    _PYTHON_HOST_PLATFORM=$1 PYTHONPATH=$(echo "$PWD"/build/venv/wheel/lib/python3*/site-packages) \
        ZIG_GLOBAL_CACHE_DIR=$PWD/build/cache/zig \
        build/venv/backend/bin/pip wheel --verbose --no-deps --no-build-isolation --no-cache-dir --wheel-dir "$3" "$2"
    ls "$3/ddblock-$VERSION-py3-none-$1.whl"
}

# copy_npm_sources DIRECTORY: what npm packs of this checkout. The registry shows the README in the package's root.
copy_npm_sources() {
    mkdir -p "$1"
    tar -xzf "build/$(npm pack --silent --pack-destination build)" -C "$1" --strip-components 1
    rm "build/ddblock-$VERSION.tgz"
    registry_page bindings/node/README.md 'npm install ddblock' >"$1/README.md"
    cp "$1/README.md" "$1/bindings/node/README.md"
}

# add_wheel_licenses SOURCES TEXTS: makes an unpacked source distribution that of a self-contained wheel. TEXTS has a
# directory for each library. An expression describes only the archive that contains it, and each text must be listed by
# its path in the sources: https://packaging.python.org/en/latest/specifications/core-metadata/#license-expression
add_wheel_licenses() {
    local files
    cp -r "$2"/* "$1"
    files=$(find "$2" -type f -printf ', "%P"\n' | sort | tr -d '\n')
    sed -i "/^metadata.license = /s|MIT|$LINKED_LICENSE|; /^metadata.license-files = /s|]|$files]|" "$1/pyproject.toml"
}

# add_npm_licenses PACKAGE TEXTS: the same for an npm package with compiled addons. npm takes only the expression:
# https://docs.npmjs.com/cli/v11/configuring-npm/package-json#license
add_npm_licenses() {
    cp -r "$2" "$1/bindings/node/prebuilt/licenses"
    sed -i "s|^  \"license\": \"[^\"]*|  \"license\": \"($LINKED_LICENSE)|" "$1"/{,bindings/node/}package.json
}
