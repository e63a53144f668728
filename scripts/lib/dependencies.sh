# shellcheck shell=bash
# dependencies.sh - finds out what this machine lacks, and installs it. Sourced by lib.sh.

# conda's pkg-config does not see the system's libraries, so it counts only if the system's cannot be installed.
has_pkg_config() {
    has_command pkg-config && ! { is_from_conda "$(type -P pkg-config)" && can_install; }
}

has_library() {
    has_pkg_config && pkg-config --exists "$1"
}

# has_working NAME: whether PATH has that program, in a version that is new enough.
has_working() {
    has_command "$1" && can_work "$1"
}

# A Java that runs the benchmarks' client.
has_java() {
    local version
    has_command java || return 1
    version=$(java -version 2>&1 | sed -n 's/.* version "\([0-9]*\).*/\1/p')
    [ "${version:-0}" -ge 17 ]
}

has_node() {
    has_working node && has_command npm
}

# The headers of Node.js: Debian has them apart, others beside the program.
has_node_headers() {
    [ -e /usr/include/node/node_api.h ] || { has_command node &&
        [ -e "$(node -p 'require("path").resolve(process.execPath, "../../include/node/node_api.h")')" ]; }
}

# Prints the Debian package for virtual environments of Python, if this machine lacks it.
missing_for_python() {
    local python
    python=$(find_python) || python=python3
    "$python" -c 'import ensurepip' 2>/dev/null || echo "${python##*/}-venv"
}

# Prints the Debian packages that a build needs and this machine lacks.
missing_for_build() {
    has_command gcc || echo gcc libc6-dev
    has_working cmake || echo cmake
    has_command ninja || echo ninja-build
    has_pkg_config || echo pkg-config
    has_library 'libcurl >= 7.74' || echo libcurl4-openssl-dev
    has_library 'libcrypto >= 3.0' || echo libssl-dev
    has_library 'sqlite3 >= 3.37' || echo libsqlite3-dev
}

# … and those that the benchmarks need.
missing_for_bench() {
    has_library 'jansson >= 2.14' || echo libjansson-dev
    has_command openssl || echo openssl
    test/support/system_ca_file.sh >/dev/null 2>&1 || echo ca-certificates
}

# … and those that a plain scripts/test needs.
missing_for_default_tests() {
    missing_for_bench
    has_command g++ || echo g++
    has_library cmocka || echo libcmocka-dev
    has_working bats || echo bats
    has_command curl || echo curl
    [ -e /usr/share/zoneinfo/Europe/Berlin ] || echo tzdata
    has_command ps || echo procps
    has_command script || echo bsdutils
    has_working sqlite3 || echo sqlite3
    has_command setsid || echo util-linux
    missing_for_addon
    missing_for_python
}

# … and those that the other tests of each change need.
missing_for_tests() {
    missing_for_default_tests
    has_library libuv || echo libuv1-dev # for the examples of event loops, these four
    has_library libevent || echo libevent-dev
    has_library glib-2.0 || echo libglib2.0-dev
    has_library libsystemd || echo libsystemd-dev
    has_library libmicrohttpd || echo libmicrohttpd-dev # for the example of an HTTP service
    has_command perl || echo perl # for a job that forks quickly
}

# … and those without which some tests of a plain scripts/test are skipped.
missing_optional_for_default_tests() {
    has_command tmux || echo tmux
}

# … and those without which some other tests are skipped.
missing_optional_for_tests() {
    missing_optional_for_default_tests
    has_command strace || echo strace # which holds up the keeper
    has_command vi || echo vim-tiny
    has_command systemd-tmpfiles || echo systemd-standalone-tmpfiles
    has_command mandoc || echo mandoc # these two look at the manual pages
    has_command abidw || echo abigail-tools # and the binary interface
    has_command doxygen || echo doxygen # which reads the headers for the reference
    has_command man || echo man-db
    has_command zsh || echo zsh # these two complete words
    has_command fish || echo fish
    has_command spin || echo spin # which searches the model
    has_command psql || echo postgresql-client
}

# … and those that CI adds, so that it skips no test. They change a system too much to install them everywhere.
missing_for_ci() {
    has_command sudo || echo sudo
    has_command systemd-analyze || echo systemd
}

# … and those that only the tests under a directory named "release" need.
missing_for_release_tier() {
    has_command zsh || echo zsh
    has_command jq || echo jq
    has_command meson || echo meson
    has_command llvm-readobj || echo llvm # it reads the libraries for macOS and Windows
    missing_for_ci
    has_command go || echo golang-go # these two hold a lock through a child process
    has_command javac || echo default-jdk-headless
    has_command mvn || echo maven # it downloads the lock client for Java
    missing_for_servers
    missing_for_wrappers
    missing_for_static_flags
}

