/* peer.js - the lock client for Node.js on the same work as the programs of bench/, with the same figures.
 *
 *     node bench/node/peer.js STANDIN cycles CYCLES DELAY_MS
 *     node bench/node/peer.js STANDIN burst LOCKS DELAY_MS
 *     node bench/node/peer.js STANDIN heartbeats LOCKS SECONDS [DELAY_MS]
 *     node bench/node/peer.js STANDIN next LOCKS ROUNDS LEASE_MS DELAY_MS SAMPLES HOLD_MS
 *     node bench/node/peer.js STANDIN crash LOCKS LEASE_MS DELAY_MS SAMPLES HOLD_MS
 *     node bench/node/peer.js STANDIN contend CONTENDERS SECONDS DELAY_MS
 *     node bench/node/peer.js https://… run COMMAND…
 *
 * The client is dynamodb-lock-client 0.7.3 on AWS SDK 2, which keeps its connections. Each work prints one
 * line of figures, named where it is printed.
 *
 * With BENCH_PACKAGE=drop-in, "cycles" and "run" measure our package in its place. With BENCH_PACKAGE=ddblock, they
 * also do without the SDK. BENCH_NODE_PACKAGE is the directory of our package. */
"use strict";

const { spawn, spawnSync } = require("child_process");
const fs = require("fs");
const path = require("path");
const readline = require("readline");

const ROOT = path.join(__dirname, "..", "..");
const MODULES = path.join(ROOT, "test/support/npm/node_modules");
const PACKAGE = process.env.BENCH_PACKAGE ?? "npm";
const AT_ONCE = 100; /* acquisitions */
const [PLACE, WHAT, ...ARGUMENTS] = process.argv.slice(2);

process.env.AWS_SDK_JS_SUPPRESS_MAINTENANCE_MODE_MESSAGE = "1";
process.env.AWS_NODEJS_CONNECTION_REUSE_ENABLED = "1";
const AWS = PACKAGE === "ddblock" ? null : require(path.join(MODULES, "aws-sdk"));
const Package = require(PACKAGE === "npm" ? path.join(MODULES, "dynamodb-lock-client") : process.env.BENCH_NODE_PACKAGE);

const sleep = ms => new Promise(resolve => setTimeout(resolve, ms));
const now = () => Number(process.hrtime.bigint()) / 1e6;

/* The stand-in as a child, or one that somebody else has started, which counts nothing. */
async function openStandin(delayMs)
{
    if (PLACE.startsWith("http"))
    {
        return { endpoint: PLACE, counts: () => ({ requests: 0, writes: 0, halfReads: 0 }), stop() {} };
    }
    const child = spawn(PLACE, [delayMs ?? "0"], { stdio: ["pipe", "pipe", "inherit"] });
    const lines = readline.createInterface({ input: child.stdout })[Symbol.asyncIterator]();
    const port = (await lines.next()).value;

    return {
        endpoint: `https://127.0.0.1:${port}`,
        async counts()
        {
            child.kill("SIGUSR1");
            const [requests, writes, halfReads, connections] = (await lines.next()).value.split(" ").map(Number);
            return { requests, writes, halfReads, connections };
        },
        stop: () => child.stdin.end()
    };
}

function openClient(standin, leaseMs = 10000)
{
    return new Package.FailOpen({
        dynamodb: AWS === null ? { endpoint: standin.endpoint } : new AWS.DynamoDB.DocumentClient({
            endpoint: standin.endpoint, region: "us-east-1",
            accessKeyId: "AKIDEXAMPLE", secretAccessKey: "secret"
        }),
        lockTable: "locks", partitionKey: "id", owner: "bench",
        leaseDurationMs: leaseMs, heartbeatPeriodMs: Math.floor(leaseMs * 3 / 10), retryCount: 1000
    });
}

function acquire(client, name)
{
    return new Promise((resolve, reject) => client.acquireLock(name, (error, lock) =>
    {
        if (error)
        {
            return reject(error);
        }
        lock.on("error", () => {});
        return resolve(lock);
    }));
}

const release = lock => new Promise((resolve, reject) =>
    lock.release(error => (error ? reject(error) : resolve())));

function quantile(values, share)
{
    return values.slice().sort((a, b) => a - b)[Math.floor((values.length - 1) * share)];
}

const cpuUs = since => Object.values(process.cpuUsage(since)).reduce((a, b) => a + b);

/* cpu_us ms requests write_units half_read_units acquire_ms release_ms, of one cycle. As many again come
 * first, since Node.js compiles what it runs often. */
