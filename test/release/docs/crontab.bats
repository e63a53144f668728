#!/usr/bin/env bats
# crontab.bats - the crontab lines of the manual and the help, on three servers at once. The servers share a directory,
# so whatever a server does after it has skipped the job shows there.

load ../../docs/helpers

setup() {
    without_configuration
    install_tool
    use_own_account
    ddblock table create --region eu-west-1 locks
    mkdir app
    program app/report 'echo "$PWD" >>~/runs'
    program app/export 'echo export >>~/runs; echo "$1"'
    program app/sync 'echo sync >>~/runs; echo out; echo error >&2'
    program app/tidy 'echo tidy >>~/runs; echo nothing to do'
    program bin/dump 'echo rows'
    program bin/upload 'echo upload >>~/runs; cat >backup'
    # It is 04:00 on a Monday, so no scheduled time passes during a test.
    AHEAD_S=$(($(date -ud 'next monday 04:00' +%s) - $(date +%s)))
}

teardown() {
    rm -f slow
}

program() {
    printf '#!/bin/sh\n%s\n' "$2" >"$1"
    chmod +x "$1"
}

# as_cron LINE: runs its command, which ends at the first % without a backslash (crontab(5)).
as_cron() {
    local command
    command=$(cut -d ' ' -f 6- <<<"$1" |
        sed -E 's/([^\])%.*/\1/; s/\\%/%/g; s#/usr/local/bin/|/var/lib/|/tmp/##g; s#/app #~/app #')
    [ -n "$command" ] || return
    TZ=UTC with_wall_clock "$AHEAD_S" sh -c "$command"
}

# on_three_servers LINE: two start together, and the third when they have ended. Their statuses go to "statuses".
on_three_servers() {
    server() { as_cron "$1" && echo 0 >>statuses || echo $? >>statuses; }
    server "$1" 3>&- &
    server "$1"
    wait $!
    server "$1"
}

moved() {
    block docs/shell/cron.md pipefail crontab | grep -e "$1"
}

# results: prints and removes what the jobs have written.
results() {
    tail runs backup sync.log app/tidy.log app/users-*.csv && rm runs backup sync.log app/tidy.log app/users-*.csv
}

@test "the pages and the help have one line, which does its work once, in its directory and environment" {
    ddblock help run | sed -n '/^    0 3 /{N; N; s/\\\n *//g; s/^ *//p}' >example
    run -0 grep -h '^0 3 ' example "$ROOT"/{docs/shell/cron.md,man/ddblock-run.1}
    [ "${#lines[@]}" -eq 3 ]
    [ "$(uniq <<<"$output")" = "${lines[0]}" ]
    program app/report 'echo "$PWD $AWS_REGION $PATH" >>~/runs'
    AWS_REGION=us-east-1 on_three_servers "${lines[0]}"
    [ "$(xargs <statuses)" = '0 0 0' ]
    [ "$(cat runs)" = "$PWD/app us-east-1 $PATH" ]
}

@test "the moved lines do on three servers what the old ones did on one" {
    local job
    for job in export dump tidy sync; do
        as_cron "$(block docs/shell/cron.md flock crontab | grep "$job")" || [ "$job" = tidy ] # cron ignores grep's 1
    done
    results >before
    for job in export dump tidy sync; do
        on_three_servers "$(moved "$job")"
    done
    results >after
    diff before after
    run -1 grep -vxE '0|75' statuses
}

@test "the moved pipelines fail if their first command does" {
    program bin/dump 'exit 9'
    program app/tidy 'exit 8'
    on_three_servers "$(moved dump)"
    on_three_servers "$(moved tidy)"
    [ "$(xargs <statuses)" = '9 9 9 8 8 8' ]
}

@test "every scheduled line has the long lease, and no crontab sets a variable" {
    cd "$ROOT"
    run -0 grep -rhE '^[0-9*][^a-z]* /\S*ddblock run .*--schedule' README.md docs man
    run -1 grep -v -e '--lease 1m ' <<<"$output"
    run -1 grep -rE '^(PATH|AWS_(DEFAULT_)?REGION)=' README.md docs man
}

@test "the trial by hand needs only the user's home, and the alarm's line is silent while all is well" {
    mkdir .aws
    (umask 077 && printf '[default]\naws_access_key_id = %s\naws_secret_access_key = made-up\n' "$AWS_ACCESS_KEY_ID" >.aws/credentials)
    run -0 sh -c "$(block docs/shell/cron.md 'env -i' sh |
        sed "s#/usr/local/#AWS_EC2_METADATA_DISABLED=true AWS_ENDPOINT_URL=$AWS_ENDPOINT_URL_DYNAMODB $PWD/#")"
    [ "$output" = 'It works.' ]
    as_cron "$(moved tidy)"
    run -0 as_cron "$(block docs/shell/cron.md overdue crontab)"
    [ -z "$output" ]
}

@test "the lines that do not wait skip a run in silence while the last one lasts" {
    local line
    program app/report 'echo "$PWD" >>~/runs; while [ -e ~/slow ]; do sleep 0.05; done'
    cp app/report app/sync
    for line in "$(moved sync)" "$(grep '^\*/10' "$ROOT/docs/shell/cron.md")"; do
        touch slow
        as_cron "$line" 3>&- &
        wait_until test -s runs
        run -75 as_cron "$line"
        [ -z "$output" ]
        [ "$(cat runs)" = "$PWD/app" ]
        rm slow runs
        wait $!
    done
}

@test "an unquoted cd fails with a hint, even if there is a program of that name" {
    program bin/cd 'cd "$1"'
    run on_three_servers "0 3 * * * ddblock run --schedule '0 3 * * *' --region eu-west-1 --table locks report -- cd /app && app/report"
    [ "$(xargs <statuses)" = '127 127 127' ]
    [[ $output == *'cd: No such file or directory; that needs a shell: --shell'* ]]
    [ ! -e runs ]
}
