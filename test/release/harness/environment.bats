#!/usr/bin/env bats
# environment.bats - however a test is started, it neither sees nor changes the developer's settings.

load ../../support/common

# The developer has set everything. Each runner starts "probe", which notes what a test would see and do.
setup() {
    cd "$BATS_TEST_TMPDIR"
    THEIRS=$PWD/theirs
    mkdir -p theirs/{.aws,config/ddblock,state}
    echo "file = $THEIRS/configured" | tee theirs/named >theirs/config/ddblock/config
    echo 'not a file of AWS' | tee theirs/aws theirs/.aws/config >theirs/.aws/credentials
    find theirs | sort >before
    cat >probe <<END
#!/bin/sh
cd '$PWD'
env >seen
"$DDBLOCK" run lock -- true 2>placeless
"$DDBLOCK" run --file locks lock -- true
END
    chmod +x probe
}

as_developer() {
    env -i PATH="${PATH//"$BATS_LIBEXEC:"/}" TMPDIR="$PWD" HOME="$THEIRS" XDG_CONFIG_HOME="$THEIRS/config" \
        XDG_STATE_HOME="$THEIRS/state" DDBLOCK_CONFIG="$THEIRS/named" DDBLOCK_FILE="$THEIRS/exported" \
        AWS_CONFIG_FILE="$THEIRS/aws" AWS_SHARED_CREDENTIALS_FILE="$THEIRS/aws" AWS_EC2_METADATA_DISABLED=false \
        {AWS_PROFILE,AWS_SESSION_TOKEN,DDBLOCK_TABLE,DDBLOCK_LEASE,https_proxy,SSL_CERT_FILE}=theirs \
        DDBLOCK_TEST_LOGS="$PWD/logs" DDBLOCK_TEST_EMULATOR=none DDBLOCK_TORTURE=full OTHER=$'a=b\nc' "$@" 3>&-
}

was_isolated() {
    diff before <(find theirs | sort)
    grep -q -e '--table' placeless
    [ -e locks ]
    diff <(grep theirs seen | cut -d = -f 1 | sort) <(printf '%s\n' HOME XDG_CONFIG_HOME)
    grep -qx "XDG_STATE_HOME=$PWD/logs/state" seen
    [ "$(grep -cEx '(DDBLOCK_CONFIG|AWS_CONFIG_FILE|AWS_SHARED_CREDENTIALS_FILE)=/dev/null' seen)" -eq 3 ]
    grep -qx AWS_EC2_METADATA_DISABLED=true seen
    grep -qx DDBLOCK_TORTURE=full seen
    [[ $(<seen) == *$'OTHER=a=b\nc'* ]]
}

@test "a command beside the emulators" {
    as_developer node "$ROOT/test/support/emulators.js" logs ./probe
    was_isolated
}

@test "bats, also if the developer sets more in a shell beside the emulators" {
    printf '%s\n' "load '$ROOT/test/support/common'" 'setup_file() { export DDBLOCK_OWNER=suite; }' >suite.bats
    printf '@test "a" {\n%s\n}\n' ./probe >>suite.bats
    as_developer node "$ROOT/test/support/emulators.js" logs env DDBLOCK_FILE="$THEIRS/later" bats suite.bats
    was_isolated
    grep -qx DDBLOCK_OWNER=suite seen
    rm seen
    as_developer bats suite.bats
    was_isolated
}

@test "Node.js" {
    as_developer node -e 'require(process.argv[1]).start("./probe", [])' "$ROOT/test/support/tool.js"
    was_isolated
}

@test "the tests of the package for Node.js" {
    as_developer DDBLOCK_TEST_DYNAMODB_ENDPOINT=http://127.0.0.1:0 \
        node -e 'require(process.argv[1]); child_process.execSync("./probe")' "$ROOT/bindings/node/test/support.js"
    was_isolated
}

@test "pytest" {
    [ -e "$ROOT/build/venv/test/installed.txt" ] || skip "scripts/test has not installed pytest"
    printf '%s\n' 'import os' 'def test_it(): os.system("./probe")' >test_suite.py
    as_developer "$ROOT/build/venv/test/bin/pytest" -c "$ROOT/pyproject.toml" --rootdir . test_suite.py
    was_isolated
}

@test "pytest on a laptop has the same settings for AWS and the network" {
    [ -e "$ROOT/build/venv/test/installed.txt" ] || skip "scripts/test has not installed pytest"
    local source='import os, pytest, sys; sys.platform = "darwin"; import pytest_environment; os.system("env")'
    as_developer PYTHONPATH="$ROOT/test/support" "$ROOT/build/venv/test/bin/python" -c "$source" >laptop
    as_developer "$ROOT/test/support/environment.sh" env NO_PROXY=127.0.0.1 >linux
    diff <(grep -iE '^AWS_|^SSL_|_proxy=' laptop | sort) <(grep -iE '^AWS_|^SSL_|_proxy=' linux | sort)
}

@test "a test in C" {
    as_developer "$BUILD/test/harness_probe"
    was_isolated
}

@test "every suite of bats loads the prelude or a helper" {
    diff /dev/null <(grep -L '^load ' --recursive --include='*.bats' --exclude-dir=node_modules "$ROOT"/{test,bindings})
}

@test "root without a capability is not mistaken for a user who has it" {
    need_capabilities SETPCAP SYS_PTRACE
    run -1 setpriv --bounding-set -sys_ptrace --inh-caps -all bash -c "$(declare -f has_capability); has_capability SYS_PTRACE"
}