# … of which the tests of static linking in test/release/install need these, since "pkg-config --static libcurl" lists them,
missing_for_static_flags() {
    local entry
    for entry in libnghttp2 libidn2 librtmp libssh2:libssh2-1 libpsl krb5-gssapi:libkrb5 ldap:libldap libzstd \
        libbrotlidec:libbrotli zlib:zlib1g; do
        has_library "${entry%:*}" || echo "${entry#*:}-dev"
    done
}

# … test/release/hosts/run_servers.bats these,
missing_for_servers() {
    has_command gunicorn || echo gunicorn
}

# … and test/release/hosts/run_wrappers.bats these.
missing_for_wrappers() {
    has_command nano || echo nano
    has_command runsc || echo runsc # gVisor, which allows "ddblock run" less
}

# … and those that the addon for Node.js needs, beside those of a build.
missing_for_addon() {
    has_node || echo nodejs npm
    has_node_headers || echo libnode-dev libuv1-dev
    has_command make || echo make
}

# … and those that the tests of a release's files need.
missing_for_dist_tests() {
    missing_for_addon
    has_working bats || echo bats
    has_command openssl || echo openssl
    has_command unzip || echo unzip
    has_command llvm-readobj || echo llvm
    has_command ps || echo procps
    [ -e /usr/share/zoneinfo/Europe/Berlin ] || echo tzdata
    has_command curl || echo curl
    missing_for_python
}

# … and those that scripts/test-on-aws needs.
missing_for_live_tests() {
    missing_for_bench
    has_library cmocka || echo libcmocka-dev
    has_node || echo nodejs npm
    has_working bats || echo bats
    has_command python3 || echo python3 # these two are for the watchdog
    has_command ps || echo procps
    [ -e /usr/share/zoneinfo/Europe/Berlin ] || echo tzdata
}

# … and those that fuzzing needs.
missing_for_fuzzing() {
    missing_for_bench # one target compares with jansson
    has_command clang || echo clang
    [ -n "$(find /usr/lib -name "libclang_rt.fuzzer-*.a" -print -quit)" ] || echo libclang-rt-dev
}

missing_for_valgrind() {
    has_command valgrind || echo valgrind
}

# … and those that looking at the code needs.
missing_for_lint() {
    has_command shellcheck || echo shellcheck
    has_node || echo nodejs npm # for eslint
    missing_for_python # for ruff and mypy
    has_command cppcheck || echo cppcheck
    has_command clang-format || echo clang-format
    has_command clang-tidy || echo clang-tidy
    has_command gofmt || echo golang-go
    has_node_headers || echo libnode-dev # for the drop-in for Node
    has_command make || echo make
    has_command g++ || echo g++ # these two are for the check of the layers
    has_library jansson || echo libjansson-dev
}

# apt_offers PACKAGE VERSION: whether apt would install that version or a later one. The epoch is ignored.
apt_offers() {
    local offered
    offered=$(LC_ALL=C apt-cache policy "$1" | sed -En 's/^ *Candidate: ([0-9]+:)?([0-9].*)/\2/p')
    dpkg --compare-versions "$offered" ge "$2"
}

# offered_package NAME: prints the package that serves for this one here. If apt has none, says what to do and fails.
offered_package() {
    local version source
    case $1 in
    default-j*) apt_offers "$1" 1.17 || set -- "openjdk-17-${1#default-}" ;; # Ubuntu 22.04 defaults to Java 11
    libclang-rt-dev) apt_offers "$1" 0 || set -- clang ;;                    # which once included it
    cargo)
        apt_offers "$1" "$(oldest_version cargo)" || set -- cargo-web # the newer one, with which Debian builds its browsers
        version=$(oldest_version cargo) source=https://rustup.rs
        ;;
    nodejs) version=$(oldest_version node) source=https://nodejs.org/en/download ;;
    bats) version=$(oldest_version bats) source=https://github.com/bats-core/bats-core ;;
    libjansson-dev) version=2.14 source=https://github.com/akheron/jansson ;;
    libcurl4-openssl-dev) version=7.74 source=https://curl.se ;;
    libssl-dev) version=3.0 source=https://www.openssl.org ;;
    libsqlite3-dev) version=3.37 source=https://sqlite.org ;;
    esac
    [ -z "${version-}" ] || apt_offers "$1" "$version" ||
        die "$1 $version or later is needed, which apt does not offer here. Install it from $source"
    echo "$1"
}

