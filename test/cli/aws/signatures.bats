# signatures.bats - another implementation checks that every request is signed as AWS requires;
# refused, throttled and outdated requests are handled; no secret appears.

load front

ID=AKIDSIGNED
SECRET="s3cret/of+the=test"
TOKEN="t0ken/of+the=test"

setup_file() {
    export TABLE="aws_$$_$RANDOM"
    [ -n "${DDBLOCK_TEST_DYNAMODB_ENDPOINT:-}" ] || return 0
    export AWS_ACCESS_KEY_ID=AKIDEXAMPLE AWS_SECRET_ACCESS_KEY=test AWS_REGION=us-east-1
    "$DDBLOCK" table create --endpoint "$DDBLOCK_TEST_DYNAMODB_ENDPOINT" "$TABLE"
}

setup() {
    need_emulator
    export AWS_ACCESS_KEY_ID=$ID AWS_SECRET_ACCESS_KEY=$SECRET AWS_REGION=us-east-1
    use_home "$BATS_TEST_TMPDIR"
    lock_name
}

teardown() {
    stop_front
}

use_front() {
    start_front "$@"
    PLACE=(--endpoint "http://127.0.0.1:$front_port" --table "$TABLE")
}

# Fails if a secret or a signature is in what was said.
no_secret_shows() {
    [[ $output != *"$SECRET"* && $output != *"$TOKEN"* && $output != *AWS4-HMAC* ]]
}

@test "a lock from start to end, with every signature verified" {
    use_front "{\"$ID\": {\"secret\": \"$SECRET\"}}"
    run -0 ddblock run -v --lease 8s --heartbeat 300ms "$LOCK" -- sleep 2
    no_secret_shows
    [ "$(tell_front refused)" = 0 ]
    [ "$(tell_front verified)" -ge 5 ] # acquire, heartbeats, release
}

@test "a fail-closed lock that is shown and broken, with every signature verified" {
    use_front "{\"$ID\": {\"secret\": \"$SECRET\"}}"
    ddblock run --fail-closed "$LOCK" -- true
    run -0 ddblock show "$LOCK"
    [ "$(tell_front refused)" = 0 ]
    [ "$(tell_front verified)" -ge 3 ]
}

@test "a session token is signed" {
    use_front "{\"$ID\": {\"secret\": \"$SECRET\", \"token\": \"$TOKEN\"}}"
    export AWS_SESSION_TOKEN=$TOKEN
    run -0 ddblock run -v "$LOCK" -- true
    no_secret_shows
    [ "$(tell_front refused)" = 0 ]
    unset AWS_SESSION_TOKEN
    run -69 ddblock run -v "$LOCK" -- true
    no_secret_shows
}

@test "the verifier refuses a wrong signature" {
    use_front "{\"$ID\": {\"secret\": \"another\"}}"
    run -69 ddblock run -v "$LOCK" -- true
    [[ $output == *"is the secret access key from the environment, the region us-east-1 or this machine's clock wrong?"* ]]
    no_secret_shows
    [ "$(tell_front verified)" = 0 ]
}

@test "an unknown key" {
    use_front '{}'
    run -69 ddblock run -v "$LOCK" -- true
    [[ $output == *"does not know the access key from the environment"* ]]
    no_secret_shows
}

@test "expired keys in the environment are named, and retries end" {
    use_front "{\"$ID\": {\"secret\": \"$SECRET\"}}"
    tell_front expire "$ID"
    run -69 ddblock run -v "$LOCK" -- true
    [[ $output == *"the keys from the environment have expired"* ]]
    [ "$(tell_front refused)" = 1 ]
}

# use_process SECONDS: keys come from a process. The first ones expire after this many seconds;
# others do once the file new exists.
use_process() {
    use_front "{\"OLD\": {\"secret\": \"$SECRET\"}, \"NEW\": {\"secret\": \"$SECRET\", \"token\": \"$TOKEN\"}}"
    cat >"$BATS_TEST_TMPDIR/process" <<EOF
#!/bin/sh
echo asked >>"$BATS_TEST_TMPDIR/asked"
if [ -e "$BATS_TEST_TMPDIR/new" ]; then
    echo '{"Version": 1, "AccessKeyId": "NEW", "SecretAccessKey": "$SECRET", "SessionToken": "$TOKEN"}'
else
    echo '{"Version": 1, "AccessKeyId": "OLD", "SecretAccessKey": "$SECRET", "Expiration": "'\$(date -u -d "+$1 seconds" +%Y-%m-%dT%H:%M:%SZ)'"}'
fi
EOF
    chmod +x "$BATS_TEST_TMPDIR/process"
    mkdir "$BATS_TEST_TMPDIR/.aws"
    printf '[default]\ncredential_process = %s\n' "$BATS_TEST_TMPDIR/process" >"$BATS_TEST_TMPDIR/.aws/config"
    unset AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY
}

@test "keys are refreshed before they expire" {
    use_process 20
    start_ddblock -v --lease 6s --heartbeat 500ms "$LOCK" -- sleep 13
    wait_until test -e "$BATS_TEST_TMPDIR/asked"
    touch "$BATS_TEST_TMPDIR/new"
    wait "$pid"
    [ "$(wc -l <"$BATS_TEST_TMPDIR/asked")" = 2 ]
    [ "$(tell_front refused)" = 0 ]
    output=$(cat "$BATS_TEST_TMPDIR/err")
    [[ $output == *"released"* ]]
    no_secret_shows
}

