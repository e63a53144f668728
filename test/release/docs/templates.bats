#!/usr/bin/env bats
# templates.bats - holds templates/ and examples/ against what the tool prints and accepts.

load ../../docs/helpers

setup() {
    without_configuration
    install_tool
}

@test "templates of tables are what the tool prints" {
    local kind name
    for kind in cloudformation.json terraform.tf; do
        name=${kind/terraform./}
        [ "$name" = tf ] && name=table.tf || name=table.$name
        diff <(ddblock table template "${kind%%.*}" --deletion-protection locks) \
            "$ROOT/templates/$name"
        diff <(ddblock table template "${kind%%.*}" --deletion-protection --sort-key part:S locks) \
            "$ROOT/templates/${name/table/table-with-sort-key}"
    done
}

@test "templates of policies have the tool's statements" {
    command -v node >/dev/null || skip 'node is not installed'
    block docs/operations/aws.md 'template iam' | sed 's/^\$ //' | sh >policy
    node -e '
        const fs = require("fs");
        const read = (name) => JSON.parse(fs.readFileSync(name, "utf8"));
        const tool = read("policy");
        const dir = process.argv[1];
        const files = fs.readdirSync(dir).filter((name) => /^iam-.*json$/.test(name));
        const used = new Set();
        for (const name of files) {
            const policy = read(dir + "/" + name);
            for (const statement of policy.Statement) {
                if (statement.Sid === "CreateTable") continue; // which the tool needs once
                used.add(statement.Sid);
                const same = tool.Statement.find((one) => one.Sid === statement.Sid);
                require("assert").deepStrictEqual(statement, same, name);
            }
        }
        if (files.length !== 4 || used.size !== tool.Statement.length) throw files;' "$ROOT/templates"
}

@test "the systemd units are valid" {
    local unit
    command -v systemd-analyze >/dev/null || skip 'needs root: systemd is not installed, and CI installs it only as root'
    for unit in report.service nightly.service nightly.timer; do
        sed 's#/usr/local/bin/#/bin/#; s#/bin/ddblock#/bin/sh#' "$ROOT/examples/systemd/$unit" >"$unit"
        run -0 systemd-analyze verify "./$unit"
        [[ $output != *"$unit"* ]] # unknown fields are reported, and ignored
    done
}

@test "the commands of the systemd units work" {
    local unit command
    for unit in report.service nightly.service; do
        command=$(sed -n 's#^ExecStart=/usr/local/bin/##p' "$ROOT/examples/systemd/$unit")
        command=${command/--table locks/--file locks.db}
        command=${command/\/var\/lib\/prometheus\/node-exporter/.}
        run -0 bash -c "${command/\/usr\/local\/bin\/report/echo reported}"
        [ "$output" = reported ]
        [ -s "${unit%.service}.prom" ]
    done
}

@test "the systemd units accept the status of a ddblock that SIGTERM has stopped" {
    # shellcheck disable=SC2016 # the inner shell expands
    run ! "$DDBLOCK" run --file locks.db report -- sh -c 'kill -TERM $PPID; exec sleep infinity'
    grep -x "SuccessExitStatus=$status" "$ROOT/examples/systemd/report.service"
    grep -x "SuccessExitStatus=$status" "$ROOT/examples/systemd/nightly.service"
}

@test "the systemd unit restarts after any status, such as that for missing credentials" {
    local unit=$ROOT/examples/systemd/report.service
    run -78 env -i HOME="$PWD" DDBLOCK_CONFIG=/dev/null AWS_EC2_METADATA_DISABLED=true \
        "$DDBLOCK" run --table locks --endpoint http://127.0.0.1:1 report -- true
    grep -qx Restart=always "$unit"
    run ! grep ^RestartPreventExitStatus "$unit"
    sed -n '/^\[Unit]/,/^\[Service]/p' "$unit" | grep -qx StartLimitIntervalSec=0
}

@test "the Kubernetes objects have only valid fields" {
    local packages=$ROOT/test/support/npm/node_modules tsc=$ROOT/bindings/node/test/node_modules/typescript/bin/tsc
    [ -d "$packages/kubernetes-types" ] && [ -e "$tsc" ] || skip 'the npm packages are not installed'
    ln -s "$packages" node_modules
    node -e '
        const objects = require("js-yaml").safeLoadAll(require("fs").readFileSync(0, "utf8"));
        objects.forEach((one, i) => {
            const group = one.apiVersion.includes("/") ? one.apiVersion : "core/" + one.apiVersion;
            console.log(`import { ${one.kind} } from "kubernetes-types/${group}";
                export const object${i}: ${one.kind} = ${JSON.stringify(one, null, 1)};`);
        });' <"$ROOT/examples/kubernetes/cronjob.yaml" >objects.ts
    [ "$(grep -c ^import objects.ts)" -eq 2 ]
    sed 's/backoffLimit/backofLimit/' objects.ts >mistyped.ts # it does look
    run -2 node "$tsc" --noEmit --strict --skipLibCheck --lib es5 --typeRoots none objects.ts mistyped.ts
    [[ ${#lines[@]} -eq 1 && $output == mistyped.ts*backofLimit* ]]
}

@test "the CronJob's command has its schedule, and does not succeed while the work is undone" {
    local words file=$ROOT/examples/kubernetes/cronjob.yaml
    mapfile -t words < <(sed -n '/command:/,$ s/^ *- //p' "$file" | tr -d '"')
    [ "${words[*]:0:3}" = "ddblock run --schedule=CRON_TZ=UTC $(sed -n 's/^  schedule: "\(.*\)"/\1/p' "$file")" ]
    grep -x '  timeZone: Etc/UTC' "$file"
    unset 'words[-1]'
    run -75 ddblock run --file locks.db report -- \
        env DDBLOCK_FILE="$PWD/locks.db" "${words[@]/#--wait=*/--wait=1s}" echo reported
    run -3 env DDBLOCK_FILE="$PWD/locks.db" "${words[@]}" sh -c 'exit 3'
    run -0 env DDBLOCK_FILE="$PWD/locks.db" "${words[@]}" echo reported
    [ "$output" = reported ]
}