# die_without_apt NAME…: says how to get what these Debian packages have.
die_without_apt() {
    local advice='docs/install.md lists what a build needs.'
    ! has_command dnf || advice='A build needs:
    dnf install gcc cmake ninja-build pkgconf-pkg-config libcurl-devel openssl-devel sqlite-devel
"dnf search" finds the others; its names end in -devel instead of -dev.'
    die "this system has no apt, so install its own packages for what Debian calls: $*"$'\n'"$advice"
}

can_install() {
    has_command apt-get && { [ "$(id -u)" -eq 0 ] || has_command sudo; }
}

apt_get_as_root() {
    local sudo=()
    [ "$(id -u)" -eq 0 ] || sudo=(sudo)
    "${sudo[@]}" env DEBIAN_FRONTEND=noninteractive apt-get "$@"
}

fetch_package_lists() {
    [ -n "${fetched_lists-}" ] || step 'Fetching the list of packages' apt_get_as_root update -q
    fetched_lists=yes
}

# die_if_hidden PACKAGE: although the package was installed, another program in PATH may keep the scripts from using it.
die_if_hidden() {
    local tool=${1%js}
    case $1 in
    nodejs | bats | cargo | cmake | sqlite3)
        has_working "$tool" || die "$(type -P "$tool") is too old: put $tool $(oldest_version "$tool") or later first in PATH"
        ;;
    libcurl4-openssl-dev | libssl-dev | libsqlite3-dev | libjansson-dev | libcmocka-dev)
        [[ $(missing_for_build; missing_for_default_tests) != *"$1"* ]] ||
            die "$(type -P pkg-config) does not find $1: put the system's pkg-config first in PATH, and unset PKG_CONFIG_LIBDIR"
        ;;
    esac
}

# install_packages NAME…: installs Debian packages, as root or with sudo.
install_packages() {
    local packages=() name unmet=''
    [ $# -gt 0 ] || return 0
    has_command apt-get || die_without_apt "$@"
    can_install || die "please install these packages, as root: apt-get install $*"
    printf '==> These Debian packages are missing, and will be installed: %s\n' "$*"
    fetch_package_lists
    for name; do
        packages+=("$(offered_package "$name")") || unmet=yes
    done
    [ -z "$unmet" ] || die 'nothing was installed. A container with Debian 12 or 13 has all that is needed.'
    step "Installing the packages" apt_get_as_root install -q -y --no-install-recommends "${packages[@]}"
    hash -r
    prefer_working_tools
    for name; do
        die_if_hidden "$name"
    done
}

# install_optional_packages COMMAND…: installs those that it can of the packages that the command prints as missing,
# and names the others.
# shellcheck disable=SC2046
install_optional_packages() {
    local missing name
    missing=$("$@")
    [ -n "$missing" ] || return 0
    ! can_install || (
        fetch_package_lists
        install_packages $(for name in $missing; do ! apt_offers "$name" 0 || echo "$name"; done)
    ) || true
    missing=$("$@")
    [ -z "$missing" ] || printf '==> Some tests will be skipped, for lack of what Debian calls: %s\n' "${missing//$'\n'/ }"
}

# debian_archive SUITE: prints the address of this system's mirror for a suite such as trixie or trixie-security.
debian_archive() {
    # shellcheck disable=SC2016 # these are apt's
    apt-get indextargets --format '$(SITE) $(ORIGIN) $(RELEASE)' 'Created-By: Packages' |
        awk -v suite="$1" '$2 == "Debian" && $3 !~ /updates/ && ($3 ~ /security/) == (suite ~ /security/) && !found++ {
            print $1 } END { exit !found }' || die "apt knows no archive of Debian with $1 here: apt-get update?"
}

# Debian moves a release here from its mirrors, some time after its support has ended.
RETIRED_DEBIAN_ARCHIVE=http://archive.debian.org/debian

# apt_apart DIR deb|deb-src SUITES OPTION…: fetches the lists of these suites of Debian ("trixie
# trixie-security") into the directory, from where this system has its own packages. "${apt_options[@]}" makes
# apt-get and apt-cache use them; the system's lists stay as they are.
#
# Debian 11, which only supplies old versions for tests, may also come from the archive of retired releases. No other
# suite may, since a release must not be built from sources that get no more fixes.
apt_apart() {
    local dir=$1 kind=$2 suites=$3 suite uri
    shift 3
    mkdir -p "$dir"/{none,lists/partial,cache/archives/partial}
    for suite in $suites; do
        uri=$(debian_archive "$suite") || exit
        printf '%s [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] %s %s main\n' "$kind" "$uri" "$suite"
    done >"$dir/sources.list"
    apt_options=(-o "Dir::Etc::sourcelist=$dir/sources.list" -o "Dir::Etc::sourceparts=$dir/none"
        -o "Dir::State::Lists=$dir/lists" -o "Dir::Cache=$dir/cache" -o APT::Sandbox::User=root "$@")
    if [ "$suites" = bullseye ]; then
        apt-get "${apt_options[@]}" update && return
        echo "$uri does not supply $suites, so $RETIRED_DEBIAN_ARCHIVE is tried." >&2
        sed -i "s|] [^ ]*|] $RETIRED_DEBIAN_ARCHIVE|" "$dir/sources.list"
    fi
    apt-get "${apt_options[@]}" update
}

