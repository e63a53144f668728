#!/usr/bin/env bats
# ministack.bats - the version and the safe settings of the emulator, which are in scripts/emulator.py.

load ../support/common

@test "it gets LD_LIBRARY_PATH, which some builds of Python need, and none of the caller's other variables" {
    LD_LIBRARY_PATH='/own python/lib:/other' OTHER=1 run -0 "$ROOT/test/support/ministack.sh" 1 . env
    grep -xF 'LD_LIBRARY_PATH=/own python/lib:/other' <<<"$output"
    [[ $output != *OTHER=* ]]
    run -0 env -u LD_LIBRARY_PATH "$ROOT/test/support/ministack.sh" 1 . printenv LD_LIBRARY_PATH
    [ -z "$output" ]
}

@test "uv and pipx install the version of ministack that the tests use" {
    grep -xF "# dependencies = [\"$(grep ^ministack== "$ROOT/scripts/lib/requirements/ministack.txt")\"]" "$ROOT/scripts/emulator.py"
}

@test "it does not start where it would run scripts" {
    local scripts
    for scripts in /docker-entrypoint-initaws.d /etc/localstack/init; do
        run -1 python3 -c 'import os, runpy, sys
os.path.exists = lambda path: path == sys.argv[2]
runpy.run_path(sys.argv[1])["safe_environment"](1, ".")' "$ROOT/scripts/emulator.py" "$scripts"
        [ "$output" = "ministack is not started: it would run the scripts in $scripts" ]
    done
}