@test "keys that AWS refuses as expired are refreshed while the lock is held" {
    use_process 3600
    start_ddblock -v --lease 6s --heartbeat 500ms "$LOCK" -- sleep 8
    wait_until test -e "$BATS_TEST_TMPDIR/asked"
    sleep 6 # keys that were returned a moment ago are not requested again
    touch "$BATS_TEST_TMPDIR/new"
    tell_front expire OLD
    wait "$pid"
    [ "$(wc -l <"$BATS_TEST_TMPDIR/asked")" = 2 ]
    [ "$(tell_front refused)" -ge 1 ]
    output=$(cat "$BATS_TEST_TMPDIR/err")
    [[ $output == *"released"* && $output != *"lost"* ]]
    no_secret_shows
}

@test "a process that renews its keys only as they expire is asked again at once" {
    use_process 3600
    echo "touch '$BATS_TEST_TMPDIR/new'" >>"$BATS_TEST_TMPDIR/process"
    tell_front expire OLD
    run -0 ddblock run "$LOCK" -- true
    [ "$(wc -l <"$BATS_TEST_TMPDIR/asked")" = 2 ]
}

@test "throttled requests wait as long as the store says" {
    use_front "{\"$ID\": {\"secret\": \"$SECRET\"}}"
    tell_front throttle 1 2000
    local began=$SECONDS
    run -0 ddblock run -v "$LOCK" -- true
    ((SECONDS - began >= 1))
    tell_front throttle 9 1
    run -69 env AWS_MAX_ATTEMPTS=1 "$DDBLOCK" run -vn "${PLACE[@]}" "$LOCK" -- true
    [[ $output == *"throttled the request"* ]]
}

@test "a clock that is an hour off" {
    use_front "{\"$ID\": {\"secret\": \"$SECRET\"}}"
    tell_front clock 3600
    run -0 ddblock run -v "$LOCK" -- true
    run -0 ddblock doctor
    [[ $output == *"clock: 3"*" s behind DynamoDB's"* ]]
    tell_front clock -3600
    run -0 ddblock doctor
    [[ $output == *" s ahead of DynamoDB's"* ]]
}

@test "a denied action" {
    use_front "{\"$ID\": {\"secret\": \"$SECRET\"}}"
    tell_front answer 400 '{"__type":"com.amazon.coral.service#AccessDeniedException","Message":"User: arn:aws:iam::111122223333:user/bob is not authorized to perform: dynamodb:UpdateItem"}'
    run -69 ddblock run "$LOCK" -- true
    [[ $output == *"{\"Effect\":\"Allow\",\"Action\":\"dynamodb:UpdateItem\",\"Resource\":\"arn:aws:dynamodb:us-east-1:*:table/$TABLE\"}"* ]]
}

# write_key ID [SECRET]: the only key in the credentials file.
write_key() {
    mkdir -p "$HOME/.aws"
    printf '[default]\naws_access_key_id = %s\naws_secret_access_key = %s\n' "$1" "${2:-$SECRET}" >"$HOME/.aws/new"
    chmod 600 "$HOME/.aws/new"
    mv "$HOME/.aws/new" "$HOME/.aws/credentials"
}

@test "a job survives the rotation of its key" {
    use_front "{\"OLD\": {\"secret\": \"$SECRET\"}, \"NEW\": {\"secret\": \"$SECRET\"}}"
    unset AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY
    write_key OLD
    # The lease must also last while this test writes the new key, however slow the machine is.
    start_ddblock -v --lease 40s --heartbeat 500ms "$LOCK" -- \
        sh -c "while [ ! -e '$HOME/done' ]; do sleep 0.1; done"
    wait_until err_has "the command runs"
    tell_front expire OLD
    wait_until err_has "a heartbeat failed and is retried: .* have expired"
    write_key NEW
    wait_until err_has "the store answers again"
    touch "$HOME/done"
    expect_end 0 "$pid"
    output=$(<"$BATS_TEST_TMPDIR/err")
    [[ $output == *'AWS no longer accepts the keys from the profile "default"; asking for new ones'* ]]
    no_secret_shows
}

@test "a job survives reading its new key with the old secret" {
    use_front "{\"OLD\": {\"secret\": \"old\"}, \"NEW\": {\"secret\": \"$SECRET\"}}"
    unset AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY
    write_key OLD old
    start_ddblock -v --lease 40s --heartbeat 500ms "$LOCK" -- \
        sh -c "while [ ! -e '$HOME/done' ]; do sleep 0.1; done"
    wait_until err_has "the command runs"
    write_key NEW old
    tell_front expire OLD
    wait_until err_has "a heartbeat failed and is retried: .*InvalidSignatureException"
    write_key NEW
    wait_until err_has "the store answers again"
    touch "$HOME/done"
    expect_end 0 "$pid"
}

@test "a wrong secret in a profile fails after one request, with one message" {
    use_front "{\"$ID\": {\"secret\": \"another\"}}"
    unset AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY
    write_key "$ID"
    run -69 ddblock run "$LOCK" -- true
    [[ ${#lines[@]} = 1 && $output == *'is the secret access key from the profile "default"'* ]]
    [ "$(tell_front refused)" = 1 ]
}