# unpack_debian DIR ARCHITECTURE PACKAGE…: unpacks these packages of this Debian into DIR/root, with all that they
# depend on. Nothing is installed or configured. DEBIAN_SUITE chooses another Debian.
unpack_debian() {
    local dir=$1 name package
    rm -rf "$dir/root"
    for name in bin lib lib64; do
        mkdir -p "$dir/root/usr/$name"
        ln -s "usr/$name" "$dir/root/$name"
    done
    : >"$dir/status"
    apt_apart "$dir" deb "${DEBIAN_SUITE-$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)}" \
        -o "Dir::State::status=$dir/status" -o "APT::Architecture=$2" -o "APT::Architectures::=$2"
    apt-get "${apt_options[@]}" -y --no-install-recommends --download-only install "${@:3}"
    for package in "$dir"/cache/archives/*.deb; do
        dpkg-deb --fsys-tarfile "$package" | tar -x --keep-directory-symlink -C "$dir/root"
    done
}

# apt_source_versions PACKAGE: after apt_apart, prints the versions of the package's source, the newest first.
apt_source_versions() {
    apt-cache "${apt_options[@]}" showsrc --only-source "$1" | sed -n 's/^Version: //p' | sort -ruV
}

# apt_source PACKAGE: after apt_apart, downloads the package's source into this directory and prints its version:
# the newest whose files are there, since the list may be ahead of its mirror.
apt_source() {
    local version
    for version in $(apt_source_versions "$1"); do
        if apt-get "${apt_options[@]}" --download-only source "$1=$version" >&2; then
            echo "$version"
            return
        fi
    done
    die "no source of $1 can be fetched"
}

# install_npm_packages [DIR]: installs the packages that the package-lock.json in the directory names, by default
# in test/support/npm, if they are not there yet. Their install scripts only print notices, and are not run.
# shellcheck disable=SC2120 # other scripts pass the directory
install_npm_packages() {
    local dir=${1-test/support/npm}
    ! cmp -s "$dir/package-lock.json" "$dir/node_modules/.installed-lock" || return 0
    step "Installing the packages of $dir" npm --prefix "$dir" ci --include=dev --ignore-scripts --no-audit --no-fund
    cp "$dir/package-lock.json" "$dir/node_modules/.installed-lock"
}

# Installs only the AWS SDK of bindings/node/test, which is a small part of its packages, unless it has them all already.
install_aws_sdk() {
    local dir=bindings/node/test marker
    for marker in .installed-lock .installed-sdk; do
        ! cmp -s "$dir/package-lock.json" "$dir/node_modules/$marker" || return 0
    done
    step 'Installing the AWS SDK for Node.js' npm --prefix "$dir" ci --omit=dev --ignore-scripts --no-audit --no-fund
    cp "$dir/package-lock.json" "$dir/node_modules/.installed-sdk"
}

# is_usable_venv DIR: its programs name their Python and the place in which it was made, and either may be gone. Python
# records the place as the end of "command" (Lib/venv/__init__.py, create_configuration).
is_usable_venv() {
    [ -x "$1/bin/python" ] && [ -d "$(sed -n 's/^command = .* -m venv[^/]*//p' "$1/pyvenv.cfg")" ]
}

# install_python_packages NAME: makes build/venv/NAME a virtual environment with the packages that
# scripts/lib/requirements/NAME.txt pins, if it is not yet.
install_python_packages() {
    local pins=scripts/lib/requirements/$1.txt venv=build/venv/$1 pip=build/venv/backend/bin/pip
    ! { cmp -s "$pins" "$venv/installed.txt" && is_usable_venv "$venv"; } || return 0
    require_python
    # Installing pip takes longer than most of the lists, so all use that of the backend, which builds the wheel with it.
    "$pip" --version >/dev/null 2>&1 || step 'Installing pip' "$python_program" -m venv --clear build/venv/backend
    [ "$1" = backend ] || step "Creating $venv" "$python_program" -m venv --clear --without-pip "$venv"
    step "Installing the packages of $venv" "$pip" --python "$venv/bin/python" install --no-deps --no-compile -r "$pins"
    cp "$pins" "$venv/installed.txt"
}

