# commands.bats - runs commands.js on ministack, whichever the main emulator is. It needs the settings for backups.

load ../support/common

@test "the commands that set up and repair, with each request failing in turn" {
    cd "$ROOT"
    DDBLOCK_TEST_EMULATOR=ministack node test/support/emulators.js "$BATS_TEST_TMPDIR" node test/faults/commands.js 3>&-
}
