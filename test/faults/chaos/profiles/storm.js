/* storm.js - programs with the library, "ddblock run" and the npm package contend for three locks,
 * while their requests meet faults and they are killed, stopped and cut off. */
"use strict";

const { sleep } = require("../../../support/faults");
const { holder } = require("../actors");

const LOCKS = ["alpha", "beta", "gamma"];

/* How likely a request meets a fault, in turn for some seconds each. */
const WEATHER = [[3, 0.03], [4, 0.15], [3, 0.35], [2, 0]];

/* What a process meets, how often, and for how many leases: up to three, so that a paused
 * process sleeps through the end of its own. */
const PROCESS_FAULTS = [
    [3, { does: actor => actor.end("SIGKILL") }],
    [1, { does: actor => actor.end("SIGTERM") }],
    [6, { from: 0.2, to: 3, does: (actor, ms) => actor.pause(ms) }],
    [3, { from: 0.3, to: 2, does: (actor, ms) => actor.cutOff(ms) }]
];

/* How often each fault is chosen, relative to the others. Times are shares of the lease: up to
 * two, so that a late request arrives when somebody else has the lock. */
const FAULTS = [
    [10, { fault: "reset" }],
    [3, { fault: "stall" }],
    [12, { fault: "drop-reply" }],
    [3, { fault: "swallow-reply" }],
    [5, { fault: "half-close" }],
    [8, { fault: "late", from: 0.05, to: 2 }],
    [10, { fault: "delay", from: 0.01, to: 0.6 }],
    [10, { fault: "delay-reply", from: 0.01, to: 0.6 }],
    [6, { fault: "double" }],
    [8, { fault: "double-late", from: 0.05, to: 2 }],
    [5, { fault: "refuse", argument: "400" }],
    [5, { fault: "refuse", argument: "exceeded" }],
    [5, { fault: "refuse", argument: "500" }],
    [3, { fault: "refuse", argument: "503" }],
    [6, { fault: "apply", argument: "500" }],
    [3, { fault: "apply", argument: "503" }]
];

const NEEDS = {
    "an acquisition with the library": ({ kind, who }) =>
        kind === "acquired" && who.startsWith("ours"),
    "a command of ddblock run": ({ kind }) => kind === "work",
    "a lock that was taken over": ({ kind, op }) => kind === "write" && op === "take-over",
    "a fault of a request": ({ kind }) => kind === "fault",
    "a process that was killed": ({ kind }) => kind === "kill",
    "a process that was paused": ({ kind }) => kind === "pause"
};

/* A short run goes on until it has met its needs, since a busy machine does less in the same time. */
const PROLONGED_MS_MAX = 120000;

/* Two processes of each kind. The npm package seldom gets a lock that is free only briefly, so it
 * shares the first lock with fewer of ours. It stays away from the last one, so that one lock is
 * seen without it. */
function cast(setting)
{
    const { programs, table, port, lease_ms } = setting;
    const runner = random =>
    {
        const lock = random.pick(LOCKS);
        return { command: programs.ddblock, waitsFor: lock,
            args: ["run", "--table", table, "--lease", `${lease_ms}ms`, "--quiet",
                "--wait", `${Math.round(random.between(0, 4 * lease_ms))}ms`, lock, "--",
                programs.actor, "work", port, String(Math.round(random.between(0, 2 * lease_ms)))] };
    };
    const clocks = (monotonic_s, wall_s) => ({ monotonic_s, wall_s, library: programs.wallClock });

    return [
        { name: "ours-1", clocks: clocks(86400, 0), commandFor: holder("ours", "hold", LOCKS, setting) },
        { name: "ours-2", clocks: clocks(0, 600), commandFor: holder("ours", "hold", LOCKS.slice(1), setting) },
        { name: "run-1", clocks: clocks(864000, -3600), commandFor: runner },
        { name: "run-2", commandFor: runner },
        { name: "npm-1", commandFor: holder("npm", "hold", LOCKS.slice(0, -1), setting) },
        { name: "npm-2", commandFor: holder("npm", "hold", LOCKS.slice(0, 1), setting) }
    ];
}

async function changeWeather(run, isOver)
{
    const random = run.random.fork("weather");

    while (!isOver())
    {
        run.proxy.probability = random.draw(WEATHER);
        await sleep(random.between(2000, 8000));
    }
    run.proxy.probability = 0;
}

/* One fault of a process after the other, and some at once. */
async function hitProcesses(run, isOver)
{
    const random = run.random.fork("processes");
    const busy = new Map();

    while (!isOver())
    {
        await sleep(random.between(200, 2000));
        const actor = random.pick(run.actors);
        const { does, from = 0, to = 0 } = random.draw(PROCESS_FAULTS);
        const ms = run.lease_ms * random.between(from, to);
        if (!busy.has(actor))
        {
            busy.set(actor, Promise.resolve(does(actor, ms)).then(() => busy.delete(actor)));
        }
    }
    await Promise.all(busy.values());
}

async function play(run, isOver)
{
    const hasMetNeeds = () => Object.values(NEEDS).every(need => run.history.records.some(need));
    const isDone = () => isOver() && (hasMetNeeds() || run.history.now() >= PROLONGED_MS_MAX);

    await Promise.all([changeWeather(run, isDone), hitProcesses(run, isDone)]);
    await sleep(3 * run.lease_ms); /* the latest request is two leases late */
}

module.exports = { locks: LOCKS, lease_ms: 2000, faults: FAULTS, cast, play, needs: NEEDS };
