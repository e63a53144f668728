#!/usr/bin/env bats
# programs.bats - the manual's examples in Go, Java, JavaScript and the shell, on the main emulator.
# test/faults/recipes has the outages, and the leaders.

load ../../docs/helpers

setup() {
    without_configuration
    install_tool
    use_own_account
    ddblock table create locks
    pids=()
}

teardown() {
    kill -KILL "${pids[@]}" 2>/dev/null || true
}

# start COMMAND…: in the background, with its output in the file "log".
start() {
    : >log
    "$@" >>log 2>&1 3>&- &
    pids+=($!)
}

# holds_through_a_child SHORT LONG: two commands that run the same program, with little and with endless work.
# SHORT sleeps after the release. LONG prints "warned" when it must stop, and "stopped" 1.5 s later.
# shellcheck disable=SC2086 # into words
holds_through_a_child() {
    run -0 $1
    [ "$output" = $'token 1\nreleased' ]
    [[ $(ddblock show --table locks report) == *'free (released)'* ]]

    run ! env AWS_ACCESS_KEY_ID=WITHOUTTABLES $1
    [[ $output == *'there is no table'* && $output != *token* ]]

    start $2
    wait_until grep -qx 'token 2' log
    run -75 ddblock run --table locks --no-wait report -- true
    kill -KILL $!
    [ "$(ddblock run --table locks --wait 1m report -- sh -c 'echo "${DDBLOCK_TAKEN_OVER_FROM:-released}"')" = released ]

    # A signal to the child, as from systemd, is a warning too.
    start $2
    wait_until grep -qx 'token 4' log
    kill "$(ddblock show --table locks report | sed -n 's/^owner.*\[\([0-9]*\)]$/\1/p')"
    ddblock run --table locks --wait 1m --poll 100ms report -- grep -qx stopped log
    status=0
    wait $! || status=$?
    [ "$status" -eq 1 ]
}

@test "go-and-java.md: Go" {
    command -v go >/dev/null || skip 'Go is not installed'
    block docs/shell/go-and-java.md package go >short.go
    [ -z "$(gofmt -l short.go)" ]
    sed 's/time.Second/time.Hour/
         s/fmt.Println("stopped")/fmt.Println("warned"); time.Sleep(1500 * time.Millisecond); &/' short.go >long.go
    sed -i 's/fmt.Println("released")/time.Sleep(time.Second); &/' short.go
    export GOCACHE=$ROOT/build/go/cache
    go build short.go
    go build long.go
    holds_through_a_child ./short ./long
}

@test "go-and-java.md: a program that hangs, and an image without a shell" {
    command -v go >/dev/null || skip 'Go is not installed'
    block docs/shell/go-and-java.md package go | sed 's/time.Second/time.Hour/; s/"--grace", "3s"/"--grace", "1s", os.Args[1]/' >hangs.go
    GOCACHE=$ROOT/build/go/cache go build hangs.go
    start ./hangs --max-hold=5s
    wait_until grep -qx 'token 1' log
    kill -STOP $!
    ddblock run --table locks --wait 1m report -- grep -q 'reached --max-hold' log

    run -1 env PATH="$PWD/bin" ./hangs --max-hold=0
    [[ $output == *'exit status 127'* && $output != *token* ]]
}

@test "go-and-java.md: Java" {
    command -v javac >/dev/null || skip 'there is no Java compiler'
    block docs/shell/go-and-java.md class java >Report.java
    sed -i 's/System.out.println("released")/Thread.sleep(999); &/' Report.java
    javac -d short Report.java
    sed -i 's/sleep(1000)/sleep(3600000)/
            s/System.out.println("stopped")/System.out.println("warned"); Thread.sleep(1500); &/' Report.java
    javac -d long Report.java
    holds_through_a_child 'java -cp short Report' 'java -cp long Report'
}

@test "the AWS CLI: a fenced write" {
    local title='A "quoted" \ title'
    [ -x "$ROOT/build/venv/awscli/bin/aws" ] || skip 'scripts/test has not installed the AWS CLI'
    PATH=$ROOT/build/venv/awscli/bin:$PATH
    ddblock table create --region eu-west-1 reports
    block docs/fencing.md update-item sh >publish.sh
    sh -c "$(grep -o 'ddblock run .* publish.sh[^`]*' "$ROOT/docs/fencing.md")"
    ddblock run --table locks publisher -- sh publish.sh "$title"
    DDBLOCK_FENCING_TOKEN=1 run ! sh publish.sh late
    [[ $output == *ConditionalCheckFailedException* ]]
    run ! sh publish.sh 'without a lock'
    [[ $output == *DDBLOCK_FENCING_TOKEN* ]]
    [ "$(aws dynamodb scan --region eu-west-1 --table-name reports | jq -r '.Items[].title.S')" = "$title" ]
}

@test "aws.md: CDK makes the table and the policy of the tool's templates" {
    use_npm_registry
    npm install --prefix . --no-audit --no-fund --ignore-scripts aws-cdk-lib@2.200.0 constructs@10.4.2
    cat >stack.js <<JS
const assert = require("assert");
const { Stack, assertions: { Template }, aws_iam: iam } = require("aws-cdk-lib");
const stack = new Stack();
(function (role) {
$(block docs/operations/aws.md aws-cdk-lib js)
}).call(stack, new iam.Role(stack, "Jobs", { assumedBy: new iam.ServicePrincipal("ec2.amazonaws.com") }));
const made = type => Object.values(Template.fromStack(stack).findResources(type))[0];
const table = Object.values(require("$ROOT/templates/table.cloudformation.json").Resources)[0];
assert.deepStrictEqual(made("AWS::DynamoDB::Table"), table);
assert.deepStrictEqual(made("AWS::IAM::Policy").Properties.PolicyDocument.Statement[0].Action,
    require("$ROOT/templates/iam-fail-open.json").Statement[0].Action);
JS
    node stack.js
}