# Copies the jars of awslabs' lock client, in the version of the benchmarks, into build/java-client.
install_java_client() {
    local pins=bench/java/pom.xml jars=$PWD/build/java-client
    ! cmp -s "$pins" "$jars/installed.xml" || return 0
    rm -rf "$jars"
    step 'Downloading the lock client for Java' \
        mvn --batch-mode --file "$pins" dependency:copy-dependencies -DoutputDirectory="$jars"
    cp "$pins" "$jars/installed.xml"
}

# Builds dynoxide into build/tools, once. Its own profile would spend minutes more on making the program small.
install_dynoxide() {
    local version=3.2.0
    ! grep -qsF "dynoxide-rs $version " build/tools/.crates.toml || return 0 # the program prints another number
    has_working cargo || install_packages cargo
    step 'Building dynoxide' env CARGO_PROFILE_RELEASE_{LTO=off,OPT_LEVEL=1,CODEGEN_UNITS=16} \
        cargo install --locked --force --root build/tools --version "$version" \
        --no-default-features --features cli,http-server,native-sqlite dynoxide-rs
}

# Installs what test/support/emulators.js starts.
install_emulators() {
    install_npm_packages
    install_python_packages ministack
    [ "${DDBLOCK_TEST_EMULATOR-}" != dynoxide ] || install_dynoxide
}

# promtool, which checks the alarms. Its package is only unpacked: installed, it would start a server.
unpack_promtool() {
    local package=prometheus
    has_command promtool || [ -x build/tools/usr/bin/promtool ] && return
    ! apt_offers promtool 0 || package=promtool # since Debian 13
    mkdir -p build/tools
    (cd build/tools && apt-get download "$package" && dpkg --extract "$package"_*.deb . && rm "$package"_*.deb) ||
        echo 'There is no promtool: the tests that need it are skipped.'
}

# missing_for_server PACKAGE: prints the package's libraries that this machine lacks. PostgreSQL needs LLVM only to
# compile queries.
missing_for_server() {
    local library
    for library in $(apt-cache depends "$1" | awk '$1 == "Depends:" && $2 ~ /^lib/ && $2 !~ /llvm/ { print $2 }'); do
        dpkg --status "$library" >/dev/null 2>&1 || echo "$library"
    done
}

# unpack_server PACKAGE: installs the package's libraries, and unpacks it into build/tools. Installed, it would start a
# server.
unpack_server() {
    # shellcheck disable=SC2046
    install_packages $(missing_for_server "$1")
    mkdir -p build/tools
    (cd build/tools && apt-get download "$1" && dpkg --extract "$1"_*.deb . && rm "$1"_*.deb)
}

# Prints the package of PostgreSQL's server, if this machine lacks the server and apt knows one.
missing_postgresql() {
    compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null || [ -d build/tools/usr/lib/postgresql ] ||
        apt-cache depends postgresql 2>/dev/null | awk '$1 == "Depends:" && !found++ { print $2 }' || true
}

unpack_postgresql() {
    local package
    package=$(missing_postgresql)
    [ -n "$package" ] || return 0
    [ -z "$(missing_for_server "$package")" ] && unpack_server "$package" ||
        echo 'There is no PostgreSQL: the tests that need it are skipped.'
}

unpack_nginx() {
    [ -x /usr/sbin/nginx ] || [ -x build/tools/usr/sbin/nginx ] || unpack_server nginx
}

# The server of bindings/python/test/release/test_mod_wsgi.py.
unpack_apache() {
    [ -x build/tools/usr/sbin/apache2 ] || unpack_server apache2-bin
    [ -e build/tools/usr/lib/apache2/modules/mod_wsgi.so ] || unpack_server libapache2-mod-wsgi-py3
}

# Installs the Debian packages of a plain scripts/test. Nothing else that they need takes root.
# shellcheck disable=SC2046
install_for_default_tests() {
    ! has_command python3 || require_python
    install_packages $(missing_for_build; missing_for_default_tests)
    install_optional_packages missing_optional_for_default_tests
}

# The same for all the tests of each change.
# shellcheck disable=SC2046
install_for_tests() {
    local server
    ! has_command python3 || require_python
    install_packages $(missing_for_build; missing_for_tests)
    install_optional_packages missing_optional_for_tests
    server=$(missing_postgresql) # now that apt has its lists
    [ -z "$server" ] || install_optional_packages missing_for_server "$server"
}
