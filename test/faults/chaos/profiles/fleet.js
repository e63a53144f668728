/* fleet.js - servers with the same crontab line, "ddblock run --schedule": each scheduled time must
 * have exactly one success, although runs fail and are killed, and requests and replies get lost.
 *
 * The job is due every minute. The servers' wall clocks jump to the next minute as soon as all have
 * finished the last one. They start within a second, and stand by for the holder. Then one of them
 * starts once more, too late, and must find that out with one request. */
"use strict";

const fs = require("fs");
const path = require("path");

const { sleep } = require("../../../support/faults");

const LOCK = "report";
const SPREAD_MS = 1000;
const LATE_S = 20;

/* These are mild enough that a release always gets through. Otherwise a success may be repeated. */
const FAULT_PROBABILITY = 0.1;
const FAULTS = [
    [3, { fault: "drop-reply" }],
    [2, { fault: "swallow-reply" }],
    [2, { fault: "reset" }],
    [1, { fault: "refuse", argument: "500" }],
    [1, { fault: "apply", argument: "500" }],
    [1, { fault: "delay-reply", from: 0.05, to: 0.05 }]
];

/* What becomes of the first run of each time, in turn. actor.c looks for a file of that name. */
const FATES = ["hang", "fail", "succeed"];

const NEEDS = {
    "a run that was killed": ({ kind }) => kind === "hanging",
    "a run that failed": ({ kind, code }) => kind === "ended" && code === 3,
    "a fault of a request": ({ kind }) => kind === "fault"
};

function cast({ programs, table, port, lease_ms, servers, out })
{
    const commandFor = () => ({ command: programs.ddblock, waitsFor: LOCK,
        args: ["run", "--table", table, "--schedule", "CRON_TZ=UTC * * * * *", "--json-log",
            "--lease", `${lease_ms}ms`, "--wait", `${10 * lease_ms}ms`, LOCK, "--",
            programs.actor, "job", port, out] });

    return Array.from({ length: servers }, (_, i) => ({ name: `run-${i + 1}`, commandFor }));
}

/* Runs a server's crontab line once, with its wall clock at this Unix time. */
async function start(run, server, wall_s)
{
    server.clocks = { wall_s: wall_s - Math.floor(Date.now() / 1000), library: run.programs.wallClock };
    server.way.requests = 0;
    server.start();
    await server.closed;
}

async function playMinute(run, scheduled_s, fate, random)
{
    const late = random.pick(run.actors);
    const fateFile = path.join(run.out, fate);

    fs.writeFileSync(fateFile, "");
    run.proxy.probability = FAULT_PROBABILITY;
    await Promise.all(run.actors.map(async server =>
    {
        await sleep(random.between(0, SPREAD_MS));
        await start(run, server, scheduled_s);
    }));
    fs.rmSync(fateFile, { force: true });
    run.proxy.probability = 0;
    await start(run, late, scheduled_s + LATE_S);
    run.history.add({ kind: "scheduled", at: run.history.now(), scheduled_s,
        late_requests: late.way.requests });
}

async function play(run, isOver)
{
    const random = run.random.fork("fleet");
    const first_s = Math.ceil(Date.now() / 60000) * 60;

    FATES.forEach(fate => fs.rmSync(path.join(run.out, fate), { force: true })); /* of an aborted run */
    for (let minute = 0; minute < FATES.length || !isOver(); minute++)
    {
        await playMinute(run, first_s + 60 * minute, FATES[minute % FATES.length], random);
    }
}

/* The lease is long because a busy machine can take seconds for an answer. */
module.exports = { locks: [LOCK], lease_ms: 4000, faults: FAULTS, cast, startsActors: true, play,
    needs: NEEDS };
