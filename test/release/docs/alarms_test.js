/* alarms_test.js - templates/alarms.yml on files that the tool wrote: healthy setups raise no alarm, each fault raises
 * its own, and the runbook's repair ends it. alarms_test.yml has the alarms' texts, and the metrics of programs. */
"use strict";

const assert = require("assert");
const fs = require("fs");
const http = require("http");
const path = require("path");
const { describe, it } = require("node:test");
const { setTimeout: sleep } = require("timers/promises");

const { DDBLOCK, ROOT, start, wallClockAhead } = require("../../support/tool");
const { errorReply } = require("../../support/wiretap");
const { PROMTOOL, RULES, Story } = require("./alarm_story");

const ENDPOINT = process.env.DDBLOCK_TEST_DYNAMODB_ENDPOINT;
const HOUR = 60;
const HELD = "ddblock_locks_held";
const WAITING = "ddblock_locks_waiting";
const FOREVER = "exec sleep infinity";
const PAGE = fs.readFileSync(path.join(ROOT, "docs/operations/monitoring.md"), "utf8");
const PROMETHEUS = path.join(path.dirname(PROMTOOL ?? ""), "prometheus");
const STORIES = new Map();

const story = (name, play) => STORIES.set(name, play);

/* Runs the manual's crontab line for that table on a machine, and returns its exit status. */
async function exportJobs(s, machine = "monitor", table = "locks")
{
    const line = PAGE.split("\n").find(text => text.includes(`--table ${table} --prometheus`));
    const command = line.replace("*/5 * * * * ", "").replace("/usr/local/bin/ddblock", DDBLOCK)
        .replace("/var/lib/prometheus/node-exporter", s.file(machine)).replace(`--region eu-west-1 --table ${table}`, "");

    return (await start("sh", ["-c", command], { env: s.env }).ended).status;
}

/* Lets time pass while the export works. */
async function passExporting(s, minutes, alarms)
{
    for (let left = minutes; left > 0; left -= 16)
    {
        assert.strictEqual(await exportJobs(s), 0);
        s.pass(Math.min(left, 16), left <= 16 ? alarms : undefined);
    }
}

/* Puts the tool's wall clock ahead. AddressSanitizer must accept that its library is not the first one. */
function setClockAhead(s, minutes)
{
    Object.assign(s.env, wallClockAhead(minutes * 60));
}

async function stop(child, signal = "SIGTERM")
{
    child.kill(signal);
    await child.ended;
}

/* Runs Prometheus with the file "config" of the directory, until the query has a result. */
async function askPrometheus(directory, query, signal)
{
    const server = start(PROMETHEUS,
        [`--config.file=${directory}/config`, `--storage.tsdb.path=${directory}/data`, "--web.listen-address=127.0.0.1:0"], { signal });
    let log = "";
    let series = [];

    server.stderr.on("data", data => log += data);
    while (series.length === 0)
    {
        await sleep(200, undefined, { signal });
        assert.strictEqual(server.exitCode, null, log);
        const address = /"Listening on".* address=(\S+)/.exec(log)?.[1];
        const reply = address && await fetch(`http://${address}/api/v1/query?${new URLSearchParams({ query })}`);

        series = reply?.ok ? (await reply.json()).data.result : [];
    }
    await stop(server);
    return series;
}

story("a service and its standby are silent through a deployment, until both are gone", async s =>
{
    const begin = machine => s.start(machine, "web", ["--service", "--lease", "1m", "--poll", "250ms"], FOREVER);
    const leader = await begin("a").shows(HELD);
    const standby = await begin("b").shows(WAITING);

    s.pass(27 * HOUR);
    await stop(leader);
    await standby.shows(HELD);
    s.pass(4);
    const restarted = await begin("a").shows(WAITING);
    s.pass(7 * HOUR);
    s.onlyEver([]);
    s.showsGreen("Exit status of unresolved failures", 1);
    s.showsGreen("Services", 1);

    await stop(restarted);
    await stop(standby);
    s.pass(20, ["ServiceDown"]);
    await begin("a").shows(HELD);
    s.pass(4, []);
});

story("a service without --service is listed in the rules", async s =>
{
    await s.start("a", "NAME1", ["--lease", "1m"], FOREVER).shows(HELD);
    s.pass(27 * HOUR);
    s.onlyEver([]);
});

story("a job is no service because of its name, nor a scheduled one because of --service", async s =>
{
    await s.run("a", "billing-service");
    await s.run("a", "workers", ["--service", "--every", "1d"]);
    s.pass(HOUR);
    s.onlyEver([]);
    s.pass(26 * HOUR, ["JobOverdue"]);
});

