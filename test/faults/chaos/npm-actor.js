/* npm-actor.js - a process with the npm package dynamodb-lock-client that contends for locks and
 * writes to the resource while it believes to hold one, as actor.c does with the library.
 *
 *     node npm-actor.js npm|v3 hold|roam TABLE RESOURCE_PORT LEASE_MS SEED LOCK…
 *
 * interop/peers.js explains the first argument, and actor.c the others and the lines that it prints.
 * The package keeps no deadline and cannot be asked: its process believes that it holds the lock
 * until the release, or until a heartbeat fails. */
"use strict";

const net = require("net");
const readline = require("readline");

const peers = require("../../interop/peers");
const { sleep } = require("../../support/faults");
const { Random } = require("./random");

const STEP_MS_MAX = 20;
const ROAMING_WORKERS = 4;

const [kind, mode, table, port, leaseText, seed, ...locks] = process.argv.slice(2);
const lease_ms = Number(leaseText);
const roams = mode === "roam";
const who = process.env.CHAOS_WHO;
let acquisitions = 0;

function tell(what, lock, number, ...rest)
{
    const at = process.hrtime.bigint() / 1000n;

    process.stdout.write(`${[what, lock, number, at, ...rest].join(" ")}\n`);
}

class Resource
{
    constructor()
    {
        this.socket = net.connect(Number(port), "127.0.0.1");
        this.waiting = [];
        this.socket.on("error", () => process.exit(1)); /* the run is over */
        readline.createInterface({ input: this.socket })
            .on("line", () => this.waiting.shift()());
    }

    write(lock, number, token)
    {
        this.socket.write(`write ${lock} ${who} ${number} ${token}\n`);
        return new Promise(resolve => this.waiting.push(resolve));
    }
}

/* Writes until the time is over or a heartbeat has failed. */
async function hold(lock, name, number, resource, random)
{
    const long_ms = roams ? lease_ms * random.between(1, 1.5) : random.between(0, 2 * lease_ms);
    const end = Date.now() + (roams && random.chance(0.9) ? random.between(0, 300) : long_ms);

    while (Date.now() < end && lock.errors.length === 0)
    {
        await sleep(random.between(0, STEP_MS_MAX));
        await resource.write(name, number, lock.token);
        await sleep(random.between(0, STEP_MS_MAX));
    }
}

async function attempt(client, name, resource, random)
{
    const number = acquisitions++;
    let lock;

    tell("wait", name, number);
    try
    {
        lock = await client.acquire(name);
    }
    catch (error)
    {
        tell("failed", name, number, error.code || "UNKNOWN");
        return;
    }
    tell("acquired", name, number, lock.token);
    await hold(lock, name, number, resource, random);
    const isLost = lock.errors.length > 0;
    tell("release", name, number, lock.token);
    /* The package also calls a release that was refused a success. */
    const status = await lock.release().then(() => "OK", () => "FAILED");
    tell("released", name, number, lock.token, isLost ? "LOST" : status);
}

/* Contends for one of these locks in each turn. The lower of two draws counts, as in actor.c. */
async function contend(names, random)
{
    const resource = new Resource();
    const client = peers.open(kind, {
        table,
        endpoint: process.env.AWS_ENDPOINT_URL_DYNAMODB,
        timeout_ms: roams ? undefined : lease_ms,
        config: {
            leaseDurationMs: lease_ms,
            heartbeatPeriodMs: Math.floor(lease_ms / 3),
            owner: who,
            retryCount: roams ? 1000 : 10 /* by chance, others can be first for a whole run */
        }
    });

    for (;;)
    {
        const name = names[Math.floor(Math.min(random.next(), random.next()) * names.length)];
        await attempt(client, name, resource, random);
        await sleep(random.between(0, roams ? 400 : lease_ms / 2));
    }
}

(roams ? Array(ROAMING_WORKERS).fill(locks) : locks.map(name => [name]))
    .forEach((names, i) => contend(names, new Random(Number(seed)).fork(`worker ${i}`)));
