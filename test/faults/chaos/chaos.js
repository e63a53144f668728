/* chaos.js - real processes contend for locks, and a judge checks their history. It ends with a
 * report and a picture. test/faults/chaos/chaos.sh starts it beside an emulator.
 *
 *     node test/faults/chaos/chaos.js --minutes M --build DIR --out DIR [--profile NAME] [--seed N]
 *                              [--lease MS] [--servers N]
 *     node test/faults/chaos/chaos.js --again --out DIR [--from S] [--for S]
 *
 * The second form judges and draws again what is recorded in the directory.
 *
 * A profile (profiles/NAME.js) says which processes run for M minutes, and which faults they meet.
 * Then all of them are ended, and each lock must be acquired again. Exits with 1 if a promise was
 * broken. The seed decides which faults are drawn; what they hit depends on the machine as well.
 *
 * A profile exports:
 *
 *     locks, lease_ms    the names of the locks, and the default lease
 *     faults             the faults that requests can meet, for proxy.js
 *     cast(setting)      the processes, for actors.js
 *     startsActors       true if play starts them; otherwise each is started again whenever it ends
 *     play(run, isOver)  causes the faults, and resolves when the profile is over
 *     endSignal          what ends the processes afterwards; by default SIGKILL
 *     needs              what must happen, or the run proves nothing: a test of a record for each */
"use strict";

const { fork, spawn } = require("child_process");
const crypto = require("crypto");
const fs = require("fs");
const path = require("path");
const { parseArgs } = require("util");

const { Actor } = require("./actors");
const { hasNamespaces } = require("./clocks");
const { History, parseLines } = require("./history");
const { judge } = require("./judge");
const { picture } = require("./picture");
const { Proxy } = require("./proxy");
const { Random } = require("./random");
const { report } = require("./report");
const { Table } = require("./table");

const PROFILES = {
    storm: require("./profiles/storm"),
    mixed: require("./profiles/mixed"),
    fleet: require("./profiles/fleet")
};

/* The time within which a free lock must be had, over a lease: the protocol needs some hundred
 * milliseconds, the rest is for a machine that does other things. */
const FINAL_MS_MAX = 30000;

function startResource(file)
{
    return new Promise((resolve, reject) =>
    {
        const child = fork(path.join(__dirname, "resource.js"), [file]);
        let isWanted = true;
        child.on("exit", () =>
        {
            if (isWanted)
            {
                console.error("chaos.js: the resource has ended");
                process.exit(1);
            }
        });
        child.once("message", port => resolve({
            port: String(port),
            end: () => new Promise(ended =>
            {
                isWanted = false;
                child.once("exit", ended);
                child.send("end");
            })
        }));
        child.once("error", reject);
    });
}

/* A new process must have the lock soon after the last holder's lease. Its own lease is long: these
 * processes all start at once, and on a busy machine the proxy then answers seconds late. */
async function acquireAtLast(run, lock)
{
    const way = await run.proxy.open("run-last#1");
    const start = run.history.now();
    const wait_ms = run.lease_ms + FINAL_MS_MAX;
    const child = spawn(run.programs.ddblock, ["run", "--table", run.table.name, "--quiet",
        "--lease", `${wait_ms}ms`, "--wait", `${wait_ms}ms`, lock, "--", "true"], {
        stdio: ["ignore", "ignore", run.log],
        env: { ...process.env, AWS_ENDPOINT_URL_DYNAMODB: `http://127.0.0.1:${way.port}` }
    });
    const code = await new Promise(resolve => child.on("exit", resolve));
    const at = run.history.now();

    run.history.add({ kind: "final", at, lock, took_ms: at - start, acquired: code === 0 });
}

function enter(run, name)
{
    run.history.add({ kind: "phase", at: run.history.now(), name });
    process.stderr.write(`chaos: ${name}\n`);
}

async function play(run)
{
    let isEnding = false;
    const { profile, actors } = run;

    enter(run, "main");
    const lives = profile.startsActors ? [] : actors.map(actor => actor.live(() => isEnding));
    await profile.play(run, () => run.history.now() >= run.length_ms);
    enter(run, "end");
    isEnding = true;
    actors.forEach(actor => actor.end(profile.endSignal ?? "SIGKILL"));
    await Promise.all(profile.locks.map(lock => acquireAtLast(run, lock)));
    await Promise.all(lives);
    await Promise.all(actors.map(actor => actor.closed));
}

