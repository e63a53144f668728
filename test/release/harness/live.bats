#!/usr/bin/env bats
# live.bats - scripts/test-on-aws, behind a front of the emulator that checks signatures. It runs in a copy of the
# project, in which a case can lower a limit and decide what a suite does.

load ../../cli/aws/front

setup() {
    need_emulator
    cd "$ROOT"
    cp -r --parents CMakePresets.json scripts test/release/aws test/support/*.* "$BATS_TEST_TMPDIR" # without the npm packages
    cd "$BATS_TEST_TMPDIR"
    mkdir -p build/release/{cli,test}
    ln -s "$BUILD"/test/live_{signer,requests} build/release/test
    # The doctor's trial takes long, so a stand-in answers for it, except in the case with a real suite.
    printf '%s\n' '#!/bin/sh' '[ "$1" != doctor ] || exit "${DOCTOR_STATUS:-0}"' 'exec "$DDBLOCK" "$@"' >build/release/cli/ddblock
    chmod +x build/release/cli/ddblock
    make_certificate front IP:127.0.0.1 1
    start_front '{"AKIDCALLER": {"secret": "hidden-secret", "token": "hidden-token"}, "AKIDNEW": {"secret": "new"}}' front.pem
    export AWS_ENDPOINT_URL=https://127.0.0.1:$front_port AWS_CA_BUNDLE=$PWD/front.crt AWS_REGION=eu-north-1 \
        AWS_ACCESS_KEY_ID=AKIDCALLER AWS_SECRET_ACCESS_KEY=hidden-secret AWS_SESSION_TOKEN=hidden-token \
        OTHERS=ddblock-test-000000000000-$$-$RANDOM
    "$DDBLOCK" table create "$OTHERS"
}

teardown() {
    [ -z "${pid-}" ] || kill "$pid" 2>/dev/null || true
    stop_front
}

RUN=(scripts/test-on-aws --built --run dynamodb/assumptions)
CREATE='"$DDBLOCK" table create --if-not-exists --deletion-protection own'

# with_suite COMMANDS
with_suite() {
    echo "add_test(test/library/dynamodb/assumptions_test.js sh -ec [[export AWS_ENDPOINT_URL=\$DDBLOCK_TEST_DYNAMODB_ENDPOINT; $1]])" \
        >build/release/CTestTestfile.cmake
}

# with_limit NAME VALUE
with_limit() {
    sed -Ei "/^const LIMITS/s/$1: [0-9]+/$1: $2/" test/release/aws/run.js
}

# with_credential_process COMMAND: a profile has the Region, and reads the file "keys" after running the command.
with_credential_process() {
    echo '{"Version":1,"AccessKeyId":"AKIDCALLER","SecretAccessKey":"hidden-secret","SessionToken":"hidden-token"}' >keys
    printf '%s\n' '[profile r&d]' 'region = eu-north-1' "credential_process = $1 && cat $PWD/keys" >config
    unset AWS_REGION AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY AWS_SESSION_TOKEN
    export AWS_CONFIG_FILE=$PWD/config AWS_PROFILE='r&d'
}

# Starts a run in its own process group, and waits until its suite has a table. The suite then waits for finish_run.
start_run() {
    mkfifo go
    with_suite "$CREATE; echo \$\$ >'$PWD/suite'; read -r _ <'$PWD/go'; $CREATE"
    setsid "${RUN[@]}" >out 2>&1 3>&- &
    pid=$!
    WAIT_LIMIT_S=60 wait_until test -s suite
}

# finish_run STATUS
finish_run() {
    local ended=0
    echo >go
    wait "$pid" || ended=$?
    output=$(<out)
    [ "$ended" = "$1" ]
}

suite_has_ended() {
    [[ $(ps -o stat= -p "$(<suite)") != [^Z]* ]]
}

prefix() {
    grep -oPm 1 -e '--clean \K.*' <<<"$output"
}

# Checks that the run in $output has left no table, and that the table of somebody else is still there and empty.
is_clean() {
    local name locks
    for name in direct own; do
        [[ $("$DDBLOCK" table check "$(prefix)$name" 2>&1) == *'wrong: table: '* ]]
    done
    locks=$("$DDBLOCK" list --json --table "$OTHERS")
    [[ $locks != *'{'* && $output == *'No table is left.' ]]
}

@test "without --run, it sends nothing" {
    local before
    before=$(tell_front verified)
    run -0 scripts/test-on-aws
    [[ $output == *'300 tables, 150,000 requests'*'30 minutes'*'AWS Config'* && $output != *arn:aws:* ]]
    grep -F '{ tables: 300, requests: 150000, minutes: 30 }' test/release/aws/run.js
    sed -n '/^{/,$p' <<<"$output" | python3 -m json.tool
    run -1 scripts/test-on-aws dynamodb/job
    run -1 scripts/test-on-aws --built --run chaos
    run -1 scripts/test-on-aws --built --clean ddblock-test-
    [ "$(tell_front verified)" = "$before" ]
}

@test "a real suite passes with the caller's signatures" {
    ln -sf "$DDBLOCK" build/release/cli
    with_suite "node --test-reporter=tap '$ROOT/test/library/dynamodb/assumptions_test.js'"
    run -0 "${RUN[@]}"
    [[ $output == *'Verdict: PASSED on a custom endpoint (NOT AWS)'*'Region: eu-north-1'*'only the suites that match'* ]]
    [[ $output == *'try-locks: passed'*'Suites that passed: 1'*'skipped: 2'*'no conflict arose'*'no two checks conflicted'* ]]
    [ "$(tell_front refused)" = 0 ]
    is_clean
}

@test "a large request and tags bypass the relay, and count in the verdict" {
    run -0 scripts/test-on-aws --built --run live_requests
    [[ $output == *'100-continue'*'Verdict: PASSED'*'above 1 MiB: passed'*'a tag: passed'*'and 0 requests'* ]]
    is_clean
    ln -sf /bin/false build/release/test/live_requests
    run -1 scripts/test-on-aws --built --run live_requests
    [[ $output == *'Verdict: FAILED'*'above 1 MiB: did not pass'* ]]
}

@test "a suite gets neither another's table nor the caller's keys" {
    with_suite 'env | grep ^AWS_; for table in "$OTHERS" "arn:aws:dynamodb:us-east-1:123456789012:table/$OTHERS"; do
        "$DDBLOCK" run --table "$table" a -- true || true; done; echo "not ok 1 a case"; false'
    run -1 "${RUN[@]}"
    [[ $output == *'the relay refuses'*'Verdict: FAILED'*'Suites that failed: 1'*'_test.js: a case'* ]]
    [[ $output != *hidden-* && ${output#*Verdict} != *123456789012* ]]
    is_clean
}

@test "a failure is repeated, but neither a broken promise nor the doctor's trial" {
    with_suite '! mkdir ran'
    run -0 "${RUN[@]}"
    [[ $output == *'Verdict: PASSED'*'that passed: 0'*'only when repeated: 1'*'Suites that failed: 0'* ]]
    DOCTOR_STATUS=1 run -1 "${RUN[@]}"
    [[ $output == *'Verdict: FAILED'*'try-locks: did not pass'*'that passed: 1'* ]]
    with_suite "$CREATE; ! mkdir broke || echo two holders"
    run -1 "${RUN[@]}"
    [[ $output == *'Verdict: FAILED'*'broken promise: 1'* ]]
    is_clean
}

@test "it creates nothing that it may not delete" {
    local before
    before=$(tell_front verified)
    tell_front answer 400 '{"__type":"AccessDeniedException"}'
    run -1 "${RUN[@]}"
    [[ $output == *'no table was created'* && $(tell_front verified) == $((before + 2)) ]]
}

@test "^C ends the suite and deletes the tables, even if it is pressed again" {
    start_run
    kill -INT -- "-$pid"
    wait_until grep -q Deleting out
    kill -INT -- "-$pid"
    wait "$pid" && false
    output=$(<out)
    [[ $output == *'Verdict: STOPPED by SIGINT'* ]]
    wait_until suite_has_ended
    is_clean
}

@test "after a kill, the printed command deletes the tables whatever the shell's profile and Region" {
    local command
    with_credential_process true
    start_run
    kill -KILL "$pid"
    wait_until suite_has_ended
    output=$(<out)
    command=$(sed -n 's/--clean/--built &/; s/.*If this is killed: //p' out)
    [[ $command == *" AWS_ENDPOINT_URL=$AWS_ENDPOINT_URL "* ]]
    output+=$(AWS_PROFILE=other AWS_REGION=us-west-2 sh -c "$command")
    [[ $output == *'Tables to delete'*'eu-north-1: 2'* ]]
    is_clean
    run -0 sh -c "$command"
    [[ $output == *'another account or Region'* && $output != *'No table is left'* ]]
}

@test "a suite notices neither replaced keys nor a single refusal of the new ones" {
    with_credential_process true
    start_run
    sleep 5 # the signer asks its source at most that often
    echo '{"Version":1,"AccessKeyId":"AKIDNEW","SecretAccessKey":"new"}' >keys
    tell_front expire AKIDCALLER
    tell_front answer 400 '{"__type":"com.amazon.coral.service#UnrecognizedClientException"}'
    finish_run 0
    [[ $output == *'Verdict: PASSED'*'that passed: 1'*'Refusals of the credentials'* ]]
    is_clean
}

@test "without valid keys, it stops and says which tables are left" {
    sed -i '/^const PAUSES_MS/s/000//g' test/release/aws/account.js
    start_run
    tell_front expire AKIDCALLER
    finish_run 1
    [[ $output == *'To try again: '*'Verdict: STOPPED by expired or invalid credentials'* ]]
    [[ $output == *"TABLES MAY BE LEFT in eu-north-1, named $(prefix)"* ]]
    [ "$(grep -c ExpiredToken out)" = 2 ]
}

@test "a credential_process can ask for a code on the terminal" {
    with_credential_process 'read -r code </dev/tty'
    with_suite true
    run -0 script -qec "${RUN[*]}" /dev/null < <(seq 10)
    [[ $output == *'Verdict: PASSED'* ]]
}

@test "the limit on tables" {
    with_limit tables 2
    with_suite "$CREATE; $CREATE-2; $CREATE-3"
    run -1 "${RUN[@]}"
    [[ $output == *'STOPPED by the limit on tables'*'used 2 tables'* ]]
    is_clean
}

@test "the limit on requests" {
    with_limit requests 10
    with_suite "while :; do $CREATE; done"
    run -1 "${RUN[@]}"
    [[ $output == *'STOPPED by the limit on requests'*'and 10 requests'* ]]
    is_clean
}

@test "the limit on time" {
    with_limit minutes 0.1
    with_suite "$CREATE; sleep 987"
    run -1 "${RUN[@]}"
    [[ $output == *'STOPPED by the limit on time'* ]]
    is_clean
}
