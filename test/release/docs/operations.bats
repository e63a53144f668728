#!/usr/bin/env bats
# operations.bats - checks the runbook and the monitoring guide, and has Prometheus's own tool look at the alarms
# and the dashboard. What the events of the log look like is in test/release/cli/bad_night.bats.
# runbook.bats follows the procedures.

load ../../docs/helpers

PAGE=$ROOT/docs/operations/runbook.md
TEMPLATES=$ROOT/templates

setup() {
    without_configuration
    install_tool
    PATH=$PATH:$ROOT/build/tools/usr/bin
}

teardown() {
    [ -z "${holder:-}" ] || kill "$holder" 2>/dev/null || true
}

# The lines of the page's blocks, less what they are indented by.
shown() {
    awk '/^ *```/ { inside = !inside; next } inside { sub(/^ +/, ""); print }' "$PAGE"
}

# typed COMMAND: the line of the page that begins so.
typed() {
    local line
    line=$(shown | grep -F -- "$1")
    bash -c "${line:2}"
}

any_token() {
    alike | sed 's/^token .*/token N/'
}

@test "show prints what the page says" {
    use_own_account
    ddblock table create locks
    ddblock run --table locks backup -- sh -c 'touch runs; exec sleep infinity' 3>&- &
    holder=$!
    wait_until test -e runs
    diff <(shown | sed -n '/^\$ ddblock show/,/^held since/p' | sed 1d | any_token) \
        <(typed '$ ddblock show' | any_token)
    [ "$(shown | grep -c '^\$ ')" -eq 14 ] # the next two tests and runbook.bats have the others
}

@test "the list finds a held slot that show does not" {
    use_own_account
    ddblock table create locks
    ddblock run --table locks --limit 2 deploy -- true
    ddblock run --table locks deploy/2 -- sh -c 'touch runs; exec sleep infinity' 3>&- &
    holder=$!
    wait_until test -e runs
    run -0 ddblock show --table locks deploy
    [[ $output != *held* ]]
    run -0 typed '$ ddblock list --held'
    [[ $output == *deploy/2*held* ]]
}

@test "the pause of a semaphore covers the slots that have never been used" {
    use_own_account
    ddblock table create locks
    ddblock run --table locks deploy -- true
    typed '$ ddblock pause --limit'
    run -75 ddblock run --table locks --limit 3 --no-wait deploy -- true
    typed '$ ddblock resume'
    ddblock run --table locks --limit 3 --exclusive --no-wait deploy -- true
}

@test "the tool is replaced while it runs" {
    local command
    command=$(block docs/install.md 'install -m' | sed -n "s#^. \(install .* \)ddblock /usr/local/#\1'$DDBLOCK' #p")
    ddblock run --file locks backup -- sh -c "$command && exec bin/ddblock --version"
}

@test "the events of the log are those that the tool has" {
    diff <(sed -nE 's/^    X\([A-Z_]+, "([a-z-]+)".*/\1/p' "$ROOT/cli/output/message.h" | sort -u) \
        <(sed -n '/^.Sh LOG EVENTS/,/^.El/p' "$ROOT/man/ddblock-monitoring.7" | grep '^.It' | grep -oP 'Li \K[a-z-]+' | sort -u)
}

@test "the reference has the metrics that the tool writes, and the values of their labels" {
    local value
    ddblock run --file locks --metrics-file job.prom --every 1h job -- true
    run -1 ddblock run --file locks --metrics-file job.prom --every 1h job -- false
    ddblock jobs --file locks --prometheus | cat job.prom - >metrics
    sed -n '/^.Sh METRICS/,/^.Sh SEE ALSO/p' "$ROOT/man/ddblock-monitoring.7" >reference
    sed -n 's/^    {"\(ddblock_[a-z_]*\)", offsetof.*/# TYPE \1/p' "$ROOT/src/engine/report/prometheus.c" >>metrics # histograms
    diff <(awk '$2 == "TYPE" { print $3 }' metrics | sort) <(grep -oE 'ddblock_[a-z_]+' reference | sort)
    # shellcheck disable=SC2013 # they are words
    for value in $(grep -oE '(origin|reason|outcome|cause|kind)="[a-z_]+' job.prom | cut -d '"' -f 2); do
        grep -qE "(^|, )${value}[,.]" reference || { echo "$value"; return 1; }
    done
}

@test "every alarm has a section, and every section an alarm" {
    diff <(sed -n 's/.*- alert: //p' "$TEMPLATES/alarms.yml" | sort) \
        <(sed -n 's/^### \(Ddblock.*\)/\1/p' "$ROOT/docs/operations/monitoring.md" | sort)
}

@test "the alarms go off when they should" {
    command -v promtool || skip 'promtool is not installed'
    promtool check rules "$TEMPLATES/alarms.yml"
    promtool test rules "$BATS_TEST_DIRNAME/alarms_test.yml"
}

@test "the dashboard's queries are valid" {
    command -v promtool || skip 'promtool is not installed'
    node -e '
        const { panels } = JSON.parse(require("fs").readFileSync(process.argv[1], "utf8"));
        const queries = panels.flatMap(panel => panel.targets).map(target => target.expr);
        const rules = queries.map((expr, i) => ({ record: `query:${i}`, expr: expr.replaceAll("$__rate_interval", "5m") }));
        console.log(JSON.stringify({ groups: [{ name: "dashboard", rules }] }));' "$TEMPLATES/grafana-dashboard.json" >rules.yml
    promtool check rules rules.yml
}
