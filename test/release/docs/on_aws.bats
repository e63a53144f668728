#!/usr/bin/env bats
# on_aws.bats - follows the setup and the alarm of docs/shell/cron.md on the main emulator. A script that records its
# arguments stands in for the AWS CLI, so this shows what CloudWatch is told, and not what it does.

load ../../docs/helpers

PAGE=docs/shell/cron.md

setup() {
    without_configuration
    install_tool
    printf '#!/bin/sh\necho "$*"\n' >bin/aws
    printf '#!/bin/sh\necho reported\n' >bin/report
    chmod +x bin/*
}

# as_cron PATTERN: runs the page's first crontab line that is like that, with only the emulator's variables.
# bin stands for /app and for the directory of aws. The tool's path is adapted as the page says.
as_cron() {
    local crontab
    crontab=$(block "$PAGE" "$1" crontab | sed "s#/app #bin #; s#/usr/local/bin/ddblock#$(command -v ddblock)#; s#/usr/local/#$PWD/#")
    env -i HOME="$PWD" AWS_EC2_METADATA_DISABLED=true AWS_ENDPOINT_URL_DYNAMODB="$AWS_ENDPOINT_URL_DYNAMODB" \
        AWS_ACCESS_KEY_ID="$AWS_ACCESS_KEY_ID" AWS_SECRET_ACCESS_KEY=made-up \
        sh -c "$(cut -d ' ' -f 6- <<<"$crontab")"
}

# publishes VALUE: the alarm's crontab line publishes that.
publishes() {
    run -0 as_cron put-metric-data
    [[ $output == "cloudwatch put-metric-data --region eu-west-1 "*" --value $1" ]]
}

@test "the job runs once, and the metric is 0 only after that" {
    use_own_account
    publishes 78
    block "$PAGE" 'table create' | does_what_it_shows
    publishes 1
    run -0 as_cron 'ddblock run'
    [ "$output" = reported ]
    run -0 as_cron 'ddblock run'
    [[ $output != *reported* ]]
    publishes 0
}

@test "the crontab also works with the tool in /usr/bin, as on Amazon Linux" {
    use_own_account
    block "$PAGE" 'table create' | does_what_it_shows
    mkdir -p usr/bin
    mv bin/ddblock usr/bin
    PATH=$PWD/usr/bin:$PATH
    hash -r
    run -0 as_cron 'ddblock run'
    [ "$output" = reported ]
    publishes 0
}

@test "the alarm watches the metric that the crontab publishes, and the policy allows it" {
    local metric
    metric=$(block "$PAGE" put-metric-data crontab | grep -oE -e '--namespace \S+ --metric-name \S+')
    run -0 sh -c "$(block "$PAGE" put-metric-alarm sh)"
    [[ $output == *" $metric "* ]]
    block "$PAGE" Statement json | grep -qF "\"cloudwatch:namespace\": \"$(cut -d ' ' -f 2 <<<"$metric")\""
}
