/* stress.js - calls the addon at random, in the main thread and in workers, with garbage collection, close(), exit,
 * terminated workers and a stalled event loop at random moments. It needs node --expose-gc. stress.test.js runs it.
 *
 * The seed decides the calls and the pauses; the order of the threads is up to the machine. */
"use strict";

const path = require("path");
const { Worker, isMainThread, workerData } = require("worker_threads");

const { FailClosed, FailOpen, fileStore, memoryStore } = require(process.env.DDBLOCK_NODE_PACKAGE);

const { seed: mainSeed, place, silent, directory } = JSON.parse(process.env.STRESS);
const seed = isMainThread ? mainSeed : workerData;

/* A fail-closed lock may outlast its client. Any other warning fails the test. */
process.removeAllListeners("warning");
process.on("warning", warning => /^the client is closed, but/.test(warning.message) || console.error(warning));

let state = Math.imul(seed, 0x9e3779b9);

/* 0 … bound - 1, from the high bits of a linear congruential generator. */
function random(bound)
{
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return Math.floor(state / 2 ** 32 * bound);
}

const pick = list => list[random(list.length)];
const take = list => list.splice(random(list.length), 1)[0];
const pause = ms => new Promise(resolve => (ms === 0 ? setImmediate(resolve) : setTimeout(resolve, ms)));
const table = dynamodb => ({ dynamodb, lockTable: "locks", partitionKey: "id" });
const name = () => `${seed}/${random(4)}`;

const clients = [];
const locks = [];
const workers = [];

const PLACES = [
    () => ({ store: memoryStore() }),
    () => ({ store: fileStore(path.join(directory, "locks")) }),
    () => table({ ...place }),
    () => table({ ...place, credentials: () => pause(random(20)).then(() => place) }),
    () => table({ ...place, endpoint: random(4) === 0 ? silent : place.endpoint })
];

const HEARTBEATS = [{ heartbeatPeriodMs: 0 }, { heartbeatPeriodMs: 20 }, { heartbeatPeriodMs: 20, watchdogMs: 50 }];

function open()
{
    const where = pick(PLACES)();

    clients.push(new FailOpen({ ...where, leaseDurationMs: 400, ...pick(HEARTBEATS) }));
    if (random(4) === 0)
    {
        clients.push(new FailClosed({ ...where, acquirePeriodMs: 5 }));
    }
}

async function acquire()
{
    const options = pick([{}, { waitMs: 0 }, { waitMs: Infinity }, { limit: 3, exclusive: true }, { everyMs: 1000 }]);
    const lock = await pick(clients)?.acquireLock(name(), { ...options, signal: AbortSignal.timeout(random(300)) });

    lock?.on("lost", () => {});
    locks.push(lock);
}

/* Starts acquisitions, and blocks the event loop until the watchdog has let their leases end. Their signals have timed
 * out by then, and Node.js runs those timers before it delivers the library's events. */
async function stall()
{
    await pause(0);
    const acquisitions = [acquire(), acquire(), acquire()];

    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 550);
    await Promise.all(acquisitions);
}

const ACTIONS = [
    open, open, acquire, acquire, acquire, acquire,
    () => take(locks)?.release(),
    () => take(locks)?.release(),
    () => pick(clients)?.withLock(name(), { signal: AbortSignal.timeout(random(300)) }, () => pause(random(600))),
    () => pick(locks)?.ensure(390),
    () => pick(locks)?.setData("data"),
    () => pick(clients)?.showLock(name()),
    () => pick(clients)?.listLocks({ partition: name() }),
    () => take(clients)?.close(),
    () => take(clients)?.close(),
    () => take(clients), /* which is left to the collector */
    () => globalThis.gc(),
    () => random(4) === 0 && stall(),
    () => isMainThread && workers.length < 2 && workers.push(new Worker(__filename, { workerData: random(2 ** 31) })),
    () => random(3) === 0 && take(workers)?.terminate()
];

/* Calls may fail, but only with an error of the package or of their signal. */
function expected(error)
{
    if (error.status === undefined && error.name !== "TimeoutError")
    {
        throw error;
    }
}

const ENDS = [
    () => process.exit(0),
    async () => /* while the stores that were collected are being closed */
    {
        clients.splice(0).forEach(client => client.close());
        locks.length = 0;
        await pause(random(30));
        globalThis.gc();
        await pause(0);
        process.exit(0);
    },
    () => [...clients.map(client => client.close()), ...workers.map(worker => worker.terminate())] /* and runs out */
];

async function main()
{
    for (let steps = 20 + random(150); steps > 0; steps--)
    {
        (async () => pick(ACTIONS)())().catch(expected);
        await pause(pick([0, 0, 1, 10]));
    }
    /* Clients that were dropped may still hold locks with heartbeats. */
    setTimeout(() => process.exit(0), 300).unref();
    await pick(ENDS)();
}

main();
