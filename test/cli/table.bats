# table.bats - "ddblock table create", "check" and "template".

load helpers

# The options of the endpoint.
use_endpoint() {
    use_dynamodb none
    PLACE=(--endpoint "$DDBLOCK_TEST_DYNAMODB_ENDPOINT")
    TABLE="cli_table_$$_$BATS_TEST_NUMBER"
}

table() {
    local subcommand=$1
    shift
    "$DDBLOCK" table "$subcommand" "${PLACE[@]}" "$@"
}

# field PATH…: that part of the JSON on standard input, by a parser that is not ours.
field() {
    node -p 'JSON.stringify(process.argv.slice(1).reduce((o, k) => o[k],
        JSON.parse(require("fs").readFileSync(0, "utf8"))))' "$@"
}

@test "create: with tags and protection; check finds nothing wrong" {
    use_endpoint
    run -0 table create --tag team=locks --tag "empty=" --deletion-protection "$TABLE"
    [ "$output" = "table $TABLE is active" ]
    run -0 table check "$TABLE"
    [[ $output != *wrong* ]]
}

@test "create: --if-not-exists warns of each setting that an existing table does not get" {
    use_endpoint
    table create "$TABLE"
    run -0 --separate-stderr table create --if-not-exists --deletion-protection --tag a=b "$TABLE"
    [ "$output" = "table $TABLE is active" ]
    [[ $stderr == *'--deletion-protection was not applied'*'--tag was not applied'* ]]
    run -0 table create --if-not-exists "$TABLE"
    [ "$output" = "table $TABLE is active" ]

    run -0 table create --if-not-exists --deletion-protection --tag a=b "$TABLE-new"
    [ "$output" = "table $TABLE-new is active" ]
    run -0 table create --if-not-exists --deletion-protection "$TABLE-new"
    [ "$output" = "table $TABLE-new is active" ]
}

@test "create: of many that start at once, one creates the table" {
    use_endpoint
    local jobs=() job
    for _ in 1 2 3 4; do
        table create --if-not-exists "$TABLE" 3>&- &
        jobs+=($!)
    done
    for job in "${jobs[@]}"; do
        wait "$job"
    done
    run -78 table create "$TABLE"
    [[ $output == *"exists already"* ]]
    run -78 table create --if-not-exists --partition-key other "$TABLE"
    [[ $output == *'has the partition key "id" (S), but --partition-key is "other" (S): specify'* ]]
}

@test "check: reports every difference" {
    use_endpoint
    table create --partition-key pk:N --sort-key sk "$TABLE"
    run -78 table check "$TABLE"
    [[ $output == *"wrong: keys: "*"pk"* ]]
    run -78 table check --partition-key pk:S --sort-key sk "$TABLE"
    [[ $output == *"wrong: keys: "* ]]
    run -78 table check --partition-key pk:N --sort-key sk:B "$TABLE"
    [[ $output == *"wrong: keys: "* ]]
    run -0 table check --partition-key pk:N --sort-key sk "$TABLE"
    run -78 table check "$TABLE-missing"
    [[ $output == *"wrong: table: "* ]]
}

@test "template cloudformation: JSON with the given options" {
    run -0 "$DDBLOCK" table template cloudformation locks
    [ "$(field Resources LockTable Properties KeySchema <<<"$output")" = \
        '[{"AttributeName":"id","KeyType":"HASH"}]' ]
    run -0 "$DDBLOCK" table template cloudformation --partition-key 'p"k:N' --sort-key s:B \
        --tag 'a=b"=c' --tag d= --deletion-protection --point-in-time-recovery locks
    [ "$(field Resources LockTable Properties <<<"$output")" = \
        '{"TableName":"locks","BillingMode":"PAY_PER_REQUEST","AttributeDefinitions":[{"AttributeName":"p\"k","AttributeType":"N"},{"AttributeName":"s","AttributeType":"B"}],"KeySchema":[{"AttributeName":"p\"k","KeyType":"HASH"},{"AttributeName":"s","KeyType":"RANGE"}],"DeletionProtectionEnabled":true,"PointInTimeRecoverySpecification":{"PointInTimeRecoveryEnabled":true},"Tags":[{"Key":"a","Value":"b\"=c"},{"Key":"d","Value":""}]}' ]
}