async function cycles(standin, count)
{
    const client = openClient(standin);
    const times = { acquire: [], release: [] };
    const once = async () =>
    {
        const began = now();
        const lock = await acquire(client, "lock");
        const held = now();
        await release(lock);
        times.acquire.push(held - began);
        times.release.push(now() - held);
    };

    for (let i = 0; i < count; i++)
    {
        await once();
    }
    times.acquire.length = times.release.length = 0;
    const before = await standin.counts();
    const cpu = process.cpuUsage();
    const began = now();
    for (let i = 0; i < count; i++)
    {
        await once();
    }
    const used = cpuUs(cpu);
    const took = now() - began;
    const sent = difference(await standin.counts(), before);
    console.log([used / count, took / count, sent.requests / count, sent.writes / count,
        sent.halfReads / count, quantile(times.acquire, 0.5), quantile(times.release, 0.5)]
        .map(x => x.toFixed(3)).join(" "));
}

/* cpu_ms ms connections, as of burst.c */
async function burst(standin, count)
{
    const client = openClient(standin);
    const cpu = process.cpuUsage();
    const began = now();

    await Promise.all(Array.from({ length: count }, (_, i) => acquire(client, `lock-${i}`)));
    console.log((cpuUs(cpu) / 1e3).toFixed(1), (now() - began).toFixed(1), (await standin.counts()).connections);
}

/* The locks that were without a heartbeat for longer than their lease, so that somebody else could have
 * acquired them. A heartbeat is a call of put, as is an acquisition. */
function watchHeartbeats(client, leaseMs)
{
    const { dynamodb } = client._config;
    const put = dynamodb.put.bind(dynamodb);
    const began = now();
    const renewed = new Map();
    const lost = new Set();
    const look = (id, at) => at - (renewed.get(id) ?? began) > leaseMs && lost.add(id);

    dynamodb.put = (params, callback) =>
    {
        const { id } = params.Item;
        const at = now();
        return put(params, (error, data) =>
        {
            look(id, at);
            if (!error)
            {
                renewed.set(id, at);
            }
            callback(error, data);
        });
    };
    return ids => ids.filter(id => look(id, now()) || lost.has(id)).length;
}

/* Adds each name to held once it has that lock. */
async function acquireAll(client, names, held = [])
{
    for (let first = 0; first < names.length; first += AT_ONCE)
    {
        await Promise.all(names.slice(first, first + AT_ONCE).map(name => acquire(client, name).then(() => held.push(name))));
    }
}

/* A line of /proc/self/status, such as VmRSS. */
function statusMib(name)
{
    return (parseInt(fs.readFileSync("/proc/self/status", "utf8").split(`${name}:`)[1]) / 1024).toFixed(1);
}

/* heartbeats cpu_us_per_heartbeat resident_mib unshared_mib lost not_acquired, with a lease of 10 s and a heartbeat
 * of 3 s */
async function heartbeats(standin, count, seconds)
{
    const client = openClient(standin);
    const names = Array.from({ length: count }, (_, i) => `lock-${i}`);
    const acquired = [];

    /* On a slow machine, heartbeats can keep the last acquisitions from coming through. */
    await Promise.race([sleep(30e3), acquireAll(client, names, acquired).catch(console.error)]);
    const watched = [...acquired];
    const before = await standin.counts();
    const countLost = watchHeartbeats(client, 10000);
    const cpu = process.cpuUsage();
    await sleep(seconds * 1000);
    const used = cpuUs(cpu);
    const sent = difference(await standin.counts(), before).requests;
    console.log(`${sent} ${(used / sent).toFixed(1)} ${statusMib("VmRSS")} ${statusMib("RssAnon")} ` +
        `${countLost(watched)} ${count - acquired.length}`);
}

function difference(after, before)
{
    return Object.fromEntries(Object.keys(after).map(key => [key, after[key] - before[key]]));
}

/* samples median_ms p99_ms longest_ms read_units_per_s, as of next_holder.c */
function printSamples(samples, waitedMs, sent, file)
{
    console.log([samples.length, ...[0.5, 0.99, 1].map(share => quantile(samples, share).toFixed(0)),
        (sent.halfReads / 2 / (waitedMs / 1000)).toFixed(2)].join(" "));
    fs.writeFileSync(file, samples.map(ms => `${ms.toFixed(1)}\n`).join(""));
}

