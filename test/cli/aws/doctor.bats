# doctor.bats - ddblock doctor on emulators and files. Scripted replies are in the unit test.

load front

setup_file() {
    export TABLE="doctor_$$_$RANDOM"
}

setup() {
    export AWS_ACCESS_KEY_ID=test AWS_SECRET_ACCESS_KEY=test AWS_REGION=us-east-1 LC_ALL=C
    use_home "$BATS_TEST_TMPDIR"
}

on_emulator() {
    [ -n "${!1:-}" ] || skip "no emulator to test with"
    export AWS_ENDPOINT_URL=${!1}
}

# a_table_that_is_well EMULATOR FINDING_ABOUT_FENCES
a_table_that_is_well() {
    on_emulator "$1"
    "$DDBLOCK" table create "$TABLE"
    run -0 "$DDBLOCK" doctor --table "$TABLE"
    output=$(grep -v '^note connection: a request takes' <<<"$output") # on a busy machine
    [[ $output == *"$2"* ]]
    output=$(grep -v ConditionCheckItem <<<"$output")
    [[ $output != *"BAD "* && $output != *"note"* ]]
    [ "$(grep -c '^ok   permission: ' <<<"$output")" = 4 ]
    run -0 "$DDBLOCK" table check "$TABLE"
    [[ $output != *ConditionCheckItem* ]]
    # Nothing was written.
    run -0 "$DDBLOCK" show --table "$TABLE" ddblock-doctor
    [[ $output == *"free"* ]]
}

@test "a healthy table, on the main emulator" {
    a_table_that_is_well DDBLOCK_TEST_DYNAMODB_ENDPOINT "ok   permission: ConditionCheckItem"
}

@test "a healthy table, on dynalite" {
    a_table_that_is_well DDBLOCK_TEST_DYNALITE_ENDPOINT "this endpoint has no transactions"
}

@test "no table" {
    on_emulator DDBLOCK_TEST_DYNAMODB_ENDPOINT
    run -78 "$DDBLOCK" doctor --table "$TABLE.none" --partition-key pk
    [[ $output == *"BAD  table: there is no table"*" --partition-key pk $TABLE.none"* ]]
}