story("a leader crashes and stands by again, and the next one is killed", async s =>
{
    const begin = machine => s.start(machine, "leader", ["--service"], FOREVER);

    await s.run("a", "leader", ["--service"], "exit 1", 1);
    const leader = await begin("b").shows(HELD);
    s.pass(10, ["JobFailed"]);
    const standby = await begin("a").shows(WAITING);
    s.pass(10, []);

    await stop(standby);
    await stop(leader, "SIGKILL");
    s.pass(20, ["LockNotReleased", "ServiceDown"]);
    await begin("a").shows(HELD);
    s.pass(2 * HOUR, ["LockNotReleased"]);
    fs.rmSync(s.file("b", "leader.prom"));
    s.pass(4, []);
});

story("a daily job moves between machines, fails, is no longer started, and is removed", async s =>
{
    await s.run("a", "report");
    s.pass(24 * HOUR);
    await s.run("b", "report");
    s.pass(4 * HOUR);
    s.onlyEver([]);
    s.showsGreen("Time since the last success", 1);

    await s.run("a", "report", [], "exit 3", 3);
    s.pass(10, ["JobFailed"]);
    await s.run("b", "report");
    s.pass(26 * HOUR, []);
    s.pass(10, ["JobOverdue"]);
    ["a", "b"].forEach(machine => fs.rmSync(s.file(machine, "report.prom")));
    s.pass(HOUR, []);
});

story("a job hangs, and is ended and run again", async s =>
{
    const job = await s.start("a", "report", ["--lease", "1m"], FOREVER).shows(HELD);

    s.pass(6 * HOUR, []);
    s.pass(10, ["JobHangs"]);
    s.pass(20 * HOUR, ["JobHangs", "JobOverdue"]);
    await stop(job);
    s.pass(4, ["JobFailed", "JobOverdue"]);
    await s.run("a", "report");
    s.pass(4, []);
});

story("a monthly job is silent between its runs, and loud when it misses one", async s =>
{
    const options = ["--service", "--schedule", "@monthly"];

    await s.run("a", "invoices", options);
    await s.run("b", "invoices", options);
    await passExporting(s, 27 * HOUR);
    s.onlyEver([]);
    s.showsGreen("Scheduled jobs", 1);

    setClockAhead(s, 45 * 24 * HOUR);
    await passExporting(s, 4, ["JobMissedPeriod"]);
    await s.run("b", "invoices", options);
    await passExporting(s, 4, []);

    setClockAhead(s, 90 * 24 * HOUR);
    await passExporting(s, 4, ["JobMissedPeriod"]);
    await s.tool(["reset", "--yes", "invoices"]);
    ["a", "b"].forEach(machine => fs.rmSync(s.file(machine, "invoices.prom")));
    await passExporting(s, 32, []);
});

story("the export of the jobs fails, disappears, and comes back", async s =>
{
    await s.tool(["run", "--schedule", "@yearly", "report", "--", "true"]);
    await passExporting(s, 10, []);
    s.refusal = () => errorReply("AccessDeniedException");
    assert.strictEqual(await exportJobs(s), 69);
    s.pass(14, ["JobsExportStale"]);
    s.refusal = undefined;
    await passExporting(s, 10, []);

    fs.rmSync(s.file("monitor", "ddblock-jobs.prom"));
    s.pass(14, ["JobsExportStale"]);
    await passExporting(s, 10, []);
});

story("each machine reboots: the last winner, the one that failed before it, and the exporter", async s =>
{
    await s.run("a", "invoices", ["--schedule", "@yearly"]);
    await s.run("b", "report");
    await passExporting(s, 24 * HOUR);
    await s.run("b", "report", [], "exit 3", 3);
    await passExporting(s, 2, ["JobFailed"]);
    await s.run("a", "report");
    await passExporting(s, 3 * HOUR);
    for (const machine of ["a", "b", "monitor"])
    {
        await passExporting(s, 4);
        s.down.add(machine);
        s.pass(10, []);
        s.down.clear();
        s.pass(4); /* until cron's next turn */
    }
    s.onlyEver(["JobFailed"]);
});