async function setUp(options)
{
    const seed = options.seed === undefined ? crypto.randomInt(2 ** 31) : Number(options.seed);
    const build = path.resolve(options.build);
    const profile = PROFILES[options.profile];
    const lease_ms = Number(options.lease ?? profile.lease_ms);
    const random = new Random(seed);
    const history = new History();
    const emulator = process.env.DDBLOCK_TEST_DYNAMODB_ENDPOINT;
    const table = new Table(emulator, `chaos-${process.pid}-${seed}`);
    const programs = { ddblock: path.join(build, "cli", "ddblock"),
        actor: path.join(build, "test", "chaos", "chaos_actor"),
        wallClock: path.join(build, "test", "chaos", "libchaos_wall_clock.so") };
    const proxy = new Proxy({ emulator, table, history, random, lease_ms, faults: profile.faults });
    const resource = await startResource(path.join(options.out, "resource.jsonl"));
    const log = fs.openSync(path.join(options.out, "processes.log"), "w");

    await table.create();
    const actors = [];
    for (const role of profile.cast({ programs, table: table.name, port: resource.port, lease_ms,
        servers: Number(options.servers), out: path.resolve(options.out) }))
    {
        actors.push(new Actor({ ...role, history, random, log,
            way: await proxy.open(role.name) }));
    }
    const length_ms = Number(options.minutes) * 60000;
    history.add({ kind: "run", at: 0, profile: options.profile, seed, lease_ms, length_ms,
        locks: profile.locks, names: actors.map(({ name }) => name),
        clocks: hasNamespaces
            ? "time namespaces are allowed here, so processes can count time by different clocks"
            : "time namespaces are not allowed here: all count time by the same clock" });
    return { profile, seed, lease_ms, length_ms, random, history, emulator, table, programs, proxy,
        resource, log, actors, out: options.out };
}

/* The writes that the resource recorded, as records of the history. */
function readResource(run, file)
{
    for (const { at_us, ...record } of parseLines(file))
    {
        run.history.add({ ...record, at: run.history.at(at_us) });
    }
}

/* Leaves no process behind, however this one ends; a stopped one would stay for ever. */
function endWith(run)
{
    process.on("exit", () => run.actors.forEach(actor => actor.signal("SIGKILL")));
    for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"])
    {
        process.on(signal, () => process.exit(1));
    }
}

/* Plays and records a run. */
async function record(options)
{
    const run = await setUp(options);

    endWith(run);
    process.stderr.write(`chaos: seed ${run.seed}\n`);
    await play(run);
    run.proxy.close();
    await run.resource.end();
    readResource(run, path.join(options.out, "resource.jsonl"));
    run.history.save(path.join(options.out, "history.jsonl"));
}

/* Returns a sentence for everything that the profile needs, and that did not happen. */
function missing({ run, records })
{
    const { needs } = PROFILES[run.profile];

    return Object.keys(needs).filter(what => !records.some(needs[what]))
        .map(what => `chaos: the run proves nothing: there was not ${what}`);
}

async function main()
{
    const { values: options } = parseArgs({ options: {
        minutes: { type: "string" }, build: { type: "string" }, out: { type: "string" },
        profile: { type: "string", default: "storm" }, seed: { type: "string" },
        lease: { type: "string" }, servers: { type: "string", default: "20" },
        again: { type: "boolean" }, from: { type: "string" }, for: { type: "string" } } });

    if (!Object.hasOwn(PROFILES, options.profile))
    {
        console.error(`chaos: no such profile; there are ${Object.keys(PROFILES).join(", ")}`);
        return;
    }
    fs.mkdirSync(options.out, { recursive: true });
    process.env.XDG_STATE_HOME = path.resolve(options.out); /* for the tool's state files */
    if (!options.again)
    {
        await record(options);
    }
    const verdict = judge(parseLines(path.join(options.out, "history.jsonl")));
    const text = report(verdict);
    fs.writeFileSync(path.join(options.out, "report.md"), `${text}\n`);
    fs.writeFileSync(path.join(options.out, "timeline.svg"), picture(verdict, options));
    console.log([text, ...missing(verdict)].join("\n"));
    /* Stalled requests are still open, so this does not end by itself. */
    process.exit(verdict.violations.length + missing(verdict).length === 0 ? 0 : 1);
}

process.exitCode = 1; /* unless it comes to a verdict */
main().catch(error =>
{
    console.error(error);
    process.exit(1);
});
