# shellcheck shell=bash
# prepare_tests.sh - installs and builds what the selected tests need. To be sourced after select_tests.sh.

# LD_PRELOAD, which several tests use, cannot name such a path (ld.so(8)).
[[ $PWD$(pwd -P) != *[\ :]* ]] || die "the tests cannot run in a path with a space or a colon: move the clone from $PWD"
trap wait EXIT # after a failure, leave no build or installer running

# What a suite may use: every program but the tests in C. DIRECTORY/all is a target of CMake's generator for Ninja
# (cmake-generators(7)).
PROGRAMS=({src,cli,bindings/{node,python},examples,bench}/all suite_helpers)

# build_tests PRESET TEST…: a test that has a target of its own needs only that. The others are suites, some of whose cases
# use the release build whatever the preset is.
build_tests() {
    local preset=$1 test target targets=() has_suites=false
    local -A is_target=()
    while read -r target; do
        is_target[$target]=yes
    done < <(sed -n 's/^build \(\w\+\): phony.*/\1/p' "build/${preset%-tests}/build.ninja")
    for test in "${@:2}"; do
        target=$(target_of "$test")
        if [ -n "${is_target[$target]-}" ]; then targets+=("$target"); else has_suites=true; fi
    done
    ! $has_suites || targets+=("${PROGRAMS[@]}")
    build "$preset" "${targets[@]}"
    ! $has_suites || [ "$preset" = release-tests ] || build release-tests "${PROGRAMS[@]}"
}

# Installs the npm and Python packages and the servers that the selected tests need. Those of a plain scripts/test need fewer.
install_for_selected_tests() {
    install_emulators
    install_python_packages test
    if $is_default; then
        install_aws_sdk
        return
    fi
    install_npm_packages bindings/node/test
    install_python_packages backend
    step 'Unpacking promtool' unpack_promtool
    step 'Unpacking PostgreSQL' unpack_postgresql
}

# are_offline PRESET TEST…: whether they all run without an emulator and without a download.
are_offline() {
    ! list_tests "$1" --label-exclude '^offline$' | cut -d ' ' -f 2 | grep -Fxf <(printf '%s\n' "${@:2}") >/dev/null
}

# prepare_selected_tests PRESET
prepare_selected_tests() {
    local installer
    if are_offline "$1" "${selected_tests[@]}"; then
        export DDBLOCK_TEST_EMULATOR=none
        build_tests "$1" "${selected_tests[@]}"
        return
    fi
    install_for_selected_tests & # it waits for the network and the disk much of the time, and the build does not need it
    installer=$!
    build_tests "$1" "${selected_tests[@]}"
    wait "$installer"
    [[ ${selected_tests[*]} != */release[/@]* ]] || install_for_release_tier
    [[ ${selected_tests[*]} != */install/static.bats* ]] || install_static_libraries
}

# Installs what the tests under a directory named "release" need beyond that. The list of missing packages is split into words on purpose.
# shellcheck disable=SC2046
install_for_release_tier() {
    install_packages $(missing_for_release_tier)
    install_npm_packages bindings/node/test/release/hosts
    install_npm_packages bindings/node/test/release/orms
    install_npm_packages bindings/node/test/release/sdks
    install_python_packages awscli
    install_python_packages cfn-lint
    install_python_packages frameworks
    install_python_packages bench # for python_dynamodb_lock
    install_python_packages wheel # for Zig
    install_java_client
    step 'Unpacking nginx' unpack_nginx
    step 'Unpacking Apache' unpack_apache
}

# Builds the libraries of test/release/install/static.bats, unless scripts/release or an earlier run has built them.
install_static_libraries() (
    . scripts/packaging/static_libraries.sh
    accept_old_sources=true # nothing is published
    for libc in glibc musl; do
        build_static_libraries "$libc" "$(dpkg --print-architecture)"
    done
)
