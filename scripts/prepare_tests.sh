# shellcheck shell=bash
# prepare_tests.sh - installs what each set of tests needs. To be sourced after lib.sh.

# LD_PRELOAD, which several tests use, cannot name such a path (ld.so(8)).
[[ $PWD$(pwd -P) != *[\ :]* ]] || die "the tests cannot run in a path with a space or a colon: move the clone from $PWD"
trap wait EXIT # after a failure, leave no build or installer running

# Every program but the tests in C. DIRECTORY/all is a target of CMake's generator for Ninja (cmake-generators(7)).
# shellcheck disable=SC2034 # for the scripts that source this one
PROGRAMS=({src,cli,bindings/node,bindings/python,examples,bench,test/chaos}/all)

# prepare_basic COMMAND…: installs what the basic tests need, and meanwhile runs the command, which builds.
prepare_basic() {
    local installer
    install_for_basic_tests
    { # These wait for the network and the disk much of the time, and the build does not need them.
        install_emulators
        install_python_packages test
    } &
    installer=$!
    "$@"
    wait "$installer"
}

# prepare COMMAND…: the same for all the quick tests.
prepare() {
    local installer
    install_for_tests
    {
        install_emulators
        install_npm_packages bindings/node/test
        install_python_packages test
        install_python_packages backend
        step 'Unpacking promtool' unpack_promtool
        step 'Unpacking PostgreSQL' unpack_postgresql
    } &
    installer=$!
    "$@"
    wait "$installer"
}

# Installs what the long tests need beyond that. The list of missing packages is split into words on purpose.
# shellcheck disable=SC2046
install_for_long_tests() {
    install_packages $(missing_for_long_tests)
    install_npm_packages bindings/node/test/hosts
    install_npm_packages bindings/node/test/orms
    install_npm_packages bindings/node/test/sdks
    install_python_packages awscli
    install_python_packages frameworks
    install_python_packages bench # for python_dynamodb_lock
    install_python_packages wheel # for Zig
    install_java_client
    step 'Unpacking nginx' unpack_nginx
    step 'Unpacking Apache' unpack_apache
}

# Builds the libraries of test/install/static.bats, unless scripts/release or an earlier run has built them.
install_static_libraries() (
    . scripts/static_libraries.sh
    accept_old_sources=true # nothing is published
    for libc in glibc musl; do
        build_static_libraries "$libc" "$(dpkg --print-architecture)"
    done
)

# prepare_last_release TEST…: all of these tests are long, but only some need the packages of the long tests.
prepare_last_release() {
    local test
    for test; do
        case ${test#last_release_} in
        *_frameworks_* | *_orms | docs_celery | docs_programs | interop_* | recipes_*)
            install_for_long_tests
            return
            ;;
        esac
    done
}