story("one of two exporters disappears, and its export is moved", async s =>
{
    for (const name of ["report", "removed-before", "removed-after"])
    {
        await s.tool(["run", "--schedule", "@yearly", name, "--", "true"]);
    }
    const first = s.env.DDBLOCK_TABLE;
    await exportJobs(s, "old");
    s.pass(2);
    await s.tool(["reset", "--yes", "removed-before"]);
    await exportJobs(s, "old");
    await s.newTable();
    await s.tool(["run", "--schedule", "@yearly", "backup", "--", "true"]);
    await passExporting(s, 2, []);
    s.down.add("old");
    await passExporting(s, 30, ["JobsExportStale"]);

    await exportJobs(s);
    s.env.DDBLOCK_TABLE = first;
    await exportJobs(s, "new");
    s.pass(2, []);
    await s.tool(["reset", "--yes", "removed-after"]);
    await exportJobs(s, "new");
    s.pass(12, []);
});

story("one of two exports on a machine disappears", async s =>
{
    await s.tool(["run", "--schedule", "@yearly", "report", "--", "true"]);
    await exportJobs(s, "monitor", "staging");
    await passExporting(s, 10, []);
    fs.rmSync(s.file("monitor", "ddblock-jobs-staging.prom"));
    await passExporting(s, 20, ["JobsExportStale"]);
});

story("the machines get the label table, and then one of them is down", async s =>
{
    await s.run("a", "report", ["--schedule", "@yearly"]);
    await s.run("b", "report", ["--schedule", "@yearly"]);
    await passExporting(s, 10);
    s.tables.set("a", "production").set("b", "production").set("monitor", "production");
    await passExporting(s, 10);
    s.down.add("a");
    await passExporting(s, 20);
    s.onlyEver([]);
});

story("a healthy table hides no fault of another table with the same names", async s =>
{
    const hold = (machine, name, ...options) => s.start(machine, name, ["--lease", "1m", ...options], FOREVER).shows(HELD);

    s.tables.set("a", "production").set("b", "staging").set("monitor", "staging");
    await s.run("a", "report");
    await s.run("a", "report");
    s.pass(2);
    await s.newTable();
    await s.run("a", "report", [], "exit 3", 3);
    await s.run("a", "web", ["--service"]);
    await hold("a", "import");
    s.pass(26 * HOUR);

    await s.newTable();
    await s.tool(["raise", "--above", "100", "report"]);
    await s.run("b", "report", ["--schedule", "@yearly"]);
    await hold("b", "web", "--service");
    await hold("b", "import", "--service");
    await passExporting(s, 10, ["JobFailed", "JobHangs", "JobOverdue", "ServiceDown", "TokensFell"]);
    s.down.add("a");
    await passExporting(s, 20, ["MetricsMissing"]);
});

story("the metrics of a job cannot be read on one machine, and then on any", async s =>
{
    await s.run("a", "report");
    await s.run("b", "report");
    s.pass(10);
    s.down.add("a");
    s.pass(HOUR);
    s.onlyEver([]);
    s.down.add("b");
    s.pass(20, ["MetricsMissing"]);
    s.down.delete("b");
    s.pass(4, []);

    s.down.clear();
    fs.rmSync(s.file("a", "report.prom"));
    fs.appendFileSync(s.file("b", "report.prom"), "this is no metric\n");
    s.pass(20, ["MetricsMissing"]);
    await s.run("b", "report");
    s.pass(4, []);
});

story("a table is deleted and replaced, and only another machine gets a raised token", async s =>
{
    for (const machine of ["a", "a", "b"])
    {
        await s.run(machine, "report");
        s.pass(10, []);
    }
    s.env.DDBLOCK_TABLE += "-deleted";
    await s.run("a", "report", [], "true", 78);
    s.pass(10, ["JobFailed", "RequestsRefused"]);

    await s.newTable();
    await s.run("a", "report");
    s.pass(HOUR, ["TokensFell"]); /* although b's file still has the highest token of the old table */
    await s.tool(["raise", "--above", "1700000000", "report"]);
    await s.run("b", "report");
    s.pass(4, []);

    await s.newTable();
    await s.run("b", "report");
    s.pass(4, ["TokensFell"]);
});

story("a key is rotated in time, and then disabled without a successor", async s =>
{
    const file = s.file("a", "credentials");
    const install = key => fs.writeFileSync(file, `[default]\naws_access_key_id=test\naws_secret_access_key=${key}\n`, { mode: 0o600 });
    const refused = errorReply("UnrecognizedClientException");

    delete s.env.AWS_ACCESS_KEY_ID;
    delete s.env.AWS_SECRET_ACCESS_KEY;
    s.env.AWS_SHARED_CREDENTIALS_FILE = file;
    install("first");
    const job = await s.start("a", "report", [], `until [ -e ${file}.used ]; do sleep 0.1; done`).shows(HELD);
    s.pass(10);
    install("second");
    s.refusal = () =>
    {
        s.refusal = () => fs.writeFileSync(`${file}.used`, "");
        return refused;
    };
    assert.strictEqual((await job.ended).status, 0);
    s.pass(30);
    s.onlyEver([]);

    s.refusal = () => refused;
    await s.run("a", "report", [], "true", 69);
    s.pass(4, ["JobFailed", "RequestsRefused"]);
    s.refusal = undefined;
    await s.run("a", "report");
    s.pass(20, []);
});