@test "the suggested command creates the missing table, at the same endpoint and with the same profile" {
    on_emulator DDBLOCK_TEST_DYNAMODB_ENDPOINT
    local endpoint=$DDBLOCK_TEST_DYNAMODB_ENDPOINT profile="it's;\$HOME" suggested
    local lock=(--region eu-west-1 --partition-key 'my id:N' --sort-key 'a:b:S' --sort x 12 -- true)
    # Without the profile the command has no keys, and without the endpoint it asks the other emulator.
    on_emulator DDBLOCK_TEST_DYNALITE_ENDPOINT
    unset AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY AWS_ENDPOINT_URL_DYNAMODB
    export AWS_SHARED_CREDENTIALS_FILE=$BATS_TEST_TMPDIR/credentials PATH=${DDBLOCK%/*}:$PATH
    (umask 077 && printf '[%s]\naws_access_key_id = a\naws_secret_access_key = b\n' "$profile" \
        >"$AWS_SHARED_CREDENTIALS_FILE")

    run -78 "$DDBLOCK" run --table "$TABLE.flags" --endpoint "$endpoint" --profile "$profile" "${lock[@]}"
    suggested=${output#*create it with: }
    sh -c "$suggested"
    "$DDBLOCK" run --table "$TABLE.flags" --endpoint "$endpoint" --profile "$profile" "${lock[@]}"

    run -78 env AWS_PROFILE="$profile" AWS_ENDPOINT_URL="$endpoint" "$DDBLOCK" run --table="-$TABLE" "${lock[@]}"
    suggested=${output#*create it with: }
    sh -c "$suggested"
    "$DDBLOCK" run --table="-$TABLE" --endpoint "$endpoint" --profile "$profile" "${lock[@]}"
}

@test "every command refuses a missing profile, although the environment has keys" {
    on_emulator DDBLOCK_TEST_DYNAMODB_ENDPOINT
    local refusal='the profile "emulatr" (AWS_PROFILE) is not in ' table=$TABLE.profile command
    export AWS_CONFIG_FILE=$BATS_TEST_TMPDIR/config
    echo '[profile emulator]' >"$AWS_CONFIG_FILE"

    for command in "table create $table" "table check $table" "doctor --table $table" "run --table $table lock true"; do
        # shellcheck disable=SC2086
        AWS_PROFILE=emulatr run -78 "$DDBLOCK" $command
        [[ $output == *"$refusal"*"; correct AWS_PROFILE, or unset it"* ]]
        # shellcheck disable=SC2086
        AWS_PROFILE=emulator run -0 "$DDBLOCK" $command
    done
}

@test "a secret that is indented below a setting is not shown" {
    local setting
    export AWS_CONFIG_FILE=$BATS_TEST_TMPDIR/config
    unset AWS_REGION AWS_CA_BUNDLE
    for setting in ca_bundle region max_attempts use_fips_endpoint account_id_endpoint_mode; do
        printf '[default]\n%s = value\n  "SecretAccessKey": "s3cr3t",\n' "$setting" >"$AWS_CONFIG_FILE"
        run ! "$DDBLOCK" doctor --table "$TABLE" --endpoint https://127.0.0.1:1
        [[ $output == *'value\x0A...'* && $output != *Secret* && $output != *s3cr3t* ]]
    done
}

@test "a shared file that is skipped as unreadable is named with the cause" {
    on_emulator DDBLOCK_TEST_DYNAMODB_ENDPOINT
    local config=$HOME/.aws/config credentials=$HOME/.aws/credentials table=$TABLE.unreadable
    local cause='may not be read by this user' tool=("$DDBLOCK")
    if [ "$EUID" = 0 ]; then
        need_capabilities SETPCAP
        tool=(setpriv --bounding-set '-dac_override,-dac_read_search' --inh-caps -all "$DDBLOCK")
    fi
    mkdir -p "$HOME/.aws"
    printf '[default]\naws_access_key_id = a\naws_secret_access_key = b\n' >"$credentials"
    echo '[profile other]' >"$config"
    chmod 000 "$credentials"

    # With credentials from elsewhere, only doctor mentions it.
    "$DDBLOCK" table create "$table"
    run -0 "${tool[@]}" run --table "$table" lock -- true
    [ -z "$output" ]
    run -0 "${tool[@]}" doctor --table "$table"
    [[ $output == *"note profile: $credentials $cause, so "* ]]
    AWS_PROFILE=p run -78 "${tool[@]}" run --table "$table" lock -- true
    [[ $output == *'(AWS_PROFILE) is not in ~/.aws/config; '*"; $credentials $cause" ]]

    unset AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY
    run -78 "${tool[@]}" doctor --table "$table"
    [[ $output == *"BAD  credentials: "*"\"default\" is not in ~/.aws/config; $credentials $cause;"* ]]
    echo '[default]' >"$config"
    run -78 "${tool[@]}" run --table "$table" lock -- true
    [[ $output == *"\"default\" has none; $credentials $cause;"* ]]
    chmod 000 "$config"
    run -78 "${tool[@]}" run --table "$table" lock -- true
    [[ $output == *"is not in any readable file; $config and $credentials $cause;"* ]]
    run -78 env -u AWS_REGION -u AWS_ENDPOINT_URL "${tool[@]}" doctor --table "$table"
    [[ $output == *"BAD  settings: no region: "*"; $config and $credentials $cause"* ]]
}

@test "other keys" {
    on_emulator DDBLOCK_TEST_DYNAMODB_ENDPOINT
    "$DDBLOCK" table create --partition-key pk:N --sort-key sk:B "$TABLE.keys"
    run -78 "$DDBLOCK" doctor --table "$TABLE.keys"
    [[ $output == *'BAD  keys: table '*' has the partition key "pk" (N) and the sort key "sk" (B), but --partition-key is "id" (S) and --sort-key is not set'* ]]
    run -78 "$DDBLOCK" run --table "$TABLE.keys" lock -- true
    [[ $output == *'has the partition key "pk" (N) and the sort key "sk" (B), but --partition-key is "id" (S) and --sort-key is not set'* ]]
    run -78 "$DDBLOCK" doctor --table "$TABLE.keys" --partition-key pk --sort-key sk
    [[ $output == *"key types with --partition-key pk:N --sort-key sk:B, or use another table"* ]]
    run -0 "$DDBLOCK" doctor --table "$TABLE.keys" --partition-key pk:N --sort-key sk:B
}

@test "ticks and crosses where the terminal has them" {
    run -0 env LC_ALL=C.UTF-8 "$DDBLOCK" doctor --file "$BATS_TEST_TMPDIR/none"
    [[ $output == "✓ place: "* ]]
}

@test "no credentials, no region, no server" {
    run -78 env -u AWS_ACCESS_KEY_ID -u AWS_SECRET_ACCESS_KEY "$DDBLOCK" doctor \
        --table "$TABLE" --endpoint http://127.0.0.1:1
    [[ $output == *"BAD  credentials: no credentials: "* ]]
    run -78 env -u AWS_REGION "$DDBLOCK" doctor --table "$TABLE"
    [[ $output == *"BAD  settings: no region: give --region, "* ]]
    run -69 "$DDBLOCK" doctor --table "$TABLE" --endpoint http://127.0.0.1:1
    [[ $output == *"BAD  connection: cannot reach 127.0.0.1:1"* ]]
}

@test "expired keys are reported" {
    run -69 env AWS_ACCESS_KEY_ID=A AWS_SECRET_ACCESS_KEY=s AWS_REGION=us-east-1 \
        AWS_CREDENTIAL_EXPIRATION=2020-01-01T00:00:00Z AWS_CA_BUNDLE="$("$ROOT/test/support/system_ca_file.sh")" \
        "$DDBLOCK" doctor --table "$TABLE" --endpoint http://127.0.0.1:1
    [[ $output == *"note credentials: from the environment, by which they expired "*" s ago"* ]]
    [[ $output != *"trusted are"* ]] # there is no TLS
}

@test "files" {
    local file=$BATS_TEST_TMPDIR/locks
    run -0 "$DDBLOCK" doctor --file "$file"
    [[ $output == *"note file: $file does not exist yet"* ]]
    [ ! -e "$file" ]
    "$DDBLOCK" run --file "$file" lock -- true
    run -0 "$DDBLOCK" doctor --file "$file"
    [[ $output == *"ok   file: $file is a lock file"* ]]
    echo "no locks at all, just words" >"$file.text"
    run -78 "$DDBLOCK" doctor --file "$file.text"
    [[ $output == *"BAD  file: "*"is not a lock file"* ]]
    run -69 "$DDBLOCK" doctor --file "$BATS_TEST_TMPDIR/nowhere/locks"
    [[ $output == *"BAD  place: "*"No such file or directory; create it, or name another file"* ]]
    [[ $output != *"the first lock creates it"* ]]
    run -69 "$DDBLOCK" run --file "$BATS_TEST_TMPDIR/nowhere/locks" lock -- true
}

@test "a full disk" {
    need_user_namespace
    run -69 unshare -rm bash -c '
        mkdir "$1" && mount -t tmpfs -o size=128k tmpfs "$1" && head -c 100000 /dev/zero >"$1/rest" &&
            exec "$2" doctor --file "$1/locks"' bash "$BATS_TEST_TMPDIR/disk" "$DDBLOCK"
    [[ $output == *"BAD  place: its disk is full"* ]]
}

@test "wrong usage" {
    run -64 "$DDBLOCK" doctor
    run -64 "$DDBLOCK" doctor --table a --file b
    run -64 "$DDBLOCK" doctor --table a lock
    run -0 "$DDBLOCK" doctor --help
}
