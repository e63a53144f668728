#!/usr/bin/env bats
# machines.bats - what CMake and the scripts do on other machines than ours, and without a preset. A case runs at most one
# step of a build; test/release/systems/fresh-machine.sh builds and installs everything.

load ../../support/common

setup() {
    cd "$BATS_TEST_TMPDIR" || exit
    unset CFLAGS CMAKE_BUILD_TYPE
}

# flags_with OPTION…: prints how CMake would optimise the library.
flags_with() {
    cmake -G Ninja -S "$ROOT" -B build "$@" >/dev/null
    grep '"command".*ddblock_core.*/machine\.c' build/compile_commands.json |
        grep -oE -- ' -(O.|D_FORTIFY_SOURCE=.|DNDEBUG)' | tr -d '\n'
}

@test "a plain build is optimised and hardened, unless the user chooses otherwise" {
    [ "$(flags_with)" = ' -O2 -D_FORTIFY_SOURCE=2' ]
    [ "$(flags_with -DCMAKE_C_FLAGS=-D_FORTIFY_SOURCE=3)" = ' -D_FORTIFY_SOURCE=3 -O2' ]
    [ "$(flags_with -DCMAKE_C_FLAGS=-O1)" = ' -O1' ]
    [ "$(flags_with -DCMAKE_C_FLAGS=-fprofile-arcs)" = '' ]
    [ "$(flags_with -DCMAKE_C_FLAGS= -DCMAKE_BUILD_TYPE=Debug)" = '' ]
}

# last_step TARGET: runs only the last of the commands that build the target.
last_step() {
    local command
    command=$(ninja -C build -t commands "$1" | tail -n 1)
    [ -n "$command" ]
    env --chdir=build sh -c "$command"
}

# env stands for ccache. The flag would make the static library's link fail.
@test "CC may have a launcher before the compiler, and flags after it" {
    need_release_build
    CC='env cc -Wl,--gc-sections' cmake -G Ninja -S "$ROOT" -B build
    cp "$RELEASE_BUILD/src/libddblock_static.a" build/src
    last_step src/libddblock.a
    nm build/src/libddblock.a | grep ' T ddblock_acquire$'
}

@test "ddblock.pc has absolute directories as they were given" {
    cmake -G Ninja -S "$ROOT" -B build -DCMAKE_INSTALL_LIBDIR=/opt/out/lib64 -DCMAKE_INSTALL_INCLUDEDIR=/opt/dev/include
    [ "$(pkg-config --variable=libdir build/ddblock.pc)" = /opt/out/lib64 ]
    [ "$(pkg-config --variable=includedir build/ddblock.pc)" = /opt/dev/include ]
}

# Debian has no SQLite that is old enough, so this one gets the version of Red Hat 9's, and loses a newer flag.
# hosts.bats tests the refusal of lock files.
@test "SQLite 3.34 is accepted with a warning about lock files" {
    mkdir old
    grep -v 'define SQLITE_OPEN_EXRESCODE' "$(pkg-config --variable=includedir sqlite3)/sqlite3.h" >old/sqlite3.h
    sed "s/^Version:.*/Version: 3.34.1/; s#^Cflags:.*#Cflags: -I$PWD/old#" \
        "$(pkg-config --variable=pcfiledir sqlite3)/sqlite3.pc" >old/sqlite3.pc
    PKG_CONFIG_PATH=$PWD/old run -0 cmake -G Ninja -S "$ROOT" -B build
    [[ $(tr -s '\n ' ' ' <<<"$output") == *'Warning'*'3.34.1'*'lock files need SQLite 3.37'*'new build directory'* ]]
    last_step src/CMakeFiles/ddblock_store.dir/store/file/database.c.o
    PKG_CONFIG_PATH=$PWD/old pkg-config --static --libs build/ddblock.pc
    grep -F 'sqlite3>=3.34' build/ddblock-config.cmake

    run -0 cmake -G Ninja -S "$ROOT" -B new-build
    [[ $output != *Warning* ]]
}

@test "CMake says that the tests need lock files" {
    run -1 cmake -G Ninja -S "$ROOT" -B build -DDDBLOCK_TESTS=ON -DDDBLOCK_LOCK_FILES=OFF
    [[ $(tr -s '\n ' ' ' <<<"$output") == *'tests need DDBLOCK_LOCK_FILES'* ]]
}