story("a pause is resumed, and another one expires", async s =>
{
    await s.run("a", "report");
    s.pass(10);
    for (const end of [() => s.tool(["resume", "report"]), () => setClockAhead(s, 3 * HOUR)])
    {
        await s.tool(["pause", "--for", "2h", "report"]);
        await s.run("a", "report", ["--no-wait"], "true", 75);
        s.pass(2 * HOUR);
        await end();
        await s.run("a", "report", ["--no-wait"]);
        s.pass(10);
    }
    s.onlyEver([]);
});

story("a lock is broken, and later an outage ends its holder", async s =>
{
    const broken = await s.start("a", "report", [], FOREVER).shows(HELD);

    s.pass(10, []);
    await s.tool(["break", "--yes", "report"]);
    await broken.ended;
    s.pass(4, ["JobFailed", "LockLost"]);

    const cutOff = await s.start("a", "report", ["--lease", "5s"], FOREVER).shows(HELD);
    s.pass(HOUR + 10, []);
    s.refusal = () => ({ ...errorReply("ServiceUnavailable"), status: 503 });
    await cutOff.ended;
    s.pass(4, ["JobFailed", "LockAtRisk", "LockLost"]);
    s.refusal = undefined;
    await s.run("a", "report");
    s.pass(20, ["LockNotReleased"]);
    s.pass(HOUR, []);
});

story("the table is throttled for a while", async s =>
{
    for (let i = 0; i < 12; i++)
    {
        s.refusal = () =>
        {
            s.refusal = undefined;
            return errorReply("ThrottlingException");
        };
        await s.run("a", "report");
        s.pass(2, { 4: [], 11: ["RequestsRetried"] }[i]);
    }
    await s.run("a", "report");
    s.pass(10, []);
});

const skip = (PROMTOOL === undefined && "promtool is not installed") ||
    (ENDPOINT === undefined && "DDBLOCK_TEST_DYNAMODB_ENDPOINT is not set");

/* The stories run side by side, because they mostly wait: a standby's file shows it only after 15 seconds. All
 * at once, their promtools would starve the holders of the other stories. */
describe("the alarms", { concurrency: 4, skip }, () =>
{
    STORIES.forEach((play, name) => it(name, async t =>
    {
        const s = await Story.begin(t, ENDPOINT);

        await play(s);
        await s.judge();
    }));

    /* Prometheus is real. A server that joins the files stands in for node_exporter. */
    it("get the label table from the manual's configuration", { timeout: 240000, skip: !fs.existsSync(PROMETHEUS) && "no Prometheus" }, async t =>
    {
        const s = await Story.begin(t, ENDPOINT);

        await exportJobs(s, "a", "staging"); /* without jobs, its series has no other label */
        await s.run("a", "report");
        await s.run("a", "staging-report");
        const text = fs.readdirSync(s.file("a")).filter(name => name.endsWith(".prom"))
            .map(name => fs.readFileSync(s.file("a", name), "utf8")).join("");
        const exporter = http.createServer((request, reply) => reply.setHeader("Content-Type", "text/plain").end(text));

        await new Promise(resolve => exporter.listen(0, "127.0.0.1", resolve));
        t.after(() => exporter.close());
        fs.writeFileSync(s.file("a", "config"), "global: {scrape_interval: 1s}\n" +
            /```yaml\n(.*?)```/s.exec(PAGE)[1].replace(/targets: .*/, `targets: ["127.0.0.1:${exporter.address().port}"]`));
        const series = await askPrometheus(s.file("a"), "ddblock_locks_held or ddblock_job_update_timestamp_seconds", t.signal);

        assert.deepStrictEqual(Object.fromEntries(series.map(({ metric }) => [metric.run ?? "export", metric.table])),
            { "export": "staging", "report": "production", "staging-report": "staging" });
    });

    it("each have a story", () =>
    {
        const stories = [...STORIES.values()].join();

        for (const [, alarm] of fs.readFileSync(RULES, "utf8").matchAll(/alert: Ddblock(\w+)/g))
        {
            assert.ok(stories.includes(`"${alarm}"`), alarm);
        }
    });
});