async function next(standin, locks, rounds, leaseMs, file, holdMs)
{
    const [holder, waiter] = [openClient(standin, leaseMs), openClient(standin, leaseMs)];
    const samples = [];
    let waitedMs = 0;
    const before = await standin.counts();

    await Promise.all(Array.from({ length: locks }, async (_, i) =>
    {
        for (let round = 0; round < rounds; round++)
        {
            const held = await acquire(holder, `lock-${i}`);
            const began = now();
            const waiting = acquire(waiter, `lock-${i}`).then(lock => ({ lock, at: now() }));
            await sleep(holdMs * (1 + 2 * Math.random()));
            const released = now();
            await release(held);
            const { lock, at } = await waiting;
            samples.push(at - released);
            waitedMs += at - began;
            await release(lock);
        }
    }));
    printSamples(samples, waitedMs, difference(await standin.counts(), before), file);
}

/* The process that will be killed. */
async function hold(standin, locks, leaseMs)
{
    const client = openClient(standin, leaseMs);
    await Promise.all(Array.from({ length: locks }, (_, i) => acquire(client, `lock-${i}`)));
    console.log("held");
    await sleep(600e3);
}

async function crash(standin, locks, leaseMs, file, holdMs)
{
    const holder = spawn(process.execPath,
        [__filename, standin.endpoint, "hold", locks, leaseMs],
        { stdio: ["ignore", "pipe", "inherit"] });
    await new Promise(resolve => holder.stdout.once("data", resolve));
    const client = openClient(standin, leaseMs);
    const waiting = Array.from({ length: locks }, async (_, i) =>
    {
        const lock = await acquire(client, `lock-${i}`);
        const at = now();
        await release(lock);
        return at;
    });
    await sleep(holdMs);
    const before = await standin.counts();
    const killed = now();
    holder.kill("SIGKILL");
    const times = await Promise.all(waiting);
    const samples = times.map(at => at - killed);
    printSamples(samples, samples.reduce((sum, ms) => sum + ms), difference(await standin.counts(), before), file);
}

/* turns_per_s mean_wait_ms longest_wait_ms least_turns most_turns requests_per_turn median_wait_ms
 * units_per_turn, as of contend.c */
async function contend(standin, contenders, seconds)
{
    const [leaseMs, holdMs, restMs] = [3000, 5, 5];
    const began = now();
    const ends = began + seconds * 1000;
    const waits = [];
    const turns = await Promise.all(Array.from({ length: contenders }, async () =>
    {
        const client = openClient(standin, leaseMs);
        let count = 0;
        while (now() < ends)
        {
            const asked = now();
            const lock = await acquire(client, "lock");
            waits.push(now() - asked);
            count++;
            await sleep(holdMs);
            await release(lock);
            await sleep(Math.floor(Math.random() * (2 * restMs + 1)));
        }
        return count;
    }));
    const took = (now() - began) / 1000;
    const { requests, writes, halfReads } = await standin.counts();
    const mean = waits.reduce((a, b) => a + b) / waits.length;
    console.log([waits.length / took, mean, quantile(waits, 1)].map(x => x.toFixed(1)).join(" "),
        Math.min(...turns), Math.max(...turns), (requests / waits.length).toFixed(2),
        quantile(waits, 0.5).toFixed(1), ((writes + halfReads / 2) / waits.length).toFixed(2));
}

/* As a wrapper in Node would do it: acquire, run a command, release. */
async function run(standin, command)
{
    const lock = await acquire(openClient(standin), "lock");
    process.exitCode = spawnSync(command[0], command.slice(1), { stdio: "inherit" }).status;
    await release(lock);
}

async function main()
{
    const [a, b, c] = ARGUMENTS.map(Number);
    const delay = { cycles: 1, burst: 1, heartbeats: 2, next: 3, crash: 2, contend: 2 }[WHAT];
    const standin = await openStandin(ARGUMENTS[delay]);
    const works = {
        cycles: () => cycles(standin, a),
        burst: () => burst(standin, a),
        heartbeats: () => heartbeats(standin, a, b),
        next: () => next(standin, a, b, c, ARGUMENTS[4], Number(ARGUMENTS[5])),
        crash: () => crash(standin, a, b, ARGUMENTS[3], Number(ARGUMENTS[4])),
        hold: () => hold(standin, a, b),
        contend: () => contend(standin, a, b),
        run: () => run(standin, ARGUMENTS)
    };

    await works[WHAT]();
    standin.stop();
}

/* The SDK would keep its connections, and with them the process, for a while. */
main().then(() => process.exit(), error =>
{
    console.error(error);
    process.exit(1);
});