npm_module() {
    [ -e "$ROOT/test/support/npm/node_modules/$1" ] || skip "the npm packages of test/support/npm are not installed"
}

@test "template iam: a policy" {
    run -0 "$DDBLOCK" table template iam --region eu-west-1 locks
    [ "$(field Statement 0 Resource <<<"$output")" = '"arn:aws:dynamodb:eu-west-1:*:table/locks"' ]
    [ "$(field Version <<<"$output")" = '"2012-10-17"' ]
    run -0 "$DDBLOCK" table template iam arn:aws-cn:dynamodb:cn-north-1:123456789012:table/locks
    [ "$(field Statement 3 Resource <<<"$output")" = \
        '"arn:aws-cn:dynamodb:cn-north-1:123456789012:table/locks"' ]
    [ "$(field Statement 5 Resource <<<"$output")" = \
        '"arn:aws-cn:dynamodb::123456789012:global-table/locks"' ]
    run -64 "$DDBLOCK" table template iam arn:aws:s3:::a-bucket-is-no-table
}

@test "template iam: the partition is that of the region" {
    local pair
    for pair in cn-north-1:aws-cn us-gov-west-1:aws-us-gov eusc-de-east-1:aws-eusc; do
        AWS_REGION=eu-west-1 run -0 "$DDBLOCK" table template iam --region "${pair%:*}" locks
        [ "$(grep -o 'arn:[^"]*' <<<"$output" | uniq | xargs)" = \
            "arn:${pair#*:}:dynamodb:${pair%:*}:*:table/locks arn:${pair#*:}:dynamodb::*:global-table/locks" ]
    done
    AWS_REGION=cn-north-1 run -0 "$DDBLOCK" table template iam locks
    [[ $output == *'"arn:aws-cn:dynamodb:*:*:table/locks"'* && $output != *arn:aws:* ]]
}

@test "template terraform: as terraform formats it" {
    local options
    run -0 "$DDBLOCK" table template terraform --tag 'a=${b}%{c}' locks
    [[ $output == *'tags = { "a" = "$${b}%%{c}" }'* ]]
    # The next case parses the template without it.
    command -v terraform >/dev/null || skip "optional: Terraform is not open source, so no script installs it"
    for options in "" "--sort-key s:N" "--deletion-protection --point-in-time-recovery" \
        "--sort-key s --deletion-protection --tag a=b --tag c=d"; do
        # shellcheck disable=SC2086 # into words
        "$DDBLOCK" table template terraform $options locks >"$BATS_TEST_TMPDIR/locks.tf"
        terraform fmt -check -diff "$BATS_TEST_TMPDIR/locks.tf"
    done
}

@test "template terraform: what HCL's own parser reads in it" {
    npm_module @cdktf/hcl2json
    run -0 "$DDBLOCK" table template terraform --sort-key s:N --deletion-protection \
        --point-in-time-recovery --tag 'a=${b}%{c}"' locks
    [ "$(node -e '
        const { parse } = require(process.argv[1]);
        parse("locks.tf", require("fs").readFileSync(0, "utf8")).then(read =>
        {
            const [table] = read.resource.aws_dynamodb_table.locks;
            console.log(table.name, table.billing_mode, table.hash_key, table.range_key,
                table.attribute.map(one => one.name + ":" + one.type).join(),
                table.deletion_protection_enabled, table.point_in_time_recovery[0].enabled,
                JSON.stringify(table.tags));
            process.exit(0); /* its worker would keep the process */
        });' "$ROOT/test/support/npm/node_modules/@cdktf/hcl2json" <<<"$output")" = \
        'locks PAY_PER_REQUEST id s id:S,s:N true true {"a":"$${b}%%{c}\""}' ]
}

@test "wrong usage" {
    run -64 "$DDBLOCK" table
    run -64 "$DDBLOCK" table crate locks
    run -64 "$DDBLOCK" table create
    run -64 "$DDBLOCK" table create --tag nonsense locks
    run -64 "$DDBLOCK" table create --tag =x locks
    run -64 "$DDBLOCK" table check --tag a=b locks
    run -64 "$DDBLOCK" table template
    run -64 "$DDBLOCK" table template pulumi locks
    run -64 "$DDBLOCK" table template iam "a b"
    run -64 "$DDBLOCK" table template terraform arn:aws:dynamodb:eu-west-1:123456789012:table/x
}
