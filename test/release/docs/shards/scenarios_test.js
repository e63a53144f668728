/* scenarios_test.js - examples/shards while workers come, go and fail. The bounds suit a busy machine. The times
 * and requests that it prints are those of examples/shards/README.md. */
"use strict";

const assert = require("assert");
const fs = require("fs");
const path = require("path");
const { describe, it } = require("node:test");
const { setTimeout: sleep } = require("timers/promises");

const { Fleet, NEEDS_EMULATOR, openShards } = require("../../../docs/shards/fleet");

const SHARDS = 128;
const LEASE_MS = 10000;

/* Where the size does not matter, a small fleet saves time and requests. */
const FEW_SHARDS = 8;
const SHORT_LEASE_MS = 4000;

/** Returns a fleet whose workers have even shares.
 * @param {number} workers */
async function fleetAtWork(t, workers, { shards = SHARDS, direct = false } = {})
{
    const fleet = await Fleet.create(t, shards, LEASE_MS);

    if (direct)
    {
        fleet.bypassNetwork();
    }
    for (let count = 0; count < workers; count++)
    {
        fleet.join();
    }
    await fleet.even("the start");
    return fleet;
}

/* Otherwise each event would come just after a worker has read the slots, which biases the times. */
function anyMoment()
{
    return sleep(Math.random() * LEASE_MS / 4);
}

/** @param {Fleet} fleet */
async function printRequestsAtRest(fleet)
{
    await sleep(LEASE_MS / 2); /* until all have read the last change */
    const before = { ...fleet.requests };

    await sleep(LEASE_MS);
    for (const [operation, count] of Object.entries(fleet.requests))
    {
        fleet.t.diagnostic(`${fleet.workers.length} workers at rest: ${(count - before[operation]) * 1000 / LEASE_MS} ${operation} a second`);
    }
}

/** Keeps the network in that state until every lease has ended.
 * @param {Fleet} fleet @param {"silent" | "throttled"} network */
async function disrupt(fleet, network)
{
    fleet.network = network;
    await sleep(1.5 * fleet.leaseMs);
    fleet.resource.forgetWriters();
    await sleep(0.5 * fleet.leaseMs);
    fleet.resource.catchUp();
    assert.strictEqual(fleet.resource.writers.size, 0, "work went on without a lease");
    await fleet.until("work_stop for every shard", () => fleet.workers.every(worker => openShards(worker) === 0));
    fleet.network = "up";
}

