#!/usr/bin/env bash
# fresh-machine.sh - does what a new user would do, on a Debian with nothing but git and sudo on it.
#
#     fresh-machine.sh 12|13                    both demos, scripts/test and the documented installation
#     fresh-machine.sh 12|13 PATH…              the same, with only the tests in these paths
#     fresh-machine.sh 12|13 --install          installs the packages that scripts/deb has built here, then
#                                               from source, and runs the tests for packagers
#     fresh-machine.sh 12|13 --enter COMMAND…   runs a command in the system that a failed run has left
#     fresh-machine.sh 12|13 --container …      both demos and scripts/test as root in an unprivileged container,
#                                               with the newest LTS of Node.js; PATH… or --enter may follow
#
# Creates that version of Debian in build/fresh-machine/VERSION with debootstrap, from this machine's own package
# source, and clones the last commit into it. An ordinary user runs the commands there, in separate namespaces: when
# they end, nothing of them runs and nothing is mounted. The log is build/log/fresh-machine/VERSION/commands.log. Both
# versions can run at once. Each needs root and about 4 GB, and takes as long as scripts/test and scripts/deb from scratch.
#
# With --container, Debian's Podman starts that system with its default capabilities and seccomp profile, on this machine's
# network. Its directory and its log then have VERSION-container in their names.
set -euo pipefail
CDPATH='' cd "$(dirname "$0")/../../.."
. scripts/lib/lib.sh

case ${1-} in
12) RELEASE=bookworm ;;
13) RELEASE=trixie ;;
*) die 'usage: test/release/systems/fresh-machine.sh 12|13 [--container] [PATH… | --install | --enter COMMAND…]' ;;
esac
VERSION=$1
shift
CONTAINER='' CLONE=/home/user/ddblock
if [ "${1-}" = --container ]; then
    CONTAINER=yes CLONE=/root/ddblock
    shift
fi
NAME=$VERSION${CONTAINER:+-container}
ROOT=$PWD/build/fresh-machine/$NAME
LOGS=$LOGS/fresh-machine/$NAME
LOG=$PWD/$LOGS/commands.log

missing_here() {
    has_command debootstrap || echo debootstrap
    [ -n "$CONTAINER" ] || return 0
    has_command podman || echo podman
    has_command runc || echo runc
    has_node || echo nodejs npm
}

make_root() {
    local main security included=git,sudo
    [ -z "$CONTAINER" ] || included=git,libatomic1 # for Node.js 25 and later
    main=$(debian_archive "$RELEASE")
    security=$(debian_archive "$RELEASE-security")
    rm -rf --one-file-system "$ROOT"
    mkdir -p "$ROOT"
    debootstrap --variant=minbase --include="$included" "$RELEASE" "$ROOT" "$main"
    printf 'deb %s %s main\n' "$main" "$RELEASE" "$main" "$RELEASE-updates" "$security" "$RELEASE-security" \
        >"$ROOT/etc/apt/sources.list"
    echo force-unsafe-io >"$ROOT/etc/dpkg/dpkg.cfg.d/unsafe-io" # this system need not survive a crash
}

# Passes on what this machine knows of its network. A login reads /etc/environment (pam_env(8)).
configure_root() {
    {
        apt-config dump Acquire::http::Proxy Acquire::https::Proxy
        echo 'APT::Get::Assume-Yes "true";' # nobody is there to ask
    } >"$ROOT/etc/apt/apt.conf.d/90host"
    cp /etc/resolv.conf /etc/hosts "$ROOT/etc/"
    cp /etc/ssl/certs/ca-certificates.crt "$ROOT/etc/host-ca.crt"
    {
        [ -n "$CONTAINER" ] || echo LANG=C.UTF-8 # a container has no locale
        printf '%s\n' {NODE_EXTRA_CA_CERTS,PIP_CERT}=/etc/host-ca.crt ${CI:+"CI=$CI"}
        echo AWS_EC2_METADATA_DISABLED=true # on EC2, no test may find the role of this machine
        ! has_command npm || echo "npm_config_registry=$(npm config get registry)"
    } >"$ROOT/etc/environment"
}

add_clone() {
    git clone -q --no-hardlinks . "$ROOT$CLONE"
    mkdir "$ROOT$CLONE/build"
}

add_user() {
    chroot "$ROOT" useradd --create-home --shell /bin/bash user
    echo 'user ALL=(ALL:ALL) NOPASSWD: ALL' >"$ROOT/etc/sudoers.d/user"
    add_clone
    chroot "$ROOT" chown -R user: "$CLONE"
}

# unpack_npm_package SPECIFICATION DIR
unpack_npm_package() {
    local archive
    archive=$ROOT/tmp/$(npm pack --silent --pack-destination "$ROOT/tmp" "$1")
    mkdir -p "$2"
    tar -xzf "$archive" -C "$2" --strip-components 1 --no-same-owner
    rm "$archive"
}

# Puts the newest LTS into /usr/local, as the Docker image "node" does. Only an LTS has process.release.lts
# (https://nodejs.org/api/process.html#processrelease).
add_node() {
    local package major
    package=node-linux-$(node -p process.arch)
    major=$(npm view "$package" version | cut -d . -f 1)
    until
        unpack_npm_package "$package@$major" "$ROOT/usr/local"
        chroot "$ROOT" /usr/local/bin/node -e 'process.exit(process.release.lts ? 0 : 1)'
    do
        ((--major >= $(oldest_version node))) || die 'found no LTS of Node.js'
    done
    unpack_npm_package npm "$ROOT/usr/local/lib/node_modules/npm"
    ln -s ../lib/node_modules/npm/bin/npm-cli.js "$ROOT/usr/local/bin/npm"
}

