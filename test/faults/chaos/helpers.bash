# shellcheck shell=bash
# helpers.bash - runs a profile of test/faults/chaos/chaos.sh with the programs of this build.

load "${BASH_SOURCE[0]%/*}/../../support/common"

# breaks_no_promise PROFILE OPTION…: its history stays in build/log, as what happened once may not happen again.
breaks_no_promise() {
    need_emulator
    run node "$ROOT/test/faults/chaos/chaos.js" --profile "$@" --build "$BUILD" \
        ${DDBLOCK_TEST_SEED:+--seed "$DDBLOCK_TEST_SEED"} \
        --out "${DDBLOCK_TEST_LOGS:-$ROOT/build/log}/chaos-$1" 3>&-
    echo "$output"
    [ "$status" -eq 0 ]
    [[ $output == *"No promise was broken."* ]]
}