describe("shards", { ...NEEDS_EMULATOR, concurrency: 2 }, () =>
{
    it("from one worker to six and back, only the shards move that must", async t =>
    {
        const fleet = await fleetAtWork(t, 1, { direct: true });
        let moves = 0;

        while (fleet.workers.length < 6)
        {
            await anyMoment();
            fleet.join();
            await fleet.even("a join");
            moves += Math.floor(SHARDS / fleet.workers.length);
            assert.strictEqual(fleet.resource.moves, moves);
        }
        while (fleet.workers.length > 1)
        {
            await anyMoment();
            moves += fleet.resource.shareOf(fleet.workers[0]);
            await fleet.end(fleet.workers[0], "SIGTERM");
            await fleet.even("SIGTERM");
            assert.strictEqual(fleet.resource.moves, moves);
        }
        await fleet.finish();
    });

    it("the others take the shards of a worker that is killed, and of one that is stopped", async t =>
    {
        const fleet = await fleetAtWork(t, 4, { direct: true });
        const [killed, stopped, ...others] = fleet.workers;

        await anyMoment();
        await fleet.end(killed, "SIGKILL");
        await fleet.even("SIGKILL");

        await anyMoment();
        fleet.stalled.push(stopped.pid);
        stopped.kill("SIGSTOP");
        await Promise.all([fleet.even("SIGSTOP", others), sleep(3 * LEASE_MS)]);
        stopped.kill("SIGCONT");
        await fleet.even("SIGCONT");
        await fleet.finish();
    });

    it("work resumes after an outage and after throttled writes, and SIGTERM ends it in an outage", async t =>
    {
        const fleet = await fleetAtWork(t, 3);

        await printRequestsAtRest(fleet);
        await disrupt(fleet, "silent");
        await fleet.even("the end of an outage");
        await disrupt(fleet, "throttled");
        await fleet.even("the end of throttling");

        fleet.network = "silent";
        await sleep(LEASE_MS / 3); /* until reads and heartbeats are under way */
        const began = performance.now();

        await fleet.finish();
        t.diagnostic(`ended ${((performance.now() - began) / 1000).toFixed(1)} s after SIGTERM in an outage`);
    });

    it("a worker that keeps crashing as it starts takes no shard from the others", async t =>
    {
        const fleet = await fleetAtWork(t, 3, { shards: 24, direct: true });

        await fleet.until("eight open shards each", () => fleet.workers.every(worker => openShards(worker) === 8));
        for (let crashes = 0; crashes < 8; crashes++)
        {
            const crashing = fleet.join();

            await sleep(1000);
            await fleet.end(crashing, "SIGKILL");
            await sleep(1000);
            assert.deepStrictEqual(fleet.workers.map(openShards), [8, 8, 8]);
        }
        await fleet.finish();
    });

    it("a hung worker loses its shards, and its late write is refused", async t =>
    {
        const fleet = await fleetAtWork(t, 2, { shards: FEW_SHARDS });
        const [hung, other] = fleet.workers;
        const hang = path.join(fleet.directory, `hang-${hung.pid}`);

        await anyMoment();
        fleet.stalled.push(hung.pid);
        fs.writeFileSync(hang, "");
        await fleet.even("a hang", [other]);
        fs.rmSync(hang);
        await fleet.even("the end of a hang");
        assert.deepStrictEqual(fleet.resource.refused, [hung.pid]);
        await fleet.finish();
    });

    it("a worker with another number of shards says so, and takes none until the others have gone", async t =>
    {
        const fleet = await fleetAtWork(t, 1, { shards: FEW_SHARDS });
        const [first] = fleet.workers;
        const odd = fleet.join({ shards: 12 });

        await fleet.until("a complaint", () => odd.log.includes("taking no shards: SHARDS is 12 here, but 8 for the other workers"));
        await sleep(LEASE_MS / 2); /* Both read the slots twice. */
        await fleet.even("a wrong worker's start", [first]);
        assert.strictEqual(fleet.resource.highest.size, FEW_SHARDS);
        assert.strictEqual(fleet.resource.moves, 0);

        await fleet.end(first, "SIGTERM");
        await fleet.even("SIGTERM to the last of the others", [odd], 12);
        await fleet.finish();
    });

    it("a damaged shard is reported, the others go on, and it resumes once it is repaired", async t =>
    {
        const fleet = await Fleet.create(t, FEW_SHARDS, SHORT_LEASE_MS);
        const item = { TableName: fleet.table, Key: { id: { S: "shard-3" } } };

        await fleet.sendDirectly("PutItem", { TableName: fleet.table, Item: { ...item.Key, fencingToken: { S: "junk" } } });
        const worker = fleet.join();

        await fleet.until("a report", () => worker.log.includes("cannot take shard-3: "));
        await fleet.even("the start with a damaged shard", [worker], FEW_SHARDS - 1);
        await fleet.sendDirectly("DeleteItem", item);
        await fleet.even("a repair");
        await fleet.finish();
    });

    it("a worker that starts in an outage waits for its end", async t =>
    {
        const fleet = await Fleet.create(t, FEW_SHARDS, SHORT_LEASE_MS);

        fleet.network = "silent";
        const worker = fleet.join();

        await fleet.until("a report", () => worker.log.includes("cannot read the list of workers"));
        fleet.network = "up";
        await fleet.even("the end of an outage at the start");
        await fleet.finish();
    });
});