# in_container COMMAND…: root runs it in the clone, as the container's first process. Debian 12's crun refuses a host that
# has both versions of cgroups, so the runtime is runc. Podman's own limits may be higher than this machine allows. With a
# relative parent, the container's cgroups stay within this machine's limits too.
in_container() {
    local status=0 cgroup=ddblock-fresh-machine-$VERSION
    podman --root "$ROOT.podman" --runroot "/run/$cgroup" --storage-driver vfs --events-backend none --runtime runc \
        --cgroup-manager cgroupfs run --rm --interactive --cgroups no-conmon --cgroup-parent "$cgroup" --network host \
        --ulimit "nofile=$(ulimit -Hn)" --ulimit nproc=4096 --env-file "$ROOT/etc/environment" --workdir "$CLONE" \
        --rootfs "$ROOT" "$@" || status=$?
    find /sys/fs/cgroup -depth -type d -name "$cgroup" -exec rmdir {} +
    rm -rf --one-file-system "$ROOT.podman" "/run/$cgroup"
    return "$status"
}

# in_root COMMAND…: the user logs in, and runs it in the clone. The devices are those that debootstrap made, so that
# nothing in there can take /dev/null from this machine. After a mere chroot, the tests could not make user namespaces
# (unshare(2), EPERM). The first shell stays, to reap orphans.
in_root() {
    # shellcheck disable=SC2016 # for that shell
    unshare --mount --pid --fork --kill-child sh -ec '
        mount --bind "$1" "$1"
        cd "$1"
        mount -t proc proc proc
        mount --rbind /sys sys
        mount -t devpts -o newinstance,ptmxmode=666 devpts dev/pts
        mount -t tmpfs tmpfs dev/shm
        pivot_root . mnt
        umount --lazy /mnt
        su --login user --command "$2"
        exit' sh "$ROOT" "ulimit -Sn 1024 && cd $CLONE && ${*@Q}"
}

in_system() {
    if [ -n "$CONTAINER" ]; then in_container "$@"; else in_root "$@"; fi
}

# passes COMMAND…: runs it there, or shows the end of what it said.
passes() {
    local began=$SECONDS
    printf '==> On Debian %s: %s\n' "$VERSION" "$*"
    if ! in_system "$@" >>"$LOG" 2>&1 </dev/null; then
        tail -n 80 "$LOG" >&2
        die "$*: failed; the whole of it is in $LOG"
    fi
    printf '    passed in %d s\n' $((SECONDS - began))
}

# installs FROM: runs the commands of docs/install.md or packaging.md, from this one to the end of its block.
installs() {
    local prompt command
    while read -r prompt command; do
        [ "$prompt" != '#' ] || command="sudo $command"
        passes bash -c "$command"
    done < <(awk -v from="$1" '/^```/ && on { exit } index($0, from) == 3 { on = 1 } on' docs/{install,operations/packaging}.md)
}

# installs_from_source: … and then the tool holds a lock, and so does a program that pkg-config has the flags for.
installs_from_source() {
    passes sudo apt-get remove ddblock "libddblock$(soversion)" libddblock-dev
    installs 'apt-get update'
    installs 'ddblock run --file'
    # shellcheck disable=SC2016 # for that shell
    passes bash -c 'sed s/open_dynamodb/open_file/ examples/first_lock.c >program.c &&
        cc program.c $(pkg-config --cflags --libs ddblock) -o program && ./program'
}

[ "$(id -u)" -eq 0 ] || die 'needs root'
if [ "${1-}" = --enter ]; then
    [ -d "$ROOT$CLONE" ] || die "no run has left a system in $ROOT"
    in_system "${@:2}"
    exit
fi
[[ -z $CONTAINER || ${1-} != --install ]] || die '--install does not run in a container'
# shellcheck disable=SC2046
install_packages $(missing_here)
step "Making a Debian $VERSION" make_root
configure_root
: >"$LOG"
if [ -n "$CONTAINER" ]; then
    step 'Adding Node.js' add_node
    add_clone
    echo "==> The container has Node.js $(in_container node --version </dev/null), and runs in $(podman --version)"
else
    add_user
fi
if [ "${1-}" = --install ]; then
    cp -r build/deb "$ROOT$CLONE/build/"
    passes sudo apt-get update
    installs 'apt-get install ./build/deb'
    installs_from_source
    passes sudo apt-get install make libcmocka-dev libjansson-dev tzdata
    installs 'cmake -B build -DDDBLOCK_TESTS'
else
    passes scripts/demo
    passes scripts/demo --table
    passes scripts/test "$@"
    grep -aE '^(==> (Passed|Done)|REPEATED|FLAKY)' "$LOG"
    if [ -z "$CONTAINER" ]; then
        installs scripts/deb
        installs_from_source
    fi
fi
rm -rf --one-file-system "$ROOT"
echo "All of it works on a fresh Debian $VERSION${CONTAINER:+, in a container}."
