# table_cfn_lint.bats - AWS's cfn-lint checks the template for CloudFormation. It works offline, but takes too long to
# install for each change.

load ../../cli/helpers

setup() {
    CFN_LINT=$ROOT/build/venv/cfn-lint/bin/cfn-lint
    [ -x "$CFN_LINT" ] || skip 'scripts/test has not installed cfn-lint'
    cd "$BATS_TEST_TMPDIR"
}

OPTIONS=('--tag a=b --tag empty=' --deletion-protection --point-in-time-recovery --forget
    '--partition-key p:'{S,N,B} '--sort-key s:'{S,N,B})

@test "the template is valid without options, with each one, and with all of them" {
    local options count=0
    for options in '' "${OPTIONS[@]}" "${OPTIONS[*]:0:5} ${OPTIONS[-1]}"; do
        count=$((count + 1))
        # shellcheck disable=SC2086 # into words
        "$DDBLOCK" table template cloudformation $options locks >"$count.json"
    done
    "$DDBLOCK" table template cloudformation --deletion-protection locks | sed s/DeletionProtection/Deletion/ >wrong.json
    run -2 "$CFN_LINT" --format parseable --template ./*.json
    [[ ${#lines[@]} -eq 1 && $output == *wrong.json:*DeletionEnabled* ]]
}

# The other options choose where requests go, or are for "table create".
@test "that covers every option of the template" {
    local option
    for option in $("$DDBLOCK" table template --help | sed -n 's/^      \(--[a-z-]*\).*/\1/p'); do
        [[ " ${OPTIONS[*]} --if-not-exists --region --profile --endpoint --ca-file " == *" $option "* ]]
    done
    [ -n "$option" ]
}