@test "CMake and the scripts say at once that they need Linux" {
    run -1 cmake -G Ninja -S "$ROOT" -B build -DCMAKE_SYSTEM_NAME=Windows
    [[ $output == *'runs only on Linux'* ]]
    run -1 env OSTYPE=darwin24 "$ROOT/scripts/test" --unknown
    [[ $output == *'runs only on Linux'* ]]
}

@test "scripts/test refuses a path with a space" {
    mkdir 'my projects'
    cp -r "$ROOT/scripts" 'my projects'
    run -1 'my projects/scripts/test' --unknown
    [[ $output == *'with a space'*'move the clone'* ]]
}

@test "a checkout with autocrlf keeps its line ends" {
    git -C "$ROOT" rev-parse HEAD || skip 'no checkout of git'
    git -C "$ROOT" -c core.autocrlf=true cat-file --filters HEAD:scripts/demo >demo
    run ! grep -q $'\r' demo
}

# apt_has PACKAGE VERSION…: from now on, apt knows only these.
apt_has() {
    command -v apt-cache || skip 'no apt'
    . "$ROOT/scripts/lib/lib.sh"
    printf 'Package: %s\nVersion: %s\nArchitecture: all\nStatus: install ok installed\n\n' "$@" >status
    printf 'Dir "%s"; Dir::State::status "%s/status";\n' "$PWD" "$PWD" >apt.conf
    mkdir -p etc/apt/{apt.conf,preferences,sources.list}.d
    export APT_CONFIG=$PWD/apt.conf
}

@test "the default Java is chosen if it is 17 or later" {
    apt_has default-jdk-headless 2:1.21-76
    [ "$(offered_package default-jdk-headless)" = default-jdk-headless ]
    apt_has default-jdk-headless 2:1.11-72build2
    [ "$(offered_package default-jdk-headless)" = openjdk-17-jdk-headless ]
}

@test "if apt's packages are too old, each is named with a remedy, and none is installed" {
    apt_has nodejs 12.22.9~dfsg-1ubuntu3 bats 1.2.1-3 libjansson-dev 2.14-2
    # shellcheck disable=SC2317 # install_packages calls them
    {
        step() { echo "$1"; }
        id() { echo 0; }
    }
    run -1 install_packages nodejs bats libjansson-dev
    [[ $output == *'nodejs 18 or later'*nodejs.org*'bats 1.7 or later'* ]]
    [[ $output != *'libjansson-dev 2.14'* && $output != *Installing* ]]
}

@test "Rust comes from the package that is new enough for dynoxide" {
    apt_has cargo 0.66.0+ds1-1 cargo-web 1.96.0+dfsg1-1
    [ "$(offered_package cargo)" = cargo-web ]
    apt_has cargo 1.85.0+dfsg3-1
    run -1 offered_package cargo
    [[ $output == *'1.88 or later'*rustup* ]]
}

@test "without apt, the scripts name the packages that the manual has for dnf" {
    . "$ROOT/scripts/lib/lib.sh"
    # shellcheck disable=SC2317 # install_packages calls it
    has_command() { [ "$1" = dnf ]; }
    run -1 install_packages libssl-dev
    [[ ${lines[2]} == *'dnf install'* && $(tr '\n' ' ' <"$ROOT/docs/install.md") == *"${lines[2]#    }"* ]]
}

# shellcheck disable=SC2317 # install_for_tests calls these functions
@test "a missing tool whose tests can skip is named, and stops nothing" {
    apt_has zsh 5.9-4
    cd "$ROOT"
    LOGS=$BATS_TEST_TMPDIR
    has_command() { [[ " $lacks " != *" $1 "* ]]; }
    id() { echo 1000; }
    sudo() { echo "$*" >>"$LOGS/asked" && [[ $* != *install* ]]; }
    for lacks in 'zsh fish '{apt-get,sudo,nothing-else}; do
        run -0 install_for_tests
        [[ ${lines[-1]} == *'will be skipped'*': zsh fish' ]]
    done
    [[ $(grep install "$LOGS/asked") == *'recommends zsh' ]] # apt has no fish
    lacks='curl apt-get'
    run -1 install_for_tests
}
